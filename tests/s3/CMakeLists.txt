# Object stores: what all of them promise, on a directory here and, by s3_service, on a real S3
# service that the test starts and stops (radosgw.sh; skipped when Ceph is missing).
lynxdb_test(object_store_test
  SOURCES bucket_costs_test.cc conformance_test.cc fault_test.cc fault_proxy.cc
          "${CMAKE_SOURCE_DIR}/src/platform/s3/testing/test_server.cc"
  LIBS    lynxdb_s3)
target_include_directories(object_store_test PRIVATE "${CMAKE_SOURCE_DIR}/tests")
# These cases need the service.
set_tests_properties(object_store_test PROPERTIES ENVIRONMENT "GTEST_FILTER=-S3*:BucketCostsOfAService.*")

add_test(NAME s3_service
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/radosgw.sh" run $<TARGET_FILE:object_store_test>)
set_tests_properties(s3_service PROPERTIES LABELS "s3;unit" SKIP_RETURN_CODE 77 TIMEOUT 900)
if(LYNXDB_SANITIZE MATCHES thread)
  # The servers of tests/server/ use the same client from many threads.
  set_tests_properties(s3_service PROPERTIES DISABLED TRUE)
endif()

if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  lynxdb_pytest(s3_follow test_follow.py LABELS s3)
endif()

lynxdb_compile_apart(conformance_test.cc)
