"""Several servers on this machine as one cluster, with a directory as their object store unless flags name a bucket."""

import json
import math
import shutil
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from .server import WITHOUT_CACHE, Server, free_port


def cluster_status(node: Server) -> dict[str, Any]:
    status: dict[str, Any] = json.loads(node.request("GET", "/api/v1/cluster/status"))["data"]
    return status


def cluster_port(node: Server) -> int:
    return int(node.flags[node.flags.index("--cluster.listen") + 1].rsplit(":", 1)[1])


def is_settled(node: Server) -> bool:
    """A new cluster takes some seconds to reach its feature level."""
    status = cluster_status(node)
    return status["status"] == "healthy" and "feature_level_newest" not in status


def await_settled(nodes: list[Server]) -> None:
    deadline = time.monotonic() + 120
    for node in nodes:
        node.await_up(deadline)
    while not all(map(is_settled, nodes)):
        if time.monotonic() > deadline:
            raise TimeoutError(f"the cluster did not become healthy: {cluster_status(nodes[0])}")
        time.sleep(0.2)


def restart_cold(nodes: list[Server]) -> None:
    for node in nodes:
        node.kill()
    for node in nodes:
        shutil.rmtree(node.directory / "cache")
        node.start()
    await_settled(nodes)


def await_balanced(node: Server) -> None:
    """Until no replica or leader has moved for a while."""
    before = None
    while (now := node.request("GET", "/api/v1/cluster/partitions").split(b'"meta"')[0]) != before:
        before = now
        time.sleep(8)


def await_flushed(nodes: list[Server], deadline: float = math.inf) -> None:
    # A version without this command flushes once it has been idle for long enough.
    subprocess.run([nodes[0].binary, "cluster", "flush", "--server", nodes[0].url], stdin=subprocess.DEVNULL,
                   capture_output=True)
    while any(b"\nlynxdb_memtable_events 0\n" not in node.request("GET", "/metrics") for node in nodes):
        if time.monotonic() > deadline:
            raise TimeoutError("the nodes did not flush their events")
        time.sleep(0.5)


def await_compacted(nodes: list[Server]) -> float:
    """Returns the size of all segments in MiB."""
    before = None
    while True:
        indexes = json.loads(nodes[0].request("GET", "/api/v1/indexes"))["data"]["indexes"]
        size = sum(index["storage_bytes"] for index in indexes if not index["name"].startswith("_"))
        cpu = sum(node.cpu_seconds() for node in nodes)
        if before is not None and before[0] == size and cpu - before[1] < 0.1 * len(nodes):
            return float(size) / 2**20
        before = (size, cpu)
        time.sleep(3)


@contextmanager
def running_nodes(binary: str, directory: Path, count: int, flags: Sequence[str] = (),
                  environment: Mapping[str, str] = WITHOUT_CACHE) -> Iterator[list[Server]]:
    """One node is a single server."""
    if count == 1:
        with Server(binary, directory, flags, environment=environment) as server:
            yield [server]
        return
    (directory / "objects").mkdir(parents=True)
    objects = [] if "--s3-bucket" in flags else ["--storage.object_store", f"file://{directory}/objects"]
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(count)]
    nodes = [Server(binary, directory / f"node-{number}",
                    ["--cluster.node_id", f"node-{number}", "--cluster.listen", address, "--cluster.seeds",
                     ",".join(addresses[:3]), *objects, *flags], environment=environment)
             for number, address in enumerate(addresses)]
    with ExitStack() as stack:
        with ThreadPoolExecutor(count) as pool:  # None is up before most are.
            list(pool.map(stack.enter_context, nodes))
        await_settled(nodes)
        await_balanced(nodes[0])
        try:
            yield nodes
        finally:
            for node in nodes:  # One by one, each would first hand over to the others.
                node.process.kill()
