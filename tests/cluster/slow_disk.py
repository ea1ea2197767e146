"""Short disk stalls change nothing in a cluster, and a disk that stays slow is reported and routed around.

Run: slow_disk.py BINARY [--metadata etcd] [TEST...]
"""

import json
import os
import re
import statistics
import struct
import subprocess
import sys
import threading
import time

import cluster as c
from cluster import Cluster, await_true

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "upgrade"))
import release  # noqa: E402

HANG = 3_600_000
DEADLINE = 30


def give_slow_disks(cluster, below=""):
    """From their next start on, set_delays() slows down the data directories of the nodes, or a part of them."""
    library = os.path.join(cluster.directory, "slow_disk.so")
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, os.path.join(HERE, "slow_disk.c")], check=True)
    for node in cluster.nodes:
        delays = os.path.join(node.directory, "delays")
        with open(delays, "wb") as file:
            file.write(struct.pack("ll", 0, 0))
        node.launcher = node.launcher + ["env", f"LD_PRELOAD={library}", f"SLOW_DISK_DELAYS={delays}",
                                         f"SLOW_DISK_DIRECTORY={os.path.realpath(node.directory)}/data/{below}"]


def set_delays(nodes, write_ms=0, sync_ms=0):
    for node in nodes:
        with open(os.path.join(node.directory, "delays"), "r+b") as file:
            file.write(struct.pack("ll", write_ms, sync_ms))


def data(node, path):
    status, body = node.request("GET", "/api/v1/" + path, seconds=5)
    assert status == 200, (node.name, path, status, body)
    return json.loads(body)["data"]


def health(node):
    status, body = node.request("GET", "/health", seconds=5)
    return status, json.loads(body)["status"]


def metric(node, name):
    return float(re.search(rf"^lynxdb_{name} (\S+)$", node.request("GET", "/metrics")[1].decode(), re.MULTILINE)[1])


def slow_nodes(node):
    return {each.get("node_id") for each in data(node, "status")["problems"] if each["cause"] == "slow_disk"}


def layout(node):
    """Everything that an election, a fencing or a move would change."""
    return node.status()["meta_leader"], [(row["leader"], row["leader_epoch"], sorted(row["isr"]))
                                          for row in data(node, "cluster/partitions")]


def is_balanced(cluster):
    rows = layout(cluster.nodes[0])[1]
    leaders = [leader for leader, _, _ in rows]
    return (all(len(isr) == 3 for _, _, isr in rows)
            and all(leaders.count(node.name) == len(rows) // 3 for node in cluster.nodes))


def is_avoided(slow, witness):
    metadata_leader, rows = layout(witness)
    assert all(len(isr) >= 2 for _, _, isr in rows), rows
    return metadata_leader not in (None, "", slow.name) and all(slow.name not in isr for _, _, isr in rows)


def start(cluster, sync_mode=None):
    if sync_mode:
        cluster.storage_settings.append(f"wal_sync_mode: {sync_mode}")
    give_slow_disks(cluster)
    cluster.start()
    await_true("balanced leaders", lambda: is_balanced(cluster))
    c.check_metadata(cluster.nodes)  # Only the first node is known to have applied the last move.
    await_true("health", lambda: all(health(node) == (200, "ok") for node in cluster.nodes))


class Sender:
    """Sends a batch for all partitions five times a second, without retries."""

    def __init__(self, node):
        self.node = node
        self.answers = []  # (status, seconds)
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()

    def run(self):
        while not self.stopping.wait(0.2):
            body = "\n".join(json.dumps({"host": f"host-{n}", "batch": len(self.answers)}) for n in range(40))
            began = time.monotonic()
            try:
                status = self.node.request("POST", "/api/v1/ingest", body, {"Content-Type": "application/x-ndjson"})[0]
            except OSError:
                status = 0
            self.answers.append((status, time.monotonic() - began))

    def next_seconds(self, count):
        first = len(self.answers) + 1
        await_true(f"{count} more writes", lambda: len(self.answers) >= first + count)
        return [seconds for _, seconds in self.answers[first:]]

    def check_stored(self, nodes):
        assert {status for status, _ in self.answers} == {200}, self.answers
        for node in nodes:
            counts = {row["batch"]: row["count"] for row in node.query("| stats count by batch")}
            assert counts == dict.fromkeys(range(len(self.answers)), 40), (node.name, counts)


def hold(seconds, check):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        check()
        time.sleep(0.2)


def stalls_change_nothing(binary, sync_mode=None):
    with Cluster(binary) as cluster:
        start(cluster, sync_mode)
        leader, follower = cluster.metadata_leader(), cluster.metadata_follower(0)
        before = layout(follower)

        def check_calm():
            for node in cluster.nodes:
                assert health(node) == (200, "ok"), cluster.describe(node)
                assert layout(node) == before, (before, layout(node))

        with Sender(follower) as sender:
            for nodes, seconds in (([leader], 1.2), ([follower], 1.2), (cluster.nodes, 4)):
                sender.next_seconds(4)
                set_delays(nodes, HANG, HANG)
                # Gives the Raft log something to write.
                changing = threading.Thread(target=follower.request, args=("POST", "/api/v1/cluster/rebalance"))
                changing.start()
                hold(seconds, check_calm)
                set_delays(nodes)
                changing.join()
                hold(2, check_calm)
        sender.check_stored(cluster.nodes)


def one_hung_sync_delays_no_write(binary):
    """The stalled node leads a third of the partitions and follows in the others."""
    with Cluster(binary) as cluster:
        start(cluster)
        slow, witness, other = cluster.metadata_follower(0), cluster.metadata_leader(), cluster.metadata_follower(1)
        before = layout(witness)
        with Sender(witness) as sender:
            set_delays([slow], sync_ms=HANG)
            assert statistics.median(sender.next_seconds(5)) < 1, sender.answers
            assert layout(witness) == before
            # With two stalled disks, nothing is acknowledged but what was already under way.
            set_delays([other], sync_ms=HANG)
            answered = len(sender.answers)

            def check_unanswered():
                assert len(sender.answers) <= answered + 1, sender.answers

            hold(1.5, check_unanswered)
            set_delays(cluster.nodes)
        sender.check_stored(cluster.nodes)


def check_reported(cluster, slow, serving):
    for node in serving:
        await_true(f"{node.name} names the disk", lambda: slow_nodes(node) == {slow.name}, 5)
        assert health(node) == (200, "degraded"), cluster.describe(node)
    for node in cluster.nodes:
        said = node.request("GET", "/health")[1].decode()
        assert "/data/wal" in said and "network" not in said, said
    assert doctor(cluster, serving[0]).returncode != 0


def doctor(cluster, node):
    done = subprocess.run([cluster.binary, "doctor", "--config", os.path.join(node.directory, "config.yaml"),
                           "--server", f"http://{node.host}:{node.http_port}"], env=cluster.environment,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)
    assert "the disk is slow" in done.stdout, done
    return done


def routes_around(binary, sync_mode=None, leads_metadata=True, **delays):
    with Cluster(binary) as cluster:
        start(cluster, sync_mode)
        slow = cluster.metadata_leader() if leads_metadata else cluster.metadata_follower(0)
        healthy = [node for node in cluster.nodes if node is not slow]
        with Sender(healthy[0]) as sender:
            set_delays([slow], **delays)
            began = time.monotonic()
            await_true("the slow node is avoided", lambda: is_avoided(slow, healthy[0]), DEADLINE)
            print(f"avoided after {time.monotonic() - began:.1f} s")
            avoided = layout(healthy[0])
            assert statistics.median(sender.next_seconds(9)) < 0.3, sender.answers
        check_reported(cluster, slow, healthy if HANG in delays.values() else cluster.nodes)
        assert layout(healthy[0]) == avoided
        # Without traffic from here on.
        set_delays([slow])
        await_true("the node is back", lambda: is_balanced(cluster))
        await_true("health", lambda: all(health(node) == (200, "ok") for node in cluster.nodes), 10)
        sender.check_stored(cluster.nodes)


def stays_away_without_traffic_until_min_isr_needs_it(binary):
    with Cluster(binary) as cluster:
        start(cluster)
        witness, slow, other = cluster.metadata_leader(), cluster.metadata_follower(0), cluster.metadata_follower(1)
        set_delays([slow], write_ms=300)
        await_true("the slow node is avoided", lambda: is_avoided(slow, witness), DEADLINE)
        avoided = layout(witness)
        time.sleep(40)
        assert layout(witness) == avoided
        other.kill()
        await_true("the slow node is in sync", lambda: all(slow.name in isr for _, _, isr in layout(witness)[1]))
        with Sender(witness) as sender:
            sender.next_seconds(3)
        sender.check_stored([witness, slow])


def only_reports_when_all_disks_are_slow(binary, sync_mode=None, **delays):
    with Cluster(binary) as cluster:
        start(cluster, sync_mode)
        node = cluster.nodes[0]
        before = layout(node)

        def check_unchanged():
            assert layout(node) == before, (before, layout(node))
            assert all(health(each)[0] == 200 for each in cluster.nodes)

        with Sender(node) as sender:
            sender.next_seconds(1)
            set_delays(cluster.nodes, **delays)
            await_true("all are named", lambda: len(slow_nodes(node)) == 3, DEADLINE)
            hold(12, check_unchanged)
            set_delays(cluster.nodes)
            hold(20, check_unchanged)
        await_true("health", lambda: all(health(each) == (200, "ok") for each in cluster.nodes))
        sender.check_stored(cluster.nodes)


def one_server_reports_a_hung_sync(binary, sync_mode="fsync"):
    with Cluster(binary, count=1) as cluster:
        give_slow_disks(cluster)
        node = cluster.nodes[0]
        config = os.path.join(node.directory, "config.yaml")
        with open(config, "w") as file:
            json.dump({"listen": f"{node.host}:{node.http_port}", "data_dir": f"{node.directory}/data",
                       "storage": {"wal_sync_mode": sync_mode}}, file)
        node.write_config = lambda: None
        node.start()
        await_true("the server is up", node.is_healthy)
        with Sender(node) as sender:
            set_delays([node], sync_ms=HANG)
            began = time.monotonic()
            await_true("the report", lambda: slow_nodes(node), DEADLINE)
            # With fsync a write waits, and the load balancer must look elsewhere.
            await_true("its health", lambda: health(node)[0] == (503 if sync_mode == "fsync" else 200), DEADLINE)
            assert health(node)[1] != "ok"
            assert doctor(cluster, node).returncode != 0
            for name in ("wal_sync_running_seconds", "wal_sync_seconds_max", "wal_unsynced_seconds"):
                assert abs(metric(node, name) - (time.monotonic() - began)) < 3, name
            set_delays([node])
        await_true("the log is synced", lambda: metric(node, "wal_unsynced_seconds") == 0)
        sender.check_stored([node])


def leaders_of_the_last_release_take_over(binary):
    with c.Cluster(binary) as cluster:
        cluster.binary = release.NEWEST.binary_or_stand_in(binary, cluster.directory)
        start(cluster)
        slow, witness = cluster.metadata_follower(0), cluster.metadata_follower(1)
        slow.stop()
        cluster.binary = binary
        slow.start()
        cluster.await_whole()
        await_true("balanced leaders", lambda: is_balanced(cluster))
        with Sender(witness) as sender:
            set_delays([slow], write_ms=300)
            await_true("others lead", lambda: all(row[0] != slow.name for row in layout(witness)[1]), DEADLINE)
            set_delays([slow])
            await_true("the node is back", lambda: is_balanced(cluster))
        sender.check_stored(cluster.nodes)


TESTS = {
    "stalls_change_nothing": stalls_change_nothing,
    "stalls_change_nothing_without_fsync": lambda binary: stalls_change_nothing(binary, "write"),
    "one_hung_sync_delays_no_write": one_hung_sync_delays_no_write,
    "slow_writes_on_the_metadata_leader": lambda binary: routes_around(binary, write_ms=2000),
    "slightly_slow_writes": lambda binary: routes_around(binary, leads_metadata=False, write_ms=300),
    "slow_syncs": lambda binary: routes_around(binary, sync_ms=300),
    "slow_syncs_without_fsync": lambda binary: routes_around(binary, "write", sync_ms=2000),
    "hung_syncs": lambda binary: routes_around(binary, sync_ms=HANG),
    "hung_syncs_without_fsync": lambda binary: routes_around(binary, "write", sync_ms=HANG),
    "hung_writes": lambda binary: routes_around(binary, leads_metadata=False, write_ms=HANG),
    "stays_away_until_needed": stays_away_without_traffic_until_min_isr_needs_it,
    "slow_writes_everywhere": lambda binary: only_reports_when_all_disks_are_slow(binary, write_ms=2000),
    "hung_syncs_everywhere": lambda binary: only_reports_when_all_disks_are_slow(binary, "write", sync_ms=HANG),
    "one_server_reports_a_hung_sync": one_server_reports_a_hung_sync,
    "one_server_reports_a_hung_sync_without_fsync": lambda binary: one_server_reports_a_hung_sync(binary, "write"),
    "leaders_of_the_last_release_take_over": leaders_of_the_last_release_take_over,
}

if __name__ == "__main__":
    c.run_tests(TESTS)
