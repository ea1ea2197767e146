# The tests of the page; cmake/Page.cmake builds it. Not in sanitized builds: the page is the same there,
# and its routes have tests of their own.
if(LYNXDB_UI AND NOT LYNXDB_SANITIZE)
  add_test(NAME page_check COMMAND "${LYNXDB_NPM}" run check WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  add_test(NAME page_units COMMAND "${LYNXDB_NODE}" "${CMAKE_CURRENT_SOURCE_DIR}/test/run.mjs" unit)
  set(browser_tests "${LYNXDB_NODE}" "${CMAKE_CURRENT_SOURCE_DIR}/test/run.mjs" browser $<TARGET_FILE:lynxdb>)
  add_test(NAME page_browser COMMAND ${browser_tests} --short)
  add_test(NAME sign_in_browser COMMAND ${browser_tests} people)
  add_test(NAME page_browser_all COMMAND ${browser_tests})
  # Chromium and the servers keep two processors busy.
  set_tests_properties(page_browser page_browser_all PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)
  set_tests_properties(page_browser_all PROPERTIES LABELS long)
endif()
