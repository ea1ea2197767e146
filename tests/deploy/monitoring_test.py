"""The guide's scrape configuration, alert rules and Grafana dashboard, with Prometheus scraping three real nodes on S3.

  tests/s3/radosgw.sh run python3 monitoring_test.py LYNXDB
"""

import json
import math
import re
import shutil
import subprocess
import urllib.parse
from pathlib import Path

from sandbox import ROOT, skip
from traffic import eventually, fetch
import cluster

GUIDE = ROOT / "docs/guide"
DASHBOARD = json.loads((GUIDE / "grafana-dashboard.json").read_text())
QUERIES = {panel["title"]: [target["expr"] for target in panel["targets"]]
           for panel in DASHBOARD["panels"] if panel["type"] != "row"}


class Prometheus:
    def __init__(self, nodes, directory):
        config = re.search(r"```yaml\n(.*?)```", (GUIDE / "monitoring.md").read_text(), re.DOTALL)[1]
        for node in nodes:
            config = config.replace(f"{node.name}.example.com:3100", f"{node.host}:{node.http_port}")
        (directory / "prometheus.yml").write_text("global: {scrape_interval: 1s, evaluation_interval: 1s}\n" + config)
        shutil.copy(GUIDE / "prometheus-rules.yaml", directory)
        [self.port] = cluster.free_ports(1)
        self.process = subprocess.Popen(
            ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", "--log.level=error",
             f"--web.listen-address=127.0.0.1:{self.port}"], cwd=directory)

    def get(self, path, **parameters):
        status, body = fetch("127.0.0.1", f"/api/v1/{path}?{urllib.parse.urlencode(parameters)}", port=self.port,
                             seconds=60)
        assert status == 200, f"{path} {parameters}: {status} {body}"
        return json.loads(body)["data"]

    def values(self, query):
        """With the dashboard's variables as Grafana would fill them in."""
        for variable, value in (("$job", "lynxdb"), ("$instance", ".*"), ("$__rate_interval", "10m")):
            query = query.replace(variable, value)
        values = [float(series["value"][1]) for series in self.get("query", query=query)["result"]]
        return [value for value in values if math.isfinite(value)]

    def await_panel(self, title, expected):
        eventually(f"'{title}' to show {expected}", lambda: self.values(QUERIES[title][0]) == [expected], 120)

    def alerts(self):
        return {alert["labels"]["alertname"] for alert in self.get("alerts")["alerts"]}


def check_rules(prometheus, node):
    """Metrics such as the age of the last backup are declared even while they have no value."""
    declared = set(re.findall(r"^# TYPE (\w+)", node.request("GET", "/metrics")[1].decode(), re.MULTILINE))
    rules = [rule for group in prometheus.get("rules")["groups"] for rule in group["rules"]]
    assert len(rules) == (GUIDE / "prometheus-rules.yaml").read_text().count("- alert:")
    for rule in rules:
        assert rule["health"] == "ok", rule
        assert set(re.findall(r"\blynxdb_\w+", rule["query"])) <= declared, rule["query"]


def check(nodes, prometheus):
    eventually("Prometheus", lambda: fetch("127.0.0.1", "/-/ready", port=prometheus.port)[0] == 200)
    prometheus.await_panel("Nodes up", 3)
    body = "\n".join(json.dumps({"host": f"host-{number % 7}", "number": number}) for number in range(500))
    for node in nodes:
        assert node.request("POST", "/api/v1/ingest", body)[0] == 200
        node.query("| stats sum(number)")
    prometheus.await_panel("Events stored", 1500)
    prometheus.await_panel("Nodes not healthy", 0)
    eventually("a flush", lambda: any(prometheus.values(QUERIES["Size of segments"][0])))
    for title, queries in QUERIES.items():
        for query in queries if title != "Problems" else []:
            eventually(f"data for '{title}': {query}", lambda: prometheus.values(query), 60)
    assert sum(prometheus.values(QUERIES["Partitions led"][0])) == 12
    for variable in DASHBOARD["templating"]["list"][1:]:
        selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
        values = prometheus.get(f"label/{label}/values", **{"match[]": selector.replace("$job", "lynxdb")})
        assert len(values) == {"job": 1, "instance": 3}[label], values
    check_rules(prometheus, nodes[0])
    # The machine's own disk may really be full, or slow.
    eventually("no alerts", lambda: prometheus.alerts() <= {"LynxdbDiskFillsUp", "LynxdbLogSyncsSlowly",
                                                            "LynxdbRefusesEvents"}, 60)

    nodes[2].kill()
    prometheus.await_panel("Nodes up", 2)
    prometheus.await_panel("Partitions at risk", 12)
    prometheus.await_panel("Nodes not healthy", 3)
    eventually("a problem", lambda: prometheus.values(QUERIES["Problems"][0]), 60)
    expected = {"LynxdbNodeDown", "LynxdbNodeMissing", "LynxdbClusterProblem", "LynxdbTooFewCopies"}
    eventually(f"pending alerts {expected}", lambda: expected <= prometheus.alerts(), 60)


def shows_a_real_cluster(binary):
    with cluster.Cluster(binary) as running:
        running.start()
        prometheus = Prometheus(running.nodes, Path(running.directory))
        try:
            check(running.nodes, prometheus)
        finally:
            prometheus.process.kill()
            prometheus.process.wait()


if __name__ == "__main__":
    if not shutil.which("prometheus"):
        skip("prometheus is missing")
    cluster.run_tests({"shows_a_real_cluster": shows_a_real_cluster})
