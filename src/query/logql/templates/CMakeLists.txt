# Go's text templates, as line_format and label_format use them.
lynxdb_module(logql_templates NO_TSAN
  SOURCES builtins.cc decimal.cc format.cc from_json.cc functions.cc number_functions.cc
          regex_functions.cc template.cc text_functions.cc time_functions.cc time_layout.cc
          time_reader.cc tree_parser.cc value.cc
  TESTS   template_test.cc
  DEPS    base event regex logql_labels logql_syntax
  LIBS    PkgConfig::UTF8PROC absl::strings)
