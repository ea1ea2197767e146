"""At the limits of memory and disk, a request is stored whole or refused at once, and the cluster recovers."""

import os
import random
from contextlib import ExitStack, closing
from urllib.parse import urlsplit

from outages import SmallDisk, parked_bytes, unflushed
from proxy import Proxy
from testbed import Deployment, await_true


def test_too_many_lines_are_refused_before_any_is_stored(server):
    lines = b"ab\n" * 15_000_000
    bulk = b'{"index":{}}\n{}\n' * 2_500_000
    for path, body in [("/api/v1/ingest/raw", lines), ("/services/collector/raw", lines), ("/main/_bulk", bulk)]:
        status, answer = server.request("POST", path, body)
        assert status == 413 and b"nothing was stored" in answer, (path, status, answer[:300])
    server.post("/api/v1/ingest/raw", b"ab\n" * 100_000)
    assert server.count("FROM *") == 100_000


def send_batch(db, number):
    """Sends 1,000 events that compress badly to all partitions, and returns the status."""
    rng = random.Random(number)
    body = "".join(f'{{"host":"h{i % 200}","n":{number * 1000 + i},"text":"{rng.randbytes(100).hex()}"}}\n'
                   for i in range(1000))
    headers = {"Content-Type": "application/x-ndjson", "Idempotency-Key": f"batch-{number}"}
    status, answer = db.request("POST", "/api/v1/ingest", body, headers)
    assert status in (200, 429, 503), answer
    return status


def test_small_disks_fill_up_and_recover_from_an_s3_outage(binary, s3, enter):
    endpoint = urlsplit(s3.endpoint)
    proxy = enter(closing(Proxy(endpoint.hostname, endpoint.port)))
    db = Deployment(binary, 3, s3=s3, settings={
        "storage.s3_endpoint": f"http://127.0.0.1:{proxy.port}", "storage.flush_threshold": "16mb",
        "storage.flush_idle_timeout": "2s"})
    disks = [SmallDisk(os.path.join(node.directory, "data"), 48) for node in db.nodes]
    with db, ExitStack() as mounts:
        for disk in disks:
            mounts.callback(disk.unmount)
        proxy.hang_up()
        stored = 0

        def fill():
            nonlocal stored
            while send_batch(db, stored) == 200:
                stored += 1
            problems = db.nodes[0].status(60)["problems"]
            return len({each["node_id"] for each in problems if "disk has no room" in each["message"]}) == 3

        await_true("full disks", fill, 180)
        assert min(map(parked_bytes, db.nodes)) > 4 << 20
        assert [send_batch(db, stored + 1) for _ in db.nodes] == [429] * 3
        proxy.go_on()
        await_true("room for the refused batch", lambda: send_batch(db, stored) == 200, 120)
        await_true("everything in segments", lambda: unflushed(db) == 0, 120)
        events = (stored + 1) * 1000
        assert db.query("| stats count, dc(n) AS distinct") == [{"count": events, "distinct": events}]
