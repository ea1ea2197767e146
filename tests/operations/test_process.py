"""The metrics of the process agree with the kernel's figures, and no wait depends on the wall clock."""

import json
import os
import re
import resource
import signal
import sys
import time
from pathlib import Path

from testbed.deployment import Deployment

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from disagreement import give_clocks, set_clock  # noqa: E402


def samples_of(node):
    text = node.request("GET", "/metrics")[1].decode()
    return {name: float(value) for name, value in re.findall(r"^(\w+) (\S+)$", text, re.MULTILINE)}


def stat_of(pid):
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return {"cpu": (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK"),
            "resident": int(fields[21]) * resource.getpagesize()}


def test_process_metrics_and_acknowledgements(deploy):
    began = time.time()
    db = deploy(1)
    [node] = db.nodes
    sending = time.monotonic()
    for n in range(5):
        db.post("/api/v1/ingest", [{"n": n}])
    sending = time.monotonic() - sending
    before, shown, after = stat_of(node.process.pid), samples_of(node), stat_of(node.process.pid)
    assert before["cpu"] - 0.05 <= shown["process_cpu_seconds_total"] <= after["cpu"] + 0.05
    assert before["resident"] / 2 < shown["process_resident_memory_bytes"] < after["resident"] * 2
    assert shown["process_resident_memory_bytes"] < shown["process_virtual_memory_bytes"]
    assert began - 2 <= shown["process_start_time_seconds"] <= time.time()
    assert shown["process_max_fds"] == resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)[0]
    assert 3 < shown["process_open_fds"] < shown["process_max_fds"] and shown["process_threads"] > 1
    assert 0 < shown["lynxdb_cpu_limit_cores"] <= len(os.sched_getaffinity(0))
    assert shown["lynxdb_ingest_ack_duration_seconds_count"] == 5
    assert 0 < shown["lynxdb_ingest_ack_duration_seconds_sum"] <= sending
    assert json.loads(db.request("GET", "/api/v1/status")[1])["data"]["capacity"] == {"signs": [], "needs_node": False}


def test_nodes_stop_with_a_clock_that_is_a_month_ahead_of_the_kernel(binary, enter):
    db = Deployment(binary, 3, {"cluster.partition_count": 3}, listeners=["otlp.grpc_listen"])
    give_clocks(db, db.nodes)
    for node in db.nodes:
        set_clock(node, 30 * 86400)
    enter(db)
    node = db.nodes[0]
    node.signal(signal.SIGTERM)
    assert node.process.wait(120) == 0
    node.process = None


def test_a_node_does_not_spin_after_its_clock_is_set_back(binary, enter):
    db = Deployment(binary, 3, {"cluster.partition_count": 3})
    give_clocks(db, db.nodes)
    enter(db)
    node = db.nodes[0]

    def cpu_after(ahead_s):
        before = stat_of(node.process.pid)["cpu"]
        set_clock(node, ahead_s)
        time.sleep(2.3)  # Abseil follows a jump within two seconds.
        return stat_of(node.process.pid)["cpu"] - before

    forward, back = map(sum, zip(*[(cpu_after(30 * 86400), cpu_after(0)) for _ in range(3)]))
    assert back < 2 * forward + 0.5
