"""What people ask about the logs of day_logs, in SPL2 and in ClickHouse's SQL, and whether two answers agree."""

from typing import Any, NamedTuple

from .answers import same_cell, unescaped
from .day_logs import Logs
from .month_logs import PHRASE, TROUBLE_WORDS

EVENTS_MAX = 1000
SLOW_MS = 2000
ID_PREFIX_LENGTH = 12
SHOP = "namespace = 'shop'"
TEXT = "lower(message)"


class Question(NamedTuple):
    name: str
    spl2: str
    sql: list[str]  # Ways to the same answer, of which the fastest counts.
    needed_index: str  # ClickHouse must use it for the first of them.
    is_list: bool


def newest(name: str, search: str, condition: str, index: str = "") -> Question:
    """LynxDB returns whole events. ClickHouse needs to read only what a list of logs shows."""
    sql = f"SELECT message, time, service, pod, level FROM logs WHERE {condition} ORDER BY time DESC LIMIT {EVENTS_MAX}"
    return Question(name, f"{search} | head {EVENTS_MAX}", [sql], index, True)


def counts(name: str, search: str, by: list[str], *conditions: str, index: str = "") -> Question:
    """`_time` in `by` stands for the minute."""
    spl2 = f"{search}{' | bin _time span=1m' * ('_time' in by)} | stats count by {', '.join(by)}"
    keys = ", ".join("toStartOfMinute(time)" if key == "_time" else key for key in by)
    sql = [f"SELECT {keys}, count() FROM logs WHERE {condition} GROUP BY ALL" for condition in conditions]
    return Question(name, spl2.strip(), sql, index, False)


def questions_about(logs: Logs) -> list[Question]:
    has_phrase, prefix = f"{TEXT} LIKE '%{PHRASE}%'", logs.trace[:ID_PREFIX_LENGTH]
    return [
        newest(f"newest {EVENTS_MAX:,} of a namespace", "namespace=shop", SHOP),
        counts("volume by level", "namespace=shop", ["_time", "level"], SHOP),
        counts("volume by namespace", "", ["_time", "namespace"], "true"),
        counts("errors by service", "namespace=shop level=error", ["_time", "service"], f"{SHOP} AND level = 'error'"),
        counts("word in a namespace", "namespace=shop timeout", ["_time"], f"{SHOP} AND hasToken({TEXT}, 'timeout')",
               index="words"),
        counts("phrase everywhere", f'"{PHRASE}"', ["service"], f"hasAllTokens({TEXT}, '{PHRASE}') AND {has_phrase}",
               has_phrase, index="words"),
        counts("regex everywhere", f'| regex message="(?i){"|".join(TROUBLE_WORDS)}"', ["namespace"],
               " OR ".join(f"{TEXT} LIKE '%{word}%'" for word in TROUBLE_WORDS),
               f"multiSearchAnyCaseInsensitive(message, {list(TROUBLE_WORDS)})", index="words"),
        counts("all but the usual line", "namespace=shop NOT took", ["service"],
               f"{SHOP} AND NOT hasToken({TEXT}, 'took')", index="words"),
        counts("5xx by path", "namespace=shop status>=500", ["path"], f"{SHOP} AND status >= 500"),
        Question("p95 by service", "namespace=shop | stats p95(ms) AS p95 by service",
                 [f"SELECT service, quantileTiming(0.95)(ms) FROM logs WHERE {SHOP} GROUP BY ALL"], "", False),
        newest("slow requests", f"namespace=shop ms>{SLOW_MS}", f"{SHOP} AND ms > {SLOW_MS}"),
        newest("one user's requests", f"namespace=shop user={logs.user}", f"{SHOP} AND user = '{logs.user}'", "users"),
        newest("trace id", f"trace_id={logs.trace}", f"trace_id = '{logs.trace}'", "traces"),
        newest("start of a trace id", f"trace_id={prefix}*", f"startsWith(trace_id, '{prefix}')")]


def agree(question: Question, ours: list[dict[str, Any]], theirs: list[list[str]]) -> bool:
    """Lists must have the same messages in the same order, and tables the same cells."""
    if len(ours) != len(theirs):
        return False
    if question.is_list:
        return [row["message"] for row in ours] == [unescaped(cells[0]) for cells in theirs]
    numbers = {tuple(map(unescaped, keys)): number for *keys, number in theirs}
    for row in ours:
        *keys, number = row.values()
        if tuple(keys) not in numbers or not same_cell(number, numbers.pop(tuple(keys)), "p95" in row):
            return False
    return True
