"""A server's limits refuse what is too costly, and nothing else."""
import pytest

from large_queries import SLOW_REGEX, VALUES
from testbed import Refused

pytestmark = pytest.mark.deployment(settings={"query.max_query_memory_bytes": "32mb"})


def test_a_refused_search_fails_the_query_instead_of_not_matching(db):
    db.post("/api/v1/ingest", [{"text": VALUES["noise"]}])
    for _ in "in memory", "in a segment":
        with pytest.raises(Refused, match="too complex"):
            db.count(f'* | where NOT match(text, "{SLOW_REGEX}")')
        db.post("/api/v1/cluster/flush", {})


def test_far_more_than_the_limit_may_pass_through_a_query(server):
    rows = f'| makeresults count=300000 | streamstats count AS n | eval text=n."{"x" * 1000}"'
    spilled = server.query(rows + " | sort -n | stats first(n) AS n, max(len(text)) AS size")
    assert spilled == [{"n": 300000, "size": 1006}]
    status, body = server.request("POST", "/api/v1/query/stream", {"q": rows + " | table text"}, seconds=300)
    assert status == 200 and body.count(b"\n") == 300001 and b"__meta" in body[-2000:]


def test_many_events_with_lists_are_grouped_a_few_at_a_time(server):
    ten = list(range(10))
    server.post("/api/v1/ingest", [{"a": ten, "b": ten, "c": ten, "n": n} for n in range(1000)])
    rows = server.query("* | sort n | stats count, first(n) AS first, last(n) AS last by a, b, c")
    assert rows == [{"a": a, "b": b, "c": c, "count": 1000, "first": 0, "last": 999}
                    for a in ten for b in ten for c in ten]
