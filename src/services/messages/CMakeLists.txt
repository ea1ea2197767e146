# Typed requests between the services of different nodes.
lynxdb_module(messages NO_TSAN
  COMPILE cold
  SOURCES fixed_frame.cc messenger.cc
  TESTS   messenger_test.cc
  DEPS    base)
