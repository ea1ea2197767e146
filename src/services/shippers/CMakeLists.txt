# Who sent what recently, and what was refused: `lynxdb shippers`.
lynxdb_module(shippers
  SOURCES batch_senders.cc cause.cc cluster_reports.cc registry.cc summary.cc
  DEPS    base event metadata ingest auth messages)
