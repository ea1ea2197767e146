# What systemd-journal-upload sends.
lynxdb_door(
  SOURCES entries.cc
  TESTS   entries_test.cc)
