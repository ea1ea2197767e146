# What spans modules; see docs/ARCHITECTURE.md.

# First, because it defines lynxdb_pytest().
add_subdirectory(testbed)

add_library(test_support STATIC support/pipe_query.cc)
target_include_directories(test_support PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(test_support PUBLIC lynxdb_options lynxdb_cli)
lynxdb_compile_as(test_support test)

lynxdb_test(query_script_test END_TO_END
  SOURCES query/script_test.cc query/script.cc query/coverage_test.cc query/traits_test.cc
          query/compare_test.cc
  LIBS    test_support)
target_compile_definitions(query_script_test PRIVATE
  LYNXDB_QUERY_SCRIPTS="${LYNXDB_CHECKOUT}/tests/query")
lynxdb_test(stored_labels_test NO_TSAN
  SOURCES query/stored_labels_test.cc query/summaries_test.cc
  LIBS    lynxdb_logql_stored lynxdb_files lynxdb_scan lynxdb_protocols lynxdb_pipelines)
# The same scripts on a server, whose clock stands still.
add_executable(lynxdb_clocked_server server/clocked_server.cc)
target_link_libraries(lynxdb_clocked_server PRIVATE lynxdb_options lynxdb_node)
lynxdb_compile_as(lynxdb_clocked_server plain)
lynxdb_test(stored_script_test END_TO_END
  SOURCES query/stored_script_test.cc query/stored_query.cc query/script.cc server/server_process.cc
  LIBS    test_support lynxdb_client)
target_include_directories(stored_script_test PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
target_compile_definitions(stored_script_test PRIVATE
  LYNXDB_QUERY_SCRIPTS="${LYNXDB_CHECKOUT}/tests/query"
  LYNXDB_CLOCKED_SERVER="tests/lynxdb_clocked_server")
add_dependencies(stored_script_test lynxdb_clocked_server)
add_test(NAME query_script_s3
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/s3/radosgw.sh" run
          $<TARGET_FILE:stored_script_test> --gtest_filter=*S3)
set_tests_properties(query_script_s3 PROPERTIES LABELS "s3;compiled" SKIP_RETURN_CODE 77 TIMEOUT 900)
# Sanitizers see the scripts on local segments, and the object store in tests of its own.
if(LYNXDB_SANITIZE)
  set_tests_properties(query_script_s3 PROPERTIES DISABLED TRUE)
  set_tests_properties(stored_script_test PROPERTIES ENVIRONMENT GTEST_FILTER=*Segments
    FAIL_REGULAR_EXPRESSION "Running 0 tests")
else()
  set_tests_properties(stored_script_test PROPERTIES ENVIRONMENT GTEST_FILTER=-*S3)
endif()
if(NOT LYNXDB_SANITIZE)
  file(GLOB cluster_scripts CONFIGURE_DEPENDS query/flow_*.test query/splunk_*.test query/unpack_*.test)
  foreach(nodes 1 3)
    add_test(NAME query_script_nodes_${nodes} COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/query/run_scripts.py"
      $<TARGET_FILE:lynxdb> --nodes ${nodes} ${cluster_scripts})
    set_tests_properties(query_script_nodes_${nodes} PROPERTIES TIMEOUT 900)
  endforeach()
  add_test(NAME query_splunk_large COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/query/splunk_large.py"
    $<TARGET_FILE:lynxdb>)
  set_tests_properties(query_splunk_large PROPERTIES TIMEOUT 900)
endif()

# A script that tests one server and then three nodes. Under a sanitizer it tests only the server, and
# fails if any process has a report.
function(lynxdb_deployment_test name script)
  set(command python3 "${script}" $<TARGET_FILE:lynxdb>)
  if(LYNXDB_SANITIZE)
    set(command python3 "${CMAKE_SOURCE_DIR}/tests/cluster/sanitizer_reports.py" ${command} single)
  endif()
  add_test(NAME ${name} COMMAND ${command})
  set_tests_properties(${name} PROPERTIES TIMEOUT 600)
endfunction()

add_subdirectory(scripts)
add_subdirectory(cli)
add_subdirectory(oracle)
add_subdirectory(splunk)
add_subdirectory(storage)
add_subdirectory(simulation)
add_subdirectory(s3)
add_subdirectory(server)
add_subdirectory(clients)
add_subdirectory(elastic)
add_subdirectory(loki)
add_subdirectory(history)
add_subdirectory(views)
add_subdirectory(alerts)
add_subdirectory(cluster)
add_subdirectory(deploy)
add_subdirectory(shippers)
add_subdirectory(operations)
add_subdirectory(limits)
add_subdirectory(logql)
add_subdirectory(lookups)
add_subdirectory(deletes)
add_subdirectory(receivers)
add_subdirectory(upgrade)
add_test(NAME docs_examples COMMAND "${CMAKE_SOURCE_DIR}/scripts/check-docs" $<TARGET_FILE:lynxdb>)
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  add_test(NAME docs_manual COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/docs/manual_test.py")
  set_tests_properties(docs_manual PROPERTIES TIMEOUT 300)
endif()
add_test(NAME docs_alerts COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/docs/prometheus_rules.sh"
  "${CMAKE_SOURCE_DIR}/docs/guide/prometheus-rules.yaml")
set_tests_properties(docs_alerts PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME query_coverage COMMAND "${CMAKE_SOURCE_DIR}/scripts/check-coverage")

lynxdb_compile_apart(query/stored_query.cc)
