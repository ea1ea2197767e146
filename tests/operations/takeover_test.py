"""The lease in the bucket, takeovers and rebuilds, on one server and on three nodes.

Run: takeover_test.py LYNXDB [single|cluster] [CHECK...]. It starts its own S3 server.
"""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import time
import urllib.parse
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster")]
from cluster import await_true  # noqa: E402
from deployment import Deployment  # noqa: E402
from proxy import Proxy  # noqa: E402

EAGER_COMPACTION = {"storage.compaction_interval": "1s", "storage.l0_threshold": 2}


@contextlib.contextmanager
def unstarted(*arguments, **options):
    db = Deployment(*arguments, **options)
    try:
        yield db
    finally:
        db.__exit__(*sys.exc_info())


def cluster_command(db, *words, code=0):
    """Rows and messages of `lynxdb cluster` with the configuration of `db`."""
    db.nodes[0].write_config()
    config = Path(db.nodes[0].directory, "config.yaml")
    done = subprocess.run([db.binary, "cluster", *words, "--config", config, "--format", "ndjson"],
                          capture_output=True, text=True, timeout=120, env=db.environment)
    assert done.returncode == code, (words, done.returncode, done.stderr)
    return [json.loads(line) for line in done.stdout.splitlines()], done.stderr


def listed(db):
    return {row["cluster_id"]: row for row in cluster_command(db, "rebuild", "--dry-run")[0]}


def ingest(db, index="main", headers=None):
    """Ten events."""
    body = "\n".join(json.dumps({"host": f"host-{i}", "n": i}) for i in range(10))
    headers = {"X-LynxDB-Batch-Id": str(time.time_ns()), **(headers or {})}
    await_true("ingest", lambda: db.request("POST", f"/api/v1/ingest?index={index}", body, headers)[0] == 200)


def flush(db):
    await_true("a flush", lambda: db.request("POST", "/api/v1/cluster/flush")[0] == 200, 120)


def await_log(db, text, nodes=all):
    await_true(text, lambda: nodes(text in node.log_text() for node in db.nodes), 120)


def stop(db):
    """Afterwards the lease has ended."""
    for node in db.nodes:
        node.signal(signal.SIGTERM)
    for node in db.nodes:
        assert node.process.wait(90) == 0
        node.process = None
    if any("could not release the lease" in node.log_text() for node in db.nodes):
        time.sleep(62)  # The machine was too busy for the release.


def s3_settings(endpoint):
    return {"storage.object_store": "", "storage.s3_bucket": os.environ["LYNXDB_S3_TEST_BUCKET"],
            "storage.s3_endpoint": endpoint, "storage.s3_force_path_style": True,
            "storage.s3_prefix": f"takeover-{time.time_ns()}"}


def check_takeover_of_a_live_cluster(binary, count):
    endpoint = urllib.parse.urlsplit(os.environ["LYNXDB_S3_TEST_ENDPOINT"])
    proxy = Proxy(endpoint.hostname, endpoint.port)
    bucket = s3_settings(f"http://127.0.0.1:{proxy.port}")
    with Deployment(binary, count, bucket) as production, \
            unstarted(binary, count, {**bucket, **EAGER_COMPACTION}) as staging:
        ingest(production)
        proxy.hang_up()
        await_log(production, "deletion is paused")
        ingest(production)
        proxy.go_on()
        flush(production)
        owner = await_true("a manifest and a lease", lambda: next(
            (row for row in listed(staging).values() if row["events"] == 20 and row["lease_held_by"]), None))
        old = owner["cluster_id"]
        _, refusal = cluster_command(staging, "rebuild", code=1)
        assert f"cluster {old} holds a lease" in refusal and "--force" in refusal, refusal

        _, messages = cluster_command(staging, "rebuild", "--force")
        assert "deletes and changes to roles" in messages, messages
        assert f"took the lease from cluster {old}" in messages, messages
        staging.start()
        ingest(staging)
        flush(staging)
        await_log(staging, "merged", any)
        assert staging.count("FROM main") == 30
        await_log(production, f"cluster reclaim {old}")
        status, answer = production.request("POST", "/api/v1/ingest", '{"n":0}')
        assert status in (429, 503) and b"taken over" in answer, (status, answer)
        assert production.count("FROM main | where n >= 0") == 20

        assert "holds a lease" in cluster_command(production, "reclaim", old, code=1)[1]
        stop(staging)
        assert listed(staging)[old]["missing_objects"] == 0
        cluster_command(production, "reclaim", old)
        ingest(production)
        assert production.count("FROM main | where n >= 0") == 30
        assert listed(staging)[old]["goes_on_as"] == ""


def check_rebuild_from_an_incomplete_copy(binary, count):
    with unstarted(binary, count, keys=True) as db:
        store, copy = Path(db.directory, "objects"), Path(db.directory, "copy")
        db.settings.update({"storage.object_store": f"file://{store}", "storage.compaction_interval": "1h"})
        db.start()
        ingest(db)
        ingest(db, "lost")
        flush(db)
        shipper = {"Authorization": "Bearer " + db.create_key(name="shipper", scope="ingest")}
        status, answer = db.request("PUT", "/api/v1/definitions/index/main", "index: main\nretention: 99d\n")
        assert status == 200, answer
        await_true("the definition in the manifest", lambda: any(
            b"retention: 99d" in path.read_bytes() for path in store.glob("manifests/*.latest")))
        for node in db.nodes:
            node.kill()
            node.wipe()
        # So slow a copy that it misses every numbered manifest.
        shutil.copytree(store, copy, ignore=shutil.ignore_patterns("0" * 10 + "*"), copy_function=shutil.copy)
        db.settings["storage.object_store"] = f"file://{copy}"
        lost = list(copy.glob("segments/*/lost/*/*.lsg"))
        for path in lost:
            path.unlink()
        orphan = lost[0].with_name("l0-awaiting-deletion.lsg")
        orphan.write_text("replaced just before the crash")
        os.utime(orphan, (time.time() - 2 * 86400,) * 2)

        _, refusal = cluster_command(db, "rebuild", code=1)
        for path in lost:
            assert f"{path.name} (index lost, " in refusal and f"from {path.parent.name}T" in refusal, refusal
        beyond_gap = next(copy.glob("manifests/*.latest")).with_suffix("") / f"{10**9 + 1:020}-{10**9:020}"
        beyond_gap.touch()
        assert "manifest is incomplete" in cluster_command(db, "rebuild", code=1)[1]
        assert "holds a lease" in cluster_command(db, "rebuild", "--accept-loss", code=1)[1]
        for lease in copy.glob("leases/*/*"):
            os.utime(lease, (time.time() - 61,) * 2)
        assert "API keys are not restored" in cluster_command(db, "rebuild", "--accept-loss")[1]
        assert "revoked" in cluster_command(db, "rebuild", "--accept-loss", "--with-keys")[1]
        db.settings.update(EAGER_COMPACTION)
        db.start()
        ingest(db, headers=shipper)
        assert (db.count("FROM main | where n >= 0"), db.count("FROM lost")) == (20, 0)
        assert b"retention: 99d" in db.request("GET", "/api/v1/definitions/index/main")[1]
        flush(db)
        await_log(db, "merged", any)
        assert orphan.exists()
        # A cluster deletes an orphan only when it sees it again an hour later; manifest_test covers that.
        if not db.is_cluster:
            db.restart({"storage.deletion_grace": "1s"})
            await_true("the orphan's deletion", lambda: not orphan.exists(), 120)
            assert db.count("FROM main | where n >= 0") == 20
        stop(db)
        cluster_command(db, "rebuild")


def main():
    if "LYNXDB_S3_TEST_ENDPOINT" not in os.environ:
        gateway = TESTS / "s3" / "radosgw.sh"
        os.execv(gateway, [gateway, "run", sys.executable, *sys.argv])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    binary, *words = sys.argv[1:]
    sizes = {"single": 1, "cluster": 3}
    checks = [check_rebuild_from_an_incomplete_copy, check_takeover_of_a_live_cluster]
    for kind in [kind for kind in sizes if kind in words] or sizes:
        for check in [check for check in checks if check.__name__ in words] or checks:
            began = time.monotonic()
            check(binary, sizes[kind])
            print(f"ok {kind} {check.__name__} ({time.monotonic() - began:.1f} s)", flush=True)


if __name__ == "__main__":
    main()
