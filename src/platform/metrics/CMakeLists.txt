# Metrics in Prometheus' text format.
lynxdb_module(metrics
  SOURCES metrics_text.cc
  DEPS    base)
