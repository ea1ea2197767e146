"""Automatic TLS across an upgrade: the cluster port stays closed, and nodes keep the keys that a release made."""

import hashlib
from pathlib import Path

import stored  # noqa: F401 (puts tests/cluster on the path)

import cluster_port


def key_file(node):
    return Path(node.directory, "data", "trust", "key.pem")


def key_digests(nodes):
    return {node.name: hashlib.sha256(key_file(node).read_bytes()).hexdigest() for node in nodes}


def check_closed(nodes):
    for node in nodes:
        assert node.status()["tls"] == "automatic", node.name
        assert not cluster_port.is_served(node), f"{node.name} accepts plain text"


def check(nodes, digests):
    check_closed(nodes)
    assert key_digests(nodes) == digests, "a node has replaced its key"
    for node, peer in zip(nodes, nodes[1:] + nodes[:1]):
        assert cluster_port.is_served(node, tls=True, key_file=key_file(peer)), f"{node.name} refuses {peer.name}"
