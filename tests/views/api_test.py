"""Materialised views through their routes, `lynxdb mv` and the query language, and who may use them."""

import json
import os
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import quote

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import await_true, run  # noqa: E402
from role_support import define_role, key_with  # noqa: E402


def call(db, method, path, body=None, headers=None, expect=200):
    status, answer = db.request(method, "/api/v1/" + path, body, headers)
    assert status == expect, f"{method} {path} {body}: {status} {answer[:600]}"
    parsed = json.loads(answer or "{}")
    return parsed.get("data", parsed.get("error"))


def ask(db, text, headers=None, expect=200, **members):
    return call(db, "POST", "query", {"q": text, **members}, headers, expect)


def cli(db, *words, code=0, text=""):
    environment = {**os.environ, "LYNXDB_SERVER": "http://%s:%d" % db.address(), "HOME": db.directory,
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    stdin = {"input": text} if text else {"stdin": subprocess.DEVNULL}
    done = subprocess.run([db.binary, *words], env=environment, capture_output=True, text=True, timeout=60, **stdin)
    assert done.returncode == code, (words, done.returncode, done.stdout, done.stderr)
    return done.stdout + done.stderr


def fill(db, index):
    """Stores six events of three users, all at one time, and gives a query for a view of them."""
    at = int(time.time()) - 600
    events = [{"timestamp": at, "user": user, "ms": ms} for ms, user in enumerate("aaabbc")]
    db.post(f"/api/v1/ingest?index={index}", "\n".join(map(json.dumps, events)))
    db.post("/api/v1/cluster/flush", None)
    return f'FROM {index} | stats count by user, time_bucket(_time, "1m") AS minute'


def create(db, name, query, **members):
    return call(db, "POST", "views", {"name": name, "q": query, **members}, expect=201)


def active(db, name):
    await_true(f"{name} to be built", lambda: call(db, "GET", f"views/{name}")["status"] == "active")
    return call(db, "GET", f"views/{name}")


def listed(db, headers=None):
    names = [view["name"] for view in call(db, "GET", "views", None, headers)["views"]]
    assert ask(db, "| views | table name", headers)["rows"] == [[name] for name in names]
    if headers is None:
        await_true("the views in the status", lambda: call(db, "GET", "status")["views"]["total"] == len(names))
    return names


def check_routes(db):
    query = fill(db, "routes")
    body = {"name": "mv_r", "q": query}
    plan = call(db, "POST", "views?dry_run=true", {**body, "max_groups": 1, "partition_by": ["user"]})
    assert "turns 6 of" in plan["notes"][0] and "no effect" in plan["warnings"][0], plan
    assert "overflow" in plan["warnings"][1], plan
    assert "matches none" in call(db, "POST", "views?dry_run=true", {**body, "q": "stats count"})["warnings"][0]
    for wrong in ({"q": "sort a"}, {"q": None}, {"q": 1}, {"name": "A b"}, {"retention": "soon"}, {"max_groups": 0},
                  {"shared": "yes"}, {"drop_history": True}, {"query": query}):
        call(db, "POST", "views", {**body, **wrong}, expect=400)
    for method, path in ("GET", ""), ("PATCH", ""), ("DELETE", ""), ("GET", "/backfill"), ("POST", "/backfill"):
        call(db, method, "views/mv_r" + path, {}, expect=404)

    assert create(db, "mv_r", query, retention="1y", max_groups=50)["status"] == "backfilling"
    call(db, "POST", "views", body, {"If-None-Match": "*"}, expect=409)
    assert call(db, "POST", "views", body)["version"] == 1
    view = active(db, "mv_r")
    assert (view["rows"], view["lag_ms"], view["group_by"], view["backfill"]) == (3, 0, ["user", "minute"], None), view
    assert view["storage_bytes"] > 0
    view = call(db, "POST", "views", {**body, "q": query.replace("count", "count, max(ms) AS top")})
    assert (view["status"], view["version"], view["retention"], view["max_groups"]) == ("rebuilding", 2, "1y", 50), view
    assert active(db, "mv_r")["columns"] == ["user", "minute", "count", "top"]

    plan = call(db, "PATCH", "views/mv_r?dry_run=true", {"retention": "30d"})
    assert plan["destructive"] and call(db, "GET", "views/mv_r")["retention"] == "1y"
    assert call(db, "PATCH", "views/mv_r", {"retention": None})["retention"] is None
    call(db, "PATCH", "views/mv_r?plan=" + plan["plan"], {"retention": "30d"}, expect=412)
    assert call(db, "GET", "views/mv_r/backfill")["status"] == "idle"
    call(db, "POST", "views/mv_r/backfill", expect=202)
    assert call(db, "GET", "views/mv_r")["version"] == 3

    assert create(db, "mv_r2", "FROM mv_r | stats sum(count) AS n by user")["source_view"] == "mv_r"
    create(db, "mv_r3", "FROM view.mv_r2 | stats sum(n)")
    refusal = call(db, "DELETE", "views/mv_r", expect=409)
    assert (refusal["code"], refusal["dependents"]) == ("HAS_DEPENDENTS", ["mv_r2", "mv_r3"])
    ask(db, "| dropview mv_r", expect=409)
    assert len(call(db, "DELETE", "views/mv_r?force=true&dry_run=true")["notes"]) == 3
    call(db, "DELETE", "views/mv_r?force=true", expect=204)
    assert not {"mv_r", "mv_r2", "mv_r3"} & set(listed(db))


def check_command_line(db):
    query = fill(db, "cli")
    assert "a day" in cli(db, "mv", "create", "mv_c", query, "--dry-run") and "mv_c" not in listed(db)
    assert cli(db, "mv", "create", "mv_c", query, "--retention", "1y", "--max-groups", "9").count("a day") == 1
    assert "--yes" in cli(db, "mv", "create", "mv_c", query, "--retention", "30d", code=1)
    for action, member, value in (("pause", "status", "paused"), ("resume", "paused", False),
                                  ("share", "shared", True), ("unshare", "shared", False)):
        cli(db, "mv", action, "mv_c")
        view = json.loads(cli(db, "mv", "status", "mv_c"))
        assert (view[member], view["retention"], view["max_groups"]) == (value, "1y", 9), view
    assert "mv_c" in cli(db, "mv", "list", text="ignored\n") and "mv_c" in cli(db, "query", "| views")
    assert "percent" in cli(db, "mv", "backfill", "mv_c")
    for wrong in ["backfill", "mv_c", "--dry-run"], ["drop"], ["move"], ["create", "a", "b", "--max-groups", "x"]:
        cli(db, "mv", *wrong, code=2)
    cli(db, "mv", "drop", "mv_c", code=1)
    cli(db, "mv", "drop", "mv_c", "--force", "--dry-run")
    cli(db, "mv", "drop", "mv_c", "--yes")
    assert "mv_c" not in listed(db)

    file = Path(db.directory, "views.yaml")
    file.write_text(f"view: mv_c2\nquery: FROM mv_c | stats sum(count)\n---\nview: mv_c\nquery: {query}\n")
    assert cli(db, "apply", file).count("turns 6 of") == 2
    cli(db, "mv", "drop", "mv_c", "--force")
    assert "mv_c2" not in listed(db)


def check_words_remain_searches(db):
    log = Path(db.directory, "app.log")
    log.write_text("mv views materialize dropview found\n")
    assert "found" in cli(db, "query", "mv", text=log.read_text())
    assert "dropview found" in cli(db, "query", "mv", "-f", log)
    for search in "views", "materialize found", 'dropview "found"', "| eval views=2 | views > 1":
        assert "dropview found" in cli(db, search, log)
    for command in "| views", "| dropview a", "| stats count | materialize a":
        assert "only on a server" in cli(db, command, log, code=4)


def check_query_language(db):
    query = fill(db, "spl")
    made = ask(db, query + ' | materialize "mv_q" retention=90d partition_by=user, ms')
    assert made["type"] == "view_created" and made["rows"][0][:4] == ["mv_q", "backfilling", 1, "90d"], made
    assert "1y" in cli(db, "query", '| views "mv_q" retention=1y')
    ask(db, "| views mv_none", expect=404)
    ask(db, "| materialize mv_none", expect=400)

    reader = {"Authorization": "Bearer " + db.create_key(name="reader", scope="query")}
    author = {"Authorization": "Bearer " + db.create_key(name="author", scope="alerts")}
    browser = {"Origin": "http://page.test"}
    for write in '| dropview "mv_q"', "| views mv_q retention=1d", "| stats count | materialize mv_q":
        ask(db, write, reader, 403)
        ask(db, write, {"X-Allow-Writes": "false"}, 400)
        ask(db, write, expect=400, to="never")
        assert ask(db, write, browser, 409)["code"] == "CONFIRM_WRITE"
        call(db, "GET", "query?q=" + quote(write), expect=400)
        call(db, "POST", "queries", {"name": "trap", "q": write}, reader, 403)
        for path, document in (("dashboard/d", {"dashboard": "d", "panels": [{"title": "t", "query": write}]}),
                               ("alerts/a", {"alerts": "a", "rules": [{"alert": "A", "expr": write}]})):
            assert "cannot run" in call(db, "PUT", "definitions/" + path, document, expect=400)["message"]
        assert b"cannot run" in db.request("POST", "/api/v1/query/batch", {"queries": [{"q": write}]})[1]
        tool = {"name": "query", "arguments": {"query": write}}
        answer = db.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": tool})
        assert "only on a server" in str(answer), answer
        call(db, "PUT", "definitions/macro/trap", {"macro": "trap", "definition": write[2:]}, author)
        assert "other rights" in ask(db, "| `trap`", {"X-Allow-Writes": "true"}, 403)["message"]
    view = active(db, "mv_q")
    assert (view["version"], view["retention"], view["rows"]) == (1, "1y", 3), view

    ask(db, '| dropview "mv_q"', {**browser, "X-Allow-Writes": "true"}, 202, wait=0)
    await_true("the job", lambda: db.request("GET", "/api/v1/views/mv_q")[0] == 404)


def check_rights(db):
    query = fill(db, "web")
    create(db, "mv_web", query)
    active(db, "mv_web")
    callers = {}
    for name, members in {"whole": {"indexes": ["web*"], "can": ["admin"], "team": "web"},
                          "rows": {"where": "user=a"}, "fields": {"hide": ["ms"]}}.items():
        assert define_role(db, name, **{"can": ["read"], **members}) == 200
        callers[name] = key_with(db, name)
    for name, members in {"bound": {"indexes": ["web"]}, "other": {"indexes": ["x"]},
                          "source": {"sources": ["x"]}}.items():
        callers[name] = {"Authorization": "Bearer " + db.create_key(name=name, scope="full", **members)}
    for is_shared in False, True, False:
        call(db, "PATCH", "views/mv_web", {"shared": is_shared})
        for name, headers in callers.items():
            reads_input = name in ("whole", "bound")
            may = is_shared or reads_input
            assert ("mv_web" in listed(db, headers)) == may, name
            call(db, "GET", "views/mv_web", None, headers, 200 if may else 404)
            progress = call(db, "GET", "views/mv_web/backfill", None, headers, 200 if may else 404)
            assert ("total" in progress) == reads_input
            answer = ask(db, "FROM mv_web | stats sum(count)", headers, 200 if may else 403)
            assert not may or answer["rows"] == [[6]], (name, answer)
    for headers in callers.values():
        call(db, "PATCH", "views/mv_web", {"shared": True}, headers, 403)
        call(db, "POST", "views?dry_run=true", {"name": "mv_own", "q": query}, headers, 403)
        ask(db, "| dropview mv_web", headers, 403)

    def scanned(text, headers=None):
        return json.loads(db.request("POST", "/api/v1/query", {"q": text}, headers)[1])["meta"]["scanned"]

    # A view reads the recent events of its index, of which a restricted key must learn no count.
    call(db, "PATCH", "views/mv_web", {"shared": True})
    db.post("/api/v1/ingest?index=web", {"user": "d"})
    assert scanned("FROM web", callers["bound"]) == 7
    for text in "FROM mv_web", "| makeresults | append [FROM mv_web]":
        assert scanned(text) > 0, text
        for name, headers in callers.items():
            assert scanned(text, headers) == 0, (name, text)


def check_dashboards_and_alerts(db):
    create(db, "mv_shop", fill(db, "shop"))
    active(db, "mv_shop")
    query = "FROM mv_shop | stats sum(count) AS n by user | where n = 3 | eval who = user . \"-has-\" . n"
    call(db, "PUT", "dashboards/shop", {"dashboard": "shop", "since": "6h", "panels": [{"title": "t", "query": query}]})
    assert "a-has-3" in cli(db, "dashboards", "show", "shop")
    rule = {"alert": "Busy", "window": "1h", "expr": query}
    call(db, "PUT", "definitions/alerts/shop", {"alerts": "shop", "interval": "1s", "rules": [rule]})
    await_true("the alert", lambda: b'"user":"a"' in db.request("GET", "/api/v1/alerts")[1])
    call(db, "DELETE", "definitions/alerts/shop")


def check_deletes(db):
    create(db, "mv_users", fill(db, "people"))
    create(db, "mv_total", "FROM people | stats count")
    create(db, "mv_wide", "FROM people, staff | stats count")
    assert define_role(db, "eraser", can=["read", "delete"], indexes=["people"]) == 200
    eraser = key_with(db, "eraser")
    delete = {"index": "people", "filter": "user=b"}
    preview = call(db, "POST", "deletes", {**delete, "dry_run": True}, eraser)
    assert {view["name"]: view["matches_by_key"] for view in preview["views"]} == {"mv_users": True, "mv_total": False}
    assert preview["other_views"] == 1
    printed = cli(db, "delete", "--index", "people", "user=b", "--dry-run")
    assert "mv_wide: buckets whose events remain are recomputed; older groups keep their counts" in printed, printed

    for name in "mv_users", "mv_total", "mv_wide":
        active(db, name)
    call(db, "DELETE", "indexes/people")
    other_query = {"name": "mv_total", "q": "FROM people | where ms > 1 | stats count"}
    assert "lose history" in call(db, "POST", "views", other_query, expect=400)["message"]
    assert call(db, "POST", "views?force=true&dry_run=true", other_query)["destructive"]
    delete_id = call(db, "POST", "deletes", delete)["id"]
    await_true("the correction", lambda: len(call(db, "GET", "deletes/" + delete_id)["uncorrected_views"]) == 2)
    entry = call(db, "GET", "deletes/" + delete_id, None, eraser)
    [view] = entry["uncorrected_views"]
    assert (view["name"], entry["other_uncorrected_views"]) == ("mv_total", 1) and view["from"] < view["to"], entry
    assert f"mv_total: from {view['from']} to {view['to']}" in cli(db, "deletes", delete_id)


if __name__ == "__main__":
    run([check_routes, check_command_line, check_words_remain_searches, check_query_language, check_rights,
         check_dashboards_and_alerts, check_deletes], keys=True, settings={"http.cors_origins": ["http://page.test"]})
