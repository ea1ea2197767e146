"""Loopback ports for tests that run side by side."""

import os
import socket

PORTS_PER_BLOCK = 50


def _reserved_ports():
    """Ports that no other test takes, even while their node is down. An abstract socket reserves each block
    until this process ends."""
    reservations = []
    blocks = range(10000, 28000, PORTS_PER_BLOCK)  # The C++ and browser tests have those above.
    for i in range(len(blocks)):
        first = blocks[(os.getpid() + i) % len(blocks)]
        reservation = socket.socket(socket.AF_UNIX)
        try:
            reservation.bind(f"\0lynxdb-test-ports-{first}")
        except OSError:
            reservation.close()
            continue
        reservations.append(reservation)
        yield from range(first, first + PORTS_PER_BLOCK)


_ports = _reserved_ports()


def free_ports(count):
    """Ports of 127.0.0.1 that nobody has now, below those that the kernel gives to outgoing
    connections: one of those could take them before their server does."""
    ports = []
    while len(ports) < count:
        port = next(_ports)
        with socket.socket() as each:
            try:
                each.bind(("127.0.0.1", port))
            except OSError:
                continue
        ports.append(port)
    return ports
