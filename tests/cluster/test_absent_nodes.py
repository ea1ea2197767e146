"""Nodes that are stopped or starved: votes move, status counts what is left, and queries do not wait in vain."""

import json
import random
import signal
import time

import pytest

from testbed import OUTAGE, Cluster, await_true, check_exact, options

JSON = {"Content-Type": "application/json"}


@pytest.fixture(params=["raft", "etcd"])
def trio(request, monkeypatch, binary, enter):
    """Three running nodes, and a fourth that has not started. Queries may wait longer than the test does."""
    monkeypatch.setattr(options, "engine", request.param)
    settings = ["partition_count: 6", 'shard_query_timeout: "5m"']
    cluster = enter(Cluster(binary, spare=1, cluster_settings=settings))
    cluster.start()
    return cluster


def await_tolerance(node, failures):
    await_true(f"{failures} failures survived", lambda: node.status(60)["failures_survived"] == failures, 90)


def test_stopping_a_node_removes_it(trio, start_writers):
    removed, added = trio.metadata_leader(), trio.nodes[3]
    added.start()
    trio.await_whole()
    await_tolerance(added, 2 if trio.etcd else 1)
    writers = start_writers(trio, threads=1, retry=OUTAGE)

    removed.stop()
    began = time.monotonic()
    await_tolerance(added, 1 if trio.etcd else 0)
    await_true("its replacement", lambda: f"cluster remove {removed.name}" in str(added.status(60)["problems"]), 90)
    await_tolerance(added, 1)
    print(f"replaced after {time.monotonic() - began:.1f} s")

    failed = next(node for node in trio.running() if node is not added)
    failed.kill()
    writers.await_more()
    await_tolerance(added, 0)

    # It still takes itself for a voter.
    removed.start()
    trio.await_whole()
    writers.stop()
    check_exact(writers, trio.running())


def test_a_query_does_not_wait_for_two_of_three(trio):
    survivor, *lost = trio.founders
    events = [{"host": f"h{i}"} for i in range(60)]
    assert survivor.request("POST", "/api/v1/ingest", json.dumps(events), JSON)[0] == 200
    assert survivor.request("POST", "/api/v1/cluster/flush")[0] == 200
    for node in lost:
        node.kill()

    def count(**parameters):
        began = time.monotonic()
        query = {"q": "* | stats dc(host)", **parameters}
        status, body = survivor.request("POST", "/api/v1/query", json.dumps(query), JSON)
        print(f"{status} after {time.monotonic() - began:.1f} s")
        return status, json.loads(body)

    status, answer = count()
    if trio.etcd and status == 200:  # The survivor took over, and knew that its whole log was committed.
        assert answer["data"]["rows"] == [[60]]
    else:
        assert status == 503 and "no answer from 2 of 3 nodes" in answer["error"]["message"], answer
        assert "partial_results" in answer["error"]["suggestion"]
    status, answer = count(partial_results=True)
    assert status == 200 and answer["data"]["rows"] == [[60]], answer


def test_a_starved_node_has_no_broken_link(trio, start_writers):
    writers = start_writers(trio, threads=1, retry=OUTAGE)
    rng = random.Random(1)
    starved = trio.metadata_leader()
    for longest_pause in (0.3, 1.2, 5):
        end = time.monotonic() + 20
        while time.monotonic() < end:
            starved.signal(signal.SIGSTOP)
            time.sleep(rng.uniform(longest_pause / 2, longest_pause))
            starved.signal(signal.SIGCONT)
            time.sleep(longest_pause / 30)
    trio.await_whole()
    writers.stop()
    check_exact(writers, trio.running())
    assert not any("the link to" in node.log_text() for node in trio.running())
