"""Lookups on one and three nodes: the language, who may read and write, and every path that must not write."""

import contextlib
import functools
import gzip
import http.client
import json
import subprocess
import tempfile
import time
from pathlib import Path
from urllib.parse import quote

from language_checks import CHECKS, USERS, VISITS
from lookup_support import Servers, geo_database

from backup_support import cli, environment  # lookup_support has put these on the path.
from deployment import await_true, run
from follower import server_events

BROWSER = {"Origin": "https://logs.example.com", "Sec-Fetch-Site": "same-origin"}


def on_servers(check):
    @functools.wraps(check)
    def wrapped(db):
        check(Servers(db))
    return wrapped


def define(place, kind, document):
    return place.request("PUT", f"/definitions/{kind}/{document[kind]}", document)


def other_nodes_join_and_caches_stay_fresh(place):
    source = place.load([{"host": f"web-{n}", "user": "amy"} for n in range(64)]).removesuffix(" | sort _time")
    query = f"{source} | lookup teams user | stats count by team"
    for team in ("red", "blue"):
        place.put("teams", f"user,team\namy,{team}\n")
        for _ in range(3):
            answer = json.loads(place.request("POST", "/query", {"q": query})[1])
            assert answer["data"]["rows"] == [[team, 64]], answer
            # They send groups, so they have done the lookup themselves.
            nodes = answer["meta"]["stats"].get("nodes", [])
            assert len(nodes) != 1 and all(node["rows_received"] == 0 for node in nodes), nodes
            assert f'[["{team}",64]]' in place.request("POST", "/query/batch", {"queries": [{"q": query}]})[1]


def an_index_stands_in_for_a_table(place):
    index = place.load([{"user": "amy", "desk": 1}, {"user": "amy", "desk": 2}]).split()[1]
    body = {"q": f'| makeresults | eval user="amy" | lookup {index} user | table desk', "from": "-1m"}
    answer = json.loads(place.request("POST", "/query", body)[1])
    assert answer["data"]["rows"] == [[[2, 1]]], answer


def only_a_posted_query_writes(place):
    events = place.load(VISITS)
    assert define(place, "macro", {"macro": "keep", "definition": "outputlookup forbidden"})[0] == 200
    assert place.request("POST", "/queries", {"name": "keeper", "q": f"{events} | collect index=forbidden"})[0] == 201
    direct = f"{events} | outputlookup forbidden"
    for query in (direct, f"{events} | `keep`", "| savedsearch keeper", f"$a = {direct}; FROM $a",
                  f"{events} | search [{direct} | fields user]"):
        def refused(method, path, body=None, headers=None, words="writes data"):
            answer = place.request(method, path, body, headers)[1]
            assert words in answer, (query, path, answer)

        refused("GET", f"/query?q={quote(query)}", words="runs only with")
        refused("GET", f"/query/explain?analyze=true&q={quote(query)}")
        refused("POST", "/query/batch", {"queries": [{"q": query}]})
        refused("POST", "/query", {"q": query}, {"X-Allow-Writes": "false"}, "runs only with")
        refused("POST", "/query", {"q": query}, BROWSER, "CONFIRM_WRITE")
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": "query", "arguments": {"query": query}}}
        assert b"writes data" in place.db.request("POST", "/mcp", call)[1], query
        assert place.request("GET", f"/tail?q={quote(query)}")[0] == 422
        for path in ("histogram", "fields", "query/explain"):
            place.request("GET", f"/{path}?from=2026-01-15&q={quote(query)}")
        assert define(place, "alerts", {"alerts": "w", "rules": [{"alert": "w", "expr": query}]})[0] == 400
    assert define(place, "dashboard", {"dashboard": "w", "panels": [{"query": direct}]})[0] == 400
    # A macro can change after the dashboard is saved, so its panel is refused when it runs.
    assert define(place, "dashboard", {"dashboard": "w", "panels": [{"query": f"{events} | `keep`"}]})[0] == 200
    shown = subprocess.run([place.db.binary, "dashboards", "show", "w"], env=environment(place.db), capture_output=True,
                           text=True, timeout=120)
    assert "writes data" in shown.stdout + shown.stderr, shown
    assert "runs only with" in cli(place.db, "count", direct, code=4)[1]
    place.refuses("| inputlookup forbidden", "no lookup table")
    assert place.values("FROM forbidden | stats count") == [[0]]
    # Neither a page limit nor a job's previews change what is written.
    assert place.request("POST", "/query", {"q": f"{events} | `keep`", "limit": 1},
                         {**BROWSER, "X-Allow-Writes": "true"})[0] == 200
    assert place.values("| inputlookup forbidden | stats count") == [[4]]
    job = json.loads(place.request("POST", "/queries/keeper/run", {"wait": 0})[1])["data"]["job_id"]
    await_true("the job", lambda: '"complete"' in place.request("GET", f"/query/jobs/{job}")[1])
    assert place.values("FROM forbidden | stats count") == [[4]]


def keys_see_their_own_tables(root):
    db = root.db
    red, red2, blue = (Servers(db, db.create_key(name=name, indexes=[name[:3] + "*"]))
                       for name in ("red", "red2", "blue"))
    reader = Servers(db, db.create_key(name="reader", scope="query"))
    secret = root.load(VISITS).split()[1]
    root.rows(f"FROM {secret} | table user | outputlookup people")
    for query in ("| inputlookup people", f"| inputlookup {secret}", f"FROM red | lookup {secret} user"):
        red.refuses(query, "no lookup table")
    assert "people" not in red.run("| inputlookup peopl").messages and red.tables("?all=true") == []
    assert [red.request(method, "/lookups/people" + more)[0]
            for method in ("GET", "DELETE") for more in ("", "?audience=")] == [404, 403] * 2
    red.rows('| makeresults | eval user="mine" | table user | outputlookup append=t people')
    assert red2.values("| inputlookup people") == [["mine"]] and len(root.rows("| inputlookup people")) == 4
    blue.refuses("| inputlookup people", "no lookup table")
    (audience,) = [table["audience"] for table in root.tables("?all=true") if "audience" in table]
    assert root.request("GET", f"/lookups/people?audience={quote(audience)}") == (200, "user\nmine\n")

    root.put("countries", "code\nNO\n", "?shared=true")
    assert blue.values("| inputlookup countries") == [["NO"]]
    assert [table["name"] for table in blue.tables()] == ["countries"]
    root.refuses(f"FROM {secret} | outputlookup countries", "restricted keys read")
    assert blue.request("DELETE", "/lookups/countries")[0] == 403
    assert blue.request("PUT", "/lookups/x?shared=true", "a\n")[0] == 403

    assert len(reader.rows("| inputlookup people")) == 4
    for query in ("| makeresults | outputlookup people", "| makeresults | collect index=a"):
        reader.refuses(query, "403", "scope full")
    assert reader.request("PUT", "/lookups/people", "a\n")[0] == reader.request("DELETE", "/lookups/people")[0] == 403
    red.refuses("| makeresults | collect index=blue", "may not write to the index")
    for index in ("_audit", "_alerts", "_usage"):
        root.refuses(f"| makeresults | collect index={index}", "403")
    red.rows("| makeresults count=2 | collect index=red")
    audited = "FROM _audit | search key=red (action=lookup OR action=collect) | sort action | table action, rows"
    expected = [["collect", 2], ["lookup", 1]]
    await_true("the audit records", lambda: [[action, int(rows)] for action, rows in root.values(audited)] == expected)


def collect_stores_rows_once(place):
    events = place.load(VISITS)
    query = f'{events} | stats count by user | collect index=summary source=daily marker="report=visits"'
    for _ in range(3):
        assert len(place.rows(query, headers={"Idempotency-Key": "day-1"})) == 3
    assert place.values("FROM summary | search visits user=* | sort user | table user, count, report, source") == [
        ["amy", 2, "visits", "daily"], ["bob", 1, "visits", "daily"]]
    assert place.values("FROM summary | stats count, dc(_id)") == [[3, 3]]
    originals = place.rows(f"{events} | eval extra=1 | collect index=copies | table _time, _raw, host, extra")
    assert place.rows("FROM copies | sort _time | table _time, _raw, host, extra") == originals
    place.refuses(f"{events} | collect index=unwanted | append [inputlookup absent]", "absent")
    assert place.values("FROM unwanted | stats count") == [[0]]


def tails_and_rules_follow_the_table(place):
    def send(user):
        place.db.post("/api/v1/ingest?index=logins", {"user": user})

    place.put("watched", "user,why\namy,first\n")
    query = "FROM logins | lookup watched user | where isnotnull(why)"
    group = {"alerts": "watch", "interval": "1s", "query_offset": "0s",
             "rules": [{"alert": "Watched", "expr": query + " | stats count by why"}]}
    status, answer = define(place, "alerts", group)
    assert status == 200, answer
    with contextlib.closing(http.client.HTTPConnection(*place.db.address(), timeout=120)) as connection:
        connection.request("GET", "/api/v1/tail?q=" + quote(query + " | table why"), headers=place.db.headers)
        rows = (json.loads(event["data"]) for event in server_events(connection.getresponse())
                if "why" in event.get("data", ""))
        send("amy")
        assert next(rows) == {"why": "first"}
        place.put("watched", "user,why\nbob,second\n")
        send("bob")
        assert next(rows) == {"why": "second"}
    await_true("the alert", lambda: '"why":"second"' in place.request("GET", "/alerts")[1] or time.sleep(0.2))
    place.request("DELETE", "/definitions/alerts/watch")


def manages_tables(place):
    db = place.db

    def lookups(*words, code=0):
        done = subprocess.run([db.binary, "lookups", *words], cwd=db.directory, env=environment(db),
                              stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=120)
        assert done.returncode == code, done
        return done.stdout + done.stderr

    Path(db.directory, "staff.csv.gz").write_bytes(gzip.compress(USERS.replace(",", ";").encode("utf-16")))
    assert "Would store 4 rows" in lookups("put", "staff.csv.gz", "--dry-run") and '"staff"' not in lookups("list")
    assert "Stored 4 rows in 'staff'" in lookups("put", "staff.csv.gz")
    assert lookups("get", "staff") == USERS and '"columns":["user","team","floor"]' in lookups("list")
    assert "needs confirmation" in lookups("delete", "staff", code=1)
    assert "Deleted" in lookups("delete", "staff", "--yes")
    assert place.request("GET", "/lookups/staff")[0] == 404
    assert cli(db, "query", "| makeresults | table x | outputlookup staff")[0] == [{"x": None}]
    for body, status, words in (("a\n1,2\n", 400, "line 2"), ("", 400, "header"),
                                ("a\n" + "x\n" * 1_100_000, 413, "max_table_size")):
        answer = place.request("PUT", "/lookups/staff", gzip.compress(body.encode()), {"Content-Encoding": "gzip"})
        assert answer[0] == status and words in answer[1], answer
    place.refuses("| makeresults count=40000 | streamstats count | eval a=sha512(count) | outputlookup staff",
                  "max_table_size")
    assert place.rows("| inputlookup staff") == [{"x": None}]
    # The server's files are no tables, whatever the path.
    for name in (f"{db.directory}/staff.csv.gz", "../staff", "config.yaml"):
        assert place.run(f'| inputlookup "{name}"').failed


def downloads_can_be_made_safe_for_spreadsheets(place):
    plain, safe = "a,b\n=1+1,-5\n", "a,b\n'=1+1,-5\n"
    place.put("formulas", plain)
    query = {"q": "| inputlookup formulas", "format": "csv"}
    assert place.request("GET", "/lookups/formulas") == place.request("POST", "/query", query) == (200, plain)
    assert place.request("GET", "/lookups/formulas?escape_formulas=true") == (200, safe)
    assert place.request("POST", "/query", {**query, "escape_formulas": True}) == (200, safe)
    assert place.request("POST", "/query", {"q": "*", "escape_formulas": True})[0] == 400
    done = subprocess.run([place.db.binary, "lookups", "get", "formulas", "--escape-formulas"],
                          env=environment(place.db), capture_output=True, text=True, timeout=120)
    assert done.stdout == safe, done
    assert place.request("DELETE", "/lookups/formulas")[0] == 200


def conditions_guard_an_upload_and_a_delete(place):
    def put(value, headers):
        return place.request("PUT", "/lookups/guarded", f"v\n{value}\n", headers)[0]

    assert put("none", {"If-Match": "*"}) == 412
    assert put("first", {"If-None-Match": "*"}) == 200
    assert put("second", {"If-None-Match": "*"}) == 412
    seen = next({"If-Match": f'"{table["revision"]}"'} for table in place.tables() if table["name"] == "guarded")
    assert put("third", seen) == 200
    assert put("fourth", seen) == 412
    assert place.request("DELETE", "/lookups/guarded", None, seen)[0] == 412
    assert place.values("| inputlookup guarded") == [["third"]]
    revision = place.put("guarded", "v\nfifth\n")["after"]["revision"]
    current = {"If-Match": f'"{revision}"'}
    assert place.request("DELETE", "/lookups/guarded", None, current)[0] == 200


def keeps_its_limits(place):
    place.put("keys", "k,v\n" + "".join(f"key-{n},value-{n}\n" for n in range(60_000)))
    query = '| makeresults | eval k="key-5" | lookup keys k | table v'
    assert place.values(query) == [["value-5"]]
    place.db.reload({"query.max_query_memory_bytes": "2mb", "lookups.max_total_size": "1mb"})
    place.refuses(query, "memory limit")
    assert place.values("| inputlookup keys | stats count") == [[60_000]]
    assert "max_total_size" in place.request("PUT", "/lookups/more", "a\n1\n")[1]


with tempfile.NamedTemporaryFile(suffix=".mmdb") as geo:
    Path(geo.name).write_bytes(geo_database())
    run([on_servers(check) for check in CHECKS + [
        other_nodes_join_and_caches_stay_fresh, an_index_stands_in_for_a_table, only_a_posted_query_writes,
        keys_see_their_own_tables, collect_stores_rows_once, tails_and_rules_follow_the_table,
        manages_tables, downloads_can_be_made_safe_for_spreadsheets, conditions_guard_an_upload_and_a_delete,
        keeps_its_limits]],
        settings={"retention": "0", "geoip.city_file": geo.name, "lookups.max_table_size": "2mb"}, keys=True)
