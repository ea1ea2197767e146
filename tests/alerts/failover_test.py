"""While the evaluating node is killed or paused around its commits and sends, the reported counts equal the
acknowledged matches, no timer restarts, and a repeated message is the same message.

Usage: failover_test.py LYNXDB [FAULT...]
"""

import collections
import json
import random
import signal
import sys
import threading
import time

from alerts_support import Deployment, Inbox, await_ticks, define, eventually, get, iso, rule, send

inbox = Inbox()
rng = random.Random(53)


class Writer(threading.Thread):
    """Sends numbered events, some a day late, and retries each batch until it is acknowledged."""

    def __init__(self, db):
        super().__init__(daemon=True)
        self.db = db
        self.matches = collections.Counter()
        self.stopping = threading.Event()
        self.rng = random.Random(1)

    def run(self):
        batch = 0
        while not self.stopping.wait(0.2):
            batch += 1
            events = [{"time": iso(time.time() - self.rng.choice([0, 0, 30, 86400])), "n": 10 * batch + i,
                       "host": f"h{self.rng.randrange(4)}", "status": self.rng.choice([200, 500])} for i in range(10)]
            while not self.is_acknowledged(batch, "\n".join(map(json.dumps, events))):
                time.sleep(0.1)
            self.matches.update(event["host"] for event in events if event["status"] == 500)

    def is_acknowledged(self, batch, body):
        headers = {"X-LynxDB-Batch-Id": f"batch-{batch}", "Content-Type": "application/x-ndjson"}
        try:
            return self.rng.choice(self.db.nodes).request("POST", "/api/v1/ingest", body, headers, seconds=5)[0] == 200
        except OSError:
            return False


def evaluator(db):
    def active():
        nodes = [node for node in db.nodes if b"alert_evaluator 1\n" in node.request("GET", "/metrics")[1]]
        return nodes[0] if len(nodes) == 1 and get(db, "/alerts")["evaluator"] == nodes[0].name else None
    return eventually("one evaluator", active)


def strike(db, number, status=None, delay=None):
    """Signals the evaluator while it waits for the answer to a message, or `delay` seconds after that answer.
    Returns once its successor has sent messages and the node is back."""
    node = evaluator(db)
    struck = threading.Event()
    interrupted = []

    def hit():
        node.signal(number)
        struck.set()

    def on_message(message):
        if message["rule"] != "Matches" or interrupted:
            return None
        interrupted.append(message["id"])
        if delay is None:
            hit()
        else:
            threading.Timer(delay, hit).start()
        return status

    inbox.on_message = on_message
    assert struck.wait(120), "no message was sent"
    before = len(inbox.messages("Matches"))
    eventually("messages from the successor", lambda: len(inbox.messages("Matches")) >= before + 2, 180)
    if delay is None:
        assert [message["id"] for message in inbox.received].count(interrupted[0]) >= 2
    if number == signal.SIGKILL:
        node.kill()
        node.start()
    else:
        node.signal(signal.SIGCONT)
    db.await_whole()


# The delivery is committed within 0.1 s of the answer, and the next tick a second after the last one.
FAULTS = {
    "kill_during_send": lambda db: strike(db, signal.SIGKILL),
    "pause_during_send": lambda db: strike(db, signal.SIGSTOP),
    "pause_during_retry": lambda db: strike(db, signal.SIGSTOP, status=503),
    "kill_around_delivery_commit": lambda db: strike(db, signal.SIGKILL, delay=rng.uniform(0, 0.15)),
    "pause_around_delivery_commit": lambda db: strike(db, signal.SIGSTOP, delay=rng.uniform(0, 0.15)),
    "kill_around_tick_commit": lambda db: strike(db, signal.SIGKILL, delay=rng.uniform(0.8, 1)),
    "pause_around_tick_commit": lambda db: strike(db, signal.SIGSTOP, delay=rng.uniform(0.8, 1)),
}


def counts_of(alerts):
    counts = collections.Counter()
    for alert in alerts:
        counts[alert["labels"]["host"]] += alert["count"]
    return counts


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with Deployment(sys.argv[1], 3, inbox.settings()) as db:
        send(db, "steady", {"msg": "x"}, age=2)
        define(db, "Matches", "status=500", by=["host"], repeat="0s")
        define(db, "Firing", "FROM steady | stats count", window="1h", interval="2s")
        define(db, "Pending", "FROM steady | stats count", window="1h", interval="2s", **{"for": "1h"})
        for name in ("Firing", "Pending"):
            await_ticks(db, name, 1)
        timers = [rule(db, name)["alerts"][0]["since"] for name in ("Firing", "Pending")]
        writer = Writer(db)
        writer.start()
        for name in sys.argv[2:] or FAULTS:
            FAULTS[name](db)
            print("survived", name, flush=True)
        writer.stopping.set()
        writer.join()
        await_ticks(db, "Matches", 2)
        assert counts_of(inbox.alerts("Matches", "event")) == writer.matches
        first = {}
        for message in inbox.received:
            if message["kind"] == "event":
                assert first.setdefault(message["id"], counts_of(message["alerts"])) == counts_of(message["alerts"])
        assert timers == [rule(db, name)["alerts"][0]["since"] for name in ("Firing", "Pending")]
        about_state = [alert for name in ("Firing", "Pending") for alert in inbox.alerts(name)
                       if "_broken" not in alert["labels"]]
        assert [alert["status"] for alert in about_state] == ["firing"], about_state
        print(f"ok: {sum(writer.matches.values())} matches, {len(inbox.received)} messages")


main()
