"""What bench/store asks of each shape of logs, in SPL2 and in DuckDB's SQL.

`{0[field]}` stands for the value of a field in the first of a few lines from the middle of the data.
"""

import json
import re
from collections import Counter
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from .logs import lines_from_middle


@dataclass(frozen=True)
class Question:
    name: str
    spl: str
    sql: str
    # How answers are compared: "" for all cells in order, "total" for the sum of the counts, "rows" for their
    # number, or the name of the one field of the events that is the first column in SQL.
    compare: str = ""


@dataclass(frozen=True)
class Shape:
    clickhouse_columns: str
    questions: list[Question]
    # How the peers read it. With "lines" they have one column, `line`.
    form: Literal["json", "syslog", "lines"] = "json"
    clickhouse_order: str = ""  # By default the first column.


def questions_about(shape: Shape, file: Path) -> list[Question]:
    lines = [json.loads(line) for line in lines_from_middle(file, 3)] if shape.form == "json" else []
    return [replace(question, spl=question.spl.format(*lines), sql=question.sql.format(*lines))
            for question in shape.questions]


def count(name: str, spl: str, where: str) -> Question:
    return Question(name, f"{spl} | stats count", f"SELECT count(*) FROM logs WHERE {where}")


def top(name: str, key: str, spl: str = "", where: str = "true") -> Question:
    return Question(name, f"{spl} | stats count by {key} | sort -count, {key} | head 10",
                    f"SELECT {key}, count(*) c FROM logs WHERE {where} GROUP BY {key} ORDER BY c DESC, {key} LIMIT 10")


def distinct(name: str, field: str) -> Question:
    return Question(name, f"| stats dc({field})", f"SELECT count(DISTINCT {field}) FROM logs")


def newest(name: str, spl: str, where: str, field: str, time: str = "time") -> Question:
    return Question(name, f"{spl} | head 10",
                    f"SELECT {field} AS k, * FROM logs WHERE {where} ORDER BY {time} DESC LIMIT 10", field)


def largest(name: str, field: str) -> Question:
    return Question(name, f"* | sort -{field} | head 10",
                    f"SELECT {field} AS k, * FROM logs ORDER BY {field} DESC LIMIT 10", field)


def timechart(name: str, by: str, time: str = "time") -> Question:
    return Question(name, f"| timechart span=1m count by {by}",
                    f"SELECT count(*), time_bucket(INTERVAL 1 minute, {time}) t, {by} FROM logs GROUP BY t, {by}"
                    f" ORDER BY t, {by}", "total")


def p95(name: str, value: str, key: str, spl: str = "", where: str = "true") -> Question:
    return Question(name, f"{spl} | stats count, p95({value}) by {key} | sort -count, {key} | head 10",
                    f"SELECT {key}, count(*) c, quantile_cont({value}, 0.95) FROM logs WHERE {where} GROUP BY {key}"
                    f" ORDER BY c DESC, {key} LIMIT 10")


def captured(name: str, field: str, before: str, value: str, after: str = "", count_distinct: bool = False) -> Question:
    rex = f'| rex field={field} "{before}(?<x>{value}){after}"'
    rows = f"(SELECT regexp_extract({field}, '{before}({value}){after}', 1) x FROM logs) WHERE x != ''"
    if count_distinct:
        return Question(name, f"{rex} | stats dc(x)", f"SELECT count(DISTINCT x) FROM {rows}")
    order = "length(x), x" if value == "[0-9]+" else "x"  # LynxDB sorts digits as numbers.
    return Question(name, f"{rex} | where isnotnull(x) | stats count by x | sort -count, x | head 10",
                    f"SELECT x, count(*) c FROM {rows} GROUP BY x ORDER BY c DESC, {order} LIMIT 10")


def regex(name: str, field: str, pattern: str) -> Question:
    return count(name, f'| regex {field}="{pattern}"', f"regexp_matches({field}, '{pattern}')")


def contains(name: str, *words: str, field: str = "line") -> Question:
    """Counts the events with any of the words, which are in lower case."""
    return count(name, " OR ".join(f'"{word}"' for word in words),
                 " OR ".join(f"lower({field}) LIKE '%{word}%'" for word in words))


def words_of(lines: list[str]) -> list[str]:
    """A common word, one of medium frequency and a rare one."""
    counts = Counter(word for line in lines for word in set(re.findall(r"\b[a-z]{6,}\b", line.lower())))
    words = sorted((word for word, n in counts.items() if n <= len(lines) // 2), key=lambda word: (-counts[word], word))
    if not words:
        raise SystemExit("the file has no words to search for")
    return [words[0], words[len(words) // 4], words[-1]]


def typed(time: str, **columns: str) -> str:
    return ", ".join([time, *(f"{name} {kind}" for name, kind in columns.items())])


FEW = "LowCardinality(String)"
TIME = "time DateTime64(3)"
WIDE_KINDS = [("count", "UInt16"), ("ms", "Float64"), ("flag", "Bool"), ("variant", FEW), ("build", FEW), ("ref", "String")]

SHAPES = {
    "access": Shape(
        typed(TIME, host=FEW, source=FEW, level=FEW, status="UInt16", method=FEW, uri="String", duration_ms="Float64",
              bytes="UInt32", user="String", client_ip="String", user_agent=FEW, message="String"),
        [top("count by status", "status"),
         p95("p95 by uri of 5xx", "duration_ms", "uri", "status>=500", "status >= 500"),
         count("rare phrase", '"connection refused"', "message LIKE '%connection refused%'"),
         timechart("by minute and level", "level"),
         distinct("distinct users", "user"),
         Question("messages by host", "| stats count(message) by host",
                  "SELECT host, count(message) FROM logs GROUP BY host ORDER BY host"),
         Question("bands of durations", "| bin duration_ms span=50 | stats count by duration_ms",
                  "SELECT floor(duration_ms / 50) * 50 band, count(*) FROM logs GROUP BY band ORDER BY band"),
         Question("fastest transfers", "| eval rate=bytes/duration_ms | sort -rate, user | head 10",
                  "SELECT user AS k, * FROM logs ORDER BY bytes / duration_ms DESC, user LIMIT 10", "user"),
         distinct("distinct durations", "duration_ms"),
         top("commonest durations", "duration_ms"),
         Question("deviation by host", "| stats stdev(duration_ms) by host",
                  "SELECT host, stddev_samp(duration_ms) FROM logs GROUP BY host ORDER BY host"),
         count("one network", '| where cidrmatch("10.0.1.0/24", client_ip)', "client_ip LIKE '10.0.1.%'"),
         captured("count by captured shard", "message", "shard=", "[0-9]+"),
         newest("newest 10 of a filter", "status=503 method=POST", "status = 503 AND method = 'POST'", "user"),
         Question("heavy users", "| stats count, avg(duration_ms), sum(bytes) by user | sort -count, user | head 10",
                  "SELECT user, count(*) c, avg(duration_ms), sum(bytes) FROM logs GROUP BY user"
                  " ORDER BY c DESC, user LIMIT 10"),
         Question("oldest 10 of a filter", "status=200 | reverse | head 10",
                  "SELECT user AS k, * FROM logs WHERE status = 200 ORDER BY time LIMIT 10", "user"),
         Question("slowest of each host", "| sort -duration_ms | dedup host | table host, duration_ms, uri | sort host",
                  "SELECT host, max(duration_ms), arg_max(uri, duration_ms) FROM logs GROUP BY host ORDER BY host"),
         Question("three percentiles", "| stats p50(duration_ms), p95(duration_ms), p99(duration_ms) by method",
                  "SELECT method, q[1], q[2], q[3] FROM (SELECT method, quantile_cont(duration_ms, [0.5, 0.95, 0.99]) q"
                  " FROM logs GROUP BY method) ORDER BY method"),
         Question("parts of URIs", '| eval x=split(uri, "/") | mvexpand x | stats count by x | sort -count, x | head 5',
                  "SELECT x, count(*) c FROM (SELECT unnest(string_split(uri, '/')) x FROM logs) GROUP BY x"
                  " ORDER BY c DESC, x LIMIT 5"),
         Question("far above the mean", "| eventstats avg(duration_ms) AS a by host | where duration_ms>10*a | stats count",
                  "SELECT count(*) FROM logs JOIN (SELECT host, avg(duration_ms) a FROM logs GROUP BY host) x"
                  " USING(host) WHERE duration_ms > 10 * a"),
         Question("by hour and user", "| timechart span=1h count by user",
                  "SELECT count(*), time_bucket(INTERVAL 1 hour, time) t, CASE WHEN user IN (SELECT user FROM logs"
                  " GROUP BY user ORDER BY count(*) DESC LIMIT 10) THEN user ELSE 'OTHER' END u FROM logs GROUP BY t, u",
                  "total")]),
    "shop": Shape(
        typed(TIME, host=FEW, service=FEW, level=FEW, request_id="String", order_id="UInt32", email="String",
              country=FEW, price="Float64", took_ms="UInt32", message="String"),
        [newest("one uuid", 'request_id="{0[request_id]}"', "request_id = '{0[request_id]}'", "email"),
         count("three order ids", "| where order_id IN ({0[order_id]}, {1[order_id]}, {2[order_id]})",
               "order_id IN ({0[order_id]}, {1[order_id]}, {2[order_id]})"),
         captured("distinct captured orders", "message", "Order ORD-", "[0-9]+", count_distinct=True),
         captured("count by captured letter", "message", "aisle ", "[A-Z]"),
         count("common word", "done", "message LIKE '%done%'"),
         count("wildcard", "email=*@example.org", "email LIKE '%@example.org'"),
         top("top e-mail addresses", "email"),
         Question("revenue by country", "| stats sum(price) by country | sort country",
                  "SELECT country, sum(price) FROM logs GROUP BY country ORDER BY country"),
         Question("slowest orders", "| stats sum(took_ms) AS ms by order_id | sort -ms, order_id | head 10",
                  "SELECT order_id, sum(took_ms) ms FROM logs GROUP BY order_id ORDER BY ms DESC, order_id LIMIT 10"),
         Question("count by price band", "| eval band=floor(price/50) | stats count by band",
                  "SELECT CAST(floor(price/50) AS INTEGER) band, count(*) FROM logs GROUP BY band ORDER BY band"),
         Question("count by mail domain", '| eval domain=mvindex(split(email, "@"), 1) | stats count by domain',
                  "SELECT string_split(email, '@')[2] d, count(*) FROM logs GROUP BY d ORDER BY d"),
         Question("first and last address", "| stats min(email), max(email) by country",
                  "SELECT country, min(email), max(email) FROM logs GROUP BY country ORDER BY country"),
         Question("one event per address", "| dedup email | stats count", "SELECT count(DISTINCT email) FROM logs"),
         Question("first words", '| eval x=mvindex(split(message, " "), 0) | stats count by x | sort -count, x | head 5',
                  "SELECT string_split(message, ' ')[1] x, count(*) c FROM logs GROUP BY x ORDER BY c DESC, x LIMIT 5"),
         count("long messages", "| where len(message)>70", "char_length(message) > 70"),
         count("phrase in lower case", '| where lower(message) LIKE "%aisle b%"', "lower(message) LIKE '%aisle b%'"),
         newest("newest 10 of a filter", "level=error service=payment", "level = 'error' AND service = 'payment'",
                "request_id")]),
    "kubernetes": Shape(
        typed("time DateTime64(9)", stream=FEW, log="String",
              kubernetes=f"Tuple(pod_name {FEW}, namespace_name {FEW}, pod_id {FEW}, host {FEW}, container_name {FEW},"
                         f" docker_id {FEW}, container_image {FEW}, labels Tuple(app {FEW}, hash {FEW}))"),
        [top("pods with errors", "kubernetes.pod_name", "stream=stderr", "stream = 'stderr'"),
         count("rare phrase", '"out of memory"', "log LIKE '%out of memory%'"),
         regex("regular expression", "log", "took [0-9][0-9][0-9]+ms"),
         captured("count by captured address", "log", "reach ", "[0-9.]+", ":"),
         timechart("by minute and namespace", "kubernetes.namespace_name"),
         newest("newest 10 of a pod", 'kubernetes.pod_name="{0[kubernetes][pod_name]}"',
                "kubernetes.pod_name = '{0[kubernetes][pod_name]}'", "log")]),
    "otel": Shape(
        typed("timestamp DateTime64(3)", severity_text=FEW, severity_number="UInt8", body="String", trace_id="String",
              span_id="String", resource=f"Tuple(service {FEW}, version {FEW}, instance {FEW}, sdk {FEW})",
              attributes=f"Tuple(route {FEW}, status_code UInt16, duration_ms Float64, client String)"),
        [newest("one trace", 'trace_id="{0[trace_id]}"', "trace_id = '{0[trace_id]}'", "span_id", "timestamp"),
         p95("p95 by route", "attributes.duration_ms", "attributes.route"),
         distinct("distinct clients", "attributes.client"),
         top("errors by service", "resource.service", "severity_number>=17", "severity_number >= 17"),
         top("top messages", "body"),
         count("exception", "TimeoutException", "body LIKE '%TimeoutException%'")]),
    "security": Shape(
        typed("time DateTime64(6)", host=FEW, app=FEW, pid="String", message="String"),
        [top("failures by host", "host", '"Failed password"', "message LIKE '%Failed password%'"),
         captured("top captured attackers", "message", "Failed password for .* from ", "[0-9.]+"),
         captured("count by captured port", "message", "DPT=", "[0-9]+"),
         count("rare phrase", '"BREAK-IN ATTEMPT"', "message LIKE '%BREAK-IN ATTEMPT%'"),
         regex("regular expression", "message", "(root|admin) from 1[0-9][0-9]"),
         newest("newest 10 of a filter", 'host=srv-40 "Accepted publickey"',
                "host = 'srv-40' AND message LIKE '%Accepted publickey%'", "message")], form="syslog"),
    "traces": Shape(
        typed(TIME, trace_id="String", span_id="String", parent_id="String", service=FEW, name=FEW, kind=FEW,
              duration_us="UInt32", status=FEW, statement="String"),
        [count("three span ids", '| where span_id IN ("{0[span_id]}", "{1[span_id]}", "{2[span_id]}")',
               "span_id IN ('{0[span_id]}', '{1[span_id]}', '{2[span_id]}')"),
         top("largest traces", "trace_id"),
         distinct("distinct traces", "trace_id"),
         p95("p95 by operation", "duration_us", "name"),
         Question("services per trace", "| stats dc(service) AS n by trace_id | stats count by n",
                  "SELECT n, count(*) FROM (SELECT count(DISTINCT service) n FROM logs GROUP BY trace_id)"
                  " GROUP BY n ORDER BY n"),
         largest("slowest spans", "duration_us"),
         Question("services around errors", "status=error | join trace_id [kind=server | rename service AS caller"
                  " | fields trace_id, caller] | stats count by caller",
                  "SELECT caller, count(*) FROM logs JOIN (SELECT trace_id, service caller FROM logs"
                  " WHERE kind = 'server') x USING(trace_id) WHERE status = 'error' GROUP BY caller ORDER BY caller"),
         top("top statements", "statement", "kind=client", "kind = 'client'")]),
    "wide": Shape(
        typed(TIME, host=FEW, request_id="String", tenant="String", plan=FEW, status="UInt16", duration_ms="Float64",
              **{f"{WIDE_KINDS[n % 6][0]}_{n}": WIDE_KINDS[n % 6][1] for n in range(7, 300)}),
        [newest("one uuid", 'request_id="{0[request_id]}"', "request_id = '{0[request_id]}'", "tenant"),
         newest("newest 10 of a filter", "status=500 plan=team", "status = 500 AND plan = 'team'", "request_id"),
         top("top tenants", "tenant"),
         p95("p95 by variant", "ms_151", "variant_201", "count_60>100", "count_60 > 100"),
         largest("slowest requests", "duration_ms")]),
    "cdn": Shape(
        typed(TIME, edge=FEW, site=FEW, client="String", url="String", status="UInt16", cache=FEW, bytes="UInt32",
              ttfb="Float64", referer="String", agent="String", ray="String"),
        [top("top URLs", "url"),
         top("top URLs not found", "url", "status=404", "status = 404"),
         top("top clients", "client"),
         top("top referers", "referer"),
         top("bots", "agent", "agent=*bot/*", "agent LIKE '%bot/%'"),
         captured("count by first directory", "url", "^/", "[a-z]+"),
         count("three clients", '| where client IN ("{0[client]}", "{1[client]}", "{2[client]}")',
               "client IN ('{0[client]}', '{1[client]}', '{2[client]}')"),
         count("one kind of file", "url=*.woff2", "url LIKE '%.woff2'"),
         Question("hit rate by edge", '| stats count, sum(eval(if(cache="HIT", 1, 0))) by edge | sort edge',
                  "SELECT edge, count(*), sum(CASE WHEN cache = 'HIT' THEN 1 ELSE 0 END) FROM logs GROUP BY edge"
                  " ORDER BY edge"),
         Question("error rates of clients", "| stats count, count(eval(status>=500)) AS e by client | where count>20"
                  " | eval rate=e/count | sort -rate, client | head 10",
                  "SELECT client, count(*) c, sum(CASE WHEN status >= 500 THEN 1 ELSE 0 END) e FROM logs GROUP BY client"
                  " HAVING c > 20 ORDER BY e / c DESC, client LIMIT 10"),
         Question("last URL", "| stats max(url)", "SELECT max(url) FROM logs")]),
    "java": Shape(
        typed(TIME, host=FEW, level=FEW, thread=FEW, logger=FEW, trace="String", message="String"),
        [count("warnings without words", "level=WARN NOT retry NOT cache",
               "level = 'WARN' AND message NOT LIKE '%retry%' AND message NOT LIKE '%cache%'"),
         count("two words", "timeout connection",
               "lower(message) LIKE '%timeout%' AND lower(message) LIKE '%connection%'"),
         count("phrase", '"not found"', "message LIKE '%not found%'"),
         regex("regex without a literal", "message", "[0-9][0-9][0-9] [a-z][a-z] "),
         captured("count by exception", "message", "java[.][a-z]+[.]", "[A-Za-z]+Exception"),
         top("top error messages", "message", "level=ERROR", "level = 'ERROR'"),
         top("noisiest loggers", "logger"),
         Question("traces with an error", "level=ERROR | stats dc(trace)",
                  "SELECT count(DISTINCT trace) FROM logs WHERE level = 'ERROR'"),
         top("largest traces", "trace")]),
    "mixed": Shape(
        "line String",
        [contains("common phrase", "failed password"),
         contains("rare phrase", "out of memory"),
         contains("exception", "timeoutexception"),
         contains("any of three words", "refused", "deadline", "aisle")], form="lines"),
    "programs": Shape(
        typed(TIME, host=FEW, app=FEW, level=FEW, message="String"),
        [top("a phrase by host", "host", '"failed to"', "message LIKE '%failed to%'"),
         count("a program without a word", 'app="{0[app]}" NOT request', "app = '{0[app]}' AND message NOT LIKE '%request%'"),
         top("top messages of a host", "message", 'host="{1[host]}"', "host = '{1[host]}'"),
         contains("any of three words", "timeout", "refused", "denied", field="message"),
         top("errors by program", "app", "level=error", "level = 'error'")]),
}
