"""The logging libraries of Node.js and Python at the ports for GELF and Fluent Forward."""

from pathlib import Path

from shipper import Delivery, Promise, Shipper

HERE = Path(__file__).parent


def arguments(delivery: Delivery) -> list[str]:
    return [delivery.name, delivery.address, str(delivery.events), str(delivery.seconds)]


def node(delivery: Delivery) -> list[str]:
    return ["node", str(HERE / "gelf_and_fluent_sender.mjs"), *arguments(delivery), delivery.packages]


def python(delivery: Delivery) -> list[str]:
    """Debian's own, which has its packages."""
    return ["/usr/bin/python3", str(HERE / "gelf_and_fluent_sender.py"), *arguments(delivery)]


SHIPPERS = [
    Shipper("gelf-pro-udp", Promise.MAY_LOSE, node, setting="gelf.udp", is_udp=True, programs=["node"]),
    Shipper("graypy-udp", Promise.MAY_LOSE, python, setting="gelf.udp", is_udp=True),
    Shipper("graypy-tcp", Promise.MAY_LOSE, python, setting="gelf.tcp"),
    # It gives a chunk a new id when it repeats it.
    Shipper("fluent-node", Promise.AT_LEAST_ONCE, node, setting="fluent.listen", programs=["node"],
            settings=lambda directory: {"fluent.shared_key": "shared"}),
    Shipper("fluent-python", Promise.MAY_LOSE, python, setting="fluent.listen"),
    # Stands in for Fluent Bit and Fluentd, which Debian does not have.
    Shipper("fluent-chunks", Promise.EXACTLY_ONCE, python, setting="fluent.listen"),
]
