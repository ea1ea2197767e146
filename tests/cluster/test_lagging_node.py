"""A node behind a slow link honours every acknowledged change, and reports ready only when it is.

After a change or a successful readiness probe, nothing here waits or retries.
"""

import json
import signal
import threading
import time
from contextlib import closing
from urllib.parse import urlsplit

import pytest

from proxy import Proxy
from testbed import Cluster, await_true, options

ROOT_KEY = "lxk_" + "5a" * 24


class ProxiedCluster(Cluster):
    """Three unstarted nodes with keys. Each has a proxy before its cluster port, and another on its way to etcd."""

    headers = {"Authorization": f"Bearer {ROOT_KEY}"}
    other_settings = f"auth.mode: enforce\nauth.initial_root_key: {ROOT_KEY}\n"

    def add_proxies(self, enter):
        self.proxies = {node: [enter(closing(Proxy(node.host, node.cluster_port)))] for node in self.nodes}
        if self.etcd:
            url = urlsplit(self.etcd.url)
            self.cluster_settings = [line for line in self.cluster_settings if not line.startswith("etcd:")]
            for node in self.nodes:
                proxy = enter(closing(Proxy(url.hostname, url.port)))
                self.proxies[node].append(proxy)
                node.settings.append(f'etcd: {{endpoints: ["http://127.0.0.1:{proxy.port}"]}}')

    def address_of(self, node):
        return f"127.0.0.1:{self.proxies[node][0].port}"

    def delay(self, node):
        for proxy in self.proxies[node]:
            proxy.delay_seconds = 0.02


@pytest.fixture(params=["raft", "etcd"])
def proxied(request, monkeypatch, binary, enter):
    monkeypatch.setattr(options, "engine", request.param)
    cluster = enter(ProxiedCluster(binary, cluster_settings=["partition_count: 3"]))
    cluster.add_proxies(enter)
    return cluster


def call(node, method, path, body=None, token=ROOT_KEY, status=200):
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    code, answer = node.request(method, "/api/v1" + path, body and json.dumps(body), headers)
    assert code == status, (node.name, method, path, answer)
    return json.loads(answer or "{}").get("data")


def define(node, kind, name, **members):
    return call(node, "PUT", f"/definitions/{kind}/{name}", {kind: name, **members})


def listed_indexes(node):
    return {index["name"]: index for index in call(node, "GET", "/indexes")["indexes"]}


def check_keys_and_roles(writer, reader, name):
    define(writer, "role", name, can=["ingest"])
    key = call(writer, "POST", "/auth/keys", {"name": name, "roles": [name]}, status=201)
    call(reader, "GET", "/indexes", token=key["token"], status=403)
    define(writer, "role", name, can=["read"])
    call(reader, "GET", "/indexes", token=key["token"])
    call(writer, "DELETE", f"/auth/keys/{key['id']}", status=204)
    call(reader, "GET", "/indexes", token=key["token"], status=401)


def check_query_definitions(writer, reader, name):
    define(writer, "macro", "m", definition=f'eval v="{name}"')
    assert reader.query("| makeresults | use m | table v") == [{"v": name}]
    call(writer, "POST", "/queries", {"name": name, "q": "| makeresults | use m | table v"}, status=201)
    assert reader.query(f"| savedsearch {name}") == [{"v": name}]


def check_pipelines_and_indexes(writer, reader, name):
    define(writer, "pipeline", "p", steps=[{"drop": f"noise={name}"}])
    call(reader, "POST", f"/ingest?index={name}", [{"noise": name}, {"noise": "none"}])
    call(writer, "POST", "/cluster/flush")
    assert listed_indexes(reader)[name]["event_count"] == 1
    call(writer, "DELETE", f"/indexes/{name}")
    assert name not in listed_indexes(reader)


def test_an_acknowledged_change_holds_for_the_next_request(proxied):
    proxied.start()
    leader = proxied.metadata_leader()
    follower, slow = (node for node in proxied.nodes if node is not leader)
    proxied.delay(slow)
    for turn, writer in enumerate([leader, follower]):
        for check in (check_keys_and_roles, check_query_definitions, check_pipelines_and_indexes):
            check(writer, slow, f"turn{turn}")


def test_a_frozen_node_is_named_until_it_is_fenced_and_catches_up_before_it_is_ready(proxied):
    proxied.start()
    leader = proxied.metadata_leader()
    follower, frozen = (node for node in proxied.nodes if node is not leader)
    key = call(leader, "POST", "/auth/keys", {"name": "brief", "scope": "full"}, status=201)
    warning = f"node {frozen.name} has not confirmed the change"

    frozen.signal(signal.SIGSTOP)
    assert warning in str(define(leader, "macro", "m", definition="a")["warnings"])
    await_true("the fence", lambda: any(
        each["node_id"] == frozen.name and each["state"] == "fenced" for each in leader.status()["nodes"]))
    warnings = leader.log_text().count(warning)
    call(leader, "DELETE", f"/auth/keys/{key['id']}", status=204)
    assert leader.log_text().count(warning) == warnings > 0
    for node in (leader, follower):
        status, body = node.request("GET", "/health/ready")
        assert (status, json.loads(body)["status"]) == (200, "degraded")

    proxied.delay(frozen)
    frozen.signal(signal.SIGCONT)
    await_true("readiness", frozen.is_ready)
    call(frozen, "GET", "/auth/status", token=key["token"], status=401)


@pytest.mark.parametrize("path, body", [("/ingest", [{"sent": "late"}]), ("/query", {"q": "| head 1"})])
def test_a_resumed_node_refuses_a_key_that_was_revoked_meanwhile(proxied, path, body):
    proxied.start()
    leader = proxied.metadata_leader()
    _, frozen = (node for node in proxied.nodes if node is not leader)
    key = call(leader, "POST", "/auth/keys", {"name": "brief", "scope": "full"}, status=201)
    call(frozen, "GET", "/auth/status", token=key["token"])

    frozen.signal(signal.SIGSTOP)
    await_true("the fence", lambda: any(
        each["node_id"] == frozen.name and each["state"] == "fenced" for each in leader.status()["nodes"]))
    call(leader, "DELETE", f"/auth/keys/{key['id']}", status=204)
    time.sleep(2)  # The shortest pause that a node notices.
    proxied.delay(frozen)
    resume = threading.Timer(0.3, frozen.signal, [signal.SIGCONT])  # The request is already waiting then.
    resume.start()
    call(frozen, "POST", path, body, token=key["token"], status=401)
    resume.join()


def status_once_ready(node):
    await_true(f"the readiness of {node.name}", node.is_ready)
    status = node.status()
    call(node, "POST", "/indexes/absent/undrop", status=404)  # 503 without the agreed time.
    assert "reports ready without" not in node.log_text()
    return status


def test_readiness_awaits_what_is_due_through_a_late_start_and_a_rolling_upgrade(proxied):
    first, second, late = proxied.nodes
    proxied.cluster_settings.append("feature_level_max: 10")
    first.start()
    second.start()
    assert [status_once_ready(node)["feature_level"] for node in (first, second)] == [10, 10]

    proxied.delay(late)
    late.start()
    status = status_once_ready(late)
    if not proxied.etcd:
        assert {each["node_id"]: each["voter"] for each in status["nodes"]}[late.name]

    proxied.cluster_settings.remove("feature_level_max: 10")
    for node, level in ((first, 10), (second, 10), (late, status["feature_level_newest"])):
        node.stop()
        node.start()
        assert status_once_ready(node)["feature_level"] == level
