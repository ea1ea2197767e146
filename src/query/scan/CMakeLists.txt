lynxdb_module(scan
  COMPILE hot
  SOURCES attached_scan.cc fetch_account.cc fetch_pool.cc read_ahead.cc remote_segments.cc unit_ranges.cc waves.cc slice_batches.cc slice_rows.cc late_rows.cc
          finalists.cc heads_ahead.cc jobs_ahead.cc segment_candidates.cc wave_planner.cc wave_scan.cc
          index_selection.cc prune.cc segment_opener.cc store_parts.cc store_source.cc time_slices.cc unit_scan.cc
          cached_source.cc segment_groups.cc segment_piece.cc read_estimate.cc
          deleted_rows.cc key_pruning.cc label_reader.cc possible_copies.cc summary_groups.cc summary_plan.cc
          best_rows.cc extremes.cc newest_first.cc row_group_lookup.cc row_group_reader.cc tail_reader.cc unit_filter.cc
  TESTS   attached_scan_test.cc fetch_pool_test.cc jobs_ahead_test.cc key_pruning_test.cc newest_first_test.cc late_rows_test.cc waves_test.cc text_conditions_test.cc text_matching_test.cc text_windows_test.cc read_ahead_test.cc read_estimate_test.cc rounds_test.cc store_parts_test.cc store_commands_test.cc stored_patterns_test.cc
          store_shortcuts_test.cc slice_batches_test.cc store_source_test.cc time_slices_test.cc
  DEPS    base io event segment metadata storage spl2 execution expression sort groups logql_stored query
  LIBS    absl::strings)

lynxdb_compile_apart(label_reader.cc)
