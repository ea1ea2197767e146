"""Fails a test if any process that it starts has a sanitizer report, also one whose exit code nobody reads.

Usage: sanitizer_reports.py COMMAND...
"""

import contextlib
import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Debian's gRPC is not instrumented, so its synchronisation is invisible and its calls of memcpy and free look like
# races. With this option ThreadSanitizer does not check such calls, but still checks our loads and stores.
TSAN_OPTIONS = f':ignore_noninstrumented_modules=1:suppressions="{ROOT}/scripts/tsan.supp"'


@contextlib.contextmanager
def no_sanitizer_reports():
    """Makes every process that starts meanwhile write its reports to a file, and fails if there are any."""
    with tempfile.TemporaryDirectory(prefix="lynxdb-reports-") as directory:
        for name, options in (("ASAN_OPTIONS", ""), ("UBSAN_OPTIONS", ":print_stacktrace=1"),
                              ("TSAN_OPTIONS", TSAN_OPTIONS)):
            os.environ[name] = f'{os.environ.get(name, "")}:log_path="{directory}/report"{options}'
        try:
            yield
        finally:
            reports = sorted(Path(directory).iterdir())
            for report in reports:
                print(f"--- {report.name}\n{report.read_text(errors='replace')[:50_000]}", flush=True)
            assert not reports, f"sanitizer reports from {len(reports)} processes"


if __name__ == "__main__":
    with no_sanitizer_reports():
        sys.exit(subprocess.call(sys.argv[1:]))
