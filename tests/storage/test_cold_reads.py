"""With empty caches, a lookup or a count by label fetches a small part of a segment, in a few requests.

It outlasts a store that throttles it or holds one of them.
"""

import itertools
import json
import random
import re
import shutil
import sys
from collections import Counter
from pathlib import Path

from random_searches import DOCUMENTS, END, MINUTE, START, contains, equals, loki, make_events, segment_count, send
from testbed import await_true

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from harness.slow_proxy import SlowProxy  # noqa: E402

FLUSHES, FLUSH_EVENTS = 4, 30_000
# The most requests, and the largest share of the stored bytes. The segment has over 100 row groups.
LOOKUP, SUMMARY, ONE_COLUMN, WITH_DELETES = (20, 0.10), (4, 0.02), (8, 0.10), (25, 0.25)


def segment_bytes(db):
    indexes = json.loads(db.request("GET", "/api/v1/indexes")[1])["data"]["indexes"]
    return next(index["storage_bytes"] for index in indexes if index["name"] == DOCUMENTS)


def metric(db, name):
    return int(re.search(rf"(?m)^lynxdb_s3_{name} (\d+)", db.request("GET", "/metrics")[1].decode())[1])


def restart_cold(db):
    db.nodes[0].stop()
    shutil.rmtree(Path(db.nodes[0].directory, "data", "cache"))
    db.start()


def store_one_segment(db):
    rng, events, step = random.Random(1), [], (END - START) // FLUSHES
    for start in range(START, END, step):
        events += make_events(rng, FLUSH_EVENTS, start, start + step, indexes=[DOCUMENTS])
        send(db, events[-FLUSH_EVENTS:])
        db.post("/api/v1/cluster/flush", None)
    await_true("the merge", lambda: segment_count(db, DOCUMENTS) == 1)
    return events


def queries_about(events):
    """(commands, rows, limits)"""
    def first(values, is_wanted):
        return next(filter(is_wanted, values[len(values) // 3:]))

    tokens, orders = [event.token for event in events], [event.fields["order"] for event in events]
    trace = first([event.fields.get("trace_id", "") for event in events], lambda text: len(text) == 32)
    uuid = first(tokens, lambda text: len(text) == 36)
    address = first(tokens, lambda text: text.count(".") == 3 and len(text) == 15 and ":" not in text)
    # A shorter number may be part of the events' epoch times. The date then decides which row groups are read.
    number = first(tokens, lambda text: text.isdigit() and len(text) == 16)
    for search in equals("trace_id", trace), *map(contains, [trace, uuid, address, number, "segfaulted"]):
        yield f"search {search.text} | stats count", [[sum(map(search.matches, events))]], LOOKUP
    yield f'search "{trace}" OR trace_id={trace} | stats count', [[1]], LOOKUP
    hosts = Counter(event.fields["host"] for event in events)
    yield "stats count by host | sort host", sorted(map(list, hosts.items())), SUMMARY
    errors = Counter(event.time // (5 * MINUTE) for event in events if event.fields["_level"] == "error")
    bars = [[errors[at]] for at in sorted(errors)]
    yield "search _level=error | timechart span=5m count | table count", bars, SUMMARY
    yield "stats sum(order)", [[sum(orders)]], ONE_COLUMN


def test_cold_queries_fetch_little(deploy, enter, s3):
    proxy = enter(SlowProxy(s3.endpoint, 0))
    db = deploy(1, settings={"storage.s3_endpoint": proxy.url, "storage.row_group_size": 1024,
                             "storage.compaction_interval": "1s"})
    events = store_one_segment(db)
    stored_bytes = segment_bytes(db)
    db.settings["storage.compaction_interval"] = "0"

    def cold(what, limits, ask):
        restart_cold(db)
        proxy.take_traffic()
        answer, traffic = ask(), proxy.take_traffic()
        assert 0 < traffic.requests <= limits[0] and traffic.bytes <= limits[1] * stored_bytes, (what, stored_bytes)
        return answer, traffic

    for text, rows, limits in queries_about(events):
        answer, traffic = cold(text, limits, lambda: db.post("/api/v1/query", {"q": f"FROM {DOCUMENTS} | {text}"}))
        assert answer["data"]["rows"] == rows, text
        reported = answer["meta"]["stats"]["object_store"]
        # On a busy machine a read may be sent twice, which the query counts once.
        if metric(db, "hedged_reads_total") == 0:
            assert (reported["requests"], reported["bytes"]) == (traffic.requests, traffic.bytes), text
    answer, _ = cold("label values", SUMMARY, lambda: loki.get(db, "label/host/values", start=START, end=END))
    assert answer["data"] == sorted({event.fields["host"] for event in events})

    # The key index narrows down the first delete, but not the second.
    uuid = next(event.token for event in events if len(event.token) == 36)
    highest = sorted(event.fields["order"] for event in events)[-1000]
    for text, is_deleted in [(contains(uuid).text, contains(uuid).matches),
                             (f"order>{highest}", lambda event: event.fields["order"] > highest)]:
        db.post("/api/v1/deletes", {"index": DOCUMENTS, "filter": text})
        events = [event for event in events if not is_deleted(event)]
        query = {"q": f"FROM {DOCUMENTS} | stats sum(order), dc(host)"}
        answer, _ = cold(text, WITH_DELETES, lambda: db.post("/api/v1/query", query))
        assert answer["data"]["rows"] == [[sum(event.fields["order"] for event in events),
                                           len({event.fields["host"] for event in events})]]


class FaultyProxy(SlowProxy):
    """Gives each read of a segment the next of `faults`."""

    faults = iter(())

    def _answer(self, head, client):
        fault = next(self.faults, None) if re.match(rb"GET \S*\.lsg ", head) else None
        if fault == "refuse":
            client.sendall(b"HTTP/1.1 503 Slow Down\r\nContent-Length: 0\r\n\r\n")
        return fault is not None


def test_cold_queries_outlast_throttling_and_a_held_read(deploy, enter, s3):
    proxy = enter(FaultyProxy(s3.endpoint, 0))
    db = deploy(1, settings={"storage.s3_endpoint": proxy.url, "storage.compaction_interval": "0"})
    rng, events = random.Random(2), []
    for _ in range(8):
        events += make_events(rng, 50, START, END, indexes=[DOCUMENTS])
        send(db, events[-50:])
        db.post("/api/v1/cluster/flush", None)
    query = {"q": f"FROM {DOCUMENTS} | stats sum(order)"}
    for faults, counter in [(itertools.cycle(["refuse", "refuse", None]), "throttled_total"),
                            (iter(["hold"]), "hedged_reads_total")]:
        restart_cold(db)
        proxy.faults = faults
        assert db.post("/api/v1/query", query)["data"]["rows"] == [[sum(event.fields["order"] for event in events)]]
        assert metric(db, counter) > 0
        assert metric(db, "errors_total") == 0
