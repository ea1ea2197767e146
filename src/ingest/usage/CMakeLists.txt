# Who sends how much, and the quotas on that. Needs no server: server/usage/ connects the nodes.
lynxdb_module(usage NO_TSAN
  SOURCES history.cc limits.cc meter.cc quotas.cc
  TESTS   usage_test.cc
  DEPS    base event ingest)
