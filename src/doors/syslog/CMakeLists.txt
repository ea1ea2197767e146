lynxdb_door(syslog
  SOURCES frames.cc messages.cc
  TESTS   syslog_test.cc)
