"""A team that uses up a limit does not lock others out, on one server and on three nodes.
Run: fair_shares_test.py LYNXDB"""

import json
import os
import pty
import socket
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import await_true, run  # noqa: E402


def team_key(db, name):
    return {"Authorization": "Bearer " + db.create_key(name=name, indexes=[name + "-*"])}


def status_screen(db, node):
    """The words that `lynxdb status` shows on a terminal."""
    reader, writer = pty.openpty()
    environment = {**db.environment, "TERM": "xterm", "LYNXDB_SERVER": f"http://{node.host}:{node.http_port}",
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    with subprocess.Popen([db.binary, "status"], stdin=subprocess.DEVNULL, stdout=writer, env=environment):
        os.close(writer)
        output = b""
        try:
            while piece := os.read(reader, 65536):
                output += piece
        except OSError:  # How a pty ends.
            os.close(reader)
    return " ".join(output.decode().split())


def check_a_new_store_keeps_names_out_of_public_metrics(db):
    node, payroll = db.nodes[0], team_key(db, "payroll")
    assert node.request("POST", "/api/v1/ingest?index=payroll-eu", b"one", payroll)[0] == 200
    await_true("usage", lambda: b"payroll-eu" in node.request("GET", "/metrics")[1])
    status, page = node.request("GET", "/metrics", None, {"Authorization": ""})
    assert status == 200 and b"lynxdb_events " in page and b"payroll" not in page


def check_an_abandoned_upload_is_not_stored(db):
    node, team = db.nodes[0], team_key(db, "uploads")
    table = (",".join(f"c{i}" for i in range(30)) + "\n" + "1\n" * 4_000_000).encode()
    with socket.create_connection((node.host, node.http_port)) as client:
        client.sendall(f"PUT /api/v1/lookups/left HTTP/1.1\r\nHost: test\r\nAuthorization: {team['Authorization']}\r\n"
                       f"Content-Length: {len(table)}\r\n\r\n".encode() + table)
        client.shutdown(socket.SHUT_WR)
        client.settimeout(60)
        assert client.recv(100) == b"", "the server answered a client that had left"
    assert node.request("PUT", "/api/v1/lookups/kept", b"a\n1\n", team)[0] == 200
    db.restart()  # Waits for whatever still runs.
    listed = await_true("the tables", lambda: json.loads(node.request("GET", "/api/v1/lookups", None, team)[1])
                        .get("data", {}).get("lookups"))
    assert [one["name"] for one in listed] == ["kept"]


def check_one_team_cannot_take_all_indexes(db):
    node, greedy, other = db.nodes[0], team_key(db, "greedy"), team_key(db, "other")
    events = "".join(json.dumps({"event": "x", "index": f"greedy-{i}"}) for i in range(1010))
    node.request("POST", "/services/collector", events.encode(), greedy)
    status, answer = node.request("POST", "/api/v1/ingest?index=greedy-more", b"x", greedy)
    assert status == 422 and b"maximum number of indexes" in answer, answer
    assert node.request("POST", "/api/v1/ingest?index=other-new", b"x", other)[0] == 200
    assert node.request("POST", "/api/v1/ingest?index=unbound-new", b"x")[0] == 200
    reached = json.loads(node.request("GET", "/api/v1/status")[1])["data"]["limits"]["reached"]
    assert [(hit["limit"], "greedy" in hit["team"]) for hit in reached] == [("indexes", True)]
    assert "reached the limit indexes" in status_screen(db, node)


run([check_a_new_store_keeps_names_out_of_public_metrics, check_an_abandoned_upload_is_not_stored,
     check_one_team_cannot_take_all_indexes], keys=True)
