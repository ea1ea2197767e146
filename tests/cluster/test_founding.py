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
    unstarted.cluster_settings.append("feature_level_max: 7")
    for node in unstarted.nodes[:2]:
        node.start()
    assert [first_level(node) for node in unstarted.nodes[:2]] == [7, 7]


def test_a_dead_founder_does_not_hold_the_level_back(unstarted):
    # The limit prolongs the moment in which all nodes are registered, but no level is set.
    unstarted.cluster_settings.append("feature_level_max: 1")
    unstarted.start()
    for node in unstarted.nodes:
        node.kill()
    unstarted.cluster_settings.remove("feature_level_max: 1")
    for node in unstarted.nodes[:2]:
        node.start()
    assert min(first_level(node) for node in unstarted.nodes[:2]) >= 10
