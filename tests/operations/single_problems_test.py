"""A single server reports its problems too: a used object store, and listeners that are full under a low file limit.
tests/cluster/problems.py covers clusters."""

import contextlib
import json
import resource
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import Deployment, await_true  # noqa: E402

LISTENERS = ["syslog.tcp", "fluent.listen", "otlp.grpc_listen"]


def causes(db):
    """The same in both routes and in the metrics."""
    [status, cluster] = [[problem["cause"] for problem in json.loads(db.request("GET", path)[1])["data"]["problems"]]
                         for path in ("/api/v1/status", "/api/v1/cluster/status")]
    gauges = [line for line in db.request("GET", "/metrics")[1].decode().splitlines()
              if line.startswith("lynxdb_problem{")]
    assert status == cluster == [line.split('cause="')[1].split('"')[0] for line in gauges], (status, cluster, gauges)
    code, health = db.request("GET", "/health")
    assert (code, json.loads(health)["status"]) == (200, "degraded" if status else "ok"), health
    return status


def lose_disk(db):
    db.nodes[0].stop()
    db.nodes[0].wipe()


def check_used_store(binary):
    db = Deployment(binary, 1)
    db.settings["storage.object_store"] = f"file://{db.directory}/objects"
    with db:
        lose_disk(db)
        db.start()
        assert causes(db) == [], "the first server stored nothing"
        assert db.request("PUT", "/api/v1/definitions/macro/all", "macro: all\ndefinition: '*'\n")[0] == 200
        db.post("/api/v1/cluster/flush", "")
        lose_disk(db)
        db.start()
        await_true("the problem", lambda: b"definitions of cluster" in db.request("GET", "/health")[1], 30)
        assert causes(db) == ["foreign_data"]

        lose_disk(db)
        subprocess.run([binary, "cluster", "rebuild", "--config", f"{db.nodes[0].directory}/config.yaml"],
                       env=db.environment, stdin=subprocess.DEVNULL, check=True, timeout=60)
        db.start()
        assert db.request("GET", "/api/v1/definitions/macro/all")[0] == 200
        assert causes(db) == []


def check_full_listeners(binary):
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    for flooded in (LISTENERS[:1], LISTENERS[2:], [*LISTENERS, None]):
        db = Deployment(binary, 1, listeners=LISTENERS)
        db.nodes[0].launcher = ["prlimit", "--nofile=256:256"]
        with db, contextlib.ExitStack() as stack:
            assert causes(db) == []
            for listener in flooded:
                for _ in range(300):
                    stack.enter_context(socket.create_connection(db.address(listener), 20))
            await_true("the problem", lambda: b"limit of 32 connections" in db.request("GET", "/health")[1], 30)
            assert causes(db) == ["connection_limit"]
            db.post("/api/v1/ingest", "needle")
            db.post("/api/v1/cluster/flush", "")
            assert db.count("needle") == 1
            assert "Too many open files" not in db.nodes[0].log_text()


signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
for check in (check_used_store, check_full_listeners):
    began = time.monotonic()
    check(sys.argv[1])
    print(f"ok {check.__name__} ({time.monotonic() - began:.1f} s)")
