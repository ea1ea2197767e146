"""Fields whose values differ in type, and what Grafana's buttons make of them."""

import json

from grafana import query
from logs import START_MS, Json, Server, ask, msearch, search

DOCUMENTS: list[Json] = [
    {"message": "java.io.IOException in disk", "level": "SEVERE", "status": 200, "host": "a", "ms": 1},
    {"message": "disk full", "level": "WARNING", "status": "-", "host": "a", "ms": 9, "sizes": 4},
    {"message": "timeout", "level": "error", "status": "404", "host": "b", "ms": 6},
    {"message": 42, "level": 50, "status": 500, "host": "b", "ms": 6},
    {"message": "timeout", "host": "c", "ms": 7, "sizes": [1, 13]},
]


def found(server: Server, text: str) -> list[int]:
    answer = search(server, {"query": query(text, START_MS, START_MS + 9)}, "mixed")
    return sorted(hit["_source"]["n"] for hit in answer["hits"]["hits"])


def buckets(server: Server, grouping: Json, inner: Json = None) -> list[Json]:
    answer = search(server, {"size": 0, "aggs": {"2": {**grouping, "aggs": inner or {}}}}, "mixed")
    return list(answer["aggregations"]["2"]["buckets"])


def keys(server: Server, terms: Json, inner: Json = None) -> list[Json]:
    return [bucket["key"] for bucket in buckets(server, {"terms": terms}, inner)]


def gives_columns_one_type(server: Server) -> None:
    rows = [hit["_source"] for hit in search(server, {"sort": ["n"]}, "mixed")["hits"]["hits"]]
    assert [row["message"] for row in rows] == [str(each["message"]) for each in DOCUMENTS]
    assert [row.get("level") for row in rows] == ["SEVERE", "WARNING", "error", "error", None]
    assert sorted(keys(server, {"field": "status"})) == ["-", "200", "404", "500"]
    assert keys(server, {"field": "ms", "order": {"_key": "asc"}}) == [1, 6, 7, 9]
    hosts = {"terms": {"field": "host"}}
    by_host = buckets(server, hosts, {"3": {"terms": {"field": "status", "missing": "none"}}})
    assert {type(inner["key"]) for bucket in by_host for inner in bucket["3"]["buckets"]} == {str}
    top = {"top_metrics": {"metrics": [{"field": "status"}], "size": "1", "sort": [{"n": "desc"}]}}
    by_number = buckets(server, {"terms": {"field": "n"}}, {"1": top})
    assert [bucket["1"]["top"][0]["metrics"]["status"] for bucket in by_number] == [200, None, 404, 500, None]


def filters_by_what_rows_show(server: Server) -> None:
    assert found(server, 'level:"warn"') == found(server, 'level:"WARNING"') == [1]
    assert found(server, 'level:"error"') == [0, 2, 3]
    assert found(server, 'disk timeout AND host:"b"') == [2]
    assert found(server, 'disk timeout AND -host:"a" AND ms:>6') == [4]
    assert found(server, '+disk full AND status:"200"') == [0]
    assert found(server, "java.*Exception") == found(server, "message:java.*Exception") == [0]


def orders_terms(server: Server) -> None:
    figures = {"1": {"extended_stats": {"field": "ms"}}}
    assert keys(server, {"field": "host", "order": {"1[std_upper]": "desc"}}, figures) == ["a", "c", "b"]
    assert keys(server, {"field": "host", "order": {"1[std_lower]": "desc"}}, figures) == ["c", "b", "a"]
    assert keys(server, {"field": "ms", "order": {}})[0] == 6


def shifts_each_number_of_a_list(server: Server) -> None:
    answer = buckets(server, {"histogram": {"field": "sizes", "interval": 10, "offset": 2, "missing": 31}})
    assert [(bucket["key"], bucket["doc_count"]) for bucket in answer] == [(-8, 1), (2, 1), (12, 1), (22, 3)]


def reads_patterns(server: Server) -> None:
    assert search(server, {}, "nothing, mixed")["hits"]["total"]["value"] == len(DOCUMENTS)
    assert "includes nothing" in msearch(server, {}, index="-mixed")[0]["error"]["reason"]
    assert not ask(server, "POST", "/_bulk", '{"index":{"_index":"_audit"}}\n{"message":"forged"}\n')["errors"]
    forged = {"query": {"match": {"message": "forged"}}}
    assert search(server, forged, "_audit")["hits"]["hits"] == []
    assert [hit["_index"] for hit in search(server, forged, "*")["hits"]["hits"]] == ["main:_audit"]


def check(server: Server) -> None:
    lines = ('{"index":{"_index":"mixed"}}\n' + json.dumps({"@timestamp": START_MS + n, "n": n, **document}) + "\n"
             for n, document in enumerate(DOCUMENTS))
    assert not ask(server, "POST", "/_bulk", "".join(lines))["errors"]
    for part in (gives_columns_one_type, filters_by_what_rows_show, orders_terms, shifts_each_number_of_a_list,
                 reads_patterns):
        part(server)
