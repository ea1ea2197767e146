"""Elasticsearch's search API on real servers.

    run.py LYNXDB [alone | keeps_to_keys | cluster]...
"""

import contextlib
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "cluster"))

import aggregations
import cluster as c
import grafana
import limits
import mixed
import query_strings
from logs import Json, ask, generate, msearch, search, store


class Alone:
    def __init__(self, binary: str, directory: str, flags: tuple[str, ...]) -> None:
        self.port = c.free_ports(1)[0]
        self.process = subprocess.Popen(
            [binary, "server", "--quiet", "--addr", f"127.0.0.1:{self.port}", "--retention", "0",
             "--data-dir", os.path.join(directory, "data"), *flags], stdin=subprocess.DEVNULL)

    def request(self, method: str, path: str, body: bytes | None = None,
                headers: dict[str, str] | None = None) -> tuple[int, bytes]:
        status, answer = c.request(("127.0.0.1", self.port), method, path, body, headers)
        return status, answer

    def is_up(self) -> bool:
        try:
            return self.request("GET", "/health")[0] == 200
        except OSError:
            return False


@contextlib.contextmanager
def running(binary: str, directory: str, *flags: str) -> Iterator[Alone]:
    server = Alone(binary, directory, flags)
    try:
        c.await_true("the server", server.is_up)
        yield server
    finally:
        server.process.terminate()
        server.process.wait()


def alone(binary: str) -> None:
    events = generate(600)
    with tempfile.TemporaryDirectory() as directory:
        # A server that stops writes segments, so that half of the events are in memory later.
        with running(binary, directory, "--query.sync_timeout", "1s") as server:
            store(server, events[:300])
            limits.ends_in_time(server)
        with running(binary, directory) as server:
            store(server, events[300:])
            for check in grafana.CHECKS:
                check(server, events)
            query_strings.check(server, events, combinations=30)
            aggregations.check(server, events, depth=2)
            mixed.check(server)
            limits.ends_without_client(server, server.port)
            limits.refuses_large_answers(server)


def cluster(binary: str) -> None:
    events = generate(3000)
    with c.Cluster(binary) as nodes:
        nodes.other_settings = 'retention: "0"\n'
        nodes.start()
        first, second, third = nodes.nodes
        store(first, events[:1500])
        store(second, events[1500:])
        for check in grafana.CHECKS:
            check(third, events)
        query_strings.check(first, events, combinations=150)
        aggregations.check(second, events, depth=3)
        mixed.check(third)


def keeps_to_keys(binary: str) -> None:
    events = generate(40)
    with tempfile.TemporaryDirectory() as directory:
        key_file = os.path.join(directory, "key")
        with running(binary, directory, "--auth.enabled=true", "--auth.root_key_file", key_file) as server:
            c.await_true("the first key", lambda: os.path.exists(key_file) and os.path.getsize(key_file))
            with open(key_file) as file:
                root = file.read().strip()

            def make(**key: Json) -> str:
                return str(ask(server, "POST", "/api/v1/auth/keys", key, 201, root)["data"]["token"])

            shipper, reader = make(name="shipper", scope="ingest"), make(name="reader", scope="query", sources=["logs-a"])
            store(server, events, shipper)
            for path in ("/", "/_cluster/health", "/_license", "/_xpack", "/_nodes", "/_index_template/x"):
                ask(server, "GET", path, key=shipper)
            for path in ("/_search", "/_msearch", "/_count", "/_mapping", "/logs-a/_field_caps?fields=*"):
                assert ask(server, "GET", path, status=403, key=shipper)["error"]["type"] == "security_exception"
                ask(server, "GET", path, status=401)

            answer = search(server, {"size": 99, "aggs": {"seen": {"terms": {"field": "_index"}}}}, "*", reader)
            count = sum(event.source == "logs-a" for event in events)
            assert [hit["_index"] for hit in answer["hits"]["hits"]] == ["logs-a"] * count
            assert answer["aggregations"]["seen"]["buckets"] == [{"key": "logs-a", "doc_count": count}]
            ask(server, "GET", "/logs-b/_mapping", status=404, key=reader)
            assert msearch(server, {}, index="_audit", key=reader)[0]["status"] == 403
            audited = {"query": {"query_string": {"query": "key:reader AND query:*seen*"}}}
            c.await_true("the record of a search", lambda: search(server, audited, "_audit", root)["hits"]["hits"])


if __name__ == "__main__":
    c.run_tests({"alone": alone, "keeps_to_keys": keeps_to_keys, "cluster": cluster})
