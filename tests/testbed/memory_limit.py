"""Runs nodes with little memory, and watches how much they use."""

import contextlib
import os
import re
import subprocess
import sys
import threading
import uuid
from pathlib import Path

from .programs import SKIPPED

CGROUPS = Path("/sys/fs/cgroup")
MB = 1 << 20


def _make_cgroup(limit_bytes):
    """A new control group with that limit inside this process's own, or None if the machine does not allow one."""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, own = line.split(":", 2)
        if controllers not in ("memory", ""):
            continue
        group = CGROUPS / controllers / own.lstrip("/") / f"lynxdb-test-{uuid.uuid4().hex}"
        limit = group / ("memory.limit_in_bytes" if controllers else "memory.max")
        with contextlib.suppress(OSError):
            group.mkdir()
            if limit.exists():
                limit.write_text(str(limit_bytes))
                return group
        with contextlib.suppress(OSError):
            group.rmdir()
    return None


def _pretending(limit_bytes):
    """The words before a command that make it read this limit from private files. Nothing enforces it."""
    script = (f"mount -t tmpfs none {CGROUPS} && mkdir {CGROUPS}/memory && echo {limit_bytes} |"
              f' tee {CGROUPS}/memory.max > {CGROUPS}/memory/memory.limit_in_bytes && exec "$@"')
    return ["unshare", "--mount", *(["--map-root-user"] if os.geteuid() else []), "sh", "-c", script, "sh"]


class MemoryLimit:
    """A context manager that gives each node `megabytes`. Enter it before the nodes start, and leave it after they end.

    The kernel enforces the limit where a control group can be made. Everywhere, `peaks` has the most anonymous resident
    memory of each node, in MB.
    """

    def __init__(self, nodes, megabytes):
        self.nodes = nodes
        self.megabytes = megabytes
        self.peaks = {node.name: 0 for node in nodes}
        self._groups = []
        self._ending = threading.Event()
        self._watcher = threading.Thread(target=self._watch)

    def __enter__(self):
        for node in self.nodes:
            if group := _make_cgroup(self.megabytes * MB):
                self._groups.append(group)
                node.launcher = ["sh", "-c", f'echo $$ > {group}/cgroup.procs && exec "$@"', "sh"]
            else:
                node.launcher = _pretending(self.megabytes * MB)
            if subprocess.run([*node.launcher, "true"], capture_output=True).returncode != 0:
                self._remove_groups()
                print("skipped: this machine allows neither control groups nor mount namespaces")
                sys.exit(SKIPPED)
        self._watcher.start()
        return self

    def __exit__(self, *_):
        self._ending.set()
        self._watcher.join()
        print(f"peak MB, of {self.megabytes} {'enforced' if self._groups else 'not enforced'}: {self.peaks}")
        self._remove_groups()

    def check(self):
        """All nodes have survived within the limit."""
        for node in self.nodes:
            assert node.process.poll() is None, f"{node.name} died with {node.process.returncode}: {self.peaks}"
        assert max(self.peaks.values()) < self.megabytes, self.peaks

    def _remove_groups(self):
        for group in self._groups:
            group.rmdir()

    def _watch(self):
        while not self._ending.wait(0.02):
            for node in self.nodes:
                with contextlib.suppress(OSError, AttributeError, TypeError):  # It is not running.
                    status = Path(f"/proc/{node.process.pid}/status").read_text()
                    megabytes = int(re.search(r"RssAnon:\s*(\d+)", status)[1]) // 1024
                    self.peaks[node.name] = max(self.peaks[node.name], megabytes)
