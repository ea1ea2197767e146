"""Every registered command, function and LogQL stage answers or refuses within twice its memory limit, and
stops at its timeout. The names come from the registries, so a new one is covered without being listed here.

LIMITS_SEED=N repeats one seed, and LIMITS_NAME=NAME narrows the run to one name.
"""
import json
import os
import random
import subprocess
import tempfile
from typing import NamedTuple

import pytest

from large_queries import GENERATORS, Case, inputs
from testbed import server_environment

LIMIT_MB = 128
TIMEOUT = "500ms"
# CPU time, so that a busy machine fails nothing. It allows for one regex search, which cannot be interrupted.
CPU_SECONDS_MAX = 15
ANSWERED, FAILED, INVALID, TIMED_OUT = 0, 1, 4, 5
ARGUMENT_BYTES_MAX = 130_000


class Outcome(NamedTuple):
    code: int
    peak_mb: int
    error: str


def run(binary, directory, case):
    # Resident memory should be what the query holds, without what the allocator keeps for later.
    environment = {**server_environment(), "HOME": str(directory), "MALLOC_CONF": "dirty_decay_ms:0,thp:never"}
    cores = ",".join(map(str, sorted(os.sched_getaffinity(0))[:2]))
    with tempfile.NamedTemporaryFile("r") as peak:
        done = subprocess.run(
            ["/usr/bin/time", "-f", "%M", "-o", peak.name, "taskset", "-c", cores,
             "prlimit", f"--cpu={CPU_SECONDS_MAX}", f"--data={12 * LIMIT_MB << 20}", "--core=0",
             binary, "query", "--file", case.input, "--dialect", case.dialect, "--format", "ndjson",
             "--max-memory", f"{LIMIT_MB}mb", "--timeout", TIMEOUT, "--", case.query],
            cwd=directory, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE, timeout=300)
        return Outcome(done.returncode, int(peak.read().split()[-1]) // 1024, done.stderr.decode(errors="replace"))


def run_a_valid_case(binary, directory, seed, kind, name, detail):
    rng = random.Random(f"{seed} {kind} {name}")
    for _ in range(100):
        case = GENERATORS[kind](rng, name, detail)
        if len(case.query) > ARGUMENT_BYTES_MAX:
            continue
        outcome = run(binary, directory, case)
        if outcome.code != INVALID or outcome.peak_mb > 2 * LIMIT_MB:
            break
    return case, outcome


@pytest.fixture
def directory(tmp_path):
    for name, events in inputs().items():
        (tmp_path / name).write_text("".join(json.dumps(event) + "\n" for event in events))
    return tmp_path


def check_all_names(binary, directory, seeds):
    listed = subprocess.check_output([os.path.join(os.path.dirname(binary), "registered_names")], text=True)
    entries = [line.split("\t") for line in listed.splitlines()]
    assert {kind for kind, _, _ in entries} == set(GENERATORS)
    idle_mb = run(binary, directory, Case("values", "* | stats count")).peak_mb
    faults = []
    for seed in seeds:
        for kind, name, detail in entries:
            if os.environ.get("LIMITS_NAME", name) != name:
                continue
            case, outcome = run_a_valid_case(binary, directory, seed, kind, name, detail)
            if outcome.code not in (ANSWERED, FAILED, TIMED_OUT) or outcome.peak_mb > idle_mb + 2 * LIMIT_MB:
                faults.append(f"seed {seed}, {kind} {name}: exit {outcome.code}, {outcome.peak_mb} MB, on {case.input}: "
                              f"{case.query[:60]} ... {case.query[-100:]}: {outcome.error[:150]!r}")
    assert not faults, "\n".join(faults)


def test_every_name_keeps_its_limits(binary, directory):
    check_all_names(binary, directory, [int(os.environ.get("LIMITS_SEED", 0))])


def test_many_seeds(binary, directory):
    check_all_names(binary, directory, range(1, 11))
