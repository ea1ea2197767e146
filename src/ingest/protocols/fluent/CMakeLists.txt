lynxdb_door(
  SOURCES entries.cc forward.cc handshake.cc msgpack.cc otlp_entries.cc partial_lines.cc source_names.cc
  TESTS   fluent_test.cc
  LIBS    OpenSSL::Crypto)
