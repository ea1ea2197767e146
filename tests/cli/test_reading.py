"""A terminal shows events and leads as lines, from files, pipes and servers. Other outputs stay as they were."""
import contextlib
import fcntl
import json
import os
import pty
import random
import re
import select
import signal
import struct
import subprocess
import termios
import time

import pytest
from testbed import await_true, free_ports, server_environment

EVENTS = [
    {"time": "2026-01-15T10:30:00.120Z", "level": "info", "service": "gateway", "msg": "received", "id": "r7"},
    {"time": "2026-01-15T10:30:01Z", "level": "ERROR", "kubernetes": {"container": {"name": "pay"}},
     "message": "Card declined\r\n\tat pay.go:7\n2026 forged \x07\x9b2J", "id": "r7", "note": "x" * 200},
    {"time": "2026-01-15T10:30:02Z", "service": "gateway", "status": 503, "path": "/a b"},
]
LINES = ("2026-01-15 10:30:00.120Z INFO  gateway received  id=r7\n"
         "2026-01-15 10:30:01.000Z ERROR pay     Card declined  id=r7 …\n"
         "    \tat pay.go:7\n"
         "    2026 forged \\u0007\\u009b2J\n"
         '2026-01-15 10:30:02.000Z ERROR gateway path="/a b" status=503\n')
HINT = "hint: … stands for more fields; -F json shows whole events\n"


def ndjson(events):
    return "".join(json.dumps(event) + "\n" for event in events)


class Shell:
    """Runs the program in a directory of its own, with a server that is down unless the test names one."""

    def __init__(self, binary, home):
        self.binary, self.home = binary, home
        self.environment = {**server_environment(), "HOME": str(home), "XDG_CONFIG_HOME": str(home), "TERM": "xterm",
                            "XDG_DATA_HOME": str(home), "NO_COLOR": "1",
                            "LYNXDB_SERVER": f"http://127.0.0.1:{free_ports(1)[0]}"}
        (home / "app.json").write_text(ndjson(EVENTS))

    def piped(self, *arguments, stdin=None):
        source = {"stdin": subprocess.DEVNULL} if stdin is None else {"input": stdin}
        return subprocess.run([self.binary, *arguments], env=self.environment, cwd=self.home, capture_output=True,
                              text=True, timeout=120, **source)

    def terminal(self, *arguments, stdin=""):
        """What a terminal of 100 columns gets, without the statistics."""
        reader, terminal = pty.openpty()
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 40, 100, 0, 0))
        with subprocess.Popen([self.binary, *arguments], env=self.environment, cwd=self.home, stdout=terminal,
                              stderr=subprocess.PIPE, stdin=subprocess.PIPE if stdin else subprocess.DEVNULL) as child:
            os.close(terminal)
            if stdin:
                child.stdin.write(stdin.encode())
                child.stdin.close()
            shown = b""
            with contextlib.suppress(OSError):  # The program has ended.
                while select.select([reader], [], [], 120)[0] and (piece := os.read(reader, 1 << 16)):
                    shown += piece
            os.close(reader)
            try:
                assert child.wait(120) == 0
            finally:
                child.kill()
            self.messages = child.stderr.read().decode()
        return shown.decode().replace("\r\n", "\n")


@pytest.fixture
def shell(binary, tmp_path):
    return Shell(binary, tmp_path)


def test_events_of_files_and_pipes_are_lines(shell):
    assert shell.terminal("*", "app.json") == LINES and HINT in shell.messages
    assert shell.terminal("*", stdin=ndjson(EVENTS)) == LINES
    assert shell.terminal("received", "app.json", "--tz", "+02:00").startswith("2026-01-15 12:30:00.120 INFO ")
    assert HINT not in shell.messages
    text = "2026-01-15 10:30:04 WARN disk full free=3\n"
    assert shell.terminal("*", stdin=text) == "2026-01-15 10:30:04.000Z WARN  disk full free=3\n"
    wrapped = {**EVENTS[0], "msg": None, "message": json.dumps({"msg": "inner", "n": 1})}
    assert re.fullmatch(r"\S+ \S+ INFO  gateway inner  [^{]*\n", shell.terminal("*", stdin=ndjson([wrapped])))


def test_fields_that_the_query_names_makes_or_finds_are_never_left_out(shell):
    long = "x" * 200
    for query, pair in [("note=*", "note"), ("xxx", "note"), ("declined | eval copy=note", "copy"),
                        ("declined | rename note AS `my note`", "my note"),
                        ("declined | eventstats max(note)", "max(note)")]:
        assert f" {pair}={long}" in shell.terminal(query, "app.json"), query
    assert shell.terminal("received | fields id", "app.json") == '#1 {"id": "r7"}\n'


def test_a_severity_is_left_out_only_if_it_repeats_the_level(shell):
    events = [{"time": EVENTS[0]["time"], "level": "WARNING", "severity": value, "msg": "a"}
              for value in ("warn", 4, "high", "error")]
    shown = shell.terminal("*", stdin=ndjson(events)).splitlines()
    assert [line[25:] for line in shown] == ["WARN  a", "WARN  a", "WARN  a  severity=high", "WARN  a  severity=error"]


def test_a_time_is_left_out_only_if_it_is_the_events(shell):
    klog = "E0115 10:30:00.120104       1 a.go:7] lost"
    events = [{"time": EVENTS[0]["time"], "msg": "a", "ts": ts} for ts in (1768473000.12, "2020-01-01T00:00:00Z")]
    shown = shell.terminal("*", stdin=ndjson(events)).splitlines()
    assert [line[25:] for line in shown] == ["a", "a  ts=2020-01-01T00:00:00Z"]
    shown = shell.terminal("*", stdin=ndjson([{"time": EVENTS[0]["time"], "message": klog}]))
    assert shown.startswith("2026-01-15 10:30:00.120Z ERROR 1 a.go:7] lost")


@pytest.mark.parametrize("pipe", ["", "| cat"])
def test_progress_is_erased_before_the_first_row(shell, pipe):
    reader, terminal = pty.openpty()
    with subprocess.Popen(["sh", "-c", f'"$0" -F json "| sort -n" {pipe}', shell.binary], env=shell.environment,
                          stdin=subprocess.PIPE, stdout=terminal, stderr=terminal) as child:
        os.close(terminal)
        child.stdin.write(ndjson({"n": n, "msg": "x" * 200} for n in range(3000)).encode())
        child.stdin.flush()
        shown = b""
        with contextlib.suppress(OSError):  # The program has ended.
            while select.select([reader], [], [], 120)[0] and (piece := os.read(reader, 1 << 16)):
                shown += piece
                child.stdin.close()  # Progress has been drawn.
        os.close(reader)
    before_rows = shown[:shown.index(b"{")]
    assert b"scanned" in before_rows and b"scanned" not in before_rows.rsplit(b"\r\x1b[K")[-1]


def test_searched_words_are_marked(shell):
    del shell.environment["NO_COLOR"]
    shown = shell.terminal("card* r7 NOT received", "app.json")
    assert re.findall("\x1b\\[1;33m(.*?)\x1b", shown) == ["Card", "r7"]
    assert "\x07" not in shown and "\x9b" not in shown


def test_a_format_or_a_pipe_gets_whole_events(shell):
    rows = shell.piped("*", "app.json").stdout
    assert [json.loads(json.loads(row)["_raw"]) for row in rows.splitlines()] == EVENTS
    assert shell.terminal("-F", "ndjson", "*", "app.json") == rows.replace("\x9b", "\\u009b")
    assert json.loads(shell.terminal("-F", "json", "received", "app.json")) == json.loads(rows.splitlines()[0])
    assert shell.terminal("-F", "auto", "*", "app.json").startswith('#1 {"_time": ')


def incident():
    chance = random.Random(1)

    def spread(count, begin, end, service, level, message):
        return [{"time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(1767261600 + chance.uniform(begin, end))),
                 "service": service, "level": level, "message": message} for _ in range(count)]
    return (spread(3000, 0, 3600, "cart", "info", "served") + spread(3000, 0, 3600, "billing", "info", "served")
            + spread(300, 2430, 3000, "billing", "error", "pool exhausted \x07" + " in the ledger" * 20))


def test_each_lead_is_one_line(shell):
    (shell.home / "hour.json").write_text(ndjson(incident()))
    rows = [json.loads(row) for row in shell.piped("| spotlight", "hour.json").stdout.splitlines()]
    day, *lines = shell.terminal("| spotlight", "hour.json").splitlines()
    assert day == "2026-01-01 UTC" and len(lines) == len(rows) > 1
    for line, row in zip(lines, rows):
        assert line.startswith(row["time"][11:19]) and "billing" in line and "\x07" not in line, line
    assert re.match(r"10:40:3\d  errors rose +billing .*per minute, until 10:49", lines[0])
    assert any(re.search(r"new +billing +pool exhausted .*…  0 → ", line) for line in lines), lines
    assert shell.terminal("| spotlight | table kind, service", "hour.json").startswith("kind ")
    traced = '| eval message = if(level = "error", "10:40:00 ERROR failed\\nCaused by: a.IOException", message)'
    assert " IOException: failed  0 → " in shell.terminal(traced + " | spotlight", "hour.json")


@pytest.mark.deployment(settings={"retention": 0})
def test_a_server_gives_the_same_lines_from_the_chosen_indexes(server, shell):
    node = server.running()[0]
    shell.environment["LYNXDB_SERVER"] = f"http://{node.host}:{node.http_port}"
    for index, events in ("web", EVENTS[:1]), ("app-1", EVENTS[1:]), ("main", EVENTS[:1] * 4):
        assert shell.piped("ingest", "--index", index, stdin=ndjson(events)).returncode == 0
    assert shell.terminal("query", "--index", "web,app-*", "* | sort _time") == LINES
    assert shell.terminal("last") == LINES
    tail = ["tail", "--index", "web", "--from", "2026-01-01", "* | head 1"]
    assert shell.terminal(*tail) == "10:30:00.120Z INFO  gateway received  id=r7\n"
    assert shell.piped(*tail, "-F", "table").stdout.startswith("10:30:00.120 [INFO] ")

    for query, count in [("| stats count", 2), ("stats count", 2), ("search r7 | stats count", 1),
                         ("declined OR path=* | stats count", 2), ("$a = r7; FROM $a | stats count", 1),
                         ("r7 | append [search *] | stats count", 3), ("FROM main | stats count", 4),
                         ("| multisearch [search r7] [FROM web] [search *] | stats count", 4),
                         ("| makeresults | append [r7] | stats count", 2),
                         ("r7 | append [| multisearch [search *] [search r7]] | stats count", 4)]:
        done = shell.piped("query", "--index", "app-1", query)
        assert json.loads(done.stdout) == {"count": count}, query
        assert ("--index is ignored" in done.stderr) == query.startswith("FROM")
    assert shell.piped("count", "--index", "*").stdout == '{"count":7}\n'
    assert '"name":"path"' not in shell.piped("fields", "--index", "web").stdout
    assert "there are matching events at least in " in shell.piped("count", "r7").stderr
    for wrong in (["--index", 'a" | x', "*"], ["--index", ",", "*"], ["--index", "web", "*", "app.json"],
                  ["--index", "web", "| tstats count"], ["--index", "web", "--dialect", "logql", '{a="b"}']):
        done = shell.piped("query", *wrong)
        assert done.returncode == 2 and "--index" in done.stderr, wrong
    # A scheduler's pipe does not make a search of a command that has --index.
    done = shell.piped("usage", "--index", "web", stdin="usage\n")
    assert done.returncode == 0 and '"_raw"' not in done.stdout, done


def test_an_event_counts_as_scanned_once(server, shell):
    node = server.running()[0]
    shell.environment["LYNXDB_SERVER"] = f"http://{node.host}:{node.http_port}"
    events = [{"time": int(time.time()) - n, "n": n, "message": f"order {n} was paid"} for n in range(500)]
    assert shell.piped("ingest", stdin=ndjson(events)).returncode == 0
    for query in "| spotlight", "| patterns", "| foreach n* [eval x = 1] | stats sum(x)":
        assert "Scanned 500 events | " in shell.piped("query", query).stderr, query


def test_saved_shows_times_and_problems_whole(server, shell):
    node = server.running()[0]
    shell.environment["LYNXDB_SERVER"] = f"http://{node.host}:{node.http_port}"
    query = "| inputlookup a_table_that_nobody_has_uploaded | outputlookup copy"
    assert shell.piped("save", "weekly", query, "--schedule", "0 0 29 2 *").returncode == 0
    assert shell.piped("saved", "trigger", "weekly").returncode == 0

    def runs():
        return json.loads(server.request("GET", "/api/v1/queries/weekly")[1])["data"]["runs"]

    await_true("the run", lambda: runs().get("problem"))
    assert shell.terminal("saved").endswith(
        "\nweekly\n  next: {next}\n  last: {last}\n  problem: {problem}\n".format(**runs()))


def test_help_says_which_alert_actions_take_a_team(shell):
    assert re.search(r"--team NAME +history, silence, test-receiver:", shell.piped("alerts", "--help").stdout)


def test_help_explains_the_language_too(shell):
    text = shell.piped("help", "spotlight").stdout
    assert text.startswith("| spotlight ") and "```" not in text and "compare D" not in text
    assert "[limit=20]" in text and "example: | spotlight code >= 500" in text and "manual/index.html" in text
    assert shell.piped("help", "p95").stdout.startswith("percN(f)")
    assert shell.piped("help", "top").stdout.startswith("usage: lynxdb top")
    assert shell.piped("help", "| top").stdout.startswith("| top ")
    assert "did you mean spotlight?" in shell.piped("help", "spotlihgt").stderr
    assert "spotlight" in shell.piped("--help").stdout and "| spotlight" in shell.piped("examples").stdout


def test_the_demo_waits_for_a_named_server_and_does_not_replace_it(server, shell):
    node = server.running()[0]
    node.kill()
    shell.environment["LYNXDB_SERVER"] = f"http://{node.host}:{node.http_port}"
    log = shell.home / "demo.log"
    with open(log, "w") as out:
        demo = subprocess.Popen([shell.binary, "demo", "--events", "20"], env=shell.environment, cwd=shell.home,
                                stdin=subprocess.DEVNULL, stderr=out)
    try:
        await_true("the demo's note", lambda: "; waiting for up to a minute" in log.read_text())
        assert "sending" not in log.read_text() and "browser" not in log.read_text()
        node.start()
        assert demo.wait(120) == 0, log.read_text()
    finally:
        demo.kill()
        demo.wait()
    assert shell.piped("count").stdout == '{"count":20}\n'


def test_the_demo_starts_a_server_with_requests_to_follow(shell):
    # In a network of its own, nothing listens at the default address.
    isolated = ["unshare", "-rn", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    if subprocess.call([*isolated, "true"]) != 0:
        pytest.skip("this machine makes no network namespaces")
    del shell.environment["LYNXDB_SERVER"]
    log = shell.home / "demo.log"
    with open(log, "w") as out:
        demo = subprocess.Popen([*isolated, shell.binary, "demo", "--events", "1000000", "--rate", "3000"],
                                env={**shell.environment, "TMPDIR": str(shell.home)}, cwd=shell.home,
                                stdin=subprocess.DEVNULL, stderr=out)

    def inside(*command):
        return subprocess.run(["nsenter", "-t", str(demo.pid), "-U", "-n", "--preserve-credentials", *command],
                              env=shell.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=60, check=True).stdout

    def failed_order():
        query = '"card processor" | tail 1 | fields trace_id | join trace_id [search *] | sort _time'
        rows = [json.loads(row) for row in inside(shell.binary, "query", query).splitlines()]
        return [(row["service"], row["level"]) for row in rows]
    try:
        await_true("the demo", lambda: "Ctrl-C to stop" in log.read_text())
        assert "the demo started one at http://" in log.read_text()
        listening = [line.split()[1].split(":")[0] for name in ("tcp", "tcp6")
                     for line in inside("cat", f"/proc/net/{name}").splitlines() if line.split()[3] == "0A"]
        assert listening and set(listening) <= {"0100007F", "00000000000000000000000001000000"}
        way = ["gateway", "orders", "payments"]
        expected = [(name, "info") for name in way] + [(name, "error") for name in reversed(way)]
        await_true("a request that fails midway", lambda: failed_order() == expected)
        demo.send_signal(signal.SIGINT)
        assert demo.wait(60) == 130
    finally:
        demo.kill()
        demo.wait()
    assert {path.name for path in shell.home.iterdir()} <= {"app.json", "demo.log", "lynxdb"}
