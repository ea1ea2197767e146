"""A body with a batch id and a followed file give the same events as a query on the file itself."""

import json
import os
import subprocess
import time

import pytest
from payloads import KUBERNETES_TAG, forward, iso
from deployment import event_time
from testbed import await_true

NOW = int(time.time()) - 600


def rows(first, count, cells):
    return "".join(time.strftime("%Y-%m-%d %H:%M:%S,", time.gmtime(NOW + n)) + cells + "\n"
                   for n in range(first, first + count))


EVENT = {"time": iso(NOW * 10**9), "level": "error", "msg": "sync failed", "user": {"id": 7},
         "records": [{"id": 1}, {"id": 2}]}
# The text of a file, a query, and its answer.
INPUTS = {
    "event.json": (json.dumps(EVENT) + "\n", "| stats count, max(user.id) AS user", {"count": 1, "user": 7}),
    "columns.csv": ("time,user,amount\n" + rows(0, 20, "amy,1") + "time,order,user,amount\n" + rows(20, 5, "9,bo,100"),
                    "| stats count, sum(amount) AS amount", {"count": 25, "amount": 520}),
    "zone.csv": ("Time (GMT+2),user,amount\n" + rows(0, 20, "amy,1"), "| stats count, min(_time) AS first",
                 {"count": 20, "first": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(NOW - 7200))}),
}


@pytest.mark.parametrize("name", INPUTS)
def test_every_way_in(binary, server, enter, tmp_path, name):
    text, query, answer = INPUTS[name]
    path = tmp_path / name
    path.write_text(text)
    environment = {**os.environ, "LYNXDB_SERVER": "http://%s:%d" % server.address(), "TZ": "UTC"}
    on_file = subprocess.run([binary, "query", "--format", "ndjson", "-f", path, query], env=environment,
                             capture_output=True, check=True, timeout=60, stdin=subprocess.DEVNULL)
    assert json.loads(on_file.stdout) == answer

    for _ in range(2):
        server.post("/api/v1/ingest?index=posted", text, {"Idempotency-Key": "batch-1"})
    assert server.query(f"FROM posted {query}") == [answer]

    follower = enter(subprocess.Popen([binary, "ingest", "--follow", "--index", "followed", "--state-dir",
                                       tmp_path / "state", path], env=environment, stdin=subprocess.DEVNULL))
    try:
        await_true("the followed events", lambda: server.count("FROM followed") >= answer["count"])
    finally:
        follower.terminate()
    assert server.query(f"FROM followed {query}") == [answer]


@pytest.mark.deployment(settings={"ingest.source_names": "legacy"}, listeners=["fluent.listen"])
def test_legacy_source_names_last_until_the_setting_changes(server):
    def sources(name):
        forward(server, KUBERNETES_TAG, [[event_time(NOW * 10**9), {"log": f"run={name}"}],
                                         [event_time(NOW * 10**9 + 1), {"log": f"run={name}", "source": "pay.go:17"}]])
        return [row["_source"] for row in server.query(f"run={name} | sort _time | table _source")]

    assert sources("kept") == [KUBERNETES_TAG, "pay.go:17"]
    server.reload({"ingest.source_names": "auto"})
    assert sources("chosen") == ["pay-api", "pay-api"]
