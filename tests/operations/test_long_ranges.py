"""Jobs use summaries, the key index and the result cache, and `explain` says what a search will read."""

import hashlib
import json
import random
import time
from collections import Counter
from urllib.parse import urlencode

import pytest

from testbed import await_true

DAY = 86_400
SETTINGS = {"storage.compaction_interval": "0s", "retention": "90d"}
MONTH = {"from": "-30d"}


def store(db, sizes, index="main"):
    """Flushes a segment of each size, a day apart and the newest first. Returns the events."""
    events = []
    today = int(time.time()) // DAY * DAY
    for day, size in enumerate(sizes, 2):
        batch = [{"time": today - day * DAY + n * 600 // size, "service": f"svc-{n % 3}", "ms": n * 7 % 5003,
                  "message": "handled " + hashlib.md5(f"{index} {day} {n}".encode()).hexdigest()} for n in range(size)]
        headers = {"Content-Type": "application/x-ndjson", "X-Index": index}
        status, answer = db.request("POST", "/api/v1/ingest", "\n".join(map(json.dumps, batch)), headers)
        assert status == 200, answer
        assert db.request("POST", "/api/v1/cluster/flush")[0] == 200
        events += batch
    return events


def get(db, path, headers=None, **parameters):
    status, body = db.request("GET", f"/api/v1/{path}?{urlencode(parameters)}", None, headers)
    assert status in (200, 202), body
    return json.loads(body)


def run_job(db, path="query", **parameters):
    """The result and the statistics."""
    job = "query/jobs/" + get(db, path, wait=0, **MONTH, **parameters)["data"]["job_id"]
    await_true("the job", lambda: get(db, job)["data"]["status"] != "running")
    done = get(db, job)["data"]
    assert done["status"] == "complete", done
    return done["results"], done["meta"]["stats"]


def explain(db, q, headers=None):
    """An estimate gives up after 3 s and asks to be repeated."""
    def attempt():
        plan = get(db, "query/explain", headers, q=q, **MONTH)["data"]
        return "took too long" not in str(plan["reads"]) and plan
    return await_true("an estimate", attempt)


def reads(db, q, headers=None):
    return explain(db, q, headers)["reads"]


@pytest.mark.deployment(settings=SETTINGS)
def test_jobs_read_only_what_explain_announces(s3, db):
    events = store(db, [70_000, 20_000, 20_000] + [10] * 9)  # The first is large enough for a preview.

    histogram, stats = run_job(db, "histogram", by="service", buckets=180)
    totals = map(sum, zip(*(bucket["counts"] for bucket in histogram["buckets"])))
    assert dict(zip(histogram["series"], totals)) == Counter(event["service"] for event in events)
    assert stats["segments_summarized"] >= 3, stats
    assert reads(db, "| timechart span=6h count by service")[0]["method"] == "summary"

    wanted = events[100_000]["message"].split()[1]
    result, stats = run_job(db, q=f"{wanted} | stats count")
    assert result["rows"] == [[1]] and stats["segments_skipped"]["bloom"] >= 2, stats
    (lookup,) = reads(db, wanted)
    assert (lookup["method"], lookup["advice"]) == ("index", []) and wanted in lookup["indexed_terms"][0], lookup
    assert (lookup["events"], lookup["older_segments"]) == (len(events), 0), lookup

    total = "| stats sum(ms)"
    (scan,) = reads(db, total)
    assert scan["method"] == "columns" and scan["estimated_bytes"] < scan["stored_bytes"] / 4, scan
    for run, cache in enumerate(["true", "true", "true", "false"]):
        result, stats = run_job(db, q=total, cache=cache)
        assert result["rows"] == [[sum(event["ms"] for event in events)]]
        assert stats["segments_cached"] >= scan["segments"] if run in (1, 2) else stats["segments_cached"] == 0, stats
    assert get(db, "query", q=total, **MONTH)["meta"]["stats"]["segments_cached"] == scan["segments"]

    common, unindexed = reads(db, "handled | append [search NOT handled]")
    assert common["method"] == "full" and "rarer" in common["advice"][0], common
    assert unindexed["indexed_terms"] == [] and "cannot look up" in unindexed["advice"][0], unindexed


@pytest.mark.deployment(settings=SETTINGS, keys=True)
def test_explain_tells_nothing_of_hidden_events(server):
    def holder(name, **limits):
        role = {"role": name, "can": ["read"], "indexes": ["main"], **limits}
        assert server.request("PUT", f"/api/v1/definitions/role/{name}", json.dumps(role))[0] == 200
        return {"Authorization": "Bearer " + server.create_key(name=name, roles=[name])}

    filtered = [holder("rows", where="service=svc-1"), holder("fields", hide=["ms"])]
    before = [reads(server, "FROM * | search handled", key) for key in filtered]
    store(server, [30])
    store(server, [50], "secret")
    assert [reads(server, "FROM * | search handled", key) for key in filtered] == before
    assert all(read["unavailable"] and read["advice"] for (read,) in before), before

    whole = holder("whole")
    assert [reads(server, "FROM *", key)[0]["events"] for key in (whole, None)] == [30, 80]
    secret, absent = (json.dumps(reads(server, f"FROM {index}", whole)) for index in ("secret", "absent"))
    assert secret.replace("secret", "absent") == absent
    assert "reads" not in get(server, "query/explain", q="*", reads="false")["data"]
    assert server.request("GET", "/api/v1/query/explain?q=*&reads=maybe")[0] == 400


@pytest.mark.deployment(settings=SETTINGS)
def test_a_pending_delete_leaves_the_summaries_of_other_segments_in_use(s3, server):
    events = store(server, [17_000] * 3)
    first, second = (events[n]["message"].split()[1] for n in (20_000, 5))
    for text, matches, summarized in [(first, lambda event: first in event["message"], 2),
                                      (second, lambda event: second in event["message"], 1),
                                      ("ms>5000", lambda event: event["ms"] > 5000, 0)]:
        status, answer = server.request("POST", "/api/v1/deletes", json.dumps({"index": "main", "filter": text}))
        assert status < 300, answer
        events = [event for event in events if not matches(event)]
        result, stats = run_job(server, q="| stats count by service")
        assert dict(result["rows"]) == Counter(event["service"] for event in events)
        assert stats["segments_summarized"] == summarized, (text, stats)


@pytest.mark.deployment(settings=SETTINGS)
def test_explain_agrees_with_itself_and_its_advice_works(server):
    store(server, [17_000] * 3)
    for word, expected in ("handled", ("full", "medium", True)), ("segfault", ("index", "low", False)):
        plan = explain(server, f"{word} | stats count by service")
        parsed = plan["parsed"]
        assert (plan["reads"][0]["method"], parsed["estimated_cost"], parsed["uses_full_scan"]) == expected, plan

    (newest,) = reads(server, "*")
    assert newest["stops_early"] and newest["advice"] == [], newest
    assert 0 < newest["estimated_bytes"] < newest["stored_bytes"] / 2, newest
    assert not reads(server, "* | sort ms")[0]["stops_early"]

    for q, is_short in ("48213", True), ("handled a7f3", True), ("handled", False), ("ORD-2027-2783188", False):
        assert ("field=value" in str(reads(server, q)[0]["advice"])) == is_short, q

    # Each pod logs once or twice a minute, which is too little for a summary by minute.
    start = int(time.time()) // DAY * DAY - DAY
    rng = random.Random(1)
    lines = (json.dumps({"time": start + n // 5, "pod": f"pod-{rng.randrange(200)}", "token": rng.randbytes(16).hex()})
             for n in range(20_000))
    headers = {"Content-Type": "application/x-ndjson", "X-Index": "sparse"}
    assert server.request("POST", "/api/v1/ingest", "\n".join(lines), headers)[0] == 200
    assert server.request("POST", "/api/v1/cluster/flush")[0] == 200
    (fine,) = reads(server, "FROM sparse | timechart span=1m count by pod")
    span = fine["advice"][0].split()[1]
    assert span in ("span=5m", "span=15m"), fine
    assert reads(server, f"FROM sparse | timechart {span} count by pod")[0]["method"] == "summary"
    assert "span=" not in str(reads(server, "| timechart span=1m sum(ms)")[0]["advice"])
