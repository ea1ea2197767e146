"""The official MCP clients investigate an incident over stdio and HTTP, and see only what their key allows."""

import collections
import contextlib
import itertools
import json
import socket
import subprocess
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "shippers"))
from deployment import await_true, run  # noqa: E402

MODULES = HERE.parent.parent / "build" / "mcp-client"
START = int(time.time()) - 3600
INCIDENT = {"from": str(START + 200), "to": str(START + 400)}


def event(n):
    fails = n >= 200 and n % 4 == 0
    return {"time": START + n, "n": n, "host": f"web-{n % 2}", "build": "new" if n >= 200 else "old",
            "level": "error" if fails else "info", "msg": f"pool exhausted after {n} tries" if fails else f"sold {n}"}


EVENTS = [event(n) for n in range(400)]


def environment(db, token):
    return {**db.environment, "HOME": db.directory, "LYNXDB_TOKEN": token}


@contextlib.contextmanager
def connect(db, token, era="handshake", transport="http"):
    """Yields a function that calls a tool and returns its text."""
    command = ["node", HERE / "mcp_client/client.mjs", MODULES, era, transport, db.binary,
               "http://%s:%d" % db.address()]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8",
                          env=environment(db, token)) as client:
        tools = json.loads(client.stdout.readline())
        assert [tool["name"] for tool in tools] == ["query", "fields", "patterns", "what_changed", "context"]
        assert all(tool["annotations"]["readOnlyHint"] for tool in tools)

        def call(name, fails=False, **arguments):
            # A cluster on a busy machine can be unavailable for a moment.
            for _ in range(20):
                print(json.dumps({"name": name, "arguments": arguments}), file=client.stdin, flush=True)
                result = json.loads(client.stdout.readline())
                if fails or not result.get("isError"):
                    break
                time.sleep(0.5)
            assert result.get("isError", True) == fails, result
            return result["content"][0]["text"] if "content" in result else result["code"]

        yield call
    assert client.returncode == 0


def rows(text):
    return [json.loads(line) for line in text.split("\n") if line.startswith("{")]


def ingest(db, labels, events):
    await_true("ingest", lambda: db.request("POST", f"/api/v1/ingest?{labels}", events,
                                            {"Idempotency-Key": labels})[0] == 200)


def investigate(call):
    counts = call("query", query="FROM shop | stats count by level")
    levels = collections.Counter(one["level"] for one in EVENTS)
    assert {row["level"]: row["count"] for row in rows(counts)} == levels and "TRUNCATED" not in counts, counts

    fields = {row["name"]: row for row in rows(call("fields", query="FROM shop", **INCIDENT))}
    assert (fields["n"]["min"], fields["n"]["max"]) == (200, 399), fields
    assert fields["level"]["examples"] == ["info", "error"], fields

    patterns = [(row["pattern"], row["count"]) for row in rows(call("patterns", query="FROM shop", field="msg"))]
    assert patterns == [("sold <*>", levels["info"]), ("pool exhausted after <*> tries", levels["error"])], patterns

    sections = call("what_changed", query="FROM shop", **INCIDENT).split("\n\n")
    _, by_level, new, values, onset, leads = map(rows, sections)
    assert {"level": "error", "selected": levels["error"], "baseline": 0} in by_level, by_level
    assert [(row["state"], row["pattern"]) for row in new] == [("new", patterns[1][0])], new
    assert (values[0]["field"], values[0]["value"], values[0]["group"]) == ("build", "new", 1), values
    assert [(row["phase"], row["state"], row["pattern"]) for row in onset] == [("after", "new", patterns[1][0])], onset
    assert [(row["kind"], row.get("value")) for row in leads[:3]] == [
        ("errors", None), ("new", patterns[1][0]), ("new", "new")], leads

    [found] = rows(call("query", query="FROM shop | search n=200 | eval tries=n"))
    assert json.loads(found["_raw"]) == EVENTS[200] and "msg" not in found and found["tries"] == 200, found
    around = rows(call("context", id=found["_id"], time=found["_time"], index="shop", before=2, after=1))
    assert [json.loads(row["_raw"])["n"] for row in around] == [196, 198, 200, 202], around

    assert "stats" in call("query", fails=True, query="| staats count")
    assert "query is required" in call("query", fails=True)
    assert "unknown argument 'since'" in call("fields", fails=True, since="1h")
    assert "from 1 to 1000" in call("patterns", fails=True, limit=0)
    assert "from" in call("what_changed", fails=True, **{"from": "teatime"})
    assert "not found" in call("context", fails=True, id='x" OR "1"="1')
    assert call("delete", fails=True) == -32602


def check_every_client_and_transport(db):
    ingest(db, "index=shop", EVENTS)
    token = db.create_key(name="assistant", scope="query")
    for era, transport in itertools.product(["handshake", "stateless"], ["http", "stdio"]):
        with connect(db, token, era, transport) as call:
            investigate(call)
    await_true("the audit record", lambda: db.count("FROM _audit | search key=assistant what_changed"))


def check_truncation(db):
    ingest(db, "index=long", [{"time": START + n, "n": n, "msg": "word " * 400} for n in range(100)])
    with connect(db, db.create_key(name="reader", scope="query")) as call:
        text = call("query", query="FROM long | stats count by n")
        assert text.startswith("20 rows of 100. TRUNCATED at the row limit") and len(rows(text)) == 20, text
        text = call("query", query="FROM long", limit=1000)
        assert "TRUNCATED at the size limit" in text and "TRUNCATED values" in text and len(text) < 26000, text
        text = call("query", query="FROM long | search n=50", max_value_bytes=4000)
        assert "TRUNCATED" not in text and "word " * 400 in text, text
        text = call("context", id=rows(text)[0]["_id"], before=50, after=50)
        assert "TRUNCATED" in text and {row["context"] for row in rows(text)} == {"before", "match", "after"}, text


def check_restrictions(db):
    for index, source, word in [("team", "app", "visible"), ("team", "hr", "secret"), ("secret", "app", "secret")]:
        ingest(db, f"index={index}&source={source}", [{"time": START + 300, "msg": word, word: 1}])
    token = db.create_key(name="bound", scope="query", indexes=["team"], sources=["app"])
    with connect(db, token, transport="stdio") as call:
        for tool in ["query", "fields", "patterns", "what_changed"]:
            text = call(tool, query="FROM *", **INCIDENT)
            assert "visible" in text and "secret" not in text, text
        for hidden in db.query("FROM * | search msg=secret"):
            assert "not found" in call("context", fails=True, id=hidden["_id"])
        assert "may not read" in call("query", fails=True, query="FROM secret")
        call("query", fails=True, query="FROM _audit")
    with connect(db, "wrong", transport="stdio") as call:
        assert "LYNXDB_TOKEN" in call("fields", fails=True)


def check_http(db):
    ping = {"jsonrpc": "2.0", "id": 1, "method": "ping"}
    shipper = db.create_key(name="shipper", scope="ingest")
    for headers, status in [({}, 200), ({"Authorization": ""}, 401), ({"Authorization": f"Bearer {shipper}"}, 403),
                            ({"Origin": "http://page.example", "Host": "page.example"}, 403)]:
        assert db.request("POST", "/mcp", ping, headers)[0] == status, headers
    # HEAD and PUT belong to an Elasticsearch index of that name.
    assert [db.request(method, "/mcp")[0] for method in ["GET", "HEAD", "PUT"]] == [405, 200, 200]


def check_batches(db):
    ingest(db, "index=batched", [{"time": START, "n": n} for n in range(3)])
    notice = {"jsonrpc": "2.0", "method": "notifications/initialized"}
    batch = [notice, {"jsonrpc": "2.0", "id": "ping", "method": "ping"}] + [
        {"jsonrpc": "2.0", "id": n, "method": "tools/call", "params": {"name": "query", "arguments": {"query": query}}}
        for n, query in enumerate(["| staats", "FROM batched | stats count"])]
    token = db.create_key(name="batcher", scope="query")

    def over_http(messages, *options):
        return subprocess.run(["curl", "-s", "--noproxy", "*", "-H", f"Authorization: Bearer {token}", *options,
                               "-d", json.dumps(messages), "http://%s:%d/mcp" % db.address()],
                              capture_output=True, encoding="utf-8", check=True, timeout=60).stdout

    def over_stdio(messages):
        return subprocess.run([db.binary, "mcp", "--stdio", "--server", "http://%s:%d" % db.address()],
                              input=f"{json.dumps(messages)}\n{json.dumps(notice)}\n", capture_output=True,
                              encoding="utf-8", check=True, env=environment(db, token), timeout=60).stdout

    assert '{\\"count\\":3}' in over_http(batch[-1])
    for send in over_http, over_stdio:
        results = {reply["id"]: reply["result"] for reply in json.loads(send(batch))}
        assert len(results) == 3 and results["ping"] == {} and results[0]["isError"], results
        assert rows(results[1]["content"][0]["text"]) == [{"count": 3}], results
        assert send([notice]) == ""
    assert over_http([notice], "-w", "%{http_code}") == "202"


def check_stdio(db):
    def lynxdb(text, *arguments):
        return subprocess.run([db.binary, *arguments], input=text, encoding="utf-8", capture_output=True, check=True,
                              env=environment(db, "unused"), timeout=60).stdout

    def line(method, **members):
        return json.dumps({"jsonrpc": "2.0", "method": method, **members}) + "\r\n"

    call = line("tools/call", id=1, params={"name": "fields"})
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        command = ["mcp", "--stdio", "--server", "http://%s:%d" % server.getsockname()]
        replies = rows(lynxdb("{\n\n" + "x" * 2**21 + "\n" + call, *command))
        assert [reply["error"]["code"] for reply in replies[:2]] == [-32700, -32600], replies
        assert replies[2]["result"]["isError"], replies
        server.listen()  # From now on it accepts, and never answers.
        text = "\ufeff" + call + line("ping", id=2) + line("notifications/cancelled", params={"requestId": 1})
        assert rows(lynxdb(text, *command)) == [{"jsonrpc": "2.0", "id": 2, "result": {}}]


subprocess.run([HERE.parent / "clients/install.sh", MODULES, HERE / "mcp_client"], check=True)
run([check_every_client_and_transport, check_truncation, check_restrictions, check_http, check_batches, check_stdio],
    keys=True)
