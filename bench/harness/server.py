"""One LynxDB server as a child process, and what the system says it uses."""

import http.client
import itertools
import json
import math
import os
import select
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

# Repeated queries must measure the engine. A flag can turn the cache on again; unlike a flag, this variable does not
# stop releases that have no cache. Invariant checks, which tests turn on, would be measured too.
WITH_CACHE = {name: value for name, value in os.environ.items() if name != "LYNXDB_CHECK_INVARIANTS"}
WITHOUT_CACHE = {**WITH_CACHE, "LYNXDB_QUERY_RESULT_CACHE_BYTES": "0"}


_ports = itertools.count(32000 + os.getpid() % 20 * 30)  # The tests have those below.


def free_port() -> int:
    """Another one each time, below Linux's ports for outgoing connections, which could take it before its server."""
    while True:
        port = next(_ports)
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port


class Server:
    """Runs inside `with`. Leaving stops it with SIGTERM, which flushes."""

    def __init__(self, binary: str, directory: Path, flags: Sequence[str] = (), wrapper: Sequence[str] = (),
                 environment: Mapping[str, str] = WITHOUT_CACHE) -> None:
        self.binary = binary
        self.directory = directory
        self.flags = flags
        self._environment = environment
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self._command = [*wrapper, binary, "server", "--quiet", "--addr", f"127.0.0.1:{self.port}",
                         "--data-dir", str(directory), "--retention", "0", *flags]
        self._connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)

    def __enter__(self) -> "Server":
        self._log = tempfile.TemporaryFile("w+")
        self.start()
        self.await_up()
        return self

    def __exit__(self, *_: object) -> None:
        self._connection.close()
        self.process.terminate()
        self.process.wait()
        self._log.close()

    def start(self) -> None:
        """Also after `kill`. Does not wait."""
        self.process = subprocess.Popen(self._command, stdin=subprocess.DEVNULL, stdout=self._log, stderr=self._log,
                                        env=self._environment)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def check_running(self) -> None:
        if self.process.poll() is not None:
            self._log.seek(0)
            raise RuntimeError(f"the server ended with {self.process.returncode}: {self._log.read()[-4000:]}")

    def await_up(self, deadline: float = math.inf) -> None:
        while not self._is_up():
            self.check_running()
            if time.monotonic() > deadline:
                raise TimeoutError(f"{self.url} did not become healthy")
            time.sleep(0.01)

    def _is_up(self) -> bool:
        try:
            self.request("GET", "/health")
        except (OSError, RuntimeError):
            self._connection.close()
            return False
        return True

    def request(self, method: str, path: str, body: bytes | None = None, accept: str = "application/json",
                content_type: str = "") -> bytes:
        # The server closes idle connections, which then read as ended.
        if self._connection.sock and select.select([self._connection.sock], [], [], 0)[0]:
            self._connection.close()
        headers = {"Accept": accept} | ({"Content-Type": content_type} if content_type else {})
        self._connection.request(method, path, body, headers)
        response = self._connection.getresponse()
        answer = response.read()
        if response.status not in (200, 204):
            raise RuntimeError(f"{path}: {response.status} {answer[:500]!r}")
        return answer

    def query(self, text: str, accept: str = "application/json") -> bytes:
        return self.request("POST", "/api/v1/query", json.dumps({"q": text, "limit": 10_000}).encode(), accept)

    def rows(self, text: str) -> list[dict[str, Any]]:
        rows = map(json.loads, self.query(text, "application/x-ndjson").splitlines())
        return [row for row in rows if "__meta" not in row]

    def ingest(self, path: Path) -> None:
        subprocess.run([self.binary, "ingest", "--quiet", "--server", self.url, path], check=True)

    def cpu_seconds(self) -> float:
        # The clock of another process, as clock_getcpuclockid(3) names it.
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def own_memory_mb(self) -> float:
        """Resident memory without mapped files."""
        return self._status_mb("RssAnon:")

    def peak_memory_mb(self) -> float:
        """The most resident memory since the start, with mapped files."""
        return self._status_mb("VmHWM:")

    def _status_mb(self, name: str) -> float:
        for line in Path(f"/proc/{self.process.pid}/status").read_text().splitlines():
            if line.startswith(name):
                return int(line.split()[1]) / 1024
        raise RuntimeError("the server has ended")

    def most_memory_mb(self, work: Callable[[], object]) -> float:
        most = self.own_memory_mb()
        with ThreadPoolExecutor(1) as pool:
            running = pool.submit(work)
            while not running.done():
                most = max(most, self.own_memory_mb())
                time.sleep(0.002)
            running.result()
        return max(most, self.own_memory_mb())
