"""A command gives what it can read. If that is not everything, it says why and exits with 1."""

import gzip
import http.server
import io
import json
import lzma
import os
import random
import re
import subprocess
import threading
import time
import zipfile

import pytest

from test_places import KEEP_ALL, LINE, Client, tar_of
from testbed import await_true

NOISE = random.Random(2).randbytes(3000)


@pytest.fixture
def client(binary, tmp_path):
    return Client(binary, tmp_path)


class Pipe(io.BytesIO):
    """Makes zipfile write the sizes of members after their data."""

    def seek(self, *_):
        raise OSError("not seekable")


def zip_with(methods, out):
    with zipfile.ZipFile(out, "w") as archive:
        for name, method in methods.items():
            archive.writestr(name, LINE * 3, method)
    return out.getvalue()


def with_deflate64(out):
    data = bytearray(zip_with(dict.fromkeys("abc", zipfile.ZIP_DEFLATED), out))
    for signature, offset in ((b"PK\3\4", 8), (b"PK\1\2", 10)):
        data[data.index(signature, data.index(signature) + 4) + offset] = 9
    return bytes(data)


@pytest.mark.parametrize("name, content, events, why", [
    ("b.gz", gzip.compress(LINE * 3) + gzip.compress(LINE)[:12], 3, "ends in the middle"),
    ("b.tar", tar_of({"a": LINE, "b": LINE})[:1024], 1, "cut off after a"),
    ("b.zip", with_deflate64(io.BytesIO()), 6, "b.zip/b ("),
    ("b.zip", with_deflate64(Pipe()), 6, "b.zip/b ("),
    ("b.lz4", b"\x04\x22\x4d\x18" + NOISE, 0, "lz4 -dc"),
    ("b.br", NOISE, 0, "b.br (")], ids=range(6))
def test_the_rest_is_read_wherever_the_bad_file_is(client, name, content, events, why):
    files = {"a.log": LINE, name: content, "c.log": LINE}
    client.write({"all.tar": tar_of(files), **{"logs/" + one: files[one] for one in files}})
    for places in (["logs"], ["logs/*"], ["all.tar"], ["logs/" + one for one in files]):
        assert client.run("query", "-q", "| stats count", *places, code=1) == [{"count": events + 2}]
        assert why in client.said


def test_every_command_exits_with_1(client):
    client.write({"logs/a.gz": gzip.compress(LINE)[:12], "logs/b.log": LINE * 20,
                  "board.yaml": b"dashboard: t\npanels:\n  - title: n\n    query: '| stats count'\n"})
    for command in (["count", "-f"], ["sample", "-f"], ["fields", "-f"], ["formats"], ["import", "--dry-run"],
                    ["query", "--fail-on-empty", "absent"], ["query", "| head 1"], ["diff", "| stats count"],
                    ["shell"], ["dashboards", "show", "board.yaml"]):
        done = subprocess.run([client.binary, *command, "logs", "-q"], cwd=client.home, env=client.environment,
                              input=b"| stats count\n", capture_output=True, timeout=60, check=False)
        assert done.returncode == 1 and b"a.gz (ends in the middle" in done.stderr, (command, done.stderr)
    assert client.run("-q", "--sourcetype", "json", "| stats count", piped=b"{}\nno\n", code=1) == [{"count": 1}]
    assert "1 line could not be read" in client.said


def test_intact_files_in_rarer_forms_are_read(client):
    streamed = zip_with({"a": zipfile.ZIP_DEFLATED, "b": zipfile.ZIP_BZIP2, "c": zipfile.ZIP_LZMA}, Pipe())
    cloudwatch = b"".join(gzip.compress(json.dumps({
        "messageType": kind, "logEvents": [{"timestamp": 1773568800000, "message": "up"}] * 9}).encode())
        for kind in ("CONTROL_MESSAGE", "DATA_MESSAGE"))
    for content in (streamed, b"PK\7\x08" + streamed, lzma.compress(LINE * 9, lzma.FORMAT_ALONE), cloudwatch):
        client.write({"file": content})
        for place in ("file", "-"):
            assert client.run("| stats count", place, piped=content) == [{"count": 9}]
    client.write({"logs/serial.log": b"\x02up\x03\n" * 9})
    assert client.run("| stats count", "logs") == [{"count": 9}]


def test_binary_data_is_refused_unless_it_is_said_to_be_text(client, server):
    client.write({"noise": NOISE})
    assert client.run("| stats count", "noise", code=1) == [] and "binary data" in client.said
    client.send(server.address(), "noise", code=1)
    assert server.request("POST", "/api/v1/ingest/raw", NOISE)[0] == 400
    assert server.count("*") == 0
    assert client.run("--sourcetype", "raw", "| stats count", "noise")[0]["count"] > 0


def test_a_url_is_not_taken_for_a_path(client):
    for command in (["ingest", "--follow", "kafka://broker/logs"], ["ingest", "gs://bucket/a"], ["formats", "ftp://h"],
                    ["count", "-f", "https://host/a.log"], ["a=1", "https://host/a.log"], ["apply", "s3://b/k"],
                    ["query", "*", "-", "-o", "s3://b/k"], ["lookups", "put", "https://host/a.csv"],
                    ["ingest", "--follow", "--state-dir", "s3://b/k", "a.log"], ["server", "--data-dir", "s3://b"],
                    ["server", "--query.spill_dir", "s3://b"], ["pipelines", "test", "file:///a.yaml"]):
        client.run(*command, code=2)
        assert "URLs are not supported" in client.said and "hint:" in client.said, command
    assert os.listdir(client.home) == []


def follow_until(client, server, what, condition):
    """Gives the exit code and the log."""
    command = [client.binary, "ingest", "--follow", "--server", "http://%s:%d" % server.address(), "logs"]
    with subprocess.Popen(command, cwd=client.home, env=client.environment, stderr=subprocess.PIPE) as follower:
        try:
            await_true(what, condition)
        finally:
            follower.terminate()
        said = follower.communicate(timeout=60)[1].decode()
    return follower.returncode, said


@pytest.mark.deployment(settings={"retention": 0, "ingest.max_line_bytes": "4kb", "ingest.max_body_size": "64kb"})
def test_a_follower_keeps_long_lines_until_the_server_takes_them(client, server):
    lines = [json.dumps({"text": "x" * size, "size": size}) for size in (10, 5000, 20, 5_000_000, 30)]
    client.write({"a.log": "\n".join(lines).encode() + b"\n"}, "logs")
    code, said = follow_until(client, server, "the short lines", lambda: server.count("*") == 3)
    assert code == 1 and "2 lines are over the server's limit" in said and "0 rejected" in said, said
    (client.home / "logs/a.log").unlink()
    server.restart({"ingest.max_line_bytes": "8mb", "ingest.max_body_size": "10mb"})
    code, said = follow_until(client, server, "all lines", lambda: server.count("*") == 5)
    assert code == 0, said
    assert server.query("| sort size | eval bytes=len(_raw) | table bytes") == [
        {"bytes": size} for size in sorted(map(len, lines))]


@pytest.mark.deployment(settings={"retention": 0, "ingest.max_fields_per_event": 20})
def test_a_follower_keeps_lines_with_too_many_fields_until_the_server_takes_them(client, server):
    widths = (2, 50, 3, 60, 4)
    lines = [json.dumps({"width": width, **{f"f{n}": n for n in range(width)}}) for width in widths]
    lines.insert(2, json.dumps({"event": "no setting lets it in, so it is not kept", "sourcetype": "s" * 5000}))
    client.write({"a.log": "\n\n".join(lines).encode() + b"\n"}, "logs")
    code, said = follow_until(client, server, "the narrow lines", lambda: server.count("*") == 3)
    assert code == 1 and "2 lines are over the server's limit" in said and "1 rejected" in said, said
    (client.home / "logs/a.log").unlink()
    server.restart({"ingest.max_fields_per_event": 100})
    code, said = follow_until(client, server, "all lines", lambda: server.count("*") == 5)
    assert code == 0, said
    assert server.query("| sort width | table width") == [{"width": width} for width in sorted(widths)]


@pytest.mark.deployment(settings={"retention": 0, "ingest.max_fields_per_event": 20})
def test_a_follower_keeps_wide_lines_among_multiline_events_and_many_rejections(client, server):
    trace = "2026-01-15 10:00:00 ERROR failed\n\tat a.B.c(B.java:1)\n"
    wide = "".join(json.dumps({"line": line, **{f"f{n}": n for n in range(25)}}) + "\n" for line in range(120))
    client.write({"a.log": (trace * 200 + wide + trace).encode()}, "logs")
    code, said = follow_until(client, server, "the traces", lambda: server.count("*") == 201)
    assert code == 1 and "120 lines are over the server's limit" in said and "0 rejected" in said, said
    (client.home / "logs/a.log").unlink()
    server.restart({"ingest.max_fields_per_event": 100})
    code, said = follow_until(client, server, "all lines", lambda: server.count("*") == 321)
    assert code == 0, said
    assert server.query("f0=0 | stats count, dc(line) as lines") == [{"count": 120, "lines": 120}]


@pytest.mark.deployment(settings={"retention": 0, "ingest.max_line_bytes": "4kb", "ingest.max_fields_per_event": 20})
def test_lines_that_are_still_rejected_do_not_delay_the_others(client, server):
    wide = json.dumps({f"f{n}": n for n in range(25)}) + "\n"
    long = json.dumps({"text": "x" * 5000}) + "\n"
    client.write({"a.log": (wide * 18 + long * 6 + '{"n":1}\n').encode()}, "logs")
    follow_until(client, server, "a later file", lambda: goes_on_after(1, client, server))
    server.restart({"ingest.max_line_bytes": "8kb", "ingest.max_fields_per_event": 20})
    began = time.monotonic()
    code, said = follow_until(client, server, "the long lines", lambda: server.count("*") == 8)
    assert time.monotonic() - began < 20
    assert code == 1 and "lines are over the server's limit on size or fields" in said, said
    assert "not read" not in said and "too long" not in said, said


@pytest.mark.deployment(settings={"retention": 0})
def test_a_follower_pauses_after_16_mb_of_lines_that_are_still_rejected(client, server):
    def rejected():
        return int(re.search(rb"(?m)^lynxdb_ingest_errors_total (\d+)", server.request("GET", "/metrics")[1])[1])

    client.write({"a.log": (b"x" * (2 << 20) + b"\n") * 17 + b"short\n"}, "logs")
    follow_until(client, server, "a later file", lambda: goes_on_after(1, client, server))
    before, began = rejected(), time.monotonic()
    code, said = follow_until(client, server, "a third round", lambda: rejected() >= before + 18)
    assert time.monotonic() - began >= 1 + 2, "three rounds have two pauses"
    assert code == 1 and "17 lines are over the server's limit" in said, said


@pytest.mark.deployment(settings={"retention": 0})
@pytest.mark.parametrize("way", ["follow", "ingest", "http"])
def test_a_trace_has_the_time_of_its_rejected_first_line(client, server, way):
    text = "".join(f"2026-01-15 10:0{n}:00,000 ERROR job failed {'x' * size}\n"
                   f"java.lang.IllegalStateException: of n={n}\n\tat a.B.run(B.java:1)\n"
                   for n, size in enumerate((1_200_000, 1, 1_200_000, 1, 1_200_000, 1_200_000, 1))).encode()
    client.write({"a.log": text}, "logs")
    if way == "follow":
        follow_until(client, server, "the traces", lambda: server.count("*") == 7)
    elif way == "ingest":
        client.send(server.address(), "logs/a.log", code=1)
    else:
        server.request("POST", "/api/v1/ingest/raw", text)
    assert server.query('| eval at=strftime(_time, "%H:%M") | sort n | table n, at') == [
        {"n": n, "at": f"10:0{n}"} for n in range(7)]


def goes_on_after(events, client, server):
    """Adds a file once that many events are stored. When it arrives, the follower has read all earlier answers."""
    later = client.home / "logs/later.log"
    if server.count("*") == events and not later.exists():
        later.write_text("later\n")
    return server.count("*") == events + 1


@pytest.mark.deployment(settings={"retention": 0, "ingest.max_fields_per_event": 20})
def test_a_follower_keeps_the_rest_of_a_wide_event_that_is_split_when_sent_alone(client, server):
    head = "web1 2026-01-15 10:00:00 "
    wide = head + " ".join(f"f{n}={n}" for n in range(25))
    client.write({"a.log": f"{head}one\n{wide}\nand so on\n{head}two\n".encode()}, "logs")

    code, said = follow_until(client, server, "a later file", lambda: goes_on_after(3, client, server))
    assert code == 1 and "1 line is over the server's limit" in said, said
    server.restart({"ingest.max_fields_per_event": 100})
    code, said = follow_until(client, server, "the wide line", lambda: server.count("f0=0") == 1)
    assert code == 0 and server.count("*") == 5, said


class ServerThatReturnsNoEvents(http.server.ThreadingHTTPServer):
    """Passes requests on, but ignores X-LynxDB-Return-Oversized as release 0.11 does."""

    def __init__(self, server):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                headers = {name: value for name, value in self.headers.items()
                           if name not in ("X-LynxDB-Return-Oversized", "Accept-Encoding")}
                status, answer = server.request(self.command, self.path, body, headers)
                self.send_response(status)
                self.send_header("Content-Length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer)

            do_GET = do_POST

        super().__init__(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def address(self):
        return self.server_address

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


@pytest.mark.deployment(settings={"retention": 0, "ingest.max_line_bytes": "4kb"})
def test_a_follower_keeps_long_lines_that_the_server_does_not_return(client, server):
    text = "".join(json.dumps({"text": "x" * size}) + "\n" for size in (10, 5000, 20))
    client.write({"a.log": text.encode()}, "logs")

    with ServerThatReturnsNoEvents(server) as old:
        code, said = follow_until(client, old, "a later file", lambda: goes_on_after(2, client, server))
    assert code == 1 and "1 line is over the server's limit" in said and "0 rejected" in said, said
    server.restart({"ingest.max_line_bytes": "8kb"})
    code, said = follow_until(client, server, "all lines", lambda: server.count("*") == 4)
    assert code == 0, said


@KEEP_ALL
def test_a_follower_ends_with_1_while_a_file_is_damaged(client, server):
    client.write({"a.gz": gzip.compress(LINE)[:12], "b.log": LINE}, "logs")
    code, said = follow_until(client, server, "the other file", lambda: server.count("*") == 1)
    assert code == 1 and "left out: cannot read" in said, said
