# The only way to RE2: it bounds what a pattern and a search may cost.
lynxdb_module(regex NO_TSAN
  SOURCES bounded_regex.cc pattern_size.cc
  TESTS   bounded_regex_test.cc
  DEPS    base execution
  LIBS    PkgConfig::RE2)
