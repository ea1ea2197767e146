"""Usage adds up over all nodes, and quotas hold across them without holding up other senders."""

import hashlib
import http.client
import json
import re
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from control_support import (LISTENERS, bearer, call, define, grpc_export, http_requests, lynxdb, post, send_to_port,
                             undefine)
from deployment import await_true, event_time, pack, run

SHARED_KEY = "shared"
LINE = "x" * 99 + "\n"


def usage(db, parameters):
    return call(db, "GET", "/usage?" + parameters)["usage"]


def quota_on(node, name):
    quotas = json.loads(node.request("GET", "/api/v1/usage")[1])["data"]["quotas"]
    return next((quota for quota in quotas if quota["name"] == name), {})


def await_state(db, name, state):
    for node in db.nodes:
        await_true(f"{name} to be {state}", lambda: quota_on(node, name).get("state") == state)


def check_usage_adds_up(db):
    keys = {name: bearer(db.create_key(name=name, scope="ingest")) for name in ("ann", "bob")}
    expected = {}
    for n in range(12):
        labels = (f"use-{n % 2}", f"s{n % 3}", "ann" if n < 5 else "bob")
        lines = [f"job {n}{i} took {i}ms" for i in range(n + 1)] + ["disk is full"]
        for _ in ("first attempt", "retry"):
            db.post("/api/v1/ingest?index=%s&source=%s" % labels[:2], "\n".join(lines),
                    {**keys[labels[2]], "X-LynxDB-Batch-Id": f"use-{n}"})
        events, size = expected.get(labels, (0, 0))
        expected[labels] = (events + len(lines), size + sum(map(len, lines)))
    by_query = db.query("FROM _usage | stats sum(events) AS events, sum(bytes) AS bytes by index, source, key")
    for rows in (usage(db, "by=index,source,key"), by_query):
        assert {(row["index"], row["source"], row["key"]): (row["events"], row["bytes"]) for row in rows} == expected
    of_index = sum(size for (index, _, _), (_, size) in expected.items() if index == "use-0")
    assert db.query("FROM _usage | search index=use-0 source=s* | stats sum(bytes) AS n") == [{"n": of_index}]
    assert [(row["pattern"], row["bytes"]) for row in usage(db, "by=pattern&index=use-0")] == [
        ("job <*> took <duration>", of_index - 72), ("disk is full", 72)]
    assert [row["key"] for row in usage(db, "by=key&limit=1")] == ["bob"] and usage(db, "to=-1h") == []
    assert "use-1" in lynxdb(db, "usage", "--format", "table", "--since", "1h")
    assert "arrival time" in lynxdb(db, "usage", "--by", "pattern", "--index", "use-0", "--to", "-1h")
    assert "needs a unit" in lynxdb(db, "indexes", "set", "use-0", "--ingest-rate", "5", code=None)
    assert "cannot group" in lynxdb(db, "usage", "--by", "host", code=None)
    metrics = b"".join(node.request("GET", "/metrics")[1] for node in db.nodes).decode().splitlines()
    assert sum(int(line.split()[1]) for line in metrics if 'usage_index_bytes_total{index="use-0"}' in line) == of_index

    total = sum(events for events, _ in expected.values())
    assert db.count("FROM *") == total and db.count("FROM _*") == 0
    assert [index["name"] for index in call(db, "GET", "/indexes")["indexes"] if "usage" in index["name"]] == []
    bound = bearer(db.create_key(name="bound", scope="query", indexes=["*"]))
    call(db, "POST", "/query", {"q": "FROM _usage"}, 403, bound)
    call(db, "GET", "/usage", None, 403, bound)
    call(db, "POST", "/ingest?index=_usage", "a", 403)


def check_a_flooding_key_gets_its_rate(db):
    rate, batch_bytes, seconds = 20_000, 99 * 30, 3
    keys = {name: bearer(db.create_key(name=name, scope="ingest")) for name in ("noisy", "quiet")}
    define(db, "key", "noisy", ingest_rate=str(rate))
    await_state(db, "noisy", "ok")
    began = time.monotonic()

    def flood(node):
        address = (node.host, node.http_port)
        accepted = refused = 0
        while time.monotonic() - began < seconds or not refused:
            status, wait, text = post(address, "/api/v1/ingest?index=flood", LINE * 30, keys["noisy"])
            assert status == 200 or (status == 429 and int(wait) >= 1 and "'noisy'" in text and "ingest_rate" in text)
            accepted, refused = accepted + (status == 200), refused + (status == 429)
            if status == 429:
                assert post(address, "/api/v1/ingest?index=calm", LINE, keys["quiet"])[0] == 200
                time.sleep(0.05)
        return accepted

    with ThreadPoolExecutor() as pool:
        accepted = sum(pool.map(flood, db.nodes))
    elapsed = time.monotonic() - began
    assert db.count("FROM flood") == 30 * accepted
    # Each node may spend the two-second burst before it hears of the others, and none is refused before it is spent.
    assert 2 * rate <= accepted * batch_bytes <= len(db.nodes) * (2 * rate + batch_bytes) + rate * elapsed * 2
    assert usage(db, "by=key&key=noisy")[0]["refused_requests"] >= len(db.nodes)
    await_true("the debt to be paid", lambda: db.request("POST", "/api/v1/ingest", LINE, keys["noisy"])[0] == 200)


def check_each_protocol_pushes_back(db):
    lynxdb(db, "indexes", "set", "small", "--daily-bytes", "1000")
    lynxdb(db, "indexes", "set", "small", "--retention", "30d", "--yes")
    await_state(db, "small", "ok")
    db.post("/api/v1/ingest?index=small", LINE * 9)
    await_state(db, "small", "warning")
    assert "89.1% of its daily_bytes" in lynxdb(db, "usage") and "89.1%" in lynxdb(db, "doctor", code=None)
    assert all("has used 80% of its daily_bytes" in node.log_text() for node in db.nodes)
    db.post("/api/v1/ingest?index=small", LINE * 100)  # Debt is allowed.
    await_state(db, "small", "exceeded")
    for protocol, (path, body, headers) in http_requests("hello", "a").items():
        if protocol == "journal":  # Its upload waits instead.
            continue
        status, wait, text = post(db.address(), path, body, {**db.headers, **headers, "X-Index": "small"})
        assert status in (429, 503) and 1 <= int(wait) <= 300, (protocol, status, wait, text)
        assert "daily_bytes of 1000" in text and "midnight UTC" in text, (protocol, text)
    answer = grpc_export(db, "hello", {**db.headers, "X-Index": "small"})
    assert "daily_bytes" in answer and ("grpc-status: 8" in answer or "grpc-status: 14" in answer), answer
    send_to_port(db, "syslog.tcp", b"<13>delayed\n")
    await_true("the refusal", lambda: any(each["protocol"] == "syslog-tcp" and each["refusals"][0]["cause"] == "quota"
                                          for each in call(db, "GET", "/shippers?refused=true")["shippers"]))
    assert db.count("FROM small") == 109
    lynxdb(db, "indexes", "set", "small", "--daily-bytes", "default")
    await_true("the delayed event", lambda: db.count("FROM small") == 110)


def check_dropping_spares_the_rest_of_a_batch(db):
    define(db, "index", "lossy-*", daily_bytes="10", over_limit="drop")
    db.post("/api/v1/ingest?index=lossy-a", LINE)
    await_state(db, "lossy-a", "exceeded")
    body = [{"index": index, "event": "hello"} for index in ("lossy-a", "lossy-b", "lossy-a")]
    assert db.post("/api/v1/ingest", body)["data"] == {"accepted": 3, "failed": 0}
    assert (db.count("FROM lossy-a"), db.count("FROM lossy-b")) == (1, 1)
    assert usage(db, "index=lossy-a")[0]["dropped_events"] == 2


def forward_connection(address, token):
    connection = socket.create_connection(address, timeout=60)
    nonce = re.search(rb"nonce.*?([0-9a-f]{16,})", connection.recv(4096), re.DOTALL)[1]
    digest = hashlib.sha512(b"salthost" + nonce + SHARED_KEY.encode()).hexdigest()
    connection.sendall(pack(["PING", "host", "salt", digest, token, ""]))
    assert b"PONG\xc3" in connection.recv(4096)
    return connection


def check_forward_pauses_only_the_key_that_is_over(db):
    tokens = {name: db.create_key(name=name, scope="ingest") for name in ("fluent-over", "fluent-fine")}
    define(db, "key", "fluent-over", daily_bytes="1")
    db.post("/api/v1/ingest", LINE, bearer(tokens["fluent-over"]))
    await_state(db, "fluent-over", "exceeded")
    address = db.address("fluent.listen")
    connections = {name: forward_connection(address, token) for name, token in tokens.items()}
    for name, connection in connections.items():
        with connection:
            connection.sendall(pack([name, [[event_time(time.time_ns()), {"log": "hello"}]]]))
    await_true("the other key's event", lambda: db.count("source=fluent-fine") == 1)
    assert db.count("source=fluent-over") == 0
    undefine(db, "key", "fluent-over")
    await_true("the paused event", lambda: db.count("source=fluent-over") == 1)
    # An event is visible on its leader before the node that received it learns so and counts it.
    await_true("its usage", lambda: usage(db, "by=key&source=fluent-over"))
    assert [(row["key"], row["events"]) for row in usage(db, "by=key&source=fluent-*")] == [
        ("fluent-fine", 1), ("fluent-over", 1)]


def check_concurrent_queries(db):
    keys = {name: bearer(db.create_key(name=name, scope="query")) for name in ("report", "person")}
    define(db, "key", "report", max_queries=1)
    await_state(db, "report", "ok")
    short = {"q": "| makeresults"}
    for _ in range(6):
        call(db, "POST", "/query", short, 200, keys["report"])
    # A stream that nobody reads stays running.
    with closing(http.client.HTTPConnection(*db.address(), timeout=60)) as stream:
        query = f'| makeresults count=50000 | eval text="{"x" * 2000}"'
        stream.request("POST", "/api/v1/query/stream", json.dumps({"q": query}), keys["report"])
        response = stream.getresponse()
        assert response.status == 200, response.read()
        for _ in db.nodes:
            assert "max_queries of 1" in call(db, "POST", "/query", short, 429, keys["report"])["message"]
        call(db, "POST", "/query", short, 200, keys["person"])
        response.close()
    await_true("the slot", lambda: db.request("POST", "/api/v1/query", short, keys["report"])[0] == 200)


run([check_usage_adds_up, check_a_flooding_key_gets_its_rate, check_each_protocol_pushes_back,
     check_dropping_spares_the_rest_of_a_batch, check_forward_pauses_only_the_key_that_is_over,
     check_concurrent_queries], listeners=LISTENERS, keys=True,
    settings={"syslog.index": "small", "fluent.shared_key": SHARED_KEY, "ingest.allowed_networks": ["127.0.0.0/8"]})
