"""No mix of reads takes a node past its memory, answers stay exact, and memory levels off under steady load."""

import http.client
import json
import random
import re
import subprocess
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from testbed import BACKPRESSURE, OUTAGE, Deployment, await_true, check_exact
from testbed.client import body_of
from testbed.memory_limit import MB, MemoryLimit
from testbed.waiting import retrying

SMALL_CLUSTER = {"storage.flush_threshold": "512mb", "storage.cache_max_bytes": "4gb",
                 "storage.segment_cache_size": "10gb"}
# The machine may be so busy that nothing is quick.
PATIENT = {"query.max_concurrent": 20, "query.sync_timeout": "15m", "query.max_query_runtime": "15m"}
SECONDS = 900
BUSY = frozenset({"QUERY_POOL_EXHAUSTED"})
NUMBER = re.compile(rb'"n":(\d+)')


@pytest.fixture
def limited(binary, enter):
    """limited(count, megabytes, **options) gives a started Deployment and its MemoryLimit."""
    def start(count, megabytes, **options):
        db = Deployment(binary, count, **options)
        limit = enter(MemoryLimit(db.nodes, megabytes))
        return enter(db), limit
    return start


def store(db, path, lines, batch_id):
    headers = {"Content-Type": "application/x-ndjson", "X-LynxDB-Batch-Id": batch_id}
    body = "\n".join(lines) + "\n"
    retrying(lambda: body_of(batch_id, lambda: db.request("POST", path, body, headers)), BACKPRESSURE | OUTAGE, SECONDS)


def wide_event(n, seconds):
    """Ten fields that all events have, and two of 200 others, which change their types."""
    rng = random.Random(n)
    event = {"time": seconds, "n": n, "host": f"node-{n % 13}", "pod": f"api-{n // 40 % 50}", "level": "info",
             "status": 200 + n % 5, "ms": rng.randrange(900), "user": f"user-{n % 977}", "zone": "abc"[n % 3],
             "message": f"GET /orders/{rng.getrandbits(64):x} answered after waiting for the upstream's reply"}
    event.update({f"option_{rng.randrange(200)}": rng.choice(["on", 7, 2.5]) for _ in range(2)})
    return json.dumps(event)


def fill(db, events, large_events):
    """The last tenth of the wide events is not flushed."""
    began = int(time.time()) - 3600
    rng = random.Random(1)
    for first in range(0, large_events, 500):
        lines = [json.dumps({"host": f"node-{n % 13}", "body": rng.randbytes(2000).hex()})
                 for n in range(first, first + 500)]
        store(db, "/api/v1/ingest?index=large", lines, f"large-{first}")
    for first in range(0, events, 2000):
        if first == events * 9 // 10:
            db.post("/api/v1/cluster/flush", "")
        lines = [wide_event(n, began + n // 1000) for n in range(first, first + 2000)]
        store(db, "/api/v1/ingest?index=wide", lines, f"wide-{first}")


def export(node):
    """The number of each exported event. The rows are not parsed, or this client would be the slowest part."""
    connection = http.client.HTTPConnection(node.host, node.http_port, timeout=SECONDS)
    connection.request("POST", "/api/v1/query/stream", json.dumps({"q": "FROM wide"}))
    response = connection.getresponse()
    assert response.status == 200, response.read()
    numbers, rest, last = [], b"", b""
    while piece := response.read(MB):
        lines, _, rest = (rest + piece).rpartition(b"\n")
        numbers += map(int, NUMBER.findall(lines))
        last = lines[-500:] or last
    connection.close()
    assert b'"__meta"' in last, last
    return numbers


def page(node, text, limit):
    def send():
        return node.request("POST", "/api/v1/query", json.dumps({"q": text, "limit": limit}), seconds=SECONDS)
    return json.loads(retrying(lambda: body_of(text, send), BUSY, SECONDS))["data"]["events"]


def check_heavy_queries(node, events, large_events):
    def rows(text):
        return node.query(text, SECONDS, BUSY)

    count = events // 20
    assert [row["n"] for row in page(node, "FROM wide | sort n", count)] == list(range(count))
    assert [row["n"] for row in rows("FROM wide | sort -n | fillnull | tail 3 | sort n")] == [0, 1, 2]
    assert rows("FROM wide | stats count by message, n | stats count, sum(n) AS n") == [
        {"count": events, "n": events * (events - 1) // 2}]
    assert {row["user"]: row["count"] for row in rows("FROM wide | stats count by user")} == Counter(
        f"user-{n % 977}" for n in range(events))
    assert rows("FROM large | stats sum(len(body)) AS bytes") == [{"bytes": 4000 * large_events}]


def survive_exports(db, limit, start_writers, events, large_events):
    fill(db, events, large_events)
    writers = start_writers(db, threads=2, batch=100, retry=BACKPRESSURE | OUTAGE, patience=SECONDS)
    with ThreadPoolExecutor(23) as pool:
        # Most go to one node, as they would with a balancer that sticks to it.
        exports = [pool.submit(export, db.nodes[max(0, i - 17)]) for i in range(20)]
        queries = [pool.submit(check_heavy_queries, node, events, large_events) for node in db.nodes]
        for each in exports:
            # A thousand events share a time, and a flush may reorder those of different hosts.
            numbers = each.result()
            assert sorted(numbers) == list(range(events))
            assert all(newer // 1000 >= older // 1000 for newer, older in zip(numbers, numbers[1:]))
        for each in queries:
            each.result()
    writers.stop()
    limit.check()
    check_exact(writers, db.nodes)
    for node in db.nodes:
        await_true("an empty query pool", lambda: memory_of(node)[0]["queries"] == 0)


def test_exports_on_tiny_nodes(limited, start_writers):
    survive_exports(*limited(3, 512, settings=PATIENT), start_writers, 20_000, 1000)


@pytest.mark.parametrize("megabytes, settings", [(1024, {}), (4096, SMALL_CLUSTER)], ids=["1gb", "4gb"])
def test_exports_at_full_size(limited, start_writers, s3, megabytes, settings):
    db, limit = limited(3, megabytes, settings={**PATIENT, **settings}, s3=s3)
    survive_exports(db, limit, start_writers, 400_000, 100_000)


def test_settings_that_do_not_fit_are_lowered_and_reported(limited):
    db, _ = limited(1, 1024, settings={"storage.flush_threshold": "1gb"})
    node = db.nodes[0]

    def warning():
        return json.loads(node.request("GET", "/api/v1/status")[1])["data"]["memory"]["warning"]

    def command(*words):
        flags = ["--config", f"{node.directory}/config.yaml"]
        return subprocess.run([*node.launcher, db.binary, *words, *flags], capture_output=True, text=True,
                              env={**db.environment, "LYNXDB_SERVER": f"http://{node.host}:{node.http_port}"}).stdout

    threshold = int(memory_of(node)[1]["unflushed_events"]) // MB
    assert 128 <= threshold < 256
    assert f"storage.flush_threshold is {threshold}mb instead of 1gb" in warning()
    assert warning() in node.log_text()
    assert command("doctor", "--format", "ndjson").count(warning()) == 1
    assert warning() in subprocess.run([db.binary, "doctor", "--format", "ndjson", "--server",
                                        f"http://{node.host}:{node.http_port}"], capture_output=True, text=True).stdout
    assert command("config", "get", "storage.flush_threshold") == f"{threshold}mb\n"
    assert json.loads(node.request("GET", "/health")[1]) == {"status": "ok"}

    db.reload({"query.result_cache_bytes": "2gb"})
    assert "query.result_cache_bytes is 16mb instead of 2gb" in warning()
    assert warning() in node.log_text()
    assert memory_of(node)[1]["result_cache"] == 16 * MB


def memory_of(node):
    """The bytes of each use, and the limits."""
    text = node.request("GET", "/metrics")[1].decode()
    return [{use: int(value) for use, value in re.findall(rf'^lynxdb_{name}{{use="(\w+)"}} (\d+)$', text, re.M)}
            for name in ("memory_bytes", "memory_limit_bytes")]


def run_job(node, text):
    def data(*request):
        return json.loads(body_of(text, lambda: node.request(*request)))["data"]

    job = data("POST", "/api/v1/query", json.dumps({"q": text, "wait": 0}))["job_id"]
    await_true(text, lambda: data("GET", f"/api/v1/query/jobs/{job}?limit=1")["status"] == "complete")


def do_a_round(db, number):
    """Adds something new to every cache."""
    now = int(time.time())
    rng = random.Random(number)
    for part in range(4):
        lines = [json.dumps({"time": now, "round": number, "host": f"node-{n % 13}", "key": rng.randbytes(20).hex(),
                             **{f"field_{rng.randrange(300)}": n for _ in range(12)}}) for n in range(250)]
        store(db, "/api/v1/ingest?index=wide", lines, f"wide-{number}-{part}")
    bulk = "".join(f'{{"create":{{"_id":"{number}-{n}"}}}}\n{{"n":1}}\n' for n in range(12_000))
    store(db, "/ids/_bulk", [bulk.rstrip()], f"ids-{number}")
    table = "round,name\n" + "".join(f"{n},name-{number}-{n}\n" for n in range(1000))
    assert db.request("PUT", "/api/v1/lookups/names", table, {"Content-Type": "text/csv"})[0] < 300
    db.post("/api/v1/cluster/flush", "")
    for node in db.nodes:
        assert node.query("FROM wide | where len(key) = 40 | stats count") == [{"count": 1000 * (number + 1)}]
        node.query("FROM wide | head 1 | lookup names round")
        for text in f"FROM wide | where round={number} | stats count by key", "FROM wide | head 1000":
            run_job(node, text)


@pytest.mark.parametrize("count, rounds", [(1, 24), (3, 90)], ids=["single", "cluster"])
def test_memory_levels_off(limited, s3, count, rounds):
    db, limit = limited(count, 256, s3=s3, settings={
        **PATIENT, "storage.cache_max_bytes": "512kb", "query.result_cache_bytes": "256kb",
        "lookups.cache_size": "256kb", "storage.row_group_size": 250, "storage.compaction_interval": "1s",
        "storage.l2_target_size": "1mb"})
    peaks = {node: Counter() for node in db.nodes}
    unexplained = {node: [] for node in db.nodes}
    for number in range(rounds):
        do_a_round(db, number)
        for node in db.nodes:
            used, limits = memory_of(node)
            assert not {use: used[use] for use in limits if used[use] > limits[use]}, (number, limits)
            peaks[node] |= Counter(used)
            unexplained[node].append(2 * used["process"] - sum(used.values()))
    print(list(peaks.values()), limits, [[size // MB for size in each] for each in unexplained.values()])
    limit.check()
    limits["segment_descriptions"] = MB  # The rest of its minimum is for heads alone.
    for use in "block_cache", "segment_descriptions", "result_cache", "lookup_cache", "job_results", "retry_ids":
        assert max(peak[use] for peak in peaks.values()) > limits[use] / 2, f"{use} was not filled"
    for samples in unexplained.values():
        # The lowest of several, because a merge may be running. Each new thread keeps a few buffers.
        middle, last = min(samples[rounds // 3:2 * rounds // 3]), min(samples[2 * rounds // 3:])
        assert last < middle + 8 * MB
