# Log formats that queries take apart (docs/guide/parse.md). Most are a few lines of layouts.cc, in the
# language of layout.h; the others have a reader in readers.h.
lynxdb_module(formats NO_TSAN
  COMPILE hot
  SOURCES envelopes.cc fields.cc formats.cc json_fields.cc layout_compiler.cc layout_matcher.cc layouts.cc
          mysql_slow.cc pairs.cc security_events.cc w3c.cc
  TESTS   formats_test.cc
  DEPS    base event)
