"""Keys belong to the store, and without keys strangers cannot destroy anything."""

import http.client
import json
import subprocess
from pathlib import Path

import pytest

from testbed import await_true, free_ports, require
from testbed.client import request
from testbed.cluster import Balancer, Cluster
from testbed.deployment import Deployment

ROOT_KEY = "lxk_" + "0123456789ab" * 4
NO_KEY = {"Authorization": ""}
ERASURE = {"index": "main", "filter": "*", "now": True}
DASHBOARD = "dashboard: shop\npanels:\n  - title: all\n    query: stats count\n"
REMOVALS = [
    ("POST", "/deletes", ERASURE),
    ("DELETE", "/indexes/main?now=true", None),
    ("PUT", "/indexes/main", {"retention": "1s"}),
    ("POST", "/retention/skip-grace", None),
    ("DELETE", "/cluster/nodes/node-3?force=true", None),
    ("POST", "/cluster/replication?replication_factor=1&min_isr=1", None),
    ("PUT", "/definitions/index/main", "index: main\nretention: 1s\n"),
    ("PUT", "/definitions/pipeline/p", "pipeline: p\nsteps:\n  - drop: n>0\n"),
    ("PUT", "/definitions", {"files": {"a.yaml": "role: all\ncan: [admin]\n"}}),
    ("DELETE", "/definitions/macro/m", None),
    ("DELETE", "/definitions/dashboard/shop/versions", None),
    ("PUT", "/lookups/people", "name\nmallory\n"),
    ("DELETE", "/lookups/people", None),
    ("POST", "/query", {"q": "| makeresults | outputlookup people"}),
    ("POST", "/query", {"q": '| dropview "mv_hosts"'}),
    ("POST", "/query", {"q": "| views mv_hosts retention=1d"}),
    ("POST", "/query", {"q": "stats count by n | materialize mv_hosts"}),
]


class SpecifiedCluster(Cluster):
    """The small cluster of the specification: it listens on all addresses, and says nothing of keys."""

    other_settings = 'retention: "30d"\nlog_level: "info"\nquery:\n  max_concurrent: 20\n'

    def start(self):
        self.storage_settings += ['compression: "lz4"', 'flush_threshold: "512mb"', 'cache_max_bytes: "4gb"',
                                  'segment_cache_size: "10gb"']
        for node in self.nodes:
            node.start("--addr", f"0.0.0.0:{node.http_port}")
        self.await_whole(self.nodes)


def lynxdb(db, port, *words, code=0, **environment):
    done = subprocess.run([db.binary, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120,
                          cwd=db.directory, check=False,
                          env={**db.environment, "HOME": db.directory, "XDG_CONFIG_HOME": db.directory,
                               "LYNXDB_SERVER": f"http://localhost:{port}", **environment})
    assert done.returncode == code, done
    return done.stdout + done.stderr


def status_without_key(node):
    return node.request("GET", "/api/v1/indexes", None, NO_KEY)[0]


def test_the_specified_cluster_works_behind_its_nginx_but_only_local_callers_remove(binary, enter):
    require("nginx")
    db = enter(SpecifiedCluster(binary))
    db.start()
    nginx = Balancer(db, free_ports(1)[0], "plain-nginx")
    site = {"Host": "lynxdb.company.com"}

    def ask(method, path, body=None, headers=site):
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        return request(("127.0.0.1", nginx.port), method, "/api/v1" + path, text, headers)

    def succeed(*words, **options):
        status, answer = ask(*words, **options)
        assert status in (200, 201), (words, answer)
        return json.loads(answer)["data"]

    def is_up():
        try:
            return request(("127.0.0.1", nginx.port), "GET", "/health")[0] == 200
        except OSError:
            return False

    try:
        await_true("nginx", is_up)
        succeed("POST", "/ingest", [{"host": f"h{n}", "n": n} for n in range(30)])
        own_page = {**site, "Origin": "http://lynxdb.company.com"}
        assert succeed("POST", "/query", {"q": "stats sum(n)"}, own_page)["rows"] == [[sum(range(30))]]
        for _ in "creates", "replaces":
            succeed("PUT", "/dashboards/shop", DASHBOARD, own_page)
        succeed("PUT", "/definitions/macro/m", "macro: m\ndefinition: n=1\n")
        succeed("PUT", "/lookups/people", "name\nana\n")
        succeed("POST", "/query", {"q": "stats count by host | materialize mv_hosts"})
        assert len(succeed("GET", "/status")["cluster"]["nodes"]) == 3
        tail = http.client.HTTPConnection("127.0.0.1", nginx.port, timeout=60)
        tail.request("GET", "/api/v1/tail?q=n%3D29", headers=site)
        assert any(b"h29" in line for line in tail.getresponse())
        tail.close()

        assert ask("POST", "/ingest", {"n": 1}, {**site, "Origin": "http://page.example"})[0] == 403
        for method, path, body in REMOVALS:
            for headers in site, {"Host": "localhost"}:
                status, answer = ask(method, path, body, headers)
                assert status == 403 and b"local caller" in answer and b"auth.enabled" in answer, (path, body, answer)
        assert ask("POST", "/auth/keys", {"name": "mine", "root": True})[0] == 404
        first, second, third = db.nodes
        assert first.request("POST", "/api/v1/deletes", json.dumps(ERASURE), site)[0] == 403
        assert first.query("stats count") == [{"count": 30}]
        assert first.query("| inputlookup people") == [{"name": "ana"}]

        third.stop()
        for port in nginx.port, first.http_port:
            assert "node-2" in lynxdb(db, port, "status")
        assert "local caller" in lynxdb(db, nginx.port, "cluster", "remove", "node-3", "--force", code=7)
        await_true("the removal", lambda: second.request("DELETE", "/api/v1/cluster/nodes/node-3?force=true")[0] == 202)
        assert first.query("stats count") == [{"count": 30}]
    finally:
        nginx.stop()


def test_a_remote_caller_may_remove_only_if_the_operator_says_so(server):
    server.post("/api/v1/ingest", {"n": 1})
    remote = {"X-Forwarded-For": "192.0.2.1"}
    assert server.request("POST", "/api/v1/deletes", ERASURE, remote)[0] == 403
    # Documents that have a field which their Elasticsearch pipeline sets are refused.
    for processors, status in ([], 200), ([], 200), ([{"set": {"field": "message", "value": ""}}], 403):
        assert server.request("PUT", "/_ingest/pipeline/p", {"processors": processors}, remote)[0] == status
    server.reload({"auth.enabled": False})
    assert server.request("POST", "/api/v1/deletes", ERASURE, {"Host": "page.example"})[0] == 403
    assert server.count("*") == 1
    server.post("/api/v1/deletes", ERASURE, remote)
    assert server.count("*") == 0


def test_a_node_without_settings_enforces_keys_until_the_command_turns_them_off(binary, enter):
    db = enter(Cluster(binary))
    first, second, third = db.nodes
    db.headers = {"Authorization": f"Bearer {ROOT_KEY}"}
    db.other_settings = f"auth.initial_root_key: {ROOT_KEY}\n"
    first.start("--auth")
    second.start()
    await_true("enforcement on a running node", lambda: second.is_healthy() and status_without_key(second) == 401)
    third.start("--auth.enabled=false")
    db.await_whole(db.nodes)
    assert [status_without_key(node) for node in db.nodes] == [401] * 3

    def turn_off(code):
        return lynxdb(db, second.http_port, "keys", "mode", "off", code=code, LYNXDB_TOKEN=ROOT_KEY)

    assert "node-1" in turn_off(1)
    first.stop()
    first.start()
    db.await_whole(db.nodes)
    assert status_without_key(first) == 401
    turn_off(0)
    assert [status_without_key(node) for node in db.nodes] == [200] * 3
    await_true("the audit record", lambda: third.query("FROM _audit | search action=mode mode=off key=root"))


@pytest.mark.parametrize("count, level", [(1, 0), (1, 10), (3, 0)])
def test_a_new_store_begins_with_keys_and_keeps_them(binary, enter, count, level):
    db = Deployment(binary, count, {"auth.enabled_for_new_store": True, "auth.initial_root_key": ROOT_KEY,
                                    "cluster.feature_level_max": level})
    db.headers = {"Authorization": f"Bearer {ROOT_KEY}"}
    enter(db)
    assert {status_without_key(node) for node in db.nodes} == {401}
    db.restart({"auth.enabled_for_new_store": False, "cluster.feature_level_max": 0})
    assert {status_without_key(node) for node in db.nodes} == {401}


@pytest.mark.deployment(keys=True)
def test_doctor_calls_a_port_open_only_if_the_store_has_no_keys(server):
    def warns(url, **environment):
        done = subprocess.run([server.binary, "doctor", "--server", url, "--format", "ndjson"], cwd=server.directory,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, check=False,
                              env={**server.environment, "HOME": server.directory, "XDG_CONFIG_HOME": server.directory,
                                   "LYNXDB_LISTEN": "0.0.0.0:3100", **environment})
        checks = {json.loads(line)["check"] for line in done.stdout.splitlines()}
        assert "server" in checks, done
        return "listen" in checks

    (node,) = server.nodes
    url = f"http://localhost:{node.http_port}"
    assert not warns(url, LYNXDB_TOKEN=Path(server.settings["auth.root_key_file"]).read_text().strip())
    assert not warns(url)
    node.stop()
    assert warns(url)
    assert not warns(url, LYNXDB_AUTH_ENABLED_FOR_NEW_STORE="true")


def test_the_file_of_config_init_turns_keys_on_only_for_a_new_store(server):
    written = Path(lynxdb(server, 1, "config", "init").strip()).read_text()
    assert "auth.enabled: false" not in written
    settings = dict(line.split(": ") for line in written.splitlines() if line and not line.startswith("#"))
    server.restart(settings)
    (node,) = server.nodes
    assert status_without_key(node) == 200
    node.stop()
    node.wipe()
    server.start()
    assert status_without_key(node) == 401


@pytest.mark.deployment(keys=True)
def test_a_restored_store_enforces_keys_and_a_lost_root_key_can_be_replaced(server):
    (node,) = server.nodes
    backups, key_file = f"{server.directory}/backups", Path(server.settings["auth.root_key_file"])
    server.post("/api/v1/ingest", {"n": 1})
    lynxdb(server, node.http_port, "backup", "create", backups, LYNXDB_TOKEN=key_file.read_text().strip())
    node.stop()
    node.wipe()
    key_file.unlink()
    del server.settings["auth.mode"]
    node.write_config()
    lynxdb(server, 1, "restore", backups, "--with-keys", "--config", f"{node.directory}/config.yaml")
    node.start("--new-root-key")
    await_true("a ready server", node.is_ready)
    assert status_without_key(node) == 401
    server.headers = {"Authorization": "Bearer " + key_file.read_text().strip()}
    assert server.count("*") == 1
