"""Query strings and the query DSL find the events that Python finds."""

import itertools
import random
import re
from collections.abc import Callable

from logs import (CROWDED_MS, DAY_MS, ODD_NAME, ODD_VALUES, START_MS, YEAR, Event, Json, Server,
                  msearch, numbers)

Test = Callable[[Event], bool]


def words(event: Event) -> list[str]:
    return re.findall(r"\w+", event.fields["message"].lower())


def word(pattern: str) -> Test:
    return lambda event: any(re.fullmatch(pattern, each) for each in words(event))


def phrase(text: str, slop: int = 0) -> Test:
    def test(event: Event) -> bool:
        places = [[i for i, each in enumerate(words(event)) if each == wanted] for wanted in text.split()]
        moves = ([place - i for i, place in enumerate(chosen)]
                 for chosen in itertools.product(*places) if len(set(chosen)) == len(chosen))
        return any(max(each) - min(each) <= slop for each in moves)
    return test


def edits(a: str, b: str) -> int:
    rows = [[max(i, j) for j in range(len(b) + 1)] for i in range(len(a) + 1)]
    for i, j in itertools.product(range(1, len(a) + 1), range(1, len(b) + 1)):
        rows[i][j] = min(rows[i - 1][j] + 1, rows[i][j - 1] + 1, rows[i - 1][j - 1] + (a[i - 1] != b[j - 1]))
        if i > 1 and j > 1 and a[i - 1] == b[j - 2] and a[i - 2] == b[j - 1]:
            rows[i][j] = min(rows[i][j], rows[i - 2][j - 2] + 1)
    return rows[-1][-1]


def fuzzy(text: str, most: int) -> Test:
    near = {each for each in ("quick", "quack", "memory", "disk", "fox") if edits(text, each) <= most}
    return lambda event: not near.isdisjoint(words(event))


def field(name: str, test: Callable[[Json], object]) -> Test:
    return lambda event: any(test(value) for value in event.values(name))


def equals(name: str, *values: Json) -> Test:
    return field(name, lambda value: value in values)


def escaped(text: str) -> str:
    return re.sub(r"(\W)", r"\\\1", text)


# No name of a field, and no value but the message, has these words.
LEAVES: dict[str, Test] = {
    "timeout": word("timeout"), "TIMEOUT^2": word("timeout"), "errors": word("errors"),
    "message:error": word("error"), "message:ошибка": word("ошибка"), "Ошибка": word("ошибка"),
    "retry": word("retry"), "qu?ck": word("qu.ck"), "bro*": word("bro.*"), "*ory": word(".*ory"),
    '"out of"': phrase("out of"), 'message:"quick brown"': phrase("quick brown"),
    'message:"fox quick"~2': phrase("fox quick", 2), 'message:"out of memory"~3': phrase("out of memory", 3),
    "quikc~": fuzzy("quikc", 1), "message:quikc~2": fuzzy("quikc", 2), "mmeoyr~": fuzzy("mmeoyr", 2),
    "message:/qu[ai]c./": word("qu[ai]c."), "message:(fox OR disk)": word("fox|disk"),
    "level:error": equals("level", "error"), 'level:"WARN"': equals("level", "warn"),
    "level:>=warn": equals("level", "warn", "error"), "_exists_:level": field("level", bool),
    "http.status:500": equals("http.status", 500), "http.status:(404 200)": equals("http.status", 404, 200),
    "http.status:[400 TO 499]": equals("http.status", 404, 499), "http.status:5*": equals("http.status", 500, 503),
    "http.status:{404 TO 503}": equals("http.status", 499, 500), "http.status:[404 TO 500}": equals("http.status", 404, 499),
    "ms:[10 TO *]": field("ms", lambda ms: ms >= 10), "ms:>100.5": field("ms", lambda ms: ms > 100.5),
    "ms:<=-1": field("ms", lambda ms: ms <= -1), "ms:(>=10 AND <200)": field("ms", lambda ms: 10 <= ms < 200),
    "user:/joh?n/": equals("user", "john", "jon"), "user:jo?n": equals("user", "john", "joan"),
    "user:/u[1-3]{2}|ann/": field("user", lambda user: re.fullmatch("u[1-3]{2}|ann", user)),
    "user:jhon~1": equals("user", "john", "jon"), "user:*": field("user", bool), "user:jo": equals("user"),
    "host.keyword:web-1": equals("host", "web-1"), "tags:eu": equals("tags", "eu"),
    "tags:/.s/": equals("tags", "us"), "ok:true": equals("ok", True), "earliest:a": equals("earliest", "a"),
    "_index:logs-a": lambda event: event.source == "logs-a", "*": lambda event: True,
    f"@timestamp:[{YEAR}-03-25 TO {YEAR}-03-27]": lambda event: 5 <= (event.ms - START_MS) // DAY_MS <= 7,
    f"@timestamp:>{YEAR}-03-20T00:00:00Z||+1M/M": lambda event: event.ms >= START_MS + 42 * DAY_MS,
    f"@timestamp:{CROWDED_MS}": lambda event: event.ms == CROWDED_MS, "@timestamp:<now-1s": lambda event: True,
    f"created:[* TO {YEAR}-03-25}}": lambda event: event.ms < START_MS + 8 * DAY_MS,
    **{f"{escaped(ODD_NAME)}:{escaped(value)}": equals(ODD_NAME, value) for value in ODD_VALUES},
    **{f"{escaped(ODD_NAME)}:/{escaped(value)}/": equals(ODD_NAME, value) for value in ODD_VALUES},
    f'{escaped(ODD_NAME)}:"say \\"hi\\""': equals(ODD_NAME, 'say "hi"'), '"say \\"hi\\""': equals(ODD_NAME, 'say "hi"'),
    f'{escaped(ODD_NAME)}:"a*b"': equals(ODD_NAME, "a*b"),
}

SHAPES: dict[str, Callable[[bool, bool, bool], bool]] = {
    "{} {}": lambda a, b, c: a or b, "{} AND {} OR {}": lambda a, b, c: a and b or c,
    "{} || {} && {}": lambda a, b, c: a or b and c, "({} {}) AND -{}": lambda a, b, c: (a or b) and not c,
    "{} {} NOT {}": lambda a, b, c: (a or b) and not c, "+{} {} -{}": lambda a, b, c: a and not c,
    "{} OR NOT {}": lambda a, b, c: a or not b, "!({} AND {})": lambda a, b, c: not (a and b),
    "{} NOT {} AND {}": lambda a, b, c: a and not b and c, "-{} -{}": lambda a, b, c: not a and not b,
}

DSL: list[tuple[Json, Test]] = [
    ({"term": {"user": {"value": "ann"}}}, equals("user", "ann")),
    ({"terms": {ODD_NAME: ["a*b", "é"]}}, equals(ODD_NAME, "a*b", "é")),
    ({"prefix": {"user": "jo"}}, equals("user", "john", "jon", "joan")),
    ({"wildcard": {"user": "j*n"}}, equals("user", "john", "jon", "joan")),
    ({"regexp": {"user": {"value": "A.N", "case_insensitive": True}}}, equals("user", "ann")),
    ({"match": {"message": "fox disk"}}, word("fox|disk")),
    ({"match": {"message": {"query": "fox disk", "operator": "and"}}}, lambda e: word("fox")(e) and word("disk")(e)),
    ({"match_phrase": {"message": "out of"}}, phrase("out of")),
    ({"match_none": {}}, lambda event: False),
    ({"range": {"ms": {"from": 5, "to": 50, "include_upper": False}}}, field("ms", lambda ms: 5 <= ms < 50)),
    ({"range": {"@timestamp": {"gt": CROWDED_MS}}}, lambda event: event.ms > CROWDED_MS),
    ({"bool": {"must_not": {"exists": {"field": "ms"}}, "should": [{"term": {"ok": True}}, {"term": {"tags": "eu"}}]}},
     lambda e: "ms" not in e.fields and (e.fields["ok"] or "eu" in e.values("tags"))),
    ({"bool": {"filter": {"term": {"ok": True}}, "should": {"term": {"tags": "eu"}}}}, equals("ok", True)),
    ({"query_string": {"query": "fox disk", "default_operator": "AND", "default_field": "message"}},
     lambda e: word("fox")(e) and word("disk")(e)),
]


def check(server: Server, events: list[Event], combinations: int) -> None:
    found = {text: {event.fields["n"] for event in events if test(event)} for text, test in LEAVES.items()}
    assert sum(not each for each in found.values()) == 2, "all but two are meant to find something"
    cases = [({"query_string": {"query": text}}, wanted) for text, wanted in found.items()]
    cases += [(query, {event.fields["n"] for event in events if test(event)}) for query, test in DSL]
    pick = random.Random(6)
    for shape, joined in itertools.islice(itertools.cycle(SHAPES.items()), combinations):
        chosen = pick.sample(list(LEAVES), 3)
        wanted = {n for n in range(len(events)) if joined(*(n in found[leaf] for leaf in chosen))}
        cases.append(({"query_string": {"query": shape.format(*chosen)}}, wanted))
    for query, wanted in cases:
        figures = {"sum": {"sum": {"field": "n"}}, "squares": {"extended_stats": {"field": "n"}}}
        answer = msearch(server, {"query": query, "size": 3, "aggs": figures, "_source": ["n"]})[0]
        assert answer["status"] == 200, (query, answer)
        got = (answer["hits"]["total"]["value"], answer["aggregations"]["sum"]["value"],
               answer["aggregations"]["squares"]["sum_of_squares"] or 0)
        assert got == (len(wanted), sum(wanted), sum(n * n for n in wanted)), (query, got, len(wanted))
        newest = sorted((events[n].ns for n in wanted), reverse=True)[:3]
        assert set(numbers(answer)) <= wanted and [events[n].ns for n in numbers(answer)] == newest, query
