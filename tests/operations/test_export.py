"""`lynxdb export` writes each event once, in lines with fixed members, and LynxDB reads them back unchanged."""

import json
import time
from collections import Counter
from datetime import datetime

import pytest
from export_support import DAY, TODAY, export_through_kills, exported, exported_lines, exporter, lynxdb, proxy, send
from testbed import await_true

pytestmark = pytest.mark.deployment(settings={"retention": "30d"})
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"


def test_query_and_import_give_back_the_same_events(server, deploy, tmp_path):
    sent = send(server, "main", range(700), 2) + send(server, "main", range(30), 3)
    lynxdb(server, "export", "n>=20", "-o", tmp_path / "some")
    assert exported(tmp_path / "some") == Counter(event for event in sent if event[1] >= 20)

    server.post("/api/v1/ingest/raw", "v=3.10 café".encode() + b" \xff\xfe\nsame\nsame\n",
                {"Content-Type": "text/plain"})
    server.post("/loki/api/v1/push?index=main", {"streams": [
        {"stream": {"trace": TRACE}, "values": [[f"{TODAY}123456789", "failed\n  at main"]]}]})
    folder = tmp_path / "all"
    assert "Exported 734 events" in lynxdb(server, "export", "-o", folder).stderr
    assert "Exported 0 events" in lynxdb(server, "export", "-o", folder).stderr
    assert len(exported_lines(folder)) == 734
    # What a killed run leaves behind is not read.
    (folder / ".uploads/unfinished").write_bytes(next(folder.glob("*/*.ndjson.zst")).read_bytes())

    target = deploy(1)
    for _ in range(2):
        lynxdb(target, "import", folder)
    for query, count in [("| eval type=typeof(v), text=tostring(v), size=len(_raw)", 734), (TRACE, 1),
                         ("host=h3 | stats count, max(_time) by _source", 1), ("| stats count", 1)]:
        expected, *others = [sorted(lynxdb(db, "query", query, *flags).stdout.splitlines())
                             for db, *flags in [[server], [server, "--file", folder], [target]]]
        assert [len(rows) for rows in (expected, *others)] == [count] * 3, query
        for row, from_file, imported in zip(expected, *others):
            assert row == from_file == imported, (row, from_file, imported)
    before, after = [sorted(lynxdb(db, "query", "--exact", "*").stdout.splitlines()) for db in (server, target)]
    assert before == after


def test_an_archive_gains_late_events_and_loses_none(server, tmp_path):
    archive = tmp_path / "archive"
    sent = send(server, "web", range(50), 9) + send(server, "web", range(50), 2)
    server.post("/api/v1/ingest?index=web", [{"n": 0, "time": int(time.time()) + 20 * 3600}])
    follow = ["--index", "web", "--follow", "--every", "100ms", "-o", archive]
    with exporter(server, *follow):
        await_true("the finished days", lambda: exported(archive) == sent)
        assert "is in use" in lynxdb(server, "export", *follow, code=1).stderr
        sent += send(server, "web", range(50, 60), 9)
        await_true("the late events", lambda: exported(archive) == sent)

    # The count of the day stays the same.
    lynxdb(server, "delete", "n<5", "--index", "web", "--yes")
    sent += send(server, "web", range(60, 65), 2)
    lynxdb(server, "indexes", "set", "web", "--retention", "5d", "--now", "--yes")
    await_true("the expiry", lambda: server.count("FROM web") == 50)
    with exporter(server, *follow):
        await_true("the late events", lambda: exported(archive) == sent)
        # A lost file is written again from what the server still has.
        lost = sorted(archive.glob("*/*.ndjson.zst"))[-1]
        lost.unlink()
        await_true("the lost file", lambda: exported(archive) == sent)


def test_an_archive_does_not_wait_for_a_day_that_would_expire(server, tmp_path):
    lynxdb(server, "indexes", "set", "brief", "--retention", "6h", "--now", "--yes")
    server.post("/api/v1/ingest?index=brief", [{"n": 1}])
    with exporter(server, "--index", "brief", "--follow", "-o", tmp_path):
        await_true("today's event", lambda: len(exported(tmp_path)) == 1)


def test_slow_queries_are_divided_and_wrong_answers_are_asked_for_again(server, tmp_path):
    sent = send(server, "main", range(400), 2) + send(server, "main", range(400), 3)
    faults = [lambda answer: answer[:len(answer) // 2], lambda answer: answer.split(b"\n", 1)[1]]

    def change(request, answer):
        start, end = [datetime.fromisoformat(request[name]) for name in ("from", "to")]
        if (end - start).total_seconds() > DAY / 2:
            return answer[:answer.find(b"\n") + 1] * request["exact"] + b'{"__error":{"code":"QUERY_TIMEOUT"}}\n'
        return faults.pop()(answer) if faults and request["exact"] else answer

    with proxy(server, change) as address:
        said = lynxdb(server, "export", "--from", TODAY - 4 * DAY, "--to", TODAY, "-o", tmp_path, "--server", address)
    assert exported(tmp_path) == sent and not faults and "counts" in said.stderr and "but sent" in said.stderr


def test_an_outage_that_looks_like_timeouts_is_waited_out(server, tmp_path):
    sent = send(server, "main", range(5), 2)
    faults = [b'{"__error":{"code":"QUERY_TIMEOUT"}}\n'] * 32  # Enough to divide all time into nanoseconds.
    with proxy(server, lambda _, answer: faults.pop() if faults else answer) as address:
        assert "retrying" in lynxdb(server, "export", "-o", tmp_path, "--server", address).stderr
    assert exported(tmp_path) == sent


def test_a_count_that_never_agrees_fails_and_a_later_run_keeps_its_start(server, tmp_path):
    start = int(time.time()) - 3600
    server.post("/api/v1/ingest", [{"n": n, "time": start + 600} for n in range(5)])
    starts = []

    def lose_an_event(request, answer):
        starts.extend([request["from"]] * (not request["exact"] and "to" not in request))
        return answer.split(b"\n", 1)[1] if request["exact"] else answer

    with proxy(server, lose_an_event) as address:
        for _ in range(2):
            failed = lynxdb(server, "export", "--since", "1h", "-o", tmp_path, "--server", address, "--timeout", "1ms",
                            code=3)
            assert "the server counts 5 events, but sent 4" in failed.stderr and not exported(tmp_path)
    assert len(starts) == 2 and starts[0] == starts[1]
    lynxdb(server, "export", "--since", "1h", "-o", tmp_path)
    assert len(exported(tmp_path)) == 5


def test_what_cannot_be_exported_is_refused(server, tmp_path):
    send(server, "main", range(5), 2)
    server.post("/api/v1/queries", {"name": "first", "q": "* | head 1"})
    for number, (arguments, code, words) in enumerate([
            (["* | stats count"], 4, "stats count"), (["| savedsearch first"], 4, "head 1"),
            (["| where n IN [search * | fields n]"], 4, "subsearch"), (["earliest=-9d"], 4, "--since"),
            (["| staats"], 4, "unknown command"), (["| fields - _raw"], 4, "whole events"),
            (["| eval _time=_time-3*86400", "--since", "4d"], 2, "changes _time"),
            (["--dialect", "logql"], 2, "SPL2"), (["-F", "csv"], 2, "NDJSON"), (["--every", "1s"], 2, "--follow")]):
        assert words in lynxdb(server, "export", *arguments, "-o", tmp_path / str(number), code=code).stderr
    assert "no events match" in lynxdb(server, "export", "n=99", "-o", tmp_path / "all").stderr
    lynxdb(server, "export", "-o", tmp_path / "all")
    assert "another search" in lynxdb(server, "export", "n=1", "-o", tmp_path / "all", code=1).stderr
    assert "empty folder" in lynxdb(server, "export", "-o", tmp_path, code=1).stderr
    assert "-o DIR" in lynxdb(server, "export", code=2).stderr
    assert "-o s3://bucket/key" in lynxdb(server, "export", "s3://bucket/key", code=2).stderr
    assert "lynxdb export" in lynxdb(server, "query", "*", "-o", "s3://bucket/key", code=2).stderr
    said = lynxdb(server, "export", "--dialect", "splunk", "index=main n=1", "-o", tmp_path / "splunk").stderr
    assert [json.loads(line["fields"])["n"] for line in exported_lines(tmp_path / "splunk")] == [1], said


@pytest.mark.deployment(keys=True)
def test_an_export_to_s3_survives_kills(s3, cluster, start_writers, tmp_path):
    sent = export_through_kills(cluster, s3, start_writers, tmp_path)
    missing = lynxdb(cluster, "export", "-o", "s3://no-such-bucket", code=2, AWS_ENDPOINT_URL=s3.endpoint,
                     AWS_REGION="us-east-1")
    assert "create the bucket, or correct its name in the s3:// URL" in missing.stderr
    assert exported(tmp_path) == sent
