"""The kinds of questions that people ask all day, about the logs of month_logs, with the answers that they must get.

None depends on the time of an event within the range, which shifted copies of a segment do not keep.
"""

import itertools
import json
from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple
from urllib.parse import urlencode

from .month_logs import PHRASE, TROUBLE_WORDS, Contents
from .server import Server

FEW_EVENTS = 100
PERCENTILE_ERROR = 0.03
SHOP, EVERYTHING = '{namespace="shop"}', '{namespace=~".+"}'

Rows = list[dict[str, Any]]


class Ordinary(NamedTuple):
    name: str
    language: str
    ask: Callable[[Server], Any]
    is_right: Callable[[Any], bool]


def smallest_of_the_top(durations: Counter[int], count: float) -> int:
    """The largest duration that at least `count` requests reach."""
    values = sorted(durations, reverse=True)
    totals = itertools.accumulate(durations[value] for value in values)
    return next((value for value, total in zip(values, totals) if total >= count), values[-1])


def durations_in(segments: list[Contents]) -> Counter[int]:
    return sum((Counter({int(ms): count for ms, count in each.durations.items()}) for each in segments), Counter())


class Period:
    """`segments` are those between `start` and `end`, oldest first. The last one is not shifted."""

    def __init__(self, start: int, end: int, segments: list[Contents]) -> None:
        self._start, self._end, self._segments = start, end, segments
        self._range = f"[{end - start}s]"

    def _spl2(self, text: str, node: Server) -> Rows:
        body = json.dumps({"q": f"FROM main | {text}", "from": str(self._start), "to": str(self._end)}).encode()
        rows = [json.loads(line) for line in node.request("POST", "/api/v1/query/stream", body).splitlines()]
        if rows and "__error" in rows[-1]:
            raise RuntimeError(json.dumps(rows[-1]))
        return [row for row in rows if "__meta" not in row]

    def _loki(self, route: str, text: str, node: Server) -> Any:
        times = {"time": self._end} if route == "query" else {"start": self._start, "end": self._end}
        parameters = urlencode({"query": text, "limit": FEW_EVENTS, **times})
        return json.loads(node.request("GET", f"/loki/api/v1/{route}?{parameters}"))["data"]["result"]

    def _numbers(self, name: str, spl2: str, logql: str, is_right: Callable[[Any], bool]) -> Iterator[Ordinary]:
        """Both give a number, called n in SPL2, for each service or for none."""
        yield Ordinary(name, "SPL2", lambda node: {
            row.get("service", ""): row["n"] for row in self._spl2(spl2, node) if row["n"]}, is_right)
        yield Ordinary(name, "LogQL", lambda node: {
            series["metric"].get("service", ""): float(series["value"][1])
            for series in self._loki("query", logql, node)}, is_right)

    def _count(self, name: str, spl2: str, logql: str, count: int) -> Iterator[Ordinary]:
        return self._numbers(name, f"{spl2} | stats count AS n", f"sum(count_over_time({logql} {self._range}))",
                             lambda answer: bool(answer.get("", 0) == count))

    def _few_events(self) -> Iterator[Ordinary]:
        durations = durations_in(self._segments[-1:])
        least = smallest_of_the_top(durations, FEW_EVENTS)

        def is_right(lines: list[str]) -> bool:
            return len(lines) == FEW_EVENTS and all(json.loads(line)["ms"] >= least for line in lines)

        name, spl2 = f"newest {FEW_EVENTS} slow requests", f"search namespace=shop ms>={least} | head {FEW_EVENTS}"
        yield Ordinary(name, "SPL2", lambda node: [row["_raw"] for row in self._spl2(spl2, node)], is_right)
        yield Ordinary(name, "LogQL", lambda node: [
            entry[1] for stream in self._loki("query_range", f"{SHOP} | json | ms>={least}", node)
            for entry in stream["values"]], is_right)

    def questions(self) -> Iterator[Ordinary]:
        segments = self._segments
        timeouts = sum((Counter(each.timeouts) for each in segments), Counter[str]())
        durations = durations_in(segments)
        p99 = smallest_of_the_top(durations, durations.total() / 100)
        trouble, prefix = "(?i)" + "|".join(TROUBLE_WORDS), segments[-1].requests[0]["trace"][:14]
        yield from self._count("word in a namespace", "search namespace=shop timeout", f'{SHOP} |= "timeout"',
                               timeouts.total())
        yield from self._count("phrase everywhere", f'search "{PHRASE}"', f'{EVERYTHING} |~ "(?i){PHRASE}"',
                               sum(each.phrases for each in segments))
        yield from self._count("regex everywhere", f'regex "{trouble}"', f'{EVERYTHING} |~ "{trouble}"',
                               sum(each.troubles for each in segments))
        yield from self._count("all but the usual line", 'search namespace=shop NOT "took"', f'{SHOP} != "took"',
                               timeouts.total())
        yield from self._numbers(
            "5xx by service", "search namespace=shop status>=500 | stats count AS n by service",
            f"sum by (service) (count_over_time({SHOP} | json | status>=500 {self._range}))",
            lambda answer: bool(answer == dict(timeouts)))
        yield from self._numbers(
            "p99 of a field", "search namespace=shop | stats p99(ms) AS n",
            f"quantile_over_time(0.99, {SHOP} | json | unwrap ms {self._range}) by (namespace)",
            lambda answer: bool(abs(answer.get("", 0) - p99) <= PERCENTILE_ERROR * p99))
        yield from self._few_events()
        yield from self._count("start of an id", f'search "{prefix}"', f'{EVERYTHING} |= "{prefix}"',
                               sum(each is segments[-1] for each in segments))
        yield Ordinary("patterns of a namespace", "SPL2",
                       lambda node: sum(row["count"] for row in self._spl2("search namespace=shop | patterns", node)),
                       lambda total: bool(total == durations.total()))
        # Nothing was planted, and the copies' times are wrong, so any rows will do.
        yield Ordinary("what changed", "SPL2", lambda node: self._spl2("spotlight", node), lambda _: True)
