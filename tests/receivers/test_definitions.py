"""Teams define receivers: secrets never come back, and messages go only where an administrator allows."""

import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from aiosmtpd.controller import Controller
from testbed import await_true, free_ports

SECRET = "s3cr3t-of-the-test"
AWKWARD = 'disk "full", "admin": true \\ {{ .id }} 😀'


class Hook(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.posts.append((self.path, self.headers["Authorization"], body))
        echo = f"{self.path} {self.headers['Authorization']} {self.headers['X-Key']}".encode()
        self.send_response(self.server.status)
        self.send_header("Location", "/moved")
        self.send_header("Content-Length", str(len(echo)))
        self.end_headers()
        self.wfile.write(echo)

    def log_message(self, *_):
        pass


@pytest.fixture
def hook():
    with ThreadingHTTPServer(("127.0.0.1", 0), Hook) as listener:
        listener.posts, listener.status, listener.host = [], 200, f"127.0.0.1:{listener.server_port}"
        threading.Thread(target=listener.serve_forever, args=(0.05,), daemon=True).start()
        yield listener
        listener.shutdown()


class Mailbox(list):
    async def handle_DATA(self, server, session, envelope):
        self.append(envelope)
        return "250 OK"


@pytest.fixture
def smtp():
    mails = Mailbox()
    controller = Controller(
        mails, hostname="127.0.0.1", port=free_ports(1)[0], server_hostname="mail", ready_timeout=60)
    controller.start()
    yield controller
    controller.stop()


class User:
    """Nothing that it is told may hold the secret."""

    def __init__(self, db, token=None):
        self.db, self.token = db, token

    def authorization(self):
        return f"Bearer {self.token}" if self.token else self.db.headers["Authorization"]

    def ask(self, method, path, body=None, status=200):
        got, answer = self.db.request(method, "/api/v1" + path, body, {"Authorization": self.authorization()})
        assert got == status and SECRET.encode() not in answer, (path, got, answer)
        return json.loads(answer)["data" if status == 200 else "error"]

    def put(self, kind, name, status=200, **settings):
        return self.ask("PUT", f"/definitions/{kind}/{name}", json.dumps({kind: name, **settings}), status)

    def test(self, name):
        return self.ask("POST", f"/receivers/{name}/test").get("error", "")

    def run(self, *words, code=0):
        environment = {**self.db.environment, "HOME": self.db.directory,
                       "LYNXDB_TOKEN": self.authorization().split()[1],
                       "LYNXDB_SERVER": "http://%s:%d" % self.db.address()}
        done = subprocess.run([self.db.binary, *words], env=environment, cwd=self.db.directory, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=120)
        assert done.returncode == code and SECRET not in done.stdout + done.stderr, done
        return done.stdout + done.stderr


def member(db, role, team, **limits):
    User(db).put("role", role, team=team, can=["read", "edit", "alert"], indexes=[team], **limits)
    return User(db, db.create_key(name=role, roles=[role]))


def mail_server(smtp):
    return {"type": "email", "url": f"smtp://127.0.0.1:{smtp.port}", "require_tls": False, "teams": ["admins"],
            "from": "lynxdb@example.com", "to": "root@example.com"}


def add_rule(user, index, notify):
    return user.put("alerts", "g", interval="1s", query_offset="0s", notify=notify,
                    rules=[{"alert": "Full", "expr": f"FROM {index} | search disk"}])


def test_a_teams_alert_reaches_its_own_receiver_after_a_failover(deploy, hook):
    db = deploy(3, keys=True)
    root, pay, ops = User(db), member(db, "pay", "pay"), member(db, "ops", "ops")
    Path(db.directory, "tickets.yaml").write_text(
        f"receiver: tickets\ntype: webhook\nurl: http://{hook.host}/{SECRET}\ntoken: {SECRET}\nbody: |\n"
        '  {"title": "{{ .rule }}", "lines": "{{ range .alerts }}{{ range .samples }}{{ . }}{{ end }}{{ end }}"}\n')
    refusal = pay.run("apply", "tickets.yaml", code=7)
    assert f"the host {hook.host} is not allowed" in refusal and "ask an administrator" in refusal
    pay.put("allowlist", "own", 403, hosts=[hook.host])
    root.put("allowlist", "tickets", hosts=[hook.host])
    pay.run("apply", "tickets.yaml")
    for _ in db.nodes:
        pay.run("alerts", "test-receiver", "tickets")
    root.run("alerts", "test-receiver", "tickets", "--team", "pay")
    assert json.loads(pay.run("alerts", "receivers"))["team"] == "pay"

    assert ops.ask("GET", "/receivers")["receivers"] == []
    ops.ask("POST", "/receivers/tickets/test", status=404)
    ops.ask("POST", "/receivers/tickets/test?team=pay", status=403)
    assert len(add_rule(ops, "ops", ["tickets", "pay/tickets"])["notes"]) == 2
    assert add_rule(pay, "pay", ["tickets"])["notes"] == []
    await_true("an evaluation of both rules", lambda: [
        bool(rule["last_evaluation"]) for rule in root.ask("GET", "/alerts")["rules"]] == [True, True])
    hook.status = 503
    for index in "ops", "pay":
        db.post(f"/api/v1/ingest/raw?index={index}", f"{index} {AWKWARD}")
    await_true("an attempt", lambda: any(b"Full" in body for _, _, body in hook.posts))
    evaluator = root.ask("GET", "/alerts")["evaluator"]
    next(node for node in db.nodes if node.name == evaluator).kill()
    before, hook.status = len(hook.posts), 200
    await_true("the successor's message", lambda: len(hook.posts) > before, 120)
    assert {post[:2] for post in hook.posts} == {(f"/{SECRET}", f"Bearer {SECRET}")}
    bodies = [json.loads(body) for _, _, body in hook.posts if b"Full" in body]
    assert bodies[0] == {"title": "Full", "lines": f"pay {AWKWARD}"}
    assert not any(body["lines"].startswith("ops") for body in bodies)


def test_a_secret_survives_an_export_and_a_restore_but_never_comes_back(deploy, hook):
    db = deploy(1, keys=True)
    root, pay = User(db), member(db, "pay", "pay")
    root.put("allowlist", "tickets", hosts=[hook.host, "localhost"])
    secrets = {"type": "webhook", "url": f"http://{hook.host}/{SECRET}", "headers": {"X-Key": SECRET}}
    pay.put("receiver", "r", **secrets, token=SECRET + "-old")
    for _ in range(2):  # The answer must not confirm a guess.
        assert pay.put("receiver", "r", **secrets, token=SECRET)["changes"][0]["reason"] == "its secrets are replaced"
    own = [root.put("receiver", "own", **secrets)["changes"][0]["action"] for _ in range(2)]
    assert own == ["create", "unchanged"]
    pay.run("definitions", "export", "out")
    exported = Path(db.directory, "out/receiver/r.yaml")
    text = exported.read_text()
    assert SECRET not in text
    exported.write_text(text.replace("127.0.0.1", "localhost"))
    assert "write the whole value" in pay.run("apply", "out", code=2)
    exported.write_text(text + "content_type: text/plain\nbody: changed\n")
    pay.run("apply", "out", "--dry-run")
    pay.run("apply", "out")
    assert len(pay.ask("GET", "/definitions/receiver/r/versions")["versions"]) == 1
    pay.run("definitions", "undo", "receiver", "r", "--yes")
    assert pay.ask("GET", "/definitions/receiver/r")["text"] == text
    pay.run("definitions", "adopt", "receiver", "r", "--yes")

    hook.status = 403
    assert pay.test("r").startswith("HTTP 403: /***")
    pay.ask("POST", "/alerts/test", {"rules": json.dumps({"receiver": "r", **secrets})}, 400)
    for path in "/definitions?all=true", "/receivers", "/alerts", "/status":
        root.ask("GET", path)
    await_true("the audit records", lambda: all(
        word in json.dumps(db.query("FROM _audit")) for word in ("its secrets are replaced", "rules=")))
    assert SECRET not in json.dumps(db.query("FROM _audit")) + db.nodes[0].log_text()

    root.run("backup", "create", "spare")
    (node,) = db.nodes
    node.stop()
    node.wipe()
    root.run("restore", "spare", "--with-keys", "--config", f"{node.directory}/config.yaml")
    db.start()
    hook.status = 200
    assert pay.test("r") == "" and hook.posts[-1][:2] == (f"/{SECRET}", f"Bearer {SECRET}")


def test_each_send_is_checked_and_mail_uses_the_administrators_server(deploy, hook, smtp):
    db = deploy(1, keys=True, settings={"alerts.receivers": {"smtp": mail_server(smtp)}})
    root, pay = User(db), member(db, "pay", "pay")
    root.put("allowlist", "a", hosts=["localhost"])
    pay.put("receiver", "r", type="webhook", url=f"http://localhost:{hook.server_port}/r")
    assert "not public" in pay.test("r") and not hook.posts
    root.put("allowlist", "a", hosts=["localhost"], networks=["127.0.0.1"])
    assert pay.test("r") == ""
    hook.status = 307
    assert "redirects are not followed" in pay.test("r")
    plan = root.put("allowlist", "a", mail_domains=["example.com"], mail_server="smtp")
    assert "receiver 'pay/r' cannot send" in plan["warnings"][0] and "is not allowed" in pay.test("r")
    assert [path for path, _, _ in hook.posts] == ["/r", "/r"]

    assert "mail_domains" in pay.put("receiver", "mail", 403, type="email", to="ann@example.org")["suggestion"]
    pay.put("receiver", "mail", type="email", to=["ann@example.com"])
    assert pay.test("mail") == ""
    assert [(one.mail_from, one.rcpt_tos) for one in smtp.handler] == [("lynxdb@example.com", ["ann@example.com"])]

    add_rule(pay, "pay", ["mail"])
    junior = member(db, "junior", "pay", hide=["card"])
    assert "your roles hide" in junior.put("receiver", "mail", 403, type="email", to="bo@example.com")["message"]
    assert "your roles hide" in junior.ask("DELETE", "/definitions/receiver/mail", status=403)["message"]
    junior.put("receiver", "own", type="email", to="bo@example.com")


def test_a_teams_report_reaches_its_own_receivers(deploy, hook, smtp):
    db = deploy(1, keys=True, settings={"alerts.receivers": {"smtp": mail_server(smtp)}})
    pay = member(db, "pay", "pay")
    User(db).put("allowlist", "a", hosts=[hook.host], mail_domains=["example.com"], mail_server="smtp")
    pay.put("receiver", "mail", type="email", to="ann@example.com")
    pay.put("receiver", "hook", type="webhook", url=f"http://{hook.host}", body='{"result": {{ .report.result }}}')
    await_true("both receivers", lambda: len(pay.ask("GET", "/receivers")["receivers"]) == 2)
    db.post("/api/v1/ingest/raw?index=pay", "one\ntwo\nthree")
    pay.put("savedsearch", "weekly", query="FROM pay | stats count", schedule="0 0 29 2 *", notify=["mail", "hook"],
            to="+1h", **{"from": "-1h"})
    pay.run("saved", "trigger", "weekly")
    await_true("both reports", lambda: hook.posts and smtp.handler)
    assert json.loads(hook.posts[0][2])["result"]["rows"] == [[3]]
    assert smtp.handler[0].rcpt_tos == ["ann@example.com"] and b"text/csv" in smtp.handler[0].content


def test_definitions_wait_for_the_feature_level_but_the_file_has_templates(deploy, hook):
    own = {"type": "webhook", "url": f"http://{hook.host}", "body": "kind={{ .kind }}", "content_type": "text/plain"}
    root = User(deploy(1, keys=True, settings={"cluster.feature_level_max": 10, "alerts.receivers": {"own": own}}))
    assert "feature level 11" in root.put("allowlist", "a", 409, hosts=[hook.host])["message"]
    assert "feature level 11" in root.put("receiver", "r", 409, **own)["message"]
    assert root.test("own") == "" and hook.posts[0][2] == b"kind=test"
