"""Nodes that do not agree: on what time it is, how long events are kept, where segments are. Nothing is lost by it.
Run: disagreement.py BINARY [TEST...]"""

import json
import os
import signal
import struct
import subprocess
import time

from cluster import OUTAGE, Cluster, Writers, await_true, check_exact, run_tests

HERE = os.path.dirname(os.path.abspath(__file__))


def nodes_seen_by(node):
    return {each["node_id"]: each for each in node.status()["nodes"]}


def clock_file(node):
    return os.path.join(node.directory, "clock")


def set_clock(node, ahead_s):
    with open(clock_file(node), "r+b") as file:
        file.write(struct.pack("l", ahead_s))


def give_clocks(cluster, nodes):
    """From their next start on, set_clock() sets the wall clocks of these nodes."""
    library = os.path.join(cluster.directory, "clock_shift.so")
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, os.path.join(HERE, "clock_shift.c")], check=True)
    for node in nodes:
        with open(clock_file(node), "wb") as file:
            file.write(struct.pack("l", 0))
        node.launcher = node.launcher + ["env", f"LD_PRELOAD={library}", f"CLOCK_SHIFT={clock_file(node)}"]


def start_with_founder(cluster, node):
    """A Raft leader hands over to the other voter with the lowest id. A seed that misses the founding gets a high one,
    and let_lead_the_metadata() would never reach it."""
    partner, last = (each for each in cluster.nodes if each is not node)
    node.start()
    partner.start()
    await_true("the founding", lambda: cluster.etcd or "founding a group" in node.log_text())
    last.start()
    cluster.await_whole()


def let_lead_the_metadata(cluster, node):
    for _ in range(10):
        leader = cluster.metadata_leader()
        if leader is node:
            return
        leader.stop()
        leader.start()
        cluster.await_whole()
    raise AssertionError(f"{node.name} never leads the metadata")


def await_flushed(node):
    await_true("something is flushed", lambda: any(
        row["flushed_offset"] > 0
        for row in json.loads(node.request("GET", "/api/v1/cluster/partitions")[1])["data"]))


def a_node_with_another_retention_drops_nothing_for_the_others(binary):
    with Cluster(binary) as cluster:
        cluster.storage_settings.append('compaction_interval: "1s"')
        other = cluster.nodes[1]
        other.launcher = other.launcher + ["env", "LYNXDB_RETENTION=1s"]
        start_with_founder(cluster, other)
        with Writers(cluster, retry=OUTAGE) as writers:
            writers.await_more(2000)
            let_lead_the_metadata(cluster, other)
            await_flushed(other)
            time.sleep(5)  # It would have dropped segments every second.
        await_true("a line about it", lambda: all(
            "until all nodes have the same retention" in node.log_text() for node in cluster.nodes))
        check_exact(writers, cluster.nodes)


def a_batch_that_comes_again_is_known_where_its_events_are_too_old(binary):
    with Cluster(binary) as cluster:
        cluster.storage_settings.append('compaction_interval: "1h"')  # Nothing is deleted.
        first, other, _ = cluster.nodes
        cluster.start()
        a_minute_ago = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 60))
        body = "\n".join(json.dumps({"_time": a_minute_ago, "host": f"host-{i}"}) for i in range(100))

        def send(node, batch_id):
            status, answer = node.request("POST", "/api/v1/ingest", body, {
                "Content-Type": "application/x-ndjson", "X-LynxDB-Batch-Id": batch_id})
            data = json.loads(answer).get("data", {})
            return status, data.get("accepted"), data.get("failed")

        assert send(first, "one") == (200, 100, 0)
        assert other.request("PUT", "/api/v1/indexes/main?now=true", '{"retention": "1s"}')[0] == 200
        assert send(other, "one") == (200, 100, 0), send(other, "one")
        assert send(other, "two") == (207, 0, 100), send(other, "two")
        assert other.request("PUT", "/api/v1/indexes/main", '{"retention": null}')[0] == 200
        assert first.query("| stats count") == [{"count": 100}]


def a_node_with_another_object_store_is_told_and_ends(binary):
    with Cluster(binary) as cluster:
        cluster.storage_settings = ['flush_idle_timeout: "1h"' if "flush" in setting else setting
                                    for setting in cluster.storage_settings]
        *rest, other = cluster.nodes
        launcher = other.launcher
        other.launcher = launcher + ["env", "LYNXDB_STORAGE_S3_PREFIX=elsewhere",
                                     f"LYNXDB_STORAGE_OBJECT_STORE=file://{other.directory}/objects"]
        if any("s3_bucket" in setting for setting in cluster.storage_settings):
            other.launcher.pop()
        for node in rest:
            node.start()
        await_true("two nodes form the cluster", lambda: all(node.is_healthy() for node in rest))
        other.start()
        assert other.process.wait(60) != 0
        assert "the object store of this node differs from that of" in other.log_text()
        other.process, other.launcher = None, launcher
        other.start()
        cluster.await_whole()


def a_clock_that_is_far_off_is_reported_and_harms_nothing(binary):
    """Ahead by more than events are kept."""
    ahead_s = 30 * 86400
    with Cluster(binary) as cluster:
        cluster.storage_settings.append('compaction_interval: "1s"')
        wrong = cluster.nodes[1]
        give_clocks(cluster, [wrong])
        set_clock(wrong, ahead_s)
        start_with_founder(cluster, wrong)
        with Writers(cluster, retry=OUTAGE) as writers:
            writers.await_more(2000)
            for node in cluster.nodes:
                other = cluster.nodes[0] if node is wrong else wrong
                seen_s = -ahead_s if node is wrong else ahead_s
                await_true(f"{node.name} sees the clock of {other.name}", lambda: abs(
                    nodes_seen_by(node)[other.name].get("clock_ahead_seconds", 0) - seen_s) < 60)
                await_true("a line about it", lambda: "check time synchronisation" in node.log_text())
            # Whoever leads the metadata drops what has expired: let it be the one that is wrong.
            let_lead_the_metadata(cluster, wrong)
            writers.await_more(2000)
            await_flushed(wrong)
            time.sleep(5)  # It would have dropped segments every second.
        check_exact(writers, cluster.nodes)


def what_one_node_says_for_some_seconds_drops_nothing(binary):
    """The one that drops what has expired, every second: its clock jumps, and it gets another retention."""
    with Cluster(binary) as cluster:
        cluster.storage_settings.append('compaction_interval: "1s"')
        give_clocks(cluster, cluster.nodes)
        cluster.start()
        with Writers(cluster) as writers:
            writers.await_more(2000)
            leader = cluster.metadata_leader()
            await_flushed(leader)
            for _ in range(5):
                set_clock(leader, 30 * 86400)
                time.sleep(1.3)
                set_clock(leader, 0)
                time.sleep(1.3)
            config = os.path.join(leader.directory, "config.yaml")
            with open(config) as file:
                before = file.read()
            for text in 3 * ['retention: "1s"\n' + before, before]:
                with open(config, "w") as file:
                    file.write(text)
                leader.signal(signal.SIGHUP)
                time.sleep(1.3)
            assert leader.log_text().count("reloaded") == 6
            assert cluster.metadata_leader() is leader
        check_exact(writers, cluster.nodes)


if __name__ == "__main__":
    run_tests({function.__name__: function for function in [
        a_clock_that_is_far_off_is_reported_and_harms_nothing,
        a_node_with_another_retention_drops_nothing_for_the_others,
        a_batch_that_comes_again_is_known_where_its_events_are_too_old,
        what_one_node_says_for_some_seconds_drops_nothing,
        a_node_with_another_object_store_is_told_and_ends,
    ]})
