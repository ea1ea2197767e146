# Hands ingested batches to the store or to the partitions' leaders, exactly once.
lynxdb_module(sink
  SOURCES part_encoding.cc store_sink.cc tenant_claims.cc
  TESTS   part_encoding_test.cc store_sink_test.cc retry_identity_test.cc
  DEPS    base event ingest metadata storage scan)
