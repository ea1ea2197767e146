"""A proxy on loopback that delays each request to an S3 service, and counts those that read segments."""

import re
import socket
import socketserver
import threading
import time
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from io import BufferedReader
from urllib.parse import urlsplit


@dataclass
class Traffic:
    requests: int = 0
    bytes: int = 0  # That were asked for.


def read_head(stream: BufferedReader) -> bytes:
    """Empty when the client has left."""
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        line = stream.readline()
        if not line:
            return b""
        head += line
    return head


def copy(source: socket.socket, target: socket.socket) -> None:
    buffer = memoryview(bytearray(1 << 18))
    with suppress(OSError):
        while size := source.recv_into(buffer):
            target.sendall(buffer[:size])
    with suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


class SlowProxy(socketserver.ThreadingTCPServer):
    """Runs inside `with`."""

    daemon_threads = True
    request_queue_size = 256

    def __init__(self, endpoint: str, delay_seconds: float) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        service = urlsplit(endpoint)
        self._service = (service.hostname or "", service.port or 80)
        self._delay_seconds = delay_seconds
        self._lock = threading.Lock()
        self._traffic = Traffic()

    def __enter__(self) -> "SlowProxy":
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def take_traffic(self) -> Traffic:
        """Since the last call."""
        with self._lock:
            traffic, self._traffic = self._traffic, Traffic()
        return traffic

    def finish_request(self, request: object, client_address: object) -> None:
        assert isinstance(request, socket.socket)
        service = None
        with suppress(OSError), ExitStack() as stack, request.makefile("rb") as stream:
            request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while head := read_head(stream):
                length = re.search(rb"(?i)\r\ncontent-length: *(\d+)", head)
                body = stream.read(int(length[1])) if length else b""
                self._delay(head)
                if not self._answer(head, request):
                    service = service or self._connect(request, stack)
                    service.sendall(head + body)

    def _connect(self, client: socket.socket, stack: ExitStack) -> socket.socket:
        service = stack.enter_context(socket.create_connection(self._service))
        stack.callback(service.shutdown, socket.SHUT_RDWR)
        service.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        threading.Thread(target=copy, args=(service, client), daemon=True).start()
        return service

    def _answer(self, head: bytes, client: socket.socket) -> bool:
        """A subclass returns True if it has answered in the service's place."""
        return False

    def _delay(self, head: bytes) -> None:
        if wanted := re.match(rb"(?is)GET \S*/segments/.*\r\nrange: *bytes=(\d+)-(\d+)", head):
            with self._lock:
                self._traffic.requests += 1
                self._traffic.bytes += int(wanted[2]) - int(wanted[1]) + 1
        time.sleep(self._delay_seconds)
