"""One server process."""

import json
import os
import shutil
import signal
import subprocess

from .client import body_of, request, rows_of
from .waiting import retrying

CRASH_SIGNALS = (signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV, signal.SIGTRAP)


def server_environment():
    """This process's environment without its settings for LynxDB, and with invariant checks on."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("LYNXDB_")}
    return {**inherited, "LYNXDB_CHECK_INVARIANTS": "1"}


class Node:
    """One `lynxdb server`: its configuration, its process, its log."""

    def __init__(self, cluster, number, http_port, cluster_port):
        self.cluster = cluster
        self.number = number
        self.name = f"node-{number}"
        # Where it listens, and the command that starts a program on its machine.
        self.host, self.launcher = cluster.machine(number)
        self.http_port = http_port
        self.cluster_port = cluster_port
        self.directory = os.path.join(cluster.directory, self.name)
        self.process = None
        self.crashes = []  # Found by kill(); the cluster fails the test for them.
        self.roles = "meta, ingest, query"
        self.settings = []  # Below `cluster:`, of its own.
        self.storage_settings = []  # Its own, beside those of all.
        os.makedirs(self.directory, exist_ok=True)

    def write_config(self):
        seeds = "  seeds:\n" if self.cluster.has_seeds else ""
        seeds += "".join(f'    - "{self.cluster.address_of(node)}"\n'
                         for node in self.cluster.founders if self.cluster.has_seeds)
        # Else it finds itself among the seeds.
        is_seed = self.cluster.address_of(self) == f"{self.host}:{self.cluster_port}"
        advertise = "" if is_seed else f'  advertise: "{self.cluster.address_of(self)}"\n'
        settings = "".join(f"  {line}\n" for line in self.cluster.cluster_settings + self.settings)
        storage = "".join(f"  {line}\n" for line in self.cluster.storage_settings + self.storage_settings)
        path = os.path.join(self.directory, "config.yaml")
        # A server that is starting would take a half-written file for the defaults.
        with open(path + ".new", "w") as file:
            file.write(
                f'listen: "{self.host}:{self.http_port}"\n'
                f'data_dir: "{self.directory}/data"\n'
                f"cluster:\n"
                f'  node_id: "{self.name}"\n'
                f"  roles: [{self.roles}]\n"
                f'  listen: "{self.host}:{self.cluster_port}"\n'
                f"{advertise}"
                f"{seeds}{settings}"
                f"storage:\n{storage}"
                f"{self.cluster.other_settings}"
            )
        os.replace(path + ".new", path)

    def start(self, *flags):
        assert self.process is None
        self.write_config()
        log = open(os.path.join(self.directory, "log"), "ab")
        self.process = subprocess.Popen(
            self.launcher + [self.cluster.binary, "server", "--config", os.path.join(self.directory, "config.yaml"),
                             *flags],
            stdout=log, stderr=log, stdin=subprocess.DEVNULL, env=self.cluster.environment)
        log.close()

    def signal(self, number):
        self.process.send_signal(number)

    def kill(self):
        self.process.kill()
        if -self.process.wait() in CRASH_SIGNALS:
            self.crashes.append(f"{self.name} crashed with {signal.Signals(-self.process.returncode).name}")
        self.process = None

    def stop(self, seconds=60):
        self.process.terminate()
        try:
            code = self.process.wait(seconds)
        finally:
            if self.process.poll() is None:
                self.process.kill()
            self.process = None
        assert code == 0, f"{self.name} stopped with {code}"

    def wipe(self):
        shutil.rmtree(os.path.join(self.directory, "data"), ignore_errors=True)

    def request(self, method, path, body=None, headers=None, seconds=40, allow_500=False):
        return request((self.host, self.http_port), method, path, body,
                       {**self.cluster.headers, **(headers or {})}, seconds, allow_500)

    def is_healthy(self):
        try:
            return self.request("GET", "/health", seconds=5)[0] == 200
        except OSError:
            return False

    def is_ready(self):
        try:
            status, _ = self.request("GET", "/health/ready", seconds=5)
        except OSError:
            return False
        return self.is_healthy() if status == 404 else status == 200  # Early releases lack the route.

    def status(self, seconds=5):
        """What this node says of its cluster, or None."""
        try:
            status, body = self.request("GET", "/api/v1/status", seconds=seconds)
        except OSError:
            return None
        return json.loads(body)["data"].get("cluster") if status == 200 else None

    def query(self, text, seconds=60, retry=()):
        """The rows of a query. Outcomes in `retry` are retried for `seconds`, and any other failure raises."""
        def send():
            return self.request("POST", "/api/v1/query/stream", json.dumps({"q": text}),
                                {"Content-Type": "application/json"}, max(seconds, 40))
        what = f"{self.name}: {text}"
        return retrying(lambda: rows_of(what, body_of(what, send)), retry, seconds)

    def log_text(self):
        with open(os.path.join(self.directory, "log"), errors="replace") as file:
            return file.read()
