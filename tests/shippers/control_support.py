"""Senders for every protocol, and other helpers for the tests of pipelines and quotas."""

import base64
import http.client
import json
import socket
import struct
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path

from deployment import event_time, pack
from payloads import CHANNEL, ndjson

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "support"))
from secrets_on_disk import find_text  # noqa: E402

LISTENERS = ["syslog.udp", "syslog.tcp", "gelf.udp", "gelf.tcp", "fluent.listen", "otlp.grpc_listen"]


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def call(db, method, path, body=None, status=200, headers=None):
    got, answer = db.request(method, "/api/v1" + path, body, headers)
    assert got == status, f"{method} {path}: {got} {answer[:600]}"
    answer = json.loads(answer)
    return answer["data"] if status == 200 else answer["error"]


def define(db, kind, name, **members):
    call(db, "PUT", f"/definitions/{kind}/{name}", {kind: name, **members})


def undefine(db, kind, name):
    call(db, "DELETE", f"/definitions/{kind}/{name}")


def lynxdb(db, *arguments, code=0):
    """Standard output and standard error of the command line, against the next node."""
    token = getattr(db, "headers", {}).get("Authorization", "").removeprefix("Bearer ")
    done = subprocess.run([db.binary, *arguments, "--server", "http://%s:%d" % db.address()], cwd=db.directory,
                          env={**db.environment, "LYNXDB_TOKEN": token, "HOME": db.directory},
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
    assert code is None or done.returncode == code, (arguments, done.stdout, done.stderr)
    return done.stdout + done.stderr


def post(address, path, body, headers):
    """(status, Retry-After, text)."""
    with closing(http.client.HTTPConnection(*address, timeout=60)) as connection:
        connection.request("POST", path, body, headers)
        response = connection.getresponse()
        return response.status, response.getheader("Retry-After"), response.read().decode(errors="replace")


def http_requests(text, extra):
    """By protocol: path, body and headers of one event with the line `text`, and a field beside it."""
    ns = time.time_ns()
    as_json = {"Content-Type": "application/json"}
    record = {"timeUnixNano": str(ns), "body": {"stringValue": text},
              "attributes": [{"key": "extra", "value": {"stringValue": extra}}]}
    return {
        "http": ("/api/v1/ingest", json.dumps({"event": text, "host": extra, "fields": {"extra": extra}}), as_json),
        "raw": ("/api/v1/ingest/raw", text, {"X-Source": extra, "X-LynxDB-Batch-Id": f"{extra}-{ns}"}),
        "bulk": ("/_bulk", ndjson([{"create": {"_index": extra, "_id": f"{extra}-{ns}"}},
                                   {"message": text, "extra": [extra], extra: 1}]), as_json),
        "document": ("/logs/_doc", json.dumps({"message": text, "extra": extra}), as_json),
        "otlp": ("/v1/logs", json.dumps({"resourceLogs": [{"scopeLogs": [{"logRecords": [record]}]}]}), as_json),
        "loki": ("/loki/api/v1/push",
                 json.dumps({"streams": [{"stream": {"extra": extra}, "values": [[str(ns), text]]}]}), as_json),
        "hec": ("/services/collector/event", json.dumps({"event": text, "fields": {extra: extra}}), CHANNEL),
        "hec_raw": ("/services/collector/raw", text, CHANNEL),
        "datadog": ("/api/v2/logs", json.dumps([{"message": text, "ddtags": "extra:" + extra}]), as_json),
        "firehose": ("/api/v1/ingest/firehose",
                     json.dumps({"records": [{"data": base64.b64encode(text.encode()).decode()}]}),
                     {"X-Amz-Firehose-Request-Id": f"firehose-{ns}",
                      "X-Amz-Firehose-Common-Attributes": json.dumps({"commonAttributes": {"extra": extra}})}),
        "journal": ("/upload", f"__CURSOR={extra}-{ns}\n__REALTIME_TIMESTAMP={ns // 1000}\nMESSAGE={text}\n"
                               f"EXTRA={extra}\n\n", {"Content-Type": "application/vnd.fdo.journal"}),
    }


def grpc_export(db, text, headers=None):
    """The response's headers and trailers."""
    message = text.encode()
    for field in (1, 5, 2, 2, 1):
        size = len(message)
        message = bytes([field << 3 | 2, size & 0x7f | 0x80, size >> 7]) + message
    url = "http://%s:%d/opentelemetry.proto.collector.logs.v1.LogsService/Export" % db.address("otlp.grpc_listen")
    options = [word for name, value in (headers or {}).items() for word in ("-H", f"{name}: {value}")]
    return subprocess.run(["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "-D", "-", "-H", "TE: trailers",
                           "-H", "Content-Type: application/grpc", *options, "--data-binary", "@-", url],
                          input=struct.pack(">BI", 0, len(message)) + message, capture_output=True,
                          timeout=60).stdout.decode(errors="replace")


def send_to_port(db, listener, data):
    kind = socket.SOCK_DGRAM if listener.endswith("udp") else socket.SOCK_STREAM
    with socket.socket(type=kind) as sender:
        sender.connect(db.address(listener))
        sender.sendall(data)


def send_through_all_protocols(db, text, extra):
    """One event each. Returns their number."""
    requests = http_requests(text, extra)
    for path, body, headers in requests.values():
        status, answer = db.request("POST", path, body, headers)
        assert 200 <= status < 300, (path, status, answer)
    assert "grpc-status: 0" in grpc_export(db, text)
    gelf = json.dumps({"version": "1.1", "host": extra, "short_message": text, "_extra": extra}).encode()
    syslog = f'<13>1 - {extra} app - - [a@1 extra="{extra}"] {text}\n'.encode()
    forward = pack([extra, [[event_time(time.time_ns()), {"log": text, "extra": extra}]]])
    ports = {"syslog.udp": syslog, "syslog.tcp": syslog, "gelf.udp": gelf, "gelf.tcp": gelf + b"\0",
             "fluent.listen": forward}
    for listener, data in ports.items():
        send_to_port(db, listener, data)
    return len(requests) + 1 + len(ports)


def files_with(db, text):
    """Of all nodes: data directories, their own logs, and the object store."""
    return find_text(db.binary, text, db.directory)
