"""Stands in for the kubelets, the volume provisioner and cluster DNS: runs the API server's pods in the sandbox."""

import base64
import os
import re
import signal
import threading
import time
import traceback

from control_plane import NAMESPACE, api, core
from names import Names
from sandbox import GATEWAY, Container, Host, volume
from traffic import fetch

DOMAIN = f"{NAMESPACE}.svc.cluster.local"
RESOLV_CONF = f"nameserver {GATEWAY}\nsearch {DOMAIN} svc.cluster.local cluster.local\noptions ndots:5\n"


def in_background(work):
    def guarded():
        try:
            work()
        except BaseException:
            traceback.print_exc()
            os._exit(1)
    threading.Thread(target=guarded, daemon=True).start()


def secret(name):
    return {key: base64.b64decode(value).decode() for key, value in api(core(f"secrets/{name}"))["data"].items()}


class Probe:
    def __init__(self, address, container, kind):
        self.address, self.spec = address, container[kind]
        self.port = next(port["containerPort"] for port in container["ports"]
                         if port["name"] == self.spec["httpGet"]["port"])
        self.failures, self.due = 0, 0

    def verdict(self):
        """True after a success, False once the failures reach the threshold, otherwise None."""
        if time.monotonic() < self.due:
            return None
        self.due = time.monotonic() + self.spec["periodSeconds"]
        get = self.spec["httpGet"]
        status, _ = fetch(self.address, get["path"], https=get["scheme"] == "HTTPS", port=self.port,
                          seconds=self.spec["timeoutSeconds"])
        self.failures = 0 if 200 <= status < 400 else self.failures + 1
        return True if self.failures == 0 else False if self.failures >= self.spec["failureThreshold"] else None


class Pod:
    def __init__(self, kubelet, pod):
        self.kubelet, self.metadata, self.spec = kubelet, pod["metadata"], pod["spec"]
        self.name = self.metadata["name"]
        self.host = Host(self.name, RESOLV_CONF)
        self.deleted = threading.Event()
        self.container, self.is_ready = None, False
        in_background(self._run)

    def _run(self):
        if self.spec["restartPolicy"] == "Never":
            containers = [self._start(each) for each in self.spec["containers"]]
            self._report("Running")
            codes = [container.process.wait() for container in containers]
            self._report("Failed" if any(codes) else "Succeeded")
            self.deleted.wait()
        else:
            self._serve(*self.spec["containers"])
        self.host.unplug()
        api(core(f"pods/{self.name}"), {"gracePeriodSeconds": 0, "preconditions": {"uid": self.metadata["uid"]}},
            "DELETE")

    def _serve(self, spec):
        while not self.deleted.is_set():
            self.container, self.is_ready = self._start(spec), False
            self._report("Running")
            self._probe(spec)
            if not self.deleted.is_set():
                self.kubelet.restarts.append(self.name)
                self.deleted.wait(1)
        sleep = spec["lifecycle"]["preStop"]["sleep"]["seconds"]
        self.kubelet.before_stop(self)
        time.sleep(sleep)
        self.kubelet.exits.append((self.name, self.container.stop(self.spec["terminationGracePeriodSeconds"] - sleep)))

    def _probe(self, spec):
        """Until the pod is deleted or its process ends."""
        liveness, readiness = (Probe(self.host.address, spec, kind) for kind in ("livenessProbe", "readinessProbe"))
        while not self.deleted.wait(0.2) and self.container.process.poll() is None:
            if liveness.verdict() is False:
                self.container.signal(signal.SIGKILL)
            if (verdict := readiness.verdict()) not in (None, self.is_ready):
                self.is_ready = verdict
                self._report("Running")

    def _report(self, phase):
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        conditions = [{"type": kind, "status": str(self.is_ready), "lastTransitionTime": now}
                      for kind in ("Ready", "ContainersReady")]
        api(core(f"pods/{self.name}/status"),
            {"status": {"phase": phase, "conditions": conditions, "podIP": self.host.address,
                        "podIPs": [{"ip": self.host.address}]}}, "PATCH")

    def _start(self, spec):
        image, security = self.kubelet.image, self.spec["securityContext"]
        assert self.spec["enableServiceLinks"] is False, "service links are not simulated"
        volumes = {each["name"]: each for each in self.spec.get("volumes", [])}
        mounts = [(self._volume(volumes[each["name"]]), each["mountPath"], each.get("readOnly", False))
                  for each in spec.get("volumeMounts", [])]
        command = spec.get("command", image.entrypoint) + spec["args"]
        return Container(image, self.host, command, self._env(spec), mounts,
                         f"{security['runAsUser']}:{security['runAsGroup']}",
                         spec["securityContext"]["readOnlyRootFilesystem"])

    def _env(self, spec):
        env = {}
        for source in spec.get("envFrom", []):
            env.update(secret(source["secretRef"]["name"]))
        for variable in spec["env"]:
            source = variable.get("valueFrom", {})
            if "secretKeyRef" in source:
                value = secret(source["secretKeyRef"]["name"])[source["secretKeyRef"]["key"]]
            elif "fieldRef" in source:
                field, label = re.fullmatch(r"metadata\.(\w+)(?:\['(.*)'\])?", source["fieldRef"]["fieldPath"]).groups()
                value = self.metadata[field].get(label, "") if label else self.metadata[field]
            else:
                value = re.sub(r"\$\((\w+)\)", lambda found: env.get(found[1], found[0]), variable["value"])
            env[variable["name"]] = value
        return env

    def _volume(self, spec):
        group = self.spec["securityContext"]["fsGroup"]
        if "persistentVolumeClaim" in spec:
            claim = api(core(f"persistentvolumeclaims/{spec['persistentVolumeClaim']['claimName']}"))
            path = volume(claim["spec"]["volumeName"], 0, group, 0o2775)
            (path / "lost+found").mkdir(0o700, exist_ok=True)
            return path
        path = volume(f"{self.host.id}-{spec['name']}", 0, group, 0o2777)
        files = {}
        if "configMap" in spec:
            files = api(core(f"configmaps/{spec['configMap']['name']}"))["data"]
        elif "secret" in spec:
            files = secret(spec["secret"]["secretName"])
            files = {item["path"]: files[item["key"]] for item in spec["secret"].get("items", [])} or files
        for name, text in files.items():
            (path / name).write_text(text)
        return path


class Kubelet:
    def __init__(self, image, dns_lag_seconds):
        self.image, self.names = image, Names(dns_lag_seconds)
        self.pods = {}  # The latest of each name.
        self.restarts = []  # Names of pods whose process ended, or failed its liveness probe.
        self.exits = []  # (name, exit code) of deleted pods.
        self.held = set()  # Pods that do not start, as if their machine were down.
        self.before_stop = lambda pod: None
        in_background(self._run)

    def endpoints(self, service):
        return self.names.addresses(f"{service}.{DOMAIN}")

    def _run(self):
        while True:
            self._provision()
            self._sync_pods()
            self._publish()
            time.sleep(0.5)

    def _provision(self):
        for claim in api(core("persistentvolumeclaims"))["items"]:
            if "volumeName" not in claim["spec"]:
                identity = {key: claim["metadata"][key] for key in ("namespace", "name", "uid")}
                api("/api/v1/persistentvolumes", {"metadata": {"name": identity["uid"]}, "spec": {
                    "capacity": claim["spec"]["resources"]["requests"], "accessModes": claim["spec"]["accessModes"],
                    "hostPath": {"path": "/unused"}, "claimRef": identity}})

    def _sync_pods(self):
        for pod in api(core("pods"))["items"]:
            name = pod["metadata"]["name"]
            if "nodeName" not in pod["spec"]:
                continue
            if name not in self.pods or self.pods[name].metadata["uid"] != pod["metadata"]["uid"]:
                if name in self.held:
                    continue
                self.pods[name] = Pod(self, pod)
            if "deletionTimestamp" in pod["metadata"]:
                self.pods[name].deleted.set()

    def _publish(self):
        """A Service's name leads straight to its ready pods, in place of a cluster IP and kube-proxy."""
        records = {name: [] for name in self.names.history}
        for part in api(f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices")["items"]:
            service = f"{part['metadata']['labels']['kubernetes.io/service-name']}.{DOMAIN}"
            for endpoint in part["endpoints"] or []:
                if endpoint["conditions"]["ready"]:
                    records.setdefault(service, []).extend(endpoint["addresses"])
                    if "hostname" in endpoint:
                        records[f"{endpoint['hostname']}.{service}"] = endpoint["addresses"]
        for name, addresses in records.items():
            self.names.set(name, sorted(addresses), at_once="-headless." not in name)
