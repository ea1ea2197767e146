"""Makes large and multiplying queries for any registered name, from what its registry says about it."""
import json
import random
import re

SLOW_REGEX = "a" + "[ab]{1000}" * 20 + "[cd]"
# Values that are costly alone or in pairs: any two multiply to billions.
VALUES = {
    "same": "a" * 80_000,
    "almost": "a" * 40_000 + "b",
    "noise": "".join(random.Random(1).choices("ab", k=80_000)),
    "words": " ".join(f"k{i}=1" for i in range(9000)),
    "object": json.dumps({"k" * 30_000: {f"k{i}": i for i in range(4000)}}),
    "array": json.dumps(list(range(12_000))),
    "nested": "[" * 20_000 + "]" * 20_000,
    "markup": "<a>" * 8000 + "x" + "</a>" * 8000,
    "numbers": list(range(15_000)),
    "texts": [f"t{i}" for i in range(10_000)],
    "formats": "%c%9999999s" * 3000,
    "wildcards": "%a*_" * 5000 + "b",
    "slow": SLOW_REGEX,
    "rescans": "a.*b|a",
    "groups": "(a*)" * 900,
    "letter": "a",
    "empty": "",
    "zero": 0,
    "huge": 2_000_000_000,
}
# The values of a, b and c, which the examples of commands use.
TRIPLES = [("numbers", "texts", "numbers"), ("numbers", "same", "texts"), ("same", "numbers", "noise"),
           ("words", "words", "same"), ("object", "array", "same"), ("array", "numbers", "same")]
NUMBERS = ["0", "1", "16", "1000000", "2000000000"]
LITERALS = NUMBERS + ['"1s"', '"a"', '""', '"hex"', '"s/a/&&&&/g"', '"a.*b|a"', f'"{SLOW_REGEX}"', "zero=0"]
# Every stage is tried with these until one parses.
STAGE_ARGUMENTS = ["", "same", "x=same", 'x="same", y="numbers"', "`<x>a<y>`", "`(?P<x>" + SLOW_REGEX + ")`",
                   "`" + VALUES["groups"] + "(?P<x>a)`", "`{{__line__}}{{__line__}}`", '`{{repeat 1000000 "a"}}`',
                   'x=`{{repeat 1000000 "a"}}`']


def inputs():
    """The events of each input. A last event of other types makes columns mixed, whose values are copied."""
    odd = {"a": 1, "b": True, "c": 1.5}
    made = {"values": [VALUES] * 2,
            "rows": [{"a": i % 2, "b": i, "c": "x"} for i in range(8000)],
            "wide": [{**odd, **{f"k{row}_{i}": i for i in range(900)}} for row in range(40)]}
    for triple in TRIPLES:
        made["_".join(triple)] = [{field: VALUES[name] for field, name in zip("abc", triple)}] * 6 + [odd]
    return made


def _rows_for_command(rng):
    """The start of a query: a few large events, or many that share a large value."""
    if rng.random() < 0.6:
        return "FROM " + rng.choice(["wide"] + ["_".join(triple) for triple in TRIPLES])
    return "FROM rows" + rng.choice([""] + [f' | eval {field}="{VALUES["same"]}"' for field in "abc"])


def command(rng, name, example):
    start = _rows_for_command(rng)
    if rng.random() < 0.5:
        example = re.sub(r"\b\d+\b", rng.choice(["10000", "2000000000"]), example)
    example = re.sub(r"\[.*?\]", rng.choice([f"[{start}]"] * 3 + [r"\g<0>"]), example)
    start = rng.choice([start] * 12 + ["", start + " | stats count by a, b, c"])
    return {"q": start + f" | {name} {example}" * rng.choice([1, 1, 3, 30])}


def function(rng, name, counts):
    least, most = map(int, counts.split())

    def call(choices):
        count = rng.randint(least, most) if most < 10 else least + rng.choice([0, 1, 2, 200])
        return f"{name}({', '.join(rng.choices(choices, k=count))})"

    if rng.random() < 0.3:
        text = json.dumps(VALUES[rng.choice(["same", "words", "array"])])
        return {"q": f"FROM rows | eval t={text} | eval x={call(['t', 'b'] * 8 + LITERALS)} | stats count(x)"}
    calls = [call(list(VALUES)) for _ in range(40)]
    if rng.random() < 0.25:  # Some functions need a literal.
        calls = [rng.choice([f"{name}({rng.choice(list(VALUES))}, {rng.choice(LITERALS)})", call(LITERALS)])]
    assignments = ", ".join(f"x{i}=typeof({text})" for i, text in enumerate(calls))
    return {"q": f"FROM values | eval {assignments} | table x*"}


def aggregate(rng, name, _):
    start = _rows_for_command(rng)
    host = rng.choice(["stats", "eventstats", "streamstats", "streamstats window=5000", "timechart"])
    arguments = rng.choice(["a", "b", "c", "dc(a)"]) + rng.choice(["", ", 50", ", b"])
    return {"q": f"{start} | {host} {name}({arguments}) AS x {rng.choice(['', 'by a', 'by b', 'by a, b, c'])}"}


def _logql(query):
    return {"q": query, "dialect": "logql"}


def _with_stages(rng, stages):
    logs = '{index="%s"}' % rng.choice(["values", "values", "rows", "wide"])
    logs += rng.choice(["", " | json", " | json | line_format `{{.words}}`"]) + stages
    query = rng.choice([logs, f"count(rate({logs} [1h]))", f"sum_over_time({logs} [1h])"])
    return _logql(query)


def stage(rng, name, _):
    return _with_stages(rng, f" | {name} {rng.choice(STAGE_ARGUMENTS)}" * rng.choice([1, 200]))


def line_filter(rng, name, _):
    return _with_stages(rng, f" {name} `{rng.choice([SLOW_REGEX, VALUES['almost'], '<_>a' * 5000])}`")


def template(rng, name, parameters):
    texts = [f".{field}" for field in VALUES] + ['(repeat 1000000 "a")', '(repeat 15000 "(a?)")', '"$1$0$0"']
    choices = {"s": texts, "i": NUMBERS, "t": ["now"], "a": texts + NUMBERS + ["(fromJson .array)"]}

    def call():
        kinds = re.sub(r"(.)\*", lambda last: last[1] * rng.choice([1, 2, 20]), parameters)
        arguments = [rng.choice(choices[kind]) for kind in kinds]
        return " ".join([f"(now){name}"] + arguments[1:] if name.startswith(".") else [name] + arguments)

    stages = "".join(f" | label_format x{i}=`{{{{{call()}}}}}`" for i in range(10))
    return _logql('{index="values"} | json' + stages)


def _many_series(rng):
    return f'{{index="rows"}} | json | label_format x=`{{{{repeat {rng.choice([1, 100_000])} "a"}}}}`'


def range_function(rng, name, _):
    logs = _many_series(rng) + rng.choice(["", " | unwrap a"])
    return _logql(f"count({name}({rng.choice(['', '0.5, '])}{logs} [1000h]))")


def vector_function(rng, name, _):
    return _logql(f"{name}({rng.choice(['', '2000000000, '])}rate({_many_series(rng)} [1000h]))")


GENERATORS = {make.__name__: make for make in
              (command, function, aggregate, stage, line_filter, template, range_function, vector_function)}
