"""Shippers that send a log file at a fixed rate and people who search it. Both move on to another node if one fails."""

import itertools
import json
import re
import sys
import threading
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import NamedTuple

from .server import Server

EVENTS_PER_REQUEST = 1000
FILE_BYTES_MAX = 500_000_000
WRITERS = 8
RETRY_SECONDS_MAX = 120
# Requests that are still unsent this long after the end are dropped, which fails the run.
OVERTIME_SECONDS_MAX = 30
TIME_FIELD = re.compile(rb'("(?:time|@?timestamp|ts)": ?")\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(?:Z|[+-][\d:]+)"')
SEARCHES = [{"q": "failed | head 50", "from": "-15m"},
            {"q": "| timechart span=1m count by host", "from": "-1h"},
            {"q": '"timed out" | stats count by host', "from": "-1h"},
            {"q": "denied OR unavailable | top 10 host", "from": "-5m"},
            {"q": "| stats count by _level", "from": "-15m"},
            {"q": "_level=error | patterns", "from": "-5m"}]


class Timing(NamedTuple):
    began: float  # time.monotonic()
    seconds: float


def read_bodies(path: Path) -> list[list[bytes]]:
    """Requests, each split where the dates and whole seconds of its events belong. Fractions of seconds are kept."""
    with path.open("rb") as file:
        lines = file.readlines(FILE_BYTES_MAX)
    for number, line in enumerate(lines):
        lines[number], times = TIME_FIELD.subn(rb'\1\0\2Z"', line, count=1)
        if not line.startswith(b"{") or b"\0" in line or times == 0:
            sys.exit(f"{path}:{number + 1}: expected a JSON object with an RFC 3339 time, timestamp, @timestamp or ts")
    if len(lines) < EVENTS_PER_REQUEST:
        sys.exit(f"{path}: expected at least {EVENTS_PER_REQUEST} lines")
    return [b"".join(lines[end - EVENTS_PER_REQUEST:end]).split(b"\0")
            for end in range(EVENTS_PER_REQUEST, len(lines) + 1, EVENTS_PER_REQUEST)]


class Client:
    """For one thread. Each request begins at the client's own node, so a restarted node gets its share again."""

    def __init__(self, nodes: list[Server], number: int, stopping: threading.Event) -> None:
        ports = [nodes[(number + i) % len(nodes)].port for i in range(len(nodes))]
        self._connections = [HTTPConnection("127.0.0.1", port, timeout=400) for port in ports]
        self._stopping = stopping

    def close(self) -> None:
        for connection in self._connections:
            connection.close()

    def post(self, path: str, body: bytes, headers: Mapping[str, str]) -> tuple[bytes, int]:
        """The answer, and how many times the request was refused. Raises RuntimeError once it gives up."""
        deadline = time.monotonic() + RETRY_SECONDS_MAX
        refusals, problem = 0, ""
        while time.monotonic() < deadline and not self._stopping.is_set():
            for connection in self._connections:
                try:
                    connection.request("POST", path, body, dict(headers))
                    response = connection.getresponse()
                    answer = response.read()
                except TimeoutError as error:  # A retry on another node would hide that this one hangs.
                    connection.close()
                    raise RuntimeError(f"{path}: no answer in {connection.timeout} s") from error
                except (OSError, HTTPException) as error:
                    connection.close()
                    problem = repr(error)
                    continue
                if response.status == 200:
                    return answer, refusals
                problem = f"{response.status} {answer[:300]!r}"
                if response.status not in (429, 503):
                    raise RuntimeError(f"{path}: {problem}")
                refusals += 1
            time.sleep(0.1)
        raise RuntimeError(f"{path}: gave up after {problem}")


class SteadyLoad:
    """Runs from its construction. Read its results once `is_running` is false."""

    def __init__(self, nodes: list[Server], bodies: list[list[bytes]], bytes_per_second: float, seconds: float,
                 searchers: int) -> None:
        self.began = time.monotonic()
        self.acks: list[Timing] = []  # From when a request was due, so a backlog counts.
        self.searches: list[Timing] = []
        self.sent_bytes = 0
        self.events_by_minute: Counter[str] = Counter()
        self.refusals: Counter[str] = Counter()
        self.faults: list[str] = []
        self._nodes = nodes
        self._end = self.began + seconds
        self._schedule = self._plan(bodies, bytes_per_second)
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(number,), daemon=True)
                         for number in range(WRITERS + searchers)]
        for thread in self._threads:
            thread.start()

    def is_running(self) -> bool:
        return any(thread.is_alive() for thread in self._threads)

    def stop(self) -> None:
        self._stopping.set()

    def _plan(self, bodies: list[list[bytes]], bytes_per_second: float) -> Iterator[tuple[int, float, list[bytes]]]:
        sizes = [len(b"2000-01-01T00:00:00".join(pieces)) for pieces in bodies]
        due = self.began
        for number, (pieces, size) in enumerate(itertools.cycle(zip(bodies, sizes))):
            if due >= self._end:
                return
            yield number, due, pieces
            due += size / bytes_per_second

    def _run(self, number: int) -> None:
        with closing(Client(self._nodes, number, self._stopping)) as client:
            try:
                if number < WRITERS:
                    self._write(client)
                else:
                    self._search(client, number)
            except RuntimeError as error:
                self.faults.append(str(error))

    def _write(self, client: Client) -> None:
        while True:
            with self._lock:
                request = next(self._schedule, None)
            if request is None:
                return
            number, due, pieces = request
            if self._stopping.wait(due - time.monotonic()):
                return
            if time.monotonic() > self._end + OVERTIME_SECONDS_MAX:
                raise RuntimeError("the nodes did not keep up with the rate")
            # The previous second, so that no fraction puts an event in the future.
            second = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - 1))
            body = second.encode().join(pieces)
            _, refusals = client.post("/api/v1/ingest", body,
                                      {"Content-Type": "application/x-ndjson", "X-LynxDB-Batch-Id": f"load-{number}"})
            with self._lock:
                self.acks.append(Timing(due, time.monotonic() - due))
                self.sent_bytes += len(body)
                self.events_by_minute[second[:16]] += EVENTS_PER_REQUEST
                self.refusals["writes"] += refusals

    def _search(self, client: Client, first: int) -> None:
        for search in itertools.islice(itertools.cycle(SEARCHES), first, None):
            if self._stopping.wait(1) or (began := time.monotonic()) >= self._end:
                return
            refusals = 0
            try:
                _, refusals = client.post("/api/v1/query", json.dumps(search).encode(), {})
            except RuntimeError as error:
                self.faults.append(f"{search['q']}: {error}")
            with self._lock:
                self.searches.append(Timing(began, time.monotonic() - began))
                self.refusals["queries"] += refusals
