# The labels of a line or a series.
lynxdb_module(logql_labels NO_TSAN
  SOURCES labels.cc
  TESTS   labels_test.cc
  DEPS    base event)
