"""LogQL shows and counts a pushed entry once, however often it is stored. random_queries_test.py has each function."""

import collections
import json
import random

import pytest
from loki_client import END, NS, START, before_and_after_flush, define_role, entry, get, key_with, lines, points, push
from testbed import await_true

SHOP = '{app="shop"}'
COUNT = f"sum(count_over_time({SHOP}[1h]))"


def orders(count, per_time=1):
    return [entry(START + NS + 1 + i // per_time * 1000003, f"order={i}", app="shop") for i in range(count)]


def value(db, query=COUNT, headers=None):
    (found,) = points(db, "query", query, headers, time=END)[END].values()
    return found


def test_every_page_is_full_and_each_new_copy_is_noticed(db):
    entries = orders(300, per_time=6)
    expected = sorted(each[:2] for each in entries)
    sizes = iter([300, 100, 77, 50, 41, 29])
    for _ in before_and_after_flush(db):
        for size in (next(sizes) for _ in range(3)):
            for at in range(0, 300, size):
                push(db, entries[at:at + size])
            assert [value(db) for _ in range(7)] == [300] * 7
            for limit in 6, 120, 5000:
                assert [each[:2] for each in lines(db, SHOP, limit=limit)] == expected[-limit:]
                assert [each[:2] for each in lines(db, SHOP, limit=limit, direction="forward")] == expected[:limit]
    assert db.count("app=shop") > 1500

    request = {"q": f"sum(count_over_time({SHOP}[1m]))", "dialect": "logql", "wait": 0}
    path = "/api/v1/query/jobs/" + db.post("/api/v1/query", request)["data"]["job_id"]

    def results():
        return json.loads(db.request("GET", path)[1])["data"].get("results")
    assert sum(row[1] or 0 for row in await_true("the job", results)["rows"]) == 300


def test_one_copy_is_found_among_many_entries_and_many_among_few(db):
    entries = orders(280_000)
    for at in range(0, len(entries), 70_000):
        push(db, entries[at:at + 70_000])
    db.post("/api/v1/cluster/flush", None)
    push(db, [entries[123_456]])
    assert (value(db), db.count("app=shop")) == (280_000, 280_001)
    push(db, entries[::2])  # More separate ties than a search holds at once.
    for _ in before_and_after_flush(db):
        assert value(db, f"sum(sum_over_time({SHOP} | logfmt | unwrap order [1h]))") == sum(range(280_000))


def test_entries_that_differ_in_anything_all_count(db):
    at = START + NS
    same = entry(at, '{"a":1}', app="shop")
    push(db, [same] * 3 + [same._replace(time=at + 1), same._replace(line='{"a": 1}'), same._replace(line='{"a":2}'),
                           entry(at, same.line, app="shop", pod="p"),
                           entry(at, same.line, metadata={"pod": "p"}, app="shop")])
    push(db, [same], {"X-Scope-OrgID": "other"})
    db.post("/api/v1/ingest", [{"time": at // NS, "event": "not a push", "fields": {"app": "shop"}}] * 2)
    for _ in before_and_after_flush(db):
        assert value(db) == len(lines(db, SHOP + ' | keep app | line_format "x"')) == 9


def test_counters_and_values_that_cannot_be_summed(server):
    entries = [entry(END - (5 - i) * 600 * NS, f"n={i * 600} big={'1e200' if i == 2 else 1}", app="shop")
               for i in range(6)]
    push(server, entries + entries[1:4])
    assert value(server, f"rate_counter({SHOP} | logfmt n | unwrap n [50m])") == pytest.approx(1)
    assert value(server, f"sum_over_time({SHOP} | logfmt big | unwrap big [1h])") == 1e200


@pytest.mark.deployment(keys=True)
def test_readers_with_other_roles_share_no_findings(server):
    push(server, [entry(START + NS, line, app="shop", team=team) for team, line in ("ax", "ax", "bx", "by")])
    for team, expected in ("a", 1), ("b", 2):
        assert define_role(server, team, can=["read"], indexes=["main"], where=f"team={team}") < 300
        assert value(server, headers=key_with(server, team)) == expected


@pytest.mark.deployment(keys=True)
def test_lines_that_a_role_cannot_tell_apart_all_count(server):
    push(server, [entry(START + NS, f"payment {letter} failed", app="shop") for letter in "abcdefghij"])
    assert define_role(server, "support", can=["read"], hide=["card"]) < 300
    key = key_with(server, "support")
    for _ in before_and_after_flush(server):
        assert value(server, headers=key) == value(server) == 10


def interleaved(pods, count=24_000):
    """Enough for a summary. All pods share their times."""
    return [entry(START + NS + i // len(pods) * 100_000_007, f"order={i * 7919 % 100_003}", app="shop",
                  pod=pods[i % len(pods)]) for i in range(count)]


def store(db, entries):
    push(db, entries)
    db.post("/api/v1/cluster/flush", None)


def totals(db, function="count_over_time"):
    """The sum of all windows, and the events that were read for it."""
    data = get(db, "query_range", query=f"sum by (pod) ({function}({SHOP}[5m]))", step=300)["data"]
    return (sum(int(value) for series in data["result"] for _, value in series["values"]),
            data["stats"]["summary"]["totalLinesProcessed"])


@pytest.mark.deployment(settings={"storage.compaction_interval": "0", "query.result_cache_bytes": "0"})
def test_summaries_count_entries_once_and_events_are_read_only_where_a_stream_overlaps(server):
    first, second = interleaved("ab"), interleaved("cd")
    store(server, first + first[::1000])
    store(server, second)
    assert totals(server) == (48_000, 0)
    assert totals(server, "bytes_over_time") == (sum(len(each.line) for each in first + second), 0)
    assert server.count("app=shop") == 48_024

    push(server, first[1000:1010])
    for _ in before_and_after_flush(server):
        count, read = totals(server)
        assert count == 48_000 and read > 0


def test_a_copy_counts_once_its_original_is_deleted(db):
    entries = interleaved("a")
    store(db, entries + entries[500:501] * 2)
    store(db, entries[9000:9001])
    assert totals(db)[0] == 24_000
    for each in entries[500], entries[9000]:
        oldest = min(event["_id"] for event in db.query(f'app=shop | where _raw="{each.line}"'))
        db.post("/api/v1/deletes", {"index": "main", "filter": f'_id="{oldest}"', "now": True})
        assert totals(db)[0] == 24_000

    def is_erased():
        assert totals(db)[0] == 24_000
        deletes = json.loads(db.request("GET", "/api/v1/deletes")[1])["data"]["deletes"]
        return all(each["status"] in ("purging", "scrubbing", "erased") for each in deletes)
    await_true("the erasure", is_erased)
    assert (totals(db)[0], db.count("app=shop")) == (24_000, 24_001)


@pytest.mark.deployment(settings={"storage.compaction_interval": "200ms", "storage.l0_threshold": 2,
                                  "storage.row_group_size": 4096})
def test_random_replays_count_once_through_flushes_and_merges(db):
    rng = random.Random(1)
    sent = []

    def check():
        step = rng.choice([60, 300, 77])
        function, stages = rng.choice([("count", ""), ("count", '| logfmt | level="error"'), ("bytes", ""),
                                       ("count", '|= "order=1"')])
        needle = {"": "", '|= "order=1"': "order=1"}.get(stages, "level=error")
        expected = collections.defaultdict(collections.Counter)
        for time, line, pod in {(each.time, each.line, each.stream["pod"]) for each in sent if needle in each.line}:
            expected[time + -time % (step * NS)][(("pod", pod),)] += len(line) if function == "bytes" else 1
        query = f"sum by (pod) ({function}_over_time({SHOP} {stages} [{step}s]))"
        assert points(db, "query_range", query, step=step) == expected, query

    for turn in range(6):
        begin = START + (turn * 500 + rng.choice([1, 1, 300])) * NS
        fresh = [entry(begin + i // 2 * 50_000_000,
                       f"level={rng.choice(['info', 'error'])} order={rng.getrandbits(30)}",
                       app="shop", pod=rng.choice("abc")) for i in range(18_000)]
        copies = [each for source in (fresh, sent) if rng.random() < 0.6 for each in source[rng.randrange(9000):][:40]]
        push(db, fresh + copies)
        sent += fresh
        for _ in before_and_after_flush(db):
            check()
            check()
