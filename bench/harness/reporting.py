"""Runs benchmarks, saves their results, and renders them as the marked blocks of a Markdown page."""

import json
import os
import re
import shlex
import signal
import subprocess
import sys
import time
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from .conditions import foreign_cpu_seconds
from .tables import MISSED, header, row, tables_in
from .tools import ROOT

CLEANUP_SECONDS = 20
# Kernel threads that write a benchmark's files count as other processes.
QUIET_CORES_MAX = 0.2
PASSED, MISSED_TARGET = "passed", "missed its target"


@dataclass(frozen=True)
class Benchmark:
    name: str
    command: str  # As published, with placeholders for paths.
    seconds_max: float


@dataclass
class Result:
    command: str
    conditions: dict[str, str]
    verdict: str
    figures: str  # Empty after a failure, since wrong answers can be fast.
    seconds: float
    other_cores: float
    stolen_cores: float


def execute(words: list[str], log: Path, seconds_max: float) -> int | None:
    """The exit code, or None after a timeout. Leaves no server behind to disturb the next benchmark."""
    with log.open("w") as output:
        try:
            process = subprocess.Popen(words, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                       env={**os.environ, "PYTHONUNBUFFERED": "1"}, start_new_session=True)
        except OSError as error:
            print(error, file=output)
            return 127
    try:
        return process.wait(seconds_max)
    except subprocess.TimeoutExpired:
        return None
    finally:
        for stop in (signal.SIGINT, signal.SIGKILL):  # The first lets it remove its files.
            with suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(process.pid, stop)
                process.wait(CLEANUP_SECONDS)


def judge(code: int | None, output: str) -> tuple[str, str]:
    """The verdict, and the figures to publish."""
    tables, last = tables_in(output), output.rstrip().rpartition("\n")[2]
    if code == 0:
        return (PASSED, tables) if tables else ("FAILED: printed no table", "")
    if code == 1 and tables and last.startswith(MISSED):
        return MISSED_TARGET, f"{tables}\n\n**{last}.**"
    return "FAILED: timed out" if code is None else f"FAILED: exit code {code}", ""


@dataclass
class Runner:
    directory: Path
    conditions: dict[str, str]
    paths: dict[str, str]  # By placeholder.

    def saved(self, benchmark: Benchmark) -> Result | None:
        try:
            result = Result(**json.loads((self.directory / f"{benchmark.name}.json").read_text()))
        except (FileNotFoundError, ValueError, TypeError):  # Also if it was interrupted while saving.
            return None
        return result if (result.command, result.conditions) == (benchmark.command, self.conditions) else None

    def run(self, benchmark: Benchmark) -> None:
        self.directory.mkdir(parents=True, exist_ok=True)
        log, record = (self.directory / f"{benchmark.name}.{suffix}" for suffix in ("log", "json"))
        record.unlink(missing_ok=True)
        print(f"{benchmark.name}: running, with its output in {log}", file=sys.stderr)
        began, before = time.monotonic(), foreign_cpu_seconds()
        code = execute([self.paths.get(word, word) for word in shlex.split(benchmark.command)], log,
                       benchmark.seconds_max)
        seconds = time.monotonic() - began
        others, stolen = (max(0, now - then) / seconds for now, then in zip(foreign_cpu_seconds(), before))
        output = log.read_text(errors="replace")
        verdict, figures = judge(code, output)
        record.write_text(json.dumps(asdict(
            Result(benchmark.command, self.conditions, verdict, figures, seconds, others, stolen))))
        print(f"{benchmark.name}: {verdict} after {seconds:.0f} s; others used {others + stolen:.2f} cores",
              *([] if verdict == PASSED else output.splitlines()[-8:]), sep="\n    ", file=sys.stderr)

    def run_all(self, benchmarks: list[Benchmark], only: list[str] | None) -> dict[str, Result | None]:
        """Runs those named in `only`, or else those without a saved result. Returns the results of all."""
        for benchmark in benchmarks:
            if only is None and self.saved(benchmark):
                print(f"{benchmark.name}: already measured; repeat it with --only", file=sys.stderr)
            elif only is None or benchmark.name in only:
                self.run(benchmark)
        return {benchmark.name: self.saved(benchmark) for benchmark in benchmarks}


def render(conditions: dict[str, str], results: dict[str, Result | None]) -> dict[str, str]:
    """Markdown for "conditions" and for each benchmark."""
    summary = [header("condition", "value"), *(row(*each) for each in conditions.items()), "",
               header("benchmark", "result", "seconds", "machine", "cores used by other processes / the VM's host")]
    blocks = {}
    for name, result in results.items():
        if result is None:
            summary.append(row(name, "not measured", "", "", ""))
            blocks[name] = "Not measured."
            continue
        is_quiet = result.other_cores + result.stolen_cores <= QUIET_CORES_MAX
        summary.append(row(name, result.verdict, f"{result.seconds:.0f}", "quiet" if is_quiet else "**busy**",
                           f"{result.other_cores:.2f} / {result.stolen_cores:.2f}"))
        blocks[name] = f"```sh\n{result.command}\n```\n\n" + (result.figures or f"**{result.verdict}.**")
    return {"conditions": "\n".join(summary), **blocks}


def updated(page: str, blocks: dict[str, str]) -> str:
    for name, text in blocks.items():
        begin, end = f"<!-- report: {name} -->", "<!-- end -->"
        found = list(re.finditer(f"(?s){re.escape(begin)}(?:(?!<!-- report:).)*?{end}", page))
        if len(found) != 1:
            raise ValueError(f"expected exactly one {begin}, followed by {end}")
        page = f"{page[:found[0].start()]}{begin}\n\n{text}\n\n{end}{page[found[0].end():]}"
    return page
