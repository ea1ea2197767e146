"""Deliveries as AWS specifies them are stored once, and every reply is one that Firehose accepts."""

import base64
import gzip
import http.client
import json
import time
import uuid
from contextlib import closing

import pytest
from role_support import define_role, key_with
from testbed import await_true

PATH = "/api/v1/ingest/firehose"
NOW_MS = (int(time.time()) - 600) * 1000


def cloudwatch(messages, group="/shop", kind="DATA_MESSAGE"):
    events = [{"id": str(i), "timestamp": NOW_MS + i, "message": text} for i, text in enumerate(messages)]
    return gzip.compress(json.dumps({"messageType": kind, "owner": "012", "logGroup": group, "logStream": "s",
                                     "logEvents": events}).encode())


def body_of(records, request_id):
    return json.dumps({"requestId": request_id, "timestamp": time.time_ns() // 10**6,
                       "records": [{"data": base64.b64encode(data).decode()} for data in records]}).encode()


def deliver(node, records, request_id=None, path=PATH, key="", packed=False):
    """(status, error message), after checking the form of the reply."""
    request_id = request_id or str(uuid.uuid4())
    body = body_of(records, request_id)
    headers = {"X-Amz-Firehose-Protocol-Version": "1.0", "X-Amz-Firehose-Request-Id": request_id,
               "X-Amz-Firehose-Source-Arn": "arn:aws:firehose:us-east-1:012:deliverystream/web",
               "X-Amz-Firehose-Common-Attributes": '{"commonAttributes": {"env": "prod"}}',
               "X-Amz-Firehose-Access-Key": key, "Content-Type": "application/json", "Accept-Encoding": "gzip"}
    if packed:
        body, headers["Content-Encoding"] = gzip.compress(body), "gzip"
    with closing(http.client.HTTPConnection(node.host, node.http_port, timeout=180)) as connection:
        connection.request("POST", path, body, headers)
        response = connection.getresponse()
        text = response.read()
    assert response.getheader("Content-Type") == "application/json"
    assert int(response.getheader("Content-Length")) == len(text)
    reply = json.loads(text)
    assert reply.pop("requestId") == request_id and NOW_MS < reply.pop("timestamp") <= time.time() * 1000
    assert list(reply) == ([] if response.status == 200 else ["errorMessage"])
    assert response.status not in (413, 500) and len(reply.get("errorMessage", "")) <= 8192
    return response.status, reply.get("errorMessage", "")


def test_retries_on_any_node_are_stored_once_across_a_kill(db):
    def send(node, batch, **options):
        records = [cloudwatch(["checking"], kind="CONTROL_MESSAGE"), b"", b"one\ntwo\n",
                   cloudwatch(f"ERROR n={batch * 50 + i} host=h{i}" for i in range(50))]

        def is_accepted():
            status, why = deliver(node, records, f"request-{batch}", **options)
            assert status in (200, 429, 503), why
            return status == 200
        await_true("the delivery", is_accepted, 180)

    victim = db.nodes[0]
    send(victim, 0)
    victim.kill()
    for node in db.running():
        send(node, 0)
        send(node, 1)
    victim.start()
    await_true("the restart", victim.is_ready, 180)
    if db.is_cluster:
        db.await_whole()
    for node in db.nodes:
        for batch in range(3):
            send(node, batch, packed=True)
            send(node, batch, path="/api/v1/ingest")
    assert db.query("env=prod | stats count by _source | sort count") == [
        {"_source": "web", "count": 6}, {"_source": "/shop", "count": 150}]
    rows = db.query('_level=error logGroup="/shop" logStream=s | eval ms=strftime(_time, "%s%3N") | sort n')
    assert [(row["n"], int(row["ms"])) for row in rows] == [(n, NOW_MS + n % 50) for n in range(150)]


@pytest.mark.deployment(keys=True)
def test_the_access_key_and_its_role_decide(server):
    [node] = server.nodes
    assert define_role(server, "shop", can=["ingest"], indexes=["shop"]) < 300
    key = key_with(server, "shop")["Authorization"].split()[1]
    status, why = deliver(node, [b"a"])
    assert status == 401 and "access key" in why
    assert deliver(node, [b"a"], key="wrong")[0] == 401
    assert deliver(node, [b"a"], key=key)[0] == 403
    assert key not in deliver(node, [b"a"], key=key, path=f"{PATH}?index={key}!")[1]
    for token in (key, server.create_key(name="rotated", scope="ingest")):
        assert deliver(node, [b"a"], "same", key=token, path=PATH + "?index=shop") == (200, "")
    assert server.count("FROM *") == 1


@pytest.mark.deployment(settings={"ingest.max_body_size": "1mb"})
def test_what_cannot_be_stored_is_left_for_the_backup_bucket(server):
    [node] = server.nodes
    damaged = cloudwatch(["a"])[:-9]
    for records, options, words in [
        ([b"a" * 10**6], {}, "max_body_size"),
        ([b"a" * 10**6], {"packed": True}, "unpacked"),
        ([gzip.compress(gzip.compress(b" " * 17 * 2**20))], {}, "unpack to more than"),
        ([b"a\n" * 10**5], {}, "too many events"),
        ([damaged], {}, "record 1: the gzip data is damaged"),
        ([b"a"], {"path": PATH + "?index=" + "x" * 9000}, "xxx"),
        ([b"a"], {"path": "/api/v1/firehose"}, PATH),
    ]:
        status, why = deliver(node, records, **options)
        assert status in (400, 404) and words in why
    status, answer = server.request("POST", "/api/v1/ingest", body_of([b"a"], "bare"))
    assert status == 400 and PATH.encode() in answer
    assert server.count("FROM *") == 0

    assert server.post(PATH, body_of([b"a"], "bare"))["requestId"] == "bare"
    assert deliver(node, [b"other"], "bare")[0] == 400
    assert deliver(node, [cloudwatch(["checking"], kind="CONTROL_MESSAGE")]) == (200, "")
    assert deliver(node, [damaged, cloudwatch(["x" * 10**5] * 20)]) == (200, "")
    assert server.count("FROM *") == 21


@pytest.mark.deployment(settings={"ingest.max_body_size": "1mb"})
def test_a_file_that_firehose_gzipped_again_can_be_posted(server):
    twice = gzip.compress(cloudwatch(["paid"]) + cloudwatch(["paid"]))
    encoded = {"Content-Encoding": "gzip"}
    server.post("/api/v1/ingest", twice)
    server.post("/api/v1/ingest", gzip.compress(twice), encoded)
    status, answer = server.request("POST", "/api/v1/ingest", gzip.compress(gzip.compress(twice)))
    assert status == 400 and b"more than 3 times" in answer
    assert server.request("POST", "/api/v1/ingest", gzip.compress(gzip.compress(b"a\n" * 10**6)))[0] == 413
    assert server.request("POST", "/api/v1/ingest", gzip.compress(twice[:-9]), encoded)[0] == 400
    assert server.count("paid") == server.count("FROM *") == 4
