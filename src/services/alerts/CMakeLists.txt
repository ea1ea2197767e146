# Alert rules as pure state machines, and the queries that feed them.
lynxdb_module(alerts NO_TSAN
  SOURCES empty_keys.cc evaluate.cc evidence.cc former_names.cc late.cc logql_rule.cc message_template.cc outbox.cc prometheus_functions.cc
          queries.cc recording.cc redact.cc replay.cc rule_hints.cc rule_keys.cc rule_labels.cc rule_query.cc silence.cc state.cc template_placeholders.cc test_hints.cc test_report.cc
  TESTS   evaluate_test.cc former_names_test.cc logql_rule_test.cc message_template_test.cc prometheus_template_test.cc recording_test.cc redact_test.cc rule_hints_test.cc rule_query_test.cc
          outbox_test.cc template_placeholders_test.cc
  DEPS    base event auth spl2 execution logql_labels logql_syntax logql_templates query
  LIBS    PkgConfig::ZSTD)
lynxdb_proto(alerts former_names.proto)
