"""Each detection finds the right events and no others: over a file, on one server and on three nodes."""

import json
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import detections

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import Deployment  # noqa: E402

EVENTS = list(detections.events())
LINES = [json.dumps({"host": f"host-{event['n'] % 7}", **event}) + "\n" for event in EVENTS]


def check(place, rows_of):
    cases = list(detections.expected(EVENTS))
    assert len(cases) == 30
    for search, wanted in cases:
        assert 0 < len(wanted) < len(EVENTS) // 4, f"the events do not test {search}"
        rows = map(json.loads, rows_of(search + " | table n").splitlines())
        found = sorted(row["n"] for row in rows if "__meta" not in row)
        assert found == wanted, f"{place}: {search}: {len(found)} of {len(wanted)}, wrong: {set(found) ^ set(wanted)}"
    print(f"ok {place}", flush=True)


def over_file(binary):
    with tempfile.NamedTemporaryFile("w", suffix=".log") as file:
        file.writelines(LINES)
        file.flush()
        command = [binary, "query", "--dialect", "splunk", "-q", "-F", "ndjson", "--file", file.name, "--"]
        check("pipe", lambda search: subprocess.check_output([*command, search], stdin=subprocess.DEVNULL, timeout=120))


def on_servers(binary, nodes):
    def rows_of(search):
        status, body = db.request("POST", "/api/v1/query/stream", {"q": search, "dialect": "splunk"})
        assert status == 200, (search, body)
        return body

    with Deployment(binary, nodes) as db:
        db.post("/api/v1/ingest/raw", "".join(LINES[:800]))
        db.post("/api/v1/cluster/flush", {})
        db.post("/api/v1/ingest/raw", "".join(LINES[800:]))
        check(f"{nodes} nodes", rows_of)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    for mode in sys.argv[2:]:
        if mode == "pipe":
            over_file(sys.argv[1])
        else:
            on_servers(sys.argv[1], {"single": 1, "cluster": 3}[mode])
