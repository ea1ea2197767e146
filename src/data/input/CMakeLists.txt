# What an input is, told by its beginning, and lines made of what holds none.
lynxdb_module(input NO_TSAN
  SOURCES binary_files.cc container_pieces.cc converter.cc encoding.cc event_xml.cc flow_log.cc journal_export.cc
          json_documents.cc json_records.cc loki_streams.cc otlp_records.cc row_writer.cc shape.cc
          table_dialect.cc table_header.cc table_lines.cc table_record.cc time_columns.cc w3c_lines.cc nul_runs.cc
          event_text.cc json_responses.cc exact_format.cc
  TESTS   encoding_test.cc event_xml_test.cc flow_log_test.cc journal_export_test.cc json_documents_test.cc
          container_pieces_test.cc shape_test.cc table_lines_test.cc w3c_lines_test.cc nul_runs_test.cc exports_test.cc
          exact_format_test.cc
  DEPS    base event
  LIBS    simdjson::simdjson)
