lynxdb_door(
  SOURCES answers.cc json_logs.cc logs_request.cc protobuf_logs.cc record_writer.cc
  TESTS   logs_request_test.cc
  LIBS    absl::strings protozero)
