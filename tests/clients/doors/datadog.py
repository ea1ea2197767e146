"""Datadog's API client for Node.js."""

from pathlib import Path

from shipper import Delivery, Promise, Shipper


def api_client(delivery: Delivery) -> list[str]:
    return ["node", str(Path(__file__).with_name("datadog_sender.mjs")), delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds), delivery.packages]


SHIPPERS = [Shipper("datadog-api-client", Promise.AT_LEAST_ONCE, api_client, programs=["node"])]
