# Amazon Data Firehose's HTTP endpoint delivery.
lynxdb_door(
  SOURCES request.cc
  TESTS   request_test.cc
  LIBS    absl::strings)
