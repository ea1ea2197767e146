"""Exports of other tools give the same events from a file, after `lynxdb ingest` and after a POST."""
import json
import subprocess

import pytest

TIME = "2026-01-05T08:00:00Z"
LINE = "ERROR no stock ms=7"
# Each holds one error of TIME that took 7 ms.
EXPORTS = {
    "splunk": {"preview": False, "fields": ["_time", "_raw"], "rows": [[TIME, LINE]]},
    "azure": {"tables": [{"columns": [{"name": "TimeGenerated"}, {"name": "Message"}, {"name": "SeverityLevel"}],
                          "rows": [[TIME, "INFO stock ms=7", 3]]}]},
    "graylog": {"query": "*", "time": 4, "messages": [
        {"message": {"timestamp": TIME, "message": "stock ms=7", "level": 3}, "index": "graylog_0"}]},
    "datadog": {"data": [{"id": "x", "attributes": {"timestamp": TIME, "status": "error", "message": "stock ms=7"}}]},
    "sumo": {"fields": [{"name": "_raw"}], "messages": [{"map": {"_messagetime": "1767600000000", "_raw": LINE}}]},
    "elastic": {"_index": "logs", "_source": {"@timestamp": TIME, "log": {"level": "error"}, "msg": "stock", "ms": 7}},
    "hub": {"Findings": [{"CreatedAt": TIME, "Severity": {"Label": "HIGH"}, "Title": "stock", "ms": 7}]},
    "guardduty": {"createdAt": TIME, "severity": 8, "service": {"serviceName": "guardduty"}, "a": "stock", "ms": 7},
    "insights": f'@timestamp,@message\n2026-01-05 08:00:00.000,"{LINE}\n"\n',
    "windows": f"Event[0]:\n  Date: {TIME}\n  Event ID: 7\n  Level: Error\n  Description:\nstock ms=7\n",
}


@pytest.mark.deployment(settings={"retention": 0})
def test_every_way_in_finds_the_original_event(server, binary, tmp_path):
    node = server.running()[0]
    environment = {"HOME": str(tmp_path), "LYNXDB_SERVER": f"http://{node.host}:{node.http_port}"}

    def run(*arguments):
        return subprocess.run([binary, *arguments], env=environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, check=True, timeout=120).stdout

    query, row = "stock _level=error | table _time, ms", {"_time": TIME, "ms": 7}
    for name, export in EXPORTS.items():
        path = tmp_path / name
        path.write_text(export if isinstance(export, str) else json.dumps(export))
        assert json.loads(run("query", "--format", "ndjson", "-f", path, query) or "null") == row, name
        run("ingest", "--source", name, path)
        server.post(f"/api/v1/ingest?source={name}", path.read_text())
        assert server.query(f"source={name} {query}") == [row, row], name


def test_a_body_with_a_batch_id_is_read_like_any_other(server):
    event = {"level": "info", "msg": "updated", "records": [{"a": 1}, {"a": 2}]}
    server.post("/api/v1/ingest?source=plain", event)
    answer = server.post("/api/v1/ingest?source=retried", event, {"X-LynxDB-Batch-Id": "one"})
    assert answer == {"data": {"accepted": 1, "failed": 0}}
    assert (server.count("source=plain"), server.count("source=retried")) == (1, 1)
