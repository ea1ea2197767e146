"""What a hint proposes, copied from its text into a query, gives the answer that was wanted."""

import datetime
import ipaddress
import json
import re
import subprocess

import pytest

from testbed import server_environment

START = datetime.datetime(2026, 1, 15, 22, 58, 7, tzinfo=datetime.timezone.utc)
TOOK = {"100ms": 0.1, "900µs": 0.0009, "2.5s": 2.5, "1m30s": 90, "12 ms": 0.012, "1,5s": 1.5, "PT0.75S": 0.75}
SIZE = {"512B": 512, "1.5kB": 1500, "2 MiB": 2 << 20, "3G": 3e9, "900kB": 9e5}
EVENTS = [
    {
        "n": n,
        "time": (START + datetime.timedelta(minutes=17 * n)).isoformat(),
        "took": list(TOOK)[n % 7],
        "size": list(SIZE)[n % 5],
        "cpu": f"{9 * n}%",
        "level": ["ERROR", "WARN", "INFO"][n % 3],
        "ip": f"10.{n % 2}.0.{n}",
        "app_name": ["sshd", "sshd(pam_unix)", "cron"][n % 3],
        "resp-ms": 10 * n,
        "resp_size": n,
        "message": f'{["Failed login of root", "timeout"][n % 2]} code={200 + n % 3} wait="{n}ms"',
        "note": f"subquota: 1, quota: {n}",
        **({"user": ["amy", "alan", "bo"][n % 3]} if n % 4 else {}),
    }
    for n in range(12)
]
JSON = "".join(json.dumps(event, ensure_ascii=False) + "\n" for event in EVENTS)
TEXT = "".join(f"2026-01-15 10:00:0{n} disk subquota: 1, quota: {n}; full\n" for n in range(5))
NGINX = "".join(
    f'2026/01/15 10:00:0{n} [error] 7#7: *{n} timed out, client: 10.0.0.{n}, server: a, upstream: "http://b{n}"\n'
    for n in range(3)
)
IDS = " | table n"
COMMAND = r"(\| .*)"
WRITE = r"write (.*)"


def ids(test):
    return [event["n"] for event in EVENTS if test(event)]


def ids_by(key):
    return [event["n"] for event in sorted(EVENTS, key=lambda event: (key(event), event["n"]))]


def date_part(name, code, read):
    expected = [read(datetime.datetime.fromisoformat(event["time"]).strftime(code)) for event in EVENTS]
    return f"| stats count by {name}", COMMAND, "{} | table " + name, expected


# The query, where its hint has the proposal, the query around that, its first column, and other events than JSON.
CASES = [
    ("| stats sum(took)", COMMAND, "{} | stats sum(took)", [pytest.approx(sum(TOOK[e["took"]] for e in EVENTS))]),
    ("| stats max(size)", COMMAND, "{} | stats max(size)", [max(SIZE.values())]),
    ("| stats sum(cpu)", COMMAND, "{} | stats sum(cpu)", [9 * sum(range(12))]),
    ("| sort took", COMMAND, "{} | sort took, n" + IDS, ids_by(lambda e: TOOK[e["took"]])),
    ("| sort -size | head 1", COMMAND, "{} | sort -size, n" + IDS, ids_by(lambda e: -SIZE[e["size"]])),
    ("took>1", COMMAND, "{} | search took>1" + IDS, ids(lambda e: TOOK[e["took"]] > 1)),
    ("| where size<2000", COMMAND, "{} | where size<2000" + IDS, ids(lambda e: SIZE[e["size"]] < 2000)),
    ("took>500ms", COMMAND, "{}" + IDS, ids(lambda e: TOOK[e["took"]] > 0.5)),
    ('| where size<="1MB"', COMMAND, "{}" + IDS, ids(lambda e: SIZE[e["size"]] <= 1e6)),
    ("| where toseconds(took) > 100ms", r"(\".*\")", "| where toseconds(took) > {}" + IDS,
     ids(lambda e: TOOK[e["took"]] > 0.1)),
    ("| where tobytes(size) IN (3G)", r"(\".*\")", '| where tobytes(size) IN ({}, "0.5KiB")' + IDS,
     ids(lambda e: SIZE[e["size"]] in (3e9, 512))),
    ('| where toseconds(took) BETWEEN "1MB" AND 2', r"such as (.*)", "| where toseconds(took) BETWEEN {} AND 2" + IDS,
     ids(lambda e: 0.01 <= TOOK[e["took"]] <= 2)),
    ("cpu>=45%", COMMAND, "{}" + IDS, ids(lambda e: 9 * e["n"] >= 45)),
    ("| parse logfmt(message) | stats max(wait)", COMMAND, "| parse logfmt(message) {} | stats max(wait)", [0.011]),
    ("code=200", r"(\| parse .*)", "{} | search code=200" + IDS, ids(lambda e: e["n"] % 3 == 0)),
    ("| stats sum(quota)", r"(\| rex .*)", "{} | stats sum(quota)", [sum(range(5))], TEXT),
    ("| stats sum(quota)", r"(\| rex .*)", "{} | stats sum(quota)", [sum(range(12))], JSON.replace("note", "log")),
    ("| stats dc(upstream)", r"(\| unpack_\w+)", "{} | stats dc(upstream)", [3], NGINX),
    ("| top message", r"(\| patterns)", "{} | table count", [5], TEXT),
    date_part("date_second", "%S", int),
    date_part("date_minute", "%M", int),
    date_part("date_hour", "%H", int),
    date_part("date_mday", "%d", int),
    date_part("date_wday", "%A", str.lower),
    date_part("date_month", "%B", str.lower),
    date_part("date_year", "%Y", int),
    ("-timeout", WRITE, "{}" + IDS, ids(lambda e: "timeout" not in e["message"])),
    ('.level=="WARN"', r"write (.*)VALUE", "{}WARN" + IDS, ids(lambda e: e["level"] == "WARN")),
    ("level:WARN", WRITE, "{}" + IDS, ids(lambda e: e["level"] == "WARN")),
    ("resp_size:>=9", WRITE, "{}" + IDS, ids(lambda e: e["resp_size"] >= 9)),
    ("Failed.*root", COMMAND, "{}" + IDS, ids(lambda e: re.search("Failed.*root", e["message"]))),
    (r'"wait=\S+1ms"', COMMAND, "{}" + IDS, [1, 11]),
    (r'"\d+1ms.\""', COMMAND, "{}" + IDS, [11]),
    ("ip=10.1.0.0/16", COMMAND, "{}" + IDS,
     ids(lambda e: ipaddress.ip_address(e["ip"]) in ipaddress.ip_network("10.1.0.0/16"))),
    ("ip!=10.1.0.0/16", COMMAND, "{}" + IDS, ids(lambda e: not e["ip"].startswith("10.1."))),
    ("level=WARN,ERROR", WRITE, "{}" + IDS, ids(lambda e: e["level"] != "INFO")),
    ("level!=WARN,ERROR", WRITE, "{}" + IDS, ids(lambda e: e["level"] == "INFO")),
    ("_time=2026-01-15", WRITE, "{}" + IDS, ids(lambda e: e["time"].startswith("2026-01-15"))),
    ("| where _time>2026-01-16", r"quotes: (.*)", "| where _time>{}" + IDS, ids(lambda e: e["time"] > "2026-01-16")),
    ("| where user=null", WRITE, "| where {}" + IDS, ids(lambda e: "user" not in e)),
    ("| where user!=null", WRITE, "| where {}" + IDS, ids(lambda e: "user" in e)),
    ('| where user="a*"', r"write (.*), or", "| where {}" + IDS, ids(lambda e: e.get("user", "").startswith("a"))),
    ('| where user="a*"', r"or (search .*)", "| {}" + IDS, ids(lambda e: e.get("user", "").startswith("a"))),
    ('| where user!="a*"', r"write (.*), or", "| where {}" + IDS, ids(lambda e: e.get("user") == "bo")),
    ('| where user!="a*"', r"or (search .*)", "| {}" + IDS, ids(lambda e: e.get("user") == "bo")),
    ('| where app_name="sshd_*"', r"write (.*), or", "| where {}" + IDS, []),
    ("| where user=bo", r"text: (.*)\)", "| where {}" + IDS, ids(lambda e: e.get("user") == "bo")),
    ('| where level="error"', r"; (search .*) is not", "| {}" + IDS, ids(lambda e: e["level"] == "ERROR")),
    ("| where resp-ms>90", r"is (`.*`)", "| where {}>90" + IDS, ids(lambda e: e["resp-ms"] > 90)),
    ("| where 'resp-ms'>90", r"is (`.*`)", "| where {}>90" + IDS, ids(lambda e: e["resp-ms"] > 90)),
    ("| eval x=level.ip", WRITE, "| eval x={} | table x", [e["level"] + e["ip"] for e in EVENTS]),
    ("app_name=sshd", r"; (\S+) finds", "{}" + IDS, ids(lambda e: e["app_name"].startswith("sshd"))),
    ("source=app.log", r"; (\S+) finds", "{}" + IDS, ids(lambda e: True)),
    ("| stats dc(usre), dc(Level)", r"did you mean '(level)'", "| stats dc({})", [3]),
    ("| stats count by user", r"; (search \S+) drops", "| {} | stats count by user | sort user", ["alan", "amy", "bo"]),
    ("| stats count by level | search warn", r"as in (.*)word\*", "| stats count by level | search {}warn*", ["WARN"]),
    ("timeout stats count", r"(\| stats)", "timeout {} count", [6]),
    ("timeout staats count", r"(\| stats)", "timeout {} count", [6]),
    ("count by level", r"(\| stats count)", "{} by level | sort level", ["ERROR", "INFO", "WARN"]),
    ("| eval a=avg(n)", r"or (eventstats .*)", "| {} AS a | head 1 | table a", [5.5]),
    ("n=5 | context before=1 after=1", r"(\| reverse)", "n=5 | context before=1 after=1 {}" + IDS, [4, 5, 6]),
]


@pytest.mark.parametrize("case", CASES, ids=[case[0] for case in CASES])
def test_a_proposal_gives_the_right_answer(binary, tmp_path, case):
    asked, place, around, expected, *events = case
    log = tmp_path / "app.log"
    log.write_text(events[0] if events else JSON)

    def query(text, may_be_refused=False):
        done = subprocess.run([binary, "query", "-F", "ndjson", "-f", log, "--", text], capture_output=True, text=True,
                              env={**server_environment(), "HOME": str(tmp_path), "TZ": "UTC"}, timeout=60)
        assert done.returncode == 0 or (may_be_refused and "parse error" in done.stderr), (text, done.stderr)
        return [next(iter(json.loads(line).values())) for line in done.stdout.splitlines()], done.stderr

    hints = query(asked, may_be_refused=asked.startswith("| where to"))[1]
    proposal = re.search(r"^(?:hint|did you mean|parse error): .*?" + place, hints, re.MULTILINE)
    assert proposal, hints
    assert query(around.replace("{}", proposal[1]))[0] == expected, hints


def test_a_cluster_gives_each_hint_once(cluster):
    for n in range(12):
        events = [{"app": "web", "took": f"{n + 1}ms", "message": f"served wait={n}ms"}, {"app": "db", "wait": 1}]
        assert cluster.request("POST", "/api/v1/ingest/raw", "".join(json.dumps(e) + "\n" for e in events))[0] < 300

    def hints(text):
        return cluster.post("/api/v1/query", {"q": text})["meta"].get("hints", [])

    units = [hint for hint in hints("| stats avg(took)") if "has units" in hint]
    assert len(units) == 1 and "before the command that reads it" in units[0]
    for command in "stats p95(wait)", "timechart avg(wait)":
        assert sum("| parse logfmt(message)" in hint for hint in hints("app=web | " + command)) == 1
    assert not any("logfmt" in hint for hint in hints("| stats avg(wait)"))
