"""Events whose answers are known without asking any LynxDB: computed here, from what was sent."""

import collections
import json
import math
import random
import time

from cluster import await_true

HOUR = 3600


def percentile(values, percent):
    """Linearly interpolated between ranks, as docs/guide/aggregates.md says."""
    values = sorted(values)
    rank = (len(values) - 1) * percent / 100
    below = math.floor(rank)
    above = min(below + 1, len(values) - 1)
    return values[below] + (values[above] - values[below]) * (rank - below)


def is_same(got, expected):
    if isinstance(expected, float) and isinstance(got, (int, float)):
        return math.isclose(got, expected, rel_tol=1e-9)
    if isinstance(expected, dict) and isinstance(got, dict):
        return got.keys() == expected.keys() and all(is_same(got[k], expected[k]) for k in got)
    if isinstance(expected, list) and isinstance(got, list):
        return len(got) == len(expected) and all(map(is_same, got, expected))
    return got == expected


def level_of(node):
    """Its cluster's feature level."""
    status, body = node.request("GET", "/api/v1/cluster/status")
    assert status == 200, (status, body[:300])
    return json.loads(body)["data"]["feature_level"]


def as_json(event):
    """Prices have two digits behind the point, whatever they are."""
    others = {name: value for name, value in event.items() if name != "price"}
    return f'{json.dumps(others)[:-1]}, "price": {event["price"]:.2f}}}'


class Facts:
    """Of an index of their own, so that writers may go on meanwhile."""

    def __init__(self, seed=1, start=None):
        self.rng = random.Random(seed)
        self.events = []
        self.batches = []  # (batch id, body)
        # Within what is kept.
        self.start = start or int(time.time()) // HOUR * HOUR - 48 * HOUR

    def _make(self, i):
        rng = self.rng
        return {"_time": self.start + i * 7.25, "n": i, "host": f"host-{rng.randrange(20)}",
                "level": rng.choice(["info", "info", "warn", "error"]), "user": f"u{rng.randrange(300)}",
                "ms": round(rng.expovariate(0.02), 3), "code": rng.choice([200, 200, 404, 500]),
                "size": rng.choice([10, 500, "none"]), "price": rng.choice([0.99, 1.5, 2.25, 12.5, 100.0]),
                "message": f"request {i:06d} of {rng.choice(['Alpha', 'beta', 'gamma'])} done"}

    def add(self, nodes, batches=6, size=50):
        """New events, and some batches of before once more: to each node some."""
        old = self.rng.sample(self.batches, min(len(self.batches), 2 * len(nodes)))
        new = []
        for _ in range(batches):
            events = [self._make(len(self.events) + k) for k in range(size)]
            self.events += events
            new.append((f"facts-{len(self.batches) + len(new)}", "\n".join(map(as_json, events))))
        for i, (batch_id, body) in enumerate(old + new):
            self._deliver(nodes, i, batch_id, body)
        self.batches += new

    @staticmethod
    def _deliver(nodes, first, batch_id, body):
        tries = iter(range(first, first + 100_000))

        def taken():
            try:
                status, answer = nodes[next(tries) % len(nodes)].request(
                    "POST", "/api/v1/ingest", body,
                    {"X-LynxDB-Batch-Id": batch_id, "X-Index": "facts",
                     "Content-Type": "application/x-ndjson"})
            except OSError:
                return False
            assert status in (200, 429, 503), f"{batch_id}: {status} {answer[:300]}"
            return status == 200
        await_true(f"an answer to {batch_id}", taken, 300)

    def groups(self, *fields):
        found = collections.defaultdict(list)
        for event in self.events:
            found[tuple(event[field] for field in fields)].append(event)
        return sorted(found.items(), key=lambda item: [(isinstance(key, str), key) for key in item[0]])

    def questions(self):
        """(query, rows)"""
        newest = self.events[::-1]
        yield "stats count", [{"count": len(self.events)}]
        yield "stats count by host", [{"host": host, "count": len(rows)}
                                      for (host,), rows in self.groups("host")]
        yield ("stats sum(n) as n, avg(ms) as mean, min(ms) as low, max(ms) as high, dc(user) as users "
               "by level, code"), [
            {"level": level, "code": code, "n": sum(row["n"] for row in rows),
             "mean": math.fsum(row["ms"] for row in rows) / len(rows),
             "low": min(row["ms"] for row in rows), "high": max(row["ms"] for row in rows),
             "users": len({row["user"] for row in rows})}
            for (level, code), rows in self.groups("level", "code")]
        yield "stats p50(ms) as p50, p95(ms) as p95, p99(ms) as p99 by level", [
            {"level": level, **{f"p{p}": percentile([row["ms"] for row in rows], p) for p in (50, 95, 99)}}
            for (level,), rows in self.groups("level")]
        hours = collections.Counter(int(event["_time"]) // HOUR for event in self.events)
        yield "timechart span=1h count | stats sum(count) as all, max(count) as most", [
            {"all": len(self.events), "most": max(hours.values())}]
        yield "head 20 | table n, host", [{"n": row["n"], "host": row["host"]} for row in newest[:20]]
        yield 'search "alpha done" | stats count', [
            {"count": sum("Alpha" in row["message"] for row in newest)}]
        yield 'search "request 0000" code>=500 | table n, message', [
            {"n": row["n"], "message": row["message"]} for row in newest
            if "request 0000" in row["message"] and row["code"] >= 500]
        yield "search size>=100 | stats count by size", [
            {"size": size, "count": len(rows)} for (size,), rows in self.groups("size") if size == 500]
        yield "where n % 7 = 3 | sort -ms, n | head 10 | table n, ms", [
            {"n": row["n"], "ms": row["ms"]}
            for row in sorted(self.events, key=lambda row: (-row["ms"], row["n"])) if row["n"] % 7 == 3][:10]
        # Values that a node cannot print as they were written are the same numbers all the same.
        yield "search price=1.5 OR price=100 | stats count, sum(price) as sum, max(price) as high", [
            {"count": len(rows), "sum": math.fsum(rows), "high": max(rows)}
            for rows in [[row["price"] for row in self.events if row["price"] in (1.5, 100.0)]]]
        users = collections.Counter(event["user"] for event in self.events)
        yield "stats count by user | sort -count, user | head 5", [
            {"user": user, "count": count}
            for user, count in sorted(users.items(), key=lambda item: (-item[1], item[0]))[:5]]

    def check(self, nodes):
        for text, expected in self.questions():
            for node in nodes:
                got = node.query(f"FROM facts | {text}", 300)
                assert is_same(got, expected), (
                    f"{node.name}: {text}\n  expected {json.dumps(expected)[:1500]}\n"
                    f"  got      {json.dumps(got)[:1500]}")
