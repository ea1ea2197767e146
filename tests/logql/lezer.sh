#!/usr/bin/env bash
# Installs @grafana/lezer-logql and runs lezer.mjs.
#
#   tests/logql/lezer.sh LOGQL_CANONICAL MODULES [SEED [QUERIES]]
#
# Exit code 77: npm is missing, or cannot install.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
type -P node npm >/dev/null || { echo 'skipped: npm or node is missing'; exit 77; }
"$here/../clients/install.sh" "$2" "$here" || { echo 'skipped: npm cannot install the grammar'; exit 77; }
exec node "$here/lezer.mjs" "$@"
