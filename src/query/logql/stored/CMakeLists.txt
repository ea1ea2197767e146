# The labels and the line of a stored event.
lynxdb_module(logql_stored NO_TSAN
  COMPILE hot
  SOURCES event_labels.cc label_sources.cc prefilter.cc required_texts.cc shape.cc
  TESTS   prefilter_test.cc
  DEPS    base regex event spl2 expression logql_syntax logql_labels)
