"""All nodes are killed and one node's log is damaged: no acknowledged event is lost or doubled.

Run: log_damage.py BINARY [--metadata etcd] [TEST...]
LYNXDB_DAMAGE_ROUNDS and LYNXDB_DAMAGE_SEED steer the random test.
"""

import contextlib
import fcntl
import itertools
import json
import os
import random
import shutil
import signal
import subprocess
import time
from collections import Counter
from pathlib import Path

from cluster import OUTAGE, Cluster, Writers, await_true, run_tests

ROUNDS = int(os.environ.get("LYNXDB_DAMAGE_ROUNDS", "200"))
SEED = int(os.environ.get("LYNXDB_DAMAGE_SEED", "1"))
ROUNDS_PER_CLUSTER = 10
# A follower learns of a commit within half a second, and saves that within another.
CHECKPOINT_SECONDS = 2
LOG_HEADER_BYTES = 24


def data_of(node):
    return Path(node.directory, "data")


def log_files(node):
    return sorted(data_of(node).glob("wal/wal-*[0-9]"))


def flip(path, position):
    content = bytearray(path.read_bytes())
    content[position] ^= 0x40
    path.write_bytes(content)


def lines_of(ids):
    # Random padding, so that the compressed log still fills several files.
    return [json.dumps({"id": one, "host": f"h{i}", "pad": random.Random(one).randbytes(500).hex()})
            for i, one in enumerate(ids)]


class Scene:
    """Three nodes that flush only when told to, and the ids of the events that they acknowledged."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.nodes = cluster.nodes
        self.acknowledged = set()
        cluster.storage_settings.remove('flush_idle_timeout: "1s"')
        cluster.storage_settings += ['flush_idle_timeout: "1h"', 'wal_max_segment_size: "64kb"']
        cluster.start()

    @staticmethod
    def get(node, path):
        with contextlib.suppress(OSError):
            status, body = node.request("GET", path, seconds=5)
            if status == 200:
                return json.loads(body)["data"]
        return {}

    def send(self, batches=3, node=None):
        """Each batch has events for every partition, and is retried until it is acknowledged."""
        node = node or self.cluster.running()[0]
        for _ in range(batches):
            ids = [f"e{len(self.acknowledged) + i}" for i in range(60)]
            body = "\n".join(lines_of(ids))
            headers = {"Content-Type": "application/x-ndjson", "X-LynxDB-Batch-Id": ids[0]}
            await_true("an acknowledgement", lambda: node.request("POST", "/api/v1/ingest", body, headers)[0] == 200)
            self.acknowledged.update(ids)

    def flush(self):
        status, body = self.cluster.running()[0].request("POST", "/api/v1/cluster/flush")
        assert status == 200, body

    def snapshot(self, node):
        """The disk at one moment, as a snapshot of a running machine has it."""
        target = Path(node.directory, "snapshot")
        shutil.rmtree(target, ignore_errors=True)
        node.signal(signal.SIGSTOP)
        os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
        shutil.copytree(data_of(node), target)
        node.signal(signal.SIGCONT)

    def kill_all(self):
        running = self.cluster.running()
        for node in running:
            node.signal(signal.SIGKILL)
        for node in running:
            node.kill()

    def own_epoch(self, node):
        nodes = self.get(node, "/api/v1/cluster/status").get("nodes", [])
        return next((each["node_epoch"] for each in nodes
                     if each["node_id"] == node.name and each["state"] == "alive"), 0)

    def await_registration(self, node, earlier_epoch=0):
        """A node may refuse a damaged log. It then names the flag with which it starts."""
        def is_registered():
            if node.process.poll() is not None:
                assert "--accept-log-damage" in "".join(node.log_text().splitlines()[-3:]), f"{node.name} ended"
                node.process = None
                node.start("--accept-log-damage")
            return self.own_epoch(node) > earlier_epoch
        await_true(f"the registration of {node.name}", is_registered)

    def restart_in_order(self, order, epochs):
        """All nodes start at once, so that the metadata has a quorum. A lease on a file that a node opens just
        before it registers holds each back until its turn."""
        signal.signal(signal.SIGIO, signal.SIG_IGN)
        gates = []
        for node in order:
            gates.append(os.open(data_of(node) / "last-life", os.O_RDWR | os.O_CREAT))
            fcntl.fcntl(gates[-1], fcntl.F_SETLEASE, fcntl.F_WRLCK)
        for node in order:
            node.start()
        for node, gate in zip(order, gates):
            os.close(gate)
            self.await_registration(node, epochs[node])

    def problems(self, node):
        return {each["cause"]: each for each in self.get(node, "/api/v1/cluster/status").get("problems", [])}

    def await_problem(self, node, cause):
        return await_true(cause, lambda: self.problems(node).get(cause), 30)

    def lynxdb(self, node, *words, code=0):
        done = subprocess.run([self.cluster.binary, *words, "--server", f"http://{node.host}:{node.http_port}"],
                              env=self.cluster.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=90, check=False)
        assert done.returncode == code, done
        return done.stdout

    def follow_doctor(self, node):
        """Runs the command that doctor prints."""
        done = subprocess.run([self.cluster.binary, "doctor", "--server", f"http://{node.host}:{node.http_port}"],
                              env=self.cluster.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=90, check=False)
        report = {row["check"]: row["detail"] for row in map(json.loads, done.stdout.splitlines())}
        return self.lynxdb(node, *report["repair_command"].split(" --server")[0].split()[1:])

    def found(self, node):
        return Counter(row["id"] for row in node.query("| table id"))

    def check(self, what, unacknowledged=frozenset()):
        found = self.found(self.cluster.running()[-1])
        lost = self.acknowledged - found.keys()
        assert not lost, f"{what}: {len(lost)} of {len(self.acknowledged)} events are lost"
        assert max(found.values()) == 1, f"{what}: events are doubled"
        assert found.keys() <= self.acknowledged | unacknowledged, f"{what}: unexpected events"

    def await_healthy(self):
        self.cluster.await_whole()
        await_true("no problems", lambda: not any(map(self.problems, self.nodes)))


# --- Damage to a stopped node


def flip_last_record(node, rng):
    flip(max(log_files(node), key=lambda path: (path.stat().st_size > 200, path)), -rng.randrange(1, 40))


def flip_any_byte(node, rng):
    path = rng.choice([path for path in [*data_of(node).glob("wal/*"), data_of(node) / "last-life",
                                         data_of(node) / "high-watermarks"]
                       if path.exists() and path.stat().st_size and path.suffix != ".damaged"])
    flip(path, rng.randrange(path.stat().st_size))


def truncate_a_file(node, rng):
    path = rng.choice(log_files(node)[-2:])
    os.truncate(path, rng.randrange(path.stat().st_size))


def remove_newest_file(node, _):
    log_files(node)[-1].unlink()


def remove_any_file(node, rng):
    rng.choice(sorted(data_of(node).glob("wal/*"))).unlink()


def remove_the_log(node, _):
    shutil.rmtree(data_of(node) / "wal")


def put_back_the_log(node, _):
    shutil.rmtree(data_of(node) / "wal")
    shutil.copytree(Path(node.directory, "snapshot", "wal"), data_of(node) / "wal")


def put_back_the_disk(node, _):
    shutil.rmtree(data_of(node))
    shutil.copytree(Path(node.directory, "snapshot"), data_of(node))


DAMAGES = [put_back_the_disk, flip_last_record, remove_newest_file, remove_the_log, truncate_a_file, put_back_the_log,
           flip_any_byte, remove_any_file]


def damage_one_node(scene, victim, damage, order, rng, meanwhile=lambda: None):
    epochs = {node: scene.own_epoch(node) for node in scene.nodes}
    scene.snapshot(victim)
    meanwhile()
    scene.send()
    scene.kill_all()
    damage(victim, rng)
    scene.restart_in_order(order, epochs)
    scene.await_healthy()
    return f"{damage.__name__} on {victim.name}, order {[node.number for node in order]}"


def in_every_order(binary, damages_for):
    rng = random.Random(SEED)
    with Cluster(binary) as cluster:
        scene = Scene(cluster)
        for i, order in enumerate(itertools.permutations(cluster.nodes)):
            for damage in damages_for(i):
                scene.check(damage_one_node(scene, cluster.nodes[0], damage, order, rng))
        print(f"{len(scene.acknowledged)} events")


def keeps_all_in_every_order_of_registration(binary):
    in_every_order(binary, lambda i: [DAMAGES[(i + 3) % 6]])


def keeps_all_with_every_damage_in_every_order(binary):
    in_every_order(binary, lambda _: DAMAGES)


def keeps_all_through_random_damage(binary):
    """Some rounds flush after the snapshot, let checkpoints catch up, or have writes in flight at the kill."""
    for first in range(0, ROUNDS, ROUNDS_PER_CLUSTER):
        with Cluster(binary) as cluster:
            scene = Scene(cluster)
            unacknowledged = set()
            for number in range(first, min(ROUNDS, first + ROUNDS_PER_CLUSTER)):
                rng = random.Random(f"{SEED}-{number}")
                meanwhile = rng.choice([lambda: None, lambda: (scene.send(1), scene.flush()),
                                        lambda: (scene.send(1), time.sleep(1))])
                with Writers(cluster, threads=rng.choice([0, 0, 1]), seed=number + 1, retry=OUTAGE,
                             pause=0) as writers:
                    what = damage_one_node(scene, rng.choice(cluster.nodes), rng.choice(DAMAGES),
                                           rng.sample(cluster.nodes, 3), rng, meanwhile)
                scene.acknowledged.update(writers.acknowledged)
                unacknowledged |= writers.sent
                scene.check(f"round {number}: {what}", unacknowledged)
        print(f"{number + 1} rounds", flush=True)


def waits_for_the_only_intact_replica_and_salvages_it(binary):
    with Cluster(binary) as cluster:
        scene = Scene(cluster)
        behind, damaged, intact = cluster.nodes
        scene.send()
        scene.snapshot(damaged)
        behind.kill()
        before = set(scene.acknowledged)
        scene.send()
        only_intact = scene.acknowledged - before
        scene.kill_all()
        put_back_the_log(damaged, None)
        behind.start()
        damaged.start()
        await_true("the reason", lambda: f"without {intact.name}, which may hold the only intact copy" in
                   scene.problems(behind).get("replicas_awaited", {}).get("message", ""), 30)
        assert "12 partitions would get a leader" in scene.lynxdb(behind, "cluster", "recover-partition", "all",
                                                                  "--dry-run")
        scene.follow_doctor(behind)
        assert "may hold the only copy" in scene.lynxdb(behind, "cluster", "remove", intact.name, code=1)
        # Other events take the lost offsets, and the leaders trim their logs beyond them.
        scene.send(6)
        scene.flush()
        assert scene.found(behind).keys() == scene.acknowledged - only_intact
        erased = min(only_intact)
        scene.lynxdb(behind, "delete", f"id={erased} OR id=e0", "--index", "main", "--now", "--yes")

        intact.start()
        await_true("all salvaged events", lambda: sum(
            each["events"] for each in scene.get(behind, "/api/v1/cluster/salvage")["salvage"]) == len(only_intact))
        intact.kill()
        intact.start()
        assert scene.await_problem(behind, "salvaged_events")["node_id"] == intact.name
        await_true("the erasure waits", lambda: "salvaged events" in scene.lynxdb(behind, "deletes"))
        assert "would be discarded" in scene.lynxdb(behind, "cluster", "salvage", "discard", code=2)
        assert "the events are restored" in scene.follow_doctor(behind)
        scene.acknowledged -= {erased, "e0"}
        scene.check("after the restore")
        await_true("the receipt", lambda: '"erased"' in scene.lynxdb(behind, "deletes", "--format", "json"), 120)
        scene.await_healthy()
        assert not list(data_of(intact).glob("salvage/*"))


def tear_the_log(node, sizes):
    """Cuts the log inside the first record that was written after its files had these sizes."""
    grown = [path for path in log_files(node) if path.stat().st_size > max(sizes.get(path, 0), LOG_HEADER_BYTES)]
    for path in log_files(node):
        if path > grown[0]:
            path.unlink()
    os.truncate(grown[0], max(sizes.get(grown[0], 0), LOG_HEADER_BYTES) + 40)


def elect_among_torn_logs(scene):
    """The ids of the events that the last node salvages when it returns."""
    *torn, intact = scene.nodes
    scene.send(2)
    before = set(scene.acknowledged)
    time.sleep(CHECKPOINT_SECONDS)
    sizes = [{path: path.stat().st_size for path in log_files(node)} for node in torn]
    checkpoints = [data_of(node).joinpath("high-watermarks").read_bytes() for node in torn]
    scene.send(1)
    scene.kill_all()
    # With newer checkpoints, the nodes would know of their loss and wait for the third.
    for node, size, checkpoint in zip(torn, sizes, checkpoints):
        tear_the_log(node, size)
        data_of(node).joinpath("high-watermarks").write_bytes(checkpoint)
        node.start()
    for node in torn:
        scene.await_registration(node)
    scene.send(1, torn[0])
    lost = scene.acknowledged - scene.found(torn[0]).keys()
    assert len(lost) == 60 and not lost & before, lost

    intact.start()
    await_true("all salvaged events", lambda: sum(
        each["events"] for each in scene.get(torn[0], "/api/v1/cluster/salvage")["salvage"]) == len(lost))
    return lost


def fnv32a(text):
    value = 0x811C9DC5
    for byte in text.encode():
        value = (value ^ byte) * 0x01000193 % 2**32
    return value


def salvages_after_an_election_among_torn_logs(binary):
    with Cluster(binary) as cluster:
        scene = Scene(cluster)
        lost = sorted(elect_among_torn_logs(scene), key=lambda one: int(one[1:]))
        # The sender repeats the lines of some partitions, without an id.
        again = [line for line in lines_of(lost) if fnv32a(json.loads(line)["host"]) % 2 == 0]
        assert 0 < len(again) < len(lost)
        first = cluster.nodes[0]
        assert first.request("POST", "/api/v1/ingest", "\n".join(again),
                             {"Content-Type": "application/x-ndjson"})[0] == 200
        location = f"{first.directory}/backups"
        for _ in range(2):
            said = scene.lynxdb(first, "backup", "create", location, "--keep", "1", code=1)
            assert f"was saved, but lacks {len(lost)} salvaged events" in said, said
            assert len(os.listdir(f"{location}/backups")) == 1
        assert "last_backup" not in await_true("the status", lambda: scene.get(first, "/api/v1/status"))
        scene.lynxdb(first, "backup", "create", location, "--accept-loss")
        for _ in range(2):
            scene.lynxdb(first, "cluster", "salvage", "restore")
            scene.check("after the restore")
        scene.lynxdb(first, "backup", "create", location)


def discards_salvaged_events_for_good(binary):
    with Cluster(binary) as cluster:
        scene = Scene(cluster)
        first, _, intact = cluster.nodes
        lost = elect_among_torn_logs(scene)
        scene.await_problem(first, "salvaged_events")
        scene.lynxdb(first, "delete", "id=e0", "--index", "main", "--now", "--yes")
        await_true("the erasure waits", lambda: "salvaged events" in scene.lynxdb(first, "deletes"))
        discard = ("cluster", "salvage", "discard", "--accept-loss")
        assert "would be discarded" in scene.lynxdb(first, *discard, "--dry-run")
        assert list(data_of(intact).glob("salvage/*"))

        scene.lynxdb(first, *discard)
        await_true("an empty list", lambda: scene.get(first, "/api/v1/cluster/salvage").get("salvage") == [])
        await_true("no salvage files", lambda: not list(data_of(intact).glob("salvage/*")))
        # A replay of the node's log must not salvage them again.
        epoch = await_true("the node's epoch", lambda: scene.own_epoch(intact))
        intact.kill()
        intact.start()
        scene.await_registration(intact, epoch)
        await_true("the receipt", lambda: '"erased"' in scene.lynxdb(first, "deletes", "--format", "json"), 120)
        scene.await_healthy()
        assert not list(data_of(intact).glob("salvage/*"))
        scene.acknowledged -= lost | {"e0"}
        scene.check("after the discard")


def continues_with_two_of_three_unless_a_loss_is_known(binary):
    with Cluster(binary) as cluster:
        scene = Scene(cluster)
        first, second, third = cluster.nodes
        scene.snapshot(first)
        scene.send()
        scene.kill_all()
        put_back_the_disk(first, None)
        first.start()
        second.start()
        scene.await_registration(first)
        scene.send()
        scene.check("without the third node")
        third.start()
        scene.await_healthy()

        scene.flush()
        flushed = set(scene.acknowledged)
        scene.send(1)
        time.sleep(CHECKPOINT_SECONDS)
        scene.kill_all()
        for node in cluster.nodes:
            remove_the_log(node, None)
            node.start()
        assert "at least 60 acknowledged events are missing" in scene.await_problem(third, "data_loss")["message"]
        scene.follow_doctor(third)
        scene.await_healthy()
        assert scene.found(first) == Counter(flushed)


if __name__ == "__main__":
    run_tests({test.__name__: test for test in [
        keeps_all_in_every_order_of_registration,
        keeps_all_with_every_damage_in_every_order,
        keeps_all_through_random_damage,
        waits_for_the_only_intact_replica_and_salvages_it,
        salvages_after_an_election_among_torn_logs,
        discards_salvaged_events_for_good,
        continues_with_two_of_three_unless_a_loss_is_known,
    ]})
