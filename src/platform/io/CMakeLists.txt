lynxdb_module(io
  COMPILE hot
  SOURCES block_files.cc failed_sync.cc fault_file.cc file.cc local_object_store.cc object_store.cc object_walk.cc range_cache.cc range_cache_flights.cc
          directory_lock.cc disk_space.cc mapped_region.cc memory_file.cc record_log_reader.cc record_log_writer.cc
          block_file_format.cc block_index.cc byte_ranges.cc memory_blocks.cc resident_spans.cc stream_decoder.cc whole_file.cc
  TESTS   directory_lock_test.cc failed_sync_test.cc fault_file_test.cc file_test.cc local_object_store_test.cc
          mapped_region_test.cc memory_file_test.cc range_cache_test.cc record_log_test.cc
          byte_ranges_test.cc stream_decoder_test.cc whole_file_test.cc
  DEPS    base
  LIBS    PkgConfig::ZSTD ZLIB::ZLIB BZip2::BZip2 LibLZMA::LibLZMA)

lynxdb_compile_apart(file.cc)
lynxdb_compile_apart(memory_file.cc)
lynxdb_compile_apart(fault_file_test.cc file_test.cc)
