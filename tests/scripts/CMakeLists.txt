add_test(NAME check_layers COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/check_layers_test.sh"
  "${CMAKE_SOURCE_DIR}/scripts/check-layers")
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  add_test(NAME bench_types COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/bench_types_test.sh" "${CMAKE_SOURCE_DIR}/bench")
  set_tests_properties(bench_types PROPERTIES SKIP_RETURN_CODE 77)
  add_test(NAME bench_day COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/bench_day_test.py")
  add_test(NAME bench_real_logs COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/bench_real_logs_test.py")
  add_test(NAME bench_report COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/bench_report_test.py")
  add_test(NAME ci_checks COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/ci_checks_test.py")
  add_test(NAME ci_jobs COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/test_jobs_test.py")
  add_test(NAME setup_scripts COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/setup_test.py")
  add_test(NAME ci_registration
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/registration_test.py" "${CMAKE_BINARY_DIR}")
  add_test(NAME first_run COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/first_run_test.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(first_run PROPERTIES TIMEOUT 300 RESOURCE_LOCK demo_ports)
  add_test(NAME lint COMMAND "${CMAKE_SOURCE_DIR}/scripts/lint" --build "${CMAKE_BINARY_DIR}")
  set_tests_properties(lint PROPERTIES LABELS lint TIMEOUT 3600)
  add_test(NAME package COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/package_test.sh" "${CMAKE_SOURCE_DIR}/scripts"
    $<TARGET_FILE:lynxdb> $<BOOL:${LYNXDB_UI}>)
  # Builds the release first.
  add_test(NAME install COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/install_test.sh" "${CMAKE_SOURCE_DIR}/scripts"
    "${CMAKE_SOURCE_DIR}/build/roots")
  set_tests_properties(install PROPERTIES LABELS long SKIP_RETURN_CODE 77 TIMEOUT 3600)
endif()
