"""Writes the data directories of a release that later versions have to open: data/COMMIT.

    make_data.py BINARY [NAME...]

BINARY is that of the release (release.py --build). For each NAME (none: all of them) there is an archive
and a JSON file: questions with the answers that BINARY gave, and requests that it had answered. What
release.py names as the newest release gets its set once, when it is released; sets of older releases
stay as they are.
"""

import base64
import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

import stored
from stored import PATIENCE, Alone, ask, await_flushed, metric, send

import cluster as c
import definitions_and_deletes
import keys_and_searches
import loki_streams
import peer_tls
import release
import roles_and_teams
import views
from facts import Facts

DATA = os.path.join(stored.HERE, "data")
START = 1791849600  # 2026-10-13T00:00:00Z
ETCD_KEYS = "etcd-keys.json"
NDJSON = "application/x-ndjson"


def request(body, batch_id=None, path="/api/v1/ingest", content_type=NDJSON, **labels):
    headers = {"Content-Type": content_type}
    headers.update({"X-" + name.replace("_", "-"): value for name, value in labels.items()})
    if batch_id:
        headers["X-LynxDB-Batch-Id"] = batch_id
    if not isinstance(body, str):
        body = "\n".join(json.dumps(event, ensure_ascii=False) for event in body)
    return {"path": path, "headers": headers, "body": body}


def all_types():
    """Each value that a field can have, and fields that change their type."""
    values = [
        {"b": True}, {"b": False}, {"i": 0}, {"i": -1}, {"i": 2**63 - 1}, {"i": -2**63}, {"f": 0.1},
        {"f": -0.0}, {"f": 1.7976931348623157e308}, {"f": 5e-324}, {"f": 1e3}, {"s": ""}, {"s": "text"},
        {"s": "two\nlines\tand \"quotes\" \\ \u0001"}, {"s": "Grüße aus Köln, привет, 你好, 😀👩‍👩‍👧"},
        {"s": "ÿ\u0000end"}, {"s": "x" * 3000}, {"n": None}, {"l": [1, 2, 3]}, {"l": ["a", None, "ü"]},
        {"l": [True, 2.5, "c"]}, {"l": []}, {"l": [[1, 2], {"k": "v"}]}, {"o": {"p": {"q": 1}, "r": [1]}},
        {"mixed": 1}, {"mixed": "1"}, {"mixed": 1.5}, {"mixed": True}, {"mixed": [1, "2"]}, {"mixed": None},
        {"timestamp": "2026-10-13T07:00:00.123456789+02:00", "at": "2026-10-13T07:00:00Z"},
    ]
    return [{"_time": START + k, "n_": k, "host": f"h{k % 5}", **value} for k, value in enumerate(values)]


def odd_names():
    names = ["with space", "with.dot", "with-dash", "1st", "UPPER", "upper", "ключ", "鍵", "😀", "a\"b", "a'b",
             "a`b", "a=b", "a|b", "a,b", "a\\b", "a\nb", "[x]", "{y}", "$z", "@t", "%", "*", "count", "by",
             "null", "true", "x" * 256]
    return [{"_time": START + 100 + k, "host": "odd", name: k, "name": name} for k, name in enumerate(names)]


TEXT = """\
<34>1 2026-10-13T01:00:00.003Z web-1.example.com su 77 ID47 [a@1 k="v"] 'su root' failed user=ann
<13>Oct 13 01:00:01 web-2 cron[12]: job=backup took=1.5 ok=true
10.0.0.7 - ann [13/Oct/2026:01:00:02 +0000] "GET /a?b=c HTTP/1.1" 200 512 "-" "curl/8"
2026-10-13 01:00:03,250 ERROR [main] payment failed user=42 reason="no money" id=007
1791853204 just words
Mon, 13 Oct 2026 01:00:05 GMT level=warn empty= quoted='it'"""

BULK = "\n".join(
    json.dumps({kind: {"_index": f"shop-{k % 2}", "_id": f"order-{k}"}}) + "\n" +
    json.dumps({"_time": START + 7200 + k, "order": k, "host": f"h{k % 7}", "sum": k * 1.25})
    for k, kind in enumerate(["index", "create"] * 20)) + "\n"


def special_requests():
    """A few of each kind; each can be sent again."""
    return [
        request(all_types(), "types-1"),
        request(odd_names(), "odd-1", Index="odd-names"),
        request(TEXT, "text-1", content_type="text/plain", Index="text", Source="files"),
        request([{"_time": START + 3600 * k, "host": "audit", "who": f"user{k % 3}"} for k in range(48)],
                "audit-1", Index="audit"),
        request(BULK, path="/_bulk"),
        request([{"_time": START + 14000 + k, "host": f"h{k}", "part": k} for k in range(30)], "batch with spaces / 1"),
    ]


QUESTIONS = [
    "FROM * | stats count by _index",
    "FROM * | stats count by _index, _source, _sourcetype",
    "FROM main | sort n_ | table _time, n_, b, i, f, s, n, l, o.p.q, o.r, mixed, timestamp, at",
    "FROM main | where isnotnull(n_) | sort n_ | table _raw",
    "FROM main | where isnotnull(part) | stats count, sum(part), dc(host)",
    "FROM main | stats sum(i), sum(f), min(i), max(f), count(b), count(mixed), values(mixed), list(l)",
    "FROM main | stats count by mixed",
    "FROM main | search \"grüße\" | table s",
    "FROM main | search \"你好\" | table s",
    "FROM main | where len(s) > 2000 | table n_, host",
    "FROM odd-names | sort _time",
    "FROM odd-names | table 'with space', 'with.dot', 'with-dash', ключ, 鍵, name | sort name",
    "FROM odd-names | stats count, dc(name)",
    "FROM text | sort _time",
    "FROM text | stats count by level, user",
    "FROM audit | timechart span=6h count by who",
    "FROM audit | stats earliest(_time), latest(_time), first(who), last(who)",
    "FROM main | where isnotnull(order) | sort order | table _id, order, sum, _source",
    "FROM main | stats sum(sum) by _source",
    "FROM facts | stats count, sum(n), avg(ms), stdev(ms), median(ms), p99(ms), dc(user) by level",
    "FROM facts | stats count by host, code",
    "FROM facts | timechart span=1h avg(ms) by level",
    "FROM facts | head 15",
    "FROM facts | head 30 | table _id, _time, _raw",
    "FROM facts | search \"gamma done\" code=500 | table n, message",
    "FROM facts | search \"REQUEST 0000\" | stats count",
    "FROM facts | rex field=message \"of (?<word>\\w+)\" | stats count, max(ms) by word",
    "FROM facts | top 5 user by level",
    "FROM facts | sort -ms | head 10 | table n, ms, user",
    "FROM facts | dedup user | stats count",
    "FROM facts | eventstats avg(ms) as mean by host | where ms > 5*mean | table n, host",
    "FROM facts | tail 5 | table n, _time",
]


def ids():
    """So many that their columns get value indexes."""
    return [{"_time": START + k, "host": "shop", "request": f"{k * 2654435761 % 2**32:08x}-r",
             "order": k * 40503 % 65536 * 9973, "trace": f"{k * 0x9E3779B97F4A7C15 % 2**64:016X}"} for k in range(2100)]


def questions_about_ids():
    some = ids()[7::700]
    return [f'FROM ids | search request="{some[0]["request"]}" | table _time, order, trace',
            f"FROM ids | where order IN ({', '.join(str(each['order']) for each in some)}) | table request"]


class Story:
    """What was sent to a server, and what it said."""

    def __init__(self):
        self.facts = Facts(seed=5, start=START)
        self.answered = []

    def tell(self, nodes, requests):
        """Everything twice: what a client that tries again is told is what it will be told later."""
        for i, each in enumerate(requests):
            status, answer = send(nodes[i % len(nodes)], each)
            assert status == 200, (each, status, answer)
            status, answer = send(nodes[(i + 1) % len(nodes)], each)
            self.answered.append({"request": each, "status": status, "answer": answer})

    def tell_facts(self, nodes, batches=6):
        """One request of them is kept."""
        first = len(self.facts.batches)
        self.facts.add(nodes, batches)
        batch_id, body = self.facts.batches[first]
        self.tell(nodes, [request(body, batch_id, Index="facts")])

    def write(self, name, directory, server, questions=(), **more):
        """After `directory` was packed: the archive must not know of the questions."""
        self.facts.check([server])
        with open(os.path.join(DATA, release.NEWEST.name, name + ".json"), "w") as file:
            lines = [json.dumps({"ask": text, "answer": ask(server, text)}, ensure_ascii=False)
                     for text in [*QUESTIONS, *questions]]
            sent = [json.dumps(each, ensure_ascii=False) for each in self.answered]
            file.write('{"release": %s,\n"questions": [\n%s\n],\n"answered": [\n%s\n]' % (
                json.dumps(release.NEWEST.name), ",\n".join(lines), ",\n".join(sent)))
            for key, value in more.items():
                file.write(f',\n"{key}": {json.dumps(value)}')
            file.write("}\n")


def pack(name, directory):
    """Of a cluster's directory: what its nodes stored."""
    with tempfile.TemporaryDirectory(prefix="lynxdb-data-") as copy:
        for folder in os.listdir(directory):
            source = os.path.join(directory, folder)
            if folder in ("data", "objects", "backup"):
                shutil.copytree(source, os.path.join(copy, folder))
            elif folder == ETCD_KEYS:
                shutil.copy(source, copy)
            elif folder.startswith("node-") and os.path.exists(os.path.join(source, "data")):
                shutil.copytree(os.path.join(source, "data"), os.path.join(copy, folder, "data"))
        archive = os.path.join(DATA, release.NEWEST.name, name + ".tar.xz")
        stored.pack(copy, archive)
        print(f"{archive}: {os.path.getsize(archive)} bytes")


def make_access(server, root_file):
    tokens = keys_and_searches.make(server, root_file)
    role_tokens = roles_and_teams.make(server, tokens["root"])
    return {"tokens": tokens, "role_tokens": role_tokens, "seen": keys_and_searches.seen_with(server, tokens)}


def only_log(binary):
    """Killed before anything was flushed."""
    with tempfile.TemporaryDirectory(prefix="lynxdb-data-") as directory, Alone(binary, directory) as server:
        story = Story()
        server.start('flush_idle_timeout: "1h"')
        story.tell([server], special_requests())
        story.tell_facts([server])
        loki_streams.make(server)
        server.kill()
        root_file = Path(directory, "root-key")
        server.start('flush_idle_timeout: "1h"', more=[f'auth: {{enabled: true, root_key_file: "{root_file}"}}'])
        access = make_access(server, root_file)
        server.kill()
        pack("log", directory)
        server.start('flush_idle_timeout: "1h"')
        story.write("log", directory, server, access=access, has_streams=True)


def lengthen_metadata(server, storage):
    """Until its log was replaced by a snapshot: segments of many indexes and days come and expire."""
    indexes = [f"expired-{i}-" + "x" * 115 for i in range(20)]
    expire = ", ".join(f'{index}: {{retention: "1d"}}' for index in indexes)
    meta = os.path.join(server.directory, "data", "meta")
    server.start(*storage)

    def has_snapshot():
        return any(name.startswith("snapshot-") for name in os.listdir(meta))

    for k in range(20):
        events = [{"time": START - 86400 * day, "index": index, "event": {"k": k}}
                  for index in indexes for day in range(1, 31)]
        status, answer = send(server, request(events, f"expired-{k}"))
        assert status == 200, (status, answer)
        await_flushed(server)
        done = has_snapshot()
        server.stop()
        server.start(*storage, more=[f"indexes: {{{expire}}}"])
        server.request("POST", "/api/v1/retention/skip-grace")
        c.await_true("indexes that are gone", lambda: b"expired-" not in server.request("GET", "/api/v1/indexes")[1],
                     PATIENCE)
        server.stop()
        if done:
            break
        server.start(*storage)
    # They are deleted later, and missed by nobody.
    for folder, names, _ in os.walk(os.path.join(server.directory, "data", "objects")):
        for index in set(indexes) & set(names):
            shutil.rmtree(os.path.join(folder, index))


def segments(binary):
    """Merged segments, fresh ones, a flush that waits for the object store, and a log behind them."""
    small = ["row_group_size: 200", "l0_threshold: 3", 'compaction_interval: "1s"',
             'wal_max_segment_size: "64kb"']
    with tempfile.TemporaryDirectory(prefix="lynxdb-data-") as directory, Alone(binary, directory) as server:
        story = Story()
        objects = os.path.join(directory, "data", "objects", "segments")
        lengthen_metadata(server, ['flush_idle_timeout: "300ms"', 'compaction_interval: "5s"', "l0_threshold: 1000"])
        server.start('flush_idle_timeout: "300ms"', *small)
        story.tell([server], special_requests()[:3])
        for _ in range(4):
            story.tell_facts([server], 4)
            await_flushed(server)
        c.await_true("merged segments", lambda: any(
            metric(server, f'lynxdb_segments_by_level{{level="{level}"}}') for level in (1, 2)), PATIENCE)
        server.stop()
        server.start('flush_idle_timeout: "300ms"', 'compaction_interval: "0"')
        assert send(server, request(ids(), "ids-1", Index="ids"))[0] == 200
        await_flushed(server)
        server.stop()
        server.start('flush_idle_timeout: "300ms"', "compression: zstd", 'compaction_interval: "0"', *small[:2])
        story.tell([server], special_requests()[3:5])
        await_flushed(server)
        # The object store is away: a file is in the place of its directory.
        os.rename(objects, objects + ".away")
        open(objects, "w").close()
        story.tell_facts([server], 2)
        c.await_true("a flush that waits", lambda: metric(server, "lynxdb_pending_upload_segments"), PATIENCE)
        server.kill()
        server.start('flush_idle_timeout: "1h"')
        story.tell([server], special_requests()[5:])
        story.tell_facts([server], 2)
        server.kill()
        os.remove(objects)
        os.rename(objects + ".away", objects)
        assert any(name.startswith("flush-") for name in os.listdir(os.path.join(directory, "data", "staging")))
        pack("segments", directory)
        server.start('flush_idle_timeout: "1h"')
        story.write("segments", directory, server, questions_about_ids())


def with_backup(binary):
    """Definitions, a lookup table, a pending delete, keys, roles, views and Loki streams, and a backup of it all."""
    with tempfile.TemporaryDirectory(prefix="lynxdb-data-") as directory, Alone(binary, directory) as server:
        story = Story()
        root_file = Path(directory, "root-key")
        server.start(more=[f'auth: {{enabled: true, root_key_file: "{root_file}"}}'])
        access = make_access(server, root_file)
        server.stop()
        server.start()
        story.tell([server], special_requests())
        story.tell_facts([server])
        loki_streams.make(server)
        views.make(server)
        made = definitions_and_deletes.make(server)
        definitions_and_deletes.lynxdb(server, "backup", "create", os.path.join(directory, "backup"))
        server.kill()
        pack("backup", directory)
        server.start()
        definitions_and_deletes.check(server, made)
        story.write("backup", directory, server, access=access, made=made, has_backup=True, has_streams=True,
                    has_views=True)


class FixedCluster(c.Cluster):
    """On addresses of their own: where an archive is opened again, nobody else is met there."""

    def machine(self, number):
        return f"127.93.7.{number}", []


def cluster_story(binary, name, spare):
    with FixedCluster(binary, spare=spare, cluster_settings=["partition_count: 6"]) as cluster:
        cluster.environment["LYNXDB_RETENTION"] = "0"
        cluster.storage_settings += ["row_group_size: 200", "l0_threshold: 3", 'compaction_interval: "1s"',
                                     'wal_max_segment_size: "64kb"']
        story = Story()
        cluster.start()
        nodes = cluster.nodes[:3]
        story.tell(nodes, special_requests()[:4])
        story.tell_facts(nodes)
        if spare:
            # A node that came and went: copies have moved, one member was removed.
            cluster.nodes[3].start()
            share = c.await_true("a share for the fourth node", lambda: copies_of(cluster.nodes[3]), PATIENCE)
            story.tell_facts(cluster.nodes)
            drain(cluster, cluster.nodes[1])
            nodes = [cluster.nodes[i] for i in (0, 2, 3)]
            print(f"{share} copies moved to the fourth node, those of {cluster.nodes[1].name} to the others")
        for _ in range(3):
            await_flushed(*nodes)
            story.tell_facts(nodes, 3)
        await_flushed(*nodes)
        access = make_keys(cluster, nodes)
        loki_streams.make(nodes[0])
        views.make(nodes[0])
        snapshot_metadata(cluster, nodes)
        made = definitions_and_deletes.make(nodes[0])
        # All at once die with events that are only in their logs.
        cluster.storage_settings[1] = 'flush_idle_timeout: "1h"'
        for node in nodes:
            node.stop(PATIENCE)
            node.start()
            cluster.await_whole(nodes, PATIENCE)
        story.tell(nodes, special_requests()[4:])
        story.tell_facts(nodes, 3)
        for node in nodes:
            node.kill()
        more = {"nodes": [node.number for node in nodes], "access": access, "made": made, "has_streams": True,
                "has_views": True, "tls_keys": peer_tls.key_digests(nodes)}
        if cluster.etcd:
            more["etcd"] = ETCD_KEYS
            Path(cluster.directory, ETCD_KEYS).write_text(json.dumps(etcd_keys(cluster.etcd)))
        pack(name, cluster.directory)
        for node in nodes:
            node.start()
        cluster.await_whole(nodes, PATIENCE)
        story.write(name, cluster.directory, nodes[0], **more)


def make_keys(cluster, nodes):
    """Keys are on for as long as it takes."""
    def restart():
        for node in nodes:
            node.stop(PATIENCE)
        for node in nodes:
            node.start()
        c.await_true("nodes that answer", lambda: all(node.is_healthy() for node in nodes), PATIENCE)

    root_file = Path(cluster.directory, "root-key")
    cluster.other_settings = f'auth: {{enabled: true, root_key_file: "{root_file}"}}\n'
    restart()
    access = make_access(nodes[0], root_file)
    cluster.other_settings = ""
    restart()
    cluster.await_whole(nodes, PATIENCE)
    return access


def snapshot_metadata(cluster, nodes):
    """An erasure replaces the metadata's log with a snapshot, which otherwise takes thousands of commands."""
    def has_snapshot():
        if cluster.etcd:
            found = stored.call_etcd(cluster.etcd, "range", key="AA==", range_end="AA==", keys_only=True)["kvs"]
            return any(base64.b64decode(each["key"]).endswith(b"/checkpoint") for each in found)
        return all(any(re.fullmatch("snapshot-0*[1-9][0-9]*", name) for name in os.listdir(
            os.path.join(node.directory, "data", "raft"))) for node in nodes)

    data = definitions_and_deletes.data
    definitions_and_deletes.ingest(nodes[0], [{"_time": START, "n": n} for n in range(2)], Index="erased")
    path = "/deletes/" + data(nodes[0], "POST", "/deletes", {"index": "erased", "filter": "n=1"})["id"]
    definitions_and_deletes.call(nodes[0], "POST", path + "/erase", allowed=(409,))
    c.await_true("the erasure", lambda: data(nodes[0], "GET", path)["status"] == "erased", PATIENCE)
    c.await_true("a snapshot of the metadata", has_snapshot, PATIENCE)


def copies_of(node):
    status = node.status()
    own = [each for each in status["nodes"] if each["node_id"] == node.name] if status else []
    return own[0]["partitions_led"] + own[0]["partitions_followed"] if own else 0


def drain(cluster, node):
    other = cluster.nodes[0]
    status, body = other.request("POST", f"/api/v1/cluster/nodes/{node.name}/drain")
    assert status == 202, (status, body)
    c.await_true("a node without copies", lambda: other.status() and copies_of(node) == 0, PATIENCE)
    node.stop(PATIENCE)
    c.await_true("it is forgotten", lambda: node.name not in {
        each["node_id"] for each in (other.status() or {"nodes": [{"node_id": node.name}]})["nodes"]}, PATIENCE)


def etcd_keys(etcd):
    """What the nodes keep there, but for the leader's key, which lives no longer than a lease."""
    found = stored.call_etcd(etcd, "range", key="AA==", range_end="AA==")["kvs"]
    return [[each["key"], each["value"]] for each in found if not int(each.get("lease", 0))]


def three_nodes(binary):
    cluster_story(binary, "cluster", spare=1)


def three_nodes_with_etcd(binary):
    c.options.engine = "etcd"
    cluster_story(binary, "etcd", spare=0)


SETS = {"log": only_log, "segments": segments, "backup": with_backup,
        "cluster": three_nodes, "etcd": three_nodes_with_etcd}

if __name__ == "__main__":
    released = os.path.abspath(sys.argv[1])
    reason = release.NEWEST.fault(released)
    if reason:
        sys.exit(reason)
    os.makedirs(os.path.join(DATA, release.NEWEST.name), exist_ok=True)
    for chosen in sys.argv[2:] or SETS:
        SETS[chosen](released)
