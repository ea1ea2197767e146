"""`spotlight` with rank and onset can find planted causes in mixed logs, alike in a file, a server and a cluster."""

import json
import random
import subprocess
import sys
import time
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "shippers")]
from deployment import run  # noqa: E402

START = int(time.time()) // 3600 * 3600 - 3 * 3600
ONSET = START + 5000
CAUSE_TIME = ONSET - 100


def stamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(seconds)) + f".{int(seconds % 1 * 1000):03d}Z"


def make_logs(seed):
    """After a routing change, one depot's parcels fail. The scanner service merely gets louder."""
    rng = random.Random(seed)
    events = []

    def log(seconds, service, level, message, **fields):
        events.append({"time": stamp(seconds), "service": service, "level": level, "message": message, **fields})

    for second in range(START, START + 7200, 3):
        depot, is_late = rng.choice(["oslo", "turin", "ghent", "porto", "graz"]), second >= ONSET
        is_hit = is_late and depot == "ghent" and rng.random() < 0.7
        if is_hit or rng.random() < 0.01:
            root = "NoRouteToHostException" if is_hit else "EOFException"
            log(second + rng.random(), "labels", "error", "printing failed\ncom.acme.PrintException: no label\n"
                f"\tat com.acme.Printer.run(Printer.java:7)\nCaused by: java.net.{root}: closed",
                depot=depot, build="2.4", code=502, outcome="failed")
        else:
            log(second + rng.random(), "labels", "info", "label printed", depot=depot, build="2.4", code=200,
                outcome="done")
        for _ in range(3 if is_late else second % 2):
            log(second + rng.random(), "scanner", "info", "parcel scanned", build="9.1")
    for i in range(60):
        log(START + 900 + i + rng.random(), "billing", "error", "invoice bounced")
    for second in range(START + 10, START + 7200, 60):
        log(second, "cron", "info", "cleanup finished")
    for second, depot in ((START + 600, "oslo"), (START + 2500, "graz"), (CAUSE_TIME, "ghent"), (ONSET + 900, "turin")):
        log(second, "router", "info", "route table replaced", target=depot)
    return sorted(events, key=lambda event: event["time"])


def answer(db, name, commands):
    """The same from the deployment and from the file."""
    done = subprocess.run([db.binary, "query", "--file", f"{db.directory}/{name}.log", "--format", "ndjson", commands],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, env=db.environment)
    assert done.returncode == 0, done.stderr
    if commands.endswith("| spotlight"):
        assert "no field" not in done.stderr and "no events match" not in done.stderr, done.stderr
    local, stored = ([{key: value for key, value in row.items() if value is not None} for row in rows] for rows in
                     (map(json.loads, done.stdout.splitlines()), db.query(f"FROM {name} {commands}")))
    assert local == stored, (commands, local, stored)
    return stored


def share(events, test):
    return 100 * sum(map(test, events)) / len(events)


def finds_the_cause(db):
    for seed in (1, 2):
        name, events = f"parcels{seed}", make_logs(seed)
        text = "".join(json.dumps(event) + "\n" for event in events)
        Path(db.directory, f"{name}.log").write_text(text)
        db.post(f"/api/v1/ingest?index={name}", text)

        rows = answer(db, name, f'| spotlight _time >= "{stamp(ONSET)}" rank=true limit=0')
        found = {(row["field"], row["value"]): row for row in rows}
        assert not [row for row in rows if row["field"] == "build"], rows
        assert found["service", "scanner"]["diff"] > 0
        symptoms = [("code", 502), ("outcome", "failed"), ("level", "error"), ("template(message)", "printing failed")]
        assert len({found[each]["group"] for each in symptoms}) == 1, rows
        assert found["root_exception", "NoRouteToHostException"]["others"] == 0
        late, early = ([event for event in events if "code" in event and (event["time"] >= stamp(ONSET)) == side]
                       for side in (True, False))
        for column, side in (("selected", late), ("others", early)):
            assert abs(found["code", 502][column] - share(side, lambda event: event["code"] == 502)) < 1e-3

        rows = answer(db, name, "| spotlight _level>=error rank=true")
        [depot] = [row for row in rows if row["field"] == "depot" and row["diff"] > 0]
        assert depot["value"] == "ghent" and depot["group"] <= 3 and "level" not in {row["field"] for row in rows}, rows

        first, *rest = answer(db, name, "| spotlight _level>=error onset=true")
        assert (first["phase"], first["sample"], first["previous"]) == ("before", "route table replaced", 2), first
        assert "target=ghent" in first["details"] and stamp(CAUSE_TIME) < first["onset"] < stamp(ONSET + 120), first
        hits = sum("NoRoute" in event["message"] for event in events)
        pattern = "printing failed ← NoRouteToHostException"
        assert [(row["phase"], row["pattern"], row["count"]) for row in rest if row["state"] == "new"] == [
            ("after", pattern, hits)], rest
        assert answer(db, name, f'| where haspattern(message, "{pattern}") | stats count') == [{"count": hits}]
        assert {"pattern": pattern, "count": hits} in answer(db, name, "| patterns | table pattern, count")

        onset, *leads = answer(db, name, "| spotlight")
        assert (onset["kind"], onset["service"]) == ("errors", "labels"), onset
        assert any(row["kind"] == "rare" and row["details"] == "target=ghent" for row in leads[:4]), leads
        assert answer(db, name, '| where service="cron" | spotlight') == []
        assert answer(db, name, "| eval place=depot | spotlight")[0] == onset

        rows = answer(db, name, f'| spotlight code=999 onset=true since="{stamp(ONSET + 600)}"')
        assert [(row["phase"], row["details"]) for row in rows] == [("after", "service=router target=turin")], rows
        assert answer(db, name, "| spotlight service=\"cron\" onset=true") == []


def finds_stored_text_by_its_pattern(db):
    lines = [f"{stamp(START + i)} {'sent' if i % 7 else 'Sent'} {i} KB to 10.0.0.{i % 200} job_{i}"
             for i in range(3000)]
    db.post("/api/v1/ingest/raw?index=text", "\n".join(lines))
    for _ in ("in memory", "in segments"):
        for word in ("sent", "Sent"):
            query = f'FROM text | where haspattern(_raw, "<time> {word} <size> to <host> job_<*>")'
            assert db.count(query) == sum(word in line for line in lines)
        db.post("/api/v1/cluster/flush", "")


run([finds_the_cause, finds_stored_text_by_its_pattern])
