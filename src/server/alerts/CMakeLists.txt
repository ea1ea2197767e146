# Runs alert rules on a node, and serves their routes.
target_sources(lynxdb_server PRIVATE alert_messages.cc alert_query_routes.cc alert_report.cc
  alert_routes.cc evaluator.cc evaluator_delivery.cc evaluator_redaction.cc evaluator_ticks.cc
  redaction_record.cc rule_reader.cc rule_table.cc silence_routes.cc)
