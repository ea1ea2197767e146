"""Rules on a running server or cluster avoid the known ways of losing, repeating or garbling an alert.

Usage: rules_test.py LYNXDB single|cluster [CHECK...]. The checks have their own indexes and run at the same time.
"""

import json
import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import parse_qs

from alerts_support import (Deployment, Inbox, await_ticks, define, eventually, get, history, iso, lynxdb, put_rule,
                            remove, rule, seconds_of, send)

inbox = Inbox()


def follow(db, link):
    """The rows that the page would show for a link."""
    assert link.startswith("https://logs.example.com/#"), link
    search = {name: values[0] for name, values in parse_qs(link.partition("#")[2]).items()}
    status, body = db.request("POST", "/api/v1/query/stream", search)
    assert status == 200, body
    return [row for row in map(json.loads, body.splitlines()) if "__meta" not in row]


def check_every_node_counts_the_alerts_that_were_just_listed(db):
    define(db, "Listed", "FROM listed | stats count by host", window="1h")
    for count in range(1, 7):
        send(db, "listed", {"host": f"h{count}"})
        deadline = time.monotonic() + 90
        while len(rule(db, "Listed")["alerts"]) < count:  # Without a pause, to get ahead of the commit.
            assert time.monotonic() < deadline
        for _ in db.nodes:
            preview = db.post("/api/v1/silences?dry_run=true", {"rule": "Listed", "for": "1h"})
            assert preview["data"]["matches"] == count, (preview, count)


def check_event_rule_reports_each_new_event_once_however_late(db):
    send(db, "oom", {"host": "a", "msg": "out of memory before the rule"})
    define(db, "Oom", 'FROM oom | search "out of memory"', by=["host"], repeat="2s")
    send(db, "oom", {"host": "a", "msg": "out of memory"}, {"host": "a", "msg": "fine"}, age=2 * 86400)
    first = eventually("the first match", lambda: inbox.alerts("Oom"))
    assert [(one["labels"]["host"], one["count"]) for one in first] == [("a", 1)]
    # Matches that the throttle holds back are sent without a further event, also after an edit.
    send(db, "oom", *[{"host": "a", "msg": "out of memory"}] * 3, {"msg": "out of memory", "host": "b"})
    define(db, "Oom", 'FROM oom | search "out of memory"', by=["host"], repeat="1s")
    eventually("the other matches", lambda: inbox.total("Oom") >= 5)
    await_ticks(db, "Oom", 2)
    assert inbox.total("Oom") == 5 and {one["kind"] for one in inbox.messages("Oom")} == {"event"}
    eventually("the history", lambda: sum(int(one["value"]) for one in history(db, "Oom", "matched")) == 5)
    assert db.count('FROM * | search "matched"') == 0


def check_a_renamed_rule_keeps_its_alerts_silences_and_history(db):
    def store(name, window="1h"):
        group = {"alerts": "renaming", "interval": "1s", "query_offset": "0s", "notify": ["hook"],
                 "rules": [{"alert": name, "expr": "FROM renaming | stats count by host", "window": window}]}
        eventually(f"the rule {name}",
                   lambda: db.request("PUT", "/api/v1/definitions/alerts/renaming", group)[0] == 200)

    send(db, "renaming", {"host": "a"}, age=5)
    store("First")
    [fired] = eventually("the alert", lambda: inbox.alerts("First"))
    await_ticks(db, "First", 0)
    db.post("/api/v1/silences", {"rule": "Firs*", "labels": {"host": "b"}, "for": "1h"})
    store("Second")
    store("Third")
    send(db, "renaming", {"host": "b"}, age=5)
    eventually("the silenced alert", lambda: history(db, "Third", "silenced"))
    eventually("both names' history",
               lambda: [one["rule"] for one in history(db, "Third", "firing")] == ["Third", "First"])
    store("Third", window="1s")
    [resolved] = eventually("the recovery", lambda: inbox.alerts("Third"))
    assert (resolved["status"], resolved["fingerprint"]) == ("resolved", fired["fingerprint"])
    assert inbox.alerts("First") == [fired] and not inbox.alerts("Second")
    assert db.request("DELETE", "/api/v1/definitions/alerts/renaming/versions")[0] == 200
    eventually("the former names to go", lambda: [one["rule"] for one in history(db, "Third", "firing")] == ["Third"])


def check_a_team_renames_no_silence_for_all_teams(db):
    team = {"Authorization": "Bearer " + db.create_key(name="renamer", scope="alerts", indexes=["renamer"])}

    def store(name):
        group = {"alerts": "common", "rules": [{"alert": name, "expr": "FROM renamer | search nothing"}]}
        status, body = db.request("PUT", "/api/v1/definitions/alerts/common", group, team)
        return status == 200 and json.loads(body)["data"]

    eventually("the team's rule", lambda: store("Hushed"))
    eventually("the silence", lambda: db.request("POST", "/api/v1/silences", {"rule": "Hushed", "for": "1h"})[0] < 300)
    assert "a silence for all teams covers rule Hushed" in " ".join(store("Theirs")["warnings"])
    assert "Theirs" not in [one["rule"] for one in get(db, "/silences")["silences"]]


def check_overlapping_windows_fire_once_with_lines_and_recover(db):
    text = 'boom "1" \\ 😀 {{ $value }}'
    events = [{"service": text, "status": 500, "n": n} for n in range(5)]
    send(db, "web", *events, {"service": "other", "status": 500}, {"service": text, "status": 200}, age=2)
    define(db, "Errors", "FROM web | where status>=500 | stats count by service | where count > 4", window="1h",
           labels={"severity": "critical"}, annotations={"summary": "{{ $labels.service }}: {{ $value }} errors"})
    [alert] = eventually("the alert", lambda: inbox.alerts("Errors"))
    assert alert["labels"] == {"alertname": "Errors", "service": text, "severity": "critical"}
    assert alert["annotations"]["summary"] == text + ": 5 errors"
    assert [json.loads(line)["n"] for line in alert["samples"]] == [4, 3, 2]
    assert sorted(row["n"] for row in follow(db, alert["generatorURL"])) == list(range(5))
    await_ticks(db, "Errors", 2)
    assert len(inbox.messages("Errors")) == 1 and rule(db, "Errors")["state"] == "firing"
    define(db, "Errors", "FROM web | where status>=500 | stats count by service | where count > 4", window="1s")
    [resolved] = eventually("the recovery", lambda: inbox.alerts("Errors", "resolved"))
    assert resolved["fingerprint"] == alert["fingerprint"]


def check_late_events_replay_their_window(db):
    define(db, "Late", "FROM late | where status>=500 | stats count | where count >= 3", window="10s", late="10m",
           **{"for": "2s"})
    await_ticks(db, "Late", 0)
    moment = int(time.time()) - 120
    send(db, "late", *[{"status": 500, "time": iso(moment + 0.5)}] * 3, {"status": 500, "time": iso(moment - 3600)})
    [alert] = eventually("the late alert", lambda: inbox.alerts("Late", "late"))
    assert (seconds_of(alert["startsAt"]), seconds_of(alert["endsAt"])) == (moment + 3, moment + 11)
    assert len(alert["samples"]) == 3
    now = rule(db, "Late")
    assert (now["state"], now["late_events"]) == ("ok", 1)
    # One more event in the same period is no news; the other period is.
    send(db, "late", {"status": 500, "time": iso(moment + 1)}, *[{"status": 500, "time": iso(moment + 60)}] * 3)
    eventually("the second period", lambda: len(inbox.messages("Late")) == 2)
    assert [seconds_of(one["startsAt"]) - moment for one in inbox.alerts("Late")] == [3, 63]


def check_zero_matches_is_a_number_and_no_rows_is_fine(db):
    define(db, "Quiet", "FROM quiet | stats count | where count=0", window="1h")
    define(db, "Nothing", "FROM quiet | where status>=500 | stats count by host", window="1h")
    [alert] = eventually("the alert", lambda: inbox.alerts("Quiet"))
    assert alert["value"] == 0
    send(db, "quiet", {"status": 200})
    eventually("the recovery", lambda: inbox.alerts("Quiet", "resolved"))
    assert rule(db, "Nothing")["state"] == "ok" and not inbox.messages("Nothing")


def check_silent_host_fires_and_is_forgotten(db):
    expr = 'FROM hosts | stats max(_time) AS seen by host | where seen < relative_time(now(), "-10m")'
    send(db, "hosts", {"host": "alive"}, age=5)  # Before the first tick, which can precede the rule.
    send(db, "hosts", {"host": "silent"}, {"host": "alive"}, age=1200)
    send(db, "hosts", {"host": "retired"}, age=2 * 86400)
    define(db, "Silent", expr, window="24h", annotations={"summary": "last seen {{ $row.seen }}"})
    [alert] = eventually("the alert", lambda: inbox.alerts("Silent"))
    assert alert["labels"]["host"] == "silent" and len(alert["samples"]) == 1
    assert abs(time.time() - 1200 - seconds_of(alert["annotations"]["summary"].split()[-1])) < 300
    remove(db, "Silent")
    eventually("the recovery of a deleted rule", lambda: inbox.alerts("Silent", "resolved"))


def check_silence_mutes_delivery_but_not_evaluation(db):
    define(db, "Muted", "FROM muted | stats count by host", window="1h")
    assert b"did you mean Muted?" in db.request("POST", "/api/v1/silences", {"rule": "Mutted", "for": "1h"})[1]
    silence = db.post("/api/v1/silences", {"rule": "Mut*", "labels": {"host": "a"}, "for": "1h"})["data"]
    await_ticks(db, "Muted", 1)
    send(db, "muted", {"host": "a"}, {"host": "b"})
    eventually("the other host", lambda: inbox.alerts("Muted"))
    assert {one["labels"]["host"]: one["silenced"] for one in rule(db, "Muted")["alerts"]} == {"a": True, "b": False}
    assert [one["labels"]["host"] for one in inbox.alerts("Muted")] == ["b"]
    assert silence["id"] in [one["id"] for one in get(db, "/silences")["silences"]]
    assert db.request("DELETE", "/api/v1/silences/" + silence["id"])[0] == 200
    eventually("the muted host", lambda: [one["labels"]["host"] for one in inbox.alerts("Muted")] == ["b", "a"])


def check_changes_need_a_grant_and_rules_keep_their_audience(db):
    reader, team = ({"Authorization": "Bearer " + db.create_key(**key)} for key in (
        {"name": "reader", "scope": "query"}, {"name": "team", "scope": "alerts", "indexes": ["team"]}))
    assert put_rule(db, "Team", "error", reader)[0] == 403
    define(db, "Team", "FROM * | search teamword", team, repeat="0s")
    assert db.request("POST", "/api/v1/silences", {"rule": "Team", "for": "1h"}, reader)[0] == 403
    assert not get(db, "/alerts", reader)["can_edit"] and get(db, "/alerts", team)["can_edit"]
    assert [one["name"] for one in get(db, "/alerts", team)["rules"]] == ["Team"]
    send(db, "private", {"msg": "teamword secret"})
    send(db, "team", {"msg": "teamword"})
    eventually("the match", lambda: inbox.alerts("Team"))
    await_ticks(db, "Team", 1)
    assert inbox.total("Team") == 1 and "secret" not in json.dumps(inbox.messages("Team"))
    eventually("the history", lambda: get(db, "/alerts/history", team)["history"])
    assert {one["rule"] for one in get(db, "/alerts/history", team)["history"]} == {"Team"}
    assert db.request("POST", "/api/v1/query", {"q": "FROM _alerts"}, team)[0] == 403
    assert db.request("POST", "/api/v1/ingest?index=_alerts", "forged")[0] == 403
    assert db.request("POST", "/api/v1/ingest?index=team", "line", team)[0] == 403
    assert db.request("DELETE", "/api/v1/definitions/alerts/Oom", None, team)[0] == 404


def check_broken_rule_is_reported_and_misses_nothing(db):
    define(db, "Broken", "FROM _audit, mended | search mendedword")
    send(db, "mended", {"msg": "mendedword"})
    [alert] = eventually("the notice", lambda: inbox.alerts("Broken", "broken"))
    assert "audit log" in alert["annotations"]["summary"] and rule(db, "Broken")["state"] == "error"
    for _ in db.nodes:
        eventually("the status", lambda: any("Broken" in one for one in get(db, "/status")["alerts"]["problems"]))
    define(db, "Broken", "FROM mended | search mendedword")
    eventually("the event from the broken time", lambda: inbox.alerts("Broken", "event"))
    assert [one["kind"] for one in inbox.messages("Broken")] == ["broken", "resolved", "event"]


def check_invalid_file_leaves_the_previous_version_running(db):
    text = ("groups:\n  - name: one\n    rules: []\n  # Kept.\n  - name: two\n    interval: 1s\n    notify: hook\n"
            "    rules:\n      - alert: Applied\n        expr: FROM applied\n")
    path = Path(db.directory, "rules.yaml")
    path.write_text(text)
    lynxdb(db, "apply", "rules.yaml")
    path.write_text(text + "        repaet: 1m\n")
    refusal = lynxdb(db, "apply", "rules.yaml", code=2).stderr
    assert "rules.yaml:11: unknown key 'repaet'" in refusal and "did you mean repeat?" in refusal
    assert put_rule(db, "two", "error | staats count")[0] == 400
    stored = get(db, "/alerts/groups/two")
    assert "# Kept." in stored["text"] and stored["group"]["rules"][0]["expr"] == "FROM applied"
    send(db, "applied", {"msg": "x"})
    eventually("the match", lambda: inbox.alerts("Applied"))


def check_rules_are_tested_against_past_events(db):
    start = (int(time.time()) // 3600 - 48) * 3600
    events = [{"time": iso(start + offset), "status": 500} for offset in (10, 20, 30, 7210, 7220, 20000)]
    send(db, "past", *events)
    Path(db.directory, "past.log").write_text("".join(json.dumps(event) + "\n" for event in events))
    Path(db.directory, "past.yaml").write_text(
        "alerts: past\nrules:\n- {alert: Burst, window: 5m, expr: FROM past | stats count | where count > 1}\n"
        "- {alert: Each, expr: FROM past}\n")
    online = lynxdb(db, "alerts", "test", "past.yaml", "--since", "7d").stdout
    assert online == lynxdb(db, "alerts", "test", "past.yaml", "past.log").stdout
    rows = [json.loads(line) for line in online.splitlines()]
    assert [(seconds_of(row["time"]) - start, row["status"]) for row in rows if row["rule"] == "Burst"] == [
        (60, "firing"), (360, "resolved"), (7260, "firing"), (7560, "resolved")]
    assert [row["value"] for row in rows if row["rule"] == "Each"] == ["3", "2", "1"]
    assert not inbox.messages("Burst")


def check_restart_resolves_nothing_and_skips_no_window(db):
    for one in get(db, "/alerts")["rules"]:
        if "audience" not in one:
            remove(db, one["group"])
    send(db, "stays", {"msg": "x"}, age=2)
    define(db, "Stays", "FROM stays | stats count | where count > 0", window="1h")
    define(db, "Missed", "FROM missed | stats count by n", window="1s")
    eventually("the alert", lambda: inbox.alerts("Stays"))
    await_ticks(db, "Stays", 0)
    since = rule(db, "Stays")["alerts"][0]["since"]
    # Stored before the outage and dated within it, so only a catch-up can find them.
    moment = time.time() + 3
    send(db, "missed", {"n": 1, "time": iso(moment)}, {"n": 2, "time": iso(moment + 1)})
    for node in db.nodes:
        node.kill()
    is_in_outage = time.time() < moment
    time.sleep(max(0, moment + 3 - time.time()))
    db.start()
    eventually("both windows", lambda: {one["labels"]["n"] for one in inbox.alerts("Missed")} == {"1", "2"})
    assert not is_in_outage or [one["kind"] for one in inbox.messages("Missed")] == ["late"]
    await_ticks(db, "Stays", 1)
    assert len(inbox.messages("Stays")) == 1 and rule(db, "Stays")["alerts"][0]["since"] == since
    eventually("a heartbeat", lambda: inbox.heartbeats > 0)


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    binary, size, *names = sys.argv[1:]
    checks = [check for name, check in globals().items() if name.startswith("check_") and (not names or name in names)]
    last = check_restart_resolves_nothing_and_skips_no_window
    with Deployment(binary, {"single": 1, "cluster": 3}[size], inbox.settings(), keys=True) as db:
        with ThreadPoolExecutor(len(checks)) as pool:
            running = {check.__name__: pool.submit(check, db) for check in checks if check is not last}
        for name, future in running.items():
            print("FAILED" if future.exception() else "ok", name, repr(future.exception() or ""), flush=True)
        for future in running.values():
            future.result()
        ids = [message["id"] for message in inbox.received]
        assert len(ids) == len(set(ids)), "without a failure, no node repeats a message"
        if last in checks:
            last(db)
            print("ok", last.__name__)


main()
