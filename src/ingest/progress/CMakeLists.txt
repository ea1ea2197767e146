# The file in which a client saves how far it has sent: docs/formats/progress.md.
lynxdb_module(progress
  SOURCES old_formats.cc progress_file.cc
  TESTS   old_formats_test.cc progress_file_test.cc
  DEPS    base io)
lynxdb_proto(progress progress.proto)
target_link_libraries(lynxdb_progress PUBLIC lynxdb_progress_proto)
