"""Events full of ids, and random questions about them whose answers are computed here in plain Python."""

import base64
import json
import sys
import uuid
from collections import Counter, namedtuple
from datetime import datetime, timezone
from pathlib import Path

from testbed.client import rows_of

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "loki"))
import loki_client as loki  # noqa: E402

NS, MINUTE = loki.NS, 60 * loki.NS
# The events straddle a full hour, on a day so long ago that all its segments get merged.
START = loki.MIDNIGHT - 86_400 * NS + 50 * MINUTE
END = START + 20 * MINUTE
PUSHED, DOCUMENTS = INDEXES = "pushed", "documents"
LABELS = ["namespace", "pod", "host"]
PODS = [("shop", "cart-7f9c-x2"), ("shop", "cart-7f9c-x21"), ("Shop", "Till"), ("billing", "ledger-0"),
        ("billing", None), ("mail", "relay")]
PHRASES = ["request served for", "connection refused by", "Cache Miss on", "retrying upload of", "café closed at"]
ID_SHAPES = [
    lambda rng: rng.randbytes(rng.choice([4, 8, 12, 16, 16, 20, 32])).hex(),
    lambda rng: rng.randbytes(16).hex().upper(),
    lambda rng: str(uuid.UUID(bytes=rng.randbytes(16))),
    lambda rng: f"00-{rng.randbytes(16).hex()}-{rng.randbytes(8).hex()}-01",
    lambda rng: ".".join(str(rng.randrange(rng.choice([10, 256]))) for _ in range(4)) + rng.choice(["", ":8080"]),
    lambda rng: "2001:db8::" + rng.randbytes(6).hex(":", 2),
    lambda rng: rng.randbytes(6).hex(":"),
    lambda rng: str(rng.randrange(10**rng.randrange(6, 22))),
    lambda rng: f"ORD-{rng.randrange(10**9):012}",
    lambda rng: base64.b32encode(rng.randbytes(15)).decode(),
    lambda rng: "req_" + base64.urlsafe_b64encode(rng.randbytes(12)).decode(),
    lambda rng: "".join(rng.choices("ghijklmnopqrstuvwxyz", k=9)) + rng.choice(["", "@example.org"]),
]

# `text` has what a word can match, in lower case. `token` is the id in the message.
Event = namedtuple("Event", "index time line fields token text")
Condition = namedtuple("Condition", "text matches")
# ask(db, headers) must return `expected`.
Question = namedtuple("Question", "text ask expected")


def make_event(rng, index, time_ns, hosts):
    namespace, pod = rng.choice(PODS)
    token, level = rng.choice(ID_SHAPES)(rng), rng.choice(["info", "info", "error", None])
    before, after = rng.choice([(" ", " "), (" ", ""), (" [", "]"), (" /v1/", "/items"), (" 0x", "f"), (" 1", "7.")])
    attached = {"namespace": namespace, "pod": pod, "host": f"node-{rng.randrange(hosts)}",
                "trace_id": rng.choice([rng.randbytes(16).hex(), str(uuid.UUID(bytes=rng.randbytes(16))), None])}
    own = {"level": level, "order": rng.randrange(10**12), "message": rng.choice(PHRASES) + before + token + after}
    attached, own = ({name: value for name, value in each.items() if value is not None} for each in (attached, own))
    line = json.dumps(own if index == PUSHED else {"time": time_ns, **attached, **own}, separators=(",", ":"),
                      ensure_ascii=False)
    return Event(index, time_ns, line, {**attached, **own, "_level": level}, token,
                 "\n".join([line, *attached.values()]).lower())


def make_events(rng, count, start=START, end=END, hosts=3, indexes=INDEXES):
    """`count` for each index. Some are at or next to a full minute."""
    def when():
        time_ns = rng.randrange(start, end)
        return time_ns if rng.random() < 0.98 else max(START, time_ns - time_ns % MINUTE + rng.choice([-1, 0, 1]))
    return [make_event(rng, index, when(), hosts) for index in indexes for _ in range(count)]


def send(db, events):
    for first in range(0, len(events), 5000):
        streams, lines = {}, []
        for event in events[first:first + 5000]:
            if event.index == PUSHED:
                metadata = dict(labels_of(event.fields, ["trace_id"]))
                streams.setdefault(labels_of(event.fields), []).append([str(event.time), event.line, metadata])
            else:
                lines.append(event.line)
        if streams:
            db.post(f"/loki/api/v1/push?index={PUSHED}",
                    {"streams": [{"stream": dict(labels), "values": values} for labels, values in streams.items()]})
        if lines:
            db.post(f"/api/v1/ingest?index={DOCUMENTS}", "\n".join(lines), {"Content-Type": "application/x-ndjson"})


def segment_count(db, index):
    stats = db.post("/api/v1/query", {"q": f"FROM {index} | stats count"})["meta"]["stats"]
    return stats["segments_total"] - stats["segments_skipped"]["index"]


def labels_of(fields, names=LABELS):
    return tuple((name, fields[name]) for name in sorted(names) if name in fields)


def contains(text):
    lower = text.lower()
    return Condition(f'"{text}"', lambda event: lower in event.text)


def equals(name, value):
    lower = str(value).lower()
    return Condition(f"{name}={json.dumps(value)}", lambda event: str(event.fields.get(name)).lower() == lower)


def either(a, b):
    return Condition(f"({a.text} OR {b.text})", lambda event: a.matches(event) or b.matches(event))


def both(a, b):
    return Condition(f"({a.text} AND {b.text})", lambda event: a.matches(event) and b.matches(event))


def negated(a):
    return Condition(f"(NOT {a.text})", lambda event: not a.matches(event))


EVERYTHING = Condition("*", lambda _: True)


def rfc3339(time_ns):
    return f"{datetime.fromtimestamp(time_ns // NS, timezone.utc):%FT%T}.{time_ns % NS:09}Z"


def group_of(row, name):
    return int(datetime.fromisoformat(row[name]).timestamp()) * NS if name == "_time" else row.get(name)


class Questions:
    """Terms come from all events that were `sent`, so they also ask for those that are not `visible`."""

    def __init__(self, rng, sent, visible):
        self.rng, self.sent, self.visible = rng, sent, visible

    def one_of_each_kind(self):
        return [make() for make in [self.search] * 6 + [self.counts, self.histogram] * 2 + [
            self.log_lines, self.log_metric, self.label_values, self.series, self.volume, self.index_stats]]

    def piece(self, event):
        """An id, a part of one, a part of the message, or an id with one character changed."""
        rng = self.rng
        text = rng.choice([event.token, event.token, event.fields.get("trace_id", event.token)])
        kind = rng.randrange(6)
        if kind == 0:
            at = rng.randrange(len(text))
            return text[:at] + rng.choice("0123456789abcdef") + text[at + 1:]
        if kind == 1:
            text = event.fields["message"]
        if kind <= 3:
            return text[rng.randint(0, len(text) // 3):len(text) - rng.randint(0, len(text) // 3)].strip()
        return text

    def label_term(self, event):
        name = self.rng.choice([*LABELS, "level", "_level"])
        value = event.fields.get(name) or "warn"
        same = equals(name, self.rng.choice([value, value.upper()]))
        exists = Condition(f"{name}=*", lambda each: each.fields.get(name) is not None)
        return self.rng.choice([
            same, same, exists, Condition(f'{name}!="{value}"', both(exists, negated(same)).matches),
            Condition(f'{name} IN ("{value}", "error")', either(same, equals(name, "error")).matches),
            Condition("pod=cart*", lambda each: each.fields.get("pod", "").startswith("cart"))])

    def id_term(self, event):
        piece, trace = self.piece(event), event.fields.get("trace_id", "f" * 32)
        return self.rng.choice([
            contains(piece), contains(piece), contains(piece), contains(piece.encode().swapcase().decode()),
            contains(str(event.fields["order"])), equals("order", event.fields["order"]),
            equals("trace_id", self.rng.choice([trace, trace.upper()])),
            Condition(f'trace_id="{trace[:20]}*"', lambda each: each.fields.get("trace_id", "")[:20] == trace[:20]),
            Condition(f'message="*{piece}*"', lambda each: piece.lower() in each.fields["message"].lower()),
            contains(self.rng.choice([*PHRASES, "segfaulted", "ledger"])), self.label_term(event)])

    def condition(self, term, event=None, depth=2):
        event, kind = event or self.rng.choice(self.sent), self.rng.randrange(9)
        if depth == 0 or kind > 3:
            return term(event)
        first = self.condition(term, event, depth - 1)
        if kind == 0:
            return negated(first)
        if kind == 1:
            return both(first, self.condition(term, event, depth - 1))
        return either(first, self.condition(term, None, depth - 1))

    def time_range(self):
        def margin():
            return self.rng.choice([-60 * MINUTE, 0, self.rng.randrange(8) * MINUTE + self.rng.choice([-1, 0, 0, 1]),
                                    self.rng.randrange(8 * MINUTE)])
        return START + margin(), END - margin()

    def select(self, condition, start, end):
        return [event for event in self.visible if start <= event.time < end and condition.matches(event)]

    def spl(self, indexes, condition, commands, names, span=1):
        """`commands` give counts by `names`, or one row for each event."""
        start, end = self.time_range()
        search = "" if condition is EVERYTHING else f" | search {condition.text}"
        body = {"q": f"FROM {', '.join(indexes)}{search} | {commands}", "from": rfc3339(start), "to": rfc3339(end)}

        def ask(db, headers):
            status, answer = db.request("POST", "/api/v1/query/stream", body, headers)
            assert status == 200, (body, answer[:500])
            counts = Counter()
            for row in rows_of(body["q"], answer):
                counts[tuple(group_of(row, name) for name in names)] += row.get("count", 1)
            return +counts
        return Question(str(body), ask, Counter(
            tuple(event.time - event.time % span if name == "_time" else event.fields.get(name) for name in names)
            for event in self.select(condition, start, end) if event.index in indexes))

    def search(self):
        condition = self.condition(self.id_term)
        if any(map(condition.matches, self.sent[::len(self.sent) // 30])) or self.rng.random() < 0.3:
            return self.spl(INDEXES, condition, "stats count", [])
        return self.spl(INDEXES, condition, "table order, message", ["order", "message"])

    def scope(self):
        return (self.rng.choice([INDEXES, [PUSHED], [DOCUMENTS]]),
                self.rng.choice([EVERYTHING, self.condition(self.label_term)]))

    def counts(self):
        names = self.rng.sample([*LABELS, "_level", "level"], self.rng.randrange(3))
        return self.spl(*self.scope(), "stats count" + (" by " + ", ".join(names) if names else ""), names)

    def histogram(self):
        seconds, name = self.rng.choice([45, 60, 60, 90, 300, 3600]), self.rng.choice([*LABELS, "_level"])
        commands, names = self.rng.choice([
            (f"timechart span={seconds}s count", ["_time"]),
            (f"timechart span={seconds}s format=long count by {name}", ["_time", name]),
            (f"bin _time span={seconds}s | stats count by _time, {name}", ["_time", name])])
        return self.spl(*self.scope(), commands, names, seconds * NS)

    def selector(self):
        name = self.rng.choice(LABELS)
        value = self.rng.choice(self.sent).fields.get(name, "")
        text, matches = self.rng.choice([
            ("", lambda _: True), (f', {name}="{value}"', value.__eq__), (f', {name}!="{value}"', value.__ne__),
            (f', {name}=~"{value[:4]}.*"', lambda other: other.startswith(value[:4]))])
        return Condition(f'{{namespace=~".+"{text}}}', lambda event: matches(event.fields.get(name, "")))

    def log_lines(self):
        event, selector, (start, end) = self.rng.choice(self.sent), self.selector(), self.time_range()
        piece, other = self.piece(event), self.rng.choice(self.sent).token
        trace = event.fields.get("trace_id", "none")
        stage = self.rng.choice([
            Condition(f'|= "{piece}"', lambda each: piece in each.line),
            Condition(f'|= "{piece}" or "{other}"', lambda each: piece in each.line or other in each.line),
            Condition(f'| json | trace_id="{trace}"', lambda each: each.fields.get("trace_id") == trace)])
        query = f"{selector.text} {stage.text}"

        def ask(db, headers):
            return [line[0] for line in loki.lines(db, query, headers, start=start, end=end, limit=50)]
        return Question(f"{query} {start} {end}", ask,
                        sorted(each.time for each in self.select(both(stage, selector), start, end))[-50:])

    def log_metric(self):
        selector, name = self.selector(), self.rng.choice(LABELS)
        function, step = self.rng.choice(["count", "bytes"]), self.rng.choice([60, 100, 300])
        query = f"sum by ({name}) ({function}_over_time({selector.text} [{step}s]))"
        expected = {}
        for event in self.select(selector, START, END):
            point = expected.setdefault(event.time + -event.time % (step * NS), Counter())
            point[labels_of(event.fields, [name])] += 1 if function == "count" else len(event.line.encode())

        def ask(db, headers):
            return loki.points(db, "query_range", query, headers, start=START, end=END, step=step)
        return Question(query, ask, expected)

    def route(self, path, read, compute, parameter="query", selector=None, **more):
        selector, (start, end) = selector or self.selector(), self.time_range()
        parameters = {parameter: selector.text, "start": start, "end": end, **more}
        return Question(f"{path} {parameters}", lambda db, headers: read(loki.get(db, path, headers, **parameters)),
                        compute(self.select(selector, start, end)))

    def label_values(self):
        name = self.rng.choice(LABELS)
        return self.route(f"label/{name}/values", lambda answer: answer.get("data", []),
                          lambda events: sorted({event.fields[name] for event in events if name in event.fields}))

    def series(self):
        return self.route("series", lambda answer: set(map(labels_of, answer["data"])),
                          lambda events: {labels_of(event.fields) for event in events}, "match[]")

    def volume(self):
        name, selector = self.rng.choice(LABELS), self.selector()

        def read(answer):
            return {each["metric"].get(name): int(each["value"][1]) for each in answer["data"]["result"]}

        def compute(events):
            sizes = Counter()
            for event in events:
                # Streams must have the target label, unless the selector has its own condition on it.
                if name in event.fields or f", {name}" in selector.text:
                    sizes[event.fields.get(name)] += len(event.line.encode())
            return sizes
        return self.route("index/volume", read, compute, selector=selector, targetLabels=name)

    def index_stats(self):
        return self.route("index/stats", lambda answer: [answer["entries"], answer["bytes"]],
                          lambda events: [len(events), sum(len(event.line.encode()) for event in events)])
