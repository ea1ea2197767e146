"""`lynxdb shippers` and its route show every protocol's senders and refusals, from any node."""

import hashlib
import json
import socket
import struct
import subprocess
import time

from deployment import await_true, pack, run

OLD = 1_500_000_000
BULK = '{"index":{"_index":"web"}}\n%s\n'
GRPC_LOGS = "logs.v1.LogsService"


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def listing(db, headers=None, query=""):
    status, body = db.request("GET", "/api/v1/shippers" + query, None, headers)
    assert status == 200, (status, body)
    return json.loads(body)


def row(db, **wanted):
    """Waits for the one shipper with these values."""
    def find():
        return [each for each in listing(db)["data"]["shippers"] if wanted.items() <= each.items()]
    try:
        (found,) = await_true(wanted, find, 20)
    except AssertionError:
        print(*listing(db)["data"]["shippers"], sep="\n")
        raise
    assert all(refusal["message"] and refusal["remedy"] for refusal in found["refusals"]), found
    return found


def causes(shipper):
    return {refusal["cause"]: refusal["events"] for refusal in shipper["refusals"]}


def http_requests(times):
    """{protocol: (path, body)} with one event for each time, in seconds."""
    records = [{"timeUnixNano": str(t * 10**9), "body": {"stringValue": "x"}} for t in times]
    return {
        "http": ("/api/v1/ingest", [{"timestamp": t, "message": "x"} for t in times]),
        "elasticsearch": ("/_bulk", "".join(BULK % json.dumps({"@timestamp": t}) for t in times)),
        "splunk-hec": ("/services/collector", "".join(json.dumps({"time": t, "event": "x"}) for t in times)),
        "loki": ("/loki/api/v1/push",
                 {"streams": [{"stream": {"job": "a"}, "values": [[str(t * 10**9), "x"] for t in times]}]}),
        "otlp-http": ("/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}),
        "datadog": ("/api/v2/logs", [{"timestamp": t * 1000, "message": "x"} for t in times]),
        "firehose": ("/api/v1/ingest/firehose",
                     {"requestId": str(times), "records": [{"data": {"timestamp": t}} for t in times]}),
        "journald": ("/upload", "".join(f"__REALTIME_TIMESTAMP={t * 10**6}\nMESSAGE=x\n\n" for t in times)),
    }


def check_http_protocols(db):
    headers = {**bearer(db.create_key(name="fleet", scope="ingest")), "User-Agent": "good", "X-Index": "apps"}
    now = int(time.time())
    for protocol in http_requests([]):
        for i in range(3):
            path, body = http_requests([now - i, OLD, now - 10 - i])[protocol]
            db.request("POST", path, body, headers)
        for _ in db.nodes:
            good = row(db, protocol=protocol, agent="good", key="fleet", client="127.0.0.1", events=6,
                       refused_events=3, refused_requests=0, indexes=["apps"])
            assert causes(good) == {"expired": 3} and len(good["nodes"]) == len(db.nodes), good
        db.request("POST", path, body, {**bearer("hunter2"), "User-Agent": "bad"})
        bad = row(db, protocol=protocol, agent="bad", key=None, events=0, refused_requests=1, last_accepted=None)
        assert causes(bad) == {"authentication": 0}, bad
    assert db.count("FROM apps") == 6 * 8
    row(db, protocol="elasticsearch", agent="good", events_per_second=0.1, sources=["web"])


def check_causes(db):
    bound = db.create_key(name="shop", scope="ingest", indexes=["shop"])
    reader = db.create_key(name="reader", scope="query")
    foreign = "0123456789abcdef" * 2
    cases = [
        ("POST /api/v1/ingest", "a\nb", bearer(bound), {"forbidden": 2}, "bound to shop"),
        ("POST /v1/logs", {}, bearer(reader), {"forbidden": 0}, '"key": "reader"'),
        ("GET /", None, bearer("${LYNXDB_KEY}"), {"authentication": 0}, "unexpanded"),
        ("POST /v1/traces", {}, {}, {"unknown_path": 0}, "/v1/traces"),
        (f"POST /v1/input/{foreign}?key={bound}", "a", {}, {"unknown_path": 0}, "/v1/input/***"),
        ("POST /v1/logs", "a", {"Content-Encoding": "br"}, {"unsupported": 0}, "gzip"),
        ("POST /services/collector", "{", {}, {"malformed": 0}, "Invalid data format"),
        ("POST /_bulk", BULK % "{", {}, {"malformed": 1}, "JSON"),
        ("POST /_bulk", '{"delete":{"_index":"a","_id":"1"}}\n', {}, {"invalid": 1}, "delete"),
        ("POST /api/v1/ingest", "a", {"X-Index": f"{bound} !"}, {"invalid": 0}, "letters"),
        ("POST /api/v1/ingest", "", {"Content-Length": str(1 << 40)}, {"too_large": 0}, "max_body_size"),
    ]
    for number, (request, body, headers, expected, words) in enumerate(cases):
        db.request(*request.split(), body, {**headers, "User-Agent": f"case {number}"})
        found = row(db, agent=f"case {number}")
        assert causes(found) == expected and words in json.dumps(found), found
    with socket.create_connection(db.address()) as cut:
        cut.sendall(f"POST /_bulk HTTP/1.1\r\nHost: a\r\nUser-Agent: cut\r\nAuthorization: Bearer {bound}\r\n"
                    "Content-Length: 99\r\n\r\n{".encode())
    assert causes(row(db, agent="cut")) == {"interrupted": 0}
    db.request("GET", "/", None, {"User-Agent": "only-reads"})
    everything = json.dumps(listing(db))
    assert not [text for text in (bound, reader, foreign, "hunter2", "only-reads") if text in everything]


def export(db, token, service):
    message = b"x"
    for field in (1, 5, 2, 2, 1):
        message = bytes([field << 3 | 2, len(message)]) + message
    url = "http://%s:%d/opentelemetry.proto.collector.%s/Export" % (*db.address("otlp.grpc_listen"), service)
    subprocess.run(["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "-H", "TE: trailers",
                    "-H", "Content-Type: application/grpc", "-H", f"Authorization: Bearer {token}",
                    "--data-binary", "@-", url],
                   input=struct.pack(">BI", 0, len(message)) + message, capture_output=True, timeout=30)


def check_grpc(db):
    token = db.create_key(name="collector", scope="ingest")
    export(db, token, GRPC_LOGS)
    export(db, "wrong", GRPC_LOGS)
    export(db, token, "trace.v1.TraceService")
    row(db, protocol="otlp-grpc", key="collector", client="127.0.0.1", events=1, refusals=[])
    assert set(causes(row(db, protocol="otlp-grpc", key=None))) == {"authentication", "unknown_path"}


def send(address, source, data, kind=socket.SOCK_STREAM):
    with socket.socket(type=kind) as sender:
        sender.bind((source, 0))
        sender.connect(address)
        sender.sendall(data)


def check_sockets(db):
    for listener, good in [("syslog", b"<13>hello\n"), ("gelf", b'{"short_message":"a","host":"h"}')]:
        for transport, kind in [("udp", socket.SOCK_DGRAM), ("tcp", socket.SOCK_STREAM)]:
            address = db.address(f"{listener}.{transport}")
            for last in (2, 3, 2, 9):
                send(address, f"127.0.0.{last}", good, kind)
            protocol = f"{listener}-{transport}"
            row(db, protocol=protocol, client="127.0.0.2", events=2, refusals=[])
            row(db, protocol=protocol, client="127.0.0.3", events=1)
            assert causes(row(db, protocol=protocol, client="127.0.0.9", events=0)) == {"network": 0}
    send(db.address("gelf.udp"), "127.0.0.3", b"\x1f\x8bbroken", socket.SOCK_DGRAM)
    assert causes(row(db, protocol="gelf-udp", client="127.0.0.3", refused_events=1)) == {"malformed": 1}
    send(db.address("syslog.tls"), "127.0.0.2", b"<13>not encrypted\n")
    assert causes(row(db, protocol="syslog-tls")) == {"tls": 0}
    send(db.address(), "127.0.0.4", b"<13>wrong port\r\n\r\n")
    assert causes(row(db, protocol="http", client="127.0.0.4")) == {"malformed": 0}


def forward(db, token, message):
    with socket.create_connection(db.address("fluent.listen"), 30) as link:
        rest = link.recv(4096).split(b"nonce")[1]
        nonce = rest[1:1 + (rest[0] & 31)] if rest[0] < 0xc0 else rest[5:5 + rest[4]]
        digest = hashlib.sha512(b"salt" + b"host" + nonce + b"shared").hexdigest()
        link.sendall(pack(["PING", "host", "salt", digest, token, ""]) + message)
        link.recv(4096)


def check_forward(db):
    entries = [[int(time.time()), {"log": "a"}], [OLD, {"log": "b"}]]
    forward(db, db.create_key(name="fluent", scope="ingest"), pack(["tag", entries]))
    assert causes(row(db, protocol="fluent-forward", key="fluent", events=1, refused_events=1)) == {"expired": 1}
    forward(db, "wrong", b"")
    assert causes(row(db, protocol="fluent-forward", key=None)) == {"authentication": 0}


def check_keys_see_their_own(db):
    db.post("/api/v1/ingest?index=secret", "a")
    for scope in ("ingest", "full"):
        key = db.create_key(name=f"team-{scope}", scope=scope, indexes=["team"])
        db.post("/api/v1/ingest?index=team", "a", bearer(key))
        send(db.address(), "127.0.0.5", ("POST /api/v1/ingest?index=team HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n"
                                         f"Authorization: Bearer {key}\r\n\r\na").encode())
        row(db, key=f"team-{scope}", client="127.0.0.5")
        clients = ["127.0.0.1"] if scope == "ingest" else ["127.0.0.1", "127.0.0.5"]
        for _ in db.nodes:
            seen = listing(db, bearer(key))
            assert [(each["key"], each["client"]) for each in seen["data"]["shippers"]] == [
                (f"team-{scope}", client) for client in clients] and seen["meta"]["scope"] == "own", seen
    assert db.request("GET", "/api/v1/shippers", None, bearer("wrong"))[0] == 401


def check_command(db):
    def shippers(*flags):
        return subprocess.run([db.binary, "shippers", "--server", "http://%s:%d" % db.address(), "--token",
                               db.headers["Authorization"].split()[1], *flags], env=db.environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True)

    db.post("/api/v1/ingest", "a", {"User-Agent": "fine"})
    db.request("POST", "/v1/logs", {}, {**bearer("wrong"), "User-Agent": "latest"})
    refused = [json.loads(line) for line in shippers("--refused").stdout.splitlines()]
    assert refused[0]["agent"] == "latest" and all(causes(each) for each in refused)
    table = shippers("--format", "table").stdout
    assert "fine" in table and "fix: " + refused[0]["refusals"][0]["remedy"] in table, table
    if db.is_cluster:
        db.nodes[2].kill()
        status, body = db.nodes[0].request("GET", "/api/v1/shippers")
        assert status == 200 and json.loads(body)["meta"]["silent_nodes"] == [db.nodes[2].name]


run([check_http_protocols, check_causes, check_grpc, check_sockets, check_forward, check_keys_see_their_own,
     check_command],
    settings={"fluent.shared_key": "shared", "ingest.allowed_networks": ["127.0.0.0/29"]}, keys=True,
    listeners=["syslog.udp", "syslog.tcp", "syslog.tls", "gelf.udp", "gelf.tcp", "fluent.listen", "otlp.grpc_listen"])
