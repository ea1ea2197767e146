"""The command line tells members and administrators where things went, and what to type instead."""

import json
import os
import subprocess
from pathlib import Path

from deployment import await_true, run
from role_support import define_role, key_with


def lynxdb(db, who, *words, fails=False):
    environment = {**os.environ, "LYNXDB_SERVER": "http://%s:%d" % db.address(), "HOME": db.directory,
                   "LYNXDB_TOKEN": (who or db.headers)["Authorization"].split()[1]}
    done = subprocess.run([db.binary, *words], env=environment, cwd=db.directory, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=60)
    assert (done.returncode != 0) == fails, (words, done)
    return done.stdout + done.stderr


def says(text, *parts):
    assert all(part in text for part in parts), (parts, text)
    return text


def write(db, name, text):
    Path(db.directory, name).write_text(text)
    return name


def make_teams(db):
    assert define_role(db, "lead", team="pay", indexes=["pay-*"], can=["admin"]) == 200
    assert define_role(db, "junior", team="pay", indexes=["pay-*"], hide=["card"], can=["read"]) == 200
    assert define_role(db, "ops", team="ops", indexes=["ops"], can=["read", "edit", "alert"]) == 200
    assert define_role(db, "shipper", indexes=["inbox"], can=["ingest"]) == 200


def check_saves_name_their_team_and_are_audited(db):
    make_teams(db)
    both = key_with(db, "lead", "ops")
    says(lynxdb(db, both, "save", "s", "FROM pay-web"), "saved 's' for the team ops")
    says(lynxdb(db, None, "save", "plain", "a"), "saved 'plain'\n")
    says(lynxdb(db, both, "lookups", "put", write(db, "own.csv", "a\n1\n"), "--team", "pay"),
         "Stored 1 row in 'own' for the team pay.")
    macro = write(db, "m.yaml", "macro: m\ndefinition: a=1\n")
    for words in ("apply", macro), ("save", "t", "a"):
        says(lynxdb(db, both, *words, "--team", "pya", fails=True), "the team 'pya'", "your teams are ops, pay")
    lynxdb(db, both, "apply", macro, "--team", "pay")
    assert "restricted" not in says(lynxdb(db, None, "definitions", "export", "all"),
                                    "other teams (ops, pay) are not included")
    assert "warning" not in says(lynxdb(db, None, "definitions", "export", "pay", "--team", "pay"), "exported 1 ")
    status, refusal = db.request("POST", "/api/v1/ingest", '{"n":1}', key_with(db, "shipper"))
    assert status == 403 and "?index=NAME" in str(refusal), refusal

    says(lynxdb(db, None, "run", "s", fails=True), "--team ops")
    says(lynxdb(db, None, "lookups", "get", "own", fails=True), "--team pay")
    for action in "versions", "undo", "forget", "share", "adopt", "delete":
        says(lynxdb(db, None, "definitions", action, "macro", "m", fails=True), "belongs to the team 'pay'")
    assert "pay" not in lynxdb(db, key_with(db, "ops"), "definitions", "undo", "macro", "m", fails=True)

    for action in "share", "unshare", "adopt", "delete":
        lynxdb(db, None, "definitions", action, "macro", "m", "--team", "pay", "--yes")
    says(lynxdb(db, None, "definitions", "undo", "macro", "m", fails=True), "--team pay")
    for action in "share", "unshare", "delete":
        lynxdb(db, both, "saved", action, "s")

    def changes(action, name):
        rows = db.query(f"FROM _audit | search action={action} | table change, target")
        return sorted(row["change"] for row in rows if f"'{name}'" in row["target"])

    await_true("the search's records", lambda: changes("saved_search", "s") == ["create", "delete", "share", "unshare"])
    await_true("the macro's records",
               lambda: changes("definition", "m") == ["adopt", "create", "delete", "share", "unshare"])


def check_a_members_first_search(db):
    make_teams(db)
    junior = key_with(db, "junior", "shipper")
    for index in "pay-web", "secret":
        db.post(f"/api/v1/ingest?index={index}", {"msg": "error"})
    for words in ("query", "error"), ("tail",):
        text = says(lynxdb(db, junior, *words, fails=True), "its roles cover pay-*;", "begin with FROM pay-*")
        assert "secret" not in text and "inbox" not in text, text
    says(lynxdb(db, junior, "query", "index=pay-web error OR warn", fails=True), "AND binds tighter")
    assert "Scanned" not in says(lynxdb(db, junior, "query", "FROM pay-*"), "1 result | ")
    says(lynxdb(db, None, "query", "FROM pay-*"), "Scanned 1 event | 1 result | ")


def check_roles_are_listed_spared_and_deleted(db):
    make_teams(db)
    lead = key_with(db, "lead")
    lynxdb(db, lead, "apply", write(db, "r.yaml", "role: pay.intern\nteam: pay\ncan: [read]\nindexes: [pay-web]\n"))
    db.create_key(name="ivy", roles=["pay.intern"])
    other = write(db, "o.yaml", "macro: other\ndefinition: a=1\n")
    says(lynxdb(db, None, "apply", other, "--prune", "--yes"), "--prune keeps", "0 to delete")

    def teams():
        lines = lynxdb(db, None, "definitions", "list", "role", "--format", "ndjson").splitlines()
        return {row["name"]: row.get("team") for row in map(json.loads, lines)}

    assert teams() == {"lead": "pay", "junior": "pay", "pay.intern": "pay", "ops": "ops", "shipper": None}
    delete = "definitions", "delete", "role", "pay.intern"
    says(lynxdb(db, None, *delete, fails=True),
         "1 key (ivy) will lose the role 'pay.intern', which grants read in pay-web", "add --yes")
    says(lynxdb(db, lead, *delete, "--dry-run"), "1 key will lose")
    assert "pay.intern" in teams()
    lynxdb(db, lead, *delete, "--yes")
    assert "pay.intern" not in teams()


def check_an_export_mentions_unnamed_teams(db):
    assert define_role(db, "loner", indexes=["own"], can=["read", "edit", "alert"]) == 200
    loner = key_with(db, "loner")
    lynxdb(db, loner, "apply", write(db, "l.yaml", "macro: lone\ndefinition: a=1\n"))
    says(lynxdb(db, None, "definitions", "export", "root"), "restricted keys without a named team are not included")
    assert "restricted" not in says(lynxdb(db, loner, "definitions", "export", "own"), "exported 1 ")


if __name__ == "__main__":
    run([check_saves_name_their_team_and_are_audited, check_a_members_first_search,
         check_roles_are_listed_spared_and_deleted, check_an_export_mentions_unnamed_teams], keys=True)
