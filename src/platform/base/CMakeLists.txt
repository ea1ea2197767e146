lynxdb_module(base
  COMPILE hot
  SOURCES bit_count.cc case_fold.cc clock.cc crc32c.cc error.cc check.cc feature_level.cc fingerprint.cc hash.cc machine_limits.cc memory_budget.cc memory_gate.cc parallel.cc pending_writes.cc generated_id.cc random_id.cc suggest.cc text_hash.cc text_search.cc thread_pool.cc units.cc yaml_text.cc zone_file.cc
          duration_units.cc fair_pool.cc fair_share.cc limit_hits.cc invariants.cc ip_address.cc json.cc low_priority.cc mutex.cc periodic_thread.cc shared_threads.cc problems.cc process_io.cc runtime.cc shortcuts.cc thread.cc thread_shortage.cc utf8_decoding.cc
  TESTS   bit_count_test.cc byte_block_test.cc bytes_test.cc case_fold_test.cc chunked_array_test.cc clock_test.cc fingerprint_test.cc result_test.cc hash_test.cc machine_limits_test.cc memory_budget_test.cc memory_gate_test.cc suggest_test.cc text_hash_test.cc text_search_test.cc thread_pool_test.cc units_test.cc
          fair_pool_test.cc fair_share_test.cc limit_hits_test.cc
          backoff_test.cc hex_test.cc invariants_test.cc low_priority_test.cc parallel_test.cc percent_encoding_test.cc periodic_thread_test.cc problems_test.cc shared_threads_test.cc simulation_driver_test.cc text_test.cc thread_test.cc utf8_decoding_test.cc utf8_encoding_test.cc
          duration_units_test.cc field_codec_test.cc ip_address_test.cc json_test.cc lru_test.cc numbers_test.cc wildcard_test.cc
  LIBS    PkgConfig::UTF8PROC PkgConfig::XXHASH simdjson::simdjson)

# Its namespace base::testing would hide GoogleTest's from the other tests.
lynxdb_compile_apart(simulation_driver_test.cc)
