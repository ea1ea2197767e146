"""What the nodes of a cluster consume, added up across their restarts."""

import re
import subprocess
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path

from .cluster import cluster_port
from .server import Server

COUNTERS = ["s3_sent_bytes_total", "s3_received_bytes_total", "flushes_total", "compactions_total",
            "compaction_failures_total"]
BLOCK_CACHE = 'cache_bytes{tier="memory"}'
BACKLOG_SEGMENTS = "compaction_backlog_segments"
SAMPLE_SECONDS = 2
# Longer than storage.compaction_interval: new segments join the backlog only when merges are planned.
QUIET_SECONDS = 35
# IPv4 and TCP with timestamps.
PACKET_HEADER_BYTES = 52


def read_metrics(node: Server) -> dict[str, float]:
    """By name and labels, without the prefix. Empty while the node does not answer."""
    with closing(HTTPConnection("127.0.0.1", node.port, timeout=10)) as connection, suppress(OSError, HTTPException):
        connection.request("GET", "/metrics")
        page = connection.getresponse().read().decode()
        return {name: float(value) for name, value in re.findall(r"(?m)^lynxdb_(\S+) (\S+)$", page)}
    return {}


def disk_written_bytes(node: Server) -> int:
    fields = dict(line.split(": ") for line in Path(f"/proc/{node.process.pid}/io").read_text().splitlines())
    return int(fields["write_bytes"])


def directory_bytes(directory: Path) -> int:
    size = 0
    for path in directory.rglob("*"):
        with suppress(FileNotFoundError):
            size += path.stat().st_blocks * 512
    return size


class ClusterTraffic:
    """Bytes on the connections to the cluster ports. What one carries between the last sample and its end is missed."""

    def __init__(self, nodes: list[Server]) -> None:
        self._filter = " or ".join(f"{end} = :{cluster_port(node)}" for node in nodes for end in ("sport", "dport"))
        self._received: dict[str, int] = {}
        self.bytes = 0

    def sample(self) -> None:
        listing = subprocess.run(["ss", "--tcp", "--info", "--numeric", "--no-header", "--oneline", self._filter],
                                 check=True, capture_output=True, text=True).stdout
        # Both ends of a connection are listed, so each byte counts once, where it arrives.
        for line in listing.splitlines():
            info = dict(re.findall(r"\b(bytes_received|segs_in):(\d+)", line))
            received = int(info.get("bytes_received", 0)) + PACKET_HEADER_BYTES * int(info.get("segs_in", 0))
            ends = " ".join(line.split()[3:5])
            before = self._received.get(ends, 0)
            self.bytes += received - before if received >= before else received
            self._received[ends] = received


class Meter:
    """For one thread. Call `sample` every few seconds, and just before killing a node."""

    def __init__(self, nodes: list[Server]) -> None:
        self._nodes = nodes
        self._traffic = ClusterTraffic(nodes)
        self._by_process: dict[int, dict[str, float]] = defaultdict(dict)
        self.metrics: list[dict[str, float]] = []  # Of the running nodes, at the last sample.
        self.uncached_mb = 0.0  # The most memory that a node used beside its cache of S3 blocks, at the last sample.
        self.peak_uncached_mb = 0.0  # At any sample.

    def sample(self) -> None:
        self.metrics, self.uncached_mb = [], 0.0
        for node in self._nodes:
            if node.process.poll() is not None:
                continue
            self.metrics.append(metrics := read_metrics(node))
            self._by_process[node.process.pid].update(
                {name: metrics[name] for name in COUNTERS if name in metrics},
                cpu_seconds=node.cpu_seconds(), disk_bytes=disk_written_bytes(node))
            if BLOCK_CACHE in metrics:
                self.uncached_mb = max(self.uncached_mb, node.own_memory_mb() - metrics[BLOCK_CACHE] / 2**20)
        self.peak_uncached_mb = max(self.peak_uncached_mb, self.uncached_mb)
        self._traffic.sample()

    def totals(self) -> dict[str, float]:
        """Since the nodes first started, as of the last sample."""
        sums = {name: sum(process.get(name, 0) for process in self._by_process.values())
                for name in [*COUNTERS, "cpu_seconds", "disk_bytes"]}
        return {**sums, "network_bytes": self._traffic.bytes}

    def after_merges(self, totals: Callable[[], dict[str, float]], deadline: float) -> dict[str, float]:
        """Waits until no merge is due. Returns what `totals`, which must sample, gave after the last one."""
        settled, settled_at = totals(), time.monotonic()
        while time.monotonic() < min(deadline, settled_at + QUIET_SECONDS):
            time.sleep(SAMPLE_SECONDS)
            now = totals()
            if self.largest(BACKLOG_SEGMENTS) or now["compactions_total"] > settled["compactions_total"]:
                settled, settled_at = now, time.monotonic()
        return settled

    def largest(self, gauge: str) -> float | None:
        """None if no node reports it."""
        return max((metrics[gauge] for metrics in self.metrics if gauge in metrics), default=None)
