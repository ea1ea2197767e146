"""Grouping changes where events are stored, and never an answer: not its order, ties included, nor a tail or a context.

The same events go to an index that groups them by itself, one with `group_by`, and one that does not group. Answers are
compared with each other and with the order in which the events were sent, after flushes and again after compaction.

  grouping.py BINARY [single|cluster]
"""

import contextlib
import http.client
import itertools
import json
import random
import subprocess
import sys
import urllib.parse
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import Deployment, await_true  # noqa: E402
from follower import Follower, server_events  # noqa: E402
from segment_head import SegmentHead  # noqa: E402

INDEXES = ["auto", "named", "plain"]
ROUNDS, ROUND_EVENTS, START_S = 4, 4500, 1_767_225_600
APPS = ["billing", "gateway", "mailer", "search", "storage", "uploads"]
SETTINGS = {"retention": "0", "storage.row_group_size": 512, "storage.compaction_interval": "0",
            "storage.l0_threshold": 2, "query.result_cache_bytes": 0, "query.disabled_shortcuts": "summaries"}


def make_events(db, rng, number):
    """Rounds overlap in time, and many events tie. In a cluster only those of one partition and one flush do."""
    events = []
    for n in range(number * ROUND_EVENTS, (number + 1) * ROUND_EVENTS):
        app, host = rng.choice(APPS), rng.randrange(24)
        second = 40 * number + (30 if rng.random() < 0.3 else rng.randrange(60))
        micros = host * 1000 + number if db.is_cluster else 0
        events.append({"_time": f"2026-01-01T00:{second // 60:02}:{second % 60:02}.{micros:06}Z", "n": n, "app": app,
                       "host": f"h{host}", "size": rng.randrange(4), f"{app}_key": n % 7,
                       "message": f"{app}{rng.choice('abcdefgh')} did {rng.choice(['fail', 'work'])} in {n % 97} ms"})
    return events


def numbers(rows):
    return [row["n"] for row in rows]


def without_identity(rows):
    return [{name: value for name, value in row.items() if name not in ("_id", "_index")} for row in rows]


def check_order(db, events):
    newest = sorted(events, key=lambda event: (event["_time"], event["n"]), reverse=True)
    failed = [event for event in newest if "fail" in event["message"]]
    expected = {
        "| table n": newest,
        "| head 2500": newest[:2500],
        "| head 7": newest[:7],
        "| search fail | head 1500 | table n": failed[:1500],
        "| tail 900 | table n": newest[-900:],
        "| reverse | head 900 | table n": newest[::-1][:900],
        "| sort size | head 900 | table n": sorted(newest, key=lambda event: event["size"])[:900],
        "| dedup host, size | table n": [event for _, event in sorted(
            {(event["host"], event["size"]): (i, event) for i, event in reversed(list(enumerate(newest)))}.values())],
        f"| where _time >= {START_S + 30} AND _time < {START_S + 31} | table n":
            [event for event in newest if ":00:30." in event["_time"]],
    }
    for index in INDEXES:
        for query, wanted in expected.items():
            assert numbers(db.query(f"FROM {index} {query}")) == numbers(wanted), (index, query)


def check_alike(db):
    for query in ("| head 300", "| stats first(n), last(n), count by host",
                  "| streamstats count AS c | where n % 50 = 0 | table n, c",
                  "| where n % 997 = 0 | context before=4 after=4 | table n, context, context_id"):
        answers = [without_identity(db.query(f"FROM {index} {query}")) for index in INDEXES]
        assert answers[0] and answers[0] == answers[1] == answers[2], query


def check_links(db, links):
    """As the page opens an event and its surroundings."""
    for event in links:
        query = f'FROM {event["_index"]} | where _id="{event["_id"]}"'
        assert db.query(query) == [event]
        around = " | context before=5 after=5 by host | table n, context"
        assert db.query(query + around) == db.query(f"FROM plain | where n={event['n']}" + around)


def resume_tail(db, index, cursor, count):
    """(id, n) of the next rows."""
    path = "/api/v1/tail?" + urllib.parse.urlencode({"q": f"FROM {index} | where n % 40 = 0 | table n"})
    with contextlib.closing(http.client.HTTPConnection(*db.address(), timeout=60)) as connection:
        connection.request("GET", path, headers={"Last-Event-ID": cursor})
        results = (event for event in server_events(connection.getresponse()) if event["event"] == "result")
        return [(event["id"], json.loads(event["data"])["n"]) for event in itertools.islice(results, count)]


def check_tails(db, cursors, events):
    """An old cursor gives each event once, and those of one window oldest first, even across reconnects."""
    wanted = numbers(events)[::40]
    for index, cursor in cursors.items():
        rows = []
        while len(rows) < len(wanted):
            rows += resume_tail(db, index, rows[-1][0] if rows else cursor, min(170, len(wanted) - len(rows)))
        assert sorted(n for _, n in rows) == wanted, index
        windows = [[n for _, n in window] for _, window in itertools.groupby(rows, lambda row: row[0].split(".")[0])]
        assert max(map(len, windows)) > 20, windows
        for window in windows:
            assert window == sorted(window, key=lambda n: (events[n]["_time"], n)), (index, window)


def first_cursors(db):
    cursors = {}
    for index in INDEXES:
        with Follower([db.address()], q=f"FROM {index}") as tail:
            cursors[index] = await_true("a cursor", lambda: tail.last_id)
    return cursors


def of_segments(db, index, level, read):
    found = set()
    for path in Path(db.directory).rglob(f"{index}/*/l{level}-*.lsg"):
        if "objects" in path.parts:
            with contextlib.suppress(FileNotFoundError):  # A merge's inputs are deleted just after its output appears.
                found.add(read(path.read_bytes()))
    return found


def groupings(db, index, level):
    return of_segments(db, index, level, lambda segment: SegmentHead(segment).has_grouped_stripes)


def check_grouped(db, level):
    # A node may have too few events to group them.
    assert True in groupings(db, "auto", level) & groupings(db, "named", level)
    assert groupings(db, "plain", level) == {False}
    for index in INDEXES:
        scanned = db.post("/api/v1/query", {"q": f"FROM {index} | search app=mailer | stats count"})["meta"]["scanned"]
        assert (scanned < ROUNDS * ROUND_EVENTS * 0.7) == (index != "plain"), (index, scanned)


def set_grouping(db):
    for body in ({"group_by": []}, {"group_by": list("abcde")}, {"group_by": {"a": 1}}, {"group_by": "a,b"},
                 {"group_by": "off"}, {"group_by": False}, {"group_by": "Yes"}):
        status, answer = db.request("PUT", "/api/v1/indexes/named", body)
        assert status == 400, (body, answer)
    url = "http://%s:%d" % db.address()
    for words in (["*", "--group-by", "none"], ["auto", "--group-by", "auto"], ["nam*", "--group-by", "app, size"],
                  ["nam*", "--retention", "0"]):
        subprocess.run([db.binary, "indexes", "set", *words, "--server", url], check=True, capture_output=True)


def is_compacted(db):
    return json.loads(db.request("GET", "/api/v1/stats")[1])["data"]["segment_count"] <= len(INDEXES)


def check_grouping(binary, nodes):
    rng, events = random.Random(55), []
    with Deployment(binary, nodes, SETTINGS) as db:
        set_grouping(db)
        cursors = first_cursors(db)
        for number in range(ROUNDS):
            events += make_events(db, rng, number)
            for index in INDEXES:
                db.post(f"/api/v1/ingest?index={index}", "\n".join(map(json.dumps, events[-ROUND_EVENTS:])))
            db.post("/api/v1/cluster/flush", {})
        links = db.query("FROM auto | where n % 4001 = 7")
        for level in ("0", "[12]"):
            if level != "0":
                db.restart({"storage.compaction_interval": "200ms"})
                await_true("compaction", lambda: is_compacted(db))
            check_grouped(db, level)
            check_order(db, events)
            check_alike(db)
            check_links(db, links)
            check_tails(db, cursors, events)


if __name__ == "__main__":
    kinds = sys.argv[2:] or ["single", "cluster"]
    if "single" in kinds:
        check_grouping(sys.argv[1], 1)
    if "cluster" in kinds:
        check_grouping(sys.argv[1], 3)
    print("ok")
