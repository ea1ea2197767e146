# Datadog's intake of logs.
lynxdb_door(datadog
  SOURCES logs.cc tags.cc
  TESTS   logs_test.cc)
