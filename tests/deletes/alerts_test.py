"""After a delete's receipt, alerts neither send nor store its events' text, and no notification is lost.

Usage: alerts_test.py LYNXDB [TEST...]
"""

import base64
import json
import sys
import urllib.request
from pathlib import Path

from delete_support import (Deployment, await_blocker, await_receipt, call, cluster_with_etcd, delete, find_text, flush,
                            leftovers, secret_of)
from cluster import run_tests

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "alerts"))
from alerts_support import Inbox, define, eventually, get, rule, send  # noqa: E402

TEXT, USER = secret_of("text"), secret_of("user")
QUOTE = {"line": "{{ $row.message }}"}
RULES = {
    "Plain": ("refused", {}),
    "Quoting": ("refused", {"by": ["user"], "annotations": QUOTE, "labels": {"severity": "page"}}),
    "Window": ("refused | stats count, max(message) as message by user", {"window": "1h", "annotations": QUOTE}),
    # Stays firing although its row is gone.
    "Lasting": ("refused | stats count, max(message) as message by user",
                {"window": "1h", "annotations": QUOTE, "keep_firing_for": "1h"}),
    # The host's other event keeps its label, although the count falls below the threshold.
    "Threshold": ("refused | stats count by host | where count > 3", {"window": "1h"}),
}


def in_metadata(db, text):
    """The files of the metadata and its manifests, and etcd's current values, that hold `text`."""
    places = [name for name in leftovers(db, text) if {"meta", "raft", "manifests"} & set(Path(name).parts)]
    if db.etcd:
        request = urllib.request.Request(db.etcd.url + "/v3/kv/range", b'{"key": "AA==", "range_end": "AA=="}')
        with urllib.request.urlopen(request, timeout=30) as answer:
            values = b"".join(base64.b64decode(pair.get("value", "")) for pair in json.load(answer)["kvs"])
        Path(db.directory, "etcd-values").write_bytes(values)
        places += find_text(db.binary, text, Path(db.directory, "etcd-values"))
    return places


def queue_messages(db, inbox):
    """Leaves a message of each rule waiting for the receiver."""
    inbox.on_message = lambda message: 503
    for name, (expr, keys) in RULES.items():
        define(db, name, expr, repeat="1h", **keys)
    eventually("the first ticks", lambda: all(rule(db, name)["last_evaluation"] for name in RULES))
    send(db, "main", {"host": "a", "user": "ann", "message": "refused kindly"},
         *[{"host": "a", "user": USER, "message": f"refused {TEXT}"}] * 3, age=1)
    eventually("queued messages", lambda: all(rule(db, name)["queued_messages"] for name in RULES))
    eventually("an attempt", lambda: inbox.received)
    flush(db)
    assert in_metadata(db, TEXT) and in_metadata(db, USER) and TEXT in json.dumps(get(db, "/alerts"))


def assert_erased(db, inbox):
    for text in TEXT, USER:
        places = leftovers(db, text) + in_metadata(db, text)
        assert not places, (text, places)
    for node in db.nodes:
        listed = json.dumps(call(node, "GET", "alerts"))
        assert TEXT not in listed and USER not in listed, listed

    inbox.received.clear()
    inbox.on_message = lambda message: None
    for node in db.nodes:
        call(node, "POST", "receivers/hook/test")  # Ends the backoff.
    eventually("recoveries", lambda: inbox.alerts("Window", "resolved") and inbox.alerts("Threshold", "resolved"))
    eventually("empty queues", lambda: not any(rule(db, name)["queued_messages"] for name in RULES))
    sent = json.dumps(inbox.received)
    assert TEXT not in sent and USER not in sent, sent

    plain, = inbox.alerts("Plain")
    assert plain["count"] == 4 and ["kindly" in line for line in plain["samples"]] == [True], plain
    assert sorted((one["labels"]["user"], one["labels"]["severity"], one["count"], one["annotations"]["line"])
                  for one in inbox.alerts("Quoting")) == [
        ("[deleted]", "page", 3, "[deleted]"), ("ann", "page", 1, "refused kindly")]
    for name in ("Window", "Lasting"):
        assert sorted((one["labels"]["user"], one["annotations"]["line"]) for one in inbox.alerts(name, "firing")) == [
            ("[deleted]", "[deleted]"), ("ann", "refused kindly")]
    fired, = [one for one in inbox.alerts("Window", "firing") if one["labels"]["user"] != "ann"]
    assert [one["fingerprint"] for one in inbox.alerts("Window", "resolved")] == [fired["fingerprint"]]
    assert [one["labels"] for one in inbox.alerts("Threshold")] == [{"alertname": "Threshold", "host": "a"}] * 2


def on_one_server(binary):
    inbox = Inbox()
    with Deployment(binary, 1, inbox.settings()) as db:
        queue_messages(db, inbox)
        db.restart()
        entry = delete(db, "main", TEXT)
        eventually("hidden annotations", lambda: TEXT not in json.dumps(get(db, "/alerts")))
        call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
        assert await_receipt(db, entry)["erased_events"] == 3
        assert_erased(db, inbox)


def an_open_incident_is_closed(binary):
    inbox = Inbox()
    with Deployment(binary, 1, inbox.settings()) as db:
        expr, keys = RULES["Lasting"]
        define(db, "Lasting", expr, **keys)
        send(db, "main", {"user": USER, "message": f"refused {TEXT}"}, age=1)
        fired, = eventually("the alert", lambda: inbox.alerts("Lasting"))
        await_receipt(db, delete(db, "main", TEXT, now=True))
        define(db, "Lasting", expr, **RULES["Window"][1])
        resolved, = eventually("its end", lambda: inbox.alerts("Lasting", "resolved"))
        assert (fired["labels"]["user"], resolved["labels"]["user"]) == (USER, "[deleted]")
        assert resolved["fingerprint"] == fired["fingerprint"] and TEXT not in json.dumps(resolved)


def erase_during_a_failover(db, inbox):
    queue_messages(db, inbox)
    entry = delete(db, "main", TEXT)
    evaluator = next(node for node in db.nodes if node.name == get(db, "/alerts")["evaluator"])
    call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
    evaluator.kill()
    await_blocker(db, entry, f"{evaluator.name} is down")
    evaluator.start()
    assert await_receipt(db, entry)["erased_events"] == 3
    db.await_whole()
    assert_erased(db, inbox)


def with_raft(binary):
    inbox = Inbox()
    with Deployment(binary, 3, {**inbox.settings(), "cluster.partition_count": 6}) as db:
        erase_during_a_failover(db, inbox)


def with_etcd(binary):
    inbox = Inbox()
    with cluster_with_etcd(binary, inbox.settings()) as db:
        erase_during_a_failover(db, inbox)


run_tests({test.__name__: test for test in (on_one_server, an_open_incident_is_closed, with_raft, with_etcd)})
