# From messages to their patterns (docs/guide/patterns.md). template.h is the first step, for one message:
# times.*, parts.*, words.*. merge.h is the second, for all templates at once: outlines.cc, one_word.cc.
lynxdb_module(patterns NO_TSAN
  COMPILE hot
  SOURCES exceptions.cc merge.cc message.cc one_word.cc onset.cc outlines.cc parts.cc stand_ins.cc template.cc times.cc words.cc
  TESTS   incident_test.cc patterns_test.cc
  DEPS    base)
