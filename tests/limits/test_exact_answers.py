"""An answer is exact or says that it is an estimate, from files and from servers alike."""
import http.client
import json
import random
import statistics
import subprocess
import time
from datetime import datetime, timezone

import pytest

from testbed import server_environment

COUNT = 12_000
WIDE = 15295287788888597036


def iso(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc).isoformat().replace("+00:00", "Z")


def lynxdb(binary, home, *words, server=None):
    environment = {**server_environment(), "HOME": str(home)}
    if server:
        environment["LYNXDB_SERVER"] = "http://%s:%d" % server.address()
    done = subprocess.run([binary, "query", "--no-stats", *words], env=environment, cwd=home, text=True,
                          capture_output=True, stdin=subprocess.DEVNULL, timeout=120)
    assert done.returncode == 0, done.stderr
    return done


def write_log(path, events):
    path.write_text("".join(json.dumps(event) + "\n" for event in events))
    return str(path)


def ask(db, path, body=None, headers=None):
    """(body, headers) of a request that must succeed."""
    connection = http.client.HTTPConnection(*db.address(), timeout=60)
    try:
        connection.request("POST" if body else "GET", path, body and json.dumps(body),
                           {"Content-Type": "application/json", **(headers or {})})
        response = connection.getresponse()
        text = response.read().decode()
        assert response.status == 200, text
        return text, response.headers
    finally:
        connection.close()


@pytest.fixture
def events():
    generator, start = random.Random(1), int(time.time()) - COUNT - 60
    return [{"_time": iso(start + n), "session": "a", "user": f"u{n:05}", "ms": generator.random() * 1000}
            for n in range(COUNT)]


def test_no_command_cuts_its_result(db, binary, events, tmp_path):
    log = write_log(tmp_path / "app.log", events)
    table = "session,member\n" + "".join(f"a,m{n}\n" for n in range(150))
    (tmp_path / "groups.csv").write_text(table)
    assert db.request("PUT", "/api/v1/lookups/groups", table, {"Content-Type": "text/csv"})[0] < 300
    db.post("/api/v1/ingest", events[:COUNT // 2])
    db.post("/api/v1/cluster/flush", {})
    db.post("/api/v1/ingest", events[COUNT // 2:])
    times = [event["ms"] for event in events]
    for text, right in [
            ("transaction session | eval n=eventcount", COUNT),
            ("lookup groups session OUTPUT member | stats count(member) AS n", 150 * COUNT),
            ("stats values(user) AS v | eval n=mvcount(v)", COUNT),
            ("stats list(user) AS v | eval n=mvcount(v)", COUNT),
            ("table session, user | mvcombine user | eval n=mvcount(user)", COUNT),
            ("stats median(ms) AS n", statistics.median(times)),
            ("stats exactperc90(ms) AS n", statistics.quantiles(times, n=10, method="inclusive")[-1]),
            ("eventstats median(ms) AS n | head 1", statistics.median(times))]:
        query = f"* | {text} | table n"
        expected = [{"n": pytest.approx(right, rel=1e-12)}]
        assert db.query(query) == expected, text
        assert [json.loads(lynxdb(binary, tmp_path, "-f", log, query).stdout)] == expected, text


def test_every_format_says_what_is_an_estimate(server, binary, events, tmp_path):
    server.post("/api/v1/ingest", events)
    for aggregate, is_estimate in ("p95(ms)", True), ("median(ms)", False):
        query = f"* | stats {aggregate}"
        for form in "csv", "tsv", "ndjson":
            _, headers = ask(server, "/api/v1/query", {"q": query, "format": form})
            assert ("estimates" in headers.get("X-Hint", "")) == is_estimate, form
        assert ("estimates" in lynxdb(binary, tmp_path, "-F", "csv", query, server=server).stderr) == is_estimate
        stream, _ = ask(server, "/api/v1/query/stream", {"q": query})
        assert ("estimates" in json.loads(stream.splitlines()[-1])["__meta"]) == is_estimate
    for metric, is_estimate in ("percentiles", True), ("avg", False):
        _, headers = ask(server, "/_search", {"size": 0, "aggs": {"a": {metric: {"field": "ms"}}}})
        assert ("estimates" in headers.get("Warning", "")) == is_estimate


def test_elasticsearch_finds_members_and_fields_of_old_events(server, events):
    old = [{"_time": events[0]["_time"], "owner": {f"m{n}": n}} for n in range(70)]
    newer = [{**event, "msg": "no owner"} for event in events[1:]]
    server.post("/api/v1/ingest", old + newer + [{"owner": {"id": 7}}])
    assert json.loads(ask(server, "/_count?q=_exists_:owner")[0])["count"] == 71
    text, headers = ask(server, "/_field_caps?fields=owner.*")
    assert len(json.loads(text)["fields"]) == 71 and "Warning" not in headers


def test_wide_integers_compare_by_their_digits(server, binary, tmp_path):
    numbers = [5, 2**63 - 1, 2**63, 2**63 + 1, -2**63, -2**63 - 1, -2**63 - 2, WIDE, WIDE + 1, WIDE + 2, 10**30 + 1]
    events = [{"seq": n, "other": WIDE + 1} for n in numbers] + [{"seq": "text"}]
    log = write_log(tmp_path / "app.log", events)
    # One segment each, so that every bound meets the statistics of a column.
    for event in events:
        server.post("/api/v1/ingest", [event])
        server.post("/api/v1/cluster/flush", {})
    signs = {"<": int.__lt__, "<=": int.__le__, ">": int.__gt__, ">=": int.__ge__, "=": int.__eq__}
    cases = [(form.format(f"seq{sign}{bound}"), sum(holds(n, bound) for n in numbers))
             for sign, holds in signs.items() for bound in (WIDE + 1, 2**63, -2**63, -2**63 - 1)
             for form in ("{}", "* | where {}", '* | where searchmatch("{}")')]
    cases += [(f"* | where seq BETWEEN {WIDE + 1} AND {WIDE + 1}", 1), (f"* | where seq IN ({WIDE}, 5)", 2),
              (f"* | where seq IN ({-2**63 - 1}, 5)", 2),
              (f"* | where tonumber(seq) > {WIDE + 1}", 2), ("* | where seq > other", 2)]
    for text, right in cases:
        assert server.count(text) == right, text
    searches = " ".join(f"[search {text} | stats count]" for text, _ in cases[:60:2])
    rows = lynxdb(binary, tmp_path, "-f", log, "| multisearch " + searches).stdout.splitlines()
    assert [json.loads(row)["count"] for row in rows] == [right for _, right in cases[:60:2]]


def test_a_zone_gives_the_same_output_from_a_file_and_a_server(server, binary, events, tmp_path):
    log = write_log(tmp_path / "app.log", events[:3])
    server.post("/api/v1/ingest", events[:3])
    for form in "csv", "ndjson":
        words = "--tz", "Asia/Tokyo", "-F", form, "* | transaction session | table _time, latest_time"
        from_file = lynxdb(binary, tmp_path, "-f", log, *words).stdout
        assert from_file.count("+09:00") == 2
        assert lynxdb(binary, tmp_path, *words, server=server).stdout == from_file


def test_earliest_replaces_the_range_in_splunks_dialect(server, binary, tmp_path):
    events = [{"_time": iso(time.time() - hours * 3600 - 60)} for hours in range(5)]
    log = write_log(tmp_path / "app.log", events)
    server.post("/api/v1/ingest", events)
    query = "earliest=-3h | stats count"
    for dialect, right in ("splunk", 3), ("lynxdb", 1):
        words = "--dialect", dialect, "--since", "1h", query
        assert json.loads(lynxdb(binary, tmp_path, "-f", log, *words).stdout) == {"count": right}
        assert json.loads(lynxdb(binary, tmp_path, *words, server=server).stdout) == {"count": right}
    request = {"q": query, "dialect": "splunk", "from": "-1h", "format": "ndjson"}
    assert json.loads(ask(server, "/api/v1/query", request, {"X-Keep-Range": "true"})[0]) == {"count": 1}
    status, body = server.request("POST", "/api/v1/query", {**request, "q": query + " | append [search *]"})
    assert status == 400 and b"outside the time range" in body


@pytest.mark.deployment(keys=True)
def test_lists_of_fields_are_complete_and_name_only_what_the_caller_sees(db):
    now = int(time.time())

    def names(headers=None):
        listed = json.loads(db.request("GET", "/api/v1/fields?top=0&prefix=x_", None, headers)[1])["data"]["fields"]
        capabilities = json.loads(db.request("GET", "/_field_caps?fields=x_*", None, headers)[1])["fields"]
        assert sorted(field["name"] for field in listed) == sorted(capabilities)
        return {name: next(iter(types)) for name, types in capabilities.items()}

    def key_of(role, **members):
        document = {"role": role, "can": ["read"], **members}
        assert db.request("PUT", f"/api/v1/definitions/role/{role}", document)[0] < 300
        return {"Authorization": "Bearer " + db.create_key(name=role, roles=[role])}

    old = [{"team": "a", "x_int": 1, "x_mixed": 1, "x_digits": "42"},
           {"team": "a", "x_mixed": 2.5, "x_object": {"member": True}},
           {"team": "b", "x_of_b": "text"}]
    db.post("/api/v1/ingest", [{"_time": iso(now - 600), **event} for event in old])
    db.post("/api/v1/ingest", [{"_time": iso(now - 60), "team": "a", "n": n} for n in range(10_500)])
    db.post("/api/v1/cluster/flush", None)
    late = [f"x_late{n}" for n in range(4)]
    db.post("/api/v1/ingest", [{"_time": iso(now - 600), "host": name, "team": "a", name: 1} for name in late])
    of_a = {"x_int": "long", "x_mixed": "double", "x_object.member": "boolean", "x_digits": "keyword",
            **dict.fromkeys(late, "long")}
    assert names() == {**of_a, "x_of_b": "keyword"}
    assert names(key_of("rows", where="team=a")) == names(key_of("fields", hide=["x_of_b"])) == of_a
    assert json.loads(db.request("GET", "/_count?q=_exists_:x_object")[1])["count"] == 1
    db.post("/api/v1/deletes", {"index": "main", "filter": "team=b"})
    assert names() == of_a
