"""Nodes over one object store, behind a load balancer."""

import os
import shutil
import signal
import subprocess
import tempfile

from . import balancer, options
from .etcd import Etcd
from .node import Node, server_environment
from .ports import free_ports
from .programs import is_installed, require
from .threads import check_threads
from .waiting import await_true

KEEPS_FILES = "LYNXDB_TEST_KEEP_FILES" in os.environ  # After a failure.


class Balancer:
    """A program in front of all nodes, as docs/guide/load-balancer.md configures it."""

    def __init__(self, cluster, port, name=None):
        self.directory = os.path.join(cluster.directory, name or options.front)
        self.port = port
        os.makedirs(self.directory)
        words = balancer.command(name or options.front, self.directory, f"127.0.0.1:{port}",
                                 [f"{node.host}:{node.http_port}" for node in cluster.nodes])
        self.log = open(os.path.join(self.directory, "log"), "wb")
        self.process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=self.log,
                                        stderr=self.log)

    def stop(self):
        self.process.terminate()
        self.process.wait()
        self.log.close()


def shared_store(directory):
    """Settings of the object store: S3 where the environment names one, else a directory."""
    endpoint = os.environ.get("LYNXDB_S3_TEST_ENDPOINT")
    if endpoint:
        return [f's3_bucket: "{os.environ["LYNXDB_S3_TEST_BUCKET"]}"',
                f's3_endpoint: "{endpoint}"', 's3_force_path_style: true',
                f's3_prefix: "{os.path.basename(directory)}"']
    objects = os.path.join(directory, "objects")
    os.makedirs(objects)
    return [f'object_store: "file://{objects}"']


class Cluster:
    """`count` nodes over one object store; a context manager that leaves nothing running."""

    etcd_host = "127.0.0.1"  # Where all nodes reach it.
    has_seeds = True
    headers = {}  # Of every request that goes through a Node.
    other_settings = ""  # YAML, of all nodes.

    def __init__(self, binary, count=3, spare=0, cluster_settings=()):
        if options.engine == "etcd":
            require("etcd")
        self.binary = binary
        self.directory = tempfile.mkdtemp(prefix="lynxdb-cluster-")
        self.environment = server_environment()
        ports = free_ports(2 * (count + spare) + 3)
        self.cluster_settings = list(cluster_settings) or ["partition_count: 12"]
        self.storage_settings = shared_store(self.directory) + ['flush_idle_timeout: "1s"']
        self.nodes = [Node(self, i + 1, ports[i], ports[count + spare + i])
                      for i in range(count + spare)]
        self.founders = self.nodes[:count]
        self.etcd = None
        if options.engine == "etcd":
            self.etcd = Etcd(os.path.join(self.directory, "etcd"), ports[-2], ports[-3],
                             host=self.etcd_host)
            self.etcd.start()
            self.cluster_settings += ["metadata: etcd", f'etcd: {{endpoints: ["{self.etcd.url}"]}}']
        self.balancer = Balancer(self, ports[-1]) if is_installed(options.front) else None

    def machine(self, number):
        """Host address of a node, and the words before a command that run it there."""
        return "127.0.0.1", []

    def address_of(self, node):
        """Where other nodes reach its cluster port."""
        return f"{node.host}:{node.cluster_port}"

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        if self.balancer:
            self.balancer.stop()
        for node in self.nodes:
            if node.process is not None:
                try:
                    node.signal(signal.SIGCONT)
                except OSError:
                    pass
                node.kill()
        if self.etcd:
            self.etcd.kill()
        has_failed = True
        try:
            crashes = [crash for node in self.nodes for crash in node.crashes]
            assert not crashes, ", ".join(crashes)
            if error is None:
                check_threads()
                has_failed = False
        finally:
            self._remove_files(has_failed)

    def _remove_files(self, has_failed):
        if has_failed:
            for node in self.nodes:
                if os.path.exists(os.path.join(node.directory, "log")):
                    print(f"--- {node.name}\n" + "\n".join(node.log_text().splitlines()[-40:]))
            if KEEPS_FILES:
                print("kept: " + self.directory)
                return
        shutil.rmtree(self.directory, ignore_errors=True)

    def start(self):
        for node in self.founders:
            node.start()
        self.await_whole(self.founders)

    def running(self):
        return [node for node in self.nodes if node.process is not None]

    @staticmethod
    def is_whole(nodes):
        """All nodes are ready and agree on who lives, and every copy is in sync."""
        for node in nodes:
            status = node.status()
            if not status or not node.is_ready():
                return False
            live = {each["node_id"] for each in status["nodes"] if each["state"] == "alive"}
            if not {each.name for each in nodes} <= live:
                return False
            partitions = status["partitions"]
            if (partitions["total"] == 0 or partitions["leaderless"]
                    or partitions["under_replicated"] or status["node_count"] < len(nodes)):
                return False
        return True

    def await_whole(self, nodes=None, seconds=120):
        nodes = nodes or self.running()
        try:
            await_true("a whole cluster", lambda: self.is_whole(nodes), seconds)
        except AssertionError:
            for node in nodes:
                print(f"{node.name}: {self.describe(node)}")
            raise

    @staticmethod
    def describe(node):
        try:
            return " ".join(node.request("GET", path, seconds=5)[1].decode() for path in
                            ("/health/ready", "/api/v1/cluster/status", "/api/v1/cluster/partitions"))
        except OSError as error:
            return str(error)

    def metadata_leader(self):
        def find():
            for node in self.running():
                status = node.status()
                if status and status["meta_leader"]:
                    return status["meta_leader"]
            return None
        name = await_true("a leader of the metadata", find)
        return next(node for node in self.nodes if node.name == name)

    def metadata_follower(self, i):
        """One of the others, in turn."""
        leader = self.metadata_leader()
        return [node for node in self.nodes if node is not leader][i % 2]
