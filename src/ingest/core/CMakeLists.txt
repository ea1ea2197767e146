# What turns bytes into stored events, for every way in. Folders are protocols: how they frame events,
# and what they answer. Nothing here knows how bytes come and go.
lynxdb_module(ingest
  SOURCES body.cc body_format.cc document_parser.cc document_parts.cc documents.cc event_ids.cc event_rate.cc expiry.cc
          ingester.cc line_report.cc lines.cc origin.cc rate_limiter.cc records.cc refusal.cc ulid.cc
          elasticsearch/bulk_answer.cc elasticsearch/bulk_request.cc body_lines.cc observer.cc
          control.cc placement.cc tenant_field.cc line_budget.cc linger.cc bundle_parser.cc moved_boundaries.cc index_limit.cc
  TESTS   testing/memory_sink.cc body_lines_test.cc documents_test.cc index_limit_test.cc ingester_test.cc line_budget_test.cc lines_test.cc linger_test.cc moved_boundaries_test.cc records_test.cc elasticsearch/bulk_test.cc
  DEPS    base metrics retention event input
  LIBS    simdjson::simdjson)

lynxdb_compile_apart(elasticsearch/bulk_answer.cc)
