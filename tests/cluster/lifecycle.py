"""Three nodes ingest, alert, restart, erase and back up while clients write and read. This is the scenario that
puts a whole cluster under the sanitizers: a report from any process fails it, including one at shutdown.

Usage: lifecycle.py LYNXDB
"""

import contextlib
import itertools
import json
import signal
import sys
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import check_metadata, run_tests
from sanitizer_reports import no_sanitizer_reports

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "alerts"), str(TESTS / "deletes")]
from alerts_support import Inbox, await_ticks, define, eventually, iso, rule  # noqa: E402
from delete_support import Deployment, await_receipt, delete, flush, leftovers, secret_of, unstarted  # noqa: E402
from backup_support import cli, config_of  # noqa: E402

SECRET = secret_of("web")
HOSTS = ["a", "b", "c"]
RULES = {
    "Refusals": ("FROM web | search refused", {"by": ["host"], "repeat": "0s"}),
    "Busy": ("FROM web | stats count by host | where count >= 20", {"window": "1h"}),
    "Steady": ("FROM steady | stats count | where count > 0", {"window": "1h"}),
}


def ingest(node, index, events):
    """Retries with one batch id, so the events are stored once."""
    body = "\n".join(json.dumps({"time": iso(time.time()), **event}) for event in events)
    headers = {"X-LynxDB-Batch-Id": f"{index}-{events[0]['n']}", "Content-Type": "application/x-ndjson"}
    eventually(f"a write to {node.name}",
               lambda: node.request("POST", f"/api/v1/ingest?index={index}", body, headers)[0] == 200)
    return events


def send_requests(db, first, count):
    """Each node gets a third. Every fourth request is refused, and every tenth has the secret."""
    events = [{"n": n, "host": HOSTS[n % 3], "message": "refused" if n % 4 == 0 else "served",
               "token": SECRET if n % 10 == 0 else "none"} for n in range(first, first + count)]
    for i, node in enumerate(db.nodes):
        ingest(node, "web", events[i * count // 3:(i + 1) * count // 3])
    return events


@contextlib.contextmanager
def clients(db, written):
    """One client for each node writes to the index `steady` and reads what the background threads change."""
    stopping = threading.Event()
    numbers = itertools.count(len(written))

    def work(node):
        paths = itertools.cycle(["/api/v1/alerts", "/metrics", "/api/v1/status", "/api/v1/deletes"])
        while not stopping.wait(0.3):
            written.extend(ingest(node, "steady", [{"n": next(numbers), "host": node.name}]))
            status, body = node.request("GET", next(paths))
            assert status in (200, 503), (status, body)

    with ThreadPoolExecutor(len(db.nodes)) as pool:
        running = [pool.submit(work, node) for node in db.nodes]
        try:
            yield
        finally:
            stopping.set()
        for client in running:
            client.result()


def check_alerts(db, inbox, events):
    """Each refusal was reported once, and each host's alert fired once."""
    def reported():
        return sum((Counter({alert["labels"]["host"]: alert["count"]})
                    for alert in inbox.alerts("Refusals", "event")), Counter())

    def fired():
        return sorted(alert["labels"]["host"] for alert in inbox.alerts("Busy", "firing") if "host" in alert["labels"])

    refusals = Counter(event["host"] for event in events if event["message"] == "refused")
    eventually("the alerts", lambda: reported().total() >= refusals.total() and len(fired()) >= len(HOSTS))
    for name in RULES:
        await_ticks(db, name, 1)
    assert reported() == refusals, (reported(), refusals)
    assert fired() == HOSTS, fired()
    assert rule(db, "Busy")["state"] == "firing"


def check_events(nodes, index, events):
    for node in nodes:
        stored = [row["n"] for row in node.query(f"FROM {index} | table n")]
        assert sorted(stored) == sorted(event["n"] for event in events), (node.name, index)
        by_host = {row["host"]: row["count"] for row in node.query(f"FROM {index} | stats count by host")}
        assert by_host == Counter(event["host"] for event in events), (node.name, by_host)


def stop(db):
    """An orderly shutdown, so that the sanitizers see it too."""
    for node in db.nodes:
        node.signal(signal.SIGTERM)
    codes = {node.name: node.process.wait(120) for node in db.nodes}
    for node in db.nodes:
        node.process = None
    assert set(codes.values()) == {0}, codes


def lifecycle(binary):
    inbox, steady = Inbox(), []
    settings = {**inbox.settings(), "cluster.partition_count": 3, "storage.flush_idle_timeout": "2s"}
    with no_sanitizer_reports(), Deployment(binary, 3, settings) as db:
        with clients(db, steady):
            for name, (expr, keys) in RULES.items():
                define(db, name, expr, **keys)
            await_ticks(db, "Refusals", 0)
            events = send_requests(db, 0, 120)
            check_alerts(db, inbox, events)

        # The evaluator now finds stored rules while the rest of its node is still starting.
        stop(db)
        db.start()
        with clients(db, steady):
            flush(db)
            events += send_requests(db, 120, 60)
            check_alerts(db, inbox, events)
            check_events(db.nodes, "web", events)

            assert leftovers(db, SECRET)
            kept = [event for event in events if event["token"] != SECRET]
            receipt = await_receipt(db, delete(db, "web", now=True))
            assert receipt["erased_events"] == len(events) - len(kept), receipt
            check_events(db.nodes, "web", kept)
            cli(db, "backup", "create", "backups")
        check_events(db.nodes, "steady", steady)
        check_metadata(db.nodes)
        stop(db)
        assert leftovers(db, SECRET) == []

        cli(db, "backup", "verify", "backups")
        with unstarted(binary, 1, inbox.settings()) as restored:
            cli(db, "restore", "backups", "--config", config_of(restored))
            restored.start()
            check_events(restored.nodes, "web", kept)
            stop(restored)


run_tests({"lifecycle": lifecycle})
