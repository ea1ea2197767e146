"""Definitions through the API and `lynxdb apply`, on one server, with Raft and with etcd."""

import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster")]
from cluster import await_true, free_ports, run_tests  # noqa: E402
from deployment import Deployment  # noqa: E402
from testbed.etcd import Etcd  # noqa: E402

WEB = "\ufeff# für alle\r\nindex: web-*\r\nretention: 30d\r\n"
BILLING = "---\nindex: billing\nretention: 7y\n"


def lynxdb(db, *words, code=0, stdin=""):
    environment = {**db.environment, "LYNXDB_SERVER": "http://%s:%d" % db.address(),
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    done = subprocess.run([db.binary, *words], input=stdin, capture_output=True, text=True, timeout=120,
                          env=environment, cwd=db.directory)
    assert done.returncode == code, (words, done)
    return done.stdout + done.stderr


def call(db, method, path, body=None, headers=None, status=200):
    got, answer = db.request(method, "/api/v1/definitions" + path, body, headers)
    assert got == status, (method, path, got, answer)
    return json.loads(answer).get("data")


def stored(db):
    return {each["name"]: each["text"] for each in call(db, "GET", "")["definitions"]}


def write(db, name, text):
    path = Path(db.directory, name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(text.encode())


def check_revisions(db):
    body = {"index": "manual", "retention": "90d"}
    call(db, "PUT", "/index/manual?dry_run=true", body)
    call(db, "GET", "/index/manual", status=404)
    first = call(db, "PUT", "/index/manual", body, {"If-None-Match": "*"})["changes"][0]["revision"]
    call(db, "PUT", "/index/manual", body, {"If-None-Match": "*"}, 412)
    condition = {"If-Match": f'"{first}"'}

    def race(days):
        return db.request("PUT", "/api/v1/definitions/index/manual", {**body, "retention": f"{days}d"}, condition)[0]

    with ThreadPoolExecutor(6) as pool:
        assert sorted(pool.map(race, range(100, 106))) == [200] + [412] * 5
    call(db, "DELETE", "/index/manual")
    call(db, "PUT", "/index/manual", body)
    call(db, "DELETE", "/index/manual", None, condition, 412)
    call(db, "PUT", "/index/other", body, status=400)
    call(db, "PUT", "/_retention/x", "_retention: x", status=404)
    files = {"files": {"f": "index: manual\nretention: 1d"}}
    plan = call(db, "PUT", "?dry_run=true", files)["plan"]
    call(db, "PUT", "/index/manual", {**body, "retention": "91d"})
    call(db, "PUT", f"?plan={plan}", files, status=412)


def check_apply(db):
    manual = stored(db)
    write(db, "defs/all.yaml", WEB + BILLING)
    write(db, "defs/.hidden/ignored.yaml", "[")
    write(db, "defs/sub/more.yml", "index: a\nretenton: 1d\n")
    for command in (["apply"], ["definitions", "check"]):
        said = lynxdb(db, *command, "defs", code=2)
        assert "defs/sub/more.yml:2: unknown key 'retenton'" in said and "did you mean retention?" in said, said
    write(db, "defs/sub/more.yml", "# nothing\n")
    assert "2 to create" in lynxdb(db, "apply", "defs", "--dry-run")
    write(db, "upper/OLD.YAML", "[")
    assert "upper/OLD.YAML is skipped" in lynxdb(db, "definitions", "check", "defs", "upper")
    assert stored(db) == manual
    lynxdb(db, "apply", "defs", "--yes")
    expected = {**manual, "web-*": WEB, "billing": BILLING}
    assert "2 unchanged" in lynxdb(db, "apply", "defs/all.yaml")
    write(db, "windows.yaml", BILLING.replace("\n", "\r\n"))
    assert "only line endings differ" in lynxdb(db, "apply", "windows.yaml", "--dry-run")
    assert "web-*" in lynxdb(db, "definitions", "list", "index")

    lynxdb(db, "definitions", "export", "out")
    assert {path.read_bytes().decode() for path in Path(db.directory).glob("out/index/*")} == set(expected.values())
    write(db, "out/index/billing.yaml", BILLING.replace("7y", "1h"))
    assert "--force" in lynxdb(db, "definitions", "export", "out", code=1)
    db.post("/api/v1/ingest?index=billing", "a\nb\nc")
    lynxdb(db, "cluster", "flush")
    said = lynxdb(db, "apply", "out", code=1)
    assert "  - retention: 7y\n  + retention: 1h\n" in said and "3 events" in said, said

    write(db, "defs/all.yaml", WEB)
    assert "delete index 'billing'" in lynxdb(db, "apply", "defs", "--prune", code=1)
    assert stored(db) == expected
    lynxdb(db, "apply", "defs", "--prune", "--yes")
    assert stored(db) == {**manual, "web-*": WEB}


def check_permissions(db):
    reader = {"Authorization": "Bearer " + db.create_key(name="reader", scope="query")}
    bound = {"Authorization": "Bearer " + db.create_key(name="bound", indexes=["web-*"])}
    assert call(db, "GET", "/index/web-*", None, reader)["text"] == WEB
    assert call(db, "GET", "?all=true", None, bound)["definitions"] == []
    for key in (reader, bound):
        call(db, "DELETE", "/index/web-*", None, key, 403)
        call(db, "PUT", "", {"files": {"web.yaml": WEB}}, key, 403)
        # These keys may edit dashboards, so pruning is allowed, but leaves the indexes alone.
        assert call(db, "PUT", "?prune=true", {"files": {}}, key)["changes"] == []
    query = "FROM _audit | search action=definition target=*billing* | sort change | table change"
    await_true("audit records", lambda: [row["change"] for row in db.query(query)] == ["create", "delete"])


def check_saved_searches(db):
    def search():
        return json.loads(db.request("GET", "/api/v1/queries/f%C3%BCr%20a%2Fb")[1])["data"]

    name, path = "für a/b", "/savedsearch/f%C3%BCr%20a%2Fb"
    lynxdb(db, "save", name, "| makeresults | eval v=1", "--since", "1h")
    first = search()
    lynxdb(db, "definitions", "export", "searches")
    file, = Path(db.directory, "searches/savedsearch").iterdir()
    file.write_text("# why\n" + file.read_text().replace("v=1", "v=4711"))
    assert "+ query: '| makeresults | eval v=4711'" in lynxdb(db, "apply", str(file))
    assert "1 unchanged" in lynxdb(db, "apply", str(file))
    assert "4711" in lynxdb(db, "run", name) and db.query(f'| savedsearch "{name}"')[0]["v"] == 4711
    lynxdb(db, "definitions", "undo", "savedsearch", name)
    assert {**search(), "updated_at": ""} == {**first, "updated_at": ""}

    bound = {"Authorization": "Bearer " + db.create_key(name="searcher", scope="query", indexes=["web-*"])}
    call(db, "GET", path, None, bound, 404)
    call(db, "PUT", "/savedsearch/w", "savedsearch: w\nquery: a | collect index=web-1", bound, 403)
    lynxdb(db, "definitions", "share", "savedsearch", name)
    assert search()["shared"] and call(db, "GET", path, None, bound)["shared"]
    call(db, "GET", path + "/versions", None, bound, 404)
    call(db, "DELETE", path, None, bound, 403)
    lynxdb(db, "saved", "delete", name, "--force")
    lynxdb(db, "definitions", "undo", "savedsearch", name)
    assert search()["q"] == first["q"] and "shared" not in search()


def check_all(db):
    check_revisions(db)
    check_apply(db)
    check_permissions(db)
    check_saved_searches(db)
    before = call(db, "GET", "")
    db.restart()
    assert call(db, "GET", "") == before


def single(binary):
    with Deployment(binary, 1, keys=True) as db:
        check_all(db)
        before = call(db, "GET", "")
        for name in ("app.log", "app.json", "syslog"):
            write(db, name, '{"index":"a","msg":"apply"}\n{"msg":"other"}\n')
            lynxdb(db, "apply", name, code=2)
        assert call(db, "GET", "") == before


def raft(binary):
    with Deployment(binary, 3, keys=True) as db:
        check_all(db)
        call(db, "PUT", "/index/billing", BILLING)
        before = call(db, "GET", "")
        for node in db.nodes:
            node.stop(90)
            node.wipe()
        lynxdb(db, "cluster", "rebuild", "--force", "--config", f"{db.nodes[0].directory}/config.yaml")
        Path(db.directory, "root.key").unlink()
        db.start()
        assert call(db, "GET", "") == before


def etcd(binary):
    db = Deployment(binary, 3, keys=True)
    db.etcd = Etcd(f"{db.directory}/etcd", *free_ports(2), host="127.0.0.1")
    db.etcd.start()
    db.settings.update({"cluster.metadata": "etcd", "cluster.etcd.endpoints": [db.etcd.url]})
    with db:
        check_all(db)
        assert not any("not everything is flushed" in node.log_text() for node in db.nodes)


run_tests({test.__name__: test for test in (single, raft, etcd)})
