"""Kills, merges, restores and rebuilds never bring a deleted event back or lose another.
Run: faults_test.py LYNXDB [TEST...]"""

import base64
import json
import re
import struct
import subprocess
import time
import urllib.request
from pathlib import Path

from delete_support import (PHASES, Deployment, assert_queries, assert_rows, await_blocker, await_progress,
                            await_receipt, await_true, call, cluster_with_etcd, delete, flush, leftovers, lynxdb,
                            make_events, metric, progress, secret_of, send, without_secret)
from backup_support import Writers, config_of, finish_cli, held_backup, unstarted
from cluster import OUTAGE, check_exact, run_tests

LONG_RETENTION = {"retention": "30d"}


def kill_in_each_phase(db):
    with Writers(db, threads=1, batch=5, pause=0, retry=OUTAGE) as writers:
        for round_number, phase in enumerate(PHASES[:-1]):
            index = f"web{round_number}"
            events = send(db, index, make_events(index, 400, days=10))
            flush(db)
            victims = [db.metadata_leader()] if db.is_cluster and phase in ("hidden", "rewriting") else db.nodes
            entry = delete(db, index, now=phase != "hidden")
            seen = await_progress(db, entry, phase, lambda now: PHASES.index(now["status"]) >= PHASES.index(phase)
                                  and (phase != "rewriting" or now["erased_events"] > 0))
            for node in victims:
                node.kill()
            for node in db.running():
                assert_rows(node, index, without_secret(events), retry=OUTAGE)
            for node in victims:
                node.start()
            for node in db.nodes:
                assert_rows(node, index, without_secret(events), retry=OUTAGE)
            if db.is_cluster:
                db.await_whole()
            call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
            receipt = await_receipt(db, entry)
            assert receipt["erased_events"] == len(events) - len(without_secret(events)), receipt
            assert leftovers(db, secret_of(index)) == []
            assert_queries(db.nodes[-1], index, without_secret(events))
            print(f"killed {len(victims)} while {seen['status']}", flush=True)
    if db.is_cluster:
        check_exact(writers, db.nodes)
    else:
        assert sorted(row["id"] for row in db.query("FROM main | table id")) == sorted(writers.acknowledged)


def kills_on_one_server(binary):
    with Deployment(binary, 1, LONG_RETENTION) as db:
        kill_in_each_phase(db)


def kills_with_raft(binary):
    with Deployment(binary, 3, {**LONG_RETENTION, "cluster.partition_count": 12}) as db:
        kill_in_each_phase(db)


def values_in(etcd):
    request = urllib.request.Request(etcd.url + "/v3/kv/range", b'{"key": "AA==", "range_end": "AA=="}')
    with urllib.request.urlopen(request, timeout=30) as answer:
        return b"".join(base64.b64decode(pair.get("value", "")) for pair in json.load(answer)["kvs"])


def kills_with_etcd(binary):
    with cluster_with_etcd(binary, LONG_RETENTION) as db:
        kill_in_each_phase(db)


def etcd_forgets(binary):
    with cluster_with_etcd(binary, LONG_RETENTION) as db:
        send(db, "last", make_events("last", 100))
        entry = delete(db, "last")
        assert secret_of("last").encode() in values_in(db.etcd)
        call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
        await_receipt(db, entry)
        assert secret_of("last").encode() not in values_in(db.etcd)
        db.restart()
        assert_rows(db.nodes[0], "last", without_secret(make_events("last", 100)))


def refused_deletions(binary):
    """Objects that cannot be deleted degrade the server until they are gone."""
    with Deployment(binary, 1, {"storage.compaction_interval": "200ms"}) as db:
        node = db.nodes[0]
        send(db, "web", make_events("web", 10, days=1))
        flush(db)
        lynxdb(db, "indexes", "drop", "web", "--yes")
        segment, = Path(db.directory).glob("**/objects/segments/*/web/*/*.lsg")
        # Permissions do not stop root, but a symbolic link to itself does.
        folder, aside = segment.parent, Path(db.directory, "aside")
        folder.rename(aside)
        folder.symlink_to(folder)
        lynxdb(db, "indexes", "skip-grace", "web", "--yes")

        def causes():
            return [one["cause"] for one in json.loads(lynxdb(db, "status", "--format", "json").stdout)["problems"]]

        await_true("the problem", lambda: causes() == ["deletion_fails"], 30)
        code, answer = node.request("GET", "/health")
        assert (code, json.loads(answer)["status"]) == (200, "degraded"), answer
        # In one step: a retry that found no folder would take the segment for deleted.
        link = Path(db.directory, "link")
        link.symlink_to(aside)
        link.replace(folder)
        await_true("the recovery", lambda: not causes() and not segment.exists(), 30)


def merges_race(binary):
    """Merges mix deleted events with later ones that match, before and during the erasure."""
    settings = {"storage.compaction_interval": "100ms", "storage.l0_threshold": 2, "storage.l1_threshold": 2,
                "storage.row_group_size": 1024}
    for count in (1, 3):
        with Deployment(binary, count, settings) as db:
            visible = send(db, "web", make_events("web", 4000))
            for first in (10_000, 20_000):
                entry = delete(db, "web")
                erased, visible = len(visible) - len(without_secret(visible)), without_secret(visible)
                for step in range(5):
                    visible += send(db, "web", make_events("web", 100, first + 100 * step))
                    flush(db)
                    if step == 2:
                        call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
                    assert_rows(db.nodes[step % count], "web", visible)
                assert await_receipt(db, entry)["erased_events"] == erased
                assert_queries(db.nodes[0], "web", visible)
            assert any("segments of web into" in node.log_text() for node in db.nodes)
            await_receipt(db, delete(db, "web", now=True))
            assert leftovers(db, secret_of("web")) == []


def an_hour_passes(binary):
    with unstarted(binary, 1) as db:
        db.settings["storage.deletion_grace"] = "0"  # Clock jumps are accepted at once.
        library, shift = Path(db.directory, "clock_shift.so"), Path(db.directory, "shift")
        subprocess.run(["gcc", "-shared", "-fPIC", "-o", library,
                        Path(__file__).resolve().parent.parent / "cluster/clock_shift.c"], check=True)
        shift.write_bytes(struct.pack("l", 0))
        db.nodes[0].launcher = ["env", f"LD_PRELOAD={library}", f"CLOCK_SHIFT={shift}"]
        db.start()
        events = send(db, "web", make_events("web", 300))
        newest = max(event["_time"] for event in events)
        age = int(time.time()) - newest
        entry = delete(db, "web", f"earliest=-{age + 1800}s")
        events = [event for event in events if event["_time"] < newest - 1800]
        for seconds in (3300, 3601):
            assert progress(db, entry)["status"] == "hidden"
            with open(shift, "r+b") as file:
                file.write(struct.pack("l", seconds))
            assert_rows(db.nodes[0], "web", events)
        assert await_receipt(db, entry)["erased_events"] == 300 - len(events) > 0
        assert_rows(db.nodes[0], "web", events)


def backup_and_restore(binary):
    with Deployment(binary, 1) as db:
        events = send(db, "web", make_events("web", 300))
        entry = delete(db, "web")
        backups = Path(db.directory, "backups")
        with held_backup(db, backups) as (process, release):
            began = time.time()
            call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
            await_blocker(db, entry, "a backup")
            assert 0 < metric(db.nodes[0], "deletes_erasing_seconds") <= time.time() - began + 0.001
            release()
            finish_cli(process)
        await_receipt(db, entry)
        assert leftovers(db, secret_of("web")) == []

        with unstarted(binary, 3) as new:
            lynxdb(new, "restore", backups, "--config", config_of(new))
            new.start()
            later = send(new, "web", without_secret(make_events("web", 50, first=300)))
            assert_queries(new.nodes[0], "web", without_secret(events) + later)
            call(new.nodes[0], "POST", f"deletes/{entry['id']}/erase")
            await_blocker(new, entry, "restore --finish")
            lynxdb(new, "restore", "--finish")
            await_receipt(new, entry)
            assert leftovers(new, secret_of("web")) == []
            assert_queries(new.nodes[0], "web", without_secret(events) + later)


def rebuild(binary):
    with Deployment(binary, 3) as db:
        events = send(db, "web", make_events("web", 300))
        entry = delete(db, "web")
        await_true("the mirrored delete", lambda: any(
            re.search("/manifests/", name) for name in leftovers(db, secret_of("web"))))
        for node in db.nodes:
            node.kill()
            node.wipe()
        lynxdb(db, "cluster", "rebuild", "--force", "--config", config_of(db))
        db.start()
        assert_queries(db.nodes[0], "web", without_secret(events))
        call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
        await_blocker(db, entry, "storage.deletion_grace")
        db.reload({"storage.deletion_grace": "1s"})
        await_receipt(db, entry)
        assert leftovers(db, secret_of("web")) == []
        assert_queries(db.nodes[0], "web", without_secret(events))


run_tests({test.__name__: test for test in (kills_on_one_server, kills_with_raft, kills_with_etcd, etcd_forgets,
                                            refused_deletions, merges_race, an_hour_passes, backup_and_restore,
                                            rebuild)})
