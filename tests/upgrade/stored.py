"""What data directories that a release left behind have in common: how they are packed, started and
asked. Used by make_data.py, which writes them, and by stored_data.py, which reads them."""

import io
import json
import lzma
import os
import subprocess
import sys
import tarfile
import urllib.request

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(os.path.dirname(HERE), "cluster"))

import cluster as c  # noqa: E402

PATIENCE = 300  # Seconds, for what takes a few on a machine that has nothing else to do.
# Questions see what is older; what comes later is newer.
BORDER = "2026-11-01T00:00:00Z"
# The events of the archives are old, and so are the batch ids.
SETTINGS = ['retention: "0"', 'ingest: {dedup_window: "36500d"}']


def pack(directory, archive):
    """Equal files make equal archives."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as tar:
        for folder, folders, files in os.walk(directory):
            folders.sort()
            for name in sorted(files) + [each for each in folders if not os.listdir(os.path.join(folder, each))]:
                path = os.path.join(folder, name)
                entry = tar.gettarinfo(path, os.path.relpath(path, directory))
                entry.uid = entry.gid = entry.mtime = 0
                entry.uname = entry.gname = ""
                if entry.isdir():
                    tar.addfile(entry)
                else:
                    with open(path, "rb") as file:
                        tar.addfile(entry, file)
    with open(archive, "wb") as file:
        file.write(lzma.compress(packed.getvalue(), preset=9 | lzma.PRESET_EXTREME))


def unpack(archive, directory):
    with tarfile.open(archive, "r:xz") as tar:
        tar.extractall(directory)


class Alone:
    """A server without a cluster, on the data in `directory`. A context manager that ends it."""

    name = "alone"

    def __init__(self, binary, directory):
        self.binary = binary
        self.directory = directory
        self.process = None
        self.environment = c.server_environment()

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        if self.process is not None:
            self.kill()
        if kind is not None and os.path.exists(os.path.join(self.directory, "log")):
            with open(os.path.join(self.directory, "log"), errors="replace") as log:
                print("--- log\n" + "".join(log.readlines()[-40:]))

    def start(self, *storage, more=()):
        """`storage`: lines of that section; `more`: others."""
        self.port = c.free_ports(1)[0]
        config = os.path.join(self.directory, "config.yaml")
        with open(config, "w") as file:
            file.write("\n".join([f'listen: "127.0.0.1:{self.port}"', f'data_dir: "{self.directory}/data"',
                                  *SETTINGS, *more, "storage:", *(f"  {line}" for line in storage)]) + "\n")
        with open(os.path.join(self.directory, "log"), "ab") as log:
            self.process = subprocess.Popen([self.binary, "server", "--config", config], stdout=log,
                                            stderr=log, stdin=subprocess.DEVNULL, env=self.environment)
        c.await_true("a server that is alone", self.is_healthy, PATIENCE)

    def request(self, *arguments, **options):
        return c.request(("127.0.0.1", self.port), *arguments, **options)

    def is_healthy(self):
        assert self.process.poll() is None, f"the server ended with {self.process.returncode}"
        try:
            return self.request("GET", "/health", seconds=5)[0] == 200
        except OSError:
            return False

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process = None

    def stop(self):
        self.process.terminate()
        code = self.process.wait(PATIENCE)
        self.process = None
        assert code == 0, f"the server ended with {code}"

    # As cluster.Node has it.
    query = c.Node.query


def ask(server, text):
    """The answer's data to what is older than BORDER."""
    def asked():
        try:
            status, body = server.request("POST", "/api/v1/query",
                                          json.dumps({"q": text, "limit": 50_000, "to": BORDER}),
                                          {"Content-Type": "application/json"})
        except OSError:
            return None
        assert status in (200, 429, 503), f"{text}: {status} {body[:500]}"
        return json.loads(body)["data"] if status == 200 else None
    return c.await_true(f"an answer to {text}", asked, PATIENCE)


def send(server, request):
    """(status, answer) of one of the requests that brought the events, but for the time it took."""
    def sent():
        try:
            status, body = server.request("POST", request["path"], request["body"].encode(),
                                          request["headers"])
        except OSError:
            return None
        if status in (429, 503):
            return None
        answer = json.loads(body)
        answer.pop("took", None)
        return status, answer
    return c.await_true("an answer to " + json.dumps(request)[:200], sent, PATIENCE)


def call_etcd(etcd, what, **fields):
    """Its gateway; keys and values are in base64."""
    with urllib.request.urlopen(f"{etcd.url}/v3/kv/{what}", json.dumps(fields).encode(), 30) as answer:
        return json.load(answer)


def metric(server, name):
    """The value of a metric; `name` with its labels, if it has some."""
    _, page = server.request("GET", "/metrics")
    return next((float(line[len(name) + 1:]) for line in page.decode().splitlines()
                 if line.startswith(name + " ")), 0.0)


def await_flushed(*servers):
    c.await_true("events that are all in segments", lambda: all(
        metric(server, "lynxdb_memtable_batches") + metric(server, "lynxdb_pending_upload_segments") == 0
        for server in servers), PATIENCE)
