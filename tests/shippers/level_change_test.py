"""A batch that is sent at feature level 7 and again at the newest level is stored once.

Sources keep their names.
"""

import time

from deployment import await_true, event_time, run
from payloads import KUBERNETES_TAG, SHIPPERS, Line, bulk, forward, iso, ship

NOW = (int(time.time()) - 600) * 10**9
EVENTS = 12
# Datadog's batches have no ids.
RETRYING = [name for name in SHIPPERS if name != "datadog"]


def await_level(db, level):
    for node in db.nodes:
        await_true(f"level {level}", lambda: node.feature_level() == level)


def lines_of(name, count=EVENTS):
    """Their partitions change: from that of the line's host, or of the batch id, to that of the node."""
    return [Line(f"level=error n={i}" + f" host=db-{i}" * (i % 2), NOW + i * 10**9, f"node-{i}", name)
            for i in range(count)]


def send_with_event_ids(db, name, count):
    ship(db, "fluent_bit_es", lines_of(name, count), ids=[f"{name}-{i}" for i in range(count)])


def send_all(db, round_name):
    for shipper in RETRYING:
        name = f"{round_name}-{shipper}"
        options = {"headers": {"X-LynxDB-Batch-Id": name}} if SHIPPERS[shipper][0] is bulk else {}
        ship(db, shipper, lines_of(name), **options)
    send_with_event_ids(db, f"{round_name}-ids", EVENTS)
    urls = "".join(f"{iso(NOW)} GET /a?host=h{i} run={round_name}-urls\n" for i in range(EVENTS))
    db.post("/api/v1/ingest", urls, {"X-LynxDB-Batch-Id": f"{round_name}-urls"})
    traces = "".join(f"ERROR failed host=h{i} run={round_name}-traces\njava.io.IOException: closed\n"
                     "\tat a.B.c(B.java:1)\n" for i in range(EVENTS))
    db.post("/services/collector/raw", traces, {"X-LynxDB-Batch-Id": f"{round_name}-traces"})


def expect_once(db, round_name):
    counts = {row["run"]: row["count"] for row in db.query(f'run="{round_name}-*" | stats count by run')}
    assert counts == {f"{round_name}-{name}": EVENTS for name in RETRYING + ["ids", "urls", "traces"]}, counts


def check_retries_across_the_change(db):
    await_level(db, 7)
    send_all(db, "old")
    expect_once(db, "old")
    assert db.count('run="old-fluent_bit_es" host="node-*"') == 0
    stored = db.count("FROM main")

    db.reload({"cluster.feature_level_max": 0})
    await_level(db, 10)
    send_all(db, "old")
    expect_once(db, "old")
    assert db.count("FROM main") == stored

    for _ in range(2):
        send_all(db, "new")
    expect_once(db, "new")
    assert db.count('run="new-*" host="node-*" _level=error') == EVENTS * (len(RETRYING) + 1)

    if not db.is_cluster:  # Three nodes take too long.
        db.restart()
    for round_name in ("old", "new"):
        send_all(db, round_name)
        expect_once(db, round_name)
    # Shippers repeat single documents among new ones.
    send_with_event_ids(db, "old-ids", 2 * EVENTS)
    assert db.count('run="old-ids"') == 2 * EVENTS
    assert db.count('run="old-ids" host="node-*"') == EVENTS
    expect_opt_in_source_names(db)


def expect_opt_in_source_names(db):
    def sources(name):
        forward(db, KUBERNETES_TAG, [[event_time(NOW), {"log": f"run={name}"}],
                                     [event_time(NOW + 1), {"log": f"run={name}", "source": "pay.go:17"}]])
        return [row["_source"] for row in db.query(f"run={name} | sort _time | table _source")]

    assert sources("kept") == [KUBERNETES_TAG, "pay.go:17"]
    db.reload({"ingest.source_names": "container"})
    assert sources("chosen") == ["pay-api", "pay-api"]


run([check_retries_across_the_change], settings={"cluster.feature_level_max": 7}, listeners=["fluent.listen"])
