"""The requests of a fleet are written together, and each keeps its own batch id, rights and answer."""

import http.client
import json
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from testbed import OUTAGE, Cluster, Writers, await_true, check_exact
from upgrade.release import NEWEST

PAUSE_SECONDS = 0.6  # Enough for a node to let the sender's next request wait.


class Agents(Writers):
    """Each keeps its connection to one node until that fails, and pauses after every batch."""

    def __init__(self, cluster):
        super().__init__(cluster, threads=90, batch=2, retry=OUTAGE)
        self.own = threading.local()

    def _rest(self):
        if self.stopping.wait(PAUSE_SECONDS):
            self._disconnect()

    def _disconnect(self):
        if connection := vars(self.own).pop("connection", None):
            connection.close()

    def _send(self, rng, body, headers):
        if not hasattr(self.own, "connection"):
            node = rng.choice(self.cluster.nodes)
            self.own.connection = http.client.HTTPConnection(node.host, node.http_port, timeout=self.patience)
        try:
            self.own.connection.request("POST", "/api/v1/ingest", body, headers)
            reply = self.own.connection.getresponse()
            return reply.status, reply.read()
        except (OSError, http.client.HTTPException) as error:
            self._disconnect()
            raise ConnectionError(error) from error


def writes_saved(node):
    page = node.request("GET", "/metrics")[1].decode()
    requests, groups = (float(re.search(rf"^lynxdb_ingest_{name}_total (\S+)", page, re.M)[1])
                        for name in ("grouped_requests", "groups"))
    return requests - groups


def await_grouping_node(cluster):
    before = {node: writes_saved(node) for node in cluster.running()}
    return await_true("requests that are written together",
                      lambda: next((node for node in before if writes_saved(node) > before[node] + 30), None))


def test_nothing_is_lost_or_doubled_when_a_node_ends_while_requests_wait(cluster):
    with Agents(cluster) as agents:
        for end in ("kill", "stop"):
            node = await_grouping_node(cluster)
            getattr(node, end)()
            agents.await_more()
            node.start()
            await_true("readiness", node.is_ready)
    check_exact(agents, cluster.running())


def test_each_request_of_a_group_gets_its_own_answer(deploy):
    db = deploy(3, keys=True)
    node = db.nodes[0]
    keys = {index: db.create_key(name=index, scope="ingest", indexes=[index]) for index in ("red", "blue")}

    def send(sender, key, index, batch_id, events):
        headers = {"Authorization": f"Bearer {keys[key]}", "X-Forwarded-For": f"192.0.2.{sender}",
                   "X-LynxDB-Batch-Id": batch_id, "Content-Type": "application/x-ndjson"}
        body = (json.dumps({"host": "web", "batch": batch_id}) + "\n") * events
        status, answer = node.request("POST", f"/api/v1/ingest?index={index}", body, headers)
        return json.loads(answer)["data"]["accepted"] if status == 200 else status

    assert send(255, "red", "red", "first", 1) == 1
    stored = {("red", "first"): 1}

    def send_round():
        cases = []
        for events in range(1, 13):
            name = str(len(stored))
            cases += [(("red", "red", "r" + name, events), events)] * 2  # One is a retry.
            cases += [(("blue", "blue", "b" + name, events), events), (("blue", "red", "x" + name, 1), 403),
                      (("red", "red", "first", 2), 422)]
            stored.update({("red", "r" + name): events, ("blue", "b" + name): events})
        time.sleep(PAUSE_SECONDS)
        with ThreadPoolExecutor(len(cases)) as pool:
            answers = list(pool.map(lambda sender: send(sender, *cases[sender][0]), range(len(cases))))
        assert answers == [expected for _, expected in cases]
        return writes_saved(node) > 50

    await_true("requests that are written together", send_round)
    rows = db.query("FROM red, blue | stats count by _index, batch")
    assert {(row["_index"], row["batch"]): row["count"] for row in rows} == stored


def test_a_rolling_upgrade_from_the_release(binary, enter):
    NEWEST.build()
    cluster = enter(Cluster(NEWEST.path))
    cluster.start()
    with Agents(cluster) as agents:
        cluster.binary = binary
        for node in cluster.nodes:
            agents.await_more()
            node.stop()
            node.start()
            cluster.await_whole()
        await_grouping_node(cluster)
    check_exact(agents, cluster.running())
