# The stages of a log pipeline, line by line.
lynxdb_module(logql_stages NO_TSAN
  COMPILE hot
  SOURCES compiled_stage.cc detected_fields.cc field_text.cc formatting.cc ip_range.cc json_parser.cc
          json_paths.cc label_filter.cc label_list.cc line_filter.cc line_pattern.cc line_state.cc
          logfmt_parser.cc pattern_parser.cc pipeline.cc regexp_parser.cc text_matchers.cc
          unpack_parser.cc
  TESTS   detected_fields_test.cc filters_test.cc formatting_test.cc parsers_test.cc pipeline_test.cc
  DEPS    base event execution expression logql_labels logql_syntax logql_templates)
