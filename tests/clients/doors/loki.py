"""The transports to Loki of two loggers for Node.js."""

from functools import partial
from pathlib import Path

from shipper import Delivery, Promise, Shipper


def logger(client: str, delivery: Delivery) -> list[str]:
    return ["node", str(Path(__file__).with_name("loki_sender.mjs")), client, delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds), delivery.packages]


SHIPPERS = [
    Shipper("winston-loki-json", Promise.EXACTLY_ONCE, partial(logger, "json"), programs=["node"]),
    Shipper("winston-loki-protobuf", Promise.EXACTLY_ONCE, partial(logger, "protobuf"), programs=["node"]),
    Shipper("pino-loki", Promise.EXACTLY_ONCE, partial(logger, "pino"), programs=["node"]),
]
