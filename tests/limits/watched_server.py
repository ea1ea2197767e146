"""Runs one query at a time on a server, and measures it from outside in CPU time and resident memory."""
import json
import os
import re
import select
import socket
import time
from pathlib import Path
from typing import NamedTuple

LIMIT_MB = 128
SETTINGS = {"query.max_query_memory_bytes": f"{LIMIT_MB}mb", "query.result_cache_bytes": "0"}
# These are CPU seconds, so a busy machine changes neither what is covered nor what passes.
CANCEL_AFTER_SECONDS = 0.4
KILL_AFTER_SECONDS = 15  # It allows for one regex search on each core, which cannot be interrupted.
POLL_SECONDS = 0.002


class Outcome(NamedTuple):
    answer: str  # The start of the HTTP response, if there was one.
    fault: str
    peak_mb: int
    cpu_seconds: float

    def is_invalid(self):
        is_refused = re.search("INVALID_QUERY|VALIDATION_ERROR|QUERY_TOO_LARGE", self.answer)
        return is_refused and not re.search("memory|too complex", self.answer)


class WatchedServer:
    def __init__(self, db):
        self.db, self.node = db, db.nodes[0]
        # Resident memory should be what the query holds, without what the allocator keeps for later.
        db.environment["MALLOC_CONF"] = "dirty_decay_ms:0,thp:never"
        self.node.launcher = ["taskset", "-c", ",".join(map(str, sorted(os.sched_getaffinity(0))[:2]))]
        db.restart()

    def run(self, request, cancel_after_seconds=CANCEL_AFTER_SECONDS):
        (self._proc() / "clear_refs").write_text("5")  # Resets the peak.
        self._start_mb, self._start_seconds = self._peak_mb(), self._cpu_seconds()
        answer = self._ask(json.dumps(request).encode(), cancel_after_seconds)
        idle_polls = 0
        while idle_polls < 3 and not self._measure(answer).fault:
            time.sleep(POLL_SECONDS)
            idle_polls = 0 if self._is_busy() else idle_polls + 1
        outcome = self._measure(answer)
        if outcome.fault:
            self.node.kill()
            self.db.start()
        return outcome

    def _ask(self, body, cancel_after_seconds):
        """Closing the connection cancels the query."""
        answer = b""
        with socket.create_connection(self.db.address(), timeout=60) as link:
            link.sendall(b"POST /api/v1/query/stream HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                         b"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))
            while not (so_far := self._measure("")).fault and so_far.cpu_seconds < cancel_after_seconds:
                if select.select([link], [], [], 5 * POLL_SECONDS)[0]:
                    if not (piece := link.recv(1 << 20)):
                        break
                    answer += piece[:1000 - len(answer)]
        return answer.decode(errors="replace")

    def _measure(self, answer):
        peak_mb, seconds = self._peak_mb(), self._cpu_seconds() - self._start_seconds
        fault = ("crashed" if peak_mb == 0 else
                 "took over twice its memory limit" if peak_mb - self._start_mb > 2 * LIMIT_MB else
                 "did not stop" if seconds > KILL_AFTER_SECONDS else
                 "got an internal error" if "INTERNAL_ERROR" in answer else "")
        return Outcome(answer, fault, peak_mb - self._start_mb, seconds)

    def _proc(self):
        return Path("/proc", str(self.node.process.pid))

    def _peak_mb(self):
        found = re.search(r"VmHWM:\s*(\d+)", (self._proc() / "status").read_text())
        return int(found[1]) // 1024 if found else 0

    def _cpu_seconds(self):
        return sum(map(int, _stat(self._proc())[11:13])) / os.sysconf("SC_CLK_TCK")

    def _is_busy(self):
        try:
            return any(_stat(thread)[0] in "RD" for thread in (self._proc() / "task").iterdir())
        except OSError:  # A thread has just ended.
            return True


def _stat(directory):
    return (directory / "stat").read_text().rpartition(")")[2].split()
