"""Without any setting, the cluster port serves only nodes that can write to the object store.

Run: automatic_tls.py BINARY [--metadata etcd] [TEST...]
"""

import json
import shutil
import socket
import subprocess
import time
from pathlib import Path

from cluster import Cluster, await_true, free_ports, run_tests
from cluster_port import is_served


def new_cluster(binary):
    """Its store is a directory even where S3 is available, so that a test can read and change it."""
    cluster = Cluster(binary, cluster_settings=["partition_count: 3"])
    store = Path(cluster.directory, "objects")
    store.mkdir(exist_ok=True)
    cluster.storage_settings = [f'object_store: "file://{store}"', 'flush_idle_timeout: "1h"']
    return cluster, store


def trust_of(node):
    return Path(node.directory, "data", "trust")


def copy_key(node):
    return shutil.copy(trust_of(node) / "key.pem", Path(node.directory, "copied-key.pem"))


def foreign_key(cluster):
    path = Path(cluster.directory, "foreign.pem")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", "/CN=lynxdb-node", "-keyout", path, "-out", path], check=True, capture_output=True)
    return path


def send_and_count(nodes):
    """Adds 30 events through each node, and returns the count that all of them agree on."""
    for node in nodes:
        body = "\n".join(json.dumps({"host": f"host-{i}"}) for i in range(30))
        status, answer = node.request("POST", "/api/v1/ingest", body, {"Content-Type": "application/x-ndjson"})
        assert status == 200, answer
    (count,) = {node.query("| stats count")[0]["count"] for node in nodes}
    return count


def await_revoked(nodes, key):
    def is_revoked():
        time.sleep(0.3)  # Nodes limit how often handshakes make them read the store.
        return not any([is_served(node, True, key) for node in nodes])
    await_true("the revocation", is_revoked)


def trusts_only_its_members(binary):
    cluster, store = new_cluster(binary)
    with cluster:
        first, second, third = cluster.nodes
        first.start()
        await_true("the first node's port",
                   lambda: first.status() if cluster.etcd else "waiting for seeds" in first.log_text())
        assert not is_served(first), "open before the cluster exists"
        second.start()
        third.start()
        cluster.await_whole()
        foreign, key = foreign_key(cluster), copy_key(third)
        for node in cluster.nodes:
            assert node.status()["tls"] == "automatic"
            assert not is_served(node) and not is_served(node, True) and not is_served(node, True, foreign)
            assert is_served(node, True, key)
            assert trust_of(node).stat().st_mode & 0o077 == 0
        assert send_and_count(cluster.nodes) == 90
        # These two keep the port of 0.11.0 closed after a rollback.
        files = [Path(node.directory, "data", "cluster-port") for node in cluster.nodes]
        await_true("the files", lambda: all(path.exists() and path.read_text() == "closed\n" for path in files))
        assert len(list(store.glob("trust/*/closed"))) == 1
        doctor = subprocess.run([binary, "doctor", "--server", f"http://{first.host}:{first.http_port}", "-F", "csv"],
                                env=cluster.environment, capture_output=True, text=True, timeout=60, check=False)
        assert "cluster_tls,ok," in doctor.stdout, doctor

        (trust_of(third) / "rotate").touch()
        await_true("the rotation", lambda: not (trust_of(third) / "rotate").exists())
        await_revoked(cluster.nodes, key)
        assert send_and_count(cluster.nodes) == 180
        certificates = [path.read_text() for path in store.glob("trust/*/*-*")]
        assert len(certificates) == 3 and not any("PRIVATE" in text for text in certificates), certificates

        # All nodes restart while nobody answers at the store's address.
        working = cluster.storage_settings
        cluster.storage_settings = ['s3_bucket: "logs"', f's3_endpoint: "http://127.0.0.1:{free_ports(1)[0]}"',
                                    "s3_force_path_style: true"]
        cluster.environment |= {"AWS_ACCESS_KEY_ID": "one", "AWS_SECRET_ACCESS_KEY": "two"}
        for node in cluster.nodes:
            node.kill()
        cluster.start()
        assert not any(is_served(node) or is_served(node, True, key) for node in cluster.nodes)
        assert send_and_count(cluster.nodes) == 270

        # Back on the store, one node finds its certificate deleted, and another one loses its disk.
        cluster.storage_settings = working
        keys = [copy_key(first), copy_key(second)]
        for node in cluster.nodes:
            node.kill()
        (revoked,) = [path for path in store.glob("trust/*/*-*") if path.read_text() in keys[0].read_text()]
        revoked.unlink()
        cluster.start()
        second.stop()
        second.wipe()
        second.start()
        cluster.await_whole()
        for key in keys:
            await_revoked(cluster.nodes, key)
        assert send_and_count(cluster.nodes) == 360


def the_port_is_shut_until_the_certificate_is_published(binary):
    cluster, store = new_cluster(binary)
    with cluster:
        (store / "trust").touch()  # A file, where the nodes need a directory.
        for node in cluster.nodes:
            node.start()
        first = cluster.nodes[0]
        await_true("the reason", lambda: "cannot publish its certificate" in first.log_text())
        with socket.socket() as connection:
            assert connection.connect_ex((first.host, first.cluster_port)) != 0
        (store / "trust").unlink()
        cluster.await_whole()
        assert send_and_count(cluster.nodes) == 90


def is_turned_on_and_off_with_all_nodes_stopped(binary):
    cluster, _ = new_cluster(binary)
    with cluster:
        for number, is_on in enumerate([False, True, False, True], 1):
            cluster.environment["LYNXDB_CLUSTER_TLS_AUTO"] = json.dumps(is_on)
            cluster.start()
            for node in cluster.nodes:
                assert node.status()["tls"] == ("automatic" if is_on else "off")
                assert is_served(node) != is_on
            assert send_and_count(cluster.nodes) == 90 * number
            for node in cluster.nodes:
                node.kill()


def a_node_without_tls_is_told_why_nobody_answers(binary):
    cluster, _ = new_cluster(binary)
    with cluster:
        plain = cluster.nodes[0]
        cluster.environment["LYNXDB_CLUSTER_TLS_AUTO"] = "false"
        plain.start()
        await_true("the reason", lambda: "cluster.tls.auto is false here" in plain.log_text())


if __name__ == "__main__":
    run_tests({test.__name__: test for test in [
        trusts_only_its_members,
        the_port_is_shut_until_the_certificate_is_published,
        is_turned_on_and_off_with_all_nodes_stopped,
        a_node_without_tls_is_told_why_nobody_answers,
    ]})
