"""An event that is too costly for a regular expression fails a view or rule visibly, and gets past no role."""
import json
import time

import pytest

from large_queries import SLOW_REGEX, VALUES
from testbed import Refused, await_true

# RE2's automaton gives up on the noise. The pattern has no match in it, but only the slow matcher can tell.
PATTERN = f"^paid|{SLOW_REGEX}"
ORDINARY = [{"user": "ann", "text": "paid"}, {"user": "ann", "text": "paid twice"}, {"user": "bo", "text": "left"}]
ODD = {"user": "eve", "text": VALUES["noise"]}


def define(db, kind, name, headers=None, **members):
    status, body = db.request("PUT", f"/api/v1/definitions/{kind}/{name}", json.dumps({kind: name, **members}), headers)
    assert status < 300, body


def define_rule(db, name, expr, headers=None):
    define(db, "alerts", name, headers, interval="1s", query_offset="0s",
           rules=[{"alert": name, "expr": expr, "window": "1h"}])


def get(db, path):
    status, body = db.request("GET", f"/api/v1/{path}")
    assert status == 200, body
    return json.loads(body)["data"]


def history(db, rule):
    return {entry["event"]: entry for entry in get(db, f"alerts/history?rule={rule}&limit=1000")["history"]}


def delete_odd_event(db):
    db.post("/api/v1/deletes", {"index": "main", "filter": "user=eve", "now": True})


def test_a_view_fails_until_the_event_is_deleted(db):
    db.post("/api/v1/ingest", ORDINARY)
    define(db, "view", "mv_a", query=f'FROM main | where match(text, "{PATTERN}") | stats count by user')
    await_true("the backfill", lambda: all(get(db, "views/mv_a")["status"] == "active" for _ in db.nodes))
    db.post("/api/v1/ingest", ORDINARY + [ODD])
    with pytest.raises(Refused, match="too complex"):
        db.query("FROM mv_a")
    db.post("/api/v1/cluster/flush", {})
    await_true("the view's error", lambda: "too complex" in str(get(db, "views/mv_a")))

    delete_odd_event(db)

    def has_recovered():
        try:
            paid = db.query("FROM mv_a | stats sum(count) AS paid")
        except Refused as refusal:
            assert "too complex" in str(refusal)  # Until the event's segment is rewritten.
            return False
        assert paid == [{"paid": 4}]
        return "too complex" not in str(get(db, "views/mv_a"))

    await_true("the recovery", has_recovered)


@pytest.mark.parametrize("flushes", [False, True])
@pytest.mark.parametrize("events", [3, 200])
def test_only_an_event_within_the_time_range_fails_a_query(db, flushes, events):
    start = int(time.time()) - 1000
    paid = [{"_time": start + i, "text": "paid"} for i in range(events)]
    db.post("/api/v1/ingest", paid + [{"_time": start + 500, **ODD}])
    if flushes:
        db.post("/api/v1/cluster/flush", {})
    for command in (f'where match(text, "{PATTERN}")', f'regex text="{PATTERN}"',
                    f'rex field=text "(?P<found>{PATTERN})" | where isnotnull(found)',
                    f'eval found=if(match(text, "{PATTERN}"), 1, 0) | where found=1'):
        assert db.count(f"earliest={start} latest={start + 400} | {command}") == events
        with pytest.raises(Refused, match="too complex"):
            db.count(f"earliest={start} latest={start + 600} | {command}")


def test_a_window_rule_fails_until_the_event_is_gone(db):
    db.post("/api/v1/ingest", ORDINARY + [ODD])
    define_rule(db, "Paid", f'| where match(text, "{PATTERN}") | stats count | where count = 2')
    await_true("the error", lambda: "error" in history(db, "Paid"))
    assert "too complex" in history(db, "Paid")["error"]["detail"]
    delete_odd_event(db)
    await_true("the alert", lambda: {"recovered", "firing"} <= history(db, "Paid").keys())


@pytest.mark.parametrize("flushes", [False, True])
def test_an_event_rule_passes_over_only_that_event(db, flushes):
    rule = {"alert": "Paid", "expr": f'| where match(text, "{PATTERN}")', "repeat": "1s"}
    define(db, "alerts", "Paid", interval="1s", query_offset="0s", rules=[rule])
    await_true("the first tick", lambda: get(db, "alerts")["rules"][0]["last_evaluation"])
    db.post("/api/v1/ingest", ORDINARY * 3 + [ODD] + ORDINARY * 2)
    if flushes:
        db.post("/api/v1/cluster/flush", {})

    def entries(event):
        return [entry for entry in get(db, "alerts/history?rule=Paid&limit=1000")["history"] if entry["event"] == event]

    await_true("all matches", lambda: sum(int(entry["value"]) for entry in entries("matched")) == 10)
    [error] = await_true("the error", lambda: entries("error"))
    assert "one event was not examined" in error["detail"] and "too complex" in error["detail"]
    await_true("the recovery", lambda: entries("recovered"))


@pytest.mark.deployment(keys=True)
def test_a_roles_filter_is_never_skipped(server):
    server.post("/api/v1/ingest", ORDINARY + [ODD])
    define(server, "role", "unpaid", can=["read", "alert"], where=f'NOT text=~"{PATTERN}"')
    key = {"Authorization": "Bearer " + server.create_key(name="team", roles=["unpaid"])}
    define_rule(server, "Seen", "| stats count by user | where count > 0", key)
    await_true("the first tick", lambda: history(server, "Seen"))
    assert history(server, "Seen").keys() == {"error"}
    assert "too complex" in history(server, "Seen")["error"]["detail"]
