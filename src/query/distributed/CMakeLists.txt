# One query over several nodes: who reads what, how rows and groups come together.
lynxdb_module(distributed
  SOURCES groups.cc picture.cc picture_source.cc rows.cc share.cc share_codec.cc share_runner.cc
  TESTS   picture_source_test.cc share_codec_test.cc
  DEPS    base event metadata segment storage cluster spl2 execution groups query scan)
