"""On an index with hundreds of sparse fields, random pipelines print the same bytes with and without late decoding.
SEARCH_SEED chooses other events and pipelines, and LATE_PIPELINES their number."""

import json
import os
import random

import pytest

from random_searches import loki
from testbed import await_true

SEED, PIPELINES = int(os.environ.get("SEARCH_SEED", 1)), int(os.environ.get("LATE_PIPELINES", 60))
SETTINGS = {"retention": "0", "storage.compaction_interval": "0", "storage.flush_idle_timeout": "1h",
            "storage.row_group_size": 1024, "query.result_cache_bytes": 0}
ROLES = {"rows": {"where": "NOT host=h1"}, "hidden": {"where": "NOT host=h2", "hide": ["ip", "app1*", "req.key"]}}
EVENTS, PROGRAMS = 3000, 50
ODD_VALUES = [7, -1, 1.5, 1e21, 2.5e-7, True, "", "café", 'a "b"\n', "\not", ["x", 2, "x"], [None, 1.25], [], {"a": 3}]

STARTS = ["*", "*", "*", "lease", "n<2000", "host=h3 OR code=*", "NOT retry", "took_ms>50 earliest=1767225700"]
STEPS = [
    "dedup user", "dedup 2 user, host", "dedup code", "sort took_ms, n", "sort -code, n", "sort app2_word, n",
    "reverse", "head 700", "tail 700", "where n % 3 = 0", "search probe", "where isnull(app3_word)",
    "eventstats count AS c by user | where c < 31", "eventstats max(n) AS code by host",
    "streamstats count AS c by user | where c < 4", "streamstats window=3 sum(took_ms) AS app4_word",
    "eval app5_word = null()", "eval x = code . req.took", "eval source = _level", "rex field=user \"(?<app6_word>7)\"",
    "rename code AS app7_word", "rename app8_word AS x", "rename app2* AS b*", "bin took_ms span=10",
    "fields - app1*, *d", "fields - code, _raw", "fields n, user, host, took_ms, app2*, req*", "table _time, n, *r*",
    "join user [| stats count AS c, max(n) AS app2_word by user]", "join type=left user [n<99 | table user, code]",
    "join overwrite=true n [n<999 | fields n, app3*]", "append [n<9]",
    "transaction user maxpause=1m", "transaction host, user rules=splunk", "transaction user mvlist=code maxevents=3",
    "fillnull code", "filldown code", "accum took_ms AS total", "delta n AS d", "trendline sma2(n) AS t", "unroll code",
    "foreach app1*_size [eval <<FIELD>>_x = n]", "spath output=u path=user", "makemv delim=\".\" ip", "nomv code",
]
ENDS = [
    "head 40", "head 40", "eval r = n % 50 | where r = 1", "tail 30", "where n % 50 = 1", "sort -n | head 20",
    "head 9 | tojson", "head 5 | transpose",
    "head 20 | table *", "head 20 | fillnull", "fillnull | stats count by code, app9_word", "head 30 | describe",
    "filldown | stats count by code, req.took", "stats count(app1*), max(*took*) by host", "addtotals | stats count",
    "addtotals app2*_size | stats max(Total)", "fields app3*, n | head 50", "stats first(code), list(app3_size)",
]
WORDS = ["lease", "app2_word", "app12_word", "10.0.7", "secret", "1e", "e+21", "2.5e", "1.25", "true", "café", "CAFÉ",
         '"a \\"b"', '"\\\\not"', '"\\"x\\",2"', "TERM(w3)", "CASE(Probe)", "pro*val", "lease OR secret", "u17 w1"]


def make_lines(rng, first):
    lines = []
    for n in range(first, first + EVENTS // 3):
        program, second = rng.randrange(PROGRAMS), rng.randrange(400)
        event = {"_time": f"2026-01-01T00:{second // 60:02}:{second % 60:02}.{n:06}Z", "n": n,
                 "host": f"h{rng.randrange(5)}", "user": f"u{rng.randrange(100)}", "ip": f"10.0.{rng.randrange(50)}.1",
                 "took_ms": rng.randrange(99), "message": " ".join(rng.sample(["lease", "Probe", "retry", "value"], 2)),
                 f"app{program}_word": f"w{rng.randrange(4)}"}
        if n % 3 == 0:
            event[f"app{program}_size"] = rng.randrange(9)
        if n % 13 == 0:
            event["code"] = rng.choice(ODD_VALUES)
        if n % 17 == 0:
            event[f"odd{n % 12}"] = ODD_VALUES[n % 12]
        if n % 19 == 0:
            event["req"] = rng.choice([{"took": 5, "key": "secret"}, '{"took":900,"key":"secret"}', "no secret"])
        lines.append(json.dumps(event, ensure_ascii=False) + "\n")
    return "".join(lines)


def printed(db, text, token):
    """The rows as they were sent, so that the order of their fields counts."""
    headers = {"Authorization": f"Bearer {token}"} if token else None
    status, answer = db.request("POST", "/api/v1/query/stream", {"q": text}, headers)
    *rows, last = answer.decode().splitlines()
    assert status == 200 and last.startswith('{"__meta"'), f"{text}: {last}"
    return rows


@pytest.mark.deployment(keys=True, settings=SETTINGS)
def test_late_decoding_changes_no_answer(db, s3):
    rng = random.Random(SEED + len(db.nodes))
    for part in range(3):
        if part > 0:
            await_true("a flush", lambda: db.request("POST", "/api/v1/cluster/flush")[0] == 200)
        db.post("/api/v1/ingest", make_lines(rng, part * EVENTS // 3), {"Content-Type": "application/x-ndjson"})
    tokens = {"root": None}
    for name, role in ROLES.items():
        assert loki.define_role(db, name, can=["read"], **role) in (200, 201)
        tokens[name] = db.create_key(name=name, roles=[name])

    asked = [("hidden", f"{word} | head 200") for word in WORDS]
    for _ in range(PIPELINES):
        commands = [rng.choice(STARTS), *rng.sample(STEPS, rng.randrange(4)), rng.choice(ENDS)]
        asked.append((rng.choice(["root", *tokens]), " | ".join(commands)))
    quick = [printed(db, text, tokens[caller]) for caller, text in asked]
    assert db.shortcuts_taken()["late_fields"] > PIPELINES / 3
    assert sum(map(bool, quick)) > len(asked) / 2

    db.reload({"query.disabled_shortcuts": ["late_fields", "text_prefilter"]})
    faults = []
    for (caller, text), rows in zip(asked, quick):
        if (slow := printed(db, text, tokens[caller])) != rows:
            first = next(((a, b) for a, b in zip(rows, slow) if a != b), (len(rows), len(slow)))
            faults.append(f"{caller}: {text}\n  quick: {first[0]!s:.1500}\n  slow:  {first[1]!s:.1500}")
    assert not faults, "\n".join([f"{len(faults)} wrong answers", *faults[:8]])


@pytest.mark.deployment(settings=SETTINGS)
def test_a_page_prints_packed_fields_as_a_stream_does(server):
    server.post("/api/v1/ingest", make_lines(random.Random(SEED), 0), {"Content-Type": "application/x-ndjson"})
    for text in "*", "sort n", "eval x = code | fields - _raw", "fields app*, odd*, code":
        status, page = server.request("POST", "/api/v1/query", {"q": text, "format": "ndjson"})
        assert (status, page.decode().splitlines()) == (200, printed(server, text, None)), text
