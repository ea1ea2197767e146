# Stored lookup tables, and the commands that write: outputlookup and collect.
lynxdb_module(tables
  SOURCES collect.cc lookup_store.cc query_writer.cc steering.cc stored_tables.cc
  DEPS    base config io event metadata ingest spl2 execution expression lookups query output auth catalog queries)
