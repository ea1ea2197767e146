"""An event that is too costly for a regular expression stops no view or rule, and gets past no role."""
import json

import pytest

from large_queries import SLOW_REGEX, VALUES
from testbed import await_true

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


def test_a_view_goes_on_and_says_so(db):
    db.post("/api/v1/ingest", ORDINARY + [ODD])
    db.post("/api/v1/cluster/flush", {})
    define(db, "view", "mv_a", query=f'FROM main | where match(text, "{PATTERN}") | stats count by user')
    await_true("the backfill", lambda: all(get(db, "views/mv_a")["status"] == "active" for _ in db.nodes))
    assert db.query("FROM mv_a | table user, count") == [{"user": "ann", "count": 2}]
    assert any("a view treats some events as not matching" in node.log_text() for node in db.nodes)

    db.post("/api/v1/ingest", ORDINARY + [ODD])
    answer = db.post("/api/v1/query", {"q": "FROM mv_a | stats sum(count)"})
    assert answer["data"]["rows"] == [[4]]
    assert "treats some events as not matching" in str(answer["meta"]["hints"])


def test_a_rule_goes_on_and_says_so(db):
    hosts = range(24)  # Spread over all nodes, where newer events that do not match must not use up `head`.
    for events in ORDINARY + [ODD], [{"text": "left"}] * 100:
        db.post("/api/v1/ingest", [{"host": f"h{i}", **event} for i in hosts for event in events
                                   if i == 0 or event is not ODD])
    matches = f'| where match(text, "{PATTERN}") | head 50 | stats count'
    define_rule(db, "Paid", f"{matches} | where count = {2 * len(hosts)}")
    await_true("the alert and its gap", lambda: {"firing", "gap"} <= history(db, "Paid").keys())
    assert "too long for a regular expression" in history(db, "Paid")["gap"]["detail"]
    assert "error" not in history(db, "Paid")


@pytest.mark.deployment(keys=True)
def test_a_roles_filter_is_never_skipped(server):
    server.post("/api/v1/ingest", ORDINARY + [ODD])
    define(server, "role", "unpaid", can=["read", "alert"], where=f'NOT text=~"{PATTERN}"')
    key = {"Authorization": "Bearer " + server.create_key(name="team", roles=["unpaid"])}
    define_rule(server, "Seen", "| stats count by user | where count > 0", key)
    await_true("the first tick", lambda: history(server, "Seen"))
    assert history(server, "Seen").keys() == {"error"}
    assert "too complex" in history(server, "Seen")["error"]["detail"]
