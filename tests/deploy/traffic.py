"""Clients of a deployment: requests, writers that retry, and the check that each event is stored once."""

import collections
import http.client
import json
import random
import ssl
import time

import sandbox  # noqa: F401  (puts tests/cluster on the path)
import cluster
from cluster import await_true

PATIENCE = 300


def eventually(what, condition, seconds=PATIENCE):
    """Like await_true, for conditions that are too expensive to poll quickly."""
    return await_true(what, lambda: condition() or time.sleep(0.3), seconds)


def fetch(address, path, body=None, headers=None, https=False, port=3100, seconds=10):
    """(status, body); the status is 0 if there is no response. Like a kubelet, it does not verify certificates."""
    connection = (http.client.HTTPSConnection(address, port, timeout=seconds, context=ssl._create_unverified_context())
                  if https else http.client.HTTPConnection(address, port, timeout=seconds))
    try:
        connection.request("GET" if body is None else "POST", path, body, headers or {})
        response = connection.getresponse()
        return response.status, response.read()
    except (OSError, http.client.HTTPException):
        return 0, b""
    finally:
        connection.close()


class Client:
    """Sends each request to one of `addresses()`, as a Service does."""

    def __init__(self, addresses, key=None, **options):
        self.addresses, self.options = addresses, options
        self.headers = {"Authorization": f"Bearer {key}"} if key else {}

    def request(self, path, body=None, headers=None):
        addresses = self.addresses()
        if not addresses:
            return 0, b""
        return fetch(random.choice(addresses), path, body, {**self.headers, **(headers or {})}, **self.options)

    def cluster_status(self):
        status, body = self.request("/api/v1/cluster/status")
        return json.loads(body)["data"] if status == 200 else None

    def await_members(self, names):
        """Until exactly these nodes are members, and all replicas are in sync."""
        def is_whole():
            status = self.cluster_status()
            states = {node["node_id"]: node["state"] for node in status["nodes"]} if status else {}
            return states == dict.fromkeys(names, "alive") and status["ready_for_restart"] and status
        return eventually(f"a whole cluster of {names}", is_whole)

    def query(self, text):
        def rows():
            status, body = self.request("/api/v1/query/stream", json.dumps({"q": text}))
            found = [json.loads(line) for line in body.splitlines()] if status == 200 else []
            return found and not any("__error" in row for row in found) and found
        return [row for row in eventually(text, rows) if "__meta" not in row]


class Writers(cluster.Writers):
    """Each batch is retried with its id until it is acknowledged, so everything sent must be stored."""

    def __init__(self, client):
        super().__init__(None, threads=2)
        self.client = client
        self.statuses = collections.Counter()
        for thread in self.threads:
            thread.daemon = True

    def __exit__(self, kind, *_):
        self.stopping.set()
        if kind is None:
            self.stop()

    def await_more(self, count=200, seconds=PATIENCE):
        super().await_more(count, seconds)

    def _deliver(self, rng, body, batch_id):
        end = time.monotonic() + 2 * PATIENCE
        while time.monotonic() < end:
            status, _ = self.client.request("/api/v1/ingest", body, {"X-LynxDB-Batch-Id": batch_id,
                                                                     "Content-Type": "application/x-ndjson"})
            with self.lock:
                self.statuses[status] += 1
            time.sleep(0.2)
            if status in (200, 201, 202):
                return True
        return False

    def check_exact(self, client):
        assert self.statuses.keys() <= {0, 200, 201, 202, 429, 502, 503, 504}, self.statuses
        assert set(self.acknowledged) == self.sent, f"batches were never acknowledged: {self.statuses}"
        stored = collections.Counter(row["id"] for row in client.query("| table id"))
        sent = collections.Counter(self.sent)
        assert stored == sent, f"lost: {list(sent - stored)[:5]}, doubled or never sent: {list(stored - sent)[:5]}"
        print(f"{len(sent)} events stored once each; responses by status: {dict(self.statuses)}")
