"""Events, a faulty proxy and independent readers for the tests of `lynxdb export`."""

import json
import re
import subprocess
import threading
import time
import uuid
from collections import Counter
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from testbed import OUTAGE, await_true, check_exact

DAY = 86400
TODAY = int(time.time()) // DAY * DAY
COLUMNS = {"lynxdb_export": int, **dict.fromkeys(
    ["_time", "_id", "_index", "_source", "host", "_sourcetype", "_raw", "fields", "exact"], str)}
VALUES = [1, 1.0, 2.5, "1", True, 1e300, -2**63, 2**70, "", "é\n\0", [1, "a"], [7], {"time": "x"}, [{"a": 1}]]


def url(node):
    return f"http://{node.host}:{node.http_port}"


def environment(db, **more):
    token = db.headers.get("Authorization", "").removeprefix("Bearer ")
    return {**db.environment, "HOME": db.directory, "LYNXDB_TOKEN": token,
            "LYNXDB_SERVER": ",".join(map(url, db.nodes)), **more}


def lynxdb(db, *arguments, code=0, **variables):
    done = subprocess.run([db.binary, *map(str, arguments)], env=environment(db, **variables), cwd=db.directory,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=280)
    assert done.returncode == code, (arguments, done.returncode, done.stderr)
    return done


@contextmanager
def exporter(db, *arguments, **variables):
    """Is killed at the end."""
    with subprocess.Popen([db.binary, "export", *map(str, arguments)], env=environment(db, **variables),
                          stdin=subprocess.DEVNULL, cwd=db.directory) as process:
        try:
            yield process
        finally:
            process.kill()


def send(db, index, numbers, days_ago):
    """The events have hundreds of fields between them, which change their types."""
    events = [{"n": n, "time": TODAY - days_ago * DAY + n * 7919 % DAY, "host": f"h{n % 7}",
               "v": VALUES[n % len(VALUES)], f"f{n % 300}": VALUES[n % 11]} for n in numbers]
    db.post(f"/api/v1/ingest?index={index}", events)
    return Counter({(time.strftime("%Y-%m-%d", time.gmtime(TODAY - days_ago * DAY)), n): 1 for n in numbers})


def exported_lines(folder):
    lines = []
    for path in Path(folder).glob("*/*.ndjson.zst"):
        for text in subprocess.check_output(["zstd", "-dc", path]).splitlines():
            line = json.loads(text)
            assert [(name, type(value)) for name, value in line.items()] == list(COLUMNS.items())
            assert re.fullmatch(path.parent.name + r"T\d\d:\d\d:\d\d\.\d{9}Z", line["_time"])
            lines.append(line)
    return lines


def exported(folder):
    """In the form that send() returns."""
    return Counter((line["_time"][:10], json.loads(line["fields"])["n"]) for line in exported_lines(folder))


@contextmanager
def proxy(db, change):
    """A load balancer, which gives its URL. `change(request, answer)` returns the answer to a streamed query."""
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
            names = [name for name in ("Authorization", "Content-Type") if name in self.headers]
            try:
                node = db.running()[0]
                status, answer = node.request(self.command, self.path, body, {n: self.headers[n] for n in names})
                answer = change(json.loads(body), answer) if body and status == 200 else answer
                self.send_response(status)
                self.end_headers()
                self.wfile.write(answer)
            except OSError:
                pass  # The test has killed that node or the exporter.

        do_POST = do_GET

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,)).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def export_through_kills(cluster, s3, start_writers, folder):
    """Exports to a bucket while events arrive, and the exporter and then a node are killed. Copies the bucket to
    `folder`, and returns the events that were sent."""
    sent = sum((send(cluster, "web", range(3000), days) for days in range(2, 6)), Counter())
    send(cluster, "private", range(10), 2)
    bucket = f"export-{uuid.uuid4().hex}"
    s3.request("PUT", f"/{bucket}")
    variables = {"AWS_ENDPOINT_URL": s3.endpoint, "AWS_REGION": "us-east-1",
                 "LYNXDB_TOKEN": cluster.create_key(name="web", scope="query", indexes=["web"])}
    for node in cluster.nodes:
        await_true("the key", lambda: node.request(
            "GET", "/api/v1/indexes", None, {"Authorization": "Bearer " + variables["LYNXDB_TOKEN"]})[0] == 200)
    writers = start_writers(cluster, threads=1, retry=OUTAGE)
    victim = cluster.metadata_leader()
    running, killed, reads = [], [], []

    def kill_in_the_middle(request, answer):
        if not request["exact"] or b'{"__meta"' not in answer:
            return answer
        reads.append(request)
        if len(reads) not in (2, 3):
            return answer
        killed.append(await_true("the exporter", lambda: running)[0] if len(reads) == 2 else victim)
        killed[-1].kill()
        return answer[:len(answer) // 2]

    with proxy(cluster, kill_in_the_middle) as address:
        arguments = ["--index", "*", "--to", TODAY - DAY, "-o", f"s3://{bucket}/logs", "--server", address]
        with exporter(cluster, *arguments, **variables) as process:
            running.append(process)
            assert process.wait(200) == -9
        said = lynxdb(cluster, "export", *arguments, **variables).stderr
    assert len(killed) == 2 and "Exported 9,000 events" in said and "has all 12,000 " in said, said
    writers.stop()
    check_exact(writers, cluster.running())
    for key in re.findall("<Key>(.*?)</Key>", s3.request("GET", f"/{bucket}").decode()):
        path = folder / key.removeprefix("logs/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(s3.request("GET", f"/{bucket}/{key}"))
    counted = lynxdb(cluster, "count", "--file", f"s3://{bucket}/logs/", **variables).stdout
    assert json.loads(counted) == {"count": len(sent)}
    return sent
