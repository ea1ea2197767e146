"""Every registered command, function and LogQL stage answers or refuses within twice its memory limit, and
stops when it is cancelled. The names come from the registries, so a new one is covered without being listed.

LIMITS_SEED=N repeats one seed, and LIMITS_NAME=NAME narrows the run to one name.
"""
import json
import os
import random
import subprocess

import pytest

from large_queries import GENERATORS, VALUES, inputs
from lookups.lookup_support import geo_database
from watched_server import SETTINGS, WatchedServer


def prepare(db):
    """Stores the inputs, and whatever the examples of commands refer to."""
    for index, events in inputs().items():
        db.post(f"/api/v1/ingest?index={index}", events)
    db.post("/api/v1/cluster/flush", {})
    db.post("/api/v1/queries", {"name": "errors", "q": "FROM values"})
    macro = {"files": {"macro.yaml": json.dumps({"macro": "errors", "definition": "eval a=a.a"})}}
    assert db.request("PUT", "/api/v1/definitions", macro)[0] == 200
    db.post("/api/v1/query", {"q": "FROM rows | table a, b, c | outputlookup t"})
    db.settings["geoip.city_file"] = os.path.join(db.directory, "geo.mmdb")
    with open(db.settings["geoip.city_file"], "wb") as file:
        file.write(geo_database())
    return WatchedServer(db)


@pytest.fixture
def watched(deploy):
    return prepare(deploy(1, settings=SETTINGS))


def drop_collected_events(db):
    """Their flush and merges would count towards whichever query runs half a minute later."""
    db.post("/api/v1/cluster/flush", {})
    assert db.request("DELETE", "/api/v1/indexes/summary?now=true")[0] in (200, 404)


def run_a_valid_query(watched, seed, kind, name, detail):
    rng = random.Random(f"{seed} {kind} {name}")
    for _ in range(2000):
        request = GENERATORS[kind](rng, name, detail)
        outcome = watched.run({**request, "from": "-2h"})
        if outcome.fault or not outcome.is_invalid():
            return request["q"], outcome
    return request["q"], outcome._replace(fault="has no valid query; extend large_queries.py")


def check_all_names(binary, watched, seeds):
    listed = subprocess.check_output([os.path.join(os.path.dirname(binary), "registered_names")], text=True)
    entries = [line.split("\t") for line in listed.splitlines()]
    assert {kind for kind, _, _ in entries} == set(GENERATORS)
    faults = []
    for seed in seeds:
        for kind, name, detail in entries:
            if os.environ.get("LIMITS_NAME", name) != name:
                continue
            query, outcome = run_a_valid_query(watched, seed, kind, name, detail)
            if name == "collect":
                drop_collected_events(watched.db)
            if outcome.fault:
                faults.append(f"seed {seed}, {kind} {name}: {query[:60]} ... {query[-100:]}: {outcome}")
    assert not faults, "\n".join(faults)


def test_every_name_keeps_its_limits(binary, watched):
    check_all_names(binary, watched, [int(os.environ.get("LIMITS_SEED", 0))])


def test_rows_that_share_a_large_value_keep_the_limits(watched):
    shared = f'FROM rows | eval c="{VALUES["same"]}" | '
    for query in (shared + "stats values(c) by b", shared + "eventstats list(c)", shared + "dedup c, b",
                  shared + "xyseries b a c", shared + "eval x=mvfilter(c) | stats count(x)",
                  "FROM rows | join a [FROM same_numbers_noise | eval a=1]",
                  "FROM numbers_texts_numbers | streamstats values(b) by a"):
        outcome = watched.run({"q": query})
        assert not outcome.fault and not outcome.is_invalid(), (query[-60:], outcome)


def test_lists_that_fill_the_limit_are_not_held_twice(watched):
    for call in "mvappend(b, t)", "mvappend(tostring(b), t)", "mvmap(mvappend(b, b), t)":
        query = f'FROM rows | eval t="{VALUES["array"]}" | eval x={call} | stats count(x)'
        outcome = watched.run({"q": query}, cancel_after_seconds=10)
        assert not outcome.fault and "QUERY_MEMORY_EXCEEDED" in outcome.answer, (call, outcome)


def test_joins_free_the_rows_that_they_have_spilled(watched):
    rows = "FROM numbers_texts_numbers"
    outcome = watched.run({"q": rows + f" | appendcols [{rows}]" * 30}, cancel_after_seconds=3)
    assert not outcome.fault and not outcome.is_invalid(), outcome


def test_many_seeds(binary, watched):
    check_all_names(binary, watched, range(1, 6))
