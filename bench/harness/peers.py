"""DuckDB and ClickHouse, as their makers publish them on npm, each with one table `logs` on disk."""

import re
import resource
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from .tools import ROOT, WORK, built


@dataclass
class Runs:
    """One query, run several times in a process that has just started."""

    rows: list[list[str]]
    wall_ms: list[float]
    cpu_ms: list[float]


def library(name: str) -> Path:
    directory = WORK / "npm"
    if not (directory / "node_modules" / "chdb").exists():
        directory.mkdir(parents=True, exist_ok=True)
        for command in ("init -y", "install --ignore-scripts --legacy-peer-deps @duckdb/node-api chdb"):
            subprocess.run(["npm", *command.split()], cwd=directory, check=True, stdout=subprocess.DEVNULL)
    return next(directory.rglob(name))


def cpu_of_children(work: Callable[[], None]) -> float:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    work()
    return float(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before)


class Peer:
    def __init__(self, kind: str, directory: Path) -> None:
        self.directory = directory
        program = built("sql_peer", [ROOT / "bench" / "peers" / "sql_peer.cc"], "-ldl")
        self._command = [str(program), kind, str(library(f"lib{kind}.so")), "--database", str(directory / "logs")]
        self.environment: dict[str, str] | None = None

    def execute(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([*self._command, *arguments], capture_output=True, text=True, env=self.environment)
        if done.returncode != 0:
            raise RuntimeError(f"{arguments[-1][:300]}: {done.stderr[:1000]}")
        return done

    def clear(self) -> None:
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(parents=True)

    def run(self, sql: str, times: int) -> Runs:
        return self.timed(sql, times)

    def timed(self, sql: str, times: int, *flags: str) -> Runs:
        done = self.execute(*flags, "--time", str(times), sql)
        figures = [line.split() for line in done.stderr.splitlines()]
        return Runs([line.split("\t") for line in done.stdout.splitlines()],
                    [float(wall) for wall, _ in figures], [float(cpu) for _, cpu in figures])


# Syslog text is taken apart while it is loaded, as a user of these databases would do it.
SYSLOG = r"^(\S+) (\S+) ([^\[:]+)\[?(\d*)\]?: (.*)$"


class DuckDb(Peer):
    def __init__(self, directory: Path) -> None:
        super().__init__("duckdb", directory)

    def load(self, path: Path, form: str) -> None:
        self.clear()
        rows = f"SELECT * FROM read_json_auto('{path}', format='newline_delimited', map_inference_threshold=-1)"
        lines = f"read_csv('{path}', columns={{'line': 'VARCHAR'}}, delim='\x01', quote='', header=false, auto_detect=false)"
        if form == "lines":
            rows = f"SELECT * FROM {lines}"
        if form == "syslog":
            rows = (f"SELECT p.time::TIMESTAMP AS time, p.host, p.app, p.pid, p.message FROM (SELECT regexp_extract(line,"
                    f" '{SYSLOG}', ['time', 'host', 'app', 'pid', 'message']) AS p FROM {lines})")
        self.execute(f"CREATE TABLE logs AS {rows}; CHECKPOINT")


# The first of these that a table has gets ClickHouse's text index.
TEXT_COLUMNS = ["message", "log", "body", "line"]


def with_index_hint(like: re.Match[str]) -> str:
    """The index is of lower-case text, so a search that matches case gets a second condition that can use it."""
    return f"(lower({like[1]}) LIKE {like[2].lower()} AND {like[0]})"


class ClickHouse(Peer):
    def __init__(self, directory: Path) -> None:
        super().__init__("chdb", directory)

    def load(self, path: Path, form: str, columns: str, order: str = "") -> None:
        self.clear()
        order = order or ("tuple()" if form == "lines" else columns.split()[0])
        if text := next((name for name in TEXT_COLUMNS if re.search(rf"(^|, ){name} String", columns)), None):
            columns += f", INDEX tokens lower({text}) TYPE text(tokenizer = splitByNonAlpha)"
        self.execute(f"CREATE TABLE logs({columns}) ENGINE=MergeTree ORDER BY {order}")
        rows = f"SELECT * FROM file('{path}', {'LineAsString' if form == 'lines' else 'JSONEachRow'})"
        if form == "syslog":
            pattern = SYSLOG.replace("\\", "\\\\")
            rows = ("SELECT parseDateTime64BestEffort(p[1], 6), p[2], p[3], p[4], p[5] FROM"
                    f" (SELECT extractGroups(line, '{pattern}') AS p FROM file('{path}', LineAsString))")
        self.execute(f"INSERT INTO logs {rows} SETTINGS date_time_input_format='best_effort'")
        self.execute("OPTIMIZE TABLE logs FINAL")

    def disk_mb(self) -> float:
        """Parts that were merged stay in the directory for a while."""
        return int(self.run("SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND table = 'logs'", 1).rows[0][0]) / 1e6

    def run(self, sql: str, times: int) -> Runs:
        """Takes DuckDB's dialect. The condition cache would remember answers from run to run."""
        for theirs, ours in ((r"regexp_extract\((\w+), ('[^']*'), 1\)", r"extract(\1, \2)"),
                             (r"regexp_matches\(", "match("),
                             (r"string_split\((\w+), ('.')\)", r"splitByChar(\2, \1)"),
                             (r"unnest\(", "arrayJoin("),
                             (r"arg_max\(", "argMax("),
                             (r"quantile_cont\((\w+), \[([^]]*)\]\)", r"quantilesExactInclusive(\2)(\1)"),
                             (r"quantile_cont\(([\w.]+), ([\d.]+)\)", r"quantileExactInclusive(\2)(\1)"),
                             (r"time_bucket\(INTERVAL (\d+ \w+), (\w+)\)", r"toStartOfInterval(\2, INTERVAL \1)")):
            sql = re.sub(theirs, ours, sql)
        sql = re.sub(rf"\b({'|'.join(TEXT_COLUMNS)}) LIKE ('[^']*')", with_index_hint, sql)
        return super().run(f"{sql} SETTINGS use_query_condition_cache=0", times)
