"""Lynx Flow is its SPL2, and its own commands give what Python computes, also with little memory.

Also checks query.disabled_shortcuts on running servers.
"""

import bisect
import collections
import datetime
import itertools
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import run  # noqa: E402

START = int(time.time()) - 86400
COUNT = 6000
SPL2_FORMS = {
    "from a, b[2026-01-01..2026-01-02]": "FROM a, b | search earliest=2026-01-01 latest=2026-01-02",
    "| where f? | x >= 5": "| where f IS NOT NULL | where x >= 5",
    "| let a = 1, b = a | keep a, b | omit b": "| eval a = 1, b = a | fields a, b | fields - b",
    "| select a as x, b": "| table a, b | rename a AS x",
    "| group by k, l compute avg(x)": "| stats avg(x) by k, l",
    "| every 5m by k compute count()": "| bin _time span=5m | stats count() by _time, k",
    "| order by a desc, b | take 5": "| sort -a, b | head 5",
    "| running window=3 sum(x) by k | enrich max(x)": "| streamstats window=3 sum(x) by k | eventstats max(x)",
    "| explode f as a": "| eval a = f | unroll a",
    "| rank top 3 by x": "| where x IS NOT NULL | sort -x | head 3",
    "| bottomby 3 f using avg(x) compute dc(y)": "| stats avg(x), dc(y) by f | rank bottom 3 by avg(x)",
    "| top 3 f by avg(x)": "| topby 3 f using avg(x)",
    "| bottom 3 f": "| rare 3 f",
    "| latency x every 1m": "| every 1m compute p50(x) AS p50, p95(x) AS p95, p99(x) AS p99, count() AS count",
    "| percentiles x by k": "| stats p50(x) AS p50, p75(x) AS p75, p90(x) AS p90, p95(x) AS p95, p99(x) AS p99 by k",
    "| errors": "| search _level IN (error, fatal) | stats count",
    "| rate by k": "| every 1m by k compute count() AS rate",
    "| slowest g": "| topby 10 g using max(duration_ms)",
    "| proportion x > 1 as n": "| stats count(x > 1) AS n_num, count AS n_den | eval n = n_num / n_den",
    "| impact by k": "| stats count AS n by k | eventstats sum(n) AS total_n | eval percent = n / total_n * 100"
                     " | sort -percent",
    "| baseline f window=5": "| streamstats current=false window=5 avg(f) AS baseline_f, stdev(f) AS stdev_f"
                             " | eval delta_f = f - baseline_f, z_f = delta_f / stdev_f",
    "| changes f by k": "| sort _time | streamstats current=false last(f) AS previous_f by k | where previous_f != f",
    "| exemplars 2 by k": "| sort -_time | dedup 2 k",
    "| glimpse": "| head 1000 | describe",
}


def make_events():
    """Times are distinct. Each span's parent, if it has one, is an earlier span of its trace."""
    rng = random.Random(57)
    spans = collections.defaultdict(list)
    events = []
    for n, second in enumerate(sorted(rng.sample(range(80000), COUNT))):
        trace = f"t{n // 200 + rng.randrange(8)}"
        event = {"time": START + second, "n": n, "host": f"web-{rng.randrange(9)}", "pad": f"{n:x}-" * 60,
                 "ms": rng.randrange(100) + (1000 if rng.random() < 0.02 else 0), "trace_id": trace, "span_id": f"s{n}",
                 "a": list(range(rng.randrange(2, 5))), "b": ["x", "y", "z"]}
        if rng.random() < 0.9:
            event["user"] = f"u{rng.randrange(40)}"
        if spans[trace] and rng.random() < 0.95:
            event["parent_id"] = rng.choice(spans[trace])
        spans[trace].append(event["span_id"])
        events.append(event)
    return events


def grouped(events, key):
    groups = collections.defaultdict(list)
    for event in events:
        groups[event.get(key)].append(event)
    return groups


def iso(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def sessions(events):
    rows = []
    for user, own in grouped(events, "user").items():
        cut = []
        for event in own:
            if not cut or event["time"] - cut[-1][-1]["time"] > 600 or event["time"] - cut[-1][0]["time"] > 1800:
                cut.append([])
            cut[-1].append(event)
        rows += [[event["n"], f"{user or ''}@{iso(session[0]['time'])}", iso(session[-1]["time"]), len(session)]
                 for session in cut for event in session]
    return sorted(rows)


def call_trees(events):
    def below(children, parent, depth):
        for event in children[parent]:
            yield [event["n"], depth]
            yield from below(children, event["span_id"], depth + 1)
    return [row for own in grouped(events, "trace_id").values() for row in below(grouped(own, "parent_id"), None, 0)]


def limits(method, values):
    if method == "iqr":
        low, _, high = statistics.quantiles(values, method="inclusive")
        return low - 1.5 * (high - low), high + 1.5 * (high - low)
    middle = statistics.median(values) if method == "mad" else statistics.mean(values)
    margin = (3.5 * 1.4826 * statistics.median(abs(value - middle) for value in values) if method == "mad"
              else 3 * statistics.stdev(values))
    return middle - margin, middle + margin


def outliers(events, method):
    bounds = {host: limits(method, [event["ms"] for event in own]) for host, own in grouped(events, "host").items()}
    return [[event["n"]] for event in events if not bounds[event["host"]][0] <= event["ms"] <= bounds[event["host"]][1]]


def description(events, name):
    values = [event[name] for event in events if name in event]
    return [name, len(values), len(set(values)), min(values), max(values)]


def rollup(events, spans):
    rows = []
    for name, seconds in spans.items():
        totals = collections.Counter()
        for event in events:
            totals[iso(event["time"] // seconds * seconds), event["host"]] += event["ms"]
        rows += [[name, *key, total] for key, total in sorted(totals.items())]
    return rows


def mean_ranks(values):
    ordered = sorted(values)
    return [(bisect.bisect_left(ordered, value) + bisect.bisect_right(ordered, value) + 1) / 2 for value in values]


def correlation(events, method):
    sides = [event["ms"] for event in events], [event["ms"] + event["n"] % 70 / 4 for event in events]
    return [[len(events), round(statistics.correlation(*map(mean_ranks if method == "spearman" else list, sides)), 9)]]


def expected_answers(events):
    pairs = collections.Counter(pair for event in events for pair in itertools.zip_longest(event["a"], event["b"]))
    return {
        "| sessionize maxpause=10m maxspan=30m by user | where len(pad) > 0"
        " | keep n, session_id, session_end, session_events | order by n": sessions(events),
        "| trace | where len(pad) > 0 | keep n, depth": call_trees(events),
        "| describe user, ms, span_id | keep field, count, distinct, min, max":
            [description(events, name) for name in ("user", "ms", "span_id")],
        '| keep a, b | explode a, b | let pair = f"{a}/{b}" | group by pair compute count()':
            sorted([f"{'' if a is None else a}/{b or ''}", count] for (a, b), count in pairs.items()),
        **{f"| outliers ms method={method} by host | keep n | order by n": outliers(events, method)
           for method in ("iqr", "mad", "zscore")},
        "| rollup 6h, 30m by host compute sum(ms)": rollup(events, {"6h": 21600, "30m": 1800}),
        **{f"| let load = ms + n % 70 / 4.0 | correlate ms load method={method}"
           " | let r = round(correlation, 9) | keep n, r": correlation(events, method)
           for method in ("pearson", "spearman")},
    }


EVENTS = make_events()
LINES = "".join(json.dumps(event) + "\n" for event in EVENTS)
ANSWERS = expected_answers(EVENTS)


def compare(query, rows):
    got, expected = [list(row.values()) for row in rows], ANSWERS[query]
    wrong = next((pair for pair in itertools.zip_longest(got, expected) if pair[0] != pair[1]), None)
    assert expected and wrong is None, (query, wrong)


def command_line(binary, *words):
    # With a server named, `explain` would ask it.
    environment = {name: value for name, value in os.environ.items() if name != "LYNXDB_SERVER"}
    done = subprocess.run([binary, *words], env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=300)
    assert done.returncode == 0, (words, done.stderr)
    return done.stdout


def test_pipe_mode(binary):
    for flow, spl2 in SPL2_FORMS.items():
        assert command_line(binary, "explain", flow) == command_line(binary, "explain", spl2), flow
    assert "stats avg(x) by k" in command_line(binary, "explain", "| group by k compute avg(x)")
    with tempfile.NamedTemporaryFile("w", suffix=".ndjson") as file:
        file.write(LINES)
        file.flush()
        for query in ANSWERS:
            rows = command_line(binary, "query", "--file", file.name, "--max-memory", "4mb", "-F", "ndjson", query)
            compare(query, map(json.loads, rows.splitlines()))


def check_flow_commands(db):
    middle = LINES.index("\n", len(LINES) // 2) + 1
    db.post("/api/v1/ingest/raw?index=flow", LINES[:middle])
    db.post("/api/v1/cluster/flush", {})
    db.post("/api/v1/ingest/raw?index=flow", LINES[middle:])
    for query in ANSWERS:
        compare(query, db.query("from flow " + query))


def check_disabled_shortcuts(db):
    db.post("/api/v1/ingest/raw?index=short", "".join(LINES.splitlines(keepends=True)[:600]))
    db.post("/api/v1/cluster/flush", {})
    queries = ["search ms>50 | sort -ms, n | head 5 | table n", "search user=u7 | head 3 | table n",
               "sort -_time | dedup host | table n", "stats min(n), max(ms)", "top 1 user by host",
               'where lower(host) LIKE "%-3" | stats count by user | sort -count, user | head 2',
               "join host [stats count by host] | stats sum(count)"]

    def answers_and_shortcuts(disabled):
        db.reload({"query.disabled_shortcuts": disabled})
        before = db.shortcuts_taken()
        return [db.query("from short | " + query) for query in queries], set(db.shortcuts_taken() - before)

    rows, taken = answers_and_shortcuts([])
    assert all(rows) and {"best_rows", "like_case", "scan_filters"} <= taken, (rows, taken)
    assert answers_and_shortcuts(["all"]) == (rows, set())
    for name in ("best_rows", "scan_filters", "whole_filters", "scan_limit"):
        same, rest = answers_and_shortcuts([name])
        assert same == rows and name not in rest and "like_case" in rest, (name, same, rest)


if __name__ == "__main__":
    test_pipe_mode(sys.argv[1])
    run([check_flow_commands, check_disabled_shortcuts], settings={"query.max_query_memory_bytes": "8mb"})
