set(key_sources keys/code_set.cc keys/key.cc keys/key_block.cc keys/key_index.cc keys/key_lookup.cc keys/key_merge.cc keys/key_query.cc
  keys/key_table.cc keys/row_group_keys.cc keys/text_keys.cc keys/text_patterns.cc)

lynxdb_module(segment
  COMPILE hot
  SOURCES byte_source.cc footer.cc footer_decode.cc range_reader.cc segment_reader.cc segment_writer.cc sparse_events.cc
          row_group_encoder.cc
          band.cc segment_head.cc stripes.cc encoding/serial_texts.cc
          chunk_body.cc chunk_codec.cc chunk_stats.cc encoding/payload.cc row_group_codec.cc
          encoding/address_part.cc encoding/bit_packing.cc encoding/codes.cc encoding/column_body.cc
          encoding/column_body_writer.cc encoding/compression.cc encoding/dictionary_search.cc encoding/distinct_texts.cc
          encoding/floats.cc encoding/integers.cc encoding/integers_writer.cc encoding/null_rows.cc
          encoding/slot_values.cc encoding/template_draft.cc encoding/template_matcher.cc
          encoding/template_memory.cc encoding/template_parser.cc encoding/template_renderer.cc
          encoding/template_rules.cc encoding/template_tokens.cc encoding/templates.cc
          encoding/templates_writer.cc encoding/text_blocks.cc encoding/text_hits.cc encoding/texts.cc log_positions.cc
          encoding/byte_planes.cc encoding/number_options.cc encoding/residuals.cc encoding/width_classes.cc
          encoding/json_members.cc encoding/match_sieve.cc encoding/template_slots.cc encoding/template_table.cc
          row_group_lengths.cc row_group_stand_ins.cc encoding/text_lengths.cc
          row_group_windows.cc encoding/match_walk.cc encoding/template_hits.cc encoding/template_layout.cc encoding/template_words.cc encoding/text_windows.cc
          summary/copy_finder.cc summary/label_kinds.cc summary/row_group_table.cc summary/summary.cc summary/table.cc
          summary/table_choice.cc summary/table_codec.cc summary/weighted_rows.cc
          ${key_sources}
  TESTS   encoding/slot_text_test.cc encoding/template_matcher_test.cc encoding/template_renderer_test.cc encoding/text_hits_test.cc
          footer_test.cc segment_format_test.cc segment_test.cc segment_test_support.cc sparse_events_test.cc chunk_body_test.cc mapped_source_test.cc
          compact_texts_test.cc encoding/residuals_test.cc encoding/distinct_texts_test.cc encoding/text_blocks_test.cc
          older_formats_test.cc segment_head_test.cc segment_writer_test.cc
          chunk_codec_test.cc chunk_format_test.cc row_group_codec_test.cc row_group_stand_ins_test.cc
          encoding/bit_packing_test.cc encoding/dictionary_search_test.cc encoding/integers_test.cc encoding/template_memory_test.cc raw_size_test.cc
          keys/key_index_test.cc keys/key_table_test.cc
          summary/copy_finder_test.cc summary/summary_test.cc
  DEPS    base io event patterns
  LIBS    PkgConfig::LZ4 PkgConfig::ZSTD)

if(LYNXDB_SANITIZE MATCHES thread)
  # Its other tests take minutes and run on one thread.
  set_tests_properties(segment_test PROPERTIES ENVIRONMENT GTEST_FILTER=*Threads*
    FAIL_REGULAR_EXPRESSION "Running 0 tests")
endif()

lynxdb_compile_apart(${key_sources})
lynxdb_compile_apart(keys/key_index_test.cc keys/key_table_test.cc)
lynxdb_compile_apart(encoding/distinct_texts.cc encoding/integers_writer.cc encoding/null_rows.cc
  footer_decode.cc)
lynxdb_compile_apart(encoding/integers_test.cc row_group_codec_test.cc segment_format_test.cc)
