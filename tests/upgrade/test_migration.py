"""Data of a release before 0.11.0 is migrated at start, whatever interrupts that, and never beside an older node.

The tests named *_with_0_11 need the binary of that release (release.py).
"""

import contextlib
import json
import subprocess
import time
from pathlib import Path

import pytest

import release
import stored
from stored_data import QUIET, Check, OneServer, SeveralNodes
from testbed import Cluster, await_true, options, require

# The first level, the last one without automatic TLS, and the last one below the floor.
LEVEL_1, LEVEL_8, LEVEL_9 = "73b7707", "af30c4e", "34ed11b"
FLOOR = 10


@pytest.fixture
def unpacked(binary, enter, monkeypatch):
    """unpacked(release, name) gives the stopped servers of an archive, and a Check of their answers."""
    monkeypatch.setattr(options, "engine", "raft")  # SeveralNodes sets it.
    monkeypatch.delenv("LYNXDB_S3_TEST_ENDPOINT", raising=False)

    def unpack(of_release, name):
        if name == "etcd":
            require("etcd")
        path = Path(stored.HERE, "data", of_release, name)
        about = json.loads(path.with_suffix(".json").read_text())
        kind = SeveralNodes if "nodes" in about else OneServer
        system = enter(kind(binary, f"{path}.tar.xz", about))
        return system, Check(about, system.servers)
    return unpack


def level_of(server):
    with contextlib.suppress(OSError):
        status, body = server.request("GET", "/api/v1/status")
        return json.loads(body)["data"]["feature_level"] if status == 200 else 0
    return 0


def awaited_by(node):
    """The body of /health while the node serves nothing, or else ""."""
    with contextlib.suppress(OSError):
        status, body = node.request("GET", "/health", seconds=5)
        return body.decode() if status == 503 else ""
    return ""


def files_in(directory):
    return {path: path.read_bytes() for path in Path(directory).rglob("*")
            if path.is_file() and path.name != "lynxdb.pid"}


def write_config(system, *lines):
    config = Path(system.directory, "own.yaml")
    config.write_text("\n".join(['listen: "127.0.0.1:0"', f'data_dir: "{system.directory}/data"', *lines]))
    return config


@pytest.mark.parametrize("of_release", [LEVEL_1, LEVEL_8, LEVEL_9])
def test_one_server_is_killed_at_each_step_of_its_start(unpacked, binary, of_release):
    system, check = unpacked(of_release, "log")
    command = [binary, "server", "--config", write_config(system, *stored.SETTINGS)]
    # The command that migrates is written between these two lines.
    for last_line in ("", "replayed the log", "replayed the log", "migrated the data|listening"):
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True, env=system.server.environment) as server:
            try:
                assert any(part in line for line in server.stderr for part in last_line.split("|"))
            finally:
                server.kill()
    system.start(QUIET)
    assert level_of(system.server) > FLOOR
    check.answers("after the kills")


def test_a_torn_migration_is_repeated(unpacked):
    system, check = unpacked(LEVEL_8, "log")
    data = Path(system.directory, "data")
    before = files_in(data)
    system.start(QUIET)
    system.kill()
    # As a crash leaves them: the log is written before its copy.
    log, copy = (data / folder / "log-00000000000000000001" for folder in ("meta", "meta/copy"))
    assert log.stat().st_size > len(before[log]) + 9
    log.write_bytes(log.read_bytes()[:len(before[log]) + 9])
    copy.write_bytes(before[copy])
    system.start(QUIET)
    assert Path(system.directory, "log").read_text().count("migrated the data from feature level 8 to 10") == 2
    check.answers("after a torn write")


def test_a_mistyped_retention_at_the_first_start_deletes_nothing(unpacked):
    """The first releases stored no retention that the new one could be compared with."""
    system, check = unpacked(LEVEL_1, "segments")
    system.server.environment["LYNXDB_RETENTION"] = "6m"
    system.start(['compaction_interval: "100ms"'])
    status = json.loads(system.server.request("GET", "/api/v1/status")[1])["data"]["retention"]
    assert status["pending"], status
    check.answers("during the grace period")


@pytest.mark.parametrize("words", [["server"], ["cluster", "rebuild", "--dry-run"]], ids=" ".join)
def test_a_limit_below_the_floor_is_refused(unpacked, binary, words):
    system, _ = unpacked(LEVEL_9, "log")
    before = files_in(Path(system.directory, "data"))
    config = write_config(system, "cluster.feature_level_max: 9")
    refused = subprocess.run([binary, *words, "--config", config], capture_output=True, text=True, timeout=60,
                             env=system.server.environment, check=False)
    assert refused.returncode != 0 and "set it to 10" in refused.stderr, refused
    assert files_in(Path(system.directory, "data")) == before


@pytest.mark.parametrize("of_release, name", [(LEVEL_1, "cluster"), (LEVEL_8, "etcd"), (LEVEL_9, "cluster")])
def test_a_cluster_waits_for_all_nodes_and_survives_kills(unpacked, of_release, name):
    system, check = unpacked(of_release, name)
    *early, late = system.servers
    stores = [Path(node.directory, "data", "wal") for node in early]
    stores += [Path(system.directory, "objects", folder) for folder in ("segments", "manifests")]
    before = [files_in(store) for store in stores]
    for node in early:
        node.start()
    for node in early:
        await_true("a node that says whom it awaits", lambda: f"waiting for {late.name} to start" in awaited_by(node))
        assert node.request("POST", "/api/v1/ingest", "event")[0] == 503
    for node in early:
        node.kill()
    assert [files_in(store) for store in stores] == before

    for node in system.servers:
        node.start()
    deadline = time.monotonic() + stored.PATIENCE
    while not any("migrated the cluster" in node.log_text() for node in system.servers):
        assert time.monotonic() < deadline
        time.sleep(0.002)
    system.kill()
    system.start(QUIET)
    check.answers("after the kills")


@pytest.mark.parametrize("of_release, name", [(LEVEL_1, "cluster"), (LEVEL_9, "etcd")])
def test_a_cluster_goes_on_without_a_node_that_is_down_for_good(unpacked, binary, of_release, name):
    system, check = unpacked(of_release, name)
    *survivors, lost = system.servers
    system.cluster.cluster_settings += ['fence_timeout: "1s"', 'lease_duration: "800ms"', 'heartbeat_interval: "200ms"']
    for node in survivors:
        node.start()
    await_true("the migration", lambda: all(level_of(node) == FLOOR for node in survivors), stored.PATIENCE)
    assert any(f"migrated without {lost.name}" in node.log_text() for node in survivors)
    check.servers = survivors
    check.about.pop("tls_keys", None)
    check.answers("without a node")

    def is_removed():
        # By force, since no other node can take its replicas.
        command = [binary, "cluster", "remove", lost.name, "--force",
                   "--server", f"http://127.0.0.1:{survivors[0].http_port}"]
        return subprocess.run(command, capture_output=True, timeout=60, check=False).returncode == 0
    await_true("the removal", is_removed, stored.PATIENCE)
    await_true("the next level", lambda: level_of(survivors[0]) > FLOOR, stored.PATIENCE)


@pytest.fixture(params=["raft", "etcd"])
def of_0_11(request, monkeypatch, enter):
    """Three nodes of that release, not yet started."""
    latest = release.Release(next(iter(release.COMMITS)))
    if fault := latest.fault(latest.path):
        pytest.skip(f"the binary of release {latest.name} is needed: {fault}")
    monkeypatch.setattr(options, "engine", request.param)
    return enter(Cluster(latest.path, cluster_settings=["partition_count: 3"]))


@contextlib.contextmanager
def starting(cluster, binary):
    """Nodes that start meanwhile run `binary`, without a limit on the level."""
    before = cluster.binary, cluster.cluster_settings
    cluster.binary = binary
    cluster.cluster_settings = [line for line in cluster.cluster_settings if "feature_level_max" not in line]
    yield
    cluster.binary, cluster.cluster_settings = before


@pytest.mark.parametrize("level", [8, 9])  # At level 8 the nodes talk in plain text.
def test_a_node_leaves_its_data_alone_below_the_floor_with_0_11(of_0_11, binary, level):
    of_0_11.cluster_settings.append(f"feature_level_max: {level}")
    of_0_11.start()
    node = of_0_11.nodes[0]
    assert node.request("POST", "/api/v1/ingest", "kept")[0] == 200
    node.stop()
    before = files_in(Path(node.directory, "data"))
    with starting(of_0_11, binary):
        node.start()
    assert node.process.wait(60) != 0
    node.kill()
    assert f"runs 0.11.0, and the cluster is at feature level {level}" in node.log_text()
    assert "stop all nodes" in node.log_text()
    assert files_in(Path(node.directory, "data")) == before

    node.start()
    of_0_11.await_whole()
    for each in of_0_11.nodes:
        each.stop()
    with starting(of_0_11, binary):
        of_0_11.start()
    assert node.query("FROM main | table _raw") == [{"_raw": "kept"}]


def test_a_node_that_waits_notices_older_ones_that_start_later_with_0_11(of_0_11, binary):
    of_0_11.cluster_settings.append("feature_level_max: 8")
    of_0_11.start()
    for node in of_0_11.nodes:
        node.kill()
    first, *others = of_0_11.nodes
    with starting(of_0_11, binary):
        first.start()
    await_true("a node that waits", lambda: "waiting for" in awaited_by(first))
    for node in others:
        node.start()
    assert first.process.wait(60) != 0
    first.kill()
    assert "stop all nodes" in first.log_text()
    first.start()
    of_0_11.await_whole()


@pytest.mark.parametrize("new_nodes", [1, 2])
def test_a_cluster_is_founded_at_the_floor_with_0_11(of_0_11, binary, new_nodes):
    for node in of_0_11.nodes[new_nodes:]:
        node.start()
        await_true("an older founder", lambda: awaited_by(node) or node.is_healthy())
    with starting(of_0_11, binary):
        for node in of_0_11.nodes[:new_nodes]:
            node.start()
    of_0_11.await_whole()
    assert [level_of(node) for node in of_0_11.nodes] == [FLOOR] * 3
    assert not any("migrated" in node.log_text() for node in of_0_11.nodes)
