"""Sends as Docker's `splunk` driver does, which cannot be run without a Docker engine.

    hec_docker_sender.py NAME ADDRESS EVENTS SECONDS

It asks OPTIONS first, sets no Content-Type, names a new channel each time, and takes only 200 for a success. What
failed goes again together with the lines that have come since.
"""

import gzip
import http.client
import json
import sys
import time
import uuid

PATH = "/services/collector/event/1.0"
BATCH_MAX = 1000
PATIENCE_S = 120


def succeeds(address: str, method: str, body: bytes | None, headers: dict[str, str]) -> bool:
    connection = http.client.HTTPConnection(address, timeout=30)
    try:
        connection.request(method, PATH, body, headers)
        return connection.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def message(name: str, n: int) -> str:
    event = {"line": f"INFO order paid shipper={name} n={n}", "source": "stdout", "tag": "3f9a1c0b77de"}
    return json.dumps({"event": event, "time": f"{time.time():f}", "host": f"docker-{n % 4}"}, separators=(",", ":"))


def main(name: str, address: str, events: int, seconds: float) -> None:
    began = time.monotonic()
    # A balancer before the server may not listen yet.
    while not succeeds(address, "OPTIONS", None, {}):
        assert time.monotonic() < began + 5, "the container would not start"
        time.sleep(0.1)
    waiting: list[str] = []
    made = 0
    while made < events or waiting:
        assert time.monotonic() < began + seconds + PATIENCE_S, "the server took nothing for too long"
        time.sleep(0.05)
        # A container that is held up writes no faster afterwards.
        more = min(events - made, BATCH_MAX - len(waiting), max(1, round(events * 0.05 / seconds)))
        waiting += [message(name, n) for n in range(made + 1, made + more + 1)]
        made += more
        headers = {"Authorization": "Splunk any", "Content-Encoding": "gzip",
                   "X-Splunk-Request-Channel": str(uuid.uuid4())}
        if succeeds(address, "POST", gzip.compress("".join(waiting).encode()), headers):
            waiting = []


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]), float(sys.argv[4]))
