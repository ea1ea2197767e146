"""gelf_and_fluent_sender.py NAME HOST:PORT EVENTS SECONDS, with python3-graypy or python3-fluent-logger."""

import logging
import secrets
import sys
from collections.abc import Iterator

from paced_batches import paced_batches


def with_graypy(name: str, host: str, port: int, batches: Iterator[range]) -> None:
    import graypy

    handler = (graypy.GELFUDPHandler if name.endswith("udp") else graypy.GELFTCPHandler)(host, port)
    handler.retryStart = handler.retryMax = 0.2
    logger = logging.getLogger("shop")
    logger.addHandler(handler)
    for batch in batches:
        for n in batch:
            # Some need several chunks, even compressed.
            logger.warning("paid %s", secrets.token_hex(2000 if n % 50 == 0 else 4), extra={"shipper": name, "n": n})
    handler.close()


def with_fluent_logger(name: str, host: str, port: int, batches: Iterator[range]) -> None:
    from fluent.sender import FluentSender

    with FluentSender("shop", host=host, port=port, nanosecond_precision=True, timeout=60,
                      bufmax=100 << 20) as sender:
        for batch in batches:
            for n in batch:
                sender.emit("pay", {"message": "paid", "shipper": name, "n": n, "host": f"web-{n % 8}"})


def main() -> None:
    name, address, events, seconds = sys.argv[1:]
    host, port = address.split(":")
    send = with_graypy if name.startswith("graypy") else with_fluent_logger
    send(name, host, int(port), paced_batches(int(events), float(seconds)))


if __name__ == "__main__":
    main()
