# A second implementation of the language, to test the first one against.
add_library(oracle STATIC EXCLUDE_FROM_ALL
  aggregates.cc event_generator.cc expression.cc expression_generator.cc
  functions.cc group_commands.cc oracle.cc printed_row.cc query_generator.cc row.cc row_commands.cc
  search.cc timechart.cc transaction.cc value.cc)
target_include_directories(oracle PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(oracle PUBLIC lynxdb_options lynxdb_spl2)
# Its rows are copied a lot.
lynxdb_compile_as(oracle simulated)

lynxdb_test(oracle_test END_TO_END NO_TSAN SOURCES oracle_test.cc stored_events.cc LIBS oracle test_support)

lynxdb_compile_apart(aggregates.cc timechart.cc)

# The result cache on real servers. Like tests/cluster, these do not run under sanitizers.
if(NOT LYNXDB_SANITIZE)
  add_executable(oracle_cache_cases cache_cases.cc)
  target_link_libraries(oracle_cache_cases PRIVATE oracle lynxdb_query)
  lynxdb_compile_as(oracle_cache_cases test)
  foreach(kind single cluster)
    add_test(NAME oracle_cache_${kind} COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/cache_test.py"
      $<TARGET_FILE:lynxdb> $<TARGET_FILE:oracle_cache_cases> ${kind})
    set_tests_properties(oracle_cache_${kind} PROPERTIES TIMEOUT 600 LABELS compiled)
  endforeach()
endif()
