"""LogQL's parsers and filters give the same answers from stored columns as from lines, and read less."""

import json
import random

import pytest
from loki_client import END, NS, START, ask, define_role, entry, get, key_with, push

SETTINGS = {"query.result_cache_bytes": 0}
ODD_LINES = ['{"level":"error","status":"5xx","took":1.50}', '{"level": "error", "status": 503, "took": 2e3}\n',
             '{"level":"info","level":"error","status":500}', '{"level":"\\u0065rror","user":"u\\u0037","status":5',
             '{"level":null,"req":{"path":["/a"]},"req_path":"/b","app":"other"}', '{"req.path":"/a","user":"u7"}',
             'level=error status=500 took=3 user=u7 and some words', 'level="error" status= user="u\\u0037"',
             '[error] status=500', 'panic: request completed', '', '{"msg":"x level=error y","took":"slow"}']


def entries(count):
    rng = random.Random(1)
    for i in range(count):
        fields = {"level": rng.choice(["info"] * 9 + ["error"]), "status": rng.choice([200, 200, 404, 500]),
                  "took": rng.randrange(1000) / 8, "user": f"u{rng.randrange(count)}",
                  "id": f"{rng.getrandbits(64):x}"}
        app = rng.choice(["json", "json", "pairs", "odd"])
        line = " ".join(f"{name}={value}" for name, value in fields.items())
        if app != "pairs":
            line = json.dumps({**fields, "msg": "request completed", "req": {"path": rng.choice(["/a", "/b"])}},
                              separators=(",", ":"))
        if app == "odd" and rng.random() < 0.3:
            line = rng.choice(ODD_LINES)
        yield entry(START + NS + i * 50_000_007, line, metadata={"user": "u7"} if i % 997 == 0 else {}, app=app)


def queries():
    rng = random.Random(2)
    parsers = ["| json", "| logfmt", "| json | logfmt", '| json level, status, took, user, req_path="req.path"',
               "| logfmt level, status, took, user", '| pattern "level=<level> <_>"']
    filters = ["", '| level="error"', "| status>=500", '| user="u7"', '| req_path=~"/a|/c"', '| level!="info"',
               '| took>120 or status="5xx"', '| took="1.50"']
    line_filters = ["", "", '!= "request completed"', '|= `"status": 5`', '|~ "(?i)ERROR|panic"', '!~ "}$"']
    for _ in range(60):
        logs = (f'{{app=~"{rng.choice(["json", "pairs", "odd", ".+"])}"}} {rng.choice(line_filters)} '
                f'{rng.choice(parsers)} {rng.choice(filters)}')
        by = rng.choice(["app", "level", "req_path, detected_level", "status, __error__"])
        yield rng.choice([logs, f"sum by ({by}) (count_over_time({logs} | drop __error__ [10m]))",
                          f"sum by ({by}, __error__) (count_over_time({logs} [10m]))",
                          f'quantile_over_time(0.9, {logs} | unwrap took | __error__="" [10m]) by ({by})'])


def answers(db, headers=None):
    found = {}
    for query in queries():
        status, body = ask(db, "query_range", headers, query=query, step=600, limit=50)
        found[query] = json.loads(body)["data"]["result"] if status == 200 else status
    return found


def store(db, count):
    push(db, list(entries(count)))
    db.post("/api/v1/cluster/flush", None)


@pytest.mark.deployment(keys=True, settings=SETTINGS)
def test_answers_are_those_of_the_lines(db):
    store(db, 3000)
    assert define_role(db, "support", can=["read"], hide=["user"]) < 300
    assert define_role(db, "errors", can=["read"], where="level=error") < 300
    readers = [None, key_with(db, "support"), key_with(db, "errors")]
    fast = [answers(db, reader) for reader in readers]
    assert db.shortcuts_taken()["skip_raw"] > 0
    assert sum(isinstance(result, list) and len(result) > 0 for result in fast[0].values()) > 20
    db.reload({"query.disabled_shortcuts": ["all"]})
    for reader, expected in zip(readers, fast):
        assert answers(db, reader) == expected


@pytest.mark.deployment(settings=SETTINGS)
@pytest.mark.parametrize("steps", [
    [{"run": 'eval level="error", took=took*2 | rename status AS req_path'}],
    [{"run": 'eval _raw=replace(_raw, "500", "200")'}, {"mask": {"field": "user"}}]], ids=["fields", "lines"])
def test_parsers_read_the_line_whatever_a_pipeline_or_a_delete_does(server, steps):
    pipeline = {"pipeline": "edit", "match": "status=500", "steps": steps}
    assert server.request("PUT", "/api/v1/definitions/pipeline/edit", pipeline)[0] < 300
    push(server, list(entries(3000)))
    from_lines = answers(server)  # Unflushed events have no notes.
    server.post("/api/v1/cluster/flush", None)
    assert answers(server) == from_lines
    server.post("/api/v1/deletes", {"index": "main", "filter": "status=404", "now": True})
    rest = answers(server)
    server.reload({"query.disabled_shortcuts": ["all"]})
    assert answers(server) == rest != from_lines


def read(db, query):
    """The result, and the events that were read for it."""
    data = get(db, "query_range", query=query, start=START + 600 * NS, end=END, step=600)["data"]
    return data["result"], data["stats"]["summary"]["totalLinesProcessed"]


@pytest.mark.deployment(settings=SETTINGS)
def test_summaries_count_by_parsed_labels_unless_a_line_is_in_doubt(server):
    store(server, 30_000)
    counts = [f'sum by (app) (count_over_time({{app="{app}"}} | {parser} | level="error" | drop __error__ [10m]))'
              for app, parser in (("json", "json"), ("pairs", "logfmt"), ("odd", "json"))]
    fast = [read(server, query) for query in counts]
    assert [(len(result), lines_read > 0) for result, lines_read in fast] == [(1, False), (1, False), (1, True)]
    server.reload({"query.disabled_shortcuts": ["all"]})
    assert [read(server, query)[0] for query in counts] == [result for result, _ in fast]


@pytest.mark.deployment(settings=SETTINGS)
def test_the_key_index_serves_parsed_labels(server):
    plain = [each for each in entries(30_000) if each.stream["app"] == "json"]
    push(server, plain)
    server.post("/api/v1/cluster/flush", None)
    query = '{{app="json"}} | json | id="{}"'
    assert read(server, query.format("0123456789abcdef")) == ([], 0)
    (stream,), _ = read(server, query.format(json.loads(plain[-1].line)["id"]))
    assert stream["values"] == [[str(plain[-1].time), plain[-1].line]]
