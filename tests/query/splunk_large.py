"""Splunk's commands on mixed events that exceed the query's memory, compared with Python's results.

Usage: splunk_large.py LYNXDB [NODES...]. 0 nodes is pipe mode; the default is 0, 1 and 3.
"""

import json
import random
import signal
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from datetime import datetime, timezone
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import Deployment  # noqa: E402

COUNT = 24_000
START = 1_768_471_200
MEMORY = "32mb"
HOSTS = ["a", "b", "c"]


def make_events():
    """One per second. Each field m_N occurs only in a part of the input, so batches differ in their columns."""
    rng = random.Random(57)
    events = []
    for n in range(COUNT):
        time = datetime.fromtimestamp(START + n, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        event = {"_time": time, "host": rng.choice(HOSTS), "n": n, "note": rng.randbytes(150).hex()}
        if rng.random() < 0.8:
            event[f"m_{n * 5 // COUNT}"] = rng.randrange(100)
        events.append(event)
    return events


def metrics(event):
    return {name: value for name, value in event.items() if name.startswith("m_")}


def window_sum(events):
    total, windows = 0, defaultdict(list)
    for event in events:
        windows[event["host"]] = [n for n in windows[event["host"]] if event["n"] - n < 10] + [event["n"]]
        total += sum(windows[event["host"]])
    return total


def cases(events):
    by_host = {host: Counter() for host in HOSTS}
    for event in events:
        by_host[event["host"]].update(metrics(event))
    sums = sum(by_host.values(), Counter())
    total = sum(sums.values())
    lacking = sum(len(sums) - len(metrics(event)) for event in events)
    hours = Counter(event["n"] // 3600 for event in events)
    yield "stats sum(m_*) AS m_* by host", [{"host": host, **by_host[host]} for host in HOSTS]
    yield "rename m_* AS x_* | stats sum(x_4) AS last", [{"last": sums["m_4"]}]
    yield "eval k=0 | foreach m_* [eval k = k + if(isnull(<<FIELD>>), 1, 0)] | stats sum(k) AS k", [{"k": lacking}]
    yield "addtotals m_* | stats sum(Total) AS total", [{"total": total}]
    yield "fields n, m_* | untable n name v | stats sum(v) AS v by name", \
        [{"name": k, "v": sums[k]} for k in sorted(sums)]
    yield "appendpipe [stats dc(note) AS notes] | stats count, max(notes) AS notes", \
        [{"count": COUNT + 1, "notes": COUNT}]
    yield "eval g=n%4000 | fields g, n | mvcombine n | stats count, sum(n) AS n", \
        [{"count": 4000, "n": sum(range(COUNT))}]
    yield "fields n | sort n | appendcols [| fields n | sort -n | rename n AS m] | stats count by tostring(n+m) AS s", \
        [{"s": str(COUNT - 1), "count": COUNT}]
    yield "sort _time | streamstats time_window=10s sum(n) AS w by host | stats sum(w) AS w", \
        [{"w": window_sum(events)}]
    yield "stats sparkline(count, 1h) AS s", [{"s": [hours[hour] for hour in sorted(hours)]}]
    yield "timechart span=1h per_hour(eval(1)) AS r | fields r", [{"r": hours[hour]} for hour in sorted(hours)]
    yield 'stats count by host | map search="search host=$host$ | stats sum(m_0) AS m"', \
        [{"m": by_host[host]["m_0"]} for host in HOSTS]


def check(where, run, events):
    for query, expected in cases(events):
        rows = run("| " + query)
        assert rows == expected, f"{where}: {query}\nexpected {expected[:5]}\ngot {rows[:5]}"
    print(f"{where}: ok", flush=True)


def as_lines(events):
    return "".join(json.dumps(event) + "\n" for event in events)


def check_pipe(binary, events):
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "events.log")
        path.write_text(as_lines(events))

        def run(query):
            command = [binary, "query", "--file", path, "--max-memory", MEMORY, "-F", "ndjson", "--", query]
            done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
            assert done.returncode == 0, f"{query}: {done.stderr}"
            return [json.loads(line) for line in done.stdout.splitlines()]

        check("pipe", run, events)


def check_servers(binary, nodes, events):
    with Deployment(binary, nodes, {"retention": "0", "query.max_query_memory_bytes": MEMORY}) as db:
        db.post("/api/v1/ingest/raw", as_lines(events[:COUNT * 2 // 3]))
        db.post("/api/v1/cluster/flush", {})
        db.post("/api/v1/ingest/raw", as_lines(events[COUNT * 2 // 3:]))
        check(f"{nodes} nodes", db.query, events)


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    events = make_events()
    for nodes in map(int, sys.argv[2:] or [0, 1, 3]):
        if nodes == 0:
            check_pipe(sys.argv[1], events)
        else:
            check_servers(sys.argv[1], nodes, events)


if __name__ == "__main__":
    main()
