# From LogQL text to a syntax tree, and back.
lynxdb_module(logql_syntax NO_TSAN
  SOURCES lexer.cc log_parser.cc parser.cc printer.cc quantities.cc range_parser.cc regex.cc
          token_reader.cc
  TESTS   parser_test.cc printer_test.cc quantities_test.cc
  DEPS    base regex)
