"""A cached answer equals the uncached one and the oracle's, whatever happened to the data in between.

    cache_test.py LYNXDB ORACLE_CACHE_CASES single|cluster [SEED [QUERIES]]
"""

import json
import signal
import subprocess
import sys
import time
from datetime import datetime, timezone
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster")]
from cluster import await_true  # noqa: E402
from deployment import Deployment  # noqa: E402

BINARY, ORACLE, KIND, *REST = sys.argv[1:]
SEED = int(REST[0]) if REST else 1
QUERY_COUNT = int(REST[1]) if REST[1:] else 30
EVENT_COUNT = 600
# From 65,536 events on, a cluster spreads a scan over its nodes.
FILLER_COUNT = 72_000
SETTINGS = {"retention": "0", "storage.compaction_interval": "1s", "storage.deletion_grace": "0s",
            "storage.partition_by": "hourly"}


def oracle(mode, count, stdin=""):
    return subprocess.run([ORACLE, mode, str(SEED), str(count)], input=stdin.encode(), stdout=subprocess.PIPE,
                          check=True).stdout.decode().split("\n")[:-1]


def seconds_of(line):
    return datetime.strptime(json.loads(line)["_time"][:19], "%Y-%m-%dT%H:%M:%S").replace(
        tzinfo=timezone.utc).timestamp()


EVENTS = oracle("events", EVENT_COUNT)
TIMES = [seconds_of(line) for line in EVENTS]
QUERIES = oracle("queries", QUERY_COUNT)
# The retention will end here. It moves with the clock, so the half hour after it stays empty.
BORDER = sorted(TIMES)[EVENT_COUNT // 4]


class History:
    def __init__(self, db):
        self.db = db
        self.visible = []
        self.unsent = [n for n in range(EVENT_COUNT) if not BORDER - 60 <= TIMES[n] < BORDER + 1800]

    def send(self, positions, flush=True):
        self.db.post("/api/v1/ingest?source=test.log", "\n".join(EVENTS[n] for n in positions))
        self.unsent = [n for n in self.unsent if n not in positions]
        self.visible += positions
        if flush:
            self.flush()

    def flush(self):
        self.db.post("/api/v1/cluster/flush?timeout=2m", {})

    def cache_stats(self):
        return [json.loads(node.request("GET", "/api/v1/cache/stats")[1])["data"] for node in self.db.nodes]

    def compactions(self):
        return sum(node.log_text().count("segments of main into one") for node in self.db.nodes)

    def stats(self, query, **members):
        status, body = self.db.nodes[0].request("POST", "/api/v1/query", json.dumps({"q": query, **members}))
        assert status == 200, body
        return json.loads(body)["meta"]["stats"]

    def rows(self, query, headers, **members):
        status, body = self.db.nodes[0].request("POST", "/api/v1/query/stream", json.dumps({"q": query, **members}),
                                                headers)
        *rows, last = body.decode().split("\n")[:-1]
        assert status == 200 and "__meta" in json.loads(last), (query, body[-500:])
        return rows

    def check(self, phase, headers=None, bounds=None):
        """Runs each query until its results are cached. Returns the hits of each node."""
        before = self.cache_stats()
        members = {"from": int(bounds[0]), "to": int(bounds[1])} if bounds else {}
        visible = [n for n in self.visible if not bounds or bounds[0] <= TIMES[n] < bounds[1]]
        answers = [" ".join(map(str, [time.time_ns(), *sorted(visible)]))]
        for query in QUERIES:
            uncached = self.rows(query, headers, cache=False, **members)
            for run in range(3):
                assert self.rows(query, headers, **members) == uncached, (phase, run, query)
            # The oracle knows no time range, from which timechart takes its span.
            if not bounds or "timechart" not in query:
                answers += [query, *uncached, ""]
        wrong = oracle("check", EVENT_COUNT, "\n".join(answers) + "\n")
        assert not wrong, f"{phase}, seed {SEED}:\n" + "\n".join(wrong)
        hits = [after["hits"] - earlier["hits"] for earlier, after in zip(before, self.cache_stats())]
        assert sum(hits) >= QUERY_COUNT // 2, (phase, hits)
        print(f"ok {KIND} {phase}: {hits} hits", flush=True)
        return hits


def check_changes(history):
    third = len(history.unsent) // 3
    history.send(history.unsent[:third:2])
    history.send(history.unsent[-third::2])
    history.check("first segments")
    history.check("a range that cuts a segment", bounds=(min(TIMES) + 1000, max(TIMES) + 1))
    history.send(history.unsent[::8], flush=False)
    history.check("late events in memory")
    history.flush()
    history.check("late events in a segment")
    before = history.compactions()
    for left in range(4, 0, -1):
        history.send(history.unsent[::left])
    await_true("a compaction", lambda: history.compactions() > before)
    history.check("compaction")
    for step in range(3):  # Both ends move, within a cached piece of a segment and beyond it.
        history.check(f"moving range {step}", bounds=(BORDER + 2500 + 30 * step**3, max(TIMES) - 2000 + 7 * step))


def check_restricted_key(history):
    """The events of another source share the segments, and make a cluster spread the scan."""
    db = history.db
    for day in range(12):
        start = int(max(TIMES)) - 7200 + day * 86400
        lines = (json.dumps({"_time": start + n // 100, "n": n, "level": "error", "ms": 1})
                 for n in range(FILLER_COUNT // 12))
        db.post("/api/v1/ingest?source=other", "\n".join(lines))
    history.flush()
    for query in QUERIES:  # What the root key caches must not reach the restricted one.
        assert history.rows(query, None) == history.rows(query, None), query
    key = {"Authorization": "Bearer " + db.create_key(name="restricted", scope="query", sources=["test.log"])}
    hits = history.check("a restricted key", key)
    assert sum(count > 0 for count in hits) >= min(len(hits), 2), f"other nodes must use their caches: {hits}"
    assert history.rows("| stats count", None) == [f'{{"count":{len(history.visible) + FILLER_COUNT}}}']
    return key


def check_expiry(history, key):
    history.db.reload({"retention": f"{int(time.time() - BORDER)}s"})
    history.visible = [n for n in history.visible if TIMES[n] > BORDER]
    await_true("the expiry", lambda: history.rows("| stats count", key, cache=False) ==
               [f'{{"count":{len(history.visible)}}}'])
    history.check("expiry", key)


def check_what_is_cached(history):
    def cached(query, **members):
        await_true("segments that are not being compacted",
                   lambda: len({history.stats(query, **members)["segments_total"] for _ in range(3)}) == 1)
        return history.stats(query, **members)["segments_cached"]

    for query in ("| stats count by level", "earliest=-3000d | stats avg(ms)", "| timechart count by level"):
        await_true(query, lambda: cached(query, **{"from": "-2000d"}) > 0)
    for query in ("| stats first(n)", "| eval age = now() - _time | stats max(age)", "| head 5",
                  '| where _time > "-9d" OR n > 1 | stats count', "| where _time > user | stats count"):
        assert cached(query) == 0, query
    assert cached("| stats count by level", cache=False) == 0

    # Commands that the oracle does not know, with groups that are cut after the merge.
    for command in ("patterns", "facets max_values=5", "spotlight status>=500", "top 2 user by level",
                    "timechart limit=2 span=1d dc(n) by mix"):
        query = "source=test.log | " + command
        assert len({tuple(history.rows(query, None, cache=run > 0)) for run in range(4)}) == 1, query
        assert cached(query) > 0, query

    # The advice about a misspelt field survives, and a correct one gets none.
    for _ in range(4):
        hints = history.db.post("/api/v1/query", {"q": "| stats count by levle"})["meta"].get("hints")
        assert history.db.is_cluster or "level" in " ".join(hints), hints
        hints = history.db.post("/api/v1/query", {"q": "| stats count by obj.k"})["meta"].get("hints", [])
        assert all("as Splunk does" in hint for hint in hints), hints


def check_limits(history):
    db = history.db
    large = '| eval key = _time . n . printf("%400s", "x") | stats count by key | stats count, sum(count)'
    expected = history.rows(large, None, cache=False)
    for _ in range(3):
        assert history.rows(large, None) == expected
    db.reload({"query.result_cache_bytes": "8kb"})
    for query in QUERIES[:10]:
        assert len({tuple(history.rows(query, None, cache=run > 0)) for run in range(4)}) == 1, query
    assert all(0 < node["bytes"] <= 8192 and node["evictions"] > 0 for node in history.cache_stats()[:1])
    assert db.nodes[0].request("DELETE", "/api/v1/cache")[0] == 200
    assert history.cache_stats()[0]["bytes"] == 0
    db.reload({"query.result_cache_bytes": "0"})
    assert [history.stats("| stats count")["segments_cached"] for _ in range(3)] == [0] * 3


signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
with Deployment(BINARY, 3 if KIND == "cluster" else 1, SETTINGS, keys=True) as deployment:
    state = History(deployment)
    check_changes(state)
    check_expiry(state, check_restricted_key(state))
    check_what_is_cached(state)
    check_limits(state)
