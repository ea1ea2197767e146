# Datadog's intake of logs.
lynxdb_door(
  SOURCES levels.cc logs.cc tags.cc
  TESTS   logs_test.cc)
