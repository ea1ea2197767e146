# The server as a process: real signals, real sockets, real files.
lynxdb_test(server_process_test END_TO_END
  SOURCES kill_rounds_test.cc exactly_once.cc server_process.cc LIBS lynxdb_client lynxdb_event)
target_include_directories(server_process_test PRIVATE "${CMAKE_SOURCE_DIR}/tests")
target_compile_definitions(server_process_test PRIVATE LYNXDB_BINARY="./lynxdb")
add_dependencies(server_process_test lynxdb)
# The same with segments on a real S3 service.
add_test(NAME server_process_s3
  COMMAND "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run $<TARGET_FILE:server_process_test>)
set_tests_properties(server_process_s3 PROPERTIES LABELS "s3;compiled" SKIP_RETURN_CODE 77 TIMEOUT 900)

# A hundred deaths with each.
add_test(NAME server_process_long COMMAND server_process_test)
set_tests_properties(server_process_long PROPERTIES LABELS long TIMEOUT 3600
  ENVIRONMENT "LYNXDB_KILL_ROUNDS=100")
add_test(NAME server_process_s3_long
  COMMAND "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run $<TARGET_FILE:server_process_test>)
set_tests_properties(server_process_s3_long PROPERTIES LABELS "s3;long" SKIP_RETURN_CODE 77
  TIMEOUT 3600 ENVIRONMENT "LYNXDB_KILL_ROUNDS=100")

# The HTTP server over the real store, both in the test's process.
lynxdb_test(store_server_test SOURCES query_steps_test.cc query_cancel_test.cc LIBS lynxdb_node)
target_include_directories(store_server_test PRIVATE "${CMAKE_SOURCE_DIR}")

# The server whose object store misbehaves; `long` does the same for longer.
lynxdb_test(object_store_faults_test PROGRAM_ONLY
  SOURCES object_store_faults_test.cc exactly_once.cc server_process.cc
          "${CMAKE_SOURCE_DIR}/tests/s3/fault_proxy.cc"
          "${CMAKE_SOURCE_DIR}/src/platform/s3/testing/test_server.cc"
  LIBS    lynxdb_client lynxdb_event lynxdb_s3)
target_include_directories(object_store_faults_test PRIVATE "${CMAKE_SOURCE_DIR}/tests")
target_compile_definitions(object_store_faults_test PRIVATE LYNXDB_BINARY="./lynxdb")
add_dependencies(object_store_faults_test lynxdb)
add_test(NAME server_s3_faults
  COMMAND "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run $<TARGET_FILE:object_store_faults_test>)
set_tests_properties(server_s3_faults PROPERTIES LABELS "s3;unit" SKIP_RETURN_CODE 77 TIMEOUT 900)
add_test(NAME server_s3_faults_long
  COMMAND "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run $<TARGET_FILE:object_store_faults_test>)
set_tests_properties(server_s3_faults_long PROPERTIES LABELS "s3;long" SKIP_RETURN_CODE 77
  TIMEOUT 3600 ENVIRONMENT "LYNXDB_FAULT_ROUNDS=60;LYNXDB_OUTAGE_SECONDS=35")
