#!/usr/bin/env bash
# The benchmarks that are built on bench/harness pass the type checker.
set -euo pipefail
command -v mypy >/dev/null || exit 77
cd "$1"
mypy --strict --scripts-are-modules --cache-dir /dev/null harness cluster cold dashboard day guard layout load real_logs report sizing store peers/access_logs
