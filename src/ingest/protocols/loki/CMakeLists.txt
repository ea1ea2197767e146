lynxdb_door(
  SOURCES json_push.cc labels.cc line_marks.cc protobuf_push.cc push.cc stream_writer.cc
  TESTS   push_test.cc
  LIBS    PkgConfig::SNAPPY protozero)
