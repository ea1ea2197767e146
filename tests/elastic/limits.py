"""Searches end when their time is over, their client leaves or their answer grows too large."""

import http.client
import json

import cluster as c
from logs import Json, Server, ask, msearch

# A hundred of these take minutes.
SLOW: Json = {"size": 0, "query": {"query_string": {"query": "abcdefghijklmnopqrst~2"}},
              "aggs": {"1": {"filters": {"filters": [{"match_all": {}}] * 120}}}}


def ends_in_time(server: Server) -> None:
    """Needs a short query.sync_timeout."""
    *_, slow, without_query = msearch(server, *[SLOW] * 99, {"query": {"match_none": {}}})
    for error in (slow["error"], without_query["error"]):
        assert error["type"] == "timeout_exception" and "query.sync_timeout" in error["reason"], error


def ends_without_client(server: Server, port: int) -> None:
    connection = http.client.HTTPConnection("127.0.0.1", port)
    connection.request("POST", "/_msearch", ("{}\n" + json.dumps(SLOW) + "\n") * 100)
    # The previous search may still be listed, and one that is abandoned in the queue is not counted.
    c.await_true("the search", lambda: any(
        SLOW["query"]["query_string"]["query"] in each["query"] and each["progress"]["phase"] != "queued"
        for each in ask(server, "GET", "/api/v1/query/running")["data"]["queries"]))
    connection.close()
    c.await_true("its end", lambda: b'lynxdb_query_failures_total{reason="cancelled"} 1\n'
                 in server.request("GET", "/metrics")[1])


def refuses_large_answers(server: Server) -> None:
    buckets = {"field": "none", "interval": 1, "extended_bounds": {"min": 0, "max": 3000}}
    long_names = {f"{i:0256}": {"avg": {"field": "n"}} for i in range(100)}
    large, small = msearch(server, {"size": 0, "query": {"match_none": {}},
                                    "aggs": {"1": {"histogram": buckets, "aggs": long_names}}}, {"size": 1})
    assert large["status"] == 400 and "more than 64 MB" in large["error"]["reason"]
    assert small["status"] == 200
