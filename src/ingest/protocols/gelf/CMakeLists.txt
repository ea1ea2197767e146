lynxdb_door(
  SOURCES chunks.cc frames.cc messages.cc
  TESTS   gelf_test.cc)
