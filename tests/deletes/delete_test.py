"""A delete is previewed, hides its events from every read at once, can be undone, and erases them everywhere."""

import http.client
import json
import time
from pathlib import Path

from delete_support import (DAY, assert_queries, assert_rows, await_receipt, await_true, call, delete, flush, leftovers,
                            lynxdb, make_events, metric, run, secret_of, send, without_secret)


def finished_job(node, text):
    job = "query/jobs/" + call(node, "POST", "query", {"q": text, "wait": 0}, 202)["id"]
    await_true("the job", lambda: call(node, "GET", job)["status"] == "complete")
    return job


def tail_catch_up(db, node, index):
    connection = http.client.HTTPConnection(node.host, node.http_port, timeout=60)
    connection.request("GET", f"/api/v1/tail?q=FROM+{index}&from=-7d&count=1000", headers=db.headers)
    response, text = connection.getresponse(), ""
    assert response.status == 200, response.read()
    while "catchup_done" not in (line := response.readline().decode()):
        assert line
        text += line
    connection.close()
    return text.encode()


def other_reads(db, node, index, event_id):
    """The answer of each route that shows events, by its name."""
    def post(path, body):
        return node.request("POST", path, json.dumps(body), {"Content-Type": "application/json",
                                                             "Accept": "application/json, text/event-stream"})[1]

    tool = {"name": "query", "arguments": {"query": f"FROM {index} | stats count by user", "from": "-7d"}}
    return {
        "tail": tail_catch_up(db, node, index),
        "fields": node.request("GET", f"/api/v1/fields?index={index}&from=-7d")[1],
        "values": node.request("GET", f"/api/v1/fields/user/values?index={index}&from=-7d")[1],
        "event": node.request("GET", f"/api/v1/events/{event_id}?index={index}")[1],
        "context": post("/api/v1/query", {"q": f"FROM {index} | search ann | context before=3 after=3"}),
        "export": post("/api/v1/query/stream", {"q": f"FROM {index}", "exact": True}),
        "batch": post("/api/v1/query/batch", {"queries": [{"q": f"FROM {index} | stats count by user"}]}),
        "elasticsearch": post(f"/{index}/_search", {"size": 100}),
        "mcp": post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": tool}),
    }


def listed_events(node, index):
    return next(row["event_count"] for row in call(node, "GET", "indexes")["indexes"] if row["name"] == index)


def check_hiding_and_undo(db):
    index, secret = "hidden", secret_of("hidden")
    events = send(db, index, make_events(index, 600))
    other = send(db, "bystander", events[:70])
    flush(db)
    events += send(db, index, make_events(index, 100, first=600))  # Still in memory.
    kept = without_secret(events)
    event_id = db.query(f"FROM {index} | search {secret} | head 1")[0]["_id"]
    assert_queries(db.nodes[0], index, events)
    for name, answer in other_reads(db, db.nodes[0], index, event_id).items():
        assert secret.encode() in answer, (name, answer[:300])
    job, other_job = finished_job(db.nodes[0], f"FROM {index}"), finished_job(db.nodes[0], "FROM bystander")

    entry = delete(db, index)
    assert (entry["status"], entry["matched_events"]) == ("hidden", len(events) - len(kept)), entry
    for node in db.nodes:
        assert call(node, "GET", job, status=410)["code"] == "JOB_EXPIRED"
        assert call(node, "GET", other_job)["status"] == "complete"
        assert_queries(node, index, kept)
        for name, answer in other_reads(db, node, index, event_id).items():
            assert secret.encode() not in answer, (name, answer[:300])
        assert listed_events(node, index) == len(kept)
        assert (metric(node, "deletes_pending"), metric(node, "deletes_erasing_seconds")) == (1, 0)
    assert_rows(db.nodes[0], "bystander", other)

    later = send(db, index, make_events(index, 100, first=700))
    assert_queries(db.nodes[0], index, kept + later)
    db.restart()
    assert_queries(db.nodes[0], index, kept + later)

    assert "visible again" in lynxdb(db, "deletes", entry["id"], "--undo").stdout
    for node in db.nodes:
        assert_queries(node, index, events + later)
    receipt = await_receipt(db, entry)
    assert (receipt["status"], receipt["erased_events"], "filter" in receipt) == ("undone", 0, False), receipt
    call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase", status=409)
    assert metric(db.nodes[0], "deletes_pending") == 0


def check_erasure(db):
    index, secret = "erased", secret_of("erased")
    events = make_events(index, 600)
    send(db, index, events, "first-batch")
    flush(db)
    kept = without_secret(events)
    segments = set(Path(db.directory).glob(f"**/objects/segments/*/{index}/*/*.lsg"))
    with_secret = {Path(name) for name in leftovers(db, secret)} & segments
    assert with_secret and with_secret < segments

    preview = json.loads(lynxdb(db, "delete", secret, "--index", index, "--dry-run", "--format", "ndjson").stdout)
    assert preview["matched_events"] == len(events) - len(kept)
    assert (preview["segments_to_rewrite"], preview["bytes_to_rewrite"]) == (
        len(with_secret), sum(path.stat().st_size for path in with_secret)), preview
    assert [sample["user"] for sample in preview["samples"]] == [secret] * 5
    refused = lynxdb(db, "delete", secret, "--index", index, code=1).stderr
    assert "pass --yes" in refused and f"matches {preview['matched_events']} events" in refused
    assert_rows(db.nodes[0], index, events)

    receipt = json.loads(lynxdb(db, "delete", secret, "--index", index, "--yes", "--now", "--wait",
                                "--format", "ndjson").stdout)
    assert (receipt["status"], receipt["erased_events"]) == ("erased", preview["matched_events"]), receipt
    assert {"backups", "bucket_versions", "etcd_history", "lookups", "copies"} <= receipt["may_remain_in"].keys()
    assert "Copies may remain in" in lynxdb(db, "deletes", receipt["id"]).stdout
    assert receipt["id"] in lynxdb(db, "deletes").stdout
    call(db.nodes[0], "POST", f"deletes/{receipt['id']}/undo", status=409)
    assert {path for path in segments if path.exists()} == segments - with_secret

    def audited():
        return {row["action"] for row in db.query(f'FROM _audit | where target="{receipt["id"]}"')}

    await_true("the audit records", lambda: audited() == {"cluster", "erase"})
    assert leftovers(db, secret) == []
    db.restart()
    send(db, index, events, "first-batch")
    assert_queries(db.nodes[-1], index, kept)
    assert leftovers(db, secret) == []


def check_overlapping_deletes_in_a_dropped_index(db):
    index = "dropped"
    events = send(db, index, make_events(index, 400))
    day = min(event["_time"] for event in events) // DAY * DAY
    ann = delete(db, index, '| where user="ann" | regex host="[0-3]$"')
    whole_day = delete(db, index, "*", to=time.strftime("%Y-%m-%dT00:00:00Z", time.gmtime(day + DAY)))
    events = [event for event in events if event["_time"] >= day + DAY]
    assert_rows(db.nodes[0], index, [e for e in events if e["user"] != "ann" or e["host"] > "host-3"])

    lynxdb(db, "indexes", "drop", index, "--yes")
    lynxdb(db, "deletes", whole_day["id"], "--now", "--yes")
    await_receipt(db, delete(db, index, now=True))
    await_receipt(db, whole_day)
    assert leftovers(db, secret_of(index)) == []
    assert_rows(db.nodes[0], index, [])
    lynxdb(db, "indexes", "undrop", index, "--yes")
    call(db.nodes[0], "POST", f"deletes/{ann['id']}/undo")
    assert_queries(db.nodes[0], index, without_secret(events))


def check_hidden_matches(db):
    """The preview counts what the delete will erase, whatever hides it from queries."""
    index, now = "unseen", int(time.time())

    def store(first, count, age):
        return send(db, index, [{"_time": now - age - n, "n": n, "user": "zed" if n % 2 else "amy"}
                                for n in range(first, first + count)])

    store(0, 6, 100)
    lynxdb(db, "indexes", "drop", index, "--yes")
    store(10, 4, 7200)
    store(20, 10, 0)
    flush(db)
    other = delete(db, index, "n=21")
    lynxdb(db, "indexes", "set", index, "--retention", "1h", "--now", "--yes")
    for node in db.nodes:
        assert len(node.query(f"FROM {index}")) == 9

    preview = delete(db, index, "user=zed", dry_run=True)
    assert (preview["matched_events"], preview["hidden_events"]) == (10, {"dropped": 3, "expired": 2, "deleted": 1})
    assert [(json.loads(row["_raw"])["n"], row.get("_hidden")) for row in preview["samples"]] == [
        (23, None), (25, None), (27, None), (29, None),
        (21, "deleted"), (1, "dropped"), (3, "dropped"), (5, "dropped"), (11, "expired")], preview
    text = lynxdb(db, "delete", "user=zed", "--index", index, "--dry-run").stdout
    assert "matches 10 events" in text and "3 events dropped" in text and "(expired)" in text, text
    assert await_receipt(db, delete(db, index, "user=zed", now=True))["erased_events"] == 10
    call(db.nodes[0], "POST", f"deletes/{other['id']}/undo")
    await_receipt(db, other)


def check_a_fixed_filter(db):
    """Neither the clock nor a changed macro moves the filter."""
    index = "fixed"
    events = send(db, index, [{"_time": int(time.time()) - age, "n": age, "user": user}
                              for age, user in [(60, "ann"), (61, "bob"), (7200, "ann")]])
    definition = Path(db.directory, "macro.yaml")
    definition.write_text('macro: who\ndefinition: user="ann"\n')
    lynxdb(db, "apply", definition)
    entry = delete(db, index, "`who` earliest=-1h")
    assert "who" not in entry["filter"], entry
    definition.write_text('macro: who\ndefinition: user="bob"\n')
    lynxdb(db, "apply", definition)
    assert_rows(db.nodes[-1], index, events[1:])


def check_copies_elsewhere(db):
    secret = secret_of("routed")
    for index, users in [("origin", ["ann"]), ("routed", [secret, secret, "bob"]), ("routed-too", [secret])]:
        send(db, index, [{"user": user} for user in users])
    preview = delete(db, "origin", f"user={secret}", dry_run=True)
    assert preview["other_indexes"] == [{"index": "routed", "matched_events": 2},
                                        {"index": "routed-too", "matched_events": 1}], preview
    assert delete(db, "origin", f"user={secret}", dry_run=True, to="-1h")["other_indexes"] == []
    words = ["delete", f"user={secret}", "--index", "origin"]
    for text in (lynxdb(db, *words, "--dry-run").stdout, lynxdb(db, *words, "--yes", "--now", "--wait").stderr):
        assert "routed: 2 events\n  routed-too: 1 event\n" in text, text
    assert not db.query(f"FROM _audit | search {secret}")

    # A number is stored in binary, so only decoding finds it.
    Path(db.directory, "accounts.csv").write_text("name,account\nann,987654321987\n")
    lynxdb(db, "lookups", "put", "accounts.csv")
    table, = map(Path, leftovers(db, "987654321987"))
    assert table.suffix == ".lxt" and b"987654321987" not in table.read_bytes()
    assert "warning" not in lynxdb(db, "verify", "--find", "absent", table).stderr
    Path(db.directory, "cut.lxt").write_bytes(table.read_bytes()[:20])
    assert "cut.lxt was not decoded" in lynxdb(db, "verify", "--find", "absent", "cut.lxt", code=8).stderr
    assert table.name in lynxdb(db, "verify", "--find", "987654321987", "cut.lxt", table, code=1).stdout


def check_refusals(db):
    events = send(db, "intact", make_events("intact", 50))
    before = call(db.nodes[0], "GET", "deletes")["deletes"]
    for status, words, body in [
            (400, "audit log", {"index": "_audit"}), (400, "one index", {"index": "in*"}),
            (404, "no index", {"index": "absent"}), (400, "missing", {"filter": " "}),
            (400, "only search, where and regex", {"filter": "* | head 1"}),
            (400, "only search, where and regex", {"filter": "| eval a=1 | where a=1"}),
            (400, "subsearches", {"filter": "[FROM main | fields user]"}),
            (400, "subsearches", {"filter": "| where user IN [FROM main | fields user]"}),
            (400, "random", {"filter": "| where n > random()"}),
            (400, "name a field", {"filter": '| where user="ann" AND 1=2'}),
            (400, "other than", {"filter": "FROM main | search ann"}), (400, "", {"filter": "| where ("}),
            (400, "is empty", {"from": ""}), (400, "true or false", {"dry_run": "yes"}),
            (400, "dryrun", {"dryrun": True})]:
        error = call(db.nodes[0], "POST", "deletes", {"index": "intact", "filter": "ann", **body}, status)
        assert words in error["message"], (body, error)
    for key in ({"scope": "query"}, {"scope": "admin", "indexes": ["intact"]}):
        headers = {"Authorization": "Bearer " + db.create_key(name=f"not-{key['scope']}", **key)}
        call(db.nodes[0], "POST", "deletes", {"index": "intact", "filter": "*"}, 403, headers)
        call(db.nodes[0], "GET", "deletes", None, 403, headers)
    assert "--index" in lynxdb(db, "delete", "ann", code=2).stderr
    assert [row["id"] for row in call(db.nodes[0], "GET", "deletes")["deletes"]] == [row["id"] for row in before]
    assert_rows(db.nodes[0], "intact", events)


def check_the_longest_filter(db):
    """The limit applies to the filter as it is stored, which the preview shows."""
    index, limit = "long", 32 * 1024
    users = [f"user-{n:05}" for n in range(2000)]
    events = send(db, index, [{"n": n, "user": user} for n, user in enumerate(["ann", users[0], users[-1]])])

    def padded(length):
        return f'user IN ({", ".join(map(json.dumps, ["x" * length, *users]))})'

    room = 1 + limit - len(delete(db, index, padded(1), dry_run=True)["filter"])
    for dry_run in True, False:
        body = {"index": index, "filter": padded(room + 1), "dry_run": dry_run}
        assert "longer than 32 KB" in call(db.nodes[0], "POST", "deletes", body, 400)["message"]
    assert_rows(db.nodes[0], index, events)
    assert len(delete(db, index, padded(room), dry_run=True)["filter"]) == limit
    await_receipt(db, delete(db, index, padded(room), now=True))
    assert_rows(db.nodes[0], index, events[:1])


run([check_refusals, check_hiding_and_undo, check_erasure, check_the_longest_filter,
     check_overlapping_deletes_in_a_dropped_index, check_a_fixed_filter, check_copies_elsewhere, check_hidden_matches],
    keys=True, settings={"storage.compaction_interval": "1h"})  # A merge would change the segments that are compared.
