# The command line: one file per subcommand in commands/, main.cc starts it all.
set(LYNXDB_BUILD_INFO "${CMAKE_CURRENT_BINARY_DIR}/build_info.cc")
add_custom_target(lynxdb_build_info
  COMMAND ${CMAKE_COMMAND} "-DSOURCE_DIR=${CMAKE_SOURCE_DIR}" "-DOUTPUT=${LYNXDB_BUILD_INFO}"
    "-DVERSION=${PROJECT_VERSION}" -P "${CMAKE_CURRENT_SOURCE_DIR}/write_build_info.cmake"
  BYPRODUCTS "${LYNXDB_BUILD_INFO}")
set_source_files_properties("${LYNXDB_BUILD_INFO}" PROPERTIES GENERATED ON)

lynxdb_module(cli
  COMPILE cold
  SOURCES app.cc arguments.cc batch_pipeline.cc batch_sender.cc cluster_rebuild.cc cluster_recover.cc cluster_salvage.cc drain_wait.cc command_table.cc console.cc demo/child_process.cc demo/local_cluster.cc demo/logs.cc demo/live_view.cc demo/memory_server.cc demo/picture.cc demo/question.cc demo/sender.cc
          exit_code.cc explain_query.cc field_name_match.cc field_rows.cc file_words.cc flags.cc import/converted_stream.cc import/document_lines.cc import/transformed_lines.cc ingest_journal.cc json_rows.cc json_text.cc last_query.cc
          line_batches.cc pipe_input.cc progress_line.cc query_setup.cc query_watch.cc remote_explain.cc
          other_indexes.cc man_page.cc commands/shippers.cc
          commands/lookups.cc
          remote_fields.cc remote_query.cc remote_range.cc result_output.cc run_query.cc
          send_files.cc server_call.cc server_failure.cc server_log.cc server_target.cc terminal.cc time_range.cc
          commands/bench.cc commands/cluster.cc commands/completion.cc commands/config.cc commands/count.cc
          commands/demo.cc commands/doctor.cc commands/examples.cc commands/explain.cc
          commands/fields.cc commands/health.cc commands/help.cc commands/import.cc commands/indexes.cc
          commands/ingest.cc commands/last.cc commands/query.cc commands/sample.cc
          commands/server.cc commands/status.cc commands/version.cc commands/formats.cc local_times.cc
          commands/mcp.cc commands/diff.cc commands/shell.cc commands/watch.cc diff/compared_rows.cc diff/written_range.cc
          commands/delete.cc deletes/delete_output.cc deletes/find_text.cc
          commands/cache.cc commands/dashboards.cc dashboards/panel_runs.cc dashboards/panel_text.cc
          commands/backup.cc commands/restore.cc commands/verify.cc backup/location.cc backup/reporting.cc backup/retrying_client.cc
          shell/completion.cc shell/history_file.cc shell/known_fields.cc shell/line_editor.cc shell/query_reader.cc
          commands/keys.cc commands/login.cc keys/profiles.cc keys/root_key_output.cc keys/saved_logins.cc user_files.cc
          commands/apply.cc commands/definitions.cc definitions/definition_files.cc
          commands/alerts.cc alerts/alert_output.cc alerts/receiver_actions.cc alerts/rule_states.cc alerts/silence_actions.cc
          alerts/offline_events.cc alerts/test_rules.cc demo/demo_alerts.cc
          commands/jobs.cc commands/saved.cc commands/tail.cc log_line_writer.cc screen.cc
          "${LYNXDB_BUILD_INFO}"
          shell/command_syntax.cc
          follow/delivery.cc follow/follow_files.cc status/attention.cc status/readable.cc status/node_table.cc status/overview.cc
          commands/pipelines.cc commands/usage.cc
  TESTS   demo/picture_test.cc diff/compared_rows_test.cc flags_test.cc json_rows_test.cc line_batches_test.cc
          shell/command_syntax_test.cc shell/completion_test.cc shell/query_reader_test.cc
  DEPS    base config client io event input s3 metadata backup auth spl2 execution expression files follow lookups query output dashboards mcp alerts catalog server node
          deletes
          pipelines
  LIBS    PkgConfig::EDIT)
add_dependencies(lynxdb_cli lynxdb_build_info)

add_executable(lynxdb main.cc)
target_link_libraries(lynxdb PRIVATE lynxdb_cli)
set_target_properties(lynxdb PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}")
if(LYNXDB_STATIC_LIBS)
  target_sources(lynxdb PRIVATE arc4random.cc)
endif()
# Its allocator takes the place of malloc: 2.7 times glibc's speed on churn, and what one thread frees
# for another goes back to the system (docs/decisions/008-allocator.md). Sanitizers need their own.
find_library(LYNXDB_JEMALLOC jemalloc)
lynxdb_prefer_static(LYNXDB_JEMALLOC)
if(LYNXDB_JEMALLOC AND NOT LYNXDB_SANITIZE)
  target_sources(lynxdb PRIVATE malloc_options.cc)
  target_link_libraries(lynxdb PRIVATE "${LYNXDB_JEMALLOC}")
endif()

# It changes with every commit.
lynxdb_compile_apart("${LYNXDB_BUILD_INFO}")
lynxdb_compile_apart(follow/delivery.cc follow/follow_files.cc status/attention.cc status/readable.cc status/node_table.cc status/overview.cc)
lynxdb_compile_apart(cluster_rebuild.cc commands/health.cc commands/jobs.cc commands/keys.cc demo/logs.cc
  demo/sender.cc file_words.cc json_rows.cc local_times.cc screen.cc shell/history_file.cc)
lynxdb_compile_apart(commands/saved.cc commands/shell.cc import/document_lines.cc last_query.cc
  progress_line.cc remote_fields.cc)
