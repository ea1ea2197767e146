"""On three nodes with a real S3 server, a delete waits for a killed node, and then its secret is in no decoded file
or object."""

import os
import signal
import sys
from pathlib import Path

from delete_support import (Deployment, assert_queries, assert_rows, await_blocker, await_receipt, await_true, call,
                            delete, find_text, flush, leftovers, make_events, secret_of, send, without_secret)

if "LYNXDB_S3_TEST_ENDPOINT" not in os.environ:
    script = Path(__file__).resolve().parent.parent / "s3/radosgw.sh"
    os.execv(script, [script, "run", sys.executable, *sys.argv])
ENDPOINT, BUCKET = os.environ["LYNXDB_S3_TEST_ENDPOINT"], os.environ["LYNXDB_S3_TEST_BUCKET"]
PREFIX = f"deletes-{os.getpid()}"
SETTINGS = {"storage.object_store": "", "storage.s3_bucket": BUCKET, "storage.s3_prefix": PREFIX,
            "storage.s3_endpoint": ENDPOINT, "storage.s3_force_path_style": True}
SECRET = secret_of("web")


def places(db):
    """Where the secret is: each node's folders, and the bucket's."""
    objects = find_text(db.binary, SECRET, f"s3://{BUCKET}/{PREFIX}", flags=["--endpoint", ENDPOINT],
                        env=db.environment)
    files = [Path(name).relative_to(db.directory).parts for name in leftovers(db, SECRET)]
    return {key.split("/")[0] for key in objects} | {f"{parts[0]}/{parts[:3][-1]}" for parts in files}


def assert_spread_query(node, events):
    """Other nodes read some of the segments, and must be told what to hide."""
    code, answer = node.request("POST", "/api/v1/query", '{"q": "FROM web | stats count"}')
    assert code == 200 and f"[[{len(events)}]]".encode() in answer, answer
    assert answer.count(b'"segments":0') < 2, answer


signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
with Deployment(sys.argv[1], 3, SETTINGS, keys=True) as db:
    # Fewer than 65,536 events would be read by one node.
    events = send(db, "web", make_events("web", 700))
    noon = events[0]["_time"]
    events += send(db, "web", [{"_time": noon, "n": n, "host": f"host-{n % 8}", "user": "ann", "size": 5,
                                "message": "request served"} for n in range(700, 66_000)])
    flush(db)
    kept = without_secret(events)
    for node in db.nodes:
        assert_spread_query(node, events)
        node.query("FROM web | search failed")  # Fills the block caches.

    entry = delete(db, "web")
    for node in db.nodes:
        assert_spread_query(node, kept)
    flush(db)
    before = places(db)
    assert {"segments", "manifests"} <= before, before
    assert {f"{node.name}/{folder}" for node in db.nodes for folder in ("wal", "raft")} <= before, before
    assert any(place.endswith("/cache") for place in before), before

    absent = db.metadata_leader()
    # Killed first: a node that runs for a moment longer may have purged its files already.
    absent.kill()
    await_true("a new leader", lambda: db.metadata_leader() is not absent)
    call(db.running()[0], "POST", f"deletes/{entry['id']}/erase")
    assert await_blocker(db, entry, f"{absent.name} is down")["status"] == "purging"
    absent.start()
    assert await_receipt(db, entry)["erased_events"] == len(events) - len(kept)
    assert places(db) == set()
    db.await_whole()
    assert_queries(absent, "web", kept)
    assert_rows(db.nodes[0], "web", kept)
print("ok")
