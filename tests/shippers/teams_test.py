"""Teams own and share things, results stay with those who could compute them, and authors answer for their texts."""

import contextlib
import http.server
import json
import os
import subprocess
import threading
import time
from pathlib import Path

from deployment import await_true, run
from role_support import define_role, key_with

received = []


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        received.append((self.path, self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


def sent_to(path):
    return "".join(body for where, body in received if where.startswith(path))


def ask(db, who, method, path, body=None, status=200):
    got, answer = db.request(method, "/api/v1" + path, body, who)
    assert got == status, (method, path, got, answer)
    return json.loads(answer).get("data", answer) if answer.startswith(b"{") else answer


def save(db, who, kind, name, more="", status=200, **members):
    return ask(db, who, "PUT", f"/definitions/{kind}/{name}{more}", json.dumps({kind: name, **members}), status)


def query(db, who, text, status=200):
    return json.dumps(ask(db, who, "POST", "/query", {"q": text}, status), default=bytes.decode)


def lynxdb(db, who, *words, code=0):
    environment = {**os.environ, "LYNXDB_SERVER": "http://%s:%d" % db.address(), "HOME": db.directory,
                   "LYNXDB_TOKEN": (who or db.headers)["Authorization"].split()[1]}
    done = subprocess.run([db.binary, *words], env=environment, cwd=db.directory, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=60)
    assert (done.returncode == 0) == (code == 0), (words, done)
    return done.stdout + done.stderr


def make_teams(db):
    received.clear()
    works = {"can": ["read", "edit", "alert"]}
    assert define_role(db, "lead", team="pay", indexes=["pay*"], **works) == 200
    assert define_role(db, "junior", team="pay", indexes=["pay*"], hide=["card"], **works) == 200
    assert define_role(db, "watcher", team="pay", indexes=["pay*"], can=["read"]) == 200
    assert define_role(db, "ops", team="ops", indexes=["ops"], **works) == 200
    return [key_with(db, role) for role in ("lead", "junior", "ops")]


def dashboards(db, who):
    return {one["name"]: one for one in ask(db, who, "GET", "/dashboards?builtin=false")["dashboards"]}


def check_teams_own_and_share(db):
    lead, junior, ops = make_teams(db)
    both = key_with(db, "watcher", "ops")
    bound = {"Authorization": "Bearer " + db.create_key(name="bound", indexes=["x"])}
    for who, title in (lead, "of pay"), (ops, "of ops"):
        save(db, who, "dashboard", "home", title=title, panels=[{"query": "*"}])
    assert {name: one["team"] for name, one in dashboards(db, both).items()} == {"home": "ops", "home@pay": "pay"}
    assert ask(db, both, "GET", "/dashboards/home@pay")["author"] == "lead" and not dashboards(db, bound)
    save(db, both, "dashboard", "home", "?team=pay", status=403, panels=[])
    ask(db, ops, "GET", "/definitions/dashboard/home?team=pay", status=403)
    save(db, None, "dashboard", "lost", "?team=typo", status=404, panels=[])

    save(db, lead, "macro", "paid", definition="state=paid")
    ask(db, lead, "POST", "/queries", {"name": "paid", "q": "FROM * | `paid`"}, 201)
    query(db, ops, "| savedsearch paid", 400)
    assert "everyone can read it" in lynxdb(db, junior, "definitions", "share", "macro", "paid")
    lynxdb(db, junior, "definitions", "share", "dashboard", "home")
    lynxdb(db, junior, "saved", "share", "paid")
    ask(db, lead, "PUT", "/lookups/codes?shared=true", "code\n7\n")
    assert dashboards(db, bound)["home"]["title"] == "of pay" and "7" in query(db, bound, "| inputlookup codes")
    query(db, ops, "| savedsearch paid")
    for path in "/dashboards/home", "/definitions/macro/paid", "/queries/paid", "/lookups/codes":
        ask(db, bound, "DELETE", path, status=403)
    ask(db, bound, "GET", "/definitions/macro/paid/versions?team=pay", status=403)
    ask(db, bound, "POST", "/definitions/macro/paid/undo", status=403)
    ask(db, ops, "POST", "/definitions/dashboard/home/share", status=409)
    lynxdb(db, lead, "definitions", "unshare", "dashboard", "home")
    assert not dashboards(db, bound)
    assert b"--team ops" in db.request("GET", "/api/v1/dashboards/home")[1]
    assert b"no dashboard is named" in db.request("GET", "/api/v1/dashboards/home", None, bound)[1]

    Path(db.directory, "m.yaml").write_text("macro: applied\ndefinition: a=1\n")
    assert "--team" in lynxdb(db, key_with(db, "junior", "ops"), "apply", "m.yaml", code=1)
    ask(db, None, "PUT", "/definitions", {"files": {"i": "index: kept\nretention: 9y"}})
    lynxdb(db, None, "apply", "m.yaml", "--team", "pay", "--prune", "--yes")
    assert ask(db, lead, "GET", "/definitions/macro/applied")["author"] == "root"
    ask(db, None, "GET", "/definitions/index/kept")


def rule_of(db, who, group):
    return next(one for one in ask(db, who, "GET", "/alerts")["rules"] if one["group"] == group)


def window_rule(expr, **more):
    return {"interval": "1s", "query_offset": "0s", "rules": [{"alert": "Seen", "window": "1h", "expr": expr}], **more}


def check_members_learn_nothing_that_their_roles_hide(db):
    lead, junior, ops = make_teams(db)
    db.post("/api/v1/ingest?index=pay", {"card": "cardsecret", "timestamp": int(time.time()) - 60})
    by_card = 'FROM pay | fillnull value="none" card | stats count by card'

    def everything_of(who):
        paths = "/alerts", "/alerts/history", "/silences", "/lookups", "/lookups/cards"
        return b"".join(db.request("GET", "/api/v1" + path, None, who)[1] for path in paths for _ in db.nodes)

    save(db, lead, "alerts", "cards", **window_rule(by_card, notify=["open"]))
    await_true("the history", lambda: "cardsecret" in json.dumps(ask(db, lead, "GET", "/alerts/history")))
    await_true("the message", lambda: "cardsecret" in sent_to("/open"))
    silence = {"rule": "Seen", "for": "1h", "labels": {"card": "cardsecret"}}
    assert ask(db, junior, "POST", "/silences?dry_run=true", silence)["matches"] == 0
    made = ask(db, lead, "POST", "/silences", silence, 201)
    query(db, lead, by_card + " | outputlookup cards")
    assert made["matches"] == 1 and rule_of(db, junior, "cards")["state"] == "hidden"
    assert b"cardsecret" not in everything_of(junior) + everything_of(ops)
    assert "cardsecret" in query(db, key_with(db, "watcher"), "| inputlookup cards")
    for text in "| inputlookup cards", "| makeresults | outputlookup append=t cards":
        query(db, junior, text, 403)
    ask(db, lead, "DELETE", "/silences/" + made["id"])
    # It mutes nothing, and is still there when the junior has taken the rule over.
    kept = ask(db, lead, "POST", "/silences", {**silence, "labels": {"card": "cardsecret-2"}}, 201)

    save(db, junior, "alerts", "cards", **window_rule(by_card, notify=["other"]))
    await_true("the narrower alert", lambda: '"none"' in sent_to("/other"))
    await_true("the old recovery", lambda: '"resolved"' in sent_to("/open"))
    await_true("its history", lambda: '"none"' in json.dumps(ask(db, junior, "GET", "/alerts/history")))
    assert define_role(db, "lead", team="pay", indexes=["pay*"], hide=["card"], can=["read"]) == 200
    assert "cardsecret" not in sent_to("/other") and b"cardsecret" not in everything_of(junior)
    ask(db, junior, "DELETE", "/definitions/alerts/cards")
    assert ask(db, junior, "DELETE", "/silences/" + kept["id"])["hidden"]


def check_receivers_and_identities(db):
    lead, _, ops = make_teams(db)
    assert "pager" not in json.dumps(ask(db, lead, "GET", "/alerts")["receivers"])
    save(db, lead, "alerts", "same", status=403, **window_rule("FROM pay | stats count", notify=["pager"]))
    for who, name, status in (lead, "pager", 404), (ops, "pager", 200), (ops, "other", 403):
        ask(db, who, "POST", f"/receivers/{name}/test", status=status)
    forged = {"lynxdb_team": "ops", "_fingerprint": "forged"}
    for who in lead, ops:
        save(db, who, "alerts", "same", **window_rule("FROM * | stats count", notify=["am", "open"], labels=forged))
    await_true("both teams", lambda: all(f'"lynxdb_team":"{team}"' in sent_to("/am") for team in ("pay", "ops")))

    def fingerprints():
        return {alert["fingerprint"] for path, body in received if path == "/open"
                for alert in json.loads(body)["alerts"] if "lynxdb_team" in alert["labels"]}

    await_true("two identities", lambda: len(fingerprints()) == 2)
    for _ in db.nodes:
        ask(db, ops, "POST", "/receivers/open/test")
    for who in lead, ops:
        ask(db, who, "DELETE", "/definitions/alerts/same")


def check_a_team_is_told_what_it_scanned(db):
    lead, junior, _ = make_teams(db)
    for index, count in ("pay-scanned", 70), ("unseen", 30):
        db.post(f"/api/v1/ingest?index={index}", "".join(f"line {n}\n" for n in range(count)))
    text = "FROM pay-scanned | where len(_raw) = 6 | stats count"
    for who, events in (None, 70), (lead, 70), (junior, 0):
        meta = json.loads(db.request("POST", "/api/v1/query", {"q": text}, who)[1])["meta"]
        assert meta["scanned"] == events and (who is None or meta["stats"]["rows_read"] == 0), meta
    assert "Scanned 70 events" in lynxdb(db, lead, "query", text)
    assert "Scanned" not in lynxdb(db, junior, "query", text)
    assert "(role lead)" in lynxdb(db, lead, "login", "--yes", "--token", lead["Authorization"].split()[1])


def check_what_cannot_read_is_refused_or_says_so(db):
    lead = make_teams(db)[0]
    report = "--schedule", "0 0 29 2 *", "--notify", "open"
    refusal = lynxdb(db, lead, "save", "weekly", "_level=error | stats count", *report, code=1)
    assert "may not read the index 'main'" in refusal and "FROM pay*" in refusal, refusal
    save(db, lead, "alerts", "lost", status=403, **window_rule("FROM ops | stats count"))

    lynxdb(db, lead, "save", "weekly", "FROM pay | stats count", *report)
    save(db, lead, "alerts", "lost", **window_rule("FROM pay | stats count"))
    assert define_role(db, "lead", team="pay", indexes=["elsewhere"], can=["read", "edit", "alert"]) == 200
    lynxdb(db, lead, "saved", "trigger", "weekly")
    await_true("the run", lambda: "the search may not read the index 'pay'" in lynxdb(db, lead, "saved"))
    await_true("the rule", lambda: "the rule may not read the index 'pay'" in json.dumps(rule_of(db, lead, "lost")))
    for path in "/definitions/alerts/lost", "/definitions/savedsearch/weekly":
        ask(db, lead, "DELETE", path)


def check_stored_texts_never_write_with_other_rights(db):
    reader, alerter = ({"Authorization": "Bearer " + db.create_key(name=scope, scope=scope)}
                       for scope in ("query", "alerts"))
    ask(db, reader, "POST", "/queries", {"name": "copy", "q": "FROM _audit | collect index=loot"}, 403)
    save(db, None, "macro", "keep", definition="collect index=loot")
    save(db, alerter, "macro", "tidy", definition="collect index=loot")
    save(db, alerter, "macro", "source", definition="FROM _audit")
    save(db, None, "macro", "outer", definition="`source`")
    save(db, None, "macro", "later", definition="head 1")
    ask(db, reader, "POST", "/queries", {"name": "daily", "q": "FROM _audit | `later`"}, 201)
    save(db, None, "macro", "later", definition="collect index=loot")
    for text in "FROM _audit | `tidy`", "`outer` | `keep`", "| savedsearch daily":
        assert "other rights" in query(db, None, text, 403), text
    ask(db, None, "POST", "/queries/daily/run", status=403)
    assert "other rights" in lynxdb(db, None, "run", "daily", "--yes", code=1)
    save(db, alerter, "macro", "some", definition="a=1")
    ask(db, None, "POST", "/deletes", {"index": "loot", "filter": "`some`", "dry_run": True}, 403)
    assert db.count("FROM loot") == 0
    query(db, None, "`outer` | head 1")

    lynxdb(db, None, "definitions", "adopt", "macro", "tidy")
    query(db, None, "| makeresults | `tidy`")
    db.set_key_mode("observe")
    ask(db, {"Authorization": ""}, "POST", "/queries", {"name": "old", "q": "| makeresults | `keep`"}, 201)
    db.set_key_mode("enforce")
    assert "--yes" in lynxdb(db, None, "run", "old", code=1) and db.count("FROM loot") == 1
    lynxdb(db, None, "run", "old", "--yes")
    assert db.count("FROM loot") == 2


def check_tables_never_steer_a_write_with_other_rights(db):
    ops = make_teams(db)[2]
    db.post("/api/v1/ingest?index=staff", {"user": "amy", "pay": 9})
    assert define_role(db, "uploader", can=["read", "edit", "ingest"]) == 200
    uploader = key_with(db, "uploader")
    rows = "user,name,team\namy,staff,red\n"
    ask(db, uploader, "PUT", "/lookups/picks", rows)
    ask(db, ops, "PUT", "/lookups/offered?shared=true", rows)
    steered = ['| inputlookup {} | map search="FROM $name$"', "FROM staff | search [inputlookup {} | fields user]",
               "| inputlookup {} | lookup staff user OUTPUT pay",
               '| makeresults | eval t="{}" | map search="FROM staff | search [inputlookup $t$ | fields user]"']
    for text in steered:
        for table in "picks", "offered":
            assert "amy" in query(db, None, text.format(table)), text
            assert "other rights" in query(db, None, text.format(table) + " | collect index=steered", 403), text
    assert db.count("FROM steered") == 0
    ask(db, None, "POST", "/deletes", {"index": "staff", "filter": "[inputlookup picks]", "dry_run": True}, 400)
    query(db, None, "FROM staff | lookup picks user OUTPUT team | collect index=enriched")
    assert db.count("FROM enriched | search team=red") == 1

    write = steered[0].format("picks") + " | collect index=steered"
    query(db, uploader, write)
    query(db, None, "| inputlookup picks | outputlookup append=true picks")
    query(db, None, write, 403)
    db.set_key_mode("observe")
    ask(db, {"Authorization": ""}, "PUT", "/lookups/picks", rows)
    db.set_key_mode("enforce")
    assert "CONFIRM_WRITE" in query(db, None, write, 409)
    ask(db, {"X-Allow-Writes": "true"}, "POST", "/query", {"q": write})
    ask(db, None, "PUT", "/lookups/picks", rows)
    query(db, None, write)
    assert db.count("FROM steered") == 3


def check_a_saved_write_runs_on_the_next_node_at_once(db):
    for number in range(3):
        text = f"| makeresults | eval n={number} | collect index=fresh"
        named = {"X-Saved-Search": ask(db, None, "POST", "/queries", {"name": f"fresh{number}", "q": text}, 201)["id"]}
        ask(db, named, "POST", "/query", {"q": text})
    assert b"changed or deleted" in ask(db, named, "POST", "/query", {"q": text + " | head 1"}, 403)
    assert db.count("FROM fresh") == 3


def check_revoking_pauses_or_reassigns(db):
    make_teams(db)
    ana, bo, cy = ({"Authorization": "Bearer " + db.create_key(name=name, roles=["ops"])}
                   for name in ("ana", "bo", "cy"))
    db.create_key(name="outsider", roles=["lead"])
    save(db, ana, "alerts", "lines", interval="1s", notify=["open"],
         rules=[{"alert": "Line", "expr": "FROM ops", "repeat": "0s"}])
    assert "'lines' of the team ops" in lynxdb(db, None, "keys", "revoke", "ana", "--dry-run")
    assert "may not change" in lynxdb(db, None, "keys", "revoke", "ana", "--reassign", "outsider", code=1)
    lynxdb(db, None, "keys", "revoke", "ana", "--reassign", "bo")
    db.post("/api/v1/ingest?index=ops", {"msg": "while-running"})
    await_true("the line", lambda: "while-running" in sent_to("/open"))
    assert rule_of(db, bo, "lines")["author"] == "bo"

    assert "paused" in lynxdb(db, None, "keys", "revoke", "bo")
    assert rule_of(db, cy, "lines")["state"] == "paused"
    await_true("the status", lambda: "lines is paused" in lynxdb(db, None, "status", "--format", "json"))
    save(db, cy, "alerts", "witness", interval="1s", notify=["other"], rules=[{"alert": "W", "expr": "FROM ops"}])
    db.post("/api/v1/ingest?index=ops", {"msg": "while-paused"})
    await_true("the other rule", lambda: "while-paused" in sent_to("/other"))
    assert "while-paused" not in sent_to("/open")
    lynxdb(db, cy, "definitions", "adopt", "alerts", "lines")
    await_true("the rule to catch up", lambda: "while-paused" in sent_to("/open"))

    save(db, None, "alerts", "roots", rules=[{"alert": "R", "expr": "FROM none"}])
    ids = {key["name"]: key["id"] for key in ask(db, None, "GET", "/auth/keys")["keys"]}
    heir = ask(db, None, "POST", "/auth/keys", {"name": "heir", "scope": "admin"}, 201)["id"]
    assert b"LAST_ROOT_KEY" in ask(db, None, "DELETE", f"/auth/keys/{ids['root']}?reassign={heir}", status=409)
    assert rule_of(db, None, "roots")["author"] == "root"
    db.headers = {"Authorization": "Bearer " + ask(db, None, "POST", "/auth/rotate-root", status=201)["token"]}
    assert rule_of(db, None, "roots")["state"] != "paused"


def check_undo_until_an_erasure(db):
    lead, junior, _ = make_teams(db)
    for text in "user=hunter2", "user=b", "user=c":
        save(db, lead, "macro", "who", definition=text)
    ask(db, junior, "DELETE", "/definitions/macro/who")
    versions = ask(db, junior, "GET", "/definitions/macro/who/versions")["versions"]
    assert [json.loads(one["text"])["definition"] for one in versions] == ["user=c", "user=b", "user=hunter2"]
    lynxdb(db, junior, "definitions", "undo", "macro", "who")
    assert "user=c" in ask(db, lead, "GET", "/definitions/macro/who")["text"]
    lynxdb(db, junior, "definitions", "undo", "macro", "who", str(versions[1]["revision"]))
    assert "user=b" in ask(db, lead, "GET", "/definitions/macro/who")["text"]
    assert "hunter2" in lynxdb(db, lead, "definitions", "versions", "macro", "who")

    db.post("/api/v1/ingest?index=erased", {"user": "hunter2"})
    lynxdb(db, None, "delete", "user=hunter2", "--index", "erased", "--now", "--wait", "--yes")
    assert ask(db, lead, "GET", "/definitions/macro/who/versions")["versions"] == []
    for path in Path(db.directory).rglob("*"):
        is_metadata = any(word in str(path.relative_to(db.directory)) for word in ("meta", "raft", "manifest"))
        with contextlib.suppress(FileNotFoundError):  # The servers go on replacing files.
            assert not (is_metadata and path.is_file() and b"hunter2" in path.read_bytes()), path
    save(db, lead, "macro", "who", definition="user=d")
    assert "1" in lynxdb(db, lead, "definitions", "forget", "macro", "who")
    ask(db, lead, "POST", "/definitions/macro/who/undo", status=404)


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    settings = {"alerts.receivers.pager.teams": ["ops"]}
    for name in "open", "other", "pager", "am":
        settings[f"alerts.receivers.{name}.type"] = "alertmanager" if name == "am" else "webhook"
        settings[f"alerts.receivers.{name}.url"] = f"http://127.0.0.1:{server.server_port}/{name}"
    run([check_teams_own_and_share, check_members_learn_nothing_that_their_roles_hide, check_receivers_and_identities,
         check_a_team_is_told_what_it_scanned, check_what_cannot_read_is_refused_or_says_so,
         check_stored_texts_never_write_with_other_rights, check_tables_never_steer_a_write_with_other_rights,
         check_a_saved_write_runs_on_the_next_node_at_once, check_revoking_pauses_or_reassigns,
         check_undo_until_an_erasure], keys=True, settings=settings)
