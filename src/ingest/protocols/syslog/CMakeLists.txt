lynxdb_door(
  SOURCES frames.cc messages.cc
  TESTS   syslog_test.cc)
