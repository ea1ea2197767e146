"""The logs of day_logs in a ClickHouse table on an S3 disk, behind a filesystem cache."""

import os
import shutil
from pathlib import Path

from .peers import ClickHouse, Runs, cpu_of_children
from .s3 import Bucket

TABLE = """CREATE TABLE logs (
    time DateTime64(6, 'UTC') CODEC(Delta, ZSTD(1)),
    host LowCardinality(String),
    namespace LowCardinality(String),
    service LowCardinality(String),
    pod LowCardinality(String),
    level LowCardinality(String),
    path LowCardinality(String),
    user String CODEC(ZSTD(1)),
    status UInt16 CODEC(ZSTD(1)),
    ms UInt32 CODEC(ZSTD(1)),
    trace_id String CODEC(ZSTD(1)),
    message String CODEC(ZSTD(1)),
    INDEX words lower(message) TYPE text(tokenizer = splitByNonAlpha),
    INDEX users user TYPE bloom_filter(0.01) GRANULARITY 1,
    INDEX traces trace_id TYPE bloom_filter(0.001) GRANULARITY 1
) ENGINE = MergeTree ORDER BY (namespace, service, time)
SETTINGS old_parts_lifetime = 0, cleanup_delay_period = 1, max_cleanup_delay_period = 1,
    cleanup_delay_period_random_add = 0"""
# The condition cache would remember answers from run to run. The next two make warm and cold queries faster.
SETTINGS = ("use_query_condition_cache = 0, use_text_index_postings_cache = 1, load_marks_asynchronously = 1,"
            " date_time_output_format = 'iso'")
# Opening the table is part of the start, not of the first query.
OPEN_TABLE = "SELECT count() FROM system.parts"
AWAIT_PARTS = "SYSTEM WAIT LOADING PARTS logs"
CLEANUP_ATTEMPTS = 20


class ClickHouseOnS3(ClickHouse):
    def __init__(self, directory: Path, bucket: Bucket, prefix: str) -> None:
        super().__init__(directory)
        self.environment = keys = {**os.environ, **bucket.credentials, "AWS_EC2_METADATA_DISABLED": "true"}
        # The proxy counts reads below segments/.
        self._disk = (f"disk(type = s3, endpoint = '{bucket.endpoint}/{bucket.name}/{prefix}/segments/',"
                      f" region = '{keys.get('AWS_REGION', 'us-east-1')}', use_environment_credentials = 0,"
                      f" access_key_id = '{keys['AWS_ACCESS_KEY_ID']}',"
                      f" secret_access_key = '{keys['AWS_SECRET_ACCESS_KEY']}')")

    def ingest(self, path: Path) -> float:
        """Returns the CPU seconds. Merges wait for the end, so that each row is rewritten only once."""
        def insert_and_merge() -> None:
            self.execute("--before", "SYSTEM STOP MERGES logs",
                         f"INSERT INTO logs FROM INFILE '{path}' FORMAT JSONEachRow")
            self.execute("OPTIMIZE TABLE logs FINAL")

        self.clear()
        self.execute(f"{TABLE}, disk = disk(type = cache, path = 's3', max_size = '10Gi', disk = {self._disk})")
        cpu_seconds = cpu_of_children(insert_and_merge)
        self._await_cleanup()
        return cpu_seconds

    def _await_cleanup(self) -> None:
        """Every new process would load the parts that were merged, and a short one never deletes them."""
        for _ in range(CLEANUP_ATTEMPTS):
            left = self.execute("--before", f"{AWAIT_PARTS}; SELECT sleep(3)",
                                "SELECT count() FROM system.parts WHERE _state != 'Active'").stdout
            if int(left) == 0:
                return
        raise TimeoutError("ClickHouse did not delete the parts that it had merged")

    def uses_index(self, sql: str, index: str) -> bool:
        plan = self.execute(f"EXPLAIN indexes = 1, actions = 1 {sql} SETTINGS {SETTINGS}").stdout
        return f"Name: {index}\n" in plan or f"__text_index_{index}_" in plan

    def run_cold(self, sql: str, repeats: int) -> Runs:
        """In a new process, without the filesystem cache."""
        shutil.rmtree(self.directory / "logs" / "cache")
        return self.timed(f"{sql} SETTINGS {SETTINGS}", repeats, "--before", OPEN_TABLE)
