"""Damage to one node's Raft files or identity loses nothing, and the node heals by itself.

    raft_damage.py BINARY [TEST...]

LYNXDB_CLUSTER_ROUNDS and LYNXDB_SEED control the random test.
"""

import os
import random
import shutil
import time
from pathlib import Path

from cluster import await_true, run_tests
from survivor import (Events, call, data_of, flush_into_manifest, health_text, kill_all, new_cluster,
                      recover_for_real, start_with_all_voters)


def flip(path, rng, at=None):
    content = bytearray(path.read_bytes())
    content[rng.randrange(len(content)) if at is None else at] ^= 1 << rng.randrange(8)
    path.write_bytes(content)


def truncate(path, rng):
    os.truncate(path, rng.randrange(path.stat().st_size))


def remove(path, _):
    shutil.rmtree(path) if path.is_dir() else path.unlink()


def flip_last(path, rng):
    flip(path, rng, -1)


def damage(node, pattern, how, rng):
    """A node that joined late may have no snapshot."""
    for path in sorted(data_of(node).glob(pattern))[-1:]:
        how(path, rng)


def back_up(node, part=""):
    backup = Path(node.directory, "backup")
    shutil.rmtree(backup, ignore_errors=True)
    shutil.copytree(data_of(node) / part, backup)


def roll_back(node, part=""):
    shutil.rmtree(data_of(node) / part)
    Path(node.directory, "backup").rename(data_of(node) / part)


def change_metadata(node, events, erases=False):
    """A flush and a delete, followed by events that stay unflushed. An erasure makes every node take a snapshot."""
    events.send(node, 60)
    call(node, "POST", "/cluster/flush")
    deleted = max(events.expected)
    if erases or len(events.batches) < 30:  # Pending deletes are limited.
        call(node, "POST", "/deletes", {"index": "main", "filter": f"n={deleted}", "now": erases})
        events.expected.remove(deleted)
    events.send(node, 60)


def restart_and_check(cluster, order, events, gap=0.0):
    for node in order[:-1]:
        node.start()
        time.sleep(gap)
    start_with_all_voters(cluster, order[-1:])
    events.check(cluster.nodes)


def heals_each_kind_of_damage(binary):
    rng = random.Random(1)
    kinds = [("raft/member", remove), ("raft/snapshot-*", flip), ("raft/log-*", remove),
             ("raft/log-*", flip_last), ("node", flip)]
    with new_cluster(binary) as cluster:
        start_with_all_voters(cluster)
        events = Events()
        for turn, (pattern, how) in enumerate(kinds):
            change_metadata(cluster.nodes[0], events)
            kill_all(cluster.nodes)
            order = cluster.nodes[turn % 3:] + cluster.nodes[:turn % 3]
            damage(order[0], pattern, how, rng)
            restart_and_check(cluster, order, events)


def a_rolled_back_and_a_lagging_node_wait_for_the_third(binary):
    with new_cluster(binary) as cluster:
        rolled_back, lagging, complete = cluster.nodes
        start_with_all_voters(cluster)
        events = Events()
        rolled_back.kill()
        back_up(rolled_back)
        start_with_all_voters(cluster, [rolled_back])
        lagging.kill()
        events.send(complete, 300)
        flush_into_manifest(complete, 300)
        call(complete, "POST", "/deletes", {"index": "main", "filter": "n=7"})
        events.expected.remove(7)
        kill_all([rolled_back, complete])
        roll_back(rolled_back)
        rolled_back.start()
        lagging.start()
        await_true("the reason for waiting", lambda: "may lack committed metadata" in health_text(lagging), 30)
        restart_and_check(cluster, [complete], events)


def a_node_rolled_back_to_when_it_was_the_only_voter_does_not_lead(binary):
    with new_cluster(binary) as cluster:
        first, *others = cluster.nodes
        start_with_all_voters(cluster)
        kill_all(cluster.nodes)
        recover_for_real(first)
        back_up(first)
        start_with_all_voters(cluster)
        events = Events()
        change_metadata(first, events)
        kill_all(cluster.nodes)
        roll_back(first)
        restart_and_check(cluster, [first, *others], events, gap=2)


def survives_random_damage(binary):
    seed = int(os.environ.get("LYNXDB_SEED", random.randrange(1 << 30)))
    print(f"LYNXDB_SEED={seed}", flush=True)
    rng = random.Random(seed)
    kinds = [(pattern, how) for pattern in ("raft/log-*", "raft/snapshot-*", "raft/member", "node")
             for how in (flip, flip_last, truncate, remove)] + [("raft", remove), ("raft", None), ("", None)]
    with new_cluster(binary) as cluster:
        start_with_all_voters(cluster)
        events = Events()
        for _ in range(int(os.environ.get("LYNXDB_CLUSTER_ROUNDS", 40))):
            victim = rng.choice(cluster.nodes)
            pattern, how = rng.choice(kinds)
            print(victim.name, pattern, how.__name__ if how else "roll back", flush=True)
            if how is None:
                victim.kill()
                back_up(victim, pattern)
                start_with_all_voters(cluster, [victim])
            change_metadata(rng.choice(cluster.nodes), events, erases=rng.random() < 0.5)
            kill_all(cluster.nodes)
            damage(victim, pattern, how, rng) if how else roll_back(victim, pattern)
            restart_and_check(cluster, rng.sample(cluster.nodes, 3), events, rng.choice([0, 0, 0.5, 3]))


if __name__ == "__main__":
    run_tests({test.__name__: test for test in (
        heals_each_kind_of_damage, a_rolled_back_and_a_lagging_node_wait_for_the_third,
        a_node_rolled_back_to_when_it_was_the_only_voter_does_not_lead, survives_random_damage)})
