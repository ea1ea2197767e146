# Stored lookup tables, their routes, and the commands that write.
target_sources(lynxdb_server PRIVATE collect.cc lookup_routes.cc lookup_store.cc query_writer.cc stored_tables.cc)
