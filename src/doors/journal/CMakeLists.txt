# What systemd-journal-upload sends.
lynxdb_door(journal
  SOURCES entries.cc
  TESTS   entries_test.cc)
