# The LogQL parser against Grafana's grammar, which npm installs below build/.
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  add_executable(logql_canonical canonical.cc)
  target_link_libraries(logql_canonical PRIVATE lynxdb_options lynxdb_logql_syntax)
  lynxdb_compile_as(logql_canonical test)
  add_test(NAME logql_lezer COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/lezer.sh"
    $<TARGET_FILE:logql_canonical> "${CMAKE_SOURCE_DIR}/build/logql-grammar")
  set_tests_properties(logql_lezer PROPERTIES LABELS compiled SKIP_RETURN_CODE 77 TIMEOUT 300)
endif()
