# From partial aggregates to windows, and the operators between series.
lynxdb_module(logql_series NO_TSAN
  SOURCES binary_operators.cc evaluate.cc frame.cc label_replace.cc scan_plan.cc slices.cc
          vector_aggregations.cc windows.cc
  TESTS   evaluate_test.cc random_queries_test.cc slices_test.cc
  DEPS    base regex logql_syntax logql_labels logql_templates)
