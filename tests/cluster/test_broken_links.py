"""A cluster works around a cut link or a wrong MTU, names it, and does not flap. Needs root."""

import contextlib
import ctypes
import json
import os
import subprocess
import time

import pytest

from partitions import Network, NetworkedCluster, ip
from testbed import OUTAGE, await_true, check_exact, options, require

CLONE_NEWNS = 0x20000
CLONE_NEWNET = 0x40000000
JUMBO_MTU = 9000


@pytest.fixture(scope="module")
def namespace():
    """Moves this process into a network of its own, for good."""
    require("ip")
    if os.geteuid() != 0:
        pytest.skip("network namespaces need root")
    script = "mount --make-rprivate / && mkdir -p /run/netns && mount -t tmpfs none /run/netns && ip netns add probe"
    if ctypes.CDLL(None).unshare(CLONE_NEWNS | CLONE_NEWNET) != 0 or subprocess.call(["sh", "-c", script]) != 0:
        pytest.skip("this machine makes no network namespaces")


def set_switch_mtu(node, mtu):
    ip("link", "set", Network.cable(node.number), "mtu", str(mtu))


@pytest.fixture(params=["raft", "etcd"])
def wired(request, monkeypatch, namespace, binary, enter):
    """Three unstarted nodes that use jumbo frames with each other, and small ones with clients and etcd."""
    monkeypatch.setattr(options, "engine", request.param)
    cluster = enter(NetworkedCluster(binary))
    ip("link", "set", "bridge", "mtu", "1400")
    for node in cluster.nodes:
        set_switch_mtu(node, JUMBO_MTU)
        # Offloaded segments would pass any MTU.
        ip("-n", Network.name(node.number), "link", "set", "eth0", "mtu", str(JUMBO_MTU), "gso_max_segs", "1")
    return cluster


@contextlib.contextmanager
def wrong_mtu(node):
    set_switch_mtu(node, 1500)
    yield
    set_switch_mtu(node, JUMBO_MTU)


@contextlib.contextmanager
def cut_link(one, other):
    ways = [(one.number, other.number), (other.number, one.number)]
    for way in ways:
        one.cluster.network.cut(*way)
    yield
    for way in ways:
        one.cluster.network.mend(*way)


def problems(node, cause):
    return {each["node_id"]: each["message"] for each in node.status(60)["problems"] if each["cause"] == cause}


def await_link_report(observer, reporter, text):
    """A node can withdraw on its own verdict, before its peers have reached theirs."""
    await_true(text, lambda: text in problems(observer, "broken_link").get(reporter.name, ""))


def await_withdrawal(cluster, observer):
    def find():
        status = observer.status(60)
        fenced = {each["node_id"] for each in status["nodes"] if each["state"] == "fenced"}
        is_settled = status["meta_leader"] not in fenced and not status["partitions"]["under_min_isr"]
        return is_settled and fenced == set(problems(observer, "withdrawn")) and fenced

    began = time.monotonic()
    (name,) = await_true("a withdrawn and fenced node", find, 90)
    print(f"{name} was fenced after {time.monotonic() - began:.1f} s")
    return next(node for node in cluster.nodes if node.name == name)


def check_others_serve(cluster, withdrawn):
    """For longer than a link is held, and without retries."""
    others = [node for node in cluster.nodes if node is not withdrawn]
    await_true("two healthy nodes", lambda: all(node.is_healthy() for node in others))
    for turn in range(12):
        node = others[turn % 2]
        events = [{"host": f"h{i}", "text": os.urandom(200).hex()} for i in range(100)]
        status, body = node.request("POST", "/api/v1/ingest?index=large", json.dumps(events),
                                    {"Content-Type": "application/json"})
        assert status == 200, body
        assert node.query("from large | stats count") == [{"count": 100 * (turn + 1)}]
        status, body = withdrawn.request("GET", "/health")
        assert status == 503 and b"the link to" in body, body
        time.sleep(1)


def check_recovery(cluster, writers, withdrawn):
    cluster.await_whole()
    await_true("no problems", lambda: not any(node.status(60)["problems"] for node in cluster.nodes))
    writers.stop()
    check_exact(writers, cluster.nodes)
    withdrawals = [node.log_text().count("this node has withdrawn") for node in cluster.nodes]
    assert withdrawals == [int(node is withdrawn) for node in cluster.nodes]


def start(cluster):
    """Returns the nodes, with the metadata leader first."""
    cluster.start()
    leader = cluster.metadata_leader()
    return sorted(cluster.nodes, key=lambda node: node is not leader)


def await_placement(node, replicas):
    """A partition that has just moved keeps its old replica for some seconds, and that one could take over."""
    def is_settled():
        partitions = json.loads(node.request("GET", "/api/v1/cluster/partitions")[1])["data"]
        return (all(len(each["replicas"]) == len(each["isr"]) == replicas for each in partitions)
                and all(each["partitions_led"] == 4 for each in node.status(60)["nodes"]))

    await_true("balance, and no spare replicas", is_settled)


@pytest.mark.parametrize("position", [0, 1], ids=["leader", "follower"])
def test_wrong_mtu(wired, start_writers, position):
    nodes = start(wired)
    faulty, observer = nodes[position], nodes[2]
    writers = start_writers(wired, threads=2, batch=100, pause=1, patience=3, retry=OUTAGE)
    writers.await_more()
    with wrong_mtu(faulty):
        assert await_withdrawal(wired, observer) is faulty
        await_link_report(observer, observer, f"the link to {faulty.name} drops large packets")
        check_others_serve(wired, faulty)
    check_recovery(wired, writers, faulty)


@pytest.mark.parametrize("position", [0, 1], ids=["leader", "follower"])
def test_cut(wired, start_writers, position):
    nodes = start(wired)
    one, other, observer = nodes[position], nodes[2], nodes[1 - position]
    writers = start_writers(wired, threads=2, pause=1, patience=3, retry=OUTAGE)
    writers.await_more()
    with cut_link(one, other):
        withdrawn = await_withdrawal(wired, observer)
        assert withdrawn is not observer
        await_link_report(observer, one, f"the link to {other.name} is cut")
        check_others_serve(wired, withdrawn)
    check_recovery(wired, writers, withdrawn)


def test_a_cut_between_the_only_two_replicas(wired, start_writers):
    wired.cluster_settings += ["replication_factor: 2", "min_isr: 1"]
    leader, *ends = start(wired)
    await_placement(leader, replicas=2)
    writers = start_writers(wired, threads=2, pause=1, patience=3, retry=OUTAGE)
    writers.await_more()
    with cut_link(*ends):
        withdrawn = await_withdrawal(wired, leader)
        assert withdrawn in ends
        check_others_serve(wired, withdrawn)
    check_recovery(wired, writers, withdrawn)


def test_both_ends_answer_503_if_neither_can_be_replaced(wired):
    wired.cluster_settings += ["replication_factor: 1", "min_isr: 1"]
    leader, *ends = start(wired)
    await_placement(leader, replicas=1)
    with cut_link(*ends):
        await_true("503 on both ends", lambda: not any(node.is_healthy() for node in ends), 90)
        assert leader.is_healthy() and not problems(leader, "withdrawn")
        assert leader.query("* | stats count") == [{"count": 0}]
    wired.await_whole()


def test_only_the_faulty_node_answers_503_if_nobody_reaches_its_replicas(wired):
    wired.cluster_settings += ["replication_factor: 1", "min_isr: 1"]
    *others, faulty = start(wired)
    await_placement(faulty, replicas=1)
    with wrong_mtu(faulty):
        await_true("503 on the faulty node", lambda: not faulty.is_healthy(), 90)
        for node in others:
            await_true("the warning", lambda: "may fail" in node.status(60)["effect"], 90)
            assert node.is_healthy() and problems(node, "broken_link")
    wired.await_whole()
