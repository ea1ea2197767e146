lynxdb_door(
  SOURCES entries.cc forward.cc handshake.cc msgpack.cc partial_lines.cc
  TESTS   fluent_test.cc
  LIBS    OpenSSL::Crypto)
