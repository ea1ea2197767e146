"""Rolled-back disks, clones and restored buckets never cost events that the object store still has."""

import os
import re
import shutil
import signal
import subprocess
from contextlib import ExitStack, closing
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from backup_support import cli, config_of, send, status, unstarted
from proxy import Proxy
from testbed import OUTAGE, Etcd, await_true, free_ports, require, server_environment

SETTINGS = {"storage.flush_idle_timeout": "1h", "storage.compaction_interval": "1s"}


@pytest.fixture(params=["single", "raft", "etcd"])
def site(request, binary, enter):
    """An unstarted deployment whose object store is outside its data directories."""
    db = enter(unstarted(binary, 1 if request.param == "single" else 3, SETTINGS))
    db.bucket = Path(db.directory, "objects")
    db.settings["storage.object_store"] = f"file://{db.bucket}"
    if db.is_cluster:
        db.settings["cluster.partition_count"] = 6
    if request.param == "etcd":
        require("etcd")
        db.etcd = Etcd(f"{db.directory}/etcd", *free_ports(2))
        db.etcd.start()
        db.settings.update({"cluster.metadata": "etcd", "cluster.etcd.endpoints": [db.etcd.url]})
    return db


def disks(db):
    return [f"{node.directory}/data" for node in db.nodes] + ([db.etcd.data] if db.etcd else [])


def paused(db):
    stack = ExitStack()
    for process in [node.process for node in db.nodes] + ([db.etcd.process] if db.etcd else []):
        process.send_signal(signal.SIGSTOP)
        stack.callback(process.send_signal, signal.SIGCONT)
        os.waitid(os.P_PID, process.pid, os.WSTOPPED)
    return stack


def take_snapshot(db, paths):
    with paused(db):
        for path in paths:
            shutil.copytree(path, f"{path}.snapshot")


def put_back(paths):
    for path in paths:
        shutil.rmtree(path)
        shutil.copytree(f"{path}.snapshot", path)


def kill(db):
    for node in db.running():
        node.kill()


def roll_back(db):
    kill(db)
    if db.etcd:
        db.etcd.kill()
    put_back(disks(db))
    if db.etcd:
        db.etcd.start()


def flush(db, index, count):
    send(db, index, count)
    cli(db, "cluster", "flush")


def check_events(db, **counts):
    for node in db.nodes:
        for index, count in counts.items():
            assert sorted(row["n"] for row in node.query(f"FROM {index}", retry=OUTAGE)) == list(range(count)), index


def problems(node):
    return {problem["cause"]: problem for problem in status(node)["problems"]}


def await_problem(db, cause, present=True):
    await_true(f"{cause}: {present}", lambda: all((cause in problems(node)) == present for node in db.nodes))
    return problems(db.nodes[0]).get(cause)


def manifests(db):
    return {path: path.read_bytes() for path in db.bucket.glob("manifests/**/*") if path.is_file()}


def offline(db, *words, code=0):
    return cli(db, "cluster", *words, "--config", config_of(db), code=code)


def token_in(text):
    return re.search(r"cluster claim (\w+)", text)[1]


def start_and_be_refused(db):
    """Returns the log of a node that refused to start. The last one may be left without a quorum."""
    for node in db.nodes:
        node.start()
    await_true("refusals", lambda: sum(node.process.poll() is None for node in db.nodes) <= len(db.nodes) // 2)
    refused = next(node for node in db.nodes if node.process.poll() is not None)
    kill(db)
    assert "was rolled back" in refused.log_text()
    return refused.log_text()


def lose_later_history(db):
    db.start()
    flush(db, "early", 100)
    send(db, "unflushed", 50)
    take_snapshot(db, disks(db))
    flush(db, "late", 300)
    roll_back(db)


def clone_of(db, enter):
    clone = enter(unstarted(db.binary, 1, db.settings))
    with paused(db):
        shutil.copytree(disks(db)[0], disks(clone)[0])
    return clone


def test_rolled_back_disks_stay_stopped_until_they_adopt_the_bucket(site):
    lose_later_history(site)
    before = manifests(site)
    for _ in range(2):
        assert "cluster recover" in start_and_be_refused(site)
    assert manifests(site) == before
    offline(site, "recover", "--yes", "--force")
    site.start()
    flush(site, "new", 20)
    site.restart()
    check_events(site, early=100, unflushed=50, late=300, new=20)
    assert offline(site, "rebuild", "--dry-run")[0][0]["events"] == 470


def test_events_that_were_never_flushed_survive_the_adoption(site):
    site.start()
    flush(site, "early", 100)
    send(site, "unflushed", 50)
    take_snapshot(site, disks(site))
    site.post("/api/v1/queries", {"name": "made later", "q": "error"})
    await_true("a manifest", lambda: any(b"made later" in content for content in manifests(site).values()))
    roll_back(site)
    offline(site, "recover", "--yes")
    site.start()
    check_events(site, early=100, unflushed=50)
    assert b"made later" in site.request("GET", "/api/v1/queries")[1]


def test_a_deliberate_rollback_can_claim_the_bucket(site):
    lose_later_history(site)
    offline(site, "claim", token_in(start_and_be_refused(site)), "--yes")
    site.start()
    flush(site, "new", 20)
    check_events(site, early=100, unflushed=50, new=20)
    assert offline(site, "rebuild", "--dry-run")[0][0]["events"] == 170


def test_a_rollback_during_an_outage_is_found_afterwards(s3, site, enter):
    service = urlsplit(s3.endpoint)
    proxy = enter(closing(Proxy(service.hostname, service.port)))
    site.settings.update(s3.settings(prefix=Path(site.directory).name))
    site.settings["storage.s3_endpoint"] = f"http://127.0.0.1:{proxy.port}"
    site.environment.update(s3.credentials)
    lose_later_history(site)
    proxy.hang_up()
    site.start()
    send(site, "meanwhile", 30)
    proxy.go_on()
    await_problem(site, "history_conflict")
    kill(site)
    site.start()
    check_events(site, meanwhile=30)
    kill(site)
    assert "export" in offline(site, "recover", "--yes", code=1)[1]
    offline(site, "recover", "--yes", "--force", "--accept-loss")
    site.start()
    flush(site, "new", 20)
    check_events(site, early=100, unflushed=50, late=300, new=20)


@pytest.mark.parametrize("site", ["single"], indirect=True)
def test_a_running_clone_erases_nothing_and_one_command_ends_the_conflict(site, enter):
    site.start()
    flush(site, "web", 100)
    clone = clone_of(site, enter)
    clone.start()
    cli(clone, "delete", "n<60", "--index", "web", "--yes", "--now", "--format", "ndjson")
    for db in (site, clone):
        await_problem(db, "history_conflict")
    await_true("a blocked erasure", lambda: "is waiting: another copy" in clone.nodes[0].log_text())
    send(site, "meanwhile", 30)
    token = token_in(str(problems(site.nodes[0])["history_conflict"]))
    assert token_in(cli(site, "cluster", "flush", code=1)[1]) == token
    assert "--yes" in offline(site, "claim", token, code=1)[1]
    assert "knows no copy" in offline(site, "claim", "mistyped", "--yes", code=1)[1]
    offline(site, "claim", token, "--yes")
    await_problem(site, "history_conflict", present=False)
    flush(site, "new", 20)
    cli(site, "verify")
    check_events(site, web=100, meanwhile=30, new=20)
    assert "history_conflict" in problems(clone.nodes[0])


@pytest.mark.parametrize("site", ["single"], indirect=True)
def test_a_stale_clone_neither_starts_nor_recovers(site, enter):
    site.start()
    flush(site, "early", 100)
    clone = clone_of(site, enter)
    flush(site, "late", 300)
    start_and_be_refused(clone)
    assert "is using the object store" in offline(clone, "recover", "--yes", code=1)[1]
    flush(site, "new", 20)


@pytest.mark.parametrize("site", ["raft"], indirect=True)
def test_a_clone_of_an_idle_cluster_is_not_recovered(site, enter):
    # In a network of its own, the clone finds the other nodes' ports closed.
    isolated = ["unshare", "-rn", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    if subprocess.call([*isolated, "true"]) != 0:
        pytest.skip("this machine makes no network namespaces")
    site.start()
    flush(site, "web", 100)
    node = site.nodes[0]
    with paused(site):
        shutil.copytree(disks(site)[0], f"{node.directory}/clone")
    done = subprocess.run([*isolated, site.binary, "cluster", "recover", "--yes", "--config", config_of(site)],
                          env={**server_environment(), "LYNXDB_DATA_DIR": f"{node.directory}/clone"},
                          capture_output=True, text=True, timeout=120, stdin=subprocess.DEVNULL)
    assert done.returncode == 1 and "is using the object store" in done.stderr, done
    site.restart()
    check_events(site, web=100)


@pytest.mark.parametrize("site", ["single"], indirect=True)
def test_a_stopped_original_is_told_to_claim_and_what_a_recovery_would_lose(site, enter):
    site.start()
    flush(site, "web", 100)
    clone = clone_of(site, enter)
    with paused(site):  # Otherwise the original may object before the clone has written a manifest.
        clone.start()
        cli(clone, "cluster", "flush")
    await_true("a divergence", lambda: "that this cluster lacks" in str(problems(site.nodes[0])))
    kill(clone)
    send(site, "late", 500)
    cli(site, "cluster", "flush", code=1)
    kill(site)
    (preview,), errors = offline(site, "recover", "--dry-run", code=1)
    assert preview["lost_events"] == 500 and "cluster claim" in errors


def test_a_restored_bucket_gives_the_inputs_of_a_merge_back(site):
    site.settings["storage.compaction_interval"] = "1h"
    site.start()
    kept = []
    for count in (100, 101, 102):
        kept += send(site, "web", count, hosts=1)
        cli(site, "cluster", "flush")
    take_snapshot(site, [site.bucket])
    send(site, "web", 30, hosts=1)
    cli(site, "cluster", "flush")
    site.restart(SETTINGS)
    await_true("a published merge", lambda: any(b"/l1-" in content for content in manifests(site).values()))
    if not site.is_cluster:  # It deletes the inputs at once, and a deletion under way would hit the restored ones.
        await_true("the deletion of the inputs", lambda: not list(site.bucket.glob("segments/**/l0-*")))
    with paused(site):
        put_back([site.bucket])
    await_problem(site, "damaged_segments")
    (row,), _ = cli(site, "verify", code=1)
    assert (row["events"], row["recoverable_events"]) == (333, 303)
    assert cli(site, "verify", "--accept-loss", "--yes")[0][0]["recovered_events"] == 303
    assert sorted(row["n"] for row in site.query("FROM web")) == sorted(event["n"] for event in kept)
    cli(site, "cluster", "flush")
    assert offline(site, "rebuild", "--dry-run")[0][0]["events"] == 303
