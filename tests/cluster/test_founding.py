"""A new cluster never serves below its feature level, whichever founders are there."""

import contextlib
import json

import pytest

from testbed import Cluster, await_true, options


@pytest.fixture(params=["raft", "etcd"])
def unstarted(request, monkeypatch, binary, enter):
    monkeypatch.setattr(options, "engine", request.param)
    return enter(Cluster(binary, cluster_settings=["partition_count: 3"]))


def first_level(node):
    """The feature level in the first status that the node serves."""
    def level():
        with contextlib.suppress(OSError):
            status, body = node.request("GET", "/api/v1/cluster/status", seconds=5)
            return status == 200 and json.loads(body)["data"]["feature_level"]

    return await_true(f"{node.name} serves", level)


def test_a_held_level_is_set_without_the_third_seed(unstarted):
    unstarted.cluster_settings.append("feature_level_max: 10")
    for node in unstarted.nodes[:2]:
        node.start()
    assert [first_level(node) for node in unstarted.nodes[:2]] == [10, 10]


def test_one_founder_holds_the_level_for_all(unstarted):
    first, second, third = unstarted.nodes
    third.settings.append("feature_level_max: 10")
    for node in (third, first, second):
        node.start()
        await_true(f"{node.name} listens", lambda: "cluster port" in node.log_text())
    assert [first_level(node) for node in unstarted.nodes] == [10, 10, 10]


@pytest.mark.parametrize("engine", ["raft", "etcd"])
def test_a_dead_founder_does_not_hold_the_level_back(monkeypatch, binary, enter, engine):
    monkeypatch.setattr(options, "engine", engine)
    # With Raft, the fifth seed never starts, which prolongs the moment between the founding and the level.
    founders = enter(Cluster(binary, count=5, cluster_settings=["partition_count: 3"])).nodes[:4]

    def has_joined(node):
        with contextlib.suppress(OSError):
            body = node.request("GET", "/health", seconds=5)[1]
            return b"waiting a moment for the seeds" in body or node.status()

    for node in founders:
        node.start()
    for node in founders:
        await_true(f"{node.name} in the cluster", lambda: has_joined(node))
    for node in founders:
        node.kill()
    for node in founders[:3]:
        node.start()
    assert min(first_level(node) for node in founders[:3]) > 10
