# Live tails.
lynxdb_module(tails
  SOURCES shared_views.cc tail_cursor.cc tail_query.cc tail_session.cc
  DEPS    base event spl2 execution query auth queries)
