"""What the benchmarks share: made-up logs, a LynxDB server, DuckDB and ClickHouse."""
