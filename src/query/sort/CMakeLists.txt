# The order of the rows of one batch, by any keys.
lynxdb_module(sort
  COMPILE hot
  SOURCES radix_sort.cc sort_keys.cc
  TESTS   sort_keys_test.cc
  DEPS    base event spl2 execution expression)
