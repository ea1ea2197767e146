"""What a killed client of the previous release began is finished by this one, and that release refuses our progress."""

import http.server
import signal
import subprocess
import sys
import threading
import time
import urllib.parse
from pathlib import Path

import pytest
from testbed import await_true

sys.path.append(str(Path(__file__).parents[1] / "upgrade"))
import release  # noqa: E402

EVENTS = 120


def lines(first, count):
    return "".join(f'{{"n":{n}}}\n' for n in range(first, first + count))


class Site(http.server.ThreadingHTTPServer):
    """Passes requests to the server, and kills the client once a chosen batch is stored. It is a bucket too."""

    def __init__(self, db, home):
        site = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                size = int(self.headers.get("Content-Length", 0))
                body = self.rfile.read(size)
                if len(body) < size:
                    return
                if self.path.startswith("/bucket"):
                    status, answer = 200, site.from_bucket(urllib.parse.urlsplit(self.path))
                else:
                    headers = {**self.headers, "Accept-Encoding": "identity"}
                    status, answer = db.request(self.command, self.path, body, headers)
                if "X-LynxDB-Batch-Id" in self.headers:
                    site.batches_left -= 1
                    if site.batches_left == 0:
                        return site.process.kill()
                self.send_response(status)
                self.send_header("Content-Length", str(len(answer)))
                self.send_header("ETag", '"e"')
                self.end_headers()
                self.wfile.write(answer)

            do_GET = do_POST

            def log_message(self, *_):
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        self.home, self.objects, self.batches_left, self.process = home, {}, 0, None
        self.modified = time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime())
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        if self.process:
            self.process.kill()
            self.process.wait()
        self.shutdown()
        self.server_close()

    def from_bucket(self, url):
        if "list-type" not in url.query:
            return self.objects[url.path.rsplit("/", 1)[1]].encode()
        listed = "".join(f'<Contents><Key>{key}</Key><LastModified>{self.modified}</LastModified><ETag>"e"</ETag>'
                         f"<Size>{len(text)}</Size></Contents>" for key, text in self.objects.items())
        return f"<ListBucketResult><IsTruncated>false</IsTruncated>{listed}</ListBucketResult>".encode()

    def start(self, binary, command, kill_at=0):
        url = f"http://127.0.0.1:{self.server_port}"
        self.batches_left = kill_at
        self.process = subprocess.Popen(
            [binary, *command, "--batch-size", "10"], cwd=self.home, stdin=subprocess.DEVNULL,
            env={"HOME": str(self.home), "LYNXDB_SERVER": url, "AWS_ENDPOINT_URL": url, "AWS_REGION": "here",
                 "AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b", "AWS_EC2_METADATA_DISABLED": "true"})
        return self.process


def one_file(site, deploy):
    (site.home / "app.log").write_text(lines(0, EVENTS))
    return ["ingest", "app.log"]


def small_files(site, deploy):
    (site.home / "logs").mkdir()
    for n in range(0, EVENTS, 2):
        (site.home / "logs" / f"{n:03}.log").write_text(lines(n, 2))
    return ["ingest", "logs"]


def followed_file(site, deploy):
    return [*one_file(site, deploy), "--follow"]


def followed_bucket(site, deploy):
    site.objects = {f"{n:03}": lines(n, 30) for n in range(0, EVENTS, 30)}
    return ["ingest", "--follow", "s3://bucket/"]


def history(site, deploy):
    loki, start = deploy(1), time.time_ns() - 3600 * 10**9
    values = [[str(start + n), lines(n, 1).strip()] for n in range(EVENTS)]
    loki.post("/loki/api/v1/push", {"streams": [{"stream": {"app": "a"}, "values": values}]})
    return ["import", "http://%s:%d" % loki.address(), "--since", "2h"]


@pytest.mark.parametrize("prepare", [one_file, small_files, followed_file, followed_bucket, history])
def test_each_event_arrives_once_through_an_upgrade_and_a_rollback(binary, server, deploy, enter, tmp_path, prepare):
    previous = release.NEWEST.path
    if reason := release.NEWEST.fault(previous):
        pytest.skip(f"the binary of release {release.NEWEST.name} is needed: {reason}")
    site = enter(Site(server, tmp_path))
    command = prepare(site, deploy)
    assert site.start(previous, command, kill_at=5).wait(60) == -signal.SIGKILL
    repeats_batches = prepare in (one_file, small_files)
    assert site.start(binary, command, kill_at=8 if repeats_batches else 3).wait(60) == -signal.SIGKILL
    stored = server.count("*")
    assert stored < EVENTS
    # A file that 0.11.0 has begun keeps its journal until there is something to add to it.
    if prepare is not one_file:
        assert site.start(previous, command).wait(60) > 0
        assert server.count("*") == stored

    client = site.start(binary, command)
    if "--follow" in command:
        await_true("all events", lambda: server.count("*") >= EVENTS)
        client.terminate()
    assert client.wait(60) == 0
    assert server.query("* | stats count, dc(_raw) as distinct") == [{"count": EVENTS, "distinct": EVENTS}]
