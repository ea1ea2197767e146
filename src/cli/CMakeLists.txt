# The command line: one file per subcommand in commands/, main.cc starts it all.
set(LYNXDB_BUILD_INFO "${CMAKE_CURRENT_BINARY_DIR}/build_info.cc")
add_custom_target(lynxdb_build_info
  COMMAND ${CMAKE_COMMAND} "-DSOURCE_DIR=${CMAKE_SOURCE_DIR}" "-DOUTPUT=${LYNXDB_BUILD_INFO}"
    "-DVERSION=${PROJECT_VERSION}" -P "${CMAKE_CURRENT_SOURCE_DIR}/write_build_info.cmake"
  BYPRODUCTS "${LYNXDB_BUILD_INFO}")
set_source_files_properties("${LYNXDB_BUILD_INFO}" PROPERTIES GENERATED ON)

set(LYNXDB_FUNCTION_ROWS "${CMAKE_CURRENT_BINARY_DIR}/function_rows.cc")
set(guide "${CMAKE_SOURCE_DIR}/docs/guide")
add_custom_command(OUTPUT "${LYNXDB_FUNCTION_ROWS}"
  COMMAND ${CMAKE_COMMAND} "-DGUIDE=${guide}" "-DOUTPUT=${LYNXDB_FUNCTION_ROWS}"
    -P "${CMAKE_CURRENT_SOURCE_DIR}/write_function_rows.cmake"
  DEPENDS write_function_rows.cmake "${guide}/functions.md" "${guide}/aggregates.md" "${guide}/commands.md")
set_source_files_properties("${LYNXDB_FUNCTION_ROWS}" PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)

lynxdb_module(cli
  SOURCES "${LYNXDB_BUILD_INFO}" "${LYNXDB_FUNCTION_ROWS}"
          app.cc command_table.cc crash_report.cc exit_code.cc unread_input.cc user_files.cc
          alerts/alert_output.cc alerts/offline_events.cc alerts/receiver_actions.cc alerts/rule_states.cc
          alerts/silence_actions.cc alerts/test_rules.cc
          arguments/arguments.cc arguments/file_words.cc arguments/flags.cc arguments/man_page.cc
          arguments/time_range.cc
          backup/location.cc backup/reporting.cc backup/retrying_client.cc
          cluster/cluster_rebuild.cc cluster/cluster_recover.cc cluster/cluster_salvage.cc cluster/drain_wait.cc
          commands/alerts.cc commands/apply.cc commands/backup.cc commands/bench.cc commands/cache.cc
          commands/cluster.cc commands/completion.cc commands/config.cc commands/count.cc commands/dashboards.cc
          commands/definitions.cc commands/delete.cc commands/demo.cc commands/diff.cc commands/doctor.cc
          commands/examples.cc commands/explain.cc commands/fields.cc commands/formats.cc commands/health.cc
          commands/help.cc commands/import.cc commands/indexes.cc commands/ingest.cc commands/jobs.cc
          commands/keys.cc commands/last.cc commands/login.cc commands/lookups.cc commands/mcp.cc commands/mv.cc
          commands/pipelines.cc commands/query.cc commands/restore.cc commands/sample.cc commands/saved.cc
          commands/server.cc commands/shell.cc commands/shippers.cc commands/status.cc commands/tail.cc
          commands/usage.cc commands/verify.cc commands/version.cc commands/watch.cc
          dashboards/panel_runs.cc dashboards/panel_text.cc
          definitions/change_plan.cc definitions/definition_files.cc
          deletes/delete_output.cc deletes/find_text.cc
          demo/child_process.cc demo/live_view.cc demo/local_cluster.cc demo/logs.cc
          demo/history.cc demo/picture.cc demo/question.cc demo/sender.cc
          diff/compared_rows.cc diff/written_range.cc
          doctor/bundle.cc doctor/local_node.cc doctor/report.cc doctor/server_repair.cc
          commands/export.cc export/export_folder.cc export/export_source.cc
          follow/delivery.cc follow/follow_bucket.cc follow/follow_files.cc follow/follow_run.cc follow/long_lines.cc
          import/converted_stream.cc import/document_lines.cc import/transformed_lines.cc
          ingest/batch_pipeline.cc ingest/batch_sender.cc ingest/ingest_journal.cc ingest/line_batches.cc
          ingest/file_bundles.cc
          ingest/send_files.cc
          keys/profiles.cc keys/root_key_output.cc keys/saved_logins.cc
          query/explain_query.cc query/field_name_match.cc query/field_rows.cc query/last_query.cc
          query/other_indexes.cc query/pipe_input.cc query/query_setup.cc query/query_watch.cc
          query/remote_explain.cc query/remote_fields.cc query/remote_query.cc query/remote_range.cc
          query/index_flag.cc query/reading_writer.cc query/run_query.cc
          remote/server_call.cc remote/server_failure.cc remote/server_target.cc
          resume/resumable_reader.cc resume/resume_job.cc
          import/elastic_indices.cc import/elastic_store.cc import/import_history.cc import/import_plan.cc import/import_target.cc
          import/loki_store.cc import/store_answers.cc import/store_connection.cc
          shell/command_syntax.cc shell/completion.cc shell/history_file.cc shell/known_fields.cc
          shell/function_help.cc shell/line_editor.cc shell/query_reader.cc
          status/attention.cc status/node_table.cc status/overview.cc status/readable.cc
          terminal/console.cc terminal/json_rows.cc terminal/json_text.cc
          terminal/log_line_writer.cc terminal/progress_line.cc terminal/result_output.cc terminal/screen.cc
          terminal/server_log.cc terminal/terminal.cc
          terminal/event_lines.cc terminal/lead_lines.cc terminal/line_prefix.cc terminal/styled_line.cc
  TESTS   arguments/flags_test.cc
          demo/picture_test.cc
          diff/compared_rows_test.cc
          export/export_folder_test.cc
          import/log_store_test.cc resume/resumable_reader_test.cc
          crash_report_test.cc doctor/doctor_test.cc
          ingest/ingest_journal_test.cc ingest/line_batches_test.cc
          shell/command_syntax_test.cc shell/completion_test.cc shell/query_reader_test.cc
          shell/function_help_test.cc terminal/json_rows_test.cc terminal/line_prefix_test.cc
  DEPS    base config client io event input s3 metadata storage backup auth spl2 execution expression files follow lookups query output dashboards mcp alerts catalog queries server node
          deletes
          notify patterns pipelines progress retention
  LIBS    PkgConfig::EDIT PkgConfig::ZSTD absl::symbolize)
lynxdb_proto(cli export/export_state.proto)
target_link_libraries(lynxdb_cli PUBLIC lynxdb_export_state_proto)
add_dependencies(lynxdb_cli lynxdb_build_info)

add_executable(lynxdb main.cc abseil_waits.cc)
target_link_libraries(lynxdb PRIVATE lynxdb_cli OpenSSL::Crypto absl::synchronization absl::time)
lynxdb_link_optimised_first(lynxdb)
set_target_properties(lynxdb PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}")
if(LYNXDB_STATIC_LIBS)
  target_sources(lynxdb PRIVATE arc4random.cc)
endif()
# The portable program must not look for libraries in the folders of the machine that built it.
if(TARGET lynxdb_fmtlib AND TARGET lynxdb_simdjson)
  set_target_properties(lynxdb PROPERTIES SKIP_BUILD_RPATH ON)
endif()
# Its allocator takes the place of malloc: 2.7 times glibc's speed on churn, and what one thread frees
# for another goes back to the system (docs/decisions/008-allocator.md). Sanitizers need their own.
find_library(LYNXDB_JEMALLOC jemalloc)
lynxdb_prefer_static(LYNXDB_JEMALLOC)
if(LYNXDB_JEMALLOC AND NOT LYNXDB_SANITIZE)
  target_sources(lynxdb PRIVATE malloc_options.cc)
  target_link_libraries(lynxdb PRIVATE "${LYNXDB_JEMALLOC}")
endif()

lynxdb_compile_apart(follow/delivery.cc follow/follow_bucket.cc follow/follow_files.cc follow/follow_run.cc
  status/attention.cc status/readable.cc status/node_table.cc status/overview.cc)
lynxdb_compile_apart(cluster/cluster_rebuild.cc commands/health.cc commands/jobs.cc commands/keys.cc demo/logs.cc
  demo/history.cc demo/sender.cc arguments/file_words.cc terminal/json_rows.cc terminal/screen.cc shell/history_file.cc)
lynxdb_compile_apart(commands/saved.cc commands/shell.cc import/document_lines.cc query/last_query.cc
  terminal/progress_line.cc query/remote_fields.cc)
lynxdb_compile_apart(resume/resumable_reader.cc resume/resume_job.cc)
lynxdb_compile_apart(import/elastic_indices.cc import/elastic_store.cc import/import_history.cc import/import_plan.cc import/import_target.cc
  import/loki_store.cc import/store_answers.cc import/store_connection.cc)
lynxdb_compile_apart(ingest/ingest_journal.cc)
