"""Shorter retention, size limits and dropped indexes can be previewed and undone, and are logged and audited."""

import calendar
import json
import random
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import await_true, run  # noqa: E402

DAY = 86400


def lynxdb(db, *words, ok=True):
    environment = {**db.environment, "HOME": db.directory, "LYNXDB_SERVER": "http://%s:%d" % db.address(),
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    done = subprocess.run([db.binary, *words], env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, timeout=120)
    assert ok is None or (done.returncode == 0) == ok, (words, done)
    return done


def indexes(db, *words):
    return json.loads(lynxdb(db, "indexes", *words, "--format", "ndjson").stdout)


def events_of(rows):
    return {row["index"]: row["events"] for row in rows}


def send(db, index, ages, padding=0, node=None):
    """One event for each age in days. Returns how many were accepted."""
    noise = random.Random(1)
    body = "\n".join(json.dumps({"_time": int(time.time() - age * DAY), "host": f"host-{age}", "age": age,
                                 "text": noise.randbytes(padding).hex()}) for age in ages)
    status, answer = (node or db).request("POST", f"/api/v1/ingest?index={index}", body,
                                          {"Content-Type": "application/x-ndjson"})
    assert status in (200, 207), answer
    return json.loads(answer)["data"]["accepted"]


def flush(db):
    lynxdb(db, "cluster", "flush")


def get(node, path):
    return json.loads(node.request("GET", "/api/v1/" + path)[1])["data"]


def await_status(db, what, condition):
    for node in db.running():
        await_true(f"{what} on {node.name}", lambda: condition(get(node, "status")["retention"]))


def has_ages(db, index, ages):
    return all(sorted(row["age"] for row in node.query(f"FROM {index} | table age")) == sorted(ages)
               for node in db.running())


def listed(db):
    return {row["name"]: row for row in get(db, "indexes")["indexes"]}


def logs(db):
    return "".join(node.log_text() for node in db.nodes)


def await_deleted(db, index, reason, events):
    line = rf"deleted (\d+) events? of the index {index} \({reason}\)"
    await_true("a log line", lambda: sum(map(int, re.findall(line, logs(db)))) == events)
    audit = f'FROM _audit | where action="delete" AND target="{index}" AND reason="{reason}"'
    await_true("an audit record", lambda: sum(int(row["events"]) for row in db.query(audit)) == events)


def await_expiry_round(db):
    """Deletes another index, which shows that expiry has had its chance."""
    index = f"canary-{time.monotonic_ns()}"
    send(db, index, [1])
    flush(db)
    indexes(db, "set", index, "--retention", "1h", "--now", "--yes")
    await_true("expiry", lambda: f"of the index {index} (retention)" in logs(db))
    indexes(db, "set", index, "--retention", "0")


def check_a_typo_at_a_restart(db):
    assert send(db, "typo", [2, 100]) == 2
    db.restart({"retention": "6m"})
    await_expiry_round(db)
    assert has_ages(db, "typo", [2, 100])
    assert all("6m means 6 minutes" in node.log_text() for node in db.nodes)
    config = db.nodes[0].directory + "/config.yaml"
    assert "6mon" in lynxdb(db, "config", "validate", "--config", config).stderr
    doctor = lynxdb(db, "doctor", "--config", config, ok=None).stdout
    assert "6mon" in doctor and "take effect at" in doctor, doctor
    db.reload({"retention": "6mon"})
    assert indexes(db, "skip-grace")["deletions"] == []
    await_status(db, "six months", lambda status: status["enforced"].startswith("186d"))


def check_shorter_retention_waits_across_a_crash(db):
    assert send(db, "app", [2, 20, 100, 200]) == 3
    db.reload({"retention": "3m"})
    assert all("3m means 3 minutes" in node.log_text() for node in db.nodes)
    await_status(db, "a forecast", lambda status: events_of(status.get("pending", [])).get("app") == 3)
    until = get(db, "status")["retention"]["grace_until"]
    assert abs(calendar.timegm(time.strptime(until, "%Y-%m-%dT%H:%M:%SZ")) - time.time() - DAY) < 600
    assert until in lynxdb(db, "indexes", "pending").stdout
    for node in db.nodes:
        node.kill()
    db.start()
    await_status(db, "the same deadline", lambda status: status.get("grace_until") == until)
    assert send(db, "app", [50, 200]) == 1
    await_expiry_round(db)
    assert has_ages(db, "app", [2, 20, 50, 100])
    db.reload({"retention": "1y"})
    await_status(db, "no grace period", lambda status: "grace_until" not in status)

    db.reload({"indexes.ap*.retention": "30d"})
    assert "app: 2 events" in lynxdb(db, "indexes", "skip-grace", ok=False).stderr
    assert has_ages(db, "app", [2, 20, 50, 100])
    indexes(db, "skip-grace", "--yes")
    await_deleted(db, "app", "retention", 2)
    await_status(db, "the new limit", lambda status: "of ap* 30d" in status["enforced"])
    assert has_ages(db, "app", [2, 20]) and send(db, "app", [50]) == 0


def check_patterns_and_definitions(db):
    for index in ("web-a", "web-b", "webmail"):
        send(db, index, [2, 20, 40])
    flush(db)
    preview = indexes(db, "set", "web-*", "--retention", "10d", "--dry-run")
    assert events_of(preview["deletions"]) == {"web-a": 2, "web-b": 2}
    assert listed(db)["web-a"]["retention"] == "365d"
    first, again = (indexes(db, "set", "web-b", "--retention", "1mon", "--yes") for _ in range(2))
    assert "take effect at" not in str(first["warnings"]) and "take effect at" in str(again["warnings"])
    status, answer = db.request("PUT", "/api/v1/definitions/index/web-*", "index: web-*\nretention: 10d\n")
    assert status == 200 and b"2 events of the index web-a" in answer, answer
    assert events_of(indexes(db, "skip-grace", "web-a", "--yes")["deletions"]) == {"web-a": 2}
    await_deleted(db, "web-a", "retention", 2)
    assert events_of(indexes(db, "unset", "web-b", "--yes")["deletions"]) == {"web-b": 1}
    assert has_ages(db, "web-a", [2]) and has_ages(db, "web-b", [2, 20, 40]) and has_ages(db, "webmail", [2, 20, 40])
    indexes(db, "unset", "web-*")
    await_status(db, "no grace period", lambda status: "grace_until" not in status)


def check_previews_count_unflushed_events(db):
    send(db, "fresh", [20, 21])
    flush(db)
    send(db, "fresh", [30, 31, 32])

    def previews_agree():
        answer = db.request("PUT", "/api/v1/definitions/index/fresh?dry_run=true", "index: fresh\nretention: 7d\n")[1]
        preview = indexes(db, "set", "fresh", "--retention", "7d", "--dry-run")
        note = "5 events of the index fresh will then be deleted (retention)"
        return events_of(preview["deletions"]) == {"fresh": 5} and note in json.loads(answer)["data"]["notes"]

    await_true("five events in both previews", previews_agree)


def check_bad_requests(db):
    for words, message in [(["set", "web", "--retention", "6"], "invalid retention period '6'"),
                           (["set", "*-web", "--max-size", "1gb"], "at its end"),
                           (["set", "_*", "--retention", "1s"], "audit log"),
                           (["drop", "_audit"], "audit log"), (["drop", "_*"], "no index matches"),
                           (["skip-grace", ""], "needs one index"), (["undrop", "webmail"], "no drop")]:
        assert message in lynxdb(db, "indexes", *words, "--yes", ok=False).stderr, words
    assert "6 minutes" in indexes(db, "set", "web", "--retention", "6m", "--dry-run")["warnings"][0]
    assert db.request("DELETE", "/api/v1/indexes/webmail?dryrun=true")[0] == 400
    reader = {"Authorization": "Bearer " + db.create_key(name="reader", scope="query")}
    assert db.request("DELETE", "/api/v1/indexes/webmail", None, reader)[0] == 403


def check_drop_and_undo(db):
    send(db, "junk", [3, 4, 5])
    flush(db)
    send(db, "junk", [3, 4, 5])
    event = db.query("FROM junk | head 1")[0]["_id"]
    await_true("a preview", lambda: "junk: 6 events" in lynxdb(db, "indexes", "drop", "junk", ok=False).stderr)
    assert events_of(indexes(db, "drop", "ju*", "--yes")["deletions"]) == {"junk": 6}
    assert has_ages(db, "junk", []) and db.count("FROM junk") == 0 and "junk" not in listed(db)
    assert db.request("GET", f"/api/v1/events/{event}")[0] == 404
    merges = logs(db).count("segments of junk into one")
    for _ in range(3):
        send(db, "junk", [3])
        flush(db)
    await_true("a merge of the later events", lambda: logs(db).count("segments of junk into one") > merges)
    assert has_ages(db, "junk", [3, 3, 3])
    send(db, "junk", [4])
    flush(db)
    assert all("appear twice" in str(indexes(db, "undrop", "junk", "--dry-run")) for _ in db.nodes)
    lynxdb(db, "indexes", "undrop", "junk", ok=False)
    assert events_of(indexes(db, "undrop", "junk", "--yes")["restored"]) == {"junk": 6}
    assert has_ages(db, "junk", [3, 3, 3, 4] + 2 * [3, 4, 5])

    db.reload({"storage.deletion_grace": "1s"})
    indexes(db, "drop", "junk", "--yes")
    send(db, "junk", [7])
    await_deleted(db, "junk", "drop", 10)
    lynxdb(db, "indexes", "undrop", "junk", ok=False)
    assert has_ages(db, "junk", [7])
    db.reload({"storage.deletion_grace": "24h"})


def check_size_limits(db):
    for age in (330, 320, 310, 300):  # One segment each. Leaders flush in any order, so each waits for the last.
        send(db, "big", [age], padding=50_000)
        flush(db)
    assert has_ages(db, "big", [300, 310, 320, 330])
    segment = listed(db)["big"]["storage_bytes"] // 4
    assert events_of(indexes(db, "set", "big", "--max-size", str(segment * 7 // 2), "--yes")["deletions"]) == {"big": 1}
    await_expiry_round(db)
    assert has_ages(db, "big", [300, 310, 320, 330])
    indexes(db, "skip-grace", "--yes")
    await_deleted(db, "big", "max_size", 1)
    assert has_ages(db, "big", [300, 310, 320])

    # What arrived last stays, although its timestamp is the oldest of all.
    send(db, "late", [340], padding=50_000)
    flush(db)
    db.reload({"storage.max_size": segment * 7 // 2})
    await_status(db, "a forecast", lambda status: events_of(status.get("pending", [])).get("big") == 1)
    indexes(db, "skip-grace", "--yes")
    await_deleted(db, "big", "storage.max_size", 1)
    assert has_ages(db, "big", [300, 310]) and has_ages(db, "late", [340])
    db.reload({"storage.max_size": 0})


def check_nodes_that_disagree(db):
    if not db.is_cluster:
        return
    send(db, "shared", [2, 20])
    # Only a follower keeps the long period, and no grace period helps.
    keeper = db.metadata_follower(0)
    db.settings.update({"retention": "1h", "storage.deletion_grace": "0"})
    for node in db.nodes:
        if node is not keeper:
            node.write_config()
            node.signal(signal.SIGHUP)
    others = ", ".join(node.name for node in db.nodes if node is not keeper)
    await_status(db, "a report", lambda status: f"{others}: 1h" in str(status.get("warnings")))
    for node in db.nodes:
        assert node.status()["status"] == "degraded" and b"disagree on retention" in node.request("GET", "/health")[1]
        assert send(db, "shared", [30], node=node) == 1
    await_expiry_round(db)
    assert has_ages(db, "shared", [2, 20, 30, 30, 30])
    db.reload({"retention": "1y", "storage.deletion_grace": "24h"})
    db.await_whole()


def check_another_configuration_at_the_start(db):
    """A cluster is also rebuilt from its object store."""
    send(db, "kept", [2, 20])
    send(db, "hidden", [2])
    indexes(db, "drop", "hidden", "--yes")
    flush(db)
    for node in db.nodes:
        node.signal(signal.SIGTERM)
    for node in db.nodes:
        assert node.process.wait(120) == 0
        node.process = None
    if db.is_cluster:
        for node in db.nodes:
            node.wipe()
        lynxdb(db, "cluster", "rebuild", "--with-keys", "--force", "--config", db.nodes[0].directory + "/config.yaml")
    db.environment["LYNXDB_RETENTION"] = "1h"
    db.start()
    await_status(db, "a forecast", lambda status: events_of(status.get("pending", [])).get("kept") == 2)
    await_expiry_round(db)
    assert has_ages(db, "kept", [2, 20]) and has_ages(db, "hidden", [])
    indexes(db, "undrop", "hidden")
    assert has_ages(db, "hidden", [2])


# The checks build on each other.
run([check_a_typo_at_a_restart, check_shorter_retention_waits_across_a_crash, check_patterns_and_definitions,
     check_previews_count_unflushed_events, check_bad_requests, check_drop_and_undo, check_size_limits,
     check_nodes_that_disagree, check_another_configuration_at_the_start],
    settings={"retention": "6mon", "storage.compaction_interval": "200ms"}, keys=True)
