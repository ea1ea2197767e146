"""Grafana's logcli against three nodes: directly, and through the nginx files of the guide and of Compose."""

import json
import os
import shutil
import socket
import subprocess
import time
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

import pytest
from loki_client import NS, entry, push
from testbed import await_true, balancer, free_ports, require

ROOT = Path(__file__).resolve().parents[2]
TOOLS = Path(os.environ.get("DEPLOY_TOOLS", ROOT / "build/deploy-tools"))
LOGCLI = shutil.which("logcli", path=TOOLS / "bin") or shutil.which("logcli")
SHOP = '{app="shop"}'


@pytest.fixture(autouse=True)
def programs():
    if not LOGCLI:
        pytest.skip("conda-forge's tools are missing: logcli")
    require("nginx")


@contextmanager
def running(command, **options):
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def compose_nginx(directory, listen, nodes):
    """An upstream block takes the place of Docker's DNS."""
    text = (ROOT / "deploy/compose/nginx.conf").read_text()
    text = balancer.replaced(text, "listen 80;", f"listen {listen};")
    text = balancer.replaced(text, "resolver 127.0.0.11", "#")
    text = balancer.replaced(text, "http://nodes:3100", "http://nodes")
    return balancer.nginx_with(directory, "upstream nodes {" + "".join(f"server {n};" for n in nodes) + "}\n" + text)


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture(params=[None, balancer.nginx, compose_nginx])
def address(request, cluster, enter, tmp_path):
    nodes = [f"{node.host}:{node.http_port}" for node in cluster.nodes]
    if request.param is None:
        return nodes[0]
    (port,) = free_ports(1)
    enter(running(request.param(str(tmp_path), f"127.0.0.1:{port}", nodes)))
    await_true("nginx", lambda: is_listening(port))
    return f"127.0.0.1:{port}"


@pytest.mark.deployment(keys=True, settings={"loki.scope_by_tenant": True})
def test_logcli(cluster, address, enter, tmp_path):
    environment = {"LOKI_ADDR": "http://" + address, "LOKI_ORG_ID": "a",
                   "LOKI_BEARER_TOKEN": cluster.create_key(name="logcli", scope="query")}

    def logcli(*arguments):
        return subprocess.check_output([LOGCLI, "--quiet", *arguments], env=environment, text=True, timeout=120)

    start = time.time_ns() - 600 * NS
    entries = [entry(start + i // 5 * 101, f"order={i}", app="shop", pod=f"shop-7d9f8c6b5-{i % 7}") for i in range(900)]
    for batch in entries, entries[100:500]:
        push(cluster, batch, {"X-Scope-OrgID": "a"})
        cluster.post("/api/v1/cluster/flush", None)
    push(cluster, [entry(start, "of another tenant", app="shop", pod="other")], {"X-Scope-OrgID": "b"})
    by_pod = Counter(each.stream["pod"] for each in entries)

    for direction in [], ["--forward"]:
        exported = logcli("query", "-o", "raw", "--limit=0", "--batch=97", *direction, SHOP)
        assert sorted(exported.splitlines()) == sorted(each.line for each in entries)
    all_pods = '{pod=~"' + "|".join(f"shop-7d9f8c6b5-{i}" for i in range(4000)) + '"}'
    counts = json.loads(logcli("instant-query", f"sum by (pod) (count_over_time({all_pods}[1h]))"))
    assert {each["metric"]["pod"]: int(each["value"][1]) for each in counts} == by_pod
    (series,) = json.loads(logcli("query", "--step=1m", f"sum(count_over_time({SHOP}[1m]))"))
    assert sum(int(count) for _, count in series["values"]) == len(entries)
    assert logcli("labels", "pod").split() == sorted(by_pod)
    assert len(logcli("series", SHOP).splitlines()) == len(by_pod)
    assert f"streams: {len(by_pod)}" in logcli("stats", SHOP)
    assert [each["metric"] for each in json.loads(logcli("volume", SHOP))] == [{"app": "shop"}]
    assert "order" in logcli("detected-fields", SHOP)

    tailed = tmp_path / "tail"
    enter(running([LOGCLI, "query", "--quiet", "--tail", "-o", "raw", '{app="live"}'], env=environment,
                  stdout=enter(tailed.open("w"))))
    for line in "first", "second":
        push(cluster, [entry(time.time_ns(), line, app="live")], {"X-Scope-OrgID": "a"})
        await_true("the tailed line", lambda: line in tailed.read_text())
    assert tailed.read_text().split() == ["first", "second"]
