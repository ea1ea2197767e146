"""A real Kubernetes control plane on the sandbox's loopback: etcd, API server, controllers and scheduler."""

import json
import os
import secrets
import urllib.error
import urllib.request

from sandbox import GATEWAY, WORK, daemon, run
from traffic import eventually, fetch

NAMESPACE = "logs"
ZONE_LABEL = "topology.kubernetes.io/zone"
# Without the node lifecycle controller, which would miss the kubelets' heartbeats.
CONTROLLERS = ("statefulset,job,endpointslice,disruption,garbagecollector,serviceaccount,persistentvolume-binder,"
               "pvc-protection")


def api(path, body=None, method=None):
    """The parsed response, or None after 404 or 409."""
    kind = "merge-patch+json" if method == "PATCH" else "json"
    request = urllib.request.Request("http://127.0.0.1:8001" + path, body and json.dumps(body).encode(),
                                     {"Content-Type": f"application/{kind}"}, method=method)
    try:
        with urllib.request.urlopen(request, timeout=120) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        if error.code in (404, 409):
            return None
        raise AssertionError(f"{path}: {error.code} {error.read()}") from error


def core(path):
    return f"/api/v1/namespaces/{NAMESPACE}/{path}"


def kubectl(*words, **options):
    return run("kubectl", *words, **options)


def start(machines):
    """`machines` are spread over three zones. The namespace enforces the restricted Pod Security Standard."""
    token, key, config = secrets.token_hex(), WORK / "accounts.key", WORK / "kubeconfig"
    (WORK / "tokens").write_text(f"{token},admin,admin,system:masters\n")
    run("openssl", "genrsa", "-out", key, "2048")
    config.write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "test",
        "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:6443",
                                                  "insecure-skip-tls-verify": True}}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}]}))
    config.chmod(0o600)
    os.environ["KUBECONFIG"] = str(config)
    daemon("etcd", "etcd", "--data-dir", WORK / "etcd")
    daemon("apiserver", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
           f"--advertise-address={GATEWAY}", f"--cert-dir={WORK}/apiserver", f"--token-auth-file={WORK}/tokens",
           "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/24",
           "--service-account-issuer=https://test", f"--service-account-key-file={key}",
           f"--service-account-signing-key-file={key}", "--disable-admission-plugins=TaintNodesByCondition",
           "--feature-gates=PodTopologyLabelsAdmission=true")
    # Kubernetes answers 500 until it is ready.
    eventually("the API server", lambda: fetch("127.0.0.1", "/readyz", headers={"Authorization": f"Bearer {token}"},
                                               https=True, port=6443, allow_500=True)[0] == 200)
    shared = [f"--kubeconfig={config}", "--leader-elect=false", "--secure-port=0"]
    daemon("controllers", "kube-controller-manager", *shared, f"--controllers={CONTROLLERS}")
    daemon("scheduler", "kube-scheduler", *shared)
    daemon("proxy", "kubectl", "proxy")
    eventually("kubectl proxy", lambda: fetch("127.0.0.1", "/readyz", port=8001, allow_500=True)[0] == 200)
    api("/api/v1/namespaces",
        {"metadata": {"name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
    room = {"cpu": "64", "memory": "256Gi", "pods": "100"}
    for number in range(machines):
        # Sorted by zone, so that only a spread constraint spreads the pods.
        labels = {"kubernetes.io/hostname": f"machine-{number}", ZONE_LABEL: f"zone-{number * 3 // machines}"}
        api("/api/v1/nodes", {"metadata": {"name": f"machine-{number}", "labels": labels},
                              "status": {"capacity": room, "conditions": [{"type": "Ready", "status": "True"}]}})


def install_service_monitor_kind():
    """A definition without the Prometheus Operator's schema, which accepts any fields."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    api("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": "servicemonitors.monitoring.coreos.com"},
        "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                 "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
                 "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})
    eventually("the ServiceMonitor kind", lambda: api("/apis/monitoring.coreos.com/v1/servicemonitors"))
