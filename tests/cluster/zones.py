"""Zones and replication changes under writers. Run: zones.py BINARY [--metadata etcd] [TEST...]"""

import collections
import json
import pathlib
import signal

from cluster import Cluster, await_true, check_exact, run_tests
from layout import PATIENCE, PacedWriters, await_layout, await_ready, await_status, restart, voters
from operations import lynxdb, partitions
from rebuild import lose_all_disks, rebuild


def start(cluster, nodes):
    for node in nodes:
        node.start()
    for node in nodes:
        await_ready(node, len(cluster.running()))


def zone_report(status):
    return " ".join(problem["message"] for problem in status["problems"] if problem["cause"] == "zones")


def await_replication(node, factor, min_isr):
    await_status(node, f"factor {factor} and min_isr {min_isr}",
                 lambda status: (status["replication_factor"], status["min_isr"]) == (factor, min_isr))
    await_layout(node, f"{factor} replicas", lambda replicas: len(replicas) == factor)


def check_rejected_changes(cluster, node):
    for words, message in [(("--factor", "4"), "needs 4 ingest nodes, but the cluster has 3"),
                           (("--min-isr", "2"), "would exceed the replication factor 1"),
                           (("--factor", "0"), "from 1 to 7"), (("--min-isr", "two"), "from 1 to 7")]:
        said = lynxdb(cluster, node, "cluster", "replication", *words, code=1 if "needs" in message else 2)
        assert message in said, said
    assert node.request("POST", "/api/v1/cluster/replication")[0] == 400


def changes_replication_under_writers(binary):
    """From one replica to three, to two, and then without the disk of a leader."""
    settings = ["partition_count: 4", "replication_factor: 1"]
    with Cluster(binary, cluster_settings=settings) as cluster:
        for node, zone in zip(cluster.nodes, "abc"):
            node.settings = [f"zone: {zone}"]
        first = cluster.nodes[0]
        start(cluster, cluster.nodes)
        await_status(first, "a report of the single replicas", lambda status: "too few replicas" in zone_report(status))
        check_rejected_changes(cluster, first)
        with PacedWriters(cluster) as writers:
            writers.await_progress()
            raise_both = ("cluster", "replication", "--factor", "3", "--min-isr", "2")
            said = lynxdb(cluster, first, *raise_both, "--dry-run")
            assert "would change from 1 to 2 once every partition" in said, said
            shown = json.loads(lynxdb(cluster, first, "cluster", "replication"))
            assert shown == {"replication_factor": 1, "min_isr": 1}
            lynxdb(cluster, first, *raise_both)
            await_replication(first, 3, 2)
            status = await_status(first, "a safe layout", lambda status: status["status"] == "healthy")
            assert [node["zone"] for node in status["nodes"]] == ["a", "b", "c"]
            writers.await_progress()
            lynxdb(cluster, cluster.nodes[1], "cluster", "replication", "--factor", "2")
            await_replication(first, 2, 2)
            lost = next(node for node in cluster.nodes if node.name == partitions(first)[0]["leader"])
            lost.kill()
            lost.wipe()
            writers.await_progress()
        print(f"{check_exact(writers, cluster.running())} events")


def keeps_changed_replication_after_restart_and_rebuild(binary):
    settings = ["partition_count: 4", "zone: a"]
    with Cluster(binary, cluster_settings=settings) as cluster:
        first = cluster.nodes[0]
        root_file = pathlib.Path(cluster.directory, "root-key")
        start(cluster, cluster.nodes)
        cluster.other_settings = f'auth.mode: observe\nauth.root_key_file: "{root_file}"\n'
        for node in cluster.nodes:
            restart(cluster, node)
        await_status(first, "a report of the single zone", lambda status: "losing zone a" in zone_report(status))
        await_true("the first key", root_file.exists, PATIENCE)
        token = root_file.read_text().strip()
        cluster.headers = {"Authorization": f"Bearer {token}"}
        with PacedWriters(cluster) as writers:
            writers.await_progress()
            lynxdb(cluster, first, "cluster", "replication", "--factor", "2", "--min-isr", "1", "--token", token)
            await_replication(first, 2, 1)
            writers.await_progress()
        audited = await_true("an audit record", lambda: first.query(
            'FROM _audit | where action="cluster" | table parameters, status'), PATIENCE)
        assert audited == [{"parameters": "replication_factor=2 min_isr=1", "status": 202}], audited
        for node in cluster.nodes:
            node.kill()
        start(cluster, cluster.nodes)
        await_replication(first, 2, 1)
        lynxdb(cluster, first, "cluster", "flush", "--token", token)
        lose_all_disks(cluster)
        if cluster.etcd:
            cluster.etcd.kill()
            cluster.etcd.wipe()
            cluster.etcd.start()
        code, _, messages = rebuild(cluster, "--force", "--with-keys")
        assert code == 0, messages
        start(cluster, cluster.nodes)
        await_replication(first, 2, 1)
        print(f"{check_exact(writers, cluster.nodes)} events")


def await_zone_safety(cluster, zone_of):
    """Judged from the replicas and voters, and only then compared with the cluster's own report."""
    def has_safe_voters(status):
        counts = collections.Counter(zone_of[name] for name in voters(status))
        return cluster.etcd or sorted(counts.values()) == [1, 2, 2]
    first = cluster.nodes[0]
    await_layout(first, "one replica in each zone", lambda names: sorted(map(zone_of.get, names)) == ["a", "b", "c"])
    await_status(first, "voters in three zones", has_safe_voters)
    await_status(first, "a healthy cluster", lambda status: status["status"] == "healthy")


def six_nodes_survive_the_loss_of_a_zone(binary):
    """Zones are added to a running cluster. One is then destroyed, and later another falls silent."""
    with Cluster(binary, spare=3) as cluster:
        first = cluster.nodes[0]
        start(cluster, cluster.founders)
        for node in cluster.nodes[3:]:
            start(cluster, [node])
        with PacedWriters(cluster) as writers:
            zone_of = {node.name: zone for node, zone in zip(cluster.nodes, "aabbcc")}
            for node in cluster.nodes:
                node.settings = [f"zone: {zone_of[node.name]}"]
                restart(cluster, node)
                if node is first:
                    await_status(first, "unset zones", lambda status: "is not set on" in zone_report(status))
            await_zone_safety(cluster, zone_of)
            writers.await_progress()

            destroyed = zone_of[cluster.metadata_leader().name]
            lost = [node for node in cluster.nodes if zone_of[node.name] == destroyed]
            for node in lost:
                node.kill()
                node.wipe()
            writers.await_progress()
            survivor = cluster.running()[0]
            await_layout(survivor, "three replicas in two zones", lambda names: len(names) == 3 and (
                set(map(zone_of.get, names)) == set("abc") - {destroyed}))
            start(cluster, lost)
            await_zone_safety(cluster, zone_of)

            silent = [node for node in cluster.nodes if zone_of[node.name] == min(set("abc") - {destroyed})]
            for node in silent:
                node.signal(signal.SIGSTOP)
            writers.await_progress()
            for node in silent:
                node.signal(signal.SIGCONT)
            await_zone_safety(cluster, zone_of)

            lynxdb(cluster, first, "cluster", "replication", "--factor", "5", "--min-isr", "3")
            await_replication(first, 5, 3)
            await_layout(first, "at most two replicas in a zone", lambda names: sorted(
                collections.Counter(map(zone_of.get, names)).values()) == [1, 2, 2])
            for node in lost:
                node.kill()
            writers.await_progress()
        print(f"{check_exact(writers, cluster.running())} events; slowest batch {writers.slowest:.1f} s")


if __name__ == "__main__":
    run_tests({function.__name__: function for function in [
        changes_replication_under_writers,
        keeps_changed_replication_after_restart_and_rebuild,
        six_nodes_survive_the_loss_of_a_zone,
    ]})
