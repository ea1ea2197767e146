"""A route that names indexes from a field stores every event once, within the limit on indexes."""

import json
import subprocess
import time
from collections import Counter
from pathlib import Path

from control_support import call, define, undefine
from payloads import ndjson
from testbed import OUTAGE

STEPS = [{"route": {"index": "app-{{ns}}"}}]


def send(db, events, batch_id):
    headers = {"X-LynxDB-Batch-Id": batch_id, "Content-Type": "application/x-ndjson"}
    assert db.post("/api/v1/ingest?index=inbox", ndjson(events), headers)["data"]["accepted"] == len(events)


def places(db):
    rows = db.query("FROM * | table n, _index", OUTAGE)
    assert Counter(row["n"] for row in rows).most_common(1)[0][1] == 1
    return {row["n"]: row["_index"] for row in rows}


def test_events_follow_their_field_and_are_stored_once(db):
    define(db, "pipeline", "teams", steps=STEPS)
    values = ["shop", "pay", "shop", 7, "_audit", None, "", "../x", "a b", "x" * 200]
    events = [{"n": n, "host": f"host-{n}", "ns": value} for n, value in enumerate(values)]
    expected = dict(enumerate([f"app-{value}" for value in values[:5]] + ["inbox"] * 5))
    for _ in range(2):
        send(db, events, "first")
    assert places(db) == expected
    [step] = call(db, "GET", "/pipelines")["steps"]
    assert (step["events"], step["matched"], step["errors"]) == (10, 5, 5)
    assert db.count('FROM inbox | search _pipeline_error="*missing or empty"') == 2
    assert db.count('FROM inbox | search _pipeline_error="*valid index name"') == 3
    undefine(db, "pipeline", "teams")
    send(db, events, "first")
    assert places(db) == expected


def test_retention_is_that_of_the_named_index(server):
    define(server, "pipeline", "teams", steps=STEPS)
    define(server, "index", "app-long", retention="400d")
    server.post("/api/v1/ingest", [{"n": n, "ns": ns, "_time": int(time.time()) - 200 * 86400}
                                   for n, ns in enumerate(["long", "short"])])
    assert places(server) == {0: "app-long"}


def test_too_many_values_lose_nothing_and_leave_room_for_others(server):
    define(server, "pipeline", "teams", match="_index=inbox", steps=STEPS)
    send(server, [{"n": n, "ns": f"t{n}"} for n in range(1100)], "many")
    assert places(server) == {n: f"app-t{n}" if n < 900 else "inbox" for n in range(1100)}
    assert server.count('FROM inbox | search _pipeline_error="*too many indexes*"') == 200
    server.post("/api/v1/ingest?index=other", [{"n": -1}])
    assert server.count("FROM other") == 1
    tried = call(server, "POST", "/pipelines/test", {"definitions": json.dumps({"pipeline": "p", "steps": STEPS}),
                                                     "events": '{"ns":"t1"}\n{"ns":"new"}'})["events"]
    assert [(each["outcome"], each["after"]["_index"]) for each in tried] == [("changed", "app-t1"), ("failed", "main")]
    server.nodes[0].kill()  # A stop would write 900 segments.


def test_the_dry_run_shows_the_index_and_the_reason(server):
    Path(server.directory, "p.yaml").write_text('pipeline: p\nsteps:\n  - route: {index: "app-{{ns}}"}\n')
    Path(server.directory, "p.log").write_text("ns=shop n=1\nother=1 n=2\n")
    shown = subprocess.run([server.binary, "pipelines", "test", "p.yaml", "p.log"], cwd=server.directory, check=True,
                           env=server.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True).stdout
    assert '+   _index = "app-shop"' in shown and "missing or empty" in shown
    error = call(server, "PUT", "/definitions/pipeline/p", {"pipeline": "p", "steps": [{"route": {"index": "{{ns}}"}}]},
                 status=400)
    assert "cannot route" in error["message"]
