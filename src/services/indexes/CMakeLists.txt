# Retention on a running node: the current policy, grace periods, and operators' changes.
lynxdb_module(indexes NO_TSAN
  SOURCES changes.cc clock_jump.cc retention_manager.cc segment_check.cc snapshot.cc trusted_clock.cc
  TESTS   retention_manager_test.cc segment_check_test.cc
  DEPS    base retention io event metadata storage backup auth catalog)
