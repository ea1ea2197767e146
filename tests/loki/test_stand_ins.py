"""Patterns from stored templates are those of the visible lines, though excluded lines stand in for them."""

import json

import pytest
from loki_client import END, NS, START, define_role, entry, get, key_with, push

LINES = 80_000
FIRST, LAST = 200, LINES - 200
QUERIES = ["| patterns", "| patterns similar=0 by app", "| stats count by template(_message) | sort count",
           "| eval t = template(_raw) | dedup t | table t", "| spotlight"]


def time_of(n):
    return START + n * (END - START) // LINES


def entries():
    """Lines of one sentence share a row group. The oldest and the newest are excluded, each in one of three ways."""
    for n in range(LINES):
        team = "own" if FIRST <= n < LAST and n % 20 > 1 else ("other", "gone")[n % 2]
        if n < FIRST // 2 or n >= LAST + FIRST // 2:
            team = "own"
        word = "public" if team == "own" and FIRST <= n < LAST else "secret"
        line = f"served /files/{word}/{n % 97}/x in {n % 700}ms" if n % 3 else f"mail for {word}{n}@shop.com queued"
        if word == "secret" and n % 7 == 0:
            line = f"the secret is kept {n} times"
        yield entry(time_of(n), line, metadata={"team": team}, app="shop")


@pytest.mark.deployment(keys=True, settings={"query.result_cache_bytes": 0})
def test_no_excluded_line_shows_or_counts(db):
    def answers(search, headers):
        bounds = {"from": str(time_of(FIRST)), "to": str(time_of(LAST))}
        found = [db.post("/api/v1/query", {"q": f"{search} {query}", **bounds}, headers)["data"] for query in QUERIES]
        assert "secret" not in json.dumps(found)
        return [each["rows" if "rows" in each else "events"] for each in found]

    every = list(entries())
    visible = sum("public" in each.line for each in every)
    push(db, every)
    db.post("/api/v1/cluster/flush", None)
    db.post("/api/v1/deletes", {"index": "main", "filter": "team=gone"})
    assert define_role(db, "own", can=["read"], where="team!=other") < 300
    readers = [("team!=other", None), ("*", key_with(db, "own"))]
    fast = [answers(*reader) for reader in readers]
    assert db.shortcuts_taken()["text_windows"] > 0
    assert [sum(row[1] for row in found[0]) for found in fast] == [visible, visible]

    found = get(db, "patterns", readers[1][1], query='{app="shop"}', start=time_of(FIRST), end=time_of(LAST),
                step=(END - START) // NS)
    assert found["warnings"]
    assert [each["pattern"] for each in found["data"]] == ["served <_> in <_>", "mail for <_> queued"]

    db.reload({"query.disabled_shortcuts": ["all"]})
    assert [answers(*reader) for reader in readers] == fast
