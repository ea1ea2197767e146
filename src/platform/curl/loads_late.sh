#!/usr/bin/env bash
# With a libcurl that cannot be loaded, what needs no HTTP works, and the rest says what to install.
#   loads_late.sh LYNXDB
set -eu
lynxdb=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fail() { echo "FAILED: $1" >&2; exit 1; }

: >"$work/libcurl.so.4"  # Found before the system's, and no library.
export LD_LIBRARY_PATH=$work HOME=$work
"$lynxdb" version >/dev/null || fail 'version needs libcurl'
[ "$(echo '{"a":1}' | "$lynxdb" query -q '| stats count')" = '{"count":1}' ] || fail 'query needs libcurl'

code=0
"$lynxdb" health --server http://localhost:1 2>"$work/err" || code=$?
[ "$code" = 1 ] || fail "health ends with exit code $code"
grep -q '^hint: .*libcurl4$' "$work/err" || fail "no hint in: $(cat "$work/err")"
