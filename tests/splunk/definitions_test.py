"""On servers: the dialect and stored macros work wherever a query is parsed, and give nobody more rights."""

import http.client
import json
import subprocess
import sys
from pathlib import Path
from urllib.parse import urlencode

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "alerts"))
import alerts_support as alerts  # noqa: E402
from deployment import run  # noqa: E402

INBOX = alerts.Inbox()
# With Splunk's precedence it finds the 500 only, and with the default one the 503 too.
AMBIGUOUS = "status=503 OR status=500 host=web*"


def ask(db, query, headers=None, **more):
    status, body = db.request("POST", "/api/v1/query", {"q": query, **more}, headers)
    return status, json.loads(body)


def count(db, query, headers=None, **more):
    status, body = ask(db, query + " | stats count", headers, **more)
    assert status == 200, (query, body)
    return body["data"]["rows"][0][0]


def define(db, kind, name, headers=None, **keys):
    path = f"/api/v1/definitions/{kind}/{name}"
    status, body = db.request("PUT", path, {kind: name, **keys}, headers)
    assert status == 200, body


def check_setup(db):
    alerts.send(db, "main", {"host": "web-1", "status": 200}, {"host": "web-2", "status": 500},
                {"host": "db", "status": 503})
    alerts.send(db, "secret", {"host": "vault", "status": 500})
    define(db, "macro", "errors", definition="status>=500")
    define(db, "macro", "write", definition="outputlookup stolen")
    define(db, "eventtype", "web", search="host=web*", tags=["front"])
    assert count(db, "`errors`") == 2
    assert count(db, "tag=front `errors`", dialect="splunk") == 1
    assert count(db, "eventtype=web") == 0
    assert ask(db, "*", dialect="sql")[0] == 400
    assert ask(db, "status=1 | `nothing`")[1]["error"]["position"] == len("status=1 | ")


def check_routes(db):
    asked = urlencode({"q": "eventtype=web `errors`", "dialect": "splunk"})
    assert alerts.get(db, f"/query/explain?{asked}")["is_valid"]
    assert sum(bucket["count"] for bucket in alerts.get(db, f"/histogram?{asked}")["buckets"]) == 1
    fields = alerts.get(db, f"/fields?{asked}")["fields"]
    assert [field["count"] for field in fields if field["name"] == "status"] == [1]
    body = json.dumps({"q": AMBIGUOUS, "dialect": "splunk", "wait": 0}).encode()
    job = db.nodes[0].request("POST", "/api/v1/query", body)
    path = "/api/v1/query/jobs/" + json.loads(job[1])["data"]["job_id"]
    alerts.eventually("the job", lambda: b'"complete"' in db.nodes[0].request("GET", path)[1])
    assert [event["status"] for event in alerts.get(db, path[7:])["results"]["events"]] == [500]

    connection = http.client.HTTPConnection(*db.address(), timeout=60)
    connection.request("GET", f"/api/v1/tail?{asked}", headers=db.headers)
    assert b"web-2" in next(line for line in connection.getresponse() if b"status" in line)
    connection.close()
    assert db.request("GET", "/api/v1/tail?" + urlencode({"q": "host=[search a | return $host]"}))[0] == 422


def mcp(db, **arguments):
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "query", "arguments": arguments}}
    return db.post("/mcp", call, {"Accept": "application/json, text/event-stream"})["result"]


def batch(db, query, **more):
    return db.request("POST", "/api/v1/query/batch", {"queries": [{"q": query}], **more})[1].decode()


def check_dashboards_and_mcp(db):
    define(db, "dashboard", "web", dialect="splunk", panels=[{"query": "eventtype=web `errors` | table host"}])
    assert alerts.get(db, "/dashboards/web")["spec"]["dialect"] == "splunk"
    for text in (batch(db, "eventtype=web `errors` | table host", dialect="splunk"),
                 str(mcp(db, query="eventtype=web `errors` | table host", dialect="splunk"))):
        assert "web-2" in text and "web-1" not in text, text


def check_macros_cannot_write(db):
    for query in ("| `write`", "| use write", "host=[| `write` | return $host]"):
        assert "outputlookup" in batch(db, query) and '"error"' in batch(db, query)
        assert mcp(db, query=query)["isError"]
        assert db.request("GET", "/api/v1/tail?" + urlencode({"q": query}))[0] == 422
        status, body = alerts.put_rule(db, "writer", query)
        assert status == 400 and b"outputlookup" in body, body
    assert ask(db, "| inputlookup stolen")[0] != 200


def check_saved_searches(db):
    db.post("/api/v1/queries", {"name": "either", "q": AMBIGUOUS, "dialect": "splunk"})
    db.post("/api/v1/queries", {"name": "by status", "q": "status=$code$ | table host"})
    assert alerts.get(db, "/queries/either")["dialect"] == "splunk"
    assert len(db.post("/api/v1/queries/either/run", {})["data"]["events"]) == 1
    assert count(db, AMBIGUOUS) == 2
    # The saved search keeps its dialect, and the rest of the query its own.
    assert count(db, "| savedsearch either | where 'host'=\"host\"") == 1
    assert count(db, '[| savedsearch "by status" code=503]', dialect="splunk") == 1
    error = ask(db, "| savedsearch other")[1]["error"]
    assert "there is no saved search 'other'; lynxdb saved lists them" in error["message"]
    assert not error.get("suggestion")  # The CLI would print it as "did you mean".
    server = ["--server", "http://%s:%d" % db.address(), "--token", db.headers["Authorization"].split()[1],
              "-F", "ndjson"]
    for words in (["run", "either"], ["query", "--dialect", "splunk", "`errors` eventtype=web"]):
        done = subprocess.run([db.binary, *words, *server], stdin=subprocess.DEVNULL, capture_output=True, timeout=120,
                              env={"HOME": db.directory})
        assert len(done.stdout.splitlines()) == 1 and b"no event type" not in done.stderr, done


def check_restrictions(db):
    bound = {"Authorization": "Bearer " + db.create_key(name="bound", scope="alerts", indexes=["main"])}
    reader = {"Authorization": "Bearer " + db.create_key(name="reader", scope="query")}
    assert count(db, "`errors`", reader) == 2
    changed = {"macro": "errors", "definition": "*"}
    assert db.request("PUT", "/api/v1/definitions/macro/errors", changed, reader)[0] == 403
    assert "is not defined" in ask(db, "`errors`", bound)[1]["error"]["message"]
    assert ask(db, "| savedsearch either", bound)[0] == 400
    define(db, "macro", "vault", bound, definition="index=secret")
    assert ask(db, "`vault`", bound)[0] == ask(db, "host=[`vault` | return $host]", bound)[0] == 403
    assert ask(db, "`vault`")[0] == 400


def check_alert_rules(db):
    assert alerts.put_rule(db, "early", "`undefined`")[0] == 400
    define(db, "macro", "watched", definition="code=1")
    alerts.define(db, "Watch", "index=watched eventtype=web `watched`", dialect="splunk", repeat="0")
    alerts.send(db, "watched", {"host": "web-1", "code": 1}, {"host": "db", "code": 1}, {"host": "web-1", "code": 2})
    alerts.eventually("the first match", lambda: INBOX.total("Watch") == 1)
    assert db.request("DELETE", "/api/v1/definitions/macro/watched")[0] == 409
    writing = {"macro": "watched", "definition": "a | `write`"}
    assert db.request("PUT", "/api/v1/definitions/macro/watched", writing)[0] == 409
    define(db, "macro", "watched", definition="code=2")
    alerts.await_ticks(db, "Watch", 2)
    alerts.send(db, "watched", *[{"host": "web-1", "code": code} for code in (1, 2, 2, 2)])
    alerts.eventually("the changed macro's matches", lambda: INBOX.total("Watch") == 4)


def check_restart(db):
    db.restart()
    assert alerts.get(db, "/queries/either")["dialect"] == "splunk"
    assert count(db, "`errors`") == 2


if __name__ == "__main__":
    run([check for name, check in globals().items() if name.startswith("check_")], keys=True, settings=INBOX.settings())
