"""No wrong clock destroys data or cuts an undo period short, and a server that was really off still expires its data.

Run: clock_test.py BINARY [TEST...]
"""

import json
import os
import shutil
import sys
import time
from contextlib import contextmanager
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers"), str(TESTS / "cluster"), str(TESTS / "upgrade")]
from cluster import await_true, run_tests  # noqa: E402
from deployment import Deployment  # noqa: E402
from disagreement import give_clocks, set_clock  # noqa: E402
from stored import unpack  # noqa: E402

MONTH = 30 * 86400


class Clocked(Deployment):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        give_clocks(self, self.nodes)

    def set_clocks(self, ahead_s, nodes=None):
        for node in nodes or self.nodes:
            set_clock(node, ahead_s)

    def restart_with_clocks(self, ahead_s, nodes=None):
        for node in self.nodes:
            node.kill()
        self.set_clocks(ahead_s, nodes)
        self.start()

    def send(self, index, count, ago=0):
        """With `ago` None, the events have no timestamp."""
        stamp = {} if ago is None else {"_time": int(time.time() - ago)}
        body = "\n".join(json.dumps({"host": f"host-{n}", "n": n, **stamp}) for n in range(count))
        answer = self.post(f"/api/v1/ingest?index={index}", body, {"Content-Type": "application/x-ndjson"})
        assert answer["data"]["accepted"] == count, answer

    def flush(self):
        self.post("/api/v1/cluster/flush", "")

    def await_problems(self, *wanted):
        """Each is a cause and a node's name, or None. Other causes are ignored."""
        for node in self.nodes:
            await_true(f"{node.name} reports {wanted}", lambda: set(wanted) == {
                (each["cause"], each.get("node_id") if self.is_cluster else None)
                for each in get(node, "status").get("problems", []) if each["cause"].startswith("clock")}, 30)

    def await_expiry_round(self):
        """Deletes another index, which shows that expiry has had its chance."""
        index = f"canary-{time.monotonic_ns()}"
        for _ in range(2):
            self.send(index, 1)
            self.flush()
        assert self.request("PUT", f"/api/v1/indexes/{index}?now=true", {"max_size": "1"})[0] == 200
        await_true("expiry", lambda: any(f"index {index} (max_size)" in node.log_text() for node in self.nodes))


def get(node, path):
    return json.loads(node.request("GET", "/api/v1/" + path)[1])["data"]


@contextmanager
def filled(binary, count, **settings):
    with Clocked(binary, count, {"storage.compaction_interval": "200ms", "cluster.partition_count": 3,
                                 **settings}) as db:
        db.send("main", 100, ago=3600)
        db.flush()
        yield db


def begin_undo_periods(db, name):
    """Drops one index and deletes the events of another. Returns a function that undoes both."""
    for index in (f"dropped-{name}", f"deleted-{name}"):
        db.send(index, 10)
    assert db.request("DELETE", f"/api/v1/indexes/dropped-{name}")[0] == 200
    entry = db.post("/api/v1/deletes", {"index": f"deleted-{name}", "filter": "n>=0"})["data"]

    def undo():
        db.post(f"/api/v1/indexes/dropped-{name}/undrop", "")
        db.post(f"/api/v1/deletes/{entry['id']}/undo", "")
        assert (db.count(f"FROM dropped-{name}"), db.count(f"FROM deleted-{name}")) == (10, 10)
    return undo


def one_server_restarts_with_wrong_clocks(binary):
    with filled(binary, 1) as db:
        undos = [begin_undo_periods(db, "before")]
        expected = 100
        for step, ahead_s in enumerate((MONTH, MONTH, -MONTH)):
            db.restart_with_clocks(ahead_s)
            db.send("main", 10, ago=600)
            db.send("main", 10, ago=None)
            expected += 20
            undos.append(begin_undo_periods(db, step))
            db.await_expiry_round()
            assert db.count("FROM main") == expected
            db.await_problems(("clock_jump", None))
        db.set_clocks(0)
        db.await_problems()
        db.await_expiry_round()
        assert db.count("FROM main") == expected
        assert db.count("FROM main | search earliest=-15m latest=-5m") == 30
        assert len(get(db, "status")["retention"]["pending"]) == len(undos)
        for undo in undos:
            undo()


def a_server_that_was_off_for_a_month_expires_its_events(binary):
    with filled(binary, 1) as db:
        db.restart_with_clocks(MONTH)
        assert db.count("FROM main") == 100
        db.await_problems(("clock_jump", None))
        assert b"\nlynxdb_retention_grace_periods 1\n" in db.request("GET", "/metrics")[1]
        preview = db.post("/api/v1/retention/skip-grace?dry_run=true", "")["data"]
        assert [(each["index"], each["events"]) for each in preview["deletions"]] == [("main", 100)]
        assert db.count("FROM main") == 100
        db.post("/api/v1/retention/skip-grace", "")
        await_true("the deletion", lambda: "deleted 100 events of the index main" in db.nodes[0].log_text())
        db.await_problems()

        db.send("main", 7, ago=-MONTH)
        db.flush()
        db.settings["storage.deletion_grace"] = "2s"
        db.restart_with_clocks(2 * MONTH)
        await_true("the deletion", lambda: "deleted 7 events of the index main" in db.nodes[0].log_text())


def a_majority_has_the_wrong_clock(binary):
    with filled(binary, 3) as db:
        undo = begin_undo_periods(db, "before")
        db.restart_with_clocks(MONTH, db.nodes[:2])
        db.send("main", 10, ago=600)
        db.await_expiry_round()
        assert db.count("FROM main") == 110
        db.await_problems(("clock_jump", None), ("clock_skew", "node-1"), ("clock_skew", "node-2"))
        db.set_clocks(MONTH)
        db.await_problems(("clock_jump", None))
        db.await_expiry_round()
        db.set_clocks(0)
        db.await_problems()
        assert all(node.query("FROM main | stats count") == [{"count": 110}] for node in db.nodes)
        undo()


def the_first_node_of_a_new_cluster_has_the_wrong_clock(binary):
    db = Clocked(binary, 3, {"cluster.partition_count": 3})
    db.set_clocks(-MONTH, db.nodes[:1])
    with db:
        db.send("main", 10)
        db.await_problems(("clock_skew", "node-1"))
        for node in db.nodes:
            await_true("no jump", lambda: "trusted_time" not in get(node, "status")["retention"], 30)


def the_first_start_after_an_upgrade_has_the_wrong_clock(binary):
    """0.9.0 recorded no time, so the age of its files has to tell when it last ran."""
    with Clocked(binary, 1, {"storage.compaction_interval": "200ms"}) as db:
        db.nodes[0].kill()
        data = Path(db.nodes[0].directory, "data")
        shutil.rmtree(data)
        unpack(TESTS / "upgrade/data/af30c4e/log.tar.xz", data.parent)
        for path in data.rglob("*"):
            os.utime(path)
        db.set_clocks(MONTH)
        for _ in range(2):
            db.start()
            db.await_expiry_round()
            assert db.count("FROM facts") == 300
            assert abs(get(db, "status")["retention"]["clock_ahead_seconds"] - MONTH) < 600
            db.nodes[0].kill()


if __name__ == "__main__":
    run_tests({test.__name__: test for test in [
        one_server_restarts_with_wrong_clocks, a_server_that_was_off_for_a_month_expires_its_events,
        a_majority_has_the_wrong_clock, the_first_node_of_a_new_cluster_has_the_wrong_clock,
        the_first_start_after_an_upgrade_has_the_wrong_clock]})
