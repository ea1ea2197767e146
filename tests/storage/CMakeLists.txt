# The store, broken in every way (crash_run.h) and used from many threads.
lynxdb_test(storage_crash_test SOURCES concurrency_test.cc crash_test.cc crash_run.cc disk_faults_test.cc steps_test.cc
  LIBS lynxdb_storage)
target_include_directories(storage_crash_test PRIVATE "${CMAKE_SOURCE_DIR}")
lynxdb_test(unreadable_records_test NO_TSAN SOURCES unreadable_records_test.cc LIBS lynxdb_node)

add_test(NAME storage_grouping COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/grouping.py" $<TARGET_FILE:lynxdb> single)
set_tests_properties(storage_grouping PROPERTIES TIMEOUT 600)
if(NOT LYNXDB_SANITIZE)
  add_test(NAME cluster_grouping COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/grouping.py" $<TARGET_FILE:lynxdb> cluster)
  set_tests_properties(cluster_grouping PROPERTIES TIMEOUT 600)
  lynxdb_pytest(storage_cold_reads test_cold_reads.py LABELS s3)
  set(quick "few and single")
  lynxdb_pytest(storage_random_searches test_random_searches.py LABELS s3 ARGS -k "${quick}")
  lynxdb_pytest(storage_random_searches_more test_random_searches.py LABELS s3 long TIMEOUT 1800 ARGS -k "not (${quick})")
  lynxdb_pytest(storage_ordinary_questions test_ordinary_questions.py LABELS s3 ARGS -k few)
  lynxdb_pytest(storage_ordinary_questions_more test_ordinary_questions.py LABELS s3 long TIMEOUT 1800 ARGS -k many)
endif()
lynxdb_pytest(storage_segment_versions test_segment_versions.py)
