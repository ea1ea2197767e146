"""OpenTelemetry's SDK for JavaScript, with each of its three exporters."""

from functools import partial
from pathlib import Path

from shipper import Delivery, Promise, Shipper


def sdk(exporter: str, delivery: Delivery) -> list[str]:
    return ["node", str(Path(__file__).with_name("otlp_sender.mjs")), exporter, delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds), delivery.packages]


SHIPPERS = [
    Shipper("otlp-json", Promise.EXACTLY_ONCE, partial(sdk, "http"), programs=["node"]),
    Shipper("otlp-protobuf", Promise.EXACTLY_ONCE, partial(sdk, "proto"), programs=["node"]),
    Shipper("otlp-grpc", Promise.EXACTLY_ONCE, partial(sdk, "grpc"), setting="otlp.grpc_listen", programs=["node"]),
]
