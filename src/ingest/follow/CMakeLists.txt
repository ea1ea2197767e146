# Following log files through rotations and restarts: what `lynxdb ingest --follow` reads.
lynxdb_module(follow
  COMPILE cold
  SOURCES batch_reader.cc file_names.cc follower.cc log_file.cc state.cc tracker.cc tracker_admit.cc
  TESTS   follower_test.cc
  DEPS    base io event input execution files)
