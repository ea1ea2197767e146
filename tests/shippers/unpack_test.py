"""unpack_* over mixed logs, on one server and on three nodes: results, hints, zones and limits."""

import json
import random
import subprocess
import sys
import time
from collections import Counter

from deployment import run

NOW = int(time.time()) - 600
OFFSET = 2 * 3600  # The servers' ingest.default_timezone.


def make_requests():
    rng = random.Random(1)
    return [{"at": NOW + i % 300, "backend": rng.choice(["carts", "pay", "img"]), "tt": rng.randrange(900),
             "status": rng.choice([200, 200, 503])} for i in range(600)]


def haproxy_line(request):
    local = time.strftime("%d/%b/%Y:%H:%M:%S.000", time.gmtime(request["at"] + OFFSET))
    return (f'10.0.0.7:51234 [{local}] shop {request["backend"]}/s1 0/0/1/2/{request["tt"]} {request["status"]} 512 '
            f'- - ---- 9/9/3/1/0 0/0 "GET /cart HTTP/1.1"')


REQUESTS = make_requests()


def ingest(db, source, lines):
    db.post("/api/v1/ingest/raw", "".join(line + "\n" for line in lines), {"X-Source": source})


def hints_of(db, query, headers=None):
    return "\n".join(db.post("/api/v1/query", {"q": query}, headers)["meta"].get("hints", []))


def check_aggregates(db):
    lines = [haproxy_line(request) for request in REQUESTS]
    ingest(db, "lb", lines[:300])
    db.post("/api/v1/cluster/flush", {})
    ingest(db, "lb", lines[300:])
    ingest(db, "app", [json.dumps({"msg": "saved", "n": n}) for n in range(300)])
    expected = Counter()
    for request in REQUESTS:
        expected[request["backend"]] += request["tt"] if request["status"] >= 500 else 0
    for _ in db.nodes:
        rows = db.query("| unpack_haproxy | where status >= 500 | stats sum(tt) AS tt by backend")
        assert {row["backend"]: row["tt"] for row in rows} == expected, rows


def check_default_zone(db):
    rows = db.query("source=lb | unpack_haproxy | stats min(eval(tonumber(timestamp))) AS first")
    assert rows == [{"first": NOW}], rows


def check_hints(db):
    for query in ["source=lb | stats avg(tt)", "source=lb tt>100", "source=lb | table _time, tt",
                  "source=lb | top tt", "source=lb tt>1 | stats count",
                  "source=lb | timechart span=1m count by tt"] * len(db.nodes):
        assert "| unpack_haproxy extracts tt" in hints_of(db, query), (query, hints_of(db, query))
    for query in ["source=app | stats avg(tt)", "source=lb | stats avg(price)", "| unpack_haproxy | stats avg(tt)"]:
        assert "unpack_" not in hints_of(db, query), query


def check_hints_obey_key_restrictions(db):
    key = {"Authorization": "Bearer " + db.create_key(name="app", scope="query", sources=["app"])}
    assert "unpack_" not in hints_of(db, "NOT saved | stats avg(tt)", key)


def pipe(query, text, *flags):
    return subprocess.run([sys.argv[1], "query", "-F", "ndjson", *flags, "--", query], input=text, text=True,
                          capture_output=True, timeout=120)


def check_pipe_mode():
    assert "unpack_haproxy" in pipe("| stats avg(tt)", haproxy_line(REQUESTS[0])).stderr
    # Each row would add columns of its own.
    lines = "".join(json.dumps({"body": json.dumps({f"k{i}_{k}": 1 for k in range(20)})}) + "\n" for i in range(2000))
    done = pipe("| unpack_json field=body | tail 1", lines, "--max-memory", "32mb")
    assert done.returncode != 0 and "memory" in done.stderr, done.stderr
    done = pipe("| unpack_json field=body | stats sum(k7_7) AS n", lines, "--max-memory", "32mb")
    assert done.stdout == '{"n":1}\n', done.stderr


if __name__ == "__main__":
    check_pipe_mode()
    run([check_aggregates, check_default_zone, check_hints, check_hints_obey_key_restrictions], keys=True,
        settings={"ingest.default_timezone": "+02:00"})
