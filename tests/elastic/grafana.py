"""The requests of Grafana's Elasticsearch data source, 11.0 and the newest, and what it reads of
their answers."""

import re
from collections import Counter

from logs import (CROWDED_MS, DAY_MS, END_MS, START_MS, Event, Json, Server, ask, assert_same, iso,
                  msearch, numbers, search)

FROM, TO = START_MS + 9 * DAY_MS, START_MS + 11 * DAY_MS - 1
HOUR_MS = 3_600_000


def query(text: str = "", begin: int = FROM, end: int = TO, time: str = "@timestamp") -> Json:
    during = {"range": {time: {"format": "epoch_millis", "gte": begin, "lte": end}}}
    words = {"query_string": {"analyze_wildcard": True, "query": text}}
    return {"bool": {"filter": [during, words] if text else during}}


def histogram(time: str = "@timestamp") -> Json:
    return {"date_histogram": {"extended_bounds": {"max": TO, "min": FROM}, "field": time,
                               "fixed_interval": f"{HOUR_MS}ms", "format": "epoch_millis", "min_doc_count": 0}}


def logs(condition: Json, size: int = 500, order: str = "desc", time: str = "@timestamp") -> Json:
    return {"aggs": {"1": histogram(time)}, "docvalue_fields": [time],
            "fields": [{"field": time, "format": "strict_date_optional_time_nanos"}],
            "highlight": {"fields": {"*": {}}, "fragment_size": 2147483647,
                          "post_tags": ["@/HIGHLIGHT@"], "pre_tags": ["@HIGHLIGHT@"]},
            "query": condition, "script_fields": {}, "size": size,
            "sort": {time: {"order": order, "unmapped_type": "boolean"}, "_doc": {"order": order}}}


def shown(events: list[Event]) -> list[Event]:
    return [event for event in events if FROM <= event.ms <= TO]


def saves_and_tests(server: Server, _: list[Event]) -> None:
    version = ask(server, "GET", "/")["version"]
    assert re.fullmatch(r"8\.\d+\.\d+", version["number"]) and version["build_flavor"] == "default"
    assert ask(server, "GET", "/_cluster/health?wait_for_status=yellow")["status"] in ("green", "yellow")
    assert ask(server, "GET", "/logs-*/_field_caps?fields=@timestamp") == {"indices": ["logs-*"], "fields": {
        "@timestamp": {"date": {"type": "date", "metadata_field": False, "searchable": True, "aggregatable": True}}}}
    types = {"@timestamp": "date", "message": "text", "level": "keyword", "host": "keyword", "n": "long",
             "ms": "double", "ok": "boolean", "created": "date", "source": "keyword", "tags": "keyword",
             "_error": "boolean", "_service": "keyword"}
    for prefix in ("/logs-*", "/logs-a", "/main", ""):
        (mapping,) = ask(server, "GET", prefix + "/_mapping").values()
        assert_same(mapping["mappings"]["properties"], {"http": {"properties": {"status": {"type": "long"}}},
                    **{name: {"type": kind} for name, kind in types.items()}}, prefix)
        caps = ask(server, "GET", prefix + "/_field_caps?fields=*")["fields"]
        assert_same(caps, {name: {kind: {"type": kind}} for name, kind in {**types, "http.status": "long"}.items()}, prefix)
    # With a dated pattern, only this makes Grafana go on to the day before.
    assert ask(server, "GET", "/logs-2031.01.01/_mapping", status=404)["error"]["type"] == "index_not_found_exception"


def shows_logs(server: Server, events: list[Event]) -> None:
    wanted = [event for event in shown(events) if re.search(r"\bfox\b", event.fields["message"])
              and event.fields.get("level") == "error"]
    answer = search(server, logs(query('FOX AND level:"error" NOT "nothing"')))
    assert answer["hits"]["total"] == {"value": len(wanted), "relation": "eq"} and wanted
    assert [events[n].ns for n in numbers(answer)] == sorted((event.ns for event in wanted), reverse=True)
    for hit in answer["hits"]["hits"]:
        event = events[hit["_source"]["n"]]
        nested = {name: value for name, value in event.fields.items() if name != "http.status"}
        nested |= {"http": {"status": status} for status in event.values("http.status")}
        assert hit["_source"] == {**nested, "@timestamp": iso(event.ns), "_level": "error", "source": event.source}
        assert (hit["_index"], hit["fields"], hit["sort"][0]) == (event.source, {"@timestamp": [iso(event.ns)]}, event.ms)
        assert hit["highlight"] == {"level": ["@HIGHLIGHT@error@/HIGHLIGHT@"], "message": [
            event.fields["message"].replace("fox", "@HIGHLIGHT@fox@/HIGHLIGHT@")]}
    for time in ("@timestamp", "ts"):
        answer = search(server, logs(query(time=time), size=20, time=time))
        assert answer["hits"]["total"]["value"] == len(shown(events))
        assert ([hit["fields"][time] for hit in answer["hits"]["hits"]] ==
                [[iso(ns)] for ns in sorted((event.ns for event in shown(events)), reverse=True)[:20]])
    assert search(server, logs(query(begin=1, end=2)))["hits"]["hits"] == []


def shows_volume_and_values(server: Server, events: list[Event]) -> None:
    def hours(members: list[Event]) -> Json:
        counts = Counter(event.ms // HOUR_MS * HOUR_MS for event in members)
        return {"buckets": [{"key": ms, "key_as_string": str(ms), "doc_count": counts[ms]}
                            for ms in range(FROM, TO, HOUR_MS)]}

    levels = {"terms": {"field": "level", "size": 500, "order": {"_count": "desc"}, "min_doc_count": 0,
                        "missing": "unknown"}, "aggs": {"3": histogram()}}
    hosts = {"terms": {"field": "host", "size": 500, "order": {"_key": "asc"}}}
    by_level, plain, values = msearch(server, *({"size": 0, "query": query(), "aggs": aggs} for aggs in
                                                ({"2": levels}, {"3": histogram()}, {"1": hosts})), index=["logs-a", "logs-b", "no"])
    assert_same(plain["aggregations"]["3"], hours(shown(events)), "volume")
    buckets = by_level["aggregations"]["2"]["buckets"]
    assert sorted(bucket["key"] for bucket in buckets) == ["error", "info", "unknown", "warn"]
    for bucket in buckets:
        members = [event for event in shown(events) if event.fields.get("level", "unknown") == bucket["key"]]
        assert_same(bucket, {"doc_count": len(members), "3": hours(members)}, bucket["key"])
    assert values["aggregations"]["1"]["buckets"] == [
        {"key": host, "doc_count": count} for host, count in sorted(Counter(e.fields["host"] for e in shown(events)).items())]


def shows_surroundings(server: Server, events: list[Event]) -> None:
    around = query(begin=CROWDED_MS - 7 * HOUR_MS, end=CROWDED_MS + 7 * HOUR_MS)
    everything = search(server, logs(around, size=10_000))["hits"]["hits"]
    assert len({(hit["_index"], hit["_id"]) for hit in everything}) == len(everything) == sum(
        abs(event.ms - CROWDED_MS) <= 7 * HOUR_MS for event in events)
    for order, wanted in (("desc", everything), ("asc", everything[::-1])):
        paged = wanted[:1]
        while page := search(server, {**logs(around, 23, order), "search_after": paged[-1]["sort"]})["hits"]["hits"]:
            paged += page
            assert len(paged) <= len(wanted)
        assert paged == wanted, order
    older = search(server, {**logs(around, 500), "search_after": [CROWDED_MS]})["hits"]["hits"]
    assert older == [hit for hit in everything if hit["sort"][0] < CROWDED_MS]
    # The forms of other clients.
    answer = ask(server, "POST", "/logs-*/_search", {"query": around, "from": 5, "size": 9, "sort": [{"@timestamp": "desc"}, "_doc"]})
    assert [hit["sort"] for hit in answer["hits"]["hits"]] == [hit["sort"] for hit in everything[5:14]]
    slowest = sorted((ms for event in events for ms in event.values("ms")), reverse=True)[:4]
    assert [hit["sort"] for hit in ask(server, "GET", "/logs-*/_search?sort=ms:desc&size=4")["hits"]["hits"]] == [[ms] for ms in slowest]


def shows_annotations(server: Server, events: list[Event]) -> None:
    for lower, upper in (("from", "to"), ("gte", "lte")):
        for names in (["@timestamp"], ["@timestamp", "created"]):
            ranges = [{"range": {name: {lower: FROM, upper: TO, "format": "epoch_millis"}}} for name in names]
            answer = search(server, {"size": 10000, "query": {"bool": {"filter": [
                {"bool": {"should": ranges, "minimum_should_match": 1}}, {"query_string": {"query": "tags:beta"}}]}}}, ["logs-*"])
            assert sorted(numbers(answer)) == [event.fields["n"] for event in events if "beta" in event.values("tags") and any(
                FROM <= event.ms - days * DAY_MS <= TO for days in (0, 3)[:len(names)])]


def shows_text_and_other_indexes(server: Server, events: list[Event]) -> None:
    lines = [f"{iso(END_MS * 10**6)} WARNING disk full log=x", f'{{"time":{END_MS - 1},"level":50,"msg":"pino"}}']
    status, _ = server.request("POST", "/api/v1/ingest/raw", "\n".join(lines).encode(), {"X-Index": "web", "X-Source": "app"})
    assert status == 200
    for index in ("web", "app", "web:app", "w*,nothing", "*,-logs-*"):
        assert_same(search(server, logs(query(end=END_MS)), index)["hits"]["hits"], [
            {"_index": "web:app", "_source": {"message": lines[0], "level": "warn", "_original_level": "WARNING", "_level": "warn"}},
            {"_source": {"message": "pino", "level": "error", "_level": "error"}}], index)
    for text in ("message:full", "message:pino", "_level:error", "level:warning"):
        assert ask(server, "GET", f"/web/_count?q={text}")["count"] == 1, text
    assert ask(server, "GET", "/_count")["count"] == len(events) + 2
    assert ask(server, "GET", "/api/v1/es/logs-a/_count")["count"] == sum(event.source == "logs-a" for event in events)


def says_what_it_cannot_do(server: Server, _: list[Event]) -> None:
    wrong = {
        "[derivative] is not supported": {"aggs": {"1": {"derivative": {"buckets_path": "2"}}}},
        "[script] in [avg]": {"aggs": {"1": {"avg": {"field": "ms", "script": "_value * 2"}}}},
        "[geo_shape] is not supported": {"query": {"geo_shape": {}}}, "[collapse]": {"collapse": {}},
        "never closed": {"query": query('level:"error')}, "character 8": {"query": query("a AND (")},
        "put a path in quotes": {"query": query("uri:/api/users")}, "closes nothing": {"query": query("user:/a)|(b/")},
        "invalid regex": {"query": query("user:/[z-a]/")}, "is not a valid date": {"query": query("@timestamp:>soon")},
        "more than 10000": {"size": 10_001}, "search_after": {"sort": {"@timestamp": "asc"}, "search_after": [1, 2]},
        "more than 65536 buckets": {"aggs": {"1": {"date_histogram": {"field": "@timestamp", "fixed_interval": "1s"}}}},
        "Mars": {"aggs": {"1": {"date_histogram": {"field": "ts", "fixed_interval": "1d", "time_zone": "Mars"}}}},
    }
    *answers, last = msearch(server, *wrong.values(), {"size": 1})
    assert last["status"] == 200
    for reason, answer in zip(wrong, answers):
        assert answer["status"] == 400 and reason in answer["error"]["reason"], (reason, answer)
        assert answer["error"]["root_cause"][0]["reason"] == answer["error"]["reason"]
    for path, body in (("/_query", {"query": "FROM a"}), ("/_search", "{"), ("/_msearch", "{}\n"),
                       ("/_msearch", ""), ("/_search?scroll=1m", {}), ("/_count", {"size": 1})):
        assert ask(server, "POST", path, body, status=400)["error"]["reason"]


CHECKS = [saves_and_tests, shows_logs, shows_volume_and_values, shows_surroundings, shows_annotations,
          says_what_it_cannot_do, shows_text_and_other_indexes]
