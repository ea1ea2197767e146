"""Splunk's logger for Node.js, and the requests of Docker's driver."""

import sys
from pathlib import Path

from shipper import Delivery, Promise, Shipper


def splunk_logging(delivery: Delivery) -> list[str]:
    return ["node", str(Path(__file__).with_name("hec_sender.mjs")), delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds), delivery.packages]


def docker_driver(delivery: Delivery) -> list[str]:
    return [sys.executable, str(Path(__file__).with_name("hec_docker_sender.py")), delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds)]


SHIPPERS = [
    Shipper("splunk-logging", Promise.EXACTLY_ONCE, splunk_logging, programs=["node"]),
    Shipper("docker-splunk", Promise.AT_LEAST_ONCE, docker_driver),
]
