"""DuckDB reads an export without options, and counts what was sent."""

import json
import os
import shutil
import subprocess
from collections import Counter
from pathlib import Path

import pytest
from export_support import COLUMNS, export_through_kills
from testbed import OUTAGE

TOOLS = Path(os.environ.get("DEPLOY_TOOLS", Path(__file__).resolve().parents[2] / "build/deploy-tools"))
DUCKDB = shutil.which("duckdb", path=TOOLS / "bin") or shutil.which("duckdb")


@pytest.mark.skipif(not DUCKDB, reason="conda-forge's tools are missing: duckdb")
@pytest.mark.deployment(keys=True)
def test_duckdb_has_the_same_counts(s3, cluster, start_writers, tmp_path):
    sent = export_through_kills(cluster, s3, start_writers, tmp_path)

    def select(text):
        return json.loads(subprocess.check_output([DUCKDB, "-json", "-c", text], cwd=tmp_path, timeout=120))

    files = "'*/*.ndjson.zst'"
    types = {row["column_name"]: row["column_type"] for row in select(f"SELECT * FROM (DESCRIBE FROM {files})")}
    assert types == {name: "VARCHAR" if kind is str else "BIGINT" for name, kind in COLUMNS.items()}
    rows = select(f"SELECT _time::TIMESTAMP::DATE AS day, (fields->>'n')::INT AS n, * FROM {files}")
    assert Counter((row["day"], row["n"]) for row in rows) == sent
    hosts = select(f"SELECT host, count(*) AS count FROM {files} GROUP BY host ORDER BY host")
    assert hosts == cluster.running()[0].query("FROM web | stats count by host | sort host", retry=OUTAGE)
