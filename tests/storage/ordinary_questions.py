"""Logs of the kinds that a cluster has, and random everyday questions about them in SPL2 and LogQL."""

import json
import re
import time
from collections import namedtuple

from random_searches import END, MINUTE, START, loki
from testbed.client import rows_of

INDEX = "main"
WORDS = ["timeout", "Timeout", "refused", "failed", "deadbeef", "cache miss", "request completed", "café", "error"]
MESSAGES = ["upstream timeout after {n} ms", "dial tcp 10.4.0.{n}:5432: connection refused", "Timeout in café {n}",
            'said "failed" at C:\\tmp\\{n}', "cache miss for deadbeef{n}", "panic: error {n}\n\tat main.run"]
# Lines on which a stored field and a label of `| json` or `| logfmt` may differ.
AWKWARD = ['{{"level":"error","status":"{n}","took":1.50}}', '{{"status":200,"status":503,"user":"u{n}"}}',
           '{{"level":"info","app":"inner","http":{{"status":5e2}},"took":"{n}ms"}}', '{{"status":[500],"user":null}}',
           '{{"level":"error","status":500', '{{"le\\u0076el":"error","path":"/a\\/b","status":0{n}}}',
           '{{"log":"level=error status=500 timeout\\n","stream":"stderr","time":"2026-01-01T00:00:00Z"}}',
           'level=error status= took="{n}" status=502 bare', 'note {{"status":500}} level=warn', '{{}}',
           '{{"Level":"ERROR","http_status":404,"http":{{"status":503}},"took":-{n},"user":""}}\n']

# `line` is what LogQL shows, and `raw` what SPL2 does. Unless the entry is pushed, they include its time and labels.
Entry = namedtuple("Entry", "time labels line raw route")
# `expected` gives the answer from the visible entries, where plain Python can.
Question = namedtuple("Question", "text ask expected", defaults=[None])


def make_line(rng, app):
    n, is_bad = rng.randrange(1, 250), rng.random() < 0.04
    if app == "odd" or (app == "ledger" and rng.random() < 0.002):
        return rng.choice(AWKWARD).format(n=n)
    message = rng.choice(MESSAGES).format(n=n) if is_bad else "request completed"
    level, status = ("error", rng.choice([500, 503])) if is_bad else ("info", rng.choice([200] * 9 + [404]))
    took, user, trace = round(rng.lognormvariate(3, 1.2), 1), f"u{rng.randrange(3000)}", rng.randbytes(16).hex()
    path = f"/v{rng.randrange(2)}/{rng.choice(['cart', 'stock', 'face'])}"
    flat = {"level": level, "msg": message, "path": path, "status": status, "took": took, "user": user, "trace": trace}
    if app == "cart":
        return json.dumps(flat, separators=(",", ":"), ensure_ascii=False)
    if app == "search":
        return json.dumps({"level": level, "message": message, "http": {"status": status}, "took": took,
                           **({"user": user} if n % 3 else {}), f"extra{n % 40}": n})
    if app == "ledger":
        return " ".join(f"{name}={json.dumps(value) if name == 'msg' else value}" for name, value in flat.items())
    if app == "edge":
        return f'10.1.{n}.7 - {user} [01/Jan/2026:10:00:00 +0000] "GET {path} HTTP/1.1" {status} {n} "-" "curl" {trace}'
    return f"E0101 10:00:{n % 60:02}.{n:06} {n} sync.go:{n % 7}] {message} for pod-{trace[:n % 12]}x in {took}s"


def not_pushed(rng, time_ns, labels, line):
    """As a line of JSON or logfmt if it can be one, or in an envelope like those of Docker and Fluent Bit."""
    stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time_ns // loki.NS)) + f".{time_ns % loki.NS:09}Z"
    fields, has_labels = {"time": stamp, **dict(labels)}, rng.random() < 0.7
    compact = {"separators": (",", ":"), "ensure_ascii": False}
    if has_labels and re.fullmatch(r'{"(level|status)".*}', line) and not re.search('"app"|:0', line):
        raw = json.dumps(fields, **compact)[:-1] + "," + line[1:]
        return Entry(time_ns, labels, raw, raw, "ingest")
    if has_labels and line.startswith("level="):
        raw = " ".join([*(f"{name}={value}" for name, value in fields.items()), line])
        return Entry(time_ns, labels, raw, raw, "ingest/raw")
    line = line.rstrip("\n")
    raw = json.dumps({**fields, "log": line + rng.choice(["", "\n"]), "stream": "stdout"}, **compact)
    return Entry(time_ns, labels, line, raw, rng.choice(["ingest", "_bulk"]))


def make_entries(rng, count, start=START, end=END):
    """No two have the same time, so that the newest few are always the same ones.

    Half come in a burst, so that whole blocks of a row group lie within one bucket of time, and others cross its end.
    """
    entries, burst_end = [], start + 80 * loki.NS
    times = rng.sample(range(start, burst_end), count // 2) + rng.sample(range(burst_end, end), count - count // 2)
    for time_ns in rng.sample(times, count):
        app = rng.choice(["cart"] * 10 + ["search", "ledger", "edge", "agent"] * 3 + ["odd"])
        labels = (("app", app), ("host", "node-1"), ("pod", f"{app}-{rng.randrange(2)}"))
        line, is_pushed = make_line(rng, app), rng.random() < 0.6
        entries.append(Entry(time_ns, labels, line, line, "push") if is_pushed else
                       not_pushed(rng, time_ns, labels, line))
    return entries


def send(db, entries):
    for first in range(0, len(entries), 5000):
        streams, bodies = {}, {}
        for entry in entries[first:first + 5000]:
            if entry.route == "push":
                streams.setdefault(entry.labels, []).append([str(entry.time), entry.line])
            else:
                bodies.setdefault(entry.route, []).append(entry.raw + "\n")
        if streams:
            db.post("/loki/api/v1/push", {"streams": [{"stream": dict(labels), "values": values}
                                                      for labels, values in streams.items()]})
        for route, lines in bodies.items():
            if route == "_bulk":
                body = "".join('{"create":{}}\n' + line for line in lines)
                assert not db.post(f"/{INDEX}/_bulk", body, {"Content-Type": "application/x-ndjson"})["errors"]
            else:
                kind = "application/x-ndjson" if route == "ingest" else "text/plain"
                db.post(f"/api/v1/{route}", "".join(lines), {"Content-Type": kind})


def rounded(value):
    """Sums of floats depend on their order."""
    return float(f"{value:.9g}") if isinstance(value, float) else value


def spl2(text):
    def ask(db, headers):
        answer = db.request("POST", "/api/v1/query/stream", {"q": text}, headers)
        assert answer[0] == 200, (text, answer)
        return sorted(json.dumps({name: rounded(value) for name, value in row.items() if name != "_id"})
                      for row in rows_of(text, answer[1]))
    return Question(text, ask)


def logql(text, path="query_range", **parameters):
    def ask(db, headers):
        status, body = loki.ask(db, path, headers, query=text, **{"start": START, "end": END, **parameters})
        if status != 200:
            assert status == 400, (text, status, body)
            return re.findall(rb"\w+Err\b", body)[:1] or body
        data = json.loads(body)["data"]
        return sorted(json.dumps([series.get("metric", series.get("stream")), at,
                                  value if "stream" in series else str(rounded(float(value)))], sort_keys=True)
                      for series in data["result"] for at, value in series.get("values") or [series["value"]])
    return Question(f"{path} {text} {parameters}", ask)


class Questions:
    def __init__(self, rng, entries):
        self.rng, self.pick, self.entries = rng, rng.choice, entries

    def one_of_each_kind(self):
        return [make() for make in [self.counted_text, self.counts, self.events, self.metric, self.lines] * 2 + [
            self.counted_lines, self.metric, self.unwrapped, self.whole_events, self.patterns, self.volume,
            self.buckets, self.buckets]]

    def piece(self):
        """A common word, or any part of a line: it may begin and end within a value."""
        line = self.pick(self.entries).line
        at = self.rng.randrange(len(line))
        piece = line[at:at + self.rng.randrange(3, 20)].strip()
        return self.pick([self.pick(WORDS), piece if piece.isprintable() and piece else "fail"])

    def regex(self):
        return self.pick(["(?i)error|fail|panic", r"after \d{3} ms", "[0-9a-f]{6}00", r"10\.4\.0\.1\d:", "(?i)TIMEOUT",
                          "^E0101.*refused", r"s$", "cart|face", re.sub(r"\W", ".", self.piece())])

    def text_term(self):
        return json.dumps(self.piece().replace("*", ""), ensure_ascii=False)

    def condition(self, depth=1):
        if depth and self.rng.random() < 0.4:
            return f"({self.condition(0)} {self.pick(['AND', 'OR', 'AND NOT'])} {self.condition(0)})"
        return self.pick([self.text_term(), self.text_term(), "NOT " + self.text_term(), "status>=500", "took>300",
                          f"user=u{self.rng.randrange(3000)}", "level=error", "http.status=503", "ti*out", "app=edge"])

    def search(self):
        regex = f" | regex {self.pick(['', '_raw!='])}{json.dumps(self.regex())}" if self.rng.random() < 0.3 else ""
        return f"{self.pick(['', 'app=cart ', 'app!=cart '])}{self.condition()}{regex}"

    def counted_text(self):
        word = self.pick([self.pick([word for word in WORDS if word.isascii()]), self.rng.randbytes(2).hex()[:3]])
        question = spl2(f'"{word}" | stats count')
        return question._replace(expected=lambda visible: [json.dumps({"count": sum(
            word.lower() in entry.raw.lower() for entry in visible)})])

    def counts(self):
        return spl2(self.search() + self.pick([
            " | stats count by app", " | bin _time span=1m | stats count by _time, level", " | stats count by path",
            " | stats max(took), sum(status), dc(user) by pod", " | stats count(extra1*), avg(to*) by app",
            " | fillnull | stats count by user | sort -count, user | head 20"]))

    def buckets(self):
        """Some need only the bucket of each time, and some also the time itself."""
        span = self.pick(["30s", "47s", "1m", "5m", "1h tz=Asia/Kathmandu"])
        return spl2(self.pick(["app=cart", "took>20", "*", f"_time>{START // loki.NS + 33} took>2"]) + self.pick([
            f" | timechart span={span} sum(status), max(took)", f" | bin _time span={span} | stats dc(user) by _time",
            f" | bin _time span={span} AS at | stats max(_time), max(took) by at",
            f' | where _time % 2 < 1 OR user="u7" | timechart span={span} max(took)']))

    def events(self):
        return spl2(self.search() + self.pick([" | head 7", " | head 300", " | tail 9",
                                               " | sort -took, _time | head 9"]))

    def whole_events(self):
        return spl2(self.pick(["app=search", "app!=cart", "*"]) + self.pick([
            " | eventstats count AS n by user | where n < 3 | head 50", " | dedup user | where status=404",
            " | join user [status=500 | stats count AS n by user] | where took > 200",
            " | transaction user maxpause=1m | head 10", " | streamstats count AS n by pod | where n % 500 = 0",
            " | eval slow = took > 100 | reverse | filldown | head 20", " | sort path, _time | where took > 400"]))

    def patterns(self):
        return spl2(f"{self.pick(['*', 'level=error', 'app=agent'])} | patterns | stats sum(count)")

    def line_filter(self):
        return self.pick([f"{self.pick(['|=', '!='])} {json.dumps(self.piece())}",
                          f"{self.pick(['|~', '!~'])} {json.dumps(self.regex())}"])

    def selector(self):
        return self.pick(['{app="cart"}', '{app=~".+"}', '{app=~"search|odd"}', '{app="ledger"}',
                          '{app!="", pod=~".*0"}'])

    def log_query(self):
        label_filter = self.pick(['level="error"', "status>=500", "took>300", 'status!="200"', "http_status=503",
                                  f'user="u{self.rng.randrange(3000)}"', 'user=""', 'msg=~".*time.*"',
                                  'app_extracted!=""', 'level="error" or took<2', 'took="1.50"', '__error__!=""'])
        parser = self.pick(["json", "json", "logfmt", "json status, level, took", "logfmt --strict"])
        return self.selector() + " " + self.pick([
            "", self.line_filter(), f"{self.line_filter()} {self.line_filter()}", f"| {parser} | {label_filter}",
            f"{self.line_filter()} | {parser} | {label_filter}", f"| {parser}",
            '| pattern `<_> "<_>" <code> <_>` | code="503"'])

    def lines(self):
        return logql(self.log_query(), limit=self.pick([5, 200]), direction=self.pick(["forward", "backward"]))

    def metric(self):
        errors = self.pick(["", ' | __error__=""', " | drop __error__", " | drop __error__, __error_details__"])
        by = self.pick(["", "by (app)", "by (level, detected_level)", "by (path)", "by (pod, status)"])
        function = self.pick(["count_over_time", "count_over_time", "rate", "bytes_over_time"])
        window = f'[{self.pick([1, 5])}m]{self.pick(["", "", " offset 17s"])}'
        return logql(f"sum {by} ({function}({self.log_query()}{errors} {window}))", step=self.pick([60, 300, 47]))

    def counted_lines(self):
        """A replayed entry counts once, if it was pushed."""
        piece = self.pick([self.pick(WORDS), ""])
        text = f'sum(count_over_time({{app=~".+", app!="odd", app!="ledger"}} |= {json.dumps(piece)} [30m]))'

        def expected(visible):
            once = [*{entry for entry in visible if entry.route == "push"},
                    *(entry for entry in visible if entry.route != "push")]
            count = sum(piece in entry.line and entry.labels[0][1] not in ("odd", "ledger") for entry in once)
            return [json.dumps([{}, (END + 5 * MINUTE) // loki.NS, str(float(count))])] if count else []
        return logql(text, "query", time=END + 5 * MINUTE, start=None, end=None)._replace(expected=expected)

    def unwrapped(self):
        logs = f'{self.selector()} | {self.pick(["json", "logfmt"])} | unwrap took | __error__="" [2m]'
        return logql(self.pick([f"quantile_over_time(0.99, {logs}) by (app)", f"sum by (level) (sum_over_time({logs}))",
                                f"max_over_time({logs}) by (pod)"]), step=120)

    def volume(self):
        return logql(self.selector(), self.pick(["index/volume", "index/volume_range"]), step=60)
