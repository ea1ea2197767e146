"""A damaged manifest does not block a rebuild, and a rebuild never offers fewer events without saying so.

Run: damaged_manifest_test.py BINARY
"""

import subprocess
import sys
from pathlib import Path

from takeover_test import cluster_command, flush, ingest, unstarted


def damage(path):
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 0x40
    path.write_bytes(data)


def preview(db):
    (row,), messages = cluster_command(db, "rebuild", "--dry-run")
    return row["events"], row.get("lost_events"), messages


def check_damaged_manifests(binary):
    with unstarted(binary, 1) as db:
        store = Path(db.directory, "objects")
        db.settings["storage.object_store"] = f"file://{store}"
        db.start()
        ingest(db)
        flush(db)
        older = set(store.glob("manifests/*/*"))
        ingest(db)
        flush(db)
        db.nodes[0].stop()
        db.nodes[0].wipe()
        newer = set(store.glob("manifests/*/*")) - older
        (latest,) = store.glob("manifests/*.latest")

        for path in newer:
            damage(path)
        events, lost, messages = preview(db)
        assert (events, lost) == (20, 0) and max(newer).name in messages and "lacks" not in messages, messages
        damage(latest)
        for _ in ("damaged", "deleted by hand"):
            events, lost, messages = preview(db)
            assert (events, lost) == (10, 10) and "lacks 10 events" in messages, messages
            assert "--accept-loss" in cluster_command(db, "rebuild", code=1)[1]
            for path in (*newer, latest):
                path.unlink(missing_ok=True)

        intact = {path: path.read_bytes() for path in older}
        for path in older:
            damage(path)
        assert "no intact snapshot" in cluster_command(db, "rebuild", "--accept-loss", code=1)[1]
        for path, data in intact.items():
            path.write_bytes(data)
        cluster_command(db, "rebuild", "--accept-loss")
        db.start()
        assert db.count("FROM main") == 10


def check_restore_target_that_cannot_be_examined(binary):
    with unstarted(binary, 1) as db:
        db.start()
        ingest(db)
        node, backups = db.nodes[0], Path(db.directory, "backups")
        environment = {**db.environment, "HOME": db.directory, "LYNXDB_SERVER": f"http://{node.host}:{node.http_port}"}
        subprocess.run([db.binary, "backup", "create", backups], env=environment, capture_output=True, check=True)
        node.stop()
        node.wipe()
        data = Path(node.directory, "data")
        data.mkdir()
        (data / "meta").symlink_to("meta")  # Unlike missing permissions, a loop also stops root.
        done = subprocess.run([db.binary, "restore", backups, "--config", Path(node.directory, "config.yaml")],
                              env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        assert done.returncode != 0 and "cannot tell whether a server has used" in done.stderr, done


if __name__ == "__main__":
    for check in (check_damaged_manifests, check_restore_target_that_cannot_be_examined):
        check(sys.argv[1])
        print(f"ok {check.__name__}", flush=True)
