# The Model Context Protocol and its tools, independent of transport.
lynxdb_module(mcp
  SOURCES parameters.cc protocol.cc result_text.cc tools.cc
  TESTS   protocol_test.cc result_text_test.cc tools_test.cc
  DEPS    base event
  LIBS    absl::strings)
