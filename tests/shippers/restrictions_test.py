"""A bound key learns no field name, value, source or index of other events, on any route that reads.

It cannot write such events either, however late in a request they come.
"""

import json
from urllib.parse import urlencode

from deployment import await_true, run
from payloads import ndjson

# Every foreign name and value contains this, and no request does.
SECRET = b"ecret"
OWN_EVENTS = 12
PIPELINES = [
    "", "| stats count by nothing", "| search secrt_pay=1", "| where pay>0", "| sort secrt_pay", "| table *",
    "| fields s*, msg", "| fields - msg", "| fillnull", "| fillnull value=x | table *",
    "| table * | stats count by nothing", "| dedup host | table *", "| sort n | head 3 | table *", "| tail 2",
    "| transaction host", "| patterns", "| top host", "| timechart count by msg", "| search nowhere",
    "| search app_name=shop", "| search hello | context", "| join n [FROM *] | table *",
    "| append [FROM * | table *]", "| eventstats count | table *", "| stats values(_source), values(_index)",
]


def send_mixed(db, foreign):
    """Own and foreign events alternate in one request, so they share batches on every node."""
    events = []
    for n in range(OWN_EVENTS):
        events.append({"index": "web", "source": "a", "host": f"h{n}", "event": {"msg": "hello", "n": n}})
        events.append({**foreign, "host": f"h{n}",
                       "event": {"msg": "hello secret", "n": n, "secret_pay": 1, "secret": {"pay": 2},
                                 "app_name": "shop/secret"}})
    db.post("/api/v1/ingest", "\n".join(map(json.dumps, events)))


class Reader:
    def __init__(self, db, **bounds):
        self.db = db
        self.sees_all_indexes = "indexes" not in bounds
        token = db.create_key(name="-".join(bounds), scope="query", **bounds)
        self.headers = {"Authorization": f"Bearer {token}"}

    def read(self, path, body=None, status=200, **parameters):
        target = path + ("?" + urlencode(parameters) if parameters else "")
        got, answer = self.db.request("GET" if body is None else "POST", target, body, self.headers)
        assert got == status and SECRET not in answer, (target, body, got, answer[:2000])
        assert self.sees_all_indexes or b"staff" not in answer, (target, body, answer[:2000])
        return answer

    def data(self, *arguments, **parameters):
        return json.loads(self.read(*arguments, **parameters))["data"]

    def run_queries(self):
        for q in ["FROM * " + pipeline for pipeline in PIPELINES] + ["FROM webb | where pay=1", "FROM s* | top pay"]:
            self.read("/api/v1/query", {"q": q})
            self.read("/api/v1/query", {"q": q, "format": "csv"})
        for q in "FROM * | table *", "FROM * | where pay=1":
            self.read("/api/v1/query/stream", {"q": q})
            self.read("/api/v1/query/explain", q=q, analyze="true")
            self.read("/api/v1/histogram", q=q, by="msg")
            self.read("/api/v1/fields", q=q)
            job = self.data("/api/v1/query", {"q": q, "wait": 0}, 202)["id"]
            await_true("the job", lambda: self.data(f"/api/v1/query/jobs/{job}")["status"] == "complete")
            self.read(f"/api/v1/query/jobs/{job}/stream")
            saved = self.data("/api/v1/queries", {"name": job, "q": q}, 201)["id"]
            self.read(f"/api/v1/queries/{saved}/run", {})
        assert b"hello" in self.read("/api/v1/tail", q="FROM * | table * | head 3")

    def read_other_routes(self):
        for path in "fields", "fields/msg/values", "sources", "indexes", "queries", "query/jobs", "query/slow", \
                "query/running":
            self.read("/api/v1/" + path)
        for path in "/_search", "/_count", "/_mapping", "/_field_caps?fields=*", "/_cat/indices", "/_resolve/index/*":
            self.read(path)
        self.read("/_msearch", '{}\n{"aggs":{"a":{"terms":{"field":"msg"}}}}\n')
        for path in "stats", "status", "cluster/rates":
            self.read("/api/v1/" + path, status=403)
        for search, status in ("NOT secret", 200), ("secret", 404):
            event = self.db.query(f"FROM * | search {search} | head 1")[0]
            self.read("/api/v1/events/" + event["_id"], status=status)

    def check(self, events):
        answer = json.loads(self.read("/api/v1/query", {"q": "FROM *"}))
        assert len(answer["data"]["events"]) == events, answer
        # With shared segments, the work that a query did would tell of the other sources' events.
        assert answer["meta"]["scanned"] == (0 if self.sees_all_indexes else events), answer
        steps = self.data("/api/v1/query/explain", q="FROM * | stats count", analyze="true")["execution"]["steps"]
        assert bool(steps) != self.sees_all_indexes, steps
        self.run_queries()
        self.read_other_routes()


def check_bound_keys(db):
    by_index, by_source = Reader(db, indexes=["web*"]), Reader(db, sources=["a"])
    db.post("/api/v1/queries", {"name": "secret", "q": "secret"})
    db.post("/api/v1/query", {"q": "secret", "wait": 0})
    send_mixed(db, {"index": "staff", "source": "secret"})
    by_index.check(OWN_EVENTS)
    answers = [by_index.read("/api/v1/query", {"q": "FROM web | where mesg=1"}) for _ in db.nodes]
    assert any(b"did you mean 'msg'" in answer for answer in answers), answers
    send_mixed(db, {"index": "web", "source": "secret"})
    by_source.check(2 * OWN_EVENTS)
    db.restart({"storage.flush_idle_timeout": "1s"})
    db.await_flushed()
    by_source.check(2 * OWN_EVENTS)
    assert [source["storage_bytes"] for source in by_source.data("/api/v1/sources")["sources"]] == [0]


def check_a_forbidden_event_at_the_end(db):
    """Nothing is stored, or the error says that earlier parts are."""
    token = db.create_key(name="late", scope="ingest", indexes=["late-*"], sources=["own"])
    headers = {"Authorization": f"Bearer {token}"}
    # Parts are limited by rows times fields, so many field names make a small body large.
    for number, (path, count, forbidden, is_partial) in enumerate([
            ("/api/v1/ingest", 10, {"index": "forbidden"}, False),
            ("/api/v1/ingest", 3000, {"index": "forbidden"}, True),
            ("/api/v1/ingest", 3000, {"source": "forbidden"}, True),
            ("/services/collector/event", 10, {"index": "forbidden"}, False),
            ("/services/collector/event", 3000, {"index": "forbidden"}, True),
            ("/services/collector/event", 3000, {"source": "forbidden"}, True)]):
        index = f"late-{number}"
        events = [{"index": index, "source": "own", "host": "h", "event": {"n": n, f"field_{n % 1000}": 1}}
                  for n in range(count)]
        events[-1].update(forbidden)
        status, answer = db.request("POST", path, ndjson(events), headers)
        stored = sorted(row["n"] for row in db.query(f"FROM {index}* | table n"))
        case = (path, count, forbidden, status, answer, len(stored))
        assert status == 403 and b"forbidden" in answer, case
        assert (b"earlier parts of this large request are stored" in answer) == bool(stored) == is_partial, case
        assert len(stored) < count and stored == list(range(len(stored))), case

    # A bulk request names its sources in its actions, so they are checked before the first part.
    lines = [line for n in range(3000) for line in ({"create": {"_index": "own"}}, {f"field_{n % 1000}": 1})]
    lines[-2] = {"create": {"_index": "forbidden"}}
    status, answer = db.request("POST", "/_bulk", ndjson(lines), {**headers, "X-Index": "late-bulk"})
    assert status == 403 and b"'forbidden'" in answer and db.count("FROM late-bulk*") == 0, (status, answer[:400])
    assert db.count('FROM * | where _index="forbidden" OR _source="forbidden"') == 0


run([check_bound_keys, check_a_forbidden_event_at_the_end], keys=True,
    settings={"query.slow_query_threshold_ms": 1})
