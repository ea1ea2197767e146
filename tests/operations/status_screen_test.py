"""On a terminal, `status` fits one screen and `cluster nodes` is readable; other output has every field."""

import fcntl
import http.server
import json
import os
import pty
import re
import struct
import subprocess
import sys
import termios
import threading
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster")]
from cluster import await_true  # noqa: E402
from deployment import run  # noqa: E402


def on_terminal(db, *words, port=None, columns=80, color=False):
    """The output on a terminal of 24 lines, and the exit code."""
    reader, writer = pty.openpty()
    fcntl.ioctl(writer, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
    environment = {**db.environment, "TERM": "xterm", "NO_COLOR": "" if color else "1"}
    server = f"http://127.0.0.1:{port or db.nodes[0].http_port}"
    process = subprocess.Popen([db.binary, *words, "--server", server], stdin=subprocess.DEVNULL, stdout=writer,
                               stderr=subprocess.DEVNULL, env=environment)
    os.close(writer)
    output = b""
    try:
        while piece := os.read(reader, 65536):
            output += piece
    except OSError:  # How a pty ends.
        pass
    os.close(reader)
    return output.decode().replace("\r\n", "\n"), process.wait(60)


def screen(db, *words, columns=80, **options):
    text, code = on_terminal(db, *words, columns=columns, **options)
    lines = text.splitlines()
    assert len(lines) <= 22 and max(map(len, lines)) <= columns, text
    assert not re.search(r'\d\.\d{4}[ ,\n]|\{"|\x1b', text), text
    return text, code


def summarises_a_healthy_deployment(db):
    db.post("/api/v1/ingest", [{"host": f"h{i}"} for i in range(1234)])
    await_true("the count", lambda: "1,234 stored" in screen(db, "status")[0])
    text, code = screen(db, "status")
    print(text)
    assert code == 0 and text.startswith("Healthy: " + ("3 of 3 nodes up" if db.is_cluster else "single server")), text
    assert on_terminal(db, "status", color=True)[0].startswith("\x1b[1;32mHealthy\x1b[0m")
    assert ("nodes up, can lose 1 more" in text) == db.is_cluster, text
    assert ("Peer port   mutual TLS" in text) == db.is_cluster, text
    nodes = screen(db, "cluster", "nodes", columns=160)[0]
    print(nodes)
    assert len(nodes.splitlines()) == 1 + len(db.nodes), nodes
    for node in db.nodes if db.is_cluster else []:
        assert re.search(rf"^{node.name} +alive +all .* \d+%", text, re.M), text
        assert re.search(rf"^{node.name} +alive .* [KM]?B .*:{node.http_port}$", nodes, re.M), nodes
    screen(db, "cluster", "nodes", columns=40)


def keeps_every_field_elsewhere(db):
    status = json.loads(db.nodes[0].request("GET", "/api/v1/status")[1])["data"]
    piped = subprocess.run([db.binary, "status", "--server", f"http://127.0.0.1:{db.nodes[0].http_port}"],
                           capture_output=True, env=db.environment, timeout=60).stdout
    assert json.loads(piped).keys() == status.keys()
    assert json.loads(on_terminal(db, "status", "--format", "json")[0]).keys() == status.keys()
    assert re.findall(r"^(\w+):", on_terminal(db, "status", "--all")[0], re.M) == list(status)
    assert on_terminal(db, "cluster", "nodes", "--all")[0].count("node_epoch: ") == len(db.nodes)


class CannedStatus(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"data": self.server.status}).encode())

    def log_message(self, *_):
        pass


def fits_a_large_cluster_with_many_problems(db):
    """Stands in for 100 nodes by repeating a real one."""
    status = json.loads(db.nodes[0].request("GET", "/api/v1/status")[1])["data"]
    cluster = json.loads(db.nodes[0].request("GET", "/api/v1/cluster/status")[1])["data"]
    cluster["nodes"] = [{**cluster["nodes"][0], "node_id": f"n{i}", "zone": "eu-1a", "disk": {},
                         "state": "fenced" if i == 77 else "alive"} for i in range(100)]
    status.update(cluster=cluster, receivers={"problems": ["receiver ops is failing: HTTP 500 \x1b[2J"]},
                  alerts={"rules": 40, "firing": 2, "problems": ["rule shop/Errors is failing: no such field"]})
    with http.server.HTTPServer(("127.0.0.1", 0), CannedStatus) as server:
        server.status = status
        threading.Thread(target=server.serve_forever, daemon=True).start()
        text = screen(db, "status", port=server.server_port)[0]
        for words in ("99 of 100 nodes up", "eu-1a", "2 firing", "shop/Errors is failing", "ops is failing: HTTP 500"):
            assert words in text, text
        assert re.search(r"^NODE .*\nn77 +fenced", text, re.M) and "more: lynxdb cluster nodes" in text, text
        status["alerts"]["problems"] *= 40
        for columns in (50, 80):
            assert "more: lynxdb status --all" in screen(db, "status", port=server.server_port, columns=columns)[0]
        server.shutdown()


def names_lost_nodes(db):
    if not db.is_cluster:
        return
    for node, verdict in ((db.nodes[2], "Degraded: 2 of 3"), (db.nodes[1], "Unhealthy: 1 of 3")):
        node.kill()
        await_true(verdict, lambda: screen(db, "status")[0].startswith(verdict))
        text, code = screen(db, "status")
        print(text)
        assert node.name in text.split("Needs attention")[1], text
    assert code == 1


run([summarises_a_healthy_deployment, keeps_every_field_elsewhere, fits_a_large_cluster_with_many_problems,
     names_lost_nodes])
