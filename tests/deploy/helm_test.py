"""The Helm chart in a real control plane, with its pods as processes, under writers that retry.

Pod names resolve eight seconds late, and every new pod has a new address. kubelet.py says what is simulated.
"""

import json
import os
import re
import signal
import time

import control_plane
import sandbox
from control_plane import NAMESPACE, ZONE_LABEL, api, core, kubectl
from kubelet import DOMAIN, Kubelet, secret
from sandbox import GATEWAY, ROOT, WORK, daemon, run, volume
from traffic import Client, Writers, eventually, fetch

CHART = ROOT / "deploy/helm/lynxdb"
S3 = ["s3.bucket=logs", f"s3.endpoint=http://{GATEWAY}:8333", "s3.existingSecret=s3"]


def pods(pool, count):
    return [f"{pool}-{number}" for number in range(count)]


def start_s3():
    credentials = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test-secret"}
    daemon("s3", "weed", "mini", f"-dir={volume('s3')}", f"-ip={GATEWAY}", "-webdav=false", "-admin.ui=false",
           "-master.telemetry=false", env={**os.environ, **credentials})
    eventually("S3", lambda: fetch(GATEWAY, "/", port=8333, allow_500=True)[0])
    run("weed", "shell", f"-master={GATEWAY}:9333", input="s3.bucket.create -name logs\n")
    api(core("secrets"), {"metadata": {"name": "s3"}, "stringData": credentials})


def create_certificate(name, *hosts):
    ca, ca_key, cert, key = (WORK / f"{name}-{part}.pem" for part in ("ca", "ca-key", "cert", "key"))
    new = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "30"]
    run(*new, "-subj", "/CN=ca", "-keyout", ca_key, "-out", ca)
    run(*new, "-subj", "/CN=lynxdb", "-keyout", key, "-out", cert, "-CA", ca, "-CAkey", ca_key,
        "-addext", "basicConstraints=CA:FALSE", "-addext", "subjectAltName=" + ",".join(f"DNS:{h}" for h in hosts))
    api(core("secrets"), {"metadata": {"name": name}, "stringData": {
        "ca.crt": ca.read_text(), "tls.crt": cert.read_text(), "tls.key": key.read_text()}})


class Release:
    def __init__(self, image, https=False):
        control_plane.start(machines=6)
        self.kubelet, self.https, self.values = Kubelet(image, dns_lag_seconds=8), https, []

    def helm(self, values, check):
        return run("helm", "upgrade", "--install", "lynxdb", CHART, "--wait", "--timeout", "12m",
                   "--set", ",".join(self.values + list(values)), check=check)

    def upgrade(self, *values):
        """Keeps earlier values, and returns Helm's output once every pod runs the new ones."""
        print(f"helm upgrade {' '.join(values)}")
        notes = self.helm(values, check=True)
        self.values += values
        for name in kubectl("get", "statefulsets", "-o", "name").split():
            kubectl("rollout", "status", name, "--timeout=12m")
        self.key = secret("lynxdb-root-key")["root-key"]
        self.client = self.client_of("lynxdb", self.key)
        return notes

    def refuses(self, message, *values):
        failed = self.helm(values, check=False)
        assert failed.returncode != 0 and message in failed.stderr, failed.stderr

    def client_of(self, service, key):
        return Client(lambda: self.kubelet.endpoints(service), key, https=self.https)

    def exec(self, *command):
        return self.kubelet.pods["lynxdb-0"].container.exec(*command)

    def writers(self):
        key = self.exec("lynxdb", "keys", "create", "shipper", "--scope", "ingest").strip()
        return Writers(self.client_of("lynxdb-ingest", key))

    def statuses_at_stop(self, change):
        """Runs `change`. Returns its result, and the cluster's status as each deleted pod saw it at that moment."""
        seen = {}

        def look(pod):
            seen[pod.name] = eventually("a status", Client(lambda: [pod.host.address], self.key,
                                                           https=self.https).cluster_status)
        self.kubelet.before_stop = look
        result = change()
        eventually("the deleted pods to go", lambda: "Terminating" not in kubectl("get", "pods"))
        self.kubelet.before_stop = lambda pod: None
        return result, seen

    def scale_down(self, removed, *values):
        notes, seen = self.statuses_at_stop(lambda: self.upgrade(*values))
        assert sorted(seen) == sorted(removed), f"{list(seen)} were stopped"
        for name, status in seen.items():
            node = next(node for node in status["nodes"] if node["node_id"] == name)
            assert (node["state"], node["partitions_led"], node["partitions_followed"]) == ("draining", 0, 0), node
        run(*re.search(r"kubectl .* delete pvc.*", notes)[0].split())

    def check_clean_exits(self):
        assert not self.kubelet.restarts, self.kubelet.restarts
        assert all(code == 0 for _, code in self.kubelet.exits), self.kubelet.exits


def one_server(image):
    release = Release(image)
    control_plane.install_service_monitor_kind()
    release.refuses("set s3.bucket", "mode=cluster")
    release.refuses("at least 3", "mode=cluster", "replicas=2", *S3)
    release.refuses("mode=cluster", "replicas=3")
    release.refuses("without s3://", "s3.bucket=s3://logs")
    release.refuses("such as 50Gi", "persistence.size=50GB")
    release.refuses("min_isr", "config.cluster.min_isr=4")
    release.refuses("replicaCount", "replicaCount=2")
    release.upgrade("serviceMonitor.enabled=true", "ingress.enabled=true", "ingress.host=logs.example.com",
                    "config.otlp.grpc_listen=:4317", "service.extraPorts[0].name=otlp",
                    "service.extraPorts[0].port=4317")
    first_key = release.key
    assert "has no effect" not in release.kubelet.pods["lynxdb-0"].container.log.read_text()
    with release.writers() as writers:
        writers.await_more()
        release.upgrade("config.retention=14d")
        assert "14d" in release.exec("lynxdb", "status")
        release.refuses("mode cannot change", "mode=cluster", *S3)
        run("helm", "uninstall", "lynxdb", "--wait")
        release.upgrade()
        writers.await_more()
    assert release.key == first_key and len(release.kubelet.exits) == 2
    writers.check_exact(release.client)
    release.check_clean_exits()

    monitor = json.loads(kubectl("get", "servicemonitor", "lynxdb", "-o", "json"))["spec"]
    selector = ",".join(f"{key}={value}" for key, value in monitor["selector"]["matchLabels"].items())
    [service], [endpoint] = api(core(f"services?labelSelector={selector}"))["items"], monitor["endpoints"]
    [port] = (port["targetPort"] for port in service["spec"]["ports"] if port["name"] == endpoint["port"])
    # The name may still lead to the previous pod, or to none.
    eventually("the metrics", lambda: any(b"lynxdb_health" in fetch(address, endpoint["path"], port=port)[1]
                                          for address in release.kubelet.endpoints(service["metadata"]["name"])), 40)

    release.kubelet.pods["lynxdb-0"].container.signal(signal.SIGSTOP)
    eventually("the liveness probe to restart a hung server", lambda: release.kubelet.restarts)
    writers.check_exact(release.client)


def tells_the_ingress_of_https(image):
    def ingress(*values):
        return run("helm", "template", "lynxdb", CHART, "--show-only", "templates/ingress.yaml",
                   "--set", ",".join(["ingress.enabled=true", "ingress.host=logs.example.com", *values]))

    assert "annotations" not in ingress()
    own = r"ingress.annotations.nginx\.ingress\.kubernetes\.io/backend-protocol=GRPCS"
    for values, nginx in ((), "HTTPS"), ((own,), "GRPCS"):
        annotations = json.loads(re.search(r"annotations: (.*)", ingress("tls.existingSecret=https", *values))[1])
        assert annotations == {"nginx.ingress.kubernetes.io/backend-protocol": nginx,
                               "alb.ingress.kubernetes.io/backend-protocol": "HTTPS"}, annotations


def evict(name):
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
    return kubectl("create", "--raw", core(f"pods/{name}/eviction"), "-f", "-", input=json.dumps(eviction), check=False)


def loses_its_quorum(release):
    """For longer than the liveness probe tolerates failures."""
    kubelet, lost = release.kubelet, ["lynxdb-1", "lynxdb-2"]
    survivor = kubelet.pods["lynxdb-0"]
    kubelet.held.update(lost)
    kubectl("delete", "pods", *lost, "--wait=false")
    eventually("the last node to become unready", lambda: not survivor.is_ready)
    probe = survivor.spec["containers"][0]["livenessProbe"]
    time.sleep(probe["periodSeconds"] * (probe["failureThreshold"] + 2))
    assert not kubelet.restarts and not kubelet.endpoints("lynxdb")
    kubelet.held.remove("lynxdb-1")
    eventually("two of three nodes to serve", lambda: len(kubelet.endpoints("lynxdb")) == 2)
    kubelet.held.clear()


def small_cluster(image):
    release, three = Release(image), pods("lynxdb", 3)
    start_s3()
    create_certificate("cluster-tls", f"*.lynxdb-headless.{DOMAIN}")
    release.upgrade("mode=cluster", "clusterTls.existingSecret=cluster-tls", *S3)
    release.client.await_members(three)
    with release.writers() as writers:
        writers.await_more()
        _, seen = release.statuses_at_stop(lambda: release.upgrade("config.retention=14d"))
        assert list(seen) == three[::-1]
        assert all(status["partitions"]["under_replicated"] == 0 for status in seen.values()), seen

        eventually("an eviction", lambda: evict("lynxdb-1").returncode == 0)
        assert "disruption budget" in evict("lynxdb-0").stderr
        eventually("the evicted pod to stop", lambda: len(release.kubelet.exits) == 4)
        release.client.await_members(three)
        loses_its_quorum(release)
        release.client.await_members(three)
        writers.await_more()

        release.upgrade("replicas=6")
        eventually("replicas on the new nodes", lambda: all(
            node["partitions_followed"] for node in release.client.await_members(pods("lynxdb", 6))["nodes"]))
        release.refuses("replicas=4 first", "replicas=3")
        release.scale_down(["lynxdb-4", "lynxdb-5"], "replicas=4")
        release.client.await_members(pods("lynxdb", 4))
        release.upgrade("replicas=5")  # A removed node's name returns.
        release.client.await_members(pods("lynxdb", 5))
        release.scale_down(["lynxdb-3", "lynxdb-4"], "replicas=3")
        release.client.await_members(three)
        writers.await_more()
    writers.check_exact(release.client)
    release.check_clean_exits()


def check_roles(release, ingest, query):
    roles = {**dict.fromkeys(pods("lynxdb", 3), ["meta"]), **dict.fromkeys(pods("lynxdb-ingest", ingest), ["ingest"]),
             **dict.fromkeys(pods("lynxdb-query", query), ["query"])}

    def has_settled():
        nodes = release.client.await_members(roles)["nodes"]
        return all(node["roles"] == roles[node["node_id"]]
                   and (node["roles"] == ["ingest"]) == (node["partitions_led"] + node["partitions_followed"] > 0)
                   for node in nodes)
    eventually("replicas on the ingest nodes only", has_settled)
    for service, names in (("lynxdb", pods("lynxdb-query", query)), ("lynxdb-ingest", pods("lynxdb-ingest", ingest))):
        addresses = sorted(release.kubelet.pods[name].host.address for name in names)
        eventually(f"the endpoints of {service}", lambda: release.kubelet.endpoints(service) == addresses)


def split_roles(image):
    release = Release(image, https=True)
    start_s3()
    create_certificate("https", f"lynxdb.{NAMESPACE}.svc")
    release.upgrade("mode=split", "split.ingest.replicas=4", "tls.existingSecret=https", *S3)
    check_roles(release, ingest=4, query=2)
    with release.writers() as writers:
        writers.await_more()
        release.scale_down(["lynxdb-ingest-3", "lynxdb-query-1"], "split.ingest.replicas=3", "split.query.replicas=1")
        check_roles(release, ingest=3, query=1)
        _, seen = release.statuses_at_stop(lambda: release.upgrade("config.retention=14d"))
        assert len(seen) == 7
        writers.await_more()
    writers.check_exact(release.client)
    release.check_clean_exits()


def splits_a_cluster_in_three_zones(image):
    release, three = Release(image), pods("lynxdb", 3)
    start_s3()
    release.upgrade("mode=cluster", "zones.enabled=true", "split.query.replicas=1", *S3)
    zones = {node["node_id"]: node.get("zone") for node in release.client.await_members(three)["nodes"]}
    machines = {name: api(f"/api/v1/nodes/{release.kubelet.pods[name].spec['nodeName']}") for name in three}
    assert zones == {name: machine["metadata"]["labels"][ZONE_LABEL] for name, machine in machines.items()}, zones
    assert len(set(zones.values())) == 3, zones
    with release.writers() as writers:
        writers.await_more()
        release.refuses("two steps", "mode=split")
        release.upgrade("mode=split", "split.keepAllRoles=true")
        assert not release.kubelet.exits
        release.upgrade("split.keepAllRoles=false")
        check_roles(release, ingest=3, query=1)
        writers.await_more()
    writers.check_exact(release.client)
    release.check_clean_exits()


if __name__ == "__main__":
    sandbox.conda_tools("helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler",
                        "weed")
    sandbox.main({test.__name__: test for test in
                  (tells_the_ingress_of_https, one_server, small_cluster, split_roles,
                   splits_a_cluster_in_three_zones)})
