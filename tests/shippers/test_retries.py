"""A retry is stored once across the rise to feature level 11, and between release 0.11.0 and this one.

A retry that the two releases read differently may be stored twice, but is neither lost nor refused.
"""

import json
import os
import signal
import time
from pathlib import Path

import pytest
from payloads import SHIPPERS, Line, bulk, iso, ndjson, ship
from testbed import Deployment, await_true
from upgrade.release import RELEASES

NOW = (int(time.time()) - 600) * 10**9
EVENTS, WIDE, LARGE = 12, 6000, 120_000
# Release 0.11.0 does not recognise Datadog's retries.
RETRYING = [name for name in SHIPPERS if name != "datadog"]
HELD = {"cluster.feature_level_max": 10}
OPTIONS = {"settings": HELD, "listeners": ["fluent.listen"]}
UNFLUSHED = {**HELD, "ingest.max_body_size": "32mb", "storage.flush_threshold": "1gb"}


@pytest.fixture
def release():
    previous = RELEASES["13276d3"]
    previous.build()
    return previous.path


def ingest(db, batch_id, body, path="/api/v1/ingest"):
    return db.post(f"{path}?index=bodies&source={batch_id}", body, {"X-LynxDB-Batch-Id": batch_id})


def bodies_read_alike():
    """Each has EVENTS events. Most have a host that release 0.11.0 stored, but did not route by."""
    hosts = [f"h{i}" for i in range(EVENTS)]
    return {
        "envelopes": ndjson({"fields": {"hostname": "node"}, "event": {"host": host}} for host in hosts),
        "hits": ndjson({"_source": {"host": host, "message": "up"}} for host in hosts),
        "windows": ndjson({"System": {"Computer": host}} for host in hosts),
        "xml": "up\n" + "".join(f"<Event><System><Computer>{host}</Computer></System></Event>\n" for host in hosts[1:]),
        "pairs": "".join("k=1 " * 300 + f"host={host}\n" for host in hosts),
        "long_hosts": ndjson({"host": "h" * 300 + host} for host in hosts),
        "table": "time,host,n\n" + "".join(f"{iso(NOW)},{host},1\n" for host in hosts),
        "records": json.dumps({"Records": [{"host": host} for host in hosts]}, indent=1),
    }


def send_all(db, name):
    for shipper in RETRYING:
        options = {"headers": {"X-LynxDB-Batch-Id": name + shipper}} if SHIPPERS[shipper][0] is bulk else {}
        texts = [f"WARN round={name} run=forged", f' {{"round":"{name}","run":"forged","host":"forged"}}']
        ship(db, shipper, [Line(texts[i % 2], NOW + i * 10**9, f"node-{i}", shipper) for i in range(EVENTS)], **options)
    records = [{"timeUnixNano": str(NOW + i * 10**9), "body": {"stringValue": f"round={name}"}} for i in range(EVENTS)]
    db.post("/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}, {"X-Scope-OrgID": name})
    # Its columns make two batches of it. With those of `line.*` it would be three.
    wide = ({"round": name, "stream": "stdout", f"f{i % 600}": 1, "log": f"f{i % 600}=2"} for i in range(WIDE))
    db.post("/api/v1/ingest", ndjson(wide), {"X-LynxDB-Batch-Id": name})
    assert db.count(f"FROM main, logs | search round={name}") == EVENTS * (len(RETRYING) + 1) + WIDE
    for kind, body in bodies_read_alike().items():
        ingest(db, f"{name}-{kind}", body)
        assert db.count(f'FROM bodies | where _source="{name}-{kind}"') == EVENTS, kind


def send_latin_1(db):
    """The release ignores the charset."""
    db.post("/services/collector/event?index=latin", b'{"event":"caf\xe9"}',
            {"X-LynxDB-Batch-Id": "latin", "Content-Type": "application/json; charset=ISO-8859-1"})


def rise(db):
    db.reload({"cluster.feature_level_max": 0})
    await_true("level 11", lambda: all(node.feature_level() >= 11 for node in db.nodes))


def switch_to(db, binary):
    db.binary = os.path.abspath(binary)
    db.restart()


@pytest.mark.deployment(**OPTIONS)
def test_across_the_rise(db):
    send_all(db, "held")
    rise(db)
    for name in ("held", "new", "new"):
        send_all(db, name)
    if not db.is_cluster:  # Three nodes take too long.
        db.restart()
        send_all(db, "new")
    for name in ("held", "new"):
        other = db.request("POST", "/api/v1/ingest", '{"other":1}', {"X-LynxDB-Batch-Id": name})
        assert other[0] == 422, other


def test_an_id_is_refused_for_the_same_body_with_other_headers_or_parameters(server):
    await_true("level 11", lambda: server.nodes[0].feature_level() >= 11)
    push = {"streams": [{"stream": {"a": "b"}, "values": [[str(NOW), "line"]]}]}
    for path, body, header in [("/services/collector/event?index={}", {"event": "same"}, None),
                               ("/api/v2/logs?service={}", [{"message": "same"}], None),
                               ("/loki/api/v1/push", push, "X-Scope-OrgID")]:
        def status(name):
            headers = {"X-LynxDB-Batch-Id": path, **({header: name} if header else {})}
            return server.request("POST", path.format(name), body, headers)[0]
        assert [status(name) // 100 for name in ("one", "one", "two")] == [2, 2, 4], path
    assert server.count("FROM *") == 3


@pytest.mark.parametrize("count", [1, 3])
def test_from_the_release(binary, release, enter, count):
    db = enter(Deployment(release, count, **OPTIONS))
    await_true("level 10", lambda: all(node.feature_level() == 10 for node in db.nodes))
    # The release takes the two records for the events.
    misread = json.dumps({"level": "error", "msg": "failed", "user": 7, "records": [{"id": 1}, {"id": 2}]})
    send_all(db, "old")
    ingest(db, "old-misread", misread)
    send_latin_1(db)

    switch_to(db, binary)
    for name in ("old", "held"):
        send_all(db, name)
    for batch_id in ("old-misread", "held-misread") * 2:
        ingest(db, batch_id, misread)
    assert db.count("FROM bodies | where user=7 AND isnull(id)") == 2

    for _ in range(2):
        send_latin_1(db)
    assert db.count('FROM latin | where _raw="caf\u00e9"') == 1

    switch_to(db, release)
    send_all(db, "held")
    ingest(db, "held-misread", misread)
    assert db.count("FROM bodies | where id>0") == 4

    switch_to(db, binary)
    rise(db)
    for name in ("old", "held"):
        send_all(db, name)
        ingest(db, f"{name}-misread", misread)
    assert db.count("FROM bodies | where user=7 AND isnull(id)") == 2


def test_a_push_with_a_long_line_from_the_release(binary, release, enter):
    """The release cuts that line, which is now rejected."""
    db = enter(Deployment(release, 1, **OPTIONS))
    values = [[str(NOW + i), "x" * size] for i, size in enumerate((10, 1_100_000, 20))]
    push = {"streams": [{"stream": {"job": "long"}, "values": values}]}
    db.post("/loki/api/v1/push", push)
    switch_to(db, binary)
    db.request("POST", "/loki/api/v1/push", json.dumps(push), {"Content-Type": "application/json"})
    assert db.count("job=long") == 3


def test_moved_event_boundaries_from_the_release(binary, release, enter):
    """The release appends a crash to the line above it, and splits a container's message."""
    db = enter(Deployment(release, 1, **OPTIONS))
    bodies = {"crash": "".join(f"{iso(NOW)} INFO up host=h{i}\npanic: nil\n" for i in range(EVENTS)),
              "message": f"{iso(NOW)} stdout F {iso(NOW)} ERROR failed\n{iso(NOW)} stdout F select 1\n" * EVENTS}
    for name, body in bodies.items():
        ingest(db, name, body)
    switch_to(db, binary)
    for name, body in bodies.items():
        assert ingest(db, name, body)["data"]["failed"] == 0
    for word in ("panic", "up", "failed", "select"):
        assert db.count(f"FROM bodies | search {word}") == EVENTS


def large_event(kind, n):
    """A request of these is cut by its size in memory, and the first two kinds had corrections."""
    fields = {f"k{i}": "v" for i in range(9)}
    return {"lines": {"n": n, "env": "a", "stream": "stdout", "log": "env=other", **fields},
            "hec": {"event": "env=other", "fields": {"n": n, "env": "a", **fields, "note": "x" * 40}},
            "plain": {"n": n, "env": "a", "text": "x" * 30, **fields},
            "exports": {"_source": {"n": n, "env": "a", **fields}}}[kind]


def lose_the_end_of_the_log(db):
    """As a power cut does. The first part of a request is its largest, so the last one goes."""
    node = db.nodes[0]
    node.signal(signal.SIGKILL)
    node.process.wait(60)
    node.process = None
    newest = max(Path(node.directory, "data/wal").glob("wal-*"))
    os.truncate(newest, newest.stat().st_size - 4096)


@pytest.mark.parametrize("kind", ["lines", "hec", "plain", "exports"])
@pytest.mark.parametrize("is_upgrade", [True, False])
def test_half_stored_from_the_release(binary, release, enter, kind, is_upgrade):
    first, second = (release, binary) if is_upgrade else (binary, release)
    db = enter(Deployment(first, 1, settings=UNFLUSHED))
    body = ndjson(large_event(kind, n) for n in range(LARGE))
    path = "/services/collector/event" if kind == "hec" else "/api/v1/ingest"
    ingest(db, "large", body, path)
    lose_the_end_of_the_log(db)
    db.binary = os.path.abspath(second)
    db.start()
    assert 0 < db.count("FROM bodies") < LARGE
    ingest(db, "large", body, path)
    assert db.count('FROM bodies | where env="a" | stats count AS copies by n') == LARGE
    # Exports have more columns than the release counted, so a request that is cut gets other parts.
    assert kind == "exports" or db.count("FROM bodies") == LARGE
