"""The endpoints of Loki's query API, as Grafana, Logs Drilldown and logcli call them."""

import json
import time
from collections import Counter
from urllib.parse import urlencode

from loki_client import (CATEGORIZE, END, MIDNIGHT, NS, START, ask, before_and_after_flush, entry, generated_logs, get,
                         key_of, lines, points, push, run)

LOGS = generated_logs()
ALL = '{env=~".+"}'
LATER = END + 600 * NS
TIES = [entry(LATER + i // 7 * NS, f"tie {i}", app="ties", side="ab"[i % 2]) for i in range(70)]


def of_app(app):
    return [each for each in LOGS if each.stream["app"] == app]


def bytes_by(entries, key):
    totals = Counter()
    for each in entries:
        totals[key(each)] += len(each.line.encode())
    return totals


def compare_grafana_requests(db):
    assert points(db, "query", "vector(1)+vector(1)", time=4000000000) == {4000000000 * NS: {(): 2}}
    assert points(db, "query_range", "1+1", start=60, end=120, step=60) == {60 * NS: {(): 2}, 120 * NS: {(): 2}}
    assert get(db, "query", query="1/4", time=7)["data"]["result"] == [7, "0.25"]
    assert get(db, "query", query="vector(1)/0", time=7.5)["data"]["result"] == [{"metric": {}, "value": [7.5, "NaN"]}]
    newest = [each for each in of_app("ledger") if "trace" in each.metadata][-1]
    form = urlencode({"query": '{app="ledger"} |= `` | logfmt op | trace!=""', "start": START, "end": END, "limit": 1,
                      "step": "2000ms", "unknown": "x"})
    headers = {**CATEGORIZE, "Content-Type": "application/x-www-form-urlencoded", "X-Query-Tags": "Source=test"}
    data = db.post("/loki/api/v1/query_range", form, headers)["data"]
    assert list(data)[:3] == ["resultType", "encodingFlags", "result"]
    classes = {"structuredMetadata": newest.metadata, "parsed": {"op": newest.line.split()[1][3:]}}
    assert list(data["result"][0].items()) == [("stream", newest.stream),
                                               ("values", [[str(newest.time), newest.line, classes]])]


def compare_labels_and_series(db):
    for path in "labels", "label":
        assert get(db, path) == {"status": "success", "data": ["app", "env", "service_name", "zone"]}
    assert get(db, "labels", query='{app="shop", zone=""}')["data"] == ["app", "env", "service_name"]
    assert get(db, "label/app/values")["data"] == ["edge", "ledger", "shop"]
    assert get(db, "label/zone/values", query='{zone!="north"}')["data"] == ["south"]
    for name in "pod", "level", "__stream_shard__", "a%22b":
        assert get(db, f"label/{name}/values") == {"status": "success"}
    series = get(db, "series", **{"match[]": ['{app="shop"}', '{zone="north"}']})["data"]
    assert sorted(map(key_of, series)) == sorted({key_of(each.stream) for each in LOGS if each.stream["app"] == "shop"
                                                  or each.stream.get("zone") == "north"})
    assert get(db, "series", **{"match[]": '{app="none"}'})["data"] == []
    assert get(db, "detected_labels", query='{app="edge"}')["detectedLabels"] == [
        {"label": name, "cardinality": count} for name, count in [("app", 1), ("env", 2), ("service_name", 1),
                                                                  ("zone", 2)]]
    assert get(db, "detected_labels", query='{app="none"}') == {}


def compare_volumes(db):
    shop = of_app("shop")
    total = sum(len(each.line.encode()) for each in shop)
    assert get(db, "index/stats", query='{app="shop"}') == {"streams": 6, "chunks": 6, "entries": len(shop),
                                                            "bytes": total}
    by_service = bytes_by(LOGS, lambda each: (("service_name", each.stream["app"]),))
    assert points(db, "index/volume", '{service_name=~".+"}', limit=5000) == {END: by_service}
    assert points(db, "index/volume", '{service_name=~".+"}', limit=2) == {END: dict(by_service.most_common(2))}
    by_zone = bytes_by([each for each in shop if "zone" in each.stream], lambda each: (("zone", each.stream["zone"]),))
    assert points(db, "index/volume", '{app="shop"}', targetLabels="zone") == {END: by_zone}
    by_name = points(db, "index/volume", '{app="shop"}', aggregateBy="labels")[END]
    assert by_name == {(("app", ""),): total, (("env", ""),): total, (("service_name", ""),): total,
                       (("zone", ""),): sum(by_zone.values())}
    steps = points(db, "index/volume_range", '{app="shop"}', step=600)
    assert sorted(steps) == list(range(START + 600 * NS, END + 1, 600 * NS))
    assert sum(step[(("app", "shop"),)] for step in steps.values()) == total


def compare_detected_fields(db):
    fields = get(db, "detected_fields", query='{app="ledger"}', line_limit=1000)["fields"]
    described = {field["label"]: (field["type"], field["parsers"]) for field in fields}
    assert described.pop("rows")[0] in ("int", "float")
    assert described == {"detected_level": ("string", None), "trace": ("string", None), "size": ("bytes", ["logfmt"]),
                         "took": ("duration", ["logfmt"]),
                         **dict.fromkeys(["level", "op", "msg"], ("string", ["logfmt"]))}
    fields = get(db, "detected_fields", query='{app="shop"} |= "503"')["fields"]
    status = next(field for field in fields if field["label"] == "http_status")
    assert status == {"label": "http_status", "type": "int", "cardinality": 1, "parsers": ["json"],
                      "jsonPath": ["http", "status"]}
    assert get(db, "detected_field/user/values", query='{app="shop"}')["values"] == ["ana", "bo", "chloé"]
    assert get(db, "detected_fields", query='{app="none"}') == {}
    assert get(db, "detected_field/none/values", query='{app="shop"}') == {}


def compare_patterns(db):
    for app in "shop", "ledger", "edge":
        counts, seconds = Counter(), Counter()
        for found in get(db, "patterns", query=f'{{app="{app}"}}', step=600)["data"]:
            for second, count in found["samples"]:
                counts[found["pattern"], found["level"]] += count
                seconds[second * NS] += count
        assert seconds == Counter(each.time - each.time % (600 * NS) for each in of_app(app))
        assert len(counts) < len(of_app(app)) / 2
        for (pattern, level), count in counts.most_common(5):
            assert "<_>" in pattern
            assert len(lines(db, f'{{app="{app}"}} |> `{pattern}` | detected_level="{level}"')) >= count, pattern
    assert get(db, "patterns", query='{app="none"}')["data"] == []


def compare_paging(db):
    """As logcli does: the next page begins at the last timestamp, and the lines seen there are discarded."""
    for direction in "forward", "backward":
        seen, start, end = [], LATER, LATER + 60 * NS
        while page := [each[:2] for each in lines(db, '{app="ties"}', start=start, end=end, limit=10,
                                                  direction=direction) if each[:2] not in seen]:
            seen += page
            start, end = (page[-1][0], end) if direction == "forward" else (start, page[0][0] + 1)
        assert sorted(seen) == sorted(each[:2] for each in TIES), direction
        firsts = [lines(db, '{app="ties"}', start=LATER, end=LATER + NS, limit=3, direction=direction)
                  for _ in range(3)]
        assert firsts[0] == firsts[1] == firsts[2], "every node must break ties in the same way"


def compare_split_days(db):
    assert lines(db, ALL, end=MIDNIGHT) + lines(db, ALL, start=MIDNIGHT) == [
        (each.time, each.line, {**each.stream, **each.metadata}) for each in LOGS]
    query = f"sum by (app) (count_over_time({ALL}[5m]))"
    whole = points(db, "query_range", query, step=300)
    assert whole == {**points(db, "query_range", query, step=300, end=MIDNIGHT - 300 * NS),
                     **points(db, "query_range", query, step=300, start=MIDNIGHT)}
    assert sum(sum(step.values()) for step in whole.values()) == len(LOGS)


def compare_intervals(db):
    for direction, entries in ("forward", LOGS), ("backward", LOGS[::-1]):
        expected = [entries[0].time]
        for each in entries:
            expected += [each.time] if abs(each.time - expected[-1]) >= 300 * NS else []
        got = lines(db, ALL, interval="5m", limit=8, direction=direction)
        assert [each[0] for each in got] == sorted(expected[:8])


def check_endpoints(db):
    push(db, LOGS + TIES)
    for _ in before_and_after_flush(db):
        for compare in (compare_grafana_requests, compare_labels_and_series, compare_volumes, compare_detected_fields,
                        compare_patterns, compare_paging, compare_split_days, compare_intervals):
            compare(db)


def check_default_range(db):
    now = time.time_ns()
    push(db, [entry(now - minutes * 60 * NS, str(minutes), app="recent") for minutes in (90, 30, 1)])
    for since, expected in (None, ["30", "1"]), ("5m", ["1"]), ("1d", ["90", "30", "1"]):
        assert [each[1] for each in lines(db, '{app="recent"}', start=None, end=None, since=since)] == expected


def check_other_protocols(db):
    at = START - 3600 * NS
    line = json.dumps({"timestamp": at // NS, "level": "WARNING", "namespace": "pay", "price": 1.5})
    db.post("/api/v1/ingest?index=native", line, {"X-Source": "till", "X-Host": "h1"})
    labels = {"index": "native", "source": "till", "host": "h1", "namespace": "pay", "service_name": "till"}
    hour = {"start": at, "end": at + NS}
    for _ in before_and_after_flush(db):
        assert get(db, "series", **hour)["data"] == [labels]
        assert lines(db, '{index="native"} | json price', **hour) == [
            (at, line, {**labels, "detected_level": "warn", "price": "1.5"})]


def check_patterns_of_many_lines_are_estimated(db):
    at = START - 9000 * NS
    push(db, [entry(at + i, f"sent {i}" if i % 4 else "queue is full", app="busy") for i in range(60_000)])
    for _ in before_and_after_flush(db):
        found = get(db, "patterns", query='{app="busy"}', start=at, end=at + NS)["data"]
        assert [each["pattern"] for each in found] == ["sent <_>", "queue is full"]
        for each, count in zip(found, (45_000, 15_000)):
            assert abs(each["samples"][0][1] - count) < 1000, each  # Over ten standard deviations.
    # A stand-in may be made from a hidden line, so no query can ask for one.
    status, body = db.request("POST", "/api/v1/query", {"q": '| logql_entries "{}" "" stand_ins=1'})
    assert status == 400 and b"stand_ins" in body


def check_refusals(db):
    push(db, [entry(START - 7200 * NS + i, f"n={i}", app="many") for i in range(30)])
    many = {"start": START - 7200 * NS, "end": START - 7100 * NS}
    counts = 'sum by (n) (count_over_time({app="many"} | logfmt [1m]))'

    def refuses(status, words, path="query_range", **parameters):
        answer = ask(db, path, **{**many, **parameters})
        assert answer[0] == status and words in answer[1].decode(), (parameters, answer)

    refuses(400, "line 2, col", query='{app="many"}\n| json |')
    refuses(400, "query is missing")
    refuses(400, "direction", query=ALL, direction="sideways")
    refuses(400, "limit", query=ALL, limit=0)
    refuses(400, "start", query=ALL, start="yesterday")
    refuses(400, "11000", query=counts, start=0, end=11_001, step=1)
    assert len(points(db, "query_range", "vector(1)", start=9, end=110_011, step=10)) == 11_003
    refuses(400, "query_range", "query", query=ALL)
    refuses(400, "aggregateBy", "index/volume", query=ALL, aggregateBy="size")
    refuses(400, "JSONParserErr", query='count_over_time({app="many"} | json [1m])')
    push(db, [entry(many["start"] + i, '{"n":1,"text":"a' + end, app="cut") for i, end in enumerate(['"}', ""])])
    cut = 'sum(count_over_time({app="cut"} | json | %s [1h]))'
    assert points(db, "query", cut % "n=1", time=many["end"]) == {many["end"]: {(): 2}}
    refuses(400, "JSONParserErr", query=cut % 'text!="b"')
    refuses(500, "match", query=f"{counts} / on () {counts}", allow_500=True)
    db.reload({"loki.max_series": 29, "loki.max_lines": 20})
    refuses(400, "loki.max_series", query=counts)
    drilldown = {"X-Query-Tags": "Source=grafana-lokiexplore-app"}
    partial = get(db, "query_range", drilldown, query=counts, **many)
    assert [series["metric"]["n"] for series in partial["data"]["result"]] == sorted(map(str, range(30)))[:29]
    assert "maximum number of series (29)" in partial["warnings"][0]
    refuses(400, "loki.max_lines", query=ALL, limit=21)
    refuses(400, "loki.max_lines", "detected_fields", query=ALL, line_limit=21)
    assert len(lines(db, '{app="many"}', limit=None, **many)) == 20
    assert get(db, "drilldown-limits")["limits"]["max_entries_limit_per_query"] == 20
    db.reload({"loki.max_series": 30, "loki.max_lines": 5000})
    assert len(get(db, "query_range", query=counts, **many)["data"]["result"]) == 30
    assert "warnings" not in get(db, "query_range", drilldown, query=counts, **many)


def check_formatting_and_version(db):
    assert get(db, "format_query", query='{a = "b"}|="c"')["data"] == '{a="b"} |= "c"'
    assert get(db, "status/buildinfo")["revision"].startswith("lynxdb-")


if __name__ == "__main__":
    run([check_endpoints, check_default_range, check_other_protocols, check_patterns_of_many_lines_are_estimated,
         check_refusals, check_formatting_and_version])
