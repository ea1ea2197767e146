"""Random log and metric queries agree with a naive evaluator. LOGQL_SEED and LOGQL_QUERIES choose others, or more."""

import math
import os
import random
from itertools import zip_longest

from loki_client import END, NS, START, before_and_after_flush, generated_logs, lines, points, push, run
from naive_logql import PARSED, Queries

SEED = int(os.environ.get("LOGQL_SEED", 1))
QUERIES = int(os.environ.get("LOGQL_QUERIES", 100))


def random_range(rand):
    return [edge + sign * rand.choice([0, 30 * NS * rand.randrange(50), rand.randrange(1500 * NS)])
            for edge, sign in ((START, 1), (END, -1))]


def compare_log_query(db, rand, queries):
    text, found, _ = queries.log_query(rand.choice([None, *sorted(PARSED)]))
    (start, end), limit = random_range(rand), rand.choice([1, 7, 5000])
    direction = rand.choice(["forward", "backward"])
    found = [each for each in found if start <= each[0] < end]
    expected = found[:limit] if direction == "forward" else found[-limit:]
    got = lines(db, text, start=start, end=end, limit=limit, direction=direction)
    for one, other in zip_longest(got, expected):
        assert one == other, f"{text} {direction}: {one}, not {other}"
    return bool(expected)


def are_close(a, b):
    return math.isclose(a, b, rel_tol=1e-9, abs_tol=1e-6) or math.isnan(a) and math.isnan(b)


def compare_metric_query(db, rand, queries):
    text, at_time = queries.metric_query()
    if rand.random() < 0.25:
        times = [START + 30 * NS * rand.randrange(130)]
        got = points(db, "query", text, time=times[0])
    else:
        (start, end), step = random_range(rand), rand.choice([60, 90, 300, 700]) * NS
        times = range(start // step * step, end + step, step)
        got = points(db, "query_range", text, start=start, end=end, step=step // NS)
    assert set(got) <= set(times), text
    for now in times:
        expected, series = at_time(now), got.get(now, {})
        for key in {*expected, *series}:
            assert key in expected and key in series and are_close(series[key], expected[key]), (
                f"{text} at {(now - START) / NS}: {key} is {series.get(key)}, not {expected.get(key)}")
    return bool(got)


def check_random_queries(db):
    entries = generated_logs(SEED)
    push(db, entries)
    rand = random.Random(SEED)
    queries = Queries(rand, entries)
    for _ in before_and_after_flush(db):
        # A shipper's replay changes no answer, whether or not the first copies have been flushed.
        push(db, rand.sample(entries, len(entries) // 10))
        for compare, count in (compare_log_query, QUERIES // 2), (compare_metric_query, QUERIES):
            with_results = sum(compare(db, rand, queries) for _ in range(count))
            assert with_results > count / 2, "most queries should find something"


if __name__ == "__main__":
    run([check_random_queries])
