lynxdb_module(event NO_TSAN
  COMPILE hot
  SOURCES parse/array_lines.cc parse/json_layout.cc parse/json_routes.cc parse/layout_path.cc
          parse/batch_assembler.cc parse/clf.cc parse/document_row.cc parse/event_parser.cc
          parse/json_document.cc parse/json_reader.cc parse/key_value.cc
          parse/label_column.cc parse/line_parser.cc parse/raw_filter.cc parse/syslog.cc
          parse/syslog_scan.cc parse/text.cc
          attached_fields.cc batch_codec.cc column.cc column_builder.cc column_codec.cc column_operations.cc
          event_batch.cc json_object.cc null_bitmap.cc packed_fields.cc raw_ranges.cc value.cc value_text.cc
          time/civil.cc time/time_expression.cc time/time_format.cc time/time_scan.cc
          time/timestamp.cc time/timestamp_formats.cc value_codec.cc parse/event_starts.cc parse/input_traits.cc parse/json_repair.cc
          time/date_order.cc time/rare_formats.cc time/time_zone.cc time/timestamp_parts.cc time/zone_scan.cc
          time/clock_lines.cc time/log_dates.cc time/zone_long_names.cc time/repeated_hour.cc parse/clock_watch.cc
          parse/cri_line.cc parse/terminal_text.cc parse/time_fields.cc parse/time_names.cc
          parse/copied_names.cc parse/host_names.cc parse/shipper_names.cc parse/text_level.cc parse/wrapper.cc
          parse/container_lines.cc parse/trace_lines.cc
          parse/guessed_time.cc parse/level_marks.cc parse/security_header.cc
          parse/untimed_log.cc url_finder.cc parse/message_level.cc
          json_spacing.cc label_fields.cc stream_marks.cc parse/field_edits.cc parse/origin_fields.cc
          parse/held_lines.cc line_envelope.cc line_comparison.cc line_fields.cc stream_times.cc
          parse/export_names.cc parse/exported_event.cc
          parse/flow_record.cc parse/record_fields.cc parse/windows_text.cc parse/windows_xml.cc
  TESTS
          batch_codec_test.cc column_test.cc event_batch_test.cc packed_fields_test.cc value_test.cc
          time/time_expression_test.cc time/timestamp_test.cc
          parse/event_parser_test.cc parse/json_document_test.cc parse/key_value_test.cc
          parse/text_test.cc parse/array_lines_test.cc parse/json_layout_test.cc parse/layout_path_test.cc
          parse/event_starts_test.cc parse/clock_watch_test.cc parse/json_repair_test.cc parse/json_syntax_test.cc
          time/date_order_test.cc time/time_zone_test.cc time/clock_lines_test.cc time/log_dates_test.cc
          parse/cri_line_test.cc parse/time_fields_test.cc parse/wrapper_test.cc
          parse/raw_filter_test.cc parse/text_rules_test.cc parse/rare_forms_test.cc json_spacing_test.cc
          json_writer_test.cc
          parse/origin_fields_test.cc line_envelope_test.cc parse/exported_event_test.cc
          parse/whole_events_test.cc stream_times_test.cc
  DEPS    base
  LIBS    pugixml::pugixml simdjson::simdjson absl::time)

lynxdb_compile_apart(column_codec.cc parse/json_layout.cc parse/json_repair.cc parse/syslog.cc
  time/clock_lines.cc time/time_expression.cc value_text.cc)
lynxdb_compile_apart(value_codec.cc packed_fields.cc)
lynxdb_compile_apart(parse/windows_xml.cc)
lynxdb_compile_apart(json_spacing.cc label_fields.cc stream_marks.cc line_comparison.cc line_fields.cc)
lynxdb_compile_apart(column_test.cc event_batch_test.cc time/date_order_test.cc)
lynxdb_compile_apart(time/clock_lines_test.cc)
lynxdb_compile_apart(json_spacing_test.cc)

# GCC stops inlining once a unit has grown by 40%. The parsers' units reach that, and then call even the
# comparison of two string views. The precompiled header needs the same limit for its functions.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND TARGET lynxdb_pch_data)
  target_compile_options(lynxdb_event PRIVATE --param=inline-unit-growth=100)
  target_compile_options(lynxdb_pch_data PRIVATE --param=inline-unit-growth=100)
endif()
