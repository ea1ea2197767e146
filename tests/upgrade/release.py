"""The binaries of the releases, built from this repository's own history and kept outside of it.

    release.py [NAME]            prints the path of one; exit code 77 and a sentence when there is none
    release.py --build [NAME]    builds it first when it is missing

Without a name: the newest. Kept in ${LYNXDB_RELEASES:-${XDG_CACHE_HOME:-~/.cache}/lynxdb/releases}/NAME, so
that clean clones need not build them again. A release is built by its own scripts, which install the
compiler that it was written for.
"""

import fcntl
import hashlib
import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile

# Newest first, with their feature levels. `data/` has a directory for each of them.
COMMITS = {
    "13276d3f0bef765b23fb43ff8b8df98b9db06185": 10,
    "34ed11bc6f07dff4e1a8098aa6fc214ed4bdf8e5": 9,
    "af30c4efde7de09314bf2113808cd703221cfcb9": 8,
    "06bad06cbb32b9c2f4ccf1cf575eca52553f1370": 7,
    "cb83d7469edafd1d99e54e01fe52a1b6124bceab": 6,
    "b8c6def5fec5795ac1f336c22e422ff3116075bd": 6,
    "4a181e981d9a64906183f4d5e5f7940cb16b73a3": 5,
    "18649ba869ab426cc76added21a8e8ebb875b97b": 4,
    "c1afa8a910d723dc288ab25ef8184efe5935779c": 3,
    "b4437f0f40705840e99e6fb539465144df718afc": 2,
    "73b770794de6405985a49d79af4f3c54eae42b69": 1,
}

SKIPPED = 77
ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))


def digest(name: str) -> str:
    with open(name, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def commit_of(binary: str) -> str:
    """What `lynxdb version` says; "" when it does not run here."""
    try:
        said = subprocess.run([binary, "version", "--json"], capture_output=True, timeout=60,
                              check=True, stdin=subprocess.DEVNULL).stdout
        return json.loads(said)["commit"]
    except (OSError, subprocess.SubprocessError, ValueError, KeyError):
        return ""


def git(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["git", "-C", ROOT, *words], capture_output=True, text=True, check=False)


class Release:
    """One of them, and the place of its binary."""

    def __init__(self, commit: str) -> None:
        self.commit = commit
        self.name = commit[:7]
        caches = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
        self.directory = os.path.join(
            os.environ.get("LYNXDB_RELEASES") or os.path.join(caches, "lynxdb", "releases"), self.name)
        self.path = os.path.join(self.directory, "lynxdb")

    def fault(self, binary: str) -> str:
        """Why `binary` is not that of the release, or "". The checksum beside it is optional."""
        if not os.path.exists(binary):
            return f"{binary} is missing"
        if os.path.exists(binary + ".sha256"):
            with open(binary + ".sha256") as file:
                if file.read().split()[:1] != [digest(binary)]:
                    return f"{binary} is not what its .sha256 says"
        said = commit_of(binary)
        if len(said) < 7 or not self.commit.startswith(said):
            return f"{binary} is not of commit {self.name}: it says '{said}'"
        return ""

    def build(self) -> None:
        """Builds it unless it is there. Ends the test as skipped when this clone cannot."""
        os.makedirs(self.directory, exist_ok=True)
        # Who comes second takes what the first one has built.
        with open(os.path.join(self.directory, "lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not self.fault(self.path):
                return
            if git("cat-file", "-e", self.commit + "^{commit}").returncode != 0:
                print(f"skipped: this clone does not have the commit {self.name}: git fetch --unshallow")
                sys.exit(SKIPPED)
            with tempfile.TemporaryDirectory(prefix="build-", dir=self.directory) as directory:
                tree = os.path.join(directory, "lynxdb")
                # A worktree, so that the binary knows its commit.
                added = git("worktree", "add", "--detach", "--force", tree, self.commit)
                if added.returncode != 0:
                    sys.exit(f"git worktree: {added.stderr.strip()}")
                try:
                    built = subprocess.run([os.path.join(tree, "scripts", "build")], check=True,
                                           stdout=subprocess.PIPE, stdin=subprocess.DEVNULL, text=True)
                    self.keep(built.stdout.split()[-1])
                finally:
                    git("worktree", "remove", "--force", tree)
        reason = self.fault(self.path)
        if reason:
            sys.exit(reason)

    def keep(self, binary: str) -> None:
        """Copies it into the cache, whole or not at all."""
        copy = self.path + ".new"
        shutil.copy(binary, copy)
        with open(copy + ".sha256", "w") as file:
            file.write(f"{digest(copy)}  lynxdb\n")
        os.replace(copy + ".sha256", self.path + ".sha256")
        os.replace(copy, self.path)

    def require(self) -> str:
        """Its path. Ends the test as skipped, with the reason, when there is none."""
        reason = self.fault(self.path)
        if reason:
            print(f"skipped: the binary of release {self.name} is needed: {reason}; "
                  f"python3 tests/upgrade/release.py --build {self.name} makes it")
            sys.exit(SKIPPED)
        return self.path

    def binary_or_stand_in(self, current: str, directory: str) -> str:
        """Reports a skip if it has to use the stand-in."""
        if os.path.exists(self.path):
            return self.require()
        print(f"skipped: the binary of release {self.name} is not cached; using this build at its feature level")
        return self.stand_in(current, directory)

    def stand_in(self, current: str, directory: str) -> str:
        """A script in `directory` that runs `current` at the release's feature level."""
        level = COMMITS[self.commit]
        script = os.path.join(directory, self.name)
        with open(script, "w") as file:
            file.write(f'#!/bin/sh\nLYNXDB_CLUSTER_FEATURE_LEVEL_MAX={level} exec {shlex.quote(current)} "$@"\n')
        os.chmod(script, 0o755)
        return script


RELEASES = {each.name: each for each in map(Release, COMMITS)}
NEWEST = next(iter(RELEASES.values()))


if __name__ == "__main__":
    # So that a build that is stopped removes its worktree.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    words = sys.argv[1:]
    wants_build = "--build" in words
    names = [word for word in words if word != "--build"]
    chosen = RELEASES[names[0]] if names else NEWEST
    if wants_build:
        chosen.build()
    print(chosen.require())
