"""Immutable indexes, the abilities audit and backup, and what the audit log says of results."""

import http.client
import json
import subprocess
import time
from pathlib import Path
from urllib.parse import urlencode

import pytest

from testbed import await_true
from testbed.deployment import Deployment

DAY = 86400
UNAVAILABLE = (503,)


def bearer(token):
    return {"Authorization": f"Bearer {token}"} if token else {}


def ask(node, method, path, body=None, token=None, headers=None):
    """(status, body), once the cluster can answer."""
    text = body if body is None or isinstance(body, str) else json.dumps(body)
    all_headers = {"Content-Type": "application/json", **bearer(token), **(headers or {})}

    def attempt():
        answer = node.request(method, path if path.startswith("/") else "/api/v1/" + path, text, all_headers)
        return answer[0] not in UNAVAILABLE and answer

    return await_true(f"an answer to {method} {path}", attempt)


def data(node, *words, **options):
    status, body = ask(node, *words, **options)
    assert status in (200, 201, 202), (words, status, body)
    return json.loads(body)["data"]


def lynxdb(db, *words, token=None, code=0):
    environment = {**db.environment, "HOME": db.directory, "XDG_CONFIG_HOME": db.directory,
                   "LYNXDB_SERVER": f"http://{db.nodes[0].host}:{db.nodes[0].http_port}",
                   "LYNXDB_TOKEN": token or db.headers["Authorization"].split()[1]}
    done = subprocess.run([db.binary, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120,
                          cwd=db.directory, env=environment, check=False)
    assert (done.returncode != 0) == (code != 0), done
    return done.stdout + done.stderr


def send(node, index, count, age=0):
    stamp = {"_time": time.time() - age} if age else {}
    events = [{**stamp, "host": f"h{n}", "n": n, "app": index} for n in range(count)]
    data(node, "POST", f"ingest?index={index}", events, headers={"X-LynxDB-Batch-Id": f"{index}-{time.time_ns()}"})


def key_that_can(db, *abilities):
    name = "-".join(abilities)
    data(db.nodes[0], "PUT", f"definitions/role/{name}", {"role": name, "can": list(abilities)})
    return db.create_key(name=name, roles=[name])


def count(node, index):
    return node.query(f"FROM {index} | stats count", retry=("UNAVAILABLE",))[0]["count"]


def stored_indexes(node):
    return {index["name"]: index for index in data(node, "GET", "indexes")["indexes"]}


def assert_nothing_removes(node, tokens):
    removals = [
        ("POST", "deletes", {"index": "pay-eu", "filter": "*", "now": True}),
        ("POST", "deletes", {"index": "pay-eu", "filter": "n=1", "dry_run": True}),
        ("DELETE", "indexes/pay-eu?now=true"),
        ("DELETE", "indexes/*?now=true"),
        ("PUT", "indexes/pay-*?now=true", {"retention": "1s"}),
        ("PUT", "indexes/pay-*", {"immutable": False}),
        ("PUT", "indexes/pay-eu?now=true", {"retention": "1s"}),
        ("PUT", "indexes/pay-eu?now=true", {"max_size": "1"}),
        ("PUT", "definitions/index/pay-*", {"index": "pay-*", "retention": "400d"}),
        ("DELETE", "definitions/index/pay-*"),
    ]
    for removal in removals:
        status, body = ask(node, *removal)
        assert status in (400, 409) and b"is immutable" in body, (removal, status, body)
        for token in tokens:
            status, body = ask(node, *removal, token=token)
            assert status == 403 or b"is immutable" in body, (removal, status, body)


@pytest.mark.deployment(keys=True, settings={"retention": "500d", "storage.compaction_interval": "1s"})
def test_no_key_removes_an_immutable_event_but_time_does(cluster):
    victim = cluster.metadata_leader()
    first, second = (node for node in cluster.nodes if node is not victim)
    tokens = [key_that_can(cluster, *can) for can in (["admin"], ["read", "delete"], ["backup"], ["audit"])]
    for period in ("2d", "3d"):
        data(victim, "PUT", "definitions/index/pay-*", {"index": "pay-*", "retention": period})
    command = "indexes", "set", "pay-*", "--retention", "400d", "--immutable"
    assert "cannot be undone" in lynxdb(cluster, *command, code=1)
    lynxdb(cluster, *command, "--yes")

    send(victim, "pay-eu", 30, age=DAY)
    status, body = ask(second, "DELETE", "definitions/index/pay-*")  # The events are in no segment yet.
    assert status == 409 and b"has events" in body, body
    assert_nothing_removes(first, tokens)
    assert b"is immutable" in ask(first, "POST", "definitions/index/pay-*/undo")[1]

    victim.kill()
    send(first, "pay-eu", 20, age=DAY)
    send(first, "web", 10, age=DAY)
    assert_nothing_removes(second, tokens)

    cluster.settings.update({"retention": "1h", "storage.max_size": "1kb", "indexes.pay-eu.retention": "1h",
                             "indexes.pay-eu.max_size": "1kb"})
    victim.start()
    cluster.await_whole()
    cluster.reload({})
    data(first, "POST", "cluster/flush")

    def has_lost_the_ordinary_index():
        data(first, "POST", "retention/skip-grace")
        return "web" not in stored_indexes(first)

    await_true("the lower limits", has_lost_the_ordinary_index)
    assert [count(node, "pay-eu") for node in cluster.nodes] == [50] * 3
    assert stored_indexes(victim)["pay-eu"]["immutable"] is True

    data(first, "PUT", "indexes/brief?now=true", {"retention": "3s", "immutable": True})
    send(first, "brief", 5)
    data(first, "POST", "cluster/flush")
    expiry = "FROM _audit | search action=delete target=brief reason=retention | stats sum(events) AS n"
    await_true("the end of the retention", lambda: first.query(expiry) == [{"n": 5}])
    await_true("an empty index", lambda: ask(second, "PUT", "indexes/brief", {"immutable": False})[0] == 200)


@pytest.mark.deployment(keys=True)
def test_auditors_and_backup_keys_do_only_that_and_a_restore_stays_immutable(server, binary, enter):
    (node,) = server.nodes
    auditor, backup = key_that_can(server, "audit"), key_that_can(server, "backup")
    send(node, "pay-eu", 7)
    send(node, "web", 3)
    for name in ("pay-*", "_audit"):
        data(node, "PUT", f"indexes/{name}", {"retention": "400d", "immutable": True})
    data(node, "PUT", "definitions/view/mv_web", {"view": "mv_web", "query": "FROM web | stats count", "shared": True})
    data(node, "PUT", "lookups/people?shared=true", "name\nann\n", headers={"Content-Type": "text/csv"})
    job = data(node, "POST", "query", {"q": "FROM web", "wait": 0})["job_id"]

    def rows(token, text):
        status, body = ask(node, "POST", "query", {"q": text, "format": "ndjson"}, token)
        return [json.loads(line) for line in body.splitlines()] if status == 200 else status

    created = "FROM _audit | search action=keys target=created* | stats count"
    await_true("the auditor's answer", lambda: rows(auditor, created) == [{"count": 3}])
    assert '{"count":3}' in lynxdb(server, "query", created, "-F", "ndjson", token=auditor)
    assert rows(auditor, "FROM * | stats count") == [{"count": 0}]
    assert rows(key_that_can(server, "read"), "| inputlookup people") == [{"name": "ann"}]
    for text in ("FROM web", "FROM mv_web", "FROM _alerts", "FROM _usage", "| inputlookup people",
                 "FROM _audit | append [FROM web]", "FROM _audit | collect index=web", "FROM _audit | outputlookup x"):
        assert rows(auditor, text) in (400, 403, 404), text
    assert ask(node, "GET", f"query/jobs/{job}", token=auditor)[0] == 404
    for method, path in (("GET", "status"), ("GET", "definitions"), ("GET", "lookups"), ("GET", "dashboards"),
                         ("GET", "deletes"), ("POST", "ingest"), ("GET", "auth/keys"), ("POST", "cluster/flush"),
                         ("POST", "restore/finish"), ("POST", "segments/1/repair"), ("DELETE", "indexes/web"),
                         ("DELETE", "segments/1?accept_loss=true")):
        assert [ask(node, method, path, token=token)[0] for token in (auditor, backup)] == [403, 403], path
    assert rows(backup, "FROM web") == rows(backup, "FROM _audit") == 403

    data(node, "PUT", "definitions/role/part", {"role": "part", "can": ["read"], "indexes": ["web"], "where": "n=1"})
    both = server.create_key(name="both", roles=["audit", "part"])
    mixed = "FROM _audit, web | search app=web OR target=\"created*'audit'*\" | stats count by _index | sort _index"
    assert rows(both, mixed) == [{"_index": "_audit", "count": 1}, {"_index": "web", "count": 1}]

    assert "may not back up" in lynxdb(server, "backup", "create", "backups", token=auditor, code=1)
    assert not Path(server.directory, "backups").exists()
    lynxdb(server, "backup", "create", "backups", token=backup)
    assert "would delete 1 backup" in lynxdb(server, "backup", "create", "backups", "--keep", "1", "--dry-run",
                                             token=backup)
    lynxdb(server, "verify", token=backup)

    copy = Deployment(binary, 1)
    copy.headers = server.headers
    copy.nodes[0].write_config()
    lynxdb(server, "restore", "backups", "--with-keys", "--config", f"{copy.nodes[0].directory}/config.yaml")
    enter(copy)
    data(copy.nodes[0], "POST", "restore/finish")
    assert_nothing_removes(copy.nodes[0], [])
    copy.set_key_mode("off")
    assert_nothing_removes(copy.nodes[0], [])
    assert count(copy.nodes[0], "pay-eu") == 7
    assert ask(copy.nodes[0], "DELETE", "definitions/index/_audit")[0] == 409


@pytest.mark.deployment(keys=True)
def test_records_give_the_indexes_and_the_size_of_each_result(server):
    (node,) = server.nodes
    for index, events in (("web-a", 4), ("web-b", 3), ("main", 2), ("other", 9)):
        send(node, index, events)
    both, expected = "web-a,web-b", {}

    def read(name, indexes, rows, *words):
        status, body = ask(node, *words, headers={"X-Request-ID": name, "X-Grafana-User": "ann"})
        assert status == 200, (name, body)
        expected[name] = {"indexes": indexes, "rows": rows, "bytes": len(body)}
        return body

    read("page", both, 5, "POST", "query", {"q": "FROM web-*", "limit": 5})
    read("default", "main", 2, "POST", "query", {"q": "*"})
    read("inner", "other,web-a", 13, "POST", "query", {"q": "FROM web-a | append [FROM other]"})
    event = json.loads(read("stream", both, 7, "POST", "query/stream", {"q": "FROM web-*"}).splitlines()[0])
    read("export", "other", 9, "POST", "query/stream", {"q": "FROM other", "exact": True})
    read("batch", both, 5, "POST", "query/batch",
         {"queries": [{"id": "a", "q": "FROM web-a"}, {"id": "b", "q": "FROM web-b | stats count"}]})
    read("event", event["_index"], 1, "GET", f"events/{event['_id']}?index={event['_index']}")
    read("tail", "web-a", 4, "GET", "tail?" + urlencode({"q": "FROM web-a | head 4", "from": "-1h"}))
    every = "main,other,web-a,web-b"  # These two APIs select events of any index by their fields.
    read("elastic", every, 6, "POST", "/web-*/_search", {"size": 6})
    read("loki", every, 4, "GET", "/loki/api/v1/query_range?" + urlencode({"query": '{host="h1"}'}))
    call = {"name": "query", "arguments": {"query": "FROM web-b"}}
    read("mcp", "web-b", 3, "POST", "/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call})

    claim = {"X-Request-ID": "job", "X-Grafana-User": "ann"}
    job = data(node, "POST", "query", {"q": "FROM web-*", "wait": 0}, headers=claim)["job_id"]
    await_true("the job", lambda: data(node, "GET", f"query/jobs/{job}")["status"] == "complete")
    expected["job"] = {"indexes": both, "rows": 7, "bytes": None}
    read("job-page", None, 2, "GET", f"query/jobs/{job}?limit=2")
    read("job-stream", None, 7, "GET", f"query/jobs/{job}/stream")

    def recorded():
        found = server.query("FROM _audit | search claimed_user=ann rows=* | table request_id, indexes, rows, bytes")
        return len(found) >= len(expected) and found

    assert {row.pop("request_id"): row for row in await_true("the records", recorded)} == expected

    connection = http.client.HTTPConnection(node.host, node.http_port, timeout=60)
    connection.request("GET", "/api/v1/tail?" + urlencode({"q": "FROM other", "from": "-1h"}), None,
                       {**server.headers, "X-Request-ID": "left"})
    with connection.getresponse() as response:
        assert any(b"catchup_done" in line for line in response)
    connection.close()
    left = "FROM _audit | search request_id=left action=result | table query, indexes, rows"
    assert await_true("the record of a tail that was left", lambda: server.query(left)) == [
        {"query": "FROM other", "indexes": "other", "rows": 9}]
