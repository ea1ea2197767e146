"""A cluster of the latest release that goes over to this one and back, node by node, while clients
write and ask. Run: node_by_node.py BINARY [--stand-in] [--metadata etcd] [TEST...]"""

import json
import sys
import tempfile
import threading

import release
from stored import PATIENCE, Alone, await_flushed

import cluster as c
import peer_tls
from facts import Facts, level_of

uses_stand_in = False
scratch = tempfile.TemporaryDirectory(prefix="lynxdb-upgrade-")


def old_binary(binary: str) -> str:
    return (release.NEWEST.stand_in if uses_stand_in else release.NEWEST.binary_or_stand_in)(binary, scratch.name)


def newest_level(binary: str) -> int:
    """The feature level that `binary` knows: it is alone with nothing."""
    with tempfile.TemporaryDirectory(prefix="lynxdb-upgrade-") as directory, Alone(binary, directory) as server:
        server.start()
        return level_of(server)


class SteadyWriters(c.Writers):
    """As many events in a minute on any machine: what is there is read again and again."""

    def __init__(self, cluster, **options):
        super().__init__(cluster, retry=c.OUTAGE, pause=0.5, bursts=False, **options)


class Collectors(SteadyWriters):
    """Each request has events of many hosts. Before it, an acknowledged one is sent again, as if its reply was lost."""

    def __init__(self, cluster):
        super().__init__(cluster, threads=3, batch=100, hosts=1000)
        self.delivered = []

    def _deliver(self, rng, body, batch_id):
        if self.delivered:
            c.Writers._deliver(self, rng, *rng.choice(self.delivered))
        if not super()._deliver(rng, body, batch_id):
            return False
        self.delivered.append((body, batch_id))
        return True


class Readers:
    """One client for each node that counts what the writers wrote, all the time. While nodes come and go
    a query may fail; an answer must be right."""

    def __init__(self, cluster, writers):
        self.writers = writers
        self.stopping = threading.Event()
        self.answers = {node.name: 0 for node in cluster.nodes}
        self.wrong = []
        self.threads = [threading.Thread(target=self._run, args=(node,)) for node in cluster.nodes]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def _run(self, node):
        while not self.stopping.wait(0.5):
            known = self.writers.count()
            try:
                status, body = node.request(
                    "POST", "/api/v1/query",
                    json.dumps({"q": "FROM main | stats count by id | stats count, max(count)"}),
                    {"Content-Type": "application/json"})
            except OSError:
                continue
            if status != 200:
                continue
            count, highest = json.loads(body)["data"]["rows"][0]
            with self.writers.lock:
                sent = len(self.writers.sent)
            if not known <= count <= sent or (highest or 1) != 1:
                self.wrong.append(f"{node.name}: {count} events, {known} were acknowledged before and "
                                  f"{sent} sent until then; one came {highest} times")
            self.answers[node.name] += 1

    def check(self):
        """Nothing was wrong so far, and every node answers."""
        before = dict(self.answers)
        c.await_true("an answer of each node to those who ask all the time",
                     lambda: all(self.answers[name] > before[name] for name in before), PATIENCE)
        assert not self.wrong, self.wrong[:5]


class Upgrade:
    """A cluster of two binaries, and its clients; a context manager."""

    def __init__(self, binary, holds_level=False, partitions=12, writers=SteadyWriters):
        self.make_writers = writers
        self.old, self.new = old_binary(binary), binary
        self.level = newest_level(self.old)  # Of the cluster, as it has to be.
        self.cluster = c.Cluster(self.old, cluster_settings=[f"partition_count: {partitions}"])
        if holds_level:
            self.cluster.environment["LYNXDB_CLUSTER_FEATURE_LEVEL_MAX"] = str(self.level)
        # Some events are in segments and some in memory at any time.
        self.cluster.storage_settings[1:] = ['flush_idle_timeout: "3s"', 'flush_threshold: "600kb"']
        self.runs = {node: self.old for node in self.cluster.nodes}
        self.facts = Facts()

    def __enter__(self):
        self.cluster.__enter__()
        try:
            self.cluster.start()
            self.await_level()
            self.writers = self.make_writers(self.cluster).__enter__()
            self.readers = Readers(self.cluster, self.writers).__enter__()
            self.check()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def __exit__(self, *error):
        if hasattr(self, "readers"):
            self.readers.__exit__()
        try:
            if hasattr(self, "writers"):
                self.writers.__exit__(*error)
        finally:
            self.cluster.__exit__(*error)

    def restart(self, node, binary, wipes=False):
        """Stops it in order and starts `binary` on its data."""
        node.stop(PATIENCE)
        if wipes:
            node.wipe()
        self.cluster.binary = self.runs[node] = binary
        node.start()
        self.cluster.await_whole(seconds=PATIENCE)

    def check(self):
        """What was acknowledged is found exactly once, through each node; questions have the right
        answers; the metadata is the same everywhere."""
        nodes = self.cluster.nodes
        self.cluster.await_whole(seconds=PATIENCE)
        self.writers.await_more(100, PATIENCE)
        self.facts.add(nodes)
        self.facts.check(nodes)
        count = c.check_exact(self.writers, nodes)
        self.readers.check()
        levels = [level_of(node) for node in nodes]
        assert levels == [self.level] * len(nodes), f"feature levels {levels} instead of {self.level}"
        peer_tls.check_closed(nodes)
        leader = self.cluster.metadata_leader()
        words = ["new" if self.runs[node] == self.new else "old" for node in nodes]
        print(f"  {', '.join(words)}; {leader.name} leads the metadata: {count} events", flush=True)

    def go_over(self):
        """One after the other, so that old nodes lead new ones and new nodes old ones."""
        first = self.cluster.metadata_follower(0)
        self.restart(first, self.new)
        self.check()
        second = next(node for node in (self.cluster.metadata_leader(), *self.cluster.nodes)
                      if self.runs[node] == self.old)
        self.restart(second, self.new)
        last = next(node for node in self.cluster.nodes if self.runs[node] == self.old)
        if self.cluster.metadata_leader() is last:
            self.restart(last, self.old)
        self.check()
        self.restart(last, self.new)

    def await_level(self):
        c.await_true(f"feature level {self.level} on all nodes", lambda: all(
            level_of(node) == self.level for node in self.cluster.nodes), PATIENCE)

    def rise(self):
        """Until the cluster has the level of the new nodes."""
        self.level = newest_level(self.new)
        self.await_level()


def goes_over(binary):
    with Upgrade(binary, writers=Collectors) as run:
        keys = peer_tls.key_digests(run.cluster.nodes)
        run.go_over()
        run.rise()
        peer_tls.check(run.cluster.nodes, keys)
        run.check()


def replaces_nodes_during_the_upgrade(binary):
    """Either version joins with an empty disk."""
    with Upgrade(binary) as run:
        one, other, _ = run.cluster.nodes
        run.restart(one, run.new, wipes=True)
        run.check()
        run.restart(other, run.old, wipes=True)
        run.check()


def keeps_256_partitions(binary):
    """The default of 0.8.0, which its users have not written into their configuration."""
    run = Upgrade(binary, partitions=256, writers=Collectors)
    run.cluster.storage_settings[-1] = 'flush_threshold: "24mb"'
    with run:
        run.cluster.cluster_settings.remove("partition_count: 256")
        run.go_over()
        run.rise()
        run.writers.await_more(500, PATIENCE)
        victim = run.cluster.metadata_follower(0)
        victim.kill()
        run.writers.await_more(500, PATIENCE)
        victim.start()
        run.check()
        assert all(thread.is_alive() for thread in run.writers.threads), "a request or its retry was rejected"
        for node in run.cluster.nodes:
            assert node.status()["partitions"]["total"] == 256
            assert "partition_count" not in node.log_text()


def goes_over_and_restarts(binary):
    """What the new nodes stored by themselves is read again, too."""
    with Upgrade(binary) as run:
        run.go_over()
        run.rise()
        run.check()
        for node in run.cluster.nodes:
            run.restart(node, run.new)
        run.check()


def goes_back_with_the_level_held(binary):
    with Upgrade(binary, holds_level=True) as run:
        run.go_over()
        run.check()
        for node in run.cluster.nodes:
            run.restart(node, run.old)
            run.check()


def goes_back_before_the_last_node_went_over(binary):
    with Upgrade(binary) as run:
        one, other, _ = run.cluster.nodes
        run.restart(one, run.new)
        run.check()
        run.restart(one, run.old)
        run.check()
        run.restart(other, run.new)
        run.restart(one, run.new)
        run.check()
        run.restart(other, run.old)
        run.restart(one, run.old)
        run.check()
        # That it went back once is in nobody's way.
        run.go_over()
        run.rise()
        run.check()


def one_server_goes_over_and_back(binary):
    """Without a cluster; back as long as the level is held."""
    old = old_binary(binary)
    old_level, level = newest_level(old), newest_level(binary)
    with tempfile.TemporaryDirectory(prefix="lynxdb-upgrade-") as directory, Alone(old, directory) as server:
        facts = Facts()

        def run(binary, level):
            server.binary = binary
            server.start('flush_idle_timeout: "500ms"')
            assert level_of(server) == level, level_of(server)
            if facts.events:
                facts.check([server])
            facts.add([server])
            facts.check([server])
            await_flushed(server)
            facts.add([server])
            server.stop()

        run(old, old_level)
        server.environment["LYNXDB_CLUSTER_FEATURE_LEVEL_MAX"] = str(old_level)
        run(binary, old_level)
        run(old, old_level)
        del server.environment["LYNXDB_CLUSTER_FEATURE_LEVEL_MAX"]
        run(binary, level)
        run(binary, level)


if __name__ == "__main__":
    if "--stand-in" in sys.argv:
        uses_stand_in = True
        sys.argv.remove("--stand-in")
    c.run_tests({function.__name__: function for function in [
        one_server_goes_over_and_back,
        goes_over,
        replaces_nodes_during_the_upgrade,
        keeps_256_partitions,
        goes_over_and_restarts,
        goes_back_with_the_level_held,
        goes_back_before_the_last_node_went_over,
    ]})
