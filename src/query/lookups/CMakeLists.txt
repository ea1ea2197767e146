# Lookup tables and GeoIP databases: reading, matching and writing them. query/ runs the commands.
lynxdb_module(lookups
  COMPILE hot
  SOURCES cells.cc csv_table.cc csv_text.cc directory.cc geo_database.cc key_matcher.cc key_table.cc
          lookup_index.cc matches.cc table.cc table_cache.cc table_object.cc table_write.cc
          file_snapshot.cc local_numbers.cc
  TESTS   csv_table_test.cc directory_test.cc geo_database_test.cc lookup_index_test.cc table_object_test.cc
          file_snapshot_test.cc local_numbers_test.cc
  DEPS    base io event input spl2 execution expression files
  LIBS    PkgConfig::MAXMINDDB ZLIB::ZLIB)
