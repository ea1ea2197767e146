"""Personal tokens and rotated keys hold on every node. web/test/people.test.ts signs in with a real provider."""

import json
import os
import signal
import subprocess
import time

from testbed import await_true, free_ports, server_environment

PROXY = {"auth.enabled": True, "auth.proxy.user_header": "Remote-User", "auth.proxy.groups_header": "Remote-Groups",
         "auth.proxy.networks": ["127.0.0.0/8"]}


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def person(name, groups):
    return {"Authorization": "Bearer for-the-proxy", "Remote-User": name, "Remote-Groups": groups}


def statuses(db, token, path="/api/v1/auth/status"):
    return {node.request("GET", path, None, bearer(token))[0] for node in db.nodes}


def terminal(db, home):
    """Runs the command line against the first node, and gives what it prints."""
    environment = {name: value for name, value in server_environment().items() if not name.startswith("XDG_")}
    environment.update(HOME=str(home), LYNXDB_SERVER="http://%s:%d" % db.address())

    def run(*words, stdin="", code=0):
        done = subprocess.run([db.binary, *map(str, words)], env=environment, input=stdin, capture_output=True,
                              text=True, timeout=120)
        assert done.returncode == code, done.stderr
        run.stderr = done.stderr
        return done.stdout.strip()
    run("login", stdin=db.headers["Authorization"])
    return run


def define_role(db, name, **members):
    status, answer = db.request("PUT", f"/api/v1/definitions/role/{name}", json.dumps({"role": name, **members}))
    assert status == 200, answer


def test_a_rotated_key_stays_the_same_key(deploy, tmp_path):
    db = deploy(3, keys=True)
    lynxdb = terminal(db, tmp_path)
    old = lynxdb("keys", "create", "beat", "--scope", "ingest", "--index", "web")
    before = json.loads(lynxdb("keys", "status", "--token", old))["key"]

    def send(token, batch):
        db.post("/api/v1/ingest?index=web", [{"batch": batch}], {**bearer(token), "X-LynxDB-Batch-Id": batch})

    send(old, "a")
    new = lynxdb("keys", "rotate", "beat")
    for token, batch in (new, "a"), (old, "b"), (new, "b"), (new, "c"), (old, "c"):
        send(token, batch)
    assert db.query("FROM web | stats count by batch | sort batch") == [{"batch": batch, "count": 1} for batch in "abc"]
    listed = json.loads(db.request("GET", "/api/v1/auth/keys")[1])["data"]["keys"][-1]
    assert [secret["prefix"] for secret in listed["old_secrets"]] == [old[:10]] and listed["prefix"] == new[:10]
    for member in "id", "name", "scope", "indexes", "created_at", "expires_at":
        assert listed[member] == before[member]
    lynxdb("keys", "end-overlap", old)
    assert (statuses(db, old), statuses(db, new)) == ({401}, {200})
    lynxdb("keys", "rotate", "beat", "--overlap", "31d", code=2)
    lynxdb("keys", "rotate", "beat", "--token", new, code=7)

    first_root = db.headers["Authorization"].split()[1]
    second_root = lynxdb("keys", "rotate", "root")
    lynxdb("keys", "end-overlap", "root", "--token", first_root, code=1)
    db.headers = bearer(lynxdb("keys", "rotate", "root", "--overlap", "0"))
    assert statuses(db, first_root) == statuses(db, second_root) == {401}
    lynxdb("keys", "revoke", "beat")  # The saved login has followed both rotations.
    assert statuses(db, new) == {401}
    await_true("the audit records", lambda: db.count('FROM _audit | search action=keys target="rotated *"') == 3)


def test_a_revocation_names_the_node_that_has_not_confirmed_it(deploy, tmp_path):
    db = deploy(3, keys=True)
    lynxdb = terminal(db, tmp_path)
    key = lynxdb("keys", "create", "beat", "--scope", "ingest")
    assert "warning" not in lynxdb.stderr
    leader = db.metadata_leader()
    frozen = next(node for node in db.nodes if node is not leader)
    frozen.signal(signal.SIGSTOP)
    try:
        lynxdb("keys", "revoke", "beat", "--server", f"http://{leader.host}:{leader.http_port}",
               "--token", db.headers["Authorization"].split()[1])
    finally:
        frozen.signal(signal.SIGCONT)
    assert f"warning: node {frozen.name} has not confirmed the change" in lynxdb.stderr
    await_true("the revocation", lambda: statuses(db, key) == {401})


def test_a_token_has_no_more_than_its_owner(deploy, tmp_path):
    db = deploy(3, settings=PROXY, keys=True)
    lynxdb = terminal(db, tmp_path)
    define_role(db, "reader", team="shop", groups=["shop"], can=["read"], indexes=["web"])
    define_role(db, "shipper", groups=["shop"], can=["ingest"], indexes=["web"])
    ana, bo = person("ana", "shop"), person("bo", "shop")

    def make(owner, **wanted):
        return db.post("/api/v1/auth/tokens", {"description": "test", **wanted}, owner)["data"]

    whole, shipper, of_bo = make(ana)["token"], make(ana, roles=["shipper"])["token"], make(bo)
    push = {"streams": [{"stream": {"app": "shop"}, "values": [[str(time.time_ns()), "a line"]]}]}
    db.post("/loki/api/v1/push", push, {**bearer(shipper), "X-Index": "web"})
    assert statuses(db, whole, "/api/v1/query?q=FROM+web") == statuses(db, whole, "/loki/api/v1/labels") == {200}
    assert statuses(db, whole, "/api/v1/query?q=FROM+main") == statuses(db, shipper, "/api/v1/indexes") == {403}
    for caller, wanted in (ana, {"scope": "admin"}), (bearer(whole), {}), (db.headers, {}):
        assert db.request("POST", "/api/v1/auth/tokens", {"description": "more", **wanted}, caller)[0] == 403
    assert db.request("DELETE", "/api/v1/auth/tokens/" + of_bo["id"], None, ana)[0] == 404
    assert len(json.loads(db.request("GET", "/api/v1/auth/tokens", None, ana)[1])["data"]["tokens"]) == 2

    define_role(db, "shipper", groups=["others"], can=["ingest"], indexes=["web"])
    assert (statuses(db, shipper), statuses(db, whole)) == ({403}, {200})
    assert db.request("GET", "/api/v1/indexes", None, person("ana", "guests"))[0] == 403
    await_true("the end of her tokens", lambda: statuses(db, whole) == {401})
    assert statuses(db, of_bo["token"]) == {200}
    lynxdb("keys", "sign-out", "bo")
    assert statuses(db, of_bo["token"]) == {401}
    await_true("the audit records", lambda: db.count("FROM _audit | search action=token change=create") == 3)


def test_a_restore_keeps_rotations_and_revives_no_token(deploy, tmp_path):
    db = deploy(1, settings={**PROXY, "auth.groups": ["shop=query"]}, keys=True)
    lynxdb = terminal(db, tmp_path)
    token = db.post("/api/v1/auth/tokens", {"description": "test"}, person("ana", "shop"))["data"]["token"]
    old = db.create_key(name="beat")
    new = lynxdb("keys", "rotate", "beat", "--overlap", "0")
    lynxdb("backup", "create", tmp_path / "backup")
    node, = db.nodes
    node.stop()
    node.wipe()
    lynxdb("restore", tmp_path / "backup", "--config", f"{node.directory}/config.yaml", "--with-keys")
    db.start()
    assert [statuses(db, each) for each in (token, new, old)] == [{401}, {200}, {401}]


def test_a_terminal_gets_the_link_and_still_takes_a_key(deploy, tmp_path):
    """Printing the link needs no provider, so none runs."""
    oidc = {"issuer": "http://127.0.0.1:%d" % free_ports(1)[0], "client_id": "logs",
            "redirect_url": "https://logs.example.com/ui/"}
    db = deploy(1, keys=True, settings={"auth.enabled": True, **{f"auth.oidc.{name}": oidc[name] for name in oidc}})
    keyboard, terminal_input = os.openpty()
    os.write(keyboard, db.headers["Authorization"].encode() + b"\n")
    done = subprocess.run([db.binary, "login", "--server", "http://%s:%d" % db.address()], env={"HOME": str(tmp_path)},
                          stdin=terminal_input, capture_output=True, text=True, timeout=120)
    os.close(keyboard)
    os.close(terminal_input)
    assert "https://logs.example.com/ui/#page=login\n" in done.stderr and "with the key 'root'" in done.stderr
