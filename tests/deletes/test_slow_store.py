"""A delete hides its events although the object store is too slow to count them."""

import contextlib
import http.client
import http.server
import threading
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import pytest

from delete_support import (assert_rows, await_receipt, call, delete, flush, lynxdb, make_events, progress, secret_of,
                            send, without_secret)
from testbed import await_true


class Relay(http.server.BaseHTTPRequestHandler):
    """Forwards to the S3 service. Reads of the index `web` wait while the server's gate is closed."""

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if "Range" in self.headers and "/web/" in self.path:
            self.server.gate.wait(120)
        connection = http.client.HTTPConnection(self.server.target, timeout=60)
        with contextlib.closing(connection), contextlib.suppress(ConnectionError):
            connection.request(self.command, self.path, body, dict(self.headers))
            reply = connection.getresponse()
            self.send_response_only(reply.status)
            for name, value in reply.getheaders():
                if name.lower() not in ("transfer-encoding", "connection"):
                    self.send_header(name, value)
            self.end_headers()
            self.wfile.write(reply.read())

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = forward


@pytest.fixture
def relay(s3):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Relay) as server:
        server.target, server.gate = urlsplit(s3.endpoint).netloc, threading.Event()
        server.gate.set()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.gate.set()
        server.shutdown()


def stalled_deployment(relay, deploy, count):
    """Also returns the events that a delete keeps, and the number of the others."""
    db = deploy(count, settings={"storage.s3_endpoint": f"http://127.0.0.1:{relay.server_port}",
                                 "storage.segment_cache_size": 0, "storage.cache_max_bytes": 0})
    events = send(db, "web", make_events("web", 300))
    flush(db)
    relay.gate.clear()
    kept = without_secret(events)
    return db, kept, len(events) - len(kept)


@pytest.mark.parametrize("count", [1, 3])
def test_the_count_follows_the_delete(relay, deploy, count):
    db, kept, matches = stalled_deployment(relay, deploy, count)
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(delete, db, "web")
        (entry,) = await_true("the delete", lambda: call(db.nodes[0], "GET", "deletes")["deletes"])
        assert (entry["status"], entry["uncounted"], answer.done()) == ("hidden", True, False)
        relay.gate.set()
    for counted in (answer.result(), progress(db, entry)):
        assert counted["matched_events"] == matches and "uncounted" not in counted, counted
    assert_rows(db.nodes[0], "web", kept)


def test_an_immediate_erasure_follows_the_count(relay, deploy):
    db, kept, matches = stalled_deployment(relay, deploy, 1)
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(delete, db, "web", now=True)
        await_true("the delete", lambda: call(db.nodes[0], "GET", "deletes")["deletes"])
        relay.gate.set()
    receipt = await_receipt(db, answer.result())
    assert receipt["matched_events"] == receipt["erased_events"] == matches, receipt
    assert_rows(db.nodes[0], "web", kept)


@pytest.mark.parametrize("now", [False, True])
def test_a_filter_that_fails_late_deletes_nothing(relay, deploy, now):
    db, kept, matches = stalled_deployment(relay, deploy, 1)
    db.reload({"query.max_query_memory_bytes": "16mb"})
    body = {"index": "web", "now": now, "filter": '* | where len(replace(replace(_raw, ".", _raw), ".", _raw)) > 5'}
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(call, db.nodes[0], "POST", "deletes", body, status=400)
        await_true("the delete", lambda: call(db.nodes[0], "GET", "deletes")["deletes"])
        relay.gate.set()
    assert db.nodes[0].query("FROM web | stats count") == [{"count": len(kept) + matches}]
    assert "nothing was deleted" in answer.result()["message"]


def test_a_count_that_times_out_is_replaced_by_the_erasure(relay, deploy):
    db, kept, matches = stalled_deployment(relay, deploy, 1)
    db.reload({"query.max_query_runtime": "2s"})
    preview = {"index": "web", "filter": secret_of("web"), "dry_run": True}
    assert "--yes" in call(db.nodes[0], "POST", "deletes", preview, status=503)["suggestion"]
    assert "have not been counted" in lynxdb(db, "delete", secret_of("web"), "--index", "web", "--yes").stdout
    relay.gate.set()
    db.reload({"query.max_query_runtime": "5m"})
    assert_rows(db.nodes[0], "web", kept)
    (entry,) = call(db.nodes[0], "GET", "deletes")["deletes"]
    call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
    receipt = await_receipt(db, entry)
    assert receipt["matched_events"] == receipt["erased_events"] == matches and "uncounted" not in receipt, receipt
