"""Made-up logs of several shapes, from the generator in bench/logs."""

import subprocess
from pathlib import Path

from .tools import ROOT, WORK, built


def generator() -> Path:
    # The shared fmt would load a second libstdc++.
    return built("make_logs", sorted((ROOT / "bench" / "logs").iterdir()), "-DFMT_HEADER_ONLY")


def log_file(shape: str, size: str) -> Path:
    """`size` is a number with KB, MB, GB or "lines". The file is kept until the generator changes."""
    program = generator()
    path = WORK / "logs" / f"{shape}-{size}.log"
    if not path.exists() or path.stat().st_mtime < program.stat().st_mtime:
        path.parent.mkdir(parents=True, exist_ok=True)
        unfinished = path.with_suffix(".part")
        with unfinished.open("wb") as file:
            subprocess.run([program, shape, size], stdout=file, check=True)
        unfinished.rename(path)
    return path


def lines_from_middle(path: Path, count: int) -> list[str]:
    """Lines spread over the middle half of the file: they give queries something to look for."""
    size = path.stat().st_size
    lines = []
    with path.open("rb") as file:
        for number in range(count):
            file.seek(size // 4 + size * number // (2 * count))
            file.readline()
            lines.append(file.readline().decode(errors="replace"))
    return lines
