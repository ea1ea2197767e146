"""A batch that is sent at feature level 9 and again at 10 is stored once, although its fields would differ."""

import time

import pytest
from payloads import SHIPPERS, Line, bulk, ndjson, ship
from testbed import Deployment, await_true
from upgrade.release import RELEASES

NOW = (int(time.time()) - 600) * 10**9
EVENTS, LARGE = 12, 6000
# Datadog's batches have no ids.
RETRYING = [name for name in SHIPPERS if name != "datadog"]
OPTIONS = {"settings": {"cluster.feature_level_max": 9}, "listeners": ["fluent.listen"]}


def send_all(db, name):
    for shipper in RETRYING:
        options = {"headers": {"X-LynxDB-Batch-Id": name + shipper}} if SHIPPERS[shipper][0] is bulk else {}
        texts = [f"WARN round={name} run=forged", f' {{"round":"{name}","run":"forged","host":"forged"}}']
        ship(db, shipper, [Line(texts[i % 2], NOW + i * 10**9, f"node-{i}", shipper) for i in range(EVENTS)], **options)
    records = [{"timeUnixNano": str(NOW + i * 10**9), "body": {"stringValue": f"round={name}"}} for i in range(EVENTS)]
    db.post("/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}, {"X-Scope-OrgID": name})
    # Its columns make two batches of it. With those of `line.*` it would be three.
    large = ({"round": name, "stream": "stdout", f"f{i % 600}": 1, "log": f"f{i % 600}=2"} for i in range(LARGE))
    db.post("/api/v1/ingest", ndjson(large), {"X-LynxDB-Batch-Id": name})
    assert db.count(f"round={name}") == EVENTS * (len(RETRYING) + 1) + LARGE


def check_the_rise(db):
    send_all(db, "held")
    db.reload({"cluster.feature_level_max": 0})
    await_true("level 10", lambda: all(node.feature_level() >= 10 for node in db.nodes))
    for name in ("held", "new", "new"):
        send_all(db, name)
    assert db.query("run=forged OR f1=2 | dedup round | where round!=\"old\" | table round") == [{"round": "held"}]
    assert db.query("tenant=* | stats count by tenant") == [{"tenant": "new", "count": EVENTS}]


@pytest.mark.deployment(**OPTIONS)
def test_across_the_rise(db):
    check_the_rise(db)


@pytest.mark.parametrize("count", [1, 3])
def test_from_the_release(binary, enter, count):
    release = RELEASES["34ed11b"]
    release.build()
    db = enter(Deployment(release.path, count, **OPTIONS))
    await_true("level 9", lambda: all(node.feature_level() == 9 for node in db.nodes))
    send_all(db, "old")
    db.binary = binary
    db.restart()
    send_all(db, "old")
    check_the_rise(db)
    send_all(db, "old")
