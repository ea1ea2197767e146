"""Alerts reach every type of receiver, log text stays text, and a broken receiver is noticed."""

import contextlib
import importlib.util
import json
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster")]
if not shutil.which("prometheus-alertmanager") or not importlib.util.find_spec("aiosmtpd"):
    print("skipped: needs prometheus-alertmanager and python3-aiosmtpd")
    sys.exit(77)
import services  # noqa: E402
import stand_ins  # noqa: E402
from cluster import await_true  # noqa: E402
from deployment import run  # noqa: E402
from stand_ins import SECRET, StandIn  # noqa: E402

HOSTED = ["slack", "teams", "discord", "telegram", "pagerduty", "webhook"]
ALL = HOSTED + ["alertmanager", "email"]
AWKWARD = 'pod "1" \\ 😀 <!channel> @everyone ``` *bold* {{DATE(2026-01-01T00:00:00Z)}}\r\nBcc: x@example.com\r\n.\r\n'
peers = {}
receivers = {}


def start_receivers(stack):
    directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="lynxdb-receivers-"))
    ca_file, tls = services.certificate(directory)
    for name in HOSTED:
        peers[name] = stack.enter_context(StandIn(getattr(stand_ins, name)))
        receivers[name] = {"type": name, "url": f"{peers[name].url}/hook/{SECRET}"}
    for name in ("alertmanager", "hung", "monitor"):
        peers[name] = stack.enter_context(StandIn(lambda *_: (200, b"")))
    for name, options in {"email": {"starttls": tls}, "smtps": {"tls": tls}, "relay": {}}.items():
        peers[name] = stack.enter_context(services.MailServer(**options))
    Path(directory, "secret").write_text(f"\ufeff{SECRET}\r\n")
    receivers["discord"]["url"] += "?thread_id=1"
    receivers["telegram"].update(url=peers["telegram"].url, bot_token=f"1:{SECRET}", chat_id=-100)
    receivers["pagerduty"]["routing_key_file"] = f"{directory}/secret"
    receivers["webhook"]["token"] = SECRET
    receivers["hung"] = {"type": "webhook", "url": peers["hung"].url}
    alertmanager = stack.enter_context(services.alertmanager(directory, peers["alertmanager"].url))
    receivers["alertmanager"] = {"type": "alertmanager", "urls": [alertmanager]}
    receivers["email"] = {
        "type": "email", "url": peers["email"].url, "ca_file": ca_file, "username": "lynxdb", "password": SECRET,
        "from": "Lüchs <lynxdb@example.com>", "to": ["ops@example.com", "Dev <dev@example.com>"]}


def lynxdb(db, *words, code=0, stdin=None):
    environment = {**db.environment, "LYNXDB_SERVER": "http://%s:%d" % db.address(),
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    source = {"stdin": subprocess.DEVNULL} if stdin is None else {"input": stdin}
    done = subprocess.run([db.binary, *words], capture_output=True, text=True, timeout=120, env=environment,
                          cwd=db.directory, **source)
    assert done.returncode == code and SECRET not in done.stdout + done.stderr, done
    return done


def rows(db, *words):
    return [json.loads(line) for line in lynxdb(db, "alerts", *words).stdout.splitlines()]


def await_problems(db, *expected):
    """Until every node reports exactly these, each given by a part of its text."""
    def reports(node):
        problems = json.loads(node.request("GET", "/api/v1/status")[1])["data"]["receivers"]["problems"]
        return len(problems) == len(expected) and all(any(part in one for one in problems) for part in expected)

    await_true(f"the problems {expected}", lambda: all(reports(node) for node in db.nodes))


def check_test_messages(db):
    for name in ALL:
        before = len(peers[name].about("LynxDBTest"))
        lynxdb(db, "alerts", "test-receiver", name)
        # Alertmanager forwards an alert only once.
        await_true(name, lambda: len(peers[name].about("LynxDBTest")) > (0 if name == "alertmanager" else before))
    assert "did you mean slack?" in lynxdb(db, "alerts", "test-receiver", "slak", code=1).stderr
    reader = {"Authorization": "Bearer " + db.create_key(name="reader", scope="query")}
    assert db.request("POST", "/api/v1/receivers/slack/test", None, reader)[0] == 403
    assert db.request("GET", "/api/v1/receivers", None, reader)[0] == 200


def check_mail_servers(db):
    secure = receivers["email"]
    plain = {"type": "email", "url": peers["relay"].url, "from": "a@example.com", "to": "b@example.com"}
    cases = {
        "smtps": ({**plain, "url": peers["smtps"].url, "ca_file": secure["ca_file"]}, None),
        "relay": ({**plain, "require_tls": False}, None),
        "unencrypted": (plain, "does not offer STARTTLS"),
        "untrusted": ({**secure, "ca_file": None}, "set ca_file"),
        "login": ({**secure, "password": "wrong"}, "SMTP 535"),
        "partial": ({**secure, "to": ["nobody@example.com", "b@example.com"]}, "reached only part of partial"),
        "unknown": ({**secure, "to": "nobody@example.com"}, "cannot deliver to unknown: SMTP 550"),
    }
    before = {name: len(peers[name].mails) for name in ("email", "smtps", "relay")}
    db.reload({"alerts.receivers": {name: receiver for name, (receiver, _) in cases.items()}})
    for name, (_, error) in cases.items():
        assert (error or "accepted") in lynxdb(db, "alerts", "test-receiver", name, code=1 if error else 0).stderr, name
    assert all(len(peers[name].mails) == count + 1 for name, count in before.items())
    db.reload({"alerts.receivers": receivers})


def check_broken_receivers(db):
    peers["slack"].faults.append(404)
    assert "HTTP 404: Cannot POST /hook/***" in lynxdb(db, "alerts", "test-receiver", "slack", code=1).stderr
    db.reload({"alerts.receivers": {**receivers, "new": {"type": "slack", "url_file": f"{db.directory}/url"}}})
    await_problems(db, "receiver slack is failing", *["url_file: cannot read"] * len(db.nodes))
    assert "receiver slack is failing" in lynxdb(db, "status").stdout
    assert {row["name"] for row in rows(db, "receivers") if row["state"] == "failing"} == {"slack", "new"}
    metric = b'lynxdb_receiver_failing{receiver="slack"} 1'
    assert any(metric in node.request("GET", "/metrics")[1] for node in db.nodes)
    config = f"{db.nodes[0].directory}/config.yaml"
    assert "alerts.receivers.new.url_file" in lynxdb(db, "config", "validate", "--config", config, code=2).stderr
    assert "alerts.receivers.slack.url" in lynxdb(db, "config", "--config", config).stdout

    Path(db.directory, "url").write_text(receivers["slack"]["url"])
    db.reload({})
    lynxdb(db, "alerts", "test-receiver", "slack")
    await_problems(db)
    if db.is_cluster:
        db.settings["alerts.receivers"] = receivers
        db.nodes[1].write_config()
        db.nodes[1].signal(signal.SIGHUP)
        await_problems(db, "[node-1, node-3]")
    db.reload({"alerts.receivers": receivers})
    assert all(SECRET not in node.log_text() for node in db.nodes)


def add_rule(db, notify, **rule):
    """Gives the rule's name, which is unique because the receivers outlive a deployment."""
    name = f"{rule['alert']}{len(db.nodes)}"
    status, answer = db.request("PUT", f"/api/v1/definitions/alerts/{name}", {
        "alerts": name, "interval": "1s", "query_offset": "0s", "notify": notify, "rules": [{**rule, "alert": name}]})
    assert status == 200, answer
    await_true("an evaluation", lambda: any(
        row["name"] == name and row["last_evaluation"] for row in rows(db)))
    return name


def add_open_rule(db, index, notify):
    """Fires for each pod until the `change` of its events adds up to 0."""
    return add_rule(db, notify, alert=index.title(), window="1h", labels={"severity": "critical"},
                    expr=f"FROM {index} | stats sum(change) AS open by k8s.pod | where open > 0",
                    annotations={"summary": '{{ index $labels "k8s.pod" }} has {{ $value }} open'})


def send_change(db, index, pod, change):
    db.post(f"/api/v1/ingest?index={index}", json.dumps({"msg": "disk full", "k8s": {"pod": pod}, "change": change}))


def check_firing_and_resolved(db):
    for name in HOSTED:
        peers[name].faults.append("throttle")
    peers["email"].refusals.append("451 try again later")
    peers["hung"].faults.append("hang")
    rule = add_open_rule(db, "orders", ["hung"] + ALL)
    send_change(db, "orders", AWKWARD, 2)
    for name in ALL:
        await_true(f"the alert at {name}", lambda: peers[name].about(rule))
    send_change(db, "orders", AWKWARD, -2)
    for name in set(ALL) - {"pagerduty"}:
        await_true(f"the recovery at {name}", lambda: len(peers[name].about(rule)) == 2)

    for name in ("webhook", "alertmanager"):
        firing, resolved = [body["alerts"][0] for body in peers[name].about(rule)]
        assert (firing["status"], resolved["status"]) == ("firing", "resolved")
        assert firing["labels"] == resolved["labels"] and AWKWARD in firing["labels"].values()
        assert firing["annotations"]["summary"] == AWKWARD + " has 2 open" and "disk full" in json.dumps(firing)
        assert firing["generatorURL"].startswith("https://logs.example.com/")
    for name in ("slack", "teams", "discord", "telegram"):
        firing, resolved = [json.dumps(body, ensure_ascii=False) for body in peers[name].about(rule)]
        assert all(part in firing for part in ("FIRING", "😀 <!channel> @everyone", "disk full", "logs.example.com"))
        assert "RESOLVED" in resolved
    key = peers["pagerduty"].about(rule)[0]["dedup_key"]
    await_true("the end of the incident",
               lambda: [body["event_action"] for body in peers["pagerduty"].about(key)] == ["trigger", "resolve"])
    firing, resolved = peers["email"].about(rule)
    assert firing["Subject"].startswith(f'[FIRING] {rule}: pod "1" \\ 😀') and "RESOLVED" in resolved["Subject"]
    assert firing.recipients == ["ops@example.com", "dev@example.com"] and "Bcc" not in firing and not firing.defects
    assert firing["From"] == "Lüchs <lynxdb@example.com>" and "disk full" in firing.get_content()
    await_true("a heartbeat", lambda: peers["monitor"].accepted)
    if not db.is_cluster:  # Once is enough: this waits for the timeout.
        await_true("the retry", lambda: len(peers["hung"].about(rule)) == 2)
        assert "alert receiver hung: timed out" in db.nodes[0].log_text()


def check_awkward_lines(db):
    rule = add_rule(db, ALL, alert="Panic", expr="FROM kernel | search panic")
    lines = [b"panic \xff\xfe \x1b[31m" + AWKWARD.split("\r")[0].encode(), b"panic " + '😀"`\\'.encode() * 149_000]
    db.post("/api/v1/ingest/raw?index=kernel", b"\n".join(lines))
    for name in ALL:
        await_true(f"the lines at {name}", lambda: peers[name].about(rule))
    samples = sorted(peers["webhook"].about(rule)[0]["alerts"][0]["samples"], key=len)
    assert samples[0] == lines[0].decode(errors="replace")
    assert len(samples[1].encode()) <= 4096 and lines[1].decode().startswith(samples[1][:100])


def check_paused_evaluator(db):
    """Its queued retry must not reopen an alert that its successor has already resolved."""
    def evaluator(node):
        return json.loads(node.request("GET", "/api/v1/alerts")[1])["data"]["evaluator"]

    def change(node, pod, amount):
        body = json.dumps({"k8s": {"pod": pod}, "change": amount}).encode()
        await_true("a write", lambda: node.request(
            "POST", "/api/v1/ingest?index=paused", body, {"X-LynxDB-Batch-Id": f"{pod}{amount}"})[0] == 200)

    def told(pod):
        return [alert["status"] for body in peers["webhook"].about(rule) for alert in body["alerts"]
                if alert["labels"]["k8s.pod"] == pod]

    rule = add_open_rule(db, "paused", ["webhook"])
    (first,) = [node for node in db.nodes if node.name == evaluator(db.nodes[0])]
    other = next(node for node in db.nodes if node is not first)
    peers["webhook"].faults.append("throttle")
    change(other, "a", 1)
    await_true("the first attempt", lambda: not peers["webhook"].faults)
    first.signal(signal.SIGSTOP)
    await_true("the successor's message", lambda: told("a"), 120)
    change(other, "a", -1)
    await_true("the recovery", lambda: "resolved" in told("a"), 120)
    first.signal(signal.SIGCONT)
    db.await_whole()
    await_true("its return", lambda: evaluator(first) == first.name)
    change(other, "b", 1)
    await_true("a later message", lambda: told("b"), 120)
    assert told("a")[-1] == "resolved", told("a")


def check_command_line(db):
    rule = add_open_rule(db, "jobs", ["webhook"])
    silence = lynxdb(db, "alerts", "silence", rule, "k8s.pod=a=b", "--for", "2h", "--comment", "deploy").stdout.strip()
    await_true("the silence", lambda: [row["labels"] for row in rows(db, "silences")] == [{"k8s.pod": "a=b"}])
    assert "deploy" in lynxdb(db, "alerts", "silences", "--format", "table").stdout
    send_change(db, "jobs", "a=b", 1)
    send_change(db, "jobs", "red\x07", 1)
    await_true("two alerts", lambda: [one["state"] for one in rows(db, "list", rule)[0]["alerts"]] == ["firing"] * 2)
    table = lynxdb(db, "alerts", "--format", "table").stdout
    assert "silenced" in table and "red\\u0007 has 1 open" in table and "\x07" not in table, table
    assert "matches 2 current alerts" in lynxdb(db, "alerts", "silence", rule, "--dry-run").stderr
    await_true("the history", lambda: {"firing", "delivered"} <= {
        row["event"] for row in rows(db, "history", rule, "--since", "1h")})
    assert "k8s.pod=a=b" in lynxdb(db, "alerts", "history", rule, "--format", "table").stdout
    told = [alert["labels"]["k8s.pod"] for body in peers["webhook"].about(rule) for alert in body["alerts"]]
    assert set(told) == {"red\x07"}, told
    assert "does not apply" in lynxdb(db, "alerts", "unsilence", silence, "--dry-run", code=2).stderr
    assert "LABEL=VALUE" in lynxdb(db, "alerts", "silence", rule, "2h", code=2).stderr
    lynxdb(db, "alerts", "unsilence", silence)
    await_true("no silences", lambda: rows(db, "silences") == [])


with contextlib.ExitStack() as resources:
    start_receivers(resources)
    checks = [check_test_messages, check_mail_servers, check_broken_receivers, check_firing_and_resolved,
              check_awkward_lines, check_command_line]
    run([check_paused_evaluator] if "check_paused_evaluator" in sys.argv else checks, keys=True,
        settings={"alerts.receivers": receivers, "http.external_url": "https://logs.example.com/",
                  "alerts.heartbeat_url": f"{peers['monitor'].url}/{SECRET}"})
