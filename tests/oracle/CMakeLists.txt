# A second implementation of the language, to test the first one against.
add_library(oracle STATIC EXCLUDE_FROM_ALL
  aggregates.cc event_generator.cc expression.cc expression_generator.cc
  functions.cc group_commands.cc oracle.cc printed_row.cc query_generator.cc row.cc row_commands.cc
  search.cc timechart.cc transaction.cc value.cc)
target_include_directories(oracle PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(oracle PUBLIC lynxdb_options lynxdb_spl2)
# Its rows are copied a lot.
lynxdb_compile_as(oracle simulated)

lynxdb_test(oracle_test END_TO_END NO_TSAN SOURCES oracle_test.cc LIBS oracle test_support)

lynxdb_compile_apart(aggregates.cc timechart.cc)
