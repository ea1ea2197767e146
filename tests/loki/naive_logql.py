"""Random LogQL queries, each with a naive evaluation that follows the language's definition line by line.

A stage is (text, function). The function takes a line and its labels, may change the labels, and returns the new line
or None to drop it. A metric query is (text, function from a time to {labels: value}).
"""

import json
import math
import operator
import re
import statistics

from loki_client import NS, key_of

COMPARISONS = {">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le, "==": operator.eq,
               "!=": operator.ne}
ARITHMETIC = {"+": operator.add, "-": operator.sub, "*": operator.mul, "/": lambda a, b: a / b if b else math.nan,
              "%": lambda a, b: math.fmod(a, b) if b else math.nan}
OVER_SERIES = {"sum": sum, "avg": statistics.fmean, "min": min, "max": max, "count": len,
               "stddev": statistics.pstdev, "stdvar": statistics.pvariance}
OVER_TIME = {**{name: OVER_SERIES[name] for name in OVER_SERIES if name != "count"},
             "first": operator.itemgetter(0), "last": operator.itemgetter(-1)}
VALUES = {"env": ["prod", "dev", "pro"], "zone": ["north", "south", ""], "pod": ["p1", "p2"], "trace": ["t1", ""],
          "detected_level": ["info", "error", "unknown"], "level": ["info", "warn"], "user": ["ana", "chloé"],
          "msg": ["stock low", "lock timeout"], "http_status": ["200", "503"], "op": ["debit"], "verb": ["GET"],
          "code": ["200", "404"]}
PARSED = {"shop": ["level", "user", "msg", "http_status"], "ledger": ["level", "op", "msg"], "edge": ["verb", "code"]}
# A label, how to unwrap it, how to read it, and literals to compare it with.
NUMBERS = {
    "shop": [("ms", "ms", float, {"100": 100, "250.5": 250.5}), ("http_status", "http_status", float, {"404": 404})],
    "ledger": [("rows", "rows", float, {"0": 0, "40": 40}),
               ("took", "duration(took)", lambda text: int(text[:-2]) / 1000, {"1s": 1, "250ms": 0.25}),
               ("size", "bytes(size)", lambda text: int(text[:-2]) * 1000, {"0.5MB": 500000, "100KiB": 102400})],
    "edge": [("sent", "sent", float, {"4000": 4000})]}
WORDS = ["saved", "Card", "card", "ock", "404", "GET /", "level=w", "é", "", "prod", "p1", "no such text"]


def parse_json(line, labels):
    def flatten(prefix, members):
        for name, value in members.items():
            if isinstance(value, dict):
                flatten(f"{prefix}{name}_", value)
            elif not isinstance(value, list):
                labels[prefix + name] = str(value)
    if line.startswith("{"):
        flatten("", json.loads(line))
    else:
        labels["__error__"] = "JSONParserErr"
    return line


def parse_logfmt(line, labels):
    labels.update({name: value.strip('"') for name, value in re.findall(r'(\w+)=("[^"]*"|\S+)', line)})
    return line


def parse_access(line, labels):
    labels.update(zip(["verb", "url", "code", "sent"], line.split()))
    return line


def keep_if(condition):
    return lambda line, labels: line if condition(line, labels) else None


def remove_labels(is_removed):
    def stage(line, labels):
        for name in list(filter(is_removed, labels)):
            del labels[name]
        return line
    return stage


def quantile(fraction, values):
    ordered, rank = sorted(values), fraction * (len(values) - 1)
    return ordered[math.floor(rank)] * (1 - rank % 1) + ordered[math.ceil(rank)] * (rank % 1)


def grouped(pairs, combine):
    groups = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return {key: combine(values) for key, values in groups.items()}


class Queries:
    def __init__(self, rand, entries):
        self.rand, self.pick, self.entries = rand, rand.choice, entries

    def matcher(self, names):
        name, op = self.pick(names), self.pick(["=", "!=", "=~", "!~"])
        value = self.pick(VALUES[name])
        if "~" in op:
            value = self.pick([value + "|" + self.pick(VALUES[name]), value[:1] + ".*", ".+"])
        return f'{name}{op}"{value}"', lambda labels: bool(re.fullmatch(value, labels.get(name, ""))) != ("!" in op)

    def line_filter(self):
        op, words = self.pick(["|=", "|=", "!=", "|~", "!~"]), self.rand.sample(WORDS, self.pick([1, 1, 2]))
        if op[0] == "!" or len(words) > 1:
            words = [word or "low" for word in words]
        if "~" in op:
            words = [self.pick(["(?i)" + word, word + ".*[05]", f"({word}|timeout)"]) for word in words]
        return (op + " " + " or ".join(f"`{word}`" for word in words),
                keep_if(lambda line, _: any(re.search(word, line) for word in words) != (op[0] == "!")))

    def parser(self, app):
        if app == "shop":
            return [("| json", parse_json),
                    self.pick([('| __error__=""', keep_if(lambda _, labels: "__error__" not in labels)),
                               ("| drop __error__, __error_details__", remove_labels("__error__".__eq__))])]
        if app == "ledger":
            return [("| logfmt", parse_logfmt)]
        return [(self.pick(["| pattern `<verb> <url> <code> <sent>`",
                            r"| regexp `(?P<verb>\w+) (?P<url>\S+) (?P<code>\d+) (?P<sent>\d+)`"]), parse_access)]

    def condition(self, app, names):
        if app is None or self.rand.random() < 0.5:
            return self.matcher(names)
        name, _, read, literals = self.pick(NUMBERS[app])
        op, literal = self.pick(list(COMPARISONS)), self.pick(list(literals))
        return (f"{name} {op} {literal}",
                lambda labels: name in labels and COMPARISONS[op](read(labels[name]), literals[literal]))

    def label_filter(self, app, names):
        (a, first), (b, second), (c, third) = (self.condition(app, names) for _ in range(3))
        text, holds = self.pick([(a, first), (a, first), (f"{a}, {b}", lambda each: first(each) and second(each)),
                                 (f"{a} or {b} and {c}", lambda each: first(each) or second(each) and third(each))])
        return "| " + text, keep_if(lambda _, labels: holds(labels))

    def formatting(self, names):
        a, b = self.rand.sample(names, 2)

        def join_labels(line, labels):
            labels["both"] = labels.get(a, "") + "/" + labels.get(b, "").upper()
            return line
        return self.pick([
            (f'| line_format "{{{{.{a}}}}} saved {{{{.{b}}}}}"',
             lambda _, labels: f"{labels.get(a, '')} saved {labels.get(b, '')}"),
            (f'| label_format both="{{{{.{a}}}}}/{{{{.{b} | upper}}}}"', join_labels),
            (f"| drop {a}, {b}", remove_labels(lambda name: name in (a, b)))])

    def log_query(self, app):
        """(text, [(time, line, labels)], label names). With an `app`, its lines are parsed."""
        apps = [app] if app else self.rand.sample(sorted(PARSED), self.pick([1, 2, 3]))
        matchers = [self.matcher(["env", "zone"]) for _ in range(self.pick([0, 0, 1]))]
        names = ["env", "zone", "pod", "trace", "detected_level"] + PARSED.get(app, [])
        stages = [self.line_filter() for _ in range(self.pick([0, 0, 1]))] + (self.parser(app) if app else [])
        stages += [self.label_filter(app, names) for _ in range(self.pick([0, 0, 1]))]
        if self.rand.random() < 0.3:
            stages.append(self.formatting(names))
            if not stages[-1][0].startswith("| drop"):  # There, `!=` would continue the last name.
                stages += [self.line_filter() for _ in range(self.pick([0, 1]))]
        selector = [f'app="{app}"' if app else f'app=~"{"|".join(apps)}"'] + [text for text, _ in matchers]
        found = []
        for each in self.entries:
            if each.stream["app"] in apps and all(matches(each.stream) for _, matches in matchers):
                line, labels = each.line, {**each.metadata, **each.stream}
                for _, stage in stages:
                    line = None if line is None else stage(line, labels)
                found += [] if line is None else [(each.time, line, labels)]
        return " ".join(["{" + ", ".join(selector) + "}"] + [text for text, _ in stages]), found, names

    def grouping(self, names):
        chosen, word = self.rand.sample(names, self.pick([0, 1, 1, 2])), self.pick(["by", "by", "by", "without"])
        return (f"{word} ({', '.join(chosen)})",
                lambda key: tuple(label for label in key if (label[0] in chosen) == (word == "by")))

    def range_aggregation(self, counts_only=False):
        """Also returns the names that it may be grouped by."""
        app = self.pick([None, *sorted(PARSED)])
        logs, found, names = self.log_query(app)
        seconds, offset = self.pick([30, 45, 60, 300, 420, 3600]), self.pick([0, 0, 0, 30, 100])
        window = f"[{seconds}s]" + (f" offset {offset}s" if offset else "")
        by, group, argument = "", tuple, ""
        if counts_only or app is None or self.rand.random() < 0.4:
            name = "count_over_time" if counts_only else self.pick(
                ["count_over_time", "rate", "bytes_over_time", "bytes_rate"])
            samples = [(at, key_of(labels), len(line.encode()) if "bytes" in name else 1) for at, line, labels in found]
        else:
            label, unwrap, read, _ = self.pick(NUMBERS[app])
            logs, names = f"{logs} | unwrap {unwrap}", [name for name in names if name != label]
            samples = [(at, key_of({name: value for name, value in labels.items() if name != label}),
                        read(labels[label])) for at, _, labels in found if label in labels]
            name = self.pick(["rate", "quantile_over_time"] + [name + "_over_time" for name in OVER_TIME])
            if name not in ("rate", "sum_over_time") and self.rand.random() < 0.8:
                by, group = self.grouping(names)
                by, group = (by, group) if by.startswith("by") else (f"without ({label}, env)", lambda key: tuple(
                    each for each in key if each[0] != "env"))
        combine = OVER_TIME.get(name.split("_")[0], lambda values: sum(values) / (seconds if "rate" in name else 1))
        if name == "quantile_over_time":
            fraction = self.pick([0, 0.5, 0.9, 1])
            argument, combine = f"{fraction}, ", lambda values: quantile(fraction, values)

        def at_time(now):
            end = now - offset * NS
            return grouped(((group(key), value) for at, key, value in samples if end - seconds * NS < at <= end),
                           combine)
        return f"{name}({argument}{logs} {window}) {by}", at_time, names

    def aggregation(self, text, inner, names):
        name, (by, group) = self.pick(["sum"] * 4 + list(OVER_SERIES)), self.grouping(names)
        return (self.pick([f"{name} {by} ({text})", f"{name}({text}) {by}"]),
                lambda now: grouped(((group(key), value) for key, value in inner(now).items()), OVER_SERIES[name]))

    def counts_by(self, *names):
        text, inner, _ = self.range_aggregation(counts_only=True)
        return (f"sum by ({', '.join(names)}) ({text})",
                lambda now: grouped(((tuple(label for label in key if label[0] in names), value)
                                     for key, value in inner(now).items()), sum))

    def operator(self):
        """Its function returns None where a comparison drops the point."""
        op = self.pick(list(ARITHMETIC) + list(COMPARISONS))
        if op in ARITHMETIC:
            return op, lambda a, b, _: ARITHMETIC[op](a, b)
        if self.rand.random() < 0.5:
            return op + " bool", lambda a, b, _: float(COMPARISONS[op](a, b))
        return op, lambda a, b, kept: kept if COMPARISONS[op](a, b) else None

    def with_number(self):
        (text, inner), (op, apply), number = self.counts_by("env"), self.operator(), self.pick([0, 2, 5])
        return f"{text} {op} {number}", lambda now: {key: result for key, value in inner(now).items()
                                                     if (result := apply(value, number, value)) is not None}

    def between_series(self):
        is_many = self.rand.random() < 0.4
        (a, left), (b, right) = self.counts_by(*["env", "zone"][:1 + is_many]), self.counts_by("env")
        matching = self.pick(["on (env)", "ignoring (zone)"]) if is_many else ""

        def env(key):
            return tuple(label for label in key if label[0] == "env")

        def combine_sets(now):
            lefts, rights = left(now), right(now)
            if op == "or":
                return {**{key: rights[key] for key in rights if key not in map(env, lefts)}, **lefts}
            return {key: value for key, value in lefts.items() if (env(key) in rights) == (op == "and")}

        def combine_values(now):
            rights = right(now)
            return {key: result for key, value in left(now).items()
                    if env(key) in rights and (result := apply(value, rights[env(key)], value)) is not None}
        if self.rand.random() < 0.35:
            op = self.pick(["and", "or", "unless"])
            return f"{a} {op} {matching} {b}", combine_sets
        op, apply = self.operator()
        return f"{a} {op} {matching}{' group_left ()' if is_many else ''} {b}", combine_values

    def ranking(self):
        """Summed, because a tie may go to either series."""
        (text, inner), k, name = self.counts_by("env", "zone"), self.pick([1, 2, 9]), self.pick(["topk", "bottomk"])
        return f"sum({name}({k}, {text}))", lambda now: grouped(
            (((), value) for value in sorted(inner(now).values(), reverse=name == "topk")[:k]), sum)

    def metric_query(self):
        shape = self.rand.randrange(10)
        if shape >= 6:
            return [self.with_number, self.between_series, self.between_series, self.ranking][shape - 6]()
        text, inner, names = self.range_aggregation()
        for _ in range([0, 0, 1, 1, 1, 2][shape]):
            text, inner = self.aggregation(text, inner, names)
        return text, inner
