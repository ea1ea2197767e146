"""`query --exact` and `import` move events from one server to three nodes and back, unchanged and never doubled."""

import gzip
import json
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "shippers"))
from deployment import Deployment, await_true  # noqa: E402

NOW = int(time.time())
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"


def lynxdb(db, *arguments, fails=False, token=None, data=b""):
    token = token or db.headers["Authorization"].split()[1]
    done = subprocess.run([db.binary, "--server", "http://%s:%d" % db.address(), *arguments], capture_output=True,
                          env={**db.environment, "HOME": db.directory, "LYNXDB_TOKEN": token}, timeout=200,
                          **({"input": data} if data else {"stdin": subprocess.DEVNULL}))
    assert (done.returncode != 0) == fails, (arguments, done.returncode, done.stderr)
    return done


def export(db, query):
    db.count(query)  # Waits until the cluster can answer.
    return lynxdb(db, "query", "--exact", query).stdout


def send(db, path, body, content_type="application/json"):
    headers = {"Content-Type": content_type, "Idempotency-Key": path}
    await_true(path, lambda: db.request("POST", path, body, headers)[0] in (200, 204))


def fill(db, index):
    """Returns the number of events."""
    values = [1, 1.0, "1", True, 1e300, -2**63, 2**70, "", "é\n\0", [1, "a"], [7], {"time": "x"}, [{"a": 1}]]
    send(db, f"/api/v1/ingest?index={index}&source=app&sourcetype=custom",
         [{"v": value, "host": f"h{n % 5}"} for n, value in enumerate(values * 10)])
    send(db, f"/api/v1/ingest?index={index}&source=future", [{"time": NOW + 10**7}])
    send(db, f"/api/v1/ingest/raw?index={index}-text", "v=3.10 café".encode() + b" \xff\xfe\nsame\nsame\n",
         "text/plain")
    send(db, f"/loki/api/v1/push?index={index}",
         {"streams": [{"stream": {"trace": TRACE}, "values": [[f"{NOW}123456789", "failed\n  at main"]]}]})
    send(db, f"/_bulk?index={index}", "".join(
        json.dumps({"index": {"_index": source, "_id": name}}) + f'\n{{"time":{NOW}}}\n'
        for source in "ab" for name in ["7", "07"]), "application/x-ndjson")
    return len(values) * 10 + 9


def answers(db, index):
    """What ordinary queries say, which does not depend on the export format."""
    queries = ["eval type=typeof(v), text=tostring(v), size=len(_raw), was=typeof(_original_time)", f"search {TRACE}"]
    return [sorted(json.dumps(row, sort_keys=True) for row in db.query(f"FROM {index}* | {query}"))
            for query in queries]


def check_round_trip(origin, target, index):
    count = fill(origin, index)
    expected = answers(origin, index)
    assert list(map(len, expected)) == [count, 1] and ".123456789Z" in expected[1][0], expected
    lines = export(origin, f"FROM {index}*")
    file = Path(origin.directory, "export.ndjson.gz")
    file.write_bytes(gzip.compress(b"\xef\xbb\xbf" + lines.replace(b"\n", b"\r\n")))
    lynxdb(target, "import", data=b"".join(lines.splitlines(True)[::3] * 2))
    lynxdb(target, "import", file, "--batch-size", "50")
    for db in [origin, target]:
        for is_flushed in [False, True]:
            if is_flushed:
                lynxdb(db, "cluster", "flush")
            assert b"%d of the events already existed" % count in lynxdb(db, "import", file).stderr
            assert answers(db, index) == expected
            assert sorted(export(db, f"FROM {index}*").splitlines()) == sorted(lines.splitlines())
    edited = json.loads(export(origin, f"FROM {index} | search {TRACE} | fields - v | eval n=1 | sort _time | head 5"))
    assert "trace" in edited["attached"] and edited["event"]["n"] == 1, edited


def line(index, name="id", seconds=NOW, **fields):
    stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))
    event = {"_time": {"time": stamp}, "_raw": "text", "_id": name, "_index": index, "_source": "app", **fields}
    return json.dumps({"lynxdb_export": 1, "event": event}).encode() + b"\n"


def check_restrictions(db):
    writer = db.create_key(name="writer", scope="ingest", indexes=["team"], sources=["app"])
    for _ in range(2):
        lynxdb(db, "import", "--index", "team", data=line("other"), token=writer)
    for data in [line("other"), line("team", _source="hr")]:
        assert b"may not write" in lynxdb(db, "import", data=data, token=writer, fails=True).stderr
        lynxdb(db, "import", data=data)
    assert b"only the server writes" in lynxdb(db, "import", data=line("_audit"), fails=True).stderr
    reader = db.create_key(name="reader", scope="query", indexes=["team"], sources=["app"])
    assert json.loads(lynxdb(db, "query", "--exact", "FROM *", token=reader).stdout) == json.loads(line("team"))


def check_bad_input(db):
    data = line("bad") + b'{"a":1}\n' + line("bad", seconds=1000) + line("bad", seconds=NOW + 10**7) + line("bad")[:50]
    for _ in range(2):
        errors = lynxdb(db, "import", data=data, fails=True).stderr
        for part in [b":2: invalid exact export", b":3: the event is older", b":4: _time is too far", b":5: invalid"]:
            assert part in errors, errors
        assert db.count("FROM bad") == 1
    assert b"query --exact" in lynxdb(db, "import", "--exact", data=b'{"a":1}\n', fails=True).stderr
    assert b"do not apply" in lynxdb(db, "import", "--transform", "eval a=1", data=data, fails=True).stderr
    assert b"whole events" in lynxdb(db, "query", "--exact", "FROM bad | stats count", fails=True).stderr
    assert b"only NDJSON" in lynxdb(db, "query", "--exact", "*", "-o", f"{db.directory}/a.csv", fails=True).stderr
    for name, warns in [("a.parquet", True), ("a.ndjson", False), ("a", False)]:
        assert (b"warning:" in lynxdb(db, "query", "FROM bad", "-o", f"{db.directory}/{name}").stderr) == warns


def check_many_different_fields(db):
    events = [{**json.loads(line("wide", str(n), host="a", **{f"f{n}": n})), "attached": [f"f{n}"]}
              for n in range(1500)]
    lynxdb(db, "import", data="\n".join(map(json.dumps, events)).encode())
    lynxdb(db, "cluster", "flush")
    exported = map(json.loads, export(db, "FROM wide").splitlines())
    assert sorted(exported, key=lambda one: int(one["event"]["_id"])) == events


def check_simultaneous_imports(db):
    names = [f"e{n}" for n in range(2000)]
    data = b"".join(line("race", name, **({"host": f"h{n % 7}"} if n % 2 else {})) for n, name in enumerate(names))
    for _ in range(3):  # After a drop, the ids of the earlier rounds are still known.
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda size: lynxdb(db, "import", "--batch-size", size, data=data), ["300", "500"] * 2))
        stored = [json.loads(one)["event"]["_id"] for one in export(db, "FROM race").splitlines()]
        assert sorted(stored) == sorted(names)
        lynxdb(db, "indexes", "drop", "race", "--yes")


signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
with Deployment(sys.argv[1], 1, keys=True) as single, Deployment(sys.argv[1], 3, keys=True) as cluster:
    check_round_trip(single, cluster, "there")
    check_round_trip(cluster, single, "back")
    for deployment in [single, cluster]:
        for check in [check_restrictions, check_bad_input, check_many_different_fields, check_simultaneous_imports]:
            check(deployment)
            print("ok", len(deployment.nodes), check.__name__, flush=True)
