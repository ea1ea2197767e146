"""Turns a sample of container logs into one merged segment of any size, and records what it holds."""

import itertools
import json
import random
import re
import shutil
import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path

from .server import Server

SPAN_SECONDS = 90 * 60
TICK_SECONDS = 30
POD_LIFE_SECONDS = 15 * 60
REQUEST_EVENTS = 4000
SAMPLE_BYTES_MAX = 200_000_000
MERGE_INPUTS_MAX = 16
MERGE_SECONDS_MAX = 3600
PHRASE = "connection refused"
TROUBLE_WORDS = "error", "fail", "panic"


@dataclass
class Contents:
    """Counted from the lines that were sent."""

    start: int
    input_bytes: int = 0
    cpu_seconds: float = 0
    ticks: list[dict[str, int]] = field(default_factory=list)  # The events of each service, for each tick.
    phrases: int = 0
    troubles: int = 0  # Lines with any of TROUBLE_WORDS.
    timeouts: dict[str, int] = field(default_factory=dict)  # Failed requests, by service.
    durations: dict[str, int] = field(default_factory=dict)  # Requests, by their milliseconds.
    hosts: list[str] = field(default_factory=list)
    requests: list[dict[str, str]] = field(default_factory=list)  # The ids of one request in each tick.


class Lines:
    """The sample over and over, with other digits each time. Every fourth line is a generated request with new ids.

    Instances with different `series`, from 1 to 9, share no id and no pod.
    """

    def __init__(self, path: Path, series: int) -> None:
        with path.open() as file:
            events = [json.loads(line) for line in file.readlines(SAMPLE_BYTES_MAX)]
        self._series = series
        self._random = random.Random(series)
        self._sample = self._repeat(events)
        self.last_request: dict[str, str] = {}
        self.timeouts: Counter[str] = Counter()
        self.durations: Counter[str] = Counter()

    def _repeat(self, events: list[dict[str, str]]) -> Iterator[tuple[str, str, str, str]]:
        services = [event.get("container") or event["app"] for event in events]
        hosts = [event["host"] for event in events]
        # These end inside the pod's name.
        labels = [json.dumps({"host": event["host"], "namespace": event.get("namespace", "apps"), "service": service,
                              "pod": event.get("pod", event["host"])}, separators=(",", ":"))[1:-2]
                  for event, service in zip(events, services)]
        messages = "\n".join(json.dumps(re.sub(r"[^ -~]", " ", event["message"])) for event in events)
        while True:
            digits = str.maketrans("123456789", "".join(self._random.sample("123456789", 9)))
            yield from zip(services, hosts, labels, messages.translate(digits).split("\n"))

    def _request(self, generation: str) -> tuple[str, str, str]:
        bits = self._random.randbytes(40)
        text, service, host = bits.hex(), f"checkout{bits[32] % 8}", f"checkout-node-{bits[33] % 12}"
        ids = self.last_request = {
            "trace": text[:32], "uuid": f"{text[32:40]}-{text[40:44]}-{text[44:48]}-{text[48:52]}-{text[52:64]}",
            "address": f"{100 + bits[0] % 12 * 10 + self._series}.{bits[34]}.{bits[35]}.{100 + bits[36] % 150}",
            "order": f"{10**10 + self._random.getrandbits(36)}{self._series}"}
        ms, has_failed = int(20 * (2**16 / (1 + int.from_bytes(bits[37:39]))) ** 0.6), bits[39] < 2
        self.durations[str(ms)] += 1
        if has_failed:
            self.timeouts[service] += 1
        return service, host, (
            f'"host":"{host}","namespace":"shop","service":"{service}","pod":"{service}{generation}",'
            f'"status":{504 if has_failed else 200},"ms":{ms},'
            f'"trace_id":"{ids["trace"]}","message":"payment {ids["uuid"]} of order {ids["order"]} by {ids["address"]}'
            f' {"hit a timeout after" if has_failed else "took"} {ms} ms"}}')

    def take(self, size: float, second: int) -> list[tuple[str, str, str]]:
        """About `size` bytes, as (service, host, the line after its time)."""
        generation = f"-{self._series}g{second // POD_LIFE_SECONDS}"
        lines = []
        while size > 0:
            group = [(service, host, f'{labels}{generation}","message":{message}}}')
                     for service, host, labels, message in itertools.islice(self._sample, 3)]
            group.append(self._request(generation))
            size -= sum([len(line) + len('{"time":1767225600000,\n') for _, _, line in group])
            lines += group
        return lines


def post(server: Server, body: bytes) -> None:
    while True:
        try:
            server.request("POST", "/api/v1/ingest", body, content_type="application/x-ndjson")
            return
        except RuntimeError as error:
            if "BACKPRESSURE" not in str(error):
                raise
            time.sleep(0.2)


def ingest(server: Server, source: Lines, start: int, size: float) -> Contents:
    contents = Contents(start)
    for second in range(0, SPAN_SECONDS, TICK_SECONDS):
        services, hosts, rests = zip(*source.take(size * TICK_SECONDS / SPAN_SECONDS, second))
        first_ms, count = (start + second) * 1000, len(rests)
        lines = [f'{{"time":{first_ms + row * TICK_SECONDS * 1000 // count},{rest}\n' for row, rest in enumerate(rests)]
        for first in range(0, count, REQUEST_EVENTS):
            post(server, "".join(lines[first:first + REQUEST_EVENTS]).encode())
        contents.input_bytes += sum(map(len, lines))
        lower = [line.lower() for line in lines]
        contents.phrases += sum([PHRASE in line for line in lower])
        contents.troubles += len({row for word in TROUBLE_WORDS for row, line in enumerate(lower) if word in line})
        contents.ticks.append(dict(Counter(services)))
        contents.hosts = sorted({*contents.hosts, *hosts})
        contents.requests.append(source.last_request)
    contents.timeouts, contents.durations = dict(source.timeouts), dict(source.durations)
    return contents


def segment_count(server: Server) -> int:
    stats = json.loads(server.query("FROM main | stats count"))["meta"]["stats"]
    return int(stats["segments_total"] - stats["segments_skipped"]["index"])


def merge(binary: str, data: Path, flushes: int) -> float:
    """Merges all flushes into one segment, in the usual two levels. Returns the CPU seconds."""
    width = min(range(4, MERGE_INPUTS_MAX + 1), key=lambda each: sum(divmod(flushes, each)))
    flags = ["--compaction-interval", "1s", "--storage.l0_threshold", str(width),
             "--storage.l1_threshold", str(MERGE_INPUTS_MAX)]
    with Server(binary, data, flags) as server:
        deadline = time.monotonic() + MERGE_SECONDS_MAX
        while segment_count(server) > 1:
            if time.monotonic() > deadline:
                raise TimeoutError("the logs were not merged into one segment: lower --segment-gb")
            time.sleep(1)
        return server.cpu_seconds()


def stored(binary: str, target: Path, sample: Path, series: int, start: int, size: float) -> Contents:
    """Writes the segment `target` from `size` bytes of logs, unless an earlier run has."""
    record, data = target.with_suffix(".json"), target.with_suffix(".data")
    if record.exists():
        return Contents(**json.loads(record.read_text()))
    shutil.rmtree(data, ignore_errors=True)
    with Server(binary, data, ["--compaction-interval", "0"]) as server:
        contents = ingest(server, Lines(sample, series), start, size)
        server.request("POST", "/api/v1/cluster/flush")
        flushes, contents.cpu_seconds = segment_count(server), server.cpu_seconds()
    contents.cpu_seconds += merge(binary, data, flushes)
    max(data.glob("objects/segments/*/main/*/*.lsg"), key=lambda path: path.stat().st_mtime_ns).rename(target)
    shutil.rmtree(data)
    record.write_text(json.dumps(asdict(contents)))
    return contents
