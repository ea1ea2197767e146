# Materialised views: what a view's query stores, and how those rows are written, merged and read.
lynxdb_module(views NO_TSAN
  SOURCES key_filter.cc layout.cc matching.cc parts.cc projection.cc rows.cc view_groups.cc view_source.cc
  TESTS   layout_test.cc stored_format_test.cc
  DEPS    base io event segment metadata spl2 execution expression groups query scan)
