# Retention rules and their grace periods, as pure functions.
lynxdb_module(retention NO_TSAN
  SOURCES history.cc lowerings.cc period.cc rules.cc trusted_time.cc
  TESTS   retention_test.cc trusted_time_test.cc
  DEPS    base)
