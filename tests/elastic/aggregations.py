"""Aggregations, nested in any order, give what Python computes."""

import datetime as dt
import itertools
import math
import statistics
import zoneinfo
from collections import defaultdict

from logs import DAY_MS, END_MS, ODD_NAME, START_MS, Event, Json, Server, assert_same, iso, search
from query_strings import LEAVES

UNIT_MS = {"s": 1000, "m": 60_000, "h": 3_600_000, "d": DAY_MS}
EPOCH = dt.datetime(1970, 1, 1)


def duration_ms(text: str) -> int:
    return int(text[:-2]) if text.endswith("ms") else int(text[:-1]) * UNIT_MS[text[-1]]


def date_key(ms: int, body: Json) -> int:
    name = body.get("time_zone", "UTC")
    zone = dt.datetime.strptime(name, "%z").tzinfo if name[0] in "+-" else zoneinfo.ZoneInfo(name)
    offset = duration_ms(body.get("offset", "0s"))
    local = dt.datetime.fromtimestamp((ms - offset) // 1000, zone)
    if "fixed_interval" in body:
        step = dt.timedelta(milliseconds=duration_ms(body["fixed_interval"]))
        start = local - (local.replace(tzinfo=None) - EPOCH) % step
        start = start.replace(fold=local.fold)
    else:
        day = local.replace(hour=0, minute=0, second=0, fold=0)
        start = {"1d": day, "1w": day - dt.timedelta(days=day.weekday()), "1M": day.replace(day=1),
                 "1q": day.replace(month=(day.month - 1) // 3 * 3 + 1, day=1),
                 "1y": day.replace(month=1, day=1)}[body["calendar_interval"]]
    return round(start.timestamp() * 1000) + offset


def percentile(values: list[float], percent: float) -> float:
    low, part = divmod((len(values) - 1) * percent / 100, 1)
    return values[int(low)] * (1 - part) + values[min(int(low) + 1, len(values) - 1)] * part


def metric(kind: str, body: Json, events: list[Event]) -> Json:
    if kind == "top_metrics":
        (name, order), = body["sort"][0].items()
        first = sorted(events, key=lambda event: event.fields[name], reverse=order == "desc")[:int(body["size"])]
        return {"top": [{"sort": [event.fields[name]], "metrics": {"ms": event.fields.get("ms")}} for event in first]}
    missing = [float(body["missing"])] if "missing" in body else []
    values = sorted(value for event in events for value in event.values(body["field"]) or missing)
    if kind in ("cardinality", "value_count"):
        return {"value": len(set(values) if kind == "cardinality" else values)}
    if kind == "percentiles":
        return {"values": {str(float(each)): percentile(values, float(each)) if values else None
                           for each in body["percents"]}}
    figures = {"count": len(values), "sum": float(sum(values)), "min": min(values, default=None),
               "max": max(values, default=None), "avg": statistics.fmean(values) if values else None}
    if kind != "extended_stats":
        return figures if kind == "stats" else {"value": figures[kind]}
    if not values:
        return {**figures, "std_deviation": None, "std_deviation_bounds": {"upper": None}}
    mean = statistics.fmean(values)
    deviation = math.sqrt(statistics.fmean((value - mean) ** 2 for value in values))
    away = float(body["sigma"]) * deviation
    return {**figures, "std_deviation": deviation, "variance": deviation ** 2,
            "std_deviation_bounds": {"upper": mean + away, "lower": mean - away}}


def keys_of(kind: str, body: Json, event: Event) -> list[Json]:
    if kind == "date_histogram":
        return [date_key(event.ms - (3 * DAY_MS if body["field"] == "created" else 0), body)]
    values = event.values(body["field"]) or ([body["missing"]] if "missing" in body else [])
    if kind == "terms":
        return values
    offset = body.get("offset", 0)
    return [(value - offset) // body["interval"] * body["interval"] + offset for value in values]


def gaps(kind: str, body: Json, keys: list[Json]) -> set[Json]:
    bounds = list(body.get("extended_bounds", {}).values())
    if kind == "histogram":
        ends = keys + [keys_of(kind, body, Event(0, "", {"ms": bound}))[0] for bound in bounds]
        return set(range(int(min(ends)), int(max(ends)) + 1, body["interval"])) if ends else set()
    ends = keys + bounds
    step = duration_ms(body.get("fixed_interval", "1d")) // 2
    return {date_key(ms, body) for ms in [*range(min(ends), max(ends), step), max(ends)]} if ends else set()


def grouping(kind: str, body: Json, inner: Json, events: list[Event]) -> Json:
    def bucket(members: list[Event]) -> Json:
        return {"doc_count": len(members), **compute(inner, members)}

    if kind == "filters":
        return {"buckets": {name: bucket(list(filter(LEAVES[query["query_string"]["query"]], events)))
                            for name, query in body["filters"].items()}}
    groups: dict[Json, list[Event]] = defaultdict(list)
    for event in events:
        for key in keys_of(kind, body, event):
            groups[key].append(event)
    least = body.get("min_doc_count", 0)
    keys = set(groups) | (gaps(kind, body, list(groups)) if kind != "terms" and least == 0 else set())
    buckets = [{"key": key, **bucket(groups[key])} for key in sorted(keys) if len(groups[key]) >= least]
    if kind != "terms":
        return {"buckets": buckets}
    (by, order), = body.get("order", {"_count": "desc"}).items()
    buckets.sort(reverse=order == "desc", key=lambda each: each["key"] if by == "_key"
                 else each["doc_count"] if by == "_count" else each[by]["value"])
    kept = buckets[:body.get("size", 10)]
    return {"buckets": kept,
            "sum_other_doc_count": sum(map(len, groups.values())) - sum(each["doc_count"] for each in kept)}


def compute(aggregations: Json, events: list[Event]) -> Json:
    answer = {}
    for name, aggregation in aggregations.items():
        kind, body = next(each for each in aggregation.items() if each[0] != "aggs")
        is_grouping = kind in ("terms", "date_histogram", "histogram", "filters")
        answer[name] = (grouping(kind, body, aggregation.get("aggs", {}), events) if is_grouping
                        else metric(kind, body, events))
    return answer


METRICS = {
    **{kind: {kind: {"field": "ms"}} for kind in ("avg", "sum", "min", "max", "stats")},
    "filled": {"avg": {"field": "ms", "missing": "7"}}, "users": {"cardinality": {"field": "user"}},
    "tags": {"value_count": {"field": "tags"}}, "spread": {"extended_stats": {"field": "ms", "sigma": "3"}},
    "ranks": {"percentiles": {"field": "ms", "percents": ["25", "50", "99.9"]}},
    "top": {"top_metrics": {"metrics": [{"field": "ms"}], "size": "2", "sort": [{"n": "desc"}]}},
}
GROUPINGS = [
    {"terms": {"field": "tags", "size": 2}},
    {"date_histogram": {"field": "@timestamp", "calendar_interval": "1q", "time_zone": "Europe/Berlin"}},
    {"histogram": {"field": "ms", "interval": 400}},
    {"filters": {"filters": {text: {"query_string": {"query": text}} for text in ("level:error", "qu?ck")}}},
]
BOUNDS = {"min": START_MS - 9 * DAY_MS, "max": END_MS + 40 * DAY_MS}
DATES = [
    *({"calendar_interval": each} for each in ("1w", "1M", "1q", "1y")),
    {"calendar_interval": "1d", "time_zone": "Europe/Berlin", "offset": "+6h", "extended_bounds": BOUNDS},
    {"calendar_interval": "1w", "time_zone": "America/New_York"},
    {"calendar_interval": "1M", "time_zone": "+05:30", "offset": "-1d", "extended_bounds": BOUNDS},
    {"fixed_interval": "1h", "time_zone": "Europe/Berlin", "min_doc_count": 1},
    {"fixed_interval": "1d", "time_zone": "Europe/Berlin"}, {"fixed_interval": "7d", "extended_bounds": BOUNDS},
    {"fixed_interval": "30d", "time_zone": "-03:00"}, {"fixed_interval": "31h", "time_zone": "+02:00"},
    {"fixed_interval": "30000ms", "min_doc_count": 2}, {"fixed_interval": "12h", "offset": "1500ms"},
    {"fixed_interval": "5d", "field": "created"},
]
OTHERS = [
    {"terms": {"field": "level", "missing": "info", "order": {"_key": "desc"}}},
    {"terms": {"field": "user", "size": 7, "order": {"sum": "desc"}, "min_doc_count": 2}},
    {"terms": {"field": "http.status", "order": {"_count": "asc"}}}, {"terms": {"field": "ok"}},
    {"terms": {"field": ODD_NAME, "size": 7}},
    {"histogram": {"field": "ms", "interval": 50, "offset": 7, "extended_bounds": {"min": -300, "max": 1200}}},
    {"histogram": {"field": "ms", "interval": 0.25, "min_doc_count": 2, "missing": 3}},
]


def check(server: Server, events: list[Event], depth: int) -> None:
    cases: list[Json] = [METRICS]
    cases += [{"1": {"date_histogram": {"field": "@timestamp", **body}}} for body in DATES]
    cases += [{"1": {**each, "aggs": {name: METRICS[name] for name in ("sum", "top")}}} for each in OTHERS]
    for nesting in itertools.permutations(GROUPINGS, depth):
        inner: Json = METRICS
        for each in nesting:
            inner = {"2": {**each, "aggs": inner}, "users": METRICS["users"]}
        cases.append(inner)
    for case in cases:
        answer = search(server, {"size": 0, "aggs": case})
        assert answer["hits"]["total"]["value"] == len(events), case
        assert_same(answer["aggregations"], compute(case, events), str(case)[:300])

    last = max(events, key=lambda event: event.ns)
    answer = search(server, {"size": 0, "aggs": {
        "1": {"max": {"field": "@timestamp"}},
        "2": {"top_metrics": {"metrics": [{"field": "n"}], "size": 1, "sort": [{"@timestamp": "desc"}]}}}})
    assert answer["aggregations"] == {"1": {"value": last.ms, "value_as_string": iso(last.ns)},
                                      "2": {"top": [{"sort": [iso(last.ns)], "metrics": {"n": last.fields["n"]}}]}}
