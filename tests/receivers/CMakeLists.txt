# Alerts on their way to real receivers, and to stand-ins for the hosted ones.
if(NOT LYNXDB_SANITIZE)
  foreach(size single cluster)
    # Debian's Python, which has aiosmtpd.
    add_test(NAME receivers_${size}
      COMMAND /usr/bin/python3 "${CMAKE_CURRENT_SOURCE_DIR}/receivers_test.py" $<TARGET_FILE:lynxdb> ${size})
    set_tests_properties(receivers_${size} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
  endforeach()
  lynxdb_pytest(receivers_definitions test_definitions.py)
  add_test(NAME receivers_paused_evaluator COMMAND /usr/bin/python3 "${CMAKE_CURRENT_SOURCE_DIR}/receivers_test.py"
    $<TARGET_FILE:lynxdb> cluster check_paused_evaluator)
  set_tests_properties(receivers_paused_evaluator PROPERTIES LABELS long SKIP_RETURN_CODE 77 TIMEOUT 900)
endif()
