"""What a cluster does about its faults, and whether whoever asks it learns of them.

Run: health.py BINARY [--metadata etcd] [TEST...]
"""

import json
import os
import re
import signal
import subprocess
import tempfile
import time

import cluster as c
from cluster import Cluster, await_true, run_tests


def shown_status(cluster, node):
    """What `lynxdb status` prints for a person, and its exit code."""
    done = subprocess.run(
        [cluster.binary, "status", "--server", f"http://{node.host}:{node.http_port}"],
        capture_output=True, text=True, env=cluster.environment, timeout=60)
    return done.stdout + done.stderr, done.returncode


def await_shown(cluster, node, *words):
    """Until `lynxdb status` at `node` says all of these; its exit code."""
    def says():
        text, code = shown_status(cluster, node)
        return (text, code) if all(word in text for word in words) else None
    return await_true(f"{node.name} says {words}", says, 30)[1]


def metrics(node):
    return node.request("GET", "/metrics", seconds=5)[1].decode()


def send_over_all_hosts(node, name):
    """One batch with events for every partition; the status it gets."""
    body = "\n".join(json.dumps({"id": f"{name}-{i}", "host": f"host-{i}"}) for i in range(100))
    return node.request("POST", "/api/v1/ingest", body, {"Content-Type": "application/x-ndjson"})[0]


def refusal(node):
    """Why it takes no events."""
    status, body = node.request("POST", "/api/v1/ingest", '{"id":"late"}', {"Content-Type": "application/x-ndjson"})
    assert status == 503, (status, body)
    return json.loads(body)["error"]["message"]


def states(node):
    status = node.status()
    return {each["node_id"]: each["state"] for each in status["nodes"]} if status else {}


def leads(node):
    status = node.status()
    return {each["node_id"]: each["partitions_led"] for each in status["nodes"]} if status else {}


def a_disk_over_its_mark_costs_no_event(binary):
    with Cluster(binary) as cluster:
        full = cluster.nodes[2]
        full.storage_settings = ["disk_high_percent: 1"]
        cluster.start()
        taken = [send_over_all_hosts(cluster.nodes[i % 3], f"batch-{i}") for i in range(20)]
        assert taken == [200] * 20, taken
        for node in cluster.nodes:
            await_true("others lead", lambda: leads(node).get(full.name) == 0, 20)
            assert await_shown(cluster, node, "degraded", f"{full.name} is not accepting events (the disk is") == 0
            assert f'lynxdb_cluster_problem{{node="{full.name}",cause="disk_full"}} 1' in metrics(node)
            await_true("a log line", lambda: f"{full.name} is not accepting events (the disk is" in node.log_text(), 20)
            assert node.is_healthy()  # It brings events to those who take them.
        assert cluster.nodes[0].query("| stats count")[0]["count"] == 2000
        full.stop()
        full.storage_settings = []
        full.start()
        await_true("its share again", lambda: leads(full).get(full.name, 0) >= 3, 60)
        await_true("nothing to complain of", lambda: "health: healthy" in shown(cluster, full), 30)


def shown(cluster, node):
    """As on a terminal: lines for people."""
    status, body = node.request("GET", "/api/v1/status", seconds=5)
    return f'health: {json.loads(body)["data"]["health"]}' if status == 200 else ""


def no_disk_has_room(binary):
    """Nobody is left to take over: clients are told so at once, not after a while."""
    with Cluster(binary) as cluster:
        for node in cluster.nodes:
            node.storage_settings = ["disk_high_percent: 1"]
        cluster.start()
        await_true("a refusal", lambda: send_over_all_hosts(cluster.nodes[0], "one") == 429, 60)
        began = time.monotonic()
        assert send_over_all_hosts(cluster.nodes[0], "two") == 429
        assert time.monotonic() - began < 10
        await_shown(cluster, cluster.nodes[1], "no events are accepted",
                    *(f"{node.name} is not accepting events" for node in cluster.nodes))


def the_last_of_three_names_the_others(binary):
    with Cluster(binary) as cluster:
        cluster.start()
        last, *dead = cluster.nodes
        await_true("a word of both", lambda: all(
            "last_heard" in each for each in last.status()["nodes"] if each["node_id"] != last.name))
        began = time.time()
        for node in dead:
            node.kill()
        await_true("none but itself alive", lambda: all(
            states(last).get(node.name) in ("silent", "fenced") for node in dead), 30)
        await_shown(cluster, last, "no events are accepted", "first: start node-",
                    *(f"{node.name} has not been heard from since 20" for node in dead))
        status = last.status()
        assert status["status"] != "healthy", status
        assert status["partitions"]["under_min_isr"] == status["partitions"]["total"], status
        since = [problem["since"] for problem in status["problems"] if problem["cause"] == "silent"]
        assert len(since) == 2 and all(abs(seconds(each) - began) < 20 for each in since), since
        text = metrics(last)
        assert "lynxdb_cluster_alive_nodes 1\n" in text, text
        for node in dead:
            assert f'lynxdb_cluster_problem{{node="{node.name}",cause="silent"}} 1' in text, text
            # Whoever leads the metadata fences it first.
            assert re.search(f"{node.name}'?,? (which )?does not answer", last.log_text()), node.name
        # With etcd the last one leads all partitions, and none has the copies that events need.
        await_true("a red light", lambda: health(last.http_port)[0] == 503, 30)
        last.kill()
        last.start()
        await_true("it runs again", last.status, 60)
        await_true("clients are told why, and need not wait until their time is over", lambda: any(
            why in refusal(last) for why in ("not heard from its cluster", "events need 2 replicas")), 60)
        dead[0].start()
        await_true("the first is back", lambda: states(last).get(dead[0].name) == "alive", 60)
        await_shown(cluster, last, "accepts events until one more node is lost", dead[1].name)


def seconds(text):
    """Of 2026-01-31T12:00:00.123Z, since 1970."""
    from datetime import datetime, timezone
    return datetime.strptime(text[:19], "%Y-%m-%dT%H:%M:%S").replace(tzinfo=timezone.utc).timestamp()


def health(port):
    """(status, body) of /health, or None while the port is closed."""
    try:
        status, body = c.request(("127.0.0.1", port), "GET", "/health", seconds=5)
        return status, json.loads(body)
    except OSError:
        return None


def says_what_it_waits_for(binary):
    """A node without the others, or without etcd; then a cluster of three copies with two nodes."""
    with Cluster(binary) as cluster:
        first, second, third = cluster.nodes
        if cluster.etcd:
            cluster.etcd.kill()
        first.start()
        await_true("its reason", lambda: health(first.http_port) and "waits_for" in health(first.http_port)[1]
                   and ("etcd" if cluster.etcd else "1 of 3 can be reached")
                   in health(first.http_port)[1]["reason"], 30)
        status, said = health(first.http_port)
        assert (status, said["status"], said["waits_for"]) == (503, "starting", "cluster"), said
        status, body = first.request("GET", "/api/v1/query?q=x")
        assert status == 503 and said["reason"] in json.loads(body)["error"]["message"], body
        text, code = shown_status(cluster, first)
        assert code != 0 and "is starting" in text and said["reason"] in text, text
        # Shippers of Elasticsearch take any answer for a success.
        try:
            assert not first.request("POST", "/_bulk", '{"index":{}}\n{"a":1}\n'), "an answer"
        except OSError:
            pass
        if cluster.etcd:
            cluster.etcd.start()
        second.start()
        await_true("two nodes serve", lambda: first.is_healthy() and second.is_healthy())
        missing = f"start the node at {cluster.address_of(third)}"
        await_shown(cluster, first, "degraded", "3 replicas, but the cluster has 2 nodes", missing)
        assert 'cause="too_few_nodes"' in metrics(first)
        # Of a node, too, it is the cluster's level that holds.
        said = json.loads(first.request("GET", "/api/v1/status")[1])["data"]
        assert said.get("feature_level_held_by") == said["cluster"].get("feature_level_held_by"), said
        # Else nobody could upgrade it node by node.
        await_true("the next restart may come", lambda: first.status()["ready_for_restart"], 30)
        second.kill()
        await_true("no further restart", lambda: not first.status()["ready_for_restart"], 30)
        second.start()
        await_true("both again", lambda: second.is_healthy() and second.status()["ready_for_restart"])
        third.start()
        cluster.await_whole()
        await_true("all is well", lambda: all(
            node.status()["status"] == "healthy" for node in cluster.nodes), 30)


def reports_a_seed_that_never_started(binary):
    """A fourth node takes over the seed's replicas at once, but its vote only after a while."""
    if c.options.engine == "etcd":
        return print("skipped: only Raft has voters")
    with Cluster(binary, spare=1) as cluster:
        first, second, seed, spare = cluster.nodes
        for node in first, second, spare:
            node.start()
        await_shown(cluster, first, "degraded", "only 2 of 3 voters", "start the original seeds")
        seed.start()
        cluster.await_whole()
        assert sum(node["voter"] for node in seed.status()["nodes"]) == 3
        assert "missing_voters" not in metrics(seed)


def says_that_nobody_leads_the_metadata(binary):
    """etcd is gone, or most of the nodes that hold it: those that run hear each other, and soon none of
    them may lead partitions."""
    with Cluster(binary, count=3 if c.options.engine == "etcd" else 5) as cluster:
        cluster.start()
        if cluster.etcd:
            cluster.etcd.kill()
            words = ["there is no metadata leader (etcd at", "first: start etcd"]
        else:
            for node in cluster.nodes[2:]:
                node.kill()
            words = ["there is no metadata leader (2 of 5", "first: start node-"]
        for node in cluster.running():
            code = await_shown(cluster, node, "unhealthy", *words,
                               "no events are accepted, and queries are answered with partial_results only")
            assert code == 1 and node.status()["status"] == "unavailable", node.status()
            assert send_over_all_hosts(node, "late") == 503


def waits_for_its_bucket(binary):
    """Nobody can create a cluster without its object store: each node says so, and why."""
    with Cluster(binary) as cluster:
        cluster.storage_settings = [
            's3_bucket: "logs"', f's3_endpoint: "http://127.0.0.1:{c.free_ports(1)[0]}"',
            's3_force_path_style: true']
        cluster.environment |= {"AWS_ACCESS_KEY_ID": "one", "AWS_SECRET_ACCESS_KEY": "two"}
        for node in cluster.nodes:
            node.start()
        for node in cluster.nodes:
            await_true("the bucket's name", lambda: (health(node.http_port) or [0, {}])[1].get("waits_for")
                       == "object_store" and "Failed to connect" in health(node.http_port)[1]["reason"], 30)
            text, code = shown_status(cluster, node)
            assert code != 0 and "before bucket logs answers" in text, text


def says_how_far_it_has_read_its_log(binary):
    with tempfile.TemporaryDirectory(prefix="lynxdb-health-") as directory:
        port = c.free_ports(1)[0]
        words = [binary, "server", "--quiet", "--addr", f"127.0.0.1:{port}", "--data-dir",
                 os.path.join(directory, "data")]

        def run(until):
            process = subprocess.Popen(words, stdin=subprocess.DEVNULL)
            try:
                until()
            finally:
                process.send_signal(signal.SIGKILL)
                process.wait()

        def fill():
            await_true("a server", lambda: (health(port) or [0])[0] == 200)
            for i in range(12):
                body = "\n".join(json.dumps({"n": i * 10_000 + k, "text": "x%d " % k * 60})
                                 for k in range(10_000))
                status, _ = c.request(("127.0.0.1", port), "POST", "/api/v1/ingest", body,
                                      {"Content-Type": "application/x-ndjson"})
                assert status == 200, status

        def look():
            seen = []
            await_true("it serves", lambda: seen.append(health(port)) or (seen[-1] or [0])[0] == 200)
            reading = [body for status, body in filter(None, seen) if body.get("waits_for") == "log"]
            assert reading, seen
            done = [body["progress"] for body in reading]
            assert done == sorted(done) and 0 <= done[0] <= done[-1] <= 1, done
            assert "MB" in reading[0]["reason"], reading[0]

        run(fill)
        run(look)


if __name__ == "__main__":
    run_tests({function.__name__: function for function in [
        a_disk_over_its_mark_costs_no_event,
        no_disk_has_room,
        the_last_of_three_names_the_others,
        says_what_it_waits_for,
        reports_a_seed_that_never_started,
        says_that_nobody_leads_the_metadata,
        waits_for_its_bucket,
        says_how_far_it_has_read_its_log,
    ]})
