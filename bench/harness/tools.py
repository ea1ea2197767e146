"""Builds the small C++ programs of bench/ when their sources have changed."""

import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / "build" / "bench"


def built(name: str, sources: list[Path], *flags: str) -> Path:
    program = WORK / name
    if not program.exists() or any(source.stat().st_mtime > program.stat().st_mtime for source in sources):
        WORK.mkdir(parents=True, exist_ok=True)
        units = [source for source in sources if source.suffix == ".cc"]
        # The system's libstdc++ may be older than the compiler's.
        subprocess.run(["g++", "-O2", "-std=c++23", "-static-libstdc++", *units, *flags, "-o", program], check=True)
    return program


def release_binary(*build_options: str) -> str:
    done = subprocess.run([ROOT / "scripts" / "build", *build_options], check=True, stdout=subprocess.PIPE, text=True)
    return done.stdout.splitlines()[-1]
