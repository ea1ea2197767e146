"""A DNS server for the sandbox. It can lag behind the truth, as a cluster's caching DNS does."""

import socket
import struct
import threading
import time

from sandbox import GATEWAY


class Names:
    def __init__(self, lag_seconds=0):
        """A new name does not exist, and a changed name keeps its old addresses, for `lag_seconds`."""
        self.lag_seconds = lag_seconds
        self.history = {}
        listener = socket.socket(type=socket.SOCK_DGRAM)
        listener.bind((GATEWAY, 53))
        self.serve(listener)

    def set(self, name, addresses, at_once=False):
        changes = self.history.setdefault(name, [(0, [])])
        if changes[-1][1] != addresses:
            changes.append((time.monotonic() + (0 if at_once else self.lag_seconds), addresses))

    def addresses(self, name):
        now = time.monotonic()
        return next((addresses for since, addresses in reversed(self.history.get(name, [])) if since <= now), [])

    def serve(self, listener):
        def answer_forever():
            while True:
                query, client = listener.recvfrom(512)
                try:
                    listener.sendto(self._answer(query), client)
                except OSError:
                    pass  # The client's host is gone.
        threading.Thread(target=answer_forever, daemon=True).start()

    def _answer(self, query):
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
            at += 1 + query[at]
        addresses = self.addresses(".".join(labels))
        is_type_a = query[at + 1:at + 3] == b"\0\1"
        records = [struct.pack("!HHHIH", 0xC00C, 1, 1, 1, 4) + socket.inet_aton(address)
                   for address in addresses if is_type_a]
        no_such_name = 0 if addresses else 3
        return (query[:2] + struct.pack("!HHHHH", 0x8580 | no_such_name, 1, len(records), 0, 0)
                + query[12:at + 5] + b"".join(records))
