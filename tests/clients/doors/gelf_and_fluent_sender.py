"""gelf_and_fluent_sender.py NAME HOST:PORT EVENTS SECONDS, with python3-graypy or python3-fluent-logger."""

import contextlib
import gzip
import logging
import secrets
import socket
import sys
import time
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


def in_chunks(name: str, host: str, port: int, batches: Iterator[range]) -> None:
    """Repeats a chunk under its id until it is acknowledged, and every tenth as if its ack were lost."""
    import msgpack

    def is_acknowledged(message: bytes, chunk: str) -> bool:
        with contextlib.suppress(OSError), socket.create_connection((host, port), timeout=60) as connection:
            connection.sendall(message)
            answer = connection.recv(100)
            return bool(answer and msgpack.unpackb(answer) == {"ack": chunk})
        return False

    for number, batch in enumerate(batches):
        hosts = ({"host": f"web-{n % 8}"} if n % 2 else {} for n in batch)
        entries = b"".join(msgpack.packb([[int(time.time()), {}], {"log": f"shipper={name} n={n}", **named}])
                           for n, named in zip(batch, hosts))
        chunk = secrets.token_hex(16)
        message = msgpack.packb(["shop", gzip.compress(entries), {"chunk": chunk, "compressed": "gzip"}])
        for _ in range(1 if number % 10 else 2):
            while not is_acknowledged(message, chunk):
                time.sleep(0.2)


def main() -> None:
    name, address, events, seconds = sys.argv[1:]
    host, port = address.split(":")
    send = {"fluent-python": with_fluent_logger, "fluent-chunks": in_chunks}.get(name, with_graypy)
    send(name, host, int(port), paced_batches(int(events), float(seconds)))


if __name__ == "__main__":
    main()
