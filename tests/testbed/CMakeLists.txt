# Not the python3 on PATH, which may lack Debian's modules.
set(LYNXDB_PYTHON /usr/bin/python3 CACHE FILEPATH "The Python, with pytest, that runs the tests")

# lynxdb_pytest(NAME FILE [TIMEOUT SECONDS] [LABELS LABEL...] [ARGS PYTEST_ARGUMENT...])
# Registers a pytest file of the current directory as the test NAME. Under a sanitizer, a report from any
# process fails it.
function(lynxdb_pytest name file)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" TIMEOUT "LABELS;ARGS")
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 600)
  endif()
  set(command "${LYNXDB_PYTHON}" -m pytest)
  if(LYNXDB_SANITIZE)
    list(PREPEND command python3 "${CMAKE_SOURCE_DIR}/tests/cluster/sanitizer_reports.py")
  endif()
  add_test(NAME ${name} COMMAND ${command} "${CMAKE_CURRENT_SOURCE_DIR}/${file}" --lynxdb=$<TARGET_FILE:lynxdb>
    ${arg_ARGS})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${arg_TIMEOUT} LABELS "${arg_LABELS}" SKIP_RETURN_CODE 77
    ENVIRONMENT PYTEST_DISABLE_PLUGIN_AUTOLOAD=1)
endfunction()

if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  lynxdb_pytest(testbed_clients test_clients.py)
  lynxdb_pytest(testbed_reporting test_reporting.py)
  lynxdb_pytest(testbed_fixtures test_fixtures.py ARGS -k "not on_s3")
  lynxdb_pytest(testbed_s3 test_fixtures.py LABELS s3 ARGS -k on_s3)
endif()
