lynxdb_door(gelf
  SOURCES chunks.cc frames.cc messages.cc
  TESTS   gelf_test.cc)
