"""A client of server-sent events that comes back with Last-Event-ID, as a browser does."""

import collections
import http.client
import json
import socket
import threading
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

from cluster import await_true

Address = tuple[str, int]


def server_events(response: http.client.HTTPResponse) -> Iterator[dict[str, str]]:
    """The fields of each whole event."""
    fields: dict[str, str] = {}
    for line in response:
        if line == b"\n":
            yield fields
            fields = {}
        else:
            name, _, value = line.decode(errors="replace").rstrip("\n").partition(": ")
            fields[name] = fields[name] + "\n" + value if name in fields else value


class Follower:
    """Follows /api/v1/tail at the first address, and at the next one whenever a connection ends."""

    def __init__(self, addresses: list[Address], hang_up_every: int = 0, **parameters: Any) -> None:
        self.addresses = addresses
        self.path = "/api/v1/tail?" + urllib.parse.urlencode(parameters)
        self.hang_up_every = hang_up_every
        self.rows: list[dict[str, Any]] = []
        self.arrivals: list[float] = []
        self.others: dict[str, list[Any]] = collections.defaultdict(list)
        self.connections = 0
        self.headers: dict[str, str] = {}
        self.last_id = ""
        self.reading = threading.Event()
        self.reading.set()
        self._socket: socket.socket | None = None
        self._is_stopping = False
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self) -> "Follower":
        self._thread.start()
        await_true("the end of the catch-up", lambda: self.others["catchup_done"])
        return self

    def __exit__(self, *_: object) -> None:
        self._is_stopping = True
        self.reading.set()
        try:
            if self._socket:
                self._socket.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
        self._thread.join()

    def dropped(self) -> int:
        return sum(each["count"] for each in self.others["dropped"])

    def check_exact(self, ids: list[str]) -> None:
        """It gets each of `ids` once, and nothing else."""
        try:
            await_true("all events", lambda: len(self.rows) >= len(ids))
        finally:
            time.sleep(0.3)  # For what should not come.
            got, wanted = collections.Counter(row["id"] for row in self.rows), collections.Counter(ids)
            assert got == wanted, (f"missing {(wanted - got).total()}: {list(wanted - got)[:5]}, "
                                   f"too many: {list(got - wanted)[:5]}, {dict(self.others)}")

    def _run(self) -> None:
        attempt = 0
        while not self._is_stopping:
            connection = http.client.HTTPConnection(*self.addresses[attempt % len(self.addresses)], timeout=45)
            attempt += 1
            try:
                connection.request("GET", self.path, headers={"Last-Event-ID": self.last_id} if self.last_id else {})
                self._socket = connection.sock
                self._read(connection.getresponse())
            except (OSError, http.client.HTTPException):
                time.sleep(0.05)
            finally:
                connection.close()

    def _read(self, response: http.client.HTTPResponse) -> None:
        if response.status != 200:
            self.others["refused"] = [response.status, response.read()]
            raise ConnectionError()
        self.connections += 1
        self.headers = dict(response.getheaders())
        for event in server_events(response):
            self.reading.wait()
            if self._is_stopping:
                return
            self.last_id = event.get("id", self.last_id)
            if event["event"] != "result":
                self.others[event["event"]].append(json.loads(event["data"]))
                continue
            rows = [json.loads(line) for line in event["data"].split("\n")]
            self.arrivals += [time.monotonic()] * len(rows)
            self.rows += rows
            if self.hang_up_every and len(self.rows) % self.hang_up_every < len(rows):
                return
