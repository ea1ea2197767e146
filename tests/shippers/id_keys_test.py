"""JSON with ids as keys loses no ordinary field, and reading it takes memory in proportion to its size."""

import json
import re
import time
from pathlib import Path

from deployment import group, run_groups

EVENTS = 6000


def lines(values):
    return "".join(json.dumps(value) + "\n" for value in values)


def send(db, protocol, index, documents):
    headers = {"X-Index": index, "X-LynxDB-Batch-Id": index}
    if protocol == "bulk":
        answer = db.post("/w/_bulk", lines(line for one in documents for line in ({"index": {}}, one)), headers)
        assert not answer["errors"] and len({item["index"]["_id"] for item in answer["items"]}) == len(documents)
    elif protocol == "hec":
        db.post("/services/collector", lines({"event": one} for one in documents), headers)
    else:
        db.post("/api/v1/ingest", lines(documents), headers)


def check_ordinary_fields_survive(db):
    shapes = {
        "one": [{"cart": {f"u{i}": 1}} for i in range(6500)],
        "many": [{"cart": {f"u{i}_{j}": 1 for j in range(300)}} for i in range(30)],
        "null": [{"cart": {f"u{i}_{j}": None for j in range(300)}} for i in range(60)],
    }
    for shape, documents in shapes.items():
        for protocol in ["bulk"] if shape == "one" else ["bulk", "hec", "ingest"]:
            index = f"{protocol}_{shape}"
            for _ in range(2):
                send(db, protocol, index, documents + [{"code": 500}] * 10)
            rows = db.query(f"FROM {index} | stats count, sum(code) AS sum")
            assert rows == [{"count": len(documents) + 10, "sum": 5000}], (index, rows)


def peak_mb(node):
    return int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1]) >> 10


def read_carts(db):
    before = [peak_mb(node) for node in db.nodes]
    status, answer = db.request("GET", "/api/v1/fields?index=carts&prefix=n")
    assert status == 200 and json.loads(answer)["data"]["fields"][0]["count"] == EVENTS, answer[:500]
    status, answer = db.request("POST", "/api/v1/query/stream", {"q": "FROM carts"})
    events = [event for event in map(json.loads, answer.splitlines()) if "n" in event]
    assert sorted(event["n"] for event in events) == list(range(EVENTS)), answer[-500:]
    assert [event["n"] % 2 for event in events] == [0] * (EVENTS // 2) + [1] * (EVENTS // 2)
    top = db.query("FROM carts | sort rank | head 500")
    assert [event["rank"] for event in top] == list(range(500))
    for event in events + top:
        n = event["n"]
        assert {name: event[name] for name in event if name.startswith("cart")} == {f"cart.u{n}": f"v{n}"}, event
        assert event["tags"] == ["a", str(n)], event
    # One batch of all these rows and fields would take 570 MB.
    grown = [peak_mb(node) - mb for node, mb in zip(db.nodes, before)]
    assert max(grown) < 300, grown


def check_memory_of_reads(db):
    now = int(time.time())
    send(db, "ingest", "carts", [{"time": now - n % 2, "host": f"h{n // 1000}", "n": n, "rank": n * 7919 % EVENTS,
                                  "tags": ["a", str(n)], "cart": {f"u{n}": f"v{n}"}} for n in range(EVENTS)])
    read_carts(db)
    db.restart({"storage.flush_idle_timeout": "1s"})
    db.await_flushed()
    read_carts(db)


def check_query_limit(db):
    now = int(time.time())
    send(db, "ingest", "large", [{"time": now - n % 2, "text": "x" * 4000, f"u{n}": 1} for n in range(2000)])
    # Sparse fields stay packed, so they fit. One group with all the text does not.
    fields = json.loads(db.request("GET", "/api/v1/fields?index=large")[1])["data"]["fields"]
    assert {field["name"] for field in fields} >= {f"u{n}" for n in range(2000)}
    status, answer = db.request("POST", "/api/v1/query", {"q": "FROM large | stats list(_raw)"})
    assert status >= 400 and b"query.max_query_memory_bytes" in answer, (status, answer[:500])
    assert db.count("FROM large") == 2000


run_groups(
    group([check_memory_of_reads, check_ordinary_fields_survive]),
    group([check_query_limit], settings={"query.max_query_memory_bytes": "4mb"}))
