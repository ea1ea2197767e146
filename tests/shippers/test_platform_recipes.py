"""The part of the guide's recipes for queues and platforms that LynxDB does, with hand-made payloads."""

import base64
import gzip
import json
import re
import time
from pathlib import Path

from control_support import lynxdb
from payloads import ndjson

PAGE = (Path(__file__).resolve().parents[2] / "docs/guide/shippers/queues-and-platforms.md").read_text()
SECONDS = int(time.time()) - 600
STAMP = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(SECONDS))


def test_a_pubsub_push_is_decoded(server):
    Path(server.directory, "p.yaml").write_text(re.search(r"```yaml\n(pipeline: .*?)```", PAGE, re.DOTALL)[1])
    lynxdb(server, "apply", "p.yaml")
    entry = json.dumps({"timestamp": STAMP, "severity": "ERROR", "textPayload": "déjà vu???"}, ensure_ascii=False)
    for data in (base64.b64encode(entry.encode()).decode(), "not base64!"):
        server.post("/api/v1/ingest?source=pubsub",
                    {"message": {"data": data, "messageId": "1"}, "subscription": "projects/p/subscriptions/s"})
    assert server.query("severity=ERROR | table _time, _raw") == [{"_time": STAMP, "_raw": entry}]
    assert server.count('FROM main | search "not base64!"') == 1


def test_drains_and_windows_events_get_their_fields_and_times(server):
    entry = {"id": "1", "timestamp": SECONDS * 1000, "source": "lambda", "message": "hi", "statusCode": 500}
    server.post("/api/v1/ingest?source=vercel", ndjson([entry]), {"Content-Type": "application/x-ndjson"})
    server.post("/api/v1/ingest?source=cloudflare",
                gzip.compress(json.dumps({"EdgeStartTimestamp": SECONDS * 10**9, "EdgeResponseStatus": 502}).encode()),
                {"Content-Encoding": "gzip"})
    xml = ('<Event xmlns="http://schemas.microsoft.com/win/2004/08/events/event"><System><EventID>4625</EventID>'
           '</System><EventData><Data Name="TargetUserName">bob</Data></EventData></Event>')
    record = {"timeUnixNano": str(SECONDS * 10**9), "body": {"stringValue": xml}}
    server.post("/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": [record]}]}]})
    for search in ("_source=vercel statusCode=500", "_source=cloudflare EdgeResponseStatus=502",
                   "EventID=4625 TargetUserName=bob"):
        assert server.query(f"{search} | table _time") == [{"_time": STAMP}], search
