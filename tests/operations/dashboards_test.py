"""Dashboards, batches and variables, through the API and the command line, on one server and on three nodes."""

import gzip
import json
import random
import subprocess
import sys
import threading
import time
from collections import Counter
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster")]
from deployment import run  # noqa: E402

SHOP = """# Owned by payments
dashboard: shop
since: 6h
filters: [service]
variables:
  slow: 500
panels:
  # The first figure
  - title: Slow requests
    query: FROM shop | where ms > $slow | stats count
    width: 3
  - title: By service
    query: FROM shop | stats count by service
  - title: Traffic
    query: FROM shop | timechart count
  - title: Notes
    text: Call ops
"""
SERVICES = ["api", "API", 'a"b | head 0', "c\\d*", "zoë", 7, None]
random.seed(56)
EVENTS = [{"_time": int(time.time()) - 60 - n * 10, "service": random.choice(SERVICES), "ms": random.randrange(1000)}
          for n in range(500)]
LINES = "".join(json.dumps(event) + "\n" for event in EVENTS)


def lynxdb(db, *words, code=0, stdin=None):
    environment = {**db.environment, "LYNXDB_SERVER": "http://%s:%d" % db.address(),
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    source = {"stdin": subprocess.DEVNULL} if stdin is None else {"input": stdin}
    done = subprocess.run([db.binary, *words], capture_output=True, text=True, timeout=120, env=environment,
                          cwd=db.directory, **source)
    assert done.returncode == code, (words, done)
    return done.stdout if code == 0 else done.stdout + done.stderr


def call(db, method, path, body=None, headers=None, status=200):
    got, answer = db.request(method, "/api/v1/dashboards" + path, body, headers)
    assert got == status, (method, path, got, answer)
    return json.loads(answer)["data" if status == 200 else "error"]


def batch(db, queries, headers=None, **members):
    """The results, in the order of the queries."""
    body = {"queries": [{"q": query} if isinstance(query, str) else query for query in queries], **members}
    status, answer = db.request("POST", "/api/v1/query/batch", body, headers)
    assert status == 200, answer
    first, *results, last = map(json.loads, (gzip.decompress(answer) if answer[0] == 0x1F else answer).splitlines())
    assert "__batch" in first and "__meta" in last and len(results) == len(queries), answer
    return sorted(results, key=lambda result: int(result["id"]))


def figure(result):
    return result["data"]["rows"][0][0]


def names(db, headers=None):
    return [each["name"] for each in call(db, "GET", "", None, headers)["dashboards"]]


def check_builtins(db):
    assert names(db) == []
    db.post("/api/v1/ingest?index=shop", LINES)
    assert names(db) == ["ingest-volume", "usage"]
    now = time.strftime("%d/%b/%Y:%H:%M:%S +0000", time.gmtime(time.time() - 60))
    db.post("/api/v1/ingest?index=web", "".join(f'10.0.0.{n} - - [{now}] "GET /{n % 2}?{n} HTTP/1.1" {status} 10\n'
                                                for n, status in enumerate([200, 200, 404, 500])))
    pod = {"_time": int(time.time()) - 60, "k8s.namespace.name": "prod", "k8s.pod.name": "a-1", "host": "node-1",
           "k8s.container.name": "a", "message": "failed"}
    db.post("/api/v1/ingest?index=pods", "".join(json.dumps({**pod, "level": level}) + "\n"
                                                 for level in ("error", "warn", "info", "info")))
    expected = {"errors": {"Errors": 2, "Warnings": 1, "Error rate": round(100 * 2 / 508, 2)},
                "ingest-volume": {"Events": 508},
                "access-logs": {"Requests": 4, "Server errors": 25, "Clients": 4, "Data sent": 40},
                "kubernetes": {"Events": 4, "Errors": 1, "Pods": 1}, "usage": {"Events": 508}}
    assert sorted(names(db)) == sorted(expected)
    for name, figures in expected.items():
        dashboard = call(db, "GET", "/" + name)
        assert call(db, "PUT", f"/{name}?dry_run=true", dashboard["text"])["warnings"] == []
        panels = dashboard["spec"]["panels"]
        results = batch(db, [panel["query"] for panel in panels] + list(dashboard["filter_queries"].values()))
        for panel, result in zip(panels, results):
            assert result["data"].get("rows") or result["data"]["events"], (name, panel, result)
            assert panel["title"] not in figures or figure(result) == figures[panel["title"]], (name, panel, result)
            assert panel["title"] != "Top paths" or result["data"]["rows"] == [["/0", 2], ["/1", 2]], result
        assert all("data" in result for result in results), results
    call(db, "PUT", "/errors", {"dashboard": "errors"}, {"If-None-Match": "*"})
    assert not call(db, "GET", "/errors")["builtin"] and names(db).count("errors") == 1
    call(db, "DELETE", "/errors")
    assert call(db, "GET", "/errors")["builtin"]
    call(db, "DELETE", "/errors", status=404)


def check_editing(db):
    first = call(db, "PUT", "/shop", SHOP.replace("\n", "\r\n"), {"If-None-Match": "*"})
    call(db, "PUT", "/shop", SHOP, {"If-None-Match": "*"}, 412)
    assert first == call(db, "GET", "/shop")
    condition = {"If-Match": f'"{first["revision"]}"'}
    assert call(db, "PUT", "/shop", first["spec"], condition)["text"] == SHOP
    call(db, "PUT", "/shop", SHOP, condition, 412)
    call(db, "PUT", "/other", SHOP, status=400)

    awkward = ["null", "a: b", "# x", "'", '"', " x ", "a\nb", "a\n\n", "\n- x", "\t😀", "---", "[", "007",
               "a\n# b\n"]
    spec = {**first["spec"], "filters": awkward[:10], "variables": {"v": {"default": "007", "values": awkward}},
            "panels": [{"title": text, "text": text, "type": "text", "width": 1, "height": 4} for text in awkward]}
    assert call(db, "PUT", "/shop?dry_run=true", spec)["spec"] == spec

    for old, new, line, remedy in [("width: 3", "width: 13", 11, "1 to 12"), ("width", "widht", 11, "width"),
                                   ("6h", "soon", 3, "15m"), ("stats count by", "staats count by", 13, "stats"),
                                   ("$slow", "$slwo", 10, "$slow"), ("text: Call ops", "type: bar", 16, "query")]:
        error = call(db, "PUT", "/shop", SHOP.replace(old, new), status=400)
        assert error["line"] == line and remedy in error["suggestion"], error

    Path(db.directory, "shop.yaml").write_text(SHOP + "# trailing\n")
    lynxdb(db, "apply", "shop.yaml")
    assert call(db, "PUT", "/shop", SHOP, status=409)["code"] == "MANAGED_BY_APPLY"
    call(db, "DELETE", "/shop", status=409)
    saved = call(db, "PUT", "/shop?force=true", first["spec"])
    assert not saved["from_apply"] and "comments" in saved["warnings"][0]


def check_audiences(db):
    key = {"Authorization": "Bearer " + db.create_key(name="web", scope="query", indexes=["web"])}
    assert sorted(names(db, key)) == ["access-logs", "errors", "ingest-volume"]
    call(db, "GET", "/shop", None, key, 404)
    call(db, "PUT", "/shop", {"dashboard": "shop", "title": "Ours"}, key)
    assert call(db, "GET", "/shop")["spec"]["title"] == "shop"
    own, others = batch(db, ["FROM * | stats count", "FROM shop | stats count"], key)
    assert figure(own) == 4 and others["error"]["code"] == "FORBIDDEN", (own, others)


def check_filters_and_variables(db):
    counts = Counter(event["service"] for event in EVENTS)
    queries = ["FROM shop | stats count", "$all = FROM shop | stats count; FROM $all",
               "FROM shop | head 0 | append [stats count]",
               "| multisearch [FROM shop] [FROM shop | head 0] | stats count",
               "$one = FROM shop | stats count; FROM shop, $one | stats count | eval count = count - 1"]
    for chosen in [[service] for service in SERVICES] + [SERVICES[1:], []]:
        results = batch(db, queries, filters={"service": chosen})
        expected = sum(counts[service] for service in chosen or SERVICES)
        assert [figure(result) for result in results] == [expected] * len(queries), (chosen, results)
        assert db.count(results[0]["drill"]["query"]) == expected
    values = batch(db, [{"q": call(db, "GET", "/shop")["filter_queries"]["service"], "filters": {}}],
                   filters={"service": "api"})[0]["data"]["rows"]
    assert dict(values) == counts, values

    def count(query, **variables):
        return figure(db.post("/api/v1/query", {"q": query + " | stats count", "variables": variables}))

    assert count("FROM $index | search ms>$ms", index="shop", ms=900) == sum(event["ms"] > 900 for event in EVENTS)
    assert count("FROM shop | search service=$name", name=SERVICES[2]) == counts[SERVICES[2]]
    assert count("FROM shop | where service = $name", name=SERVICES[3]) == counts[SERVICES[3]]
    assert count("FROM shop | search service=$name", name="z*") == counts["zoë"]
    assert count("FROM shop | head $n", n=3) == 3
    for members in ({"variables": {"a": []}}, {"variables": 1}, {"filters": {"a": [{}]}}, {"queries": []},
                    {"queries": [{"id": "a", "q": "x"}] * 2}, {"queries": [{"q": "x"}] * 101}, {"from": "soon"}):
        assert db.request("POST", "/api/v1/query/batch", {"queries": [{"q": "x"}], **members})[0] == 400, members


def check_batches(db):
    types = {"": "events", "| stats count, avg(ms)": "stat", "| top service": "bar", "| timechart count": "line",
             "| stats count by service": "bar", "| stats count by ms": "table", "| stats count by service, ms": "table",
             "| bin _time span=1h | stats count by _time": "line"}
    *results, broken, failed = batch(db, [f"FROM shop {query}" for query in types] +
                                     ["| staats", "FROM shop | eval x = strftime(_time, \"%H\", \"Nowhere\")"],
                                     {"Accept-Encoding": "gzip"})
    assert [result["panel_type"] for result in results] == list(types.values())
    assert results[2]["drill"]["keys"] == ["service"]
    assert broken["error"]["position"] == 2 and failed["error"]["code"] == "INVALID_QUERY"

    stop = threading.Event()

    def ingest():
        while not stop.is_set():
            db.nodes[0].request("POST", "/api/v1/ingest?index=live", b'{"a":1}\n' * 20)

    writer = threading.Thread(target=ingest)
    writer.start()
    try:
        totals = set()
        while len(totals) < 5:
            *stats, chart = batch(db, ["FROM live | stats count | eval now = now()"] * 9 +
                                  ["FROM live | timechart count"])
            assert len({tuple(result["data"]["rows"][0]) for result in stats}) == 1, stats
            assert sum(row[1] for row in chart["data"]["rows"]) == figure(stats[0])
            totals.add(figure(stats[0]))
            if len(totals) == 3:
                db.post("/api/v1/cluster/flush?timeout=2m", {})
    finally:
        stop.set()
        writer.join()


def check_command_line(db):
    origins = [json.loads(line)["origin"] for line in lynxdb(db, "dashboards").splitlines()]
    assert origins == ["saved"] + ["built-in"] * 5
    Path(db.directory, "local.yaml").write_text(SHOP.replace("FROM shop", "FROM main"))
    Path(db.directory, "shop.log").write_text(LINES)
    flags = ["--format", "json", "--var", "slow=100", "--filter", "service=api", "--filter", "service=7"]
    expected = sum(event["ms"] > 100 and event["service"] in ("api", 7) for event in EVENTS)
    for words, stdin in [(["shop"], None), (["local.yaml", "shop.log"], None), (["local.yaml"], LINES)]:
        panels = list(map(json.loads, lynxdb(db, "dashboards", "show", *words, *flags, stdin=stdin).splitlines()))
        assert [panel["type"] for panel in panels] == ["stat", "bar", "line", "text"] and figure(panels[0]) == expected
    text = lynxdb(db, "dashboards", "show", "shop")
    assert f"Slow requests\n  {sum(event['ms'] > 500 for event in EVENTS)}\n" in text and "█" in text, text
    assert "Events\n  500\n" in lynxdb(db, "dashboards", "show", "ingest-volume", "shop.log")
    Path(db.directory, "typo.yaml").write_text(
        "dashboard: typo\nvariables: {slow: 5}\npanels: [query: ms>$slwo, query: 'service=\"$slow\"']\n")
    for files in ([], ["shop.log"]):
        text = lynxdb(db, "dashboards", "show", "typo.yaml", *files)
        assert "no variable is named 'slwo'" in text and "write $slow without them" in text, text
    for stdin in ("", LINES):
        done = subprocess.run([db.binary, "dashboards", "show", "local.yaml"], input=stdin, cwd=db.directory,
                              env=db.environment, capture_output=True, text=True, timeout=120, check=True)
        assert ("the input has no events" in done.stderr) == (stdin == ""), done
    assert "its variables: slow" in lynxdb(db, "dashboards", "show", "shop", "--var", "fast=1", code=2)
    assert json.loads(lynxdb(db, "cache", "stats"))["capacity_bytes"] == 128 << 20
    assert "removed_bytes" in lynxdb(db, "cache", "clear")
    assert json.loads(lynxdb(db, "query", "--no-cache", "FROM shop | stats count"))["count"] == len(EVENTS)


run([check_builtins, check_editing, check_audiences, check_filters_and_variables, check_batches, check_command_line],
    keys=True)
