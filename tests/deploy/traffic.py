"""Clients of a deployment: requests, writers that retry, and the check that each event is stored once."""

import collections
import http.client
import json
import random
import ssl
import time

import sandbox  # noqa: F401  (puts tests/cluster on the path)
import cluster
from testbed import OUTAGE, await_true
from testbed.client import body_of, rows_of
from testbed.waiting import retrying

PATIENCE = 300


def eventually(what, condition, seconds=PATIENCE):
    """Like await_true, for conditions that are too expensive to poll quickly."""
    return await_true(what, lambda: condition() or time.sleep(0.3), seconds)


def fetch(address, path, body=None, headers=None, https=False, port=3100, seconds=10, allow_500=False):
    """(status, body); the status is 0 if there is no response. Like a kubelet, it does not verify certificates."""
    connection = (http.client.HTTPSConnection(address, port, timeout=seconds, context=ssl._create_unverified_context())
                  if https else http.client.HTTPConnection(address, port, timeout=seconds))
    try:
        connection.request("GET" if body is None else "POST", path, body, headers or {})
        response = connection.getresponse()
        assert allow_500 or response.status != 500, f"{path} at {address}: 500 {response.read()[:1000]}"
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

    def post(self, path, body, headers=None):
        """Like request(), but raises OSError if there is no response."""
        status, answer = self.request(path, body, headers)
        if not status:
            raise ConnectionError(f"no response to {path}")
        return status, answer

    def query(self, text):
        """A Service may still send requests to a container that is being replaced."""
        def send():
            return self.post("/api/v1/query/stream", json.dumps({"q": text}))
        return retrying(lambda: rows_of(text, body_of(text, send)), OUTAGE, PATIENCE)


class Writers(cluster.Writers):
    """Each batch is retried with its id until it is acknowledged, so everything sent must be stored."""

    drain_seconds = 2 * PATIENCE

    def __init__(self, client):
        super().__init__(None, threads=2, retry=OUTAGE, pause=0.2, bursts=False)
        self.client = client

    def await_more(self, count=200, seconds=PATIENCE):
        super().await_more(count, seconds)

    def _send(self, rng, body, headers):
        return self.client.post("/api/v1/ingest", body, headers)

    def check_exact(self, client):
        assert set(self.acknowledged) == self.sent, "batches were never acknowledged"
        stored = collections.Counter(row["id"] for row in client.query("| table id"))
        sent = collections.Counter(self.sent)
        assert stored == sent, f"lost: {list(sent - stored)[:5]}, doubled or never sent: {list(stored - sent)[:5]}"
        print(f"{len(sent)} events stored once each")
