# Datadog's intake of logs.
lynxdb_door(datadog
  SOURCES levels.cc logs.cc tags.cc
  TESTS   logs_test.cc)
