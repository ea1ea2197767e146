"""patterns, facets, spotlight, compare and context on a file and on three nodes, as queries and as jobs. The
answers are computed here once more.

  log_commands.py BINARY
"""

import collections
import json
import random
import signal
import subprocess
from fractions import Fraction
from typing import Any

from cluster import Cluster, Node, await_true, run_tests
from follower import Follower
from tail import addresses, await_flush

Row = dict[str, Any]
START = 1_768_467_600
MESSAGES = {"order <*> paid by <*>": "order {n} paid by {user}", "read <size> from <path>": "read {n} KB from /srv/{user}",
            "no answer from <host>": "no answer from 10.0.0.1:{n}"}


def make_events() -> list[Row]:
    rng = random.Random(5)
    events = []
    for n in range(6000):
        kind, user = rng.choice(list(MESSAGES)), rng.choice(["ida", "kim", "lou", "max", "ned", "oda"])
        events.append({"time": START + n // 12, "n": n, "host": f"h{rng.randrange(5)}", "kind": kind, "user": user,
                       "code": 500 if rng.random() < (0.2 if user == "kim" else 0.02) else 200,
                       "message": MESSAGES[kind].format(n=n, user=user)})
    return events


def expected_patterns(events: list[Row]) -> list[Row]:
    counts = collections.Counter((each["host"], each["kind"]) for each in events)
    samples = {(each["host"], each["kind"]): each["message"]
               for each in sorted(events, key=lambda each: (each["time"], each["message"]))}
    return [{"host": key[0], "pattern": key[1], "count": counts[key], "sample": samples[key]}
            for key in sorted(counts, key=lambda key: (key[0], -counts[key], key[1]))]


def expected_facets(events: list[Row]) -> list[Row]:
    rows = []
    for field in ("host", "code", "kind", "message", "n", "time", "user"):
        counts = collections.Counter(each[field] for each in events)
        best = sorted(counts.items(), key=lambda pair: (-pair[1], pair[0]))[:3]
        rows += [{"field": field, "value": value, "count": count}
                 for value, count in (best if len(counts) <= 499 else [(None, len(events))])]
    return rows


def expected_spotlight(events: list[Row]) -> list[Row]:
    sides = collections.Counter(each["code"] for each in events)
    diffs: dict[tuple[str, str], Fraction] = collections.defaultdict(Fraction)
    for each in events:
        for field in ("host", "user"):
            diffs[field, each[field]] += Fraction(100 if each["code"] == 500 else -100, sides[each["code"]])
    return [{"field": key[0], "value": key[1], "diff": float(diffs[key])}
            for key in sorted(diffs, key=lambda key: (-abs(diffs[key]), key))[:5]]


def expected_compare(events: list[Row]) -> list[Row]:
    now, before = (collections.Counter(each["kind"] for each in events if 0 <= each["time"] - START - begin < 200)
                   for begin in (300, 180))
    return [{"pattern": kind, "count": now[kind], "previous": before[kind]} for kind in sorted(now)]


def expected_context(events: list[Row], before: int, after: int, within: int) -> list[Row]:
    """Each chunk: its first event, and what all of them are."""
    chunks: list[Row] = []
    for host in {each["host"] for each in events}:
        line = [each for each in events if each["host"] == host]
        claims = collections.defaultdict(list)
        for i, match in enumerate(line):
            for k in range(max(0, i - before), min(len(line), i + after + 1)):
                if match["code"] == 500 and abs(line[k]["time"] - match["time"]) <= within:
                    role = "match" if k == i else "after" if k > i else "before"
                    claims[k].append((abs(k - i), role, match["time"]))
        for k in sorted(claims):
            if not any(abs(a[2] - b[2]) <= 2 * within for a in claims[k] for b in claims.get(k - 1, [])):
                chunks.append({"first": line[k]["n"], "roles": []})
            chunks[-1]["roles"].append(min(claims[k])[1])
    return [{**chunk, "roles": " ".join(chunk["roles"])} for chunk in sorted(chunks, key=lambda chunk: chunk["first"])]


def expected_answers(events: list[Row]) -> dict[str, list[Row]]:
    span = f"earliest={START + 300} latest={START + 500}"
    compared = "sort pattern | table pattern, count, previous"
    return {
        "| patterns by host | table host, pattern, count, sample": expected_patterns(events),
        "| facets 3 max_values=499 | fields - percent": expected_facets(events),
        "| spotlight code=500 host, user limit=5 | table field, value, diff": expected_spotlight(events),
        f"{span} | patterns previous=2m | {compared}": expected_compare(events),
        f"{span} | top kind | compare 2m | rename kind AS pattern, previous_count AS previous | {compared}":
            expected_compare(events),
        **{f"code=500 | context before={before} after={after} within={within}s | sort context_id, _time "
           "| stats first(n) AS first, list(context) AS roles by context_id "
           '| eval roles = mvjoin(roles, " ") | sort first | table first, roles':
           expected_context(events, before, after, within)
           for before, after, within in ((5, 5, 3600), (0, 1, 3600), (7, 2, 1))}}


def data_of(node: Node, method: str, path: str, body: Row | None = None) -> Any:
    status, answer = node.request(method, "/api/v1" + path, json.dumps(body) if body else None)
    assert status in (200, 202), answer
    return json.loads(answer)["data"]


def job_rows(started_at: Node, asked_at: Node, query: str) -> list[Row]:
    path = "/query/jobs/" + data_of(started_at, "POST", "/query", {"q": query, "wait": 0})["job_id"]
    assert b"event: complete" in asked_at.request("GET", f"/api/v1{path}/stream")[1]
    results = data_of(asked_at, "GET", path)["results"]
    return results.get("events") or [dict(zip(results["columns"], row)) for row in results["rows"]]


def check(where: str, query: str, got: list[Row], wanted: list[Row]) -> None:
    assert got == wanted, (where, query, len(got), len(wanted), [pair for pair in zip(got, wanted) if pair[0] != pair[1]][:3])


def any_node_lists_and_ends_what_runs(cluster: Cluster) -> None:
    def command(*words: str) -> str:
        node = cluster.nodes[2]
        return subprocess.check_output([cluster.binary, *words, "--server", f"http://{node.host}:{node.http_port}"],
                                       env=cluster.environment, stdin=subprocess.DEVNULL, text=True)
    assert json.loads(command("jobs", command("jobs", "--start", "| stats count").strip())) == {"count": 6000}
    with Follower(addresses(cluster.nodes[0]), q="needle") as tail:
        [running] = json.loads(command("top"))["queries"]
        assert (running["query"], running["node"], running["client"]) == ("needle", "node-1", "127.0.0.1")
        command("top", "--cancel", running["id"])
        assert await_true("the end of the tail", lambda: tail.others["error"])[0]["code"] == "CANCELLED"


def any_node_has_the_rates_of_all(cluster: Cluster) -> None:
    def events_by(node: Node) -> float:
        rates = data_of(node, "GET", "/cluster/rates")
        return sum(point["events"] for point in rates["points"]) * rates["interval_seconds"]
    # Each node took 2000. The step that is under way counts for more until it is over.
    assert all(events_by(node) > 5990 for node in cluster.nodes)


def a_job_outlasts_a_stall_of_its_node(cluster: Cluster) -> None:
    stalled, asked = cluster.metadata_follower(0), cluster.metadata_leader()
    path = "/query/jobs/" + data_of(stalled, "POST", "/query", {"q": "| stats count", "wait": 0})["job_id"]
    stalled.signal(signal.SIGSTOP)
    await_true("the fence", lambda: any(node["state"] == "fenced" for node in data_of(asked, "GET", "/cluster/status")["nodes"]))
    assert asked.request("GET", "/api/v1" + path)[0] == 503
    assert asked.request("GET", "/api/v1/query/jobs/qry_0123456789abcdef")[0] == 404
    assert json.loads(asked.request("GET", "/api/v1/query/jobs")[1])["meta"]["silent_nodes"] == [stalled.name]
    stalled.signal(signal.SIGCONT)
    await_true("the job", lambda: asked.request("GET", "/api/v1" + path)[0] == 200)


def same_answers_everywhere(binary: str) -> None:
    events = make_events()
    lines = [json.dumps(each) + "\n" for each in events]
    answers = expected_answers(events)
    with Cluster(binary) as cluster:
        cluster.other_settings = 'retention: "36500d"\n'
        cluster.start()
        for query, wanted in answers.items():
            printed = subprocess.check_output([binary, "query", "-q", query], input="".join(lines), text=True,
                                              env=cluster.environment)
            check("pipe", query, [json.loads(line) for line in printed.splitlines()], wanted)
        for part, node in enumerate(cluster.nodes):
            await_flush(cluster)
            assert node.request("POST", "/api/v1/ingest", "".join(lines[part * 2000:][:2000]))[0] == 200
        for i, (query, wanted) in enumerate(answers.items()):
            check("cluster", query, cluster.nodes[i % 3].query(query), wanted)
            check("job", query, job_rows(cluster.nodes[(i + 1) % 3], cluster.nodes[(i + 2) % 3], query), wanted)
        # Events of the same time may swap places when they are flushed.
        await_flush(cluster)
        for query in ("code=200 | head 40 | table n", "| sort -code, n | head 40 | table n", "| stats first(n), last(n)"):
            check("job", query, job_rows(cluster.nodes[0], cluster.nodes[1], query), cluster.nodes[2].query(query))
        any_node_lists_and_ends_what_runs(cluster)
        any_node_has_the_rates_of_all(cluster)
        a_job_outlasts_a_stall_of_its_node(cluster)


if __name__ == "__main__":
    run_tests({"same_answers_everywhere": same_answers_everywhere})
