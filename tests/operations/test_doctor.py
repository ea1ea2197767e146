"""After each kind of loss, the command that `lynxdb doctor` prints brings back what it promises."""

import ctypes
import json
import os
import re
import resource
import shlex
import shutil
import signal
import subprocess
import tarfile
from pathlib import Path

import pytest

from backup_support import answers, cli, config_of, environment, send, status, unstarted, url
from testbed import OUTAGE, Deployment, await_true


def run(db, *words):
    """Only the configuration names the server."""
    env = {name: value for name, value in environment(db).items() if name != "LYNXDB_SERVER"}
    return subprocess.run([db.binary, *map(str, words)], env=env, cwd=db.directory, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=120, check=False)


def doctor(db, *flags):
    done = run(db, "doctor", "--config", config_of(db), *flags)
    assert done.returncode in (0, 1), done
    return {row["check"]: row["detail"] for row in map(json.loads, done.stdout.splitlines())}


def proposal(db, *flags):
    return doctor(db, *flags).get("repair_command", "").split(" --config")[0].removeprefix("lynxdb ")


def repair(db, expected, *flags):
    """Runs the command that doctor prints, and returns the report."""
    report = doctor(db, *flags)
    assert report.get("repair_command", "").startswith(f"lynxdb {expected} --config"), report
    words = shlex.split(report["repair_command"])[1:]
    if words[0] == "server":
        assert words[-2:] == ["--config", str(config_of(db))]
        db.nodes[0].start(*words[1:-2])
    else:
        done = run(db, *words)
        assert done.returncode == 0, done
    return report


def data_of(node):
    return Path(node.directory, "data")


def flushed(db, index, count):
    events = send(db, index, count, hosts=1)
    cli(db, "cluster", "flush")
    return events


def stop(db):
    for node in db.nodes:
        node.signal(signal.SIGTERM)
    for node in db.nodes:
        assert node.process.wait(60) == 0
        node.process = None


def await_refusal(node):
    assert node.process.wait(90) == 1
    node.process = None


def segments(db):
    return set(Path(db.directory).glob("**/objects/segments/**/*.lsg"))


def cluster_id(db):
    return cli(db, "cluster", "status")[0][0]["cluster_id"]


@pytest.fixture
def with_store(binary, enter):
    def start(count, directory=None):
        db = enter(unstarted(binary, count))
        db.settings["storage.object_store"] = f"file://{directory or db.directory}/objects"
        db.start()
        return db
    return start


def test_segments_are_repaired_from_a_backup_or_given_up(server):
    events = flushed(server, "web", 20)
    cli(server, "backup", "create", "my backups")
    assert proposal(server) == ""
    segments(server).pop().unlink()
    assert repair(server, "verify --repair 'my backups'", "--backup", "my backups")["repair_loses"] == "nothing"
    kept = segments(server)
    flushed(server, "web", 7)
    (lost,) = segments(server) - kept
    lost.unlink()
    report = repair(server, "verify --accept-loss --yes")
    assert report["repair_loses"].startswith("1 segment with 7 events")
    assert "queries that need it fail" in report["server"]
    answers(server, "web", events)
    assert proposal(server) == ""


def test_a_damaged_log_is_cut(server):
    (node,) = server.nodes
    events = send(server, "web", 20)
    (log,) = data_of(node).glob("wal/wal-*")
    position = log.stat().st_size + 100
    for _ in range(3):
        send(server, "web", 50)
    node.kill()
    assert proposal(server) == "server"
    content = bytearray(log.read_bytes())
    content[position] ^= 0x40
    log.write_bytes(content)
    assert str(log) in doctor(server)["repair_problem"] and log.read_bytes() == content
    repair(server, "server --accept-log-damage")
    await_true("the server", node.is_ready)
    answers(server, "web", events)


def test_a_missing_log_is_refused_until_its_loss_is_accepted(server):
    (node,) = server.nodes
    events = flushed(server, "web", 20)
    send(server, "web", 50)
    node.kill()
    (log,) = data_of(node).glob("wal/wal-*")
    shutil.rmtree(log.parent)
    refused = run(server, "server", "--config", config_of(server))
    assert refused.returncode == 1 and f"{log} is missing" in refused.stderr, refused
    assert f"{log} is missing" in repair(server, "server --accept-log-damage")["repair_problem"]
    await_true("the server", node.is_ready)
    answers(server, "web", events)


def test_lost_metadata_is_restored(server):
    events = flushed(server, "web", 20)
    cli(server, "backup", "create", "spare")
    stop(server)
    shutil.rmtree(data_of(server.nodes[0]) / "meta")
    report = doctor(server, "--backup", "spare")
    assert report["repair_before"].startswith("move data_dir aside")
    server.nodes[0].wipe()
    cli(server, *shlex.split(report["repair_command"])[1:])
    server.start()
    answers(server, "web", events)


def test_doctor_and_ingest_say_that_most_nodes_are_down(cluster):
    for node in cluster.nodes[1:]:
        node.kill()
    await_true("the outage", lambda: proposal(cluster) == "server")
    report = doctor(cluster)
    assert "already stopped" in report["failures"]
    assert all(node.name in report["repair_problem"] for node in cluster.nodes[1:])
    Path(cluster.directory, "app.log").write_text("one line\n")
    with subprocess.Popen([cluster.binary, "ingest", "app.log", "--timeout", "2m"], env=environment(cluster),
                          cwd=cluster.directory, stderr=subprocess.PIPE, text=True) as ingest:
        assert "retrying for up to 2m" in ingest.stderr.readline()
        for node in cluster.nodes[1:]:
            node.start()
        assert ingest.wait(120) == 0


def test_one_then_most_then_all_disks_are_lost(cluster):
    first, *others = cluster.nodes
    events = flushed(cluster, "web", 20)
    report = doctor(cluster)
    assert "survives 1 more" in report["failures"] and "links" in report and "repair_command" not in report
    first.kill()
    first.wipe()
    await_true("no spare", lambda: "no spare vote" in doctor(cluster, "--server", url(others[0])).get("failures", ""))
    repair(cluster, "server")
    cluster.await_whole()

    for node in others:
        node.kill()
    for node in others:
        node.wipe()
        node.start()
    await_true("the lost majority", lambda: proposal(cluster) == "doctor")
    first.kill()
    await_true("both emptied nodes", lambda: proposal(cluster) == "cluster recover --yes")
    assert "20 flushed" in repair(cluster, "cluster recover --yes")["repair_problem"]
    repair(cluster, "server")
    cluster.await_whole()
    answers(cluster, "web", events)

    old_id = cluster_id(cluster)
    stop(cluster)
    assert proposal(cluster) == "server"
    for node in cluster.nodes:
        node.wipe()
    assert "has 20 events" in repair(cluster, f"cluster rebuild {old_id}")["repair_problem"]
    assert proposal(cluster) == "server"
    cluster.start()
    answers(cluster, "web", events)


@pytest.mark.parametrize("count", [1, 3])
def test_rolled_back_disks_adopt_the_bucket(with_store, count):
    db = with_store(count)
    flushed(db, "web", 20)
    stop(db)
    for node in db.nodes:
        shutil.copytree(data_of(node), Path(node.directory, "snapshot"))
    db.start()
    flushed(db, "web", 30)
    stop(db)
    for node in db.nodes:
        node.wipe()
        Path(node.directory, "snapshot").rename(data_of(node))
        node.start()
    # The slowest node may be left without the quorum that it needs to notice the rollback.
    refused = await_true("a refusal", lambda: next((node for node in db.nodes if node.process.poll()), None), 90)
    db.nodes.sort(key=lambda node: node is not refused)
    await_refusal(refused)
    for node in db.nodes[1:]:
        node.kill()
    assert repair(db, "cluster recover --yes")["repair_loses"].startswith("events that were acknowledged")
    assert proposal(db) == "server"
    db.start()
    assert db.count("FROM web", retry=OUTAGE) == 50


def test_a_new_server_takes_over_and_the_old_one_reclaims(with_store):
    old = with_store(1)
    events, old_id = flushed(old, "web", 20), cluster_id(old)
    stop(old)
    new = with_store(1, old.directory)
    command = await_true("foreign data", lambda: doctor(new).get("repair_command"))
    stop(new)
    new.nodes[0].wipe()
    cli(new, *shlex.split(command)[1:])
    new.start()
    answers(new, "web", events)
    stop(new)

    assert proposal(old) == f"cluster reclaim {old_id}"
    old.nodes[0].start()
    await_true("the takeover", lambda: "taken_over" in doctor(old))
    repair(old, f"cluster reclaim {old_id}")
    stop(old)
    old.start()
    answers(old, "web", events + send(old, "web", 5))


def test_the_original_claims_the_bucket_from_its_clone(with_store, binary, enter):
    original = with_store(1)
    flushed(original, "web", 20)
    clone = enter(unstarted(binary, 1, original.settings))
    (node,) = original.nodes
    node.signal(signal.SIGSTOP)
    os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
    shutil.copytree(data_of(node), data_of(clone.nodes[0]))
    node.signal(signal.SIGCONT)
    clone.start()
    await_true("the conflict", lambda: proposal(original))
    send(original, "web", 10)
    stop(clone)
    # To the copy that did not write last, a clone looks like a rollback, so the claim comes with a condition.
    report = doctor(original)
    (claim,) = re.findall(r"cluster claim \w+ --yes", report["repair_before"] + report["repair_command"])
    done = run(original, *claim.split(), "--config", config_of(original))
    assert done.returncode == 0, done
    await_true("health", lambda: status(original.nodes[0])["problems"] == [])
    assert original.count("FROM web") == 30


def test_the_bundle_has_the_crash_but_no_secret_or_event(deploy):
    db = deploy(1, keys=True, settings={"fluent.shared_key": "canary", "alerts.receivers.hook.type": "webhook",
                                        "alerts.receivers.hook.url": "http://127.0.0.1:1/canary"})
    (node,) = db.nodes
    resource.prlimit(node.process.pid, resource.RLIMIT_CORE, (0, 0))
    assert ctypes.CDLL(None).tgkill(node.process.pid, node.process.pid, signal.SIGSEGV) == 0  # The main thread.
    assert node.process.wait(60) == -signal.SIGSEGV
    node.process = None
    db.start()
    db.post("/api/v1/ingest?index=canary", {"message": "canary", "host": "canary", "canary": 1}, {"X-Source": "canary"})
    assert db.count("FROM canary | search canary") == 1

    def bundle(name):
        report = doctor(db, "--bundle", name)
        with tarfile.open(Path(db.directory, name)) as archive:
            files = {Path(member.name).name: archive.extractfile(member).read().decode() for member in archive}
        for secret in ("canary", db.headers["Authorization"][-20:]):
            assert secret not in str(files)
        return report, files

    report, files = bundle("running.tar.gz")
    assert "the server crashed" in report["crash"]
    # Other threads can log between the frames.
    assert re.findall(r"^(?:lynxdb .* crashed |  #).*", node.log_text(), re.M) == files["crash.log"].splitlines()
    assert "lynxdb::cli::run(" in files["crash.log"]
    assert "lynxdb_wal_files 1" in files["metrics.txt"] and "/wal/wal-" in files["files.txt"]
    assert json.loads(files["cluster.json"])["cluster_id"] == cluster_id(db)
    assert run(db, "doctor", "--config", config_of(db), "--bundle", "running.tar.gz").returncode == 1
    stop(db)
    db.settings["storage.s3_endpoint"] = "http://amy:canary@127.0.0.1:1"
    assert "storage.s3_endpoint: http://127.0.0.1:1" in bundle("stopped.tar.gz")[1]["settings.txt"]


@pytest.mark.parametrize("count", [1, 3])
def test_a_hold_that_came_too_late_is_a_problem_until_it_is_removed(binary, enter, count):
    db = enter(Deployment(binary, count))

    def cluster_status():
        return json.loads(db.nodes[0].request("GET", "/api/v1/cluster/status")[1])["data"]

    await_true("the newest level", lambda: cluster_status()["feature_level"] > 10)
    db.reload({"cluster.feature_level_max": 10})
    await_true("the problem", lambda: "feature_level_max has no effect" in doctor(db).get("late_hold", ""))
    db.reload({"cluster.feature_level_max": 0})
    await_true("its end", lambda: "late_hold" not in doctor(db))
