"""The conditions of a measurement: the binary, the machine, the peers, and who else used the CPU."""

import hashlib
import os
import platform
import re
import subprocess
import tempfile
from pathlib import Path

from .peers import Peer
from .s3 import find_weed


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True, stdin=subprocess.DEVNULL).stdout.strip()


def digest(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()[:12]


def conditions_of(binary: Path, logs: Path) -> dict[str, str]:
    """Results belong in one report only if all of these are equal."""
    model = re.search(r"(?m)^model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    with logs.open("rb") as file:
        lines = sum(1 for _ in file)
    return {"binary": f"{output_of(binary, 'version')}, SHA-256 {digest(binary)}",
            "CPU": f"{model[1] if model else platform.machine()}, {len(os.sched_getaffinity(0))} cores",
            "memory": f"{os.sysconf('SC_PHYS_PAGES') * os.sysconf('SC_PAGE_SIZE') / 2**30:.0f} GiB",
            "real logs": f"{logs.stat().st_size / 1e6:.0f} MB, {lines:,} lines, SHA-256 {digest(logs)}"}


def peer_version(name: str) -> str:
    try:
        if kind := {"DuckDB": "duckdb", "ClickHouse": "chdb"}.get(name):
            with tempfile.TemporaryDirectory() as directory:
                text = Peer(kind, Path(directory)).execute("SELECT version()").stdout
        elif name == "SeaweedFS":
            text = output_of(find_weed(), "version")
        else:
            text = output_of(name, "-Wversion" if name == "mawk" else "--version")
    except (OSError, RuntimeError, subprocess.CalledProcessError, SystemExit):  # Its benchmark reports the cause.
        return "unavailable"
    found = re.search(r"\d+(\.\d+)+", text)
    return found[0] if found else "unknown"


def peer_versions() -> str:
    return ", ".join(f"{name} {peer_version(name)}"
                     for name in ("DuckDB", "ClickHouse", "SeaweedFS", "rg", "jq", "mawk", "zstd"))


def foreign_cpu_seconds() -> tuple[float, float]:
    """Running totals: CPU time outside this process and its finished children, and time stolen by a VM's host."""
    user, nice, system, *_, stolen = (int(ticks) / os.sysconf("SC_CLK_TCK")
                                      for ticks in Path("/proc/stat").read_text().split()[1:9])
    return user + nice + system - sum(os.times()[:4]), stolen
