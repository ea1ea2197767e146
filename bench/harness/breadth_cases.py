"""What bench/breadth asks. The events have time, host, container, pod, level, user, ip, took_ms and message."""

from urllib.parse import urlencode

WORD = "deadlock"
LINES = " | table _time, _raw"
RARE_USERS = "| eventstats count AS n by user | where n < 3"
JOINED = "| join user [| stats count AS n by user] | where n < 3"
VISITS = "| transaction user maxpause=1h | head 10"

# A query, a cheaper one that does the same work on fewer fields or rows, and how many times its CPU time is allowed.
QUERY_PAIRS = [
    (RARE_USERS, RARE_USERS + LINES, 3),
    (JOINED, JOINED + LINES, 2),
    (VISITS, VISITS + LINES, 6),
    ("| fillnull | stats count by level", "| fillnull level | stats count by level", 3),
    ("| stats avg(took*) by host", "| stats avg(took_ms) by host", 3),
    ("| spotlight", '| spotlight level="error"', 4),
]

# Each command once, ending in a few rows, so that printing them is not what is measured.
COMMANDS = {
    "search": WORD,
    "where": "| where took_ms > 1990 AND len(message) > 9 | stats count",
    "regex": '| regex "(?i)dead|fail" | stats count',
    "eval": "| eval s = took_ms / 1000, u = upper(user) | stats max(s), min(u)",
    "fields": "| fields - user | sort -took_ms | head 20",
    "table": "| table p*, took_ms | sort -took_ms | head 20",
    "rename": "| rename pod AS p, took* AS t* | stats max(t_ms) by p",
    "head": "| head 1000",
    "tail": "| tail 1000",
    "sort": "| sort user, -took_ms | where took_ms > 1990",
    "reverse": "| reverse | where took_ms > 1990",
    "dedup": "| dedup user | where took_ms > 1990",
    "stats": "| stats count, dc(user), p99(took_ms) by pod",
    "chart": "| chart count over container by level",
    "timechart": "| timechart span=1m avg(took_ms) by host",
    "top": "| top message",
    "eventstats": RARE_USERS,
    "streamstats": "| streamstats count AS n by user | where n = 20",
    "bin": "| bin took_ms span=100 | stats count by took_ms",
    "rex": r'| rex field=message "(?<first>\w+)" | top first',
    "fillnull": "| fillnull | stats count by level",
    "join": JOINED,
    "append": f"{WORD} | append [search took_ms>1990]",
    "multisearch": f"| multisearch [search {WORD}] [search took_ms>1990]",
    "transaction": VISITS,
    "xyseries": "| stats count by host, level | xyseries host level count",
    "addtotals": "| addtotals | stats max(Total)",
    "transpose": "| head 5 | transpose",
    "accum, delta": "| accum took_ms AS total | delta took_ms AS step | where step > 1980",
    "filldown": "| filldown | stats count by level",
    "trendline": "| trendline sma5(took_ms) AS trend | where trend > 1800",
    "untable": "| table host, pod, user | untable host name value | stats count by name",
    "mvcombine": "| table host, pod | mvcombine pod | stats count",
    "foreach": "| foreach took* [eval <<FIELD>> = <<FIELD>> + 1] | stats max(took_ms)",
    "appendpipe": "| stats count by host | appendpipe [stats sum(count) AS count]",
    "metadata": "| metadata type=hosts",
    "extract": "| extract | stats count by level",
    "makemv": '| makemv delim="." ip | stats dc(ip)',
    "replace": '| replace "node-*" WITH "n*" IN host | stats count by host',
    "spath": "| spath output=u path=user | stats dc(u)",
    "tojson": "| tojson | stats max(len(_raw))",
    "patterns": "| patterns",
    "facets": "| facets",
    "spotlight": "| spotlight",
    "context": f"{WORD} | context",
}


def routes(start: int, end: int) -> dict[str, tuple[str, object]]:
    """By name: the path, and the body of a POST. The times are seconds."""
    def loki(path: str, query: str, **more: object) -> tuple[str, None]:
        return f"/loki/api/v1/{path}?" + urlencode({"query": query, "start": start, "end": end, **more}), None

    def search(**body: object) -> tuple[str, object]:
        return "/main/_search", body

    hosts = '{host=~".+"}'
    native = urlencode({"from": start, "to": end})
    return {
        "fields": (f"/api/v1/fields?{native}", None),
        "field names": ("/api/v1/fields?top=0&prefix=us", None),
        "field values": (f"/api/v1/fields/pod/values?{native}", None),
        "histogram": (f"/api/v1/histogram?{native}", None),
        "sources": ("/api/v1/sources", None),
        "indexes": ("/api/v1/indexes", None),
        "status": ("/api/v1/status", None),
        "stats": ("/api/v1/stats", None),
        "usage": ("/api/v1/usage", None),
        "metrics": ("/metrics", None),
        "explain": ("/api/v1/query/explain?q=error", None),
        "Loki: lines": loki("query_range", hosts, limit=1000),
        "Loki: json": loki("query_range", f"sum by (level) (count_over_time({hosts} | json | took_ms > 9 [1m]))"),
        "Loki: labels": loki("labels", hosts),
        "Loki: label values": loki("label/host/values", hosts),
        "Loki: series": loki("series", hosts, **{"match[]": hosts}),
        "Loki: stats": loki("index/stats", hosts),
        "Loki: volume": loki("index/volume_range", hosts, step=60),
        "Loki: detected labels": loki("detected_labels", hosts),
        "Loki: detected fields": loki("detected_fields", hosts),
        "Loki: patterns": loki("patterns", hosts, step=60),
        "Elasticsearch: mapping": ("/main/_mapping", None),
        "Elasticsearch: field caps": ("/main/_field_caps?fields=*", None),
        "Elasticsearch: exists": ("/main/_count?q=_exists_:user", None),
        "Elasticsearch: hits": search(size=500, query={"query_string": {"query": "level:error"}}),
        "Elasticsearch: terms": search(size=0, aggs={"pods": {"terms": {"field": "pod"}}}),
    }
