"""Saved searches run on their schedules with their authors' rights, and their reports reach a real mail server."""

import asyncio
import csv
import datetime
import email
import email.policy
import io
import json
import os
import subprocess
import sys
import threading
import time
import urllib.request
import zoneinfo
from collections import Counter
from pathlib import Path

import pytest
from aiosmtpd.controller import Controller
from testbed import Deployment, await_true, free_ports

sys.path.append(str(Path(__file__).resolve().parent.parent / "cluster"))
from disagreement import give_clocks, set_clock  # noqa: E402

NEVER = "0 0 29 2 *"
ROLES = """
role: shop
team: shop
indexes: [shop*]
can: [read, ingest, edit, alert]
---
role: shop-editor
team: shop
indexes: [shop*]
can: [read, edit]
---
allowlist: mail
mail_domains: [example.com]
mail_server: relay
"""
RECEIVER = "receiver: inbox\ntype: email\nto: [shop@example.com]\n"
EVENTS = [{"item": item} for item in ["tea"] * 3 + ["=1+1"] * 2 + ['<b>, "é"']]


class Mailbox:
    """Keeps each mail at once, but confirms it only while `confirms` is set."""

    def __init__(self):
        (self.port,) = free_ports(1)
        self.mails, self.confirms = [], threading.Event()
        self.confirms.set()
        self.controller = Controller(self, hostname="127.0.0.1", port=self.port, ready_timeout=60,
                                     server_hostname="mail")
        self.settings = {"alerts": {"receivers": {"relay": {
            "type": "email", "url": f"smtp://127.0.0.1:{self.port}", "from": "lynxdb@example.com",
            "to": ["ops@example.com"], "require_tls": False, "teams": ["ops"]}}}}

    def __enter__(self):
        self.controller.start()
        return self

    def __exit__(self, *_):
        self.confirms.set()
        self.controller.stop()

    async def handle_DATA(self, server, session, envelope):
        self.mails.append(email.message_from_bytes(envelope.content, policy=email.policy.default))
        while not self.confirms.is_set():
            await asyncio.sleep(0.02)
        return "250 OK"


class Client:
    def __init__(self, db, token=None):
        self.db = db
        self.token = token or db.headers["Authorization"].split()[1]

    def command(self, *words, code=0):
        node = self.db.running()[-1]
        done = subprocess.run(
            [self.db.binary, *words], input="", capture_output=True, text=True, timeout=120,
            cwd=self.db.directory,
            env={**os.environ, "HOME": self.db.directory, "XDG_CONFIG_HOME": self.db.directory,
                 "LYNXDB_TOKEN": self.token, "LYNXDB_SERVER": f"http://{node.host}:{node.http_port}"})
        assert (done.returncode == 0) == (code == 0), (words, done.stdout, done.stderr)
        return done.stdout + done.stderr

    def apply(self, text, *flags, code=0):
        Path(self.db.directory, "definitions.yaml").write_text(text)
        return self.command("apply", "definitions.yaml", "--yes", *flags, code=code)

    def call(self, method, path, body=None):
        status, answer = self.db.running()[-1].request(
            method, "/api/v1/" + path, body and json.dumps(body), {"Authorization": f"Bearer {self.token}"})
        answer = json.loads(answer or "{}")
        return status, answer.get("data", answer)

    def runs(self, name):
        return self.call("GET", f"queries/{name}")[1].get("runs", {})

    def run_now(self, name):
        before = self.runs(name)["last"]
        self.command("saved", "trigger", name)
        return await_true("the run", lambda: (runs := self.runs(name))["last"] != before and runs)

    def problems(self):
        return [each["message"] for each in self.call("GET", "status")[1].get("problems", [])
                if each["cause"] == "scheduled_search"]


@pytest.fixture
def mailbox(enter):
    return enter(Mailbox())


def set_up_shop(db):
    root = Client(db)
    root.apply(ROLES)
    for index in ("shop", "secret"):
        db.post(f"/api/v1/ingest?index={index}", "\n".join(map(json.dumps, EVENTS)),
                {"Content-Type": "application/x-ndjson"})
    shop = Client(db, db.create_key(name="shop", roles=["shop"]))
    shop.apply(RECEIVER)
    return root, shop


def rows_in(mail):
    (attachment,) = mail.iter_attachments()
    assert attachment.get_filename().endswith(".csv")
    return list(csv.DictReader(io.StringIO(attachment.get_content())))


def test_a_teams_report_survives_the_death_of_its_node(binary, enter, mailbox):
    db = Deployment(binary, 3, mailbox.settings, keys=True)
    give_clocks(db, db.nodes)
    enter(db)
    root, shop = set_up_shop(db)
    tick = datetime.datetime.fromtimestamp((time.time() // 60 + 5) * 60, zoneinfo.ZoneInfo("Asia/Kathmandu"))
    shop.command("save", "sales",
                 "FROM shop | stats count by item | collect index=shop-sums | outputlookup sales append=true",
                 "--since", "1d", "--notify", "inbox",
                 "--schedule", f"{tick.minute} {tick.hour} * * *", "--tz", "Asia/Kathmandu")
    mailbox.confirms.clear()
    ahead_s = int(tick.timestamp() - time.time()) + 1
    for node in db.nodes:
        set_clock(node, ahead_s)
    await_true("the first mail", lambda: mailbox.mails)
    sender = root.call("GET", "alerts")[1]["evaluator"]
    next(node for node in db.nodes if node.name == sender).kill()
    mailbox.confirms.set()
    runs = await_true("the end of the run", lambda: (runs := shop.runs("sales")).get("last") and runs, 180)

    assert datetime.datetime.fromisoformat(runs["last"]) == tick and not runs["failed"], runs
    assert datetime.datetime.fromisoformat(runs["next"]) == tick + datetime.timedelta(days=1)
    assert len(mailbox.mails) >= 2 and len({mail["Message-ID"] for mail in mailbox.mails}) == 1
    counts = Counter(event["item"] for event in EVENTS)
    for mail in mailbox.mails:
        assert (mail["To"], mail["Subject"]) == ("shop@example.com", "[REPORT] sales: 3 rows")
        assert {row["item"]: int(row["count"]) for row in rows_in(mail)} == {
            "'" * item.startswith("=") + item: count for item, count in counts.items()}
        assert "tea" in mail.get_body(("plain",)).get_content()
        assert "&lt;b&gt;" in mail.get_body(("html",)).get_content()
    for written in ("FROM shop-sums", "| inputlookup sales"):
        rows = await_true(written, lambda: shop.call("POST", "query", {
            "q": written + " | stats count AS n, sum(count) AS events"})[1].get("rows"))
        assert rows == [[len(counts), len(EVENTS)]]


def test_a_schedule_needs_rights_and_stops_without_them(deploy, mailbox):
    db = deploy(1, settings=mailbox.settings, keys=True)
    root, shop = set_up_shop(db)
    editor = Client(db, db.create_key(name="editor", roles=["shop-editor"]))
    report = {"name": "all", "q": "FROM * | stats count by _index", "schedule": NEVER, "notify": ["inbox"]}
    for client, change, status, word in [
            (editor, {}, 403, "alert"), (shop, {"notify": ["inbx"]}, 400, "no receiver"),
            (shop, {"notify": ["relay"]}, 400, "other teams"), (shop, {"notify": []}, 400, "no effect"),
            (shop, {"notify": "inbox"}, 400, "array"), (shop, {"tz": "Mars/Olympus"}, 400, "Mars"),
            (shop, {"schedule": "0 24 * * *"}, 400, "hour"), (shop, {"schedule": ""}, 400, "need a schedule")]:
        answer = client.call("POST", "queries", {**report, **change})
        assert answer[0] == status and word in json.dumps(answer[1]), (change, answer)
    assert "yaml:3" in shop.apply("savedsearch: s\nquery: x\nschedule: daily\n", code=2)

    # A client that knows nothing of schedules keeps them, and needs the right to.
    assert shop.call("POST", "queries", report)[0] == 201
    assert editor.call("PUT", "queries/all", {"q": "*"})[0] == 403
    assert editor.call("POST", "queries/all/trigger")[0] == 403
    assert shop.call("PUT", "queries/all", {"q": report["q"]})[1]["notify"] == ["inbox"]

    root.apply(ROLES.replace(", alert]", "]"))
    assert "lost the ability" in shop.runs("all")["problem"]
    root.apply(ROLES)
    assert "problem" not in shop.runs("all")
    assert "scheduled search 'all'" in root.command("keys", "revoke", "shop")
    assert "is stopped" in editor.runs("all")["problem"]

    # It reads no more for having an administrator as its author.
    root.command("definitions", "adopt", "savedsearch", "all", "--team", "shop")
    root.command("saved", "trigger", "all", "--team", "shop")
    await_true("the run", lambda: editor.runs("all")["last"])
    assert [rows_in(mail) for mail in mailbox.mails] == [[{"_index": "shop", "count": str(len(EVENTS))}]]


def test_a_large_result_is_cut_and_a_failure_shows_in_status(deploy, mailbox):
    db = deploy(1, settings=mailbox.settings, keys=True)
    root, shop = set_up_shop(db)
    shop.command("save", "big", f'| makeresults count=5000 | eval text="{"x" * 2000}"')
    shop.command("saved", "schedule", "big", NEVER, "--notify", "inbox")
    assert not shop.run_now("big")["failed"]
    rows = rows_in(mailbox.mails[0])
    assert 1000 < len(rows) < 4 * 2**20 / 2000 and f"cut to the first {len(rows):,} rows" in mailbox.mails[0]["Subject"]

    runs = await_true("the audit record", lambda: db.nodes[0].query("FROM _audit | search route=schedule"))
    assert runs[0]["rows"] > len(rows)
    assert b"shop/inbox" in db.nodes[0].request("GET", "/metrics")[1]
    assert b"shop/inbox" not in urllib.request.urlopen(f"http://127.0.0.1:{db.nodes[0].http_port}/metrics").read()

    # An editor who may not schedule cannot steer a report through another search.
    editor = Client(db, db.create_key(name="editor", roles=["shop-editor"]))
    editor.command("save", "part", "FROM shop")
    shop.command("save", "whole", "| savedsearch part", "--schedule", NEVER, "--notify", "inbox")
    assert "someone with other rights" in shop.run_now("whole")["problem"]
    root.command("save", "own", "| inputlookup missing", "--schedule", NEVER, "--notify", "relay")
    assert root.run_now("own")["failed"]
    (problem,) = await_true("the problem", root.problems)
    assert "'own' failed" in problem and "more have" not in problem, "a team's failure is not the server's"

    # An error may quote events, so an erasure leaves none.
    root.command("delete", "item=tea", "--index", "secret", "--now", "--yes")
    await_true("the erasure", lambda: shop.runs("whole")["problem"] == "failed")
    root.command("saved", "unschedule", "own")
    await_true("the end of the problem", lambda: not root.problems())
    assert len(mailbox.mails) == 1


def test_without_keys_a_macro_cannot_make_a_report_write(deploy, mailbox):
    anyone = Client(deploy(1, settings=mailbox.settings), "none")
    anyone.apply("macro: tail\ndefinition: head 1\n")
    anyone.command("save", "report", "| makeresults | `tail`", "--schedule", NEVER, "--notify", "relay")
    assert not anyone.run_now("report")["failed"]
    anyone.apply("macro: tail\ndefinition: outputlookup owners\n")
    assert "cannot use macros" in anyone.run_now("report")["problem"]
    assert "owners" not in anyone.command("lookups")


def test_a_planned_silence_mutes_only_its_period(binary, enter):
    db = Deployment(binary, 1, keys=True)
    give_clocks(db, db.nodes)
    root = Client(enter(db))
    root.apply("alerts: g\ninterval: 1s\nrules:\n- alert: Always\n  expr: '| stats count'\n  window: 1m\n")
    root.command("alerts", "silence", "Always", "--from", "+2h", "--for", "1h")
    assert "end in the future" in root.command("alerts", "silence", "Always", "--from", "-2h", code=1)
    for ahead_h, is_silenced in [(0, False), (2.5, True), (3.5, False)]:
        set_clock(db.nodes[0], int(ahead_h * 3600))
        alerts = await_true("the alert", lambda: root.call("GET", "alerts")[1]["rules"][0]["alerts"])
        assert alerts[0]["silenced"] == is_silenced, ahead_h


def test_a_restored_schedule_waits_for_the_end_of_the_restore(deploy, mailbox):
    db = deploy(1, settings=mailbox.settings, keys=True)
    root, shop = set_up_shop(db)
    shop.command("save", "sales", "FROM shop | stats count", "--schedule", NEVER, "--notify", "inbox")
    before = shop.run_now("sales")
    root.command("backup", "create", "./backups")
    (node,) = db.nodes
    node.stop()
    node.wipe()
    subprocess.run([db.binary, "restore", f"{db.directory}/backups", "--config", f"{node.directory}/config.yaml",
                    "--with-keys"], check=True, capture_output=True, env=db.environment, timeout=120)
    db.start()
    assert shop.runs("sales") == before
    shop.command("saved", "trigger", "sales")
    time.sleep(2)  # Long enough for a run that must not happen.
    assert shop.runs("sales")["running"] and len(mailbox.mails) == 1
    root.command("restore", "--finish")
    await_true("the second report", lambda: len(mailbox.mails) == 2)
    assert rows_in(mailbox.mails[1]) == [{"count": str(len(EVENTS))}]


def test_what_an_older_node_would_misread_waits_for_the_upgrade(deploy):
    db = deploy(1, settings={"cluster.feature_level_max": 10})
    search = {"name": "s", "q": "* | collect index=copy", "schedule": NEVER}
    for path, body in [("queries", search), ("silences", {"rule": "*", "from": "+1h", "for": "1h"})]:
        status, answer = db.request("POST", "/api/v1/" + path, body)
        assert status == 409 and b"feature level 11" in answer, answer
