"""Backups to a directory, restores, and repairs, on one server and on three nodes."""

import contextlib
import os
import re
import signal
import subprocess
from pathlib import Path

from backup_support import (answers, await_true, cli, config_of, environment, free_ports, held_backup, metric, run,
                            send, status, unstarted, url)


def flip_byte(path):
    content = bytearray(path.read_bytes())
    content[30] ^= 0xff
    path.write_bytes(content)


def segments(directory, index):
    return sorted(Path(directory).glob(f"segments/*/{index}/*/*.lsg"))


def check_backups_are_incremental_and_pruned(db):
    assert metric(db.nodes[0], "backup_age_seconds") is None
    send(db, "first", 50, hosts=1)
    (first,), _ = cli(db, "backup", "create", "kept")
    assert first["copied_bytes"] == first["bytes"] > 0
    (copy,) = segments(f"{db.directory}/kept/data", "first")
    (second,), _ = cli(db, "backup", "create", "kept")
    assert second["copied_bytes"] <= second["bytes"] - copy.stat().st_size
    for node in db.nodes:
        await_true("the backup's age", lambda: metric(node, "backup_age_seconds") is not None)

    flip_byte(copy)
    (problem,), _ = cli(db, "backup", "verify", "kept", "--id", first["id"], code=1)
    assert (problem["problem"], problem["index"], problem["events"]) == ("wrong checksum", "first", 50)
    with unstarted(db.binary, 1) as new:
        assert "--accept-loss" in cli(db, "restore", "kept", "--config", config_of(new), code=1)[1]
        rows, err = cli(db, "restore", "kept", "--config", config_of(new), "--accept-loss")
        assert "first" not in [row["index"] for row in rows] and "copied 0 B" in err, err

    assert [row["id"] for row in cli(db, "backup", "create", "kept", "--keep", 2, "--dry-run")[0]] == [first["id"]]
    (third,), _ = cli(db, "backup", "create", "kept", "--keep", 2)
    cli(db, "backup", "delete", "kept", "--id", second["id"], code=1)
    assert [row["id"] for row in cli(db, "backup", "list", "kept")[0]] == [second["id"], third["id"]]
    cli(db, "backup", "delete", "kept", "--id", second["id"], "--yes")
    assert "1 backup" in cli(db, "backup", "verify", "kept")[1]


def check_a_killed_backup_resumes(db):
    send(db, "resume-a", 10, hosts=1)
    send(db, "resume-b", 10, hosts=1)
    db.post("/api/v1/cluster/flush", None)
    with held_backup(db, "resumed", passing=1):
        (copy,) = await_true("one copied segment", lambda: segments(f"{db.directory}/resumed/data", "*"))
    inode = copy.stat().st_ino
    assert cli(db, "backup", "list", "resumed")[0] == []
    cli(db, "backup", "create", "resumed")
    assert copy.stat().st_ino == inode
    cli(db, "backup", "verify", "resumed")


def check_restore_between_a_server_and_a_cluster(db):
    events = send(db, "web", 300)
    send(db, "other", 5)
    db.post("/api/v1/queries", {"name": "timeouts", "q": "timeout"})
    assert db.request("PUT", "/api/v1/definitions/index/other", "index: other\nretention: 90d\n")[0] == 200
    shipper = db.create_key(name="shipper", scope="ingest")
    cli(db, "backup", "create", "moved", "--token", shipper, code=7)
    (chosen,), _ = cli(db, "backup", "create", "moved")
    expected = answers(db, "web", events)
    send(db, "web", 7)
    cli(db, "backup", "create", "moved")
    assert "not empty" in cli(db, "restore", "moved", "--config", config_of(db), code=1)[1]

    settings = {"retention": "1h", "storage.deletion_grace": "0", "auth.mode": "enforce"}
    with unstarted(db.binary, 1 if db.is_cluster else 3, settings) as new:
        restore = ["restore", "moved", "--config", config_of(new), "--id", chosen["id"], "--with-keys", "--index"]
        assert "no index 'wbe'" in cli(db, *restore, "wbe", code=1)[1]
        preview, _ = cli(db, *restore, "web", "--dry-run")
        rows, err = cli(db, *restore, "web")
        assert rows == preview and [(row["index"], row["events"]) for row in rows] == [("web", 300)]
        assert "revoked" in err
        assert "not empty" in cli(db, *restore, "web", code=1)[1]
        new.headers = db.headers
        new.start()
        assert answers(new, "web", events) == expected and new.count("FROM *") == 300
        assert new.request("GET", "/api/v1/queries/timeouts")[0] == 200
        assert b"90d" in new.request("GET", "/api/v1/definitions/index/other")[1]
        new.post("/api/v1/ingest?index=web", [{"host": f"h{n}"} for n in range(40)],
                 {"Authorization": f"Bearer {shipper}"})
        new.restart()
        assert new.count("FROM web") == 340 and "--finish" in status(new.nodes[0])["restore"]
        cli(new, "restore", "--finish")
        await_true("expiry", lambda: new.count("FROM web") == 40, 120)
    assert db.count("FROM web") == 307


def check_the_drill_in_the_guide(db):
    events = send(db, "drill", 123)
    guide = (Path(__file__).resolve().parents[2] / "docs/guide/backup.md").read_text()
    section = guide.split("## Run a restore drill")[1].split("\n## ")[0]
    script = "".join(re.findall(r"```sh\n(.*?)```", section, re.S))
    script = script.replace(":3200", f":{free_ports(1)[0]}").replace("http://localhost:3100", url(db.nodes[0]))
    Path(db.directory, "lynxdb").symlink_to(db.binary)
    with subprocess.Popen(["bash", "-ec", script], cwd=db.directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          env={**environment(db), "PATH": f"{db.directory}:{os.environ['PATH']}"}, text=True,
                          start_new_session=True) as shell:
        try:
            out, _ = shell.communicate(timeout=240)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
    assert shell.returncode == 0 and '"index":"drill","events":123' in out and '"drill","count":123' in out, out
    answers(db, "drill", events)
    cli(db, "verify")


def check_verify_repairs_or_drops(db):
    store = f"{db.directory}/objects" if db.is_cluster else f"{db.nodes[0].directory}/data/objects"
    gone, flipped = send(db, "gone", 20, hosts=1), send(db, "flipped", 30, hosts=1)
    cli(db, "backup", "create", "spare")
    send(db, "unsaved", 40, hosts=1)
    db.post("/api/v1/cluster/flush", None)
    segments(store, "gone")[0].unlink()
    flip_byte(segments(store, "flipped")[0])
    os.truncate(segments(store, "unsaved")[0], 100)

    checks = {row["check"]: row["status"] for row in cli(db, "doctor", code=1)[0]}
    assert checks["segments"] == "failed" and "ok" not in (checks["server"], checks["cluster"]), checks
    for node in db.nodes:
        await_true("a degraded node", lambda: status(node)["health"] == "degraded")
    assert "lynxdb verify" in cli(db, "query", "FROM gone", code=1)[1]
    found = {row["index"]: row for row in cli(db, "verify", code=1)[0]}
    assert {index: row["problem"] for index, row in found.items()} == {
        "gone": "missing", "flipped": "wrong checksum", "unsaved": "wrong size"}
    assert [found["gone"][end][:19] for end in ("from", "to")] == [gone[i]["timestamp"][:19] for i in (0, -1)]

    def actions(*flags, code=1):
        return {row["index"]: row["action"] for row in cli(db, "verify", *flags, code=code)[0]}

    assert actions("--accept-loss", "--index", "gone") == {"gone": "would drop"}
    assert actions("--repair", "spare", "--accept-loss", "--yes", "--dry-run") == {
        "gone": "would repair", "flipped": "would repair", "unsaved": "would drop"}
    assert actions("--repair", "spare") == {"gone": "repaired", "flipped": "repaired", "unsaved": "no intact copy"}
    answers(db, "gone", gone)
    answers(db, "flipped", flipped)
    assert "lynxdb verify" in cli(db, "backup", "create", "spare", code=1)[1]
    assert actions("--accept-loss", "--yes", code=0) == {"unsaved": "dropped"}
    await_true("the audit", lambda: db.count('FROM _audit | search action=backup "40 events of index unsaved"') == 1)
    cli(db, "verify")
    for node in db.nodes:
        await_true("a healthy node", lambda: status(node)["health"] == "healthy")


def check_mistakes_are_refused(db):
    assert "no backups found" in cli(db, "restore", "./nowhere", code=1)[1]
    assert not Path(db.directory, "nowhere").exists()
    assert "other data" in cli(db, "backup", "create", f"{db.nodes[0].directory}/data", code=1)[1]
    cli(db, "backup", "create", "kept", "--keep", 0, code=2)
    cli(db, "backup", "list", "gs://bucket", code=2)
    assert db.request("GET", "/api/v1/snapshots/none/object?key=segments/a&size=1")[0] == 409


run([check_backups_are_incremental_and_pruned, check_a_killed_backup_resumes,
     check_restore_between_a_server_and_a_cluster, check_the_drill_in_the_guide, check_verify_repairs_or_drops,
     check_mistakes_are_refused], keys=True)
