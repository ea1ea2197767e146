"""New parsing rules start at feature level 9, and a batch that is sent at level 8 and again later is stored once."""

import json
import time

from deployment import await_true, run
from payloads import SHIPPERS, Line, bulk, iso, ship

NOW = (int(time.time()) - 600) * 10**9
EVENTS = 12
# Datadog's batches have no ids.
RETRYING = [name for name in SHIPPERS if name != "datadog"]


def await_level(db, level):
    for node in db.nodes:
        await_true(f"level {level}", lambda: node.feature_level() == level)


def send_all(db, round_name):
    """At level 9 all lines get other fields, and those of `bodies` other hosts and so other partitions."""
    for shipper in RETRYING:
        name = f"{round_name}-{shipper}"
        options = {"headers": {"X-LynxDB-Batch-Id": name}} if SHIPPERS[shipper][0] is bulk else {}
        ship(db, shipper, [Line(f"GET /a?n={i}&tab=new", NOW + i * 10**9, f"node-{i}", name) for i in range(EVENTS)],
             **options)
    bodies = {
        "nuls": "".join("\0" * 8 + json.dumps({"time": iso(NOW), "host": f"h{i}"}) + "\n" for i in range(EVENTS)),
        "table": "time,host,n\n" + "".join(f'{iso(NOW)}, "h{i}",{i}\n' for i in range(EVENTS)),
    }
    for name, body in bodies.items():
        db.post(f"/api/v1/ingest?index={round_name}&source={name}", body,
                {"X-LynxDB-Batch-Id": f"{round_name}-{name}", "Content-Type": "text/plain"})


def expect_once(db, round_name, has_new_rules):
    shipped = EVENTS * len(RETRYING)
    assert db.count(f'run="{round_name}-*"') == shipped
    assert db.count(f'run="{round_name}-*" tab=new') == shipped * has_new_rules
    assert db.count(f"FROM {round_name}") == 2 * EVENTS
    assert db.count(f'FROM {round_name} | where like(host, "h%")') == 2 * EVENTS * has_new_rules


def check_retries_across_the_change(db):
    send_all(db, "old")
    expect_once(db, "old", False)

    db.reload({"cluster.feature_level_max": 0})
    await_level(db, 10)
    if not db.is_cluster:  # Three nodes take too long.
        db.restart()
    for round_name in ("old", "new", "new"):
        send_all(db, round_name)
    expect_once(db, "old", False)
    expect_once(db, "new", True)


run([check_retries_across_the_change], settings={"cluster.feature_level_max": 8}, listeners=["fluent.listen"])
