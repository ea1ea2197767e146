# What shippers send, on one server and on three nodes with default settings. Like tests/cluster,
# these do not run under sanitizers.
if(NOT LYNXDB_SANITIZE)
  file(GLOB scripts CONFIGURE_DEPENDS "*_test.py")
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE "^.*/(.*)_test\\.py$" "shippers_\\1" name "${script}")
    add_test(NAME ${name} COMMAND python3 "${script}" $<TARGET_FILE:lynxdb>)
    set_tests_properties(${name} PROPERTIES TIMEOUT 600)
  endforeach()
  add_test(NAME shippers_control_faults
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/control_faults.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(shippers_control_faults PROPERTIES TIMEOUT 600 LABELS long)
  lynxdb_pytest(shippers_origin test_origin.py)
  lynxdb_pytest(shippers_computed_fields test_computed_fields.py)
  lynxdb_pytest(shippers_firehose test_firehose.py)
  lynxdb_pytest(shippers_level_10_retries test_level_10_retries.py ARGS -k "not from_the_release")
  lynxdb_pytest(shippers_retries_from_release test_level_10_retries.py LABELS long ARGS -k from_the_release)
  set_tests_properties(shippers_retries_from_release PROPERTIES FIXTURES_REQUIRED release)
endif()
