# The lynxdb program from outside: one script per subject, each a test of its own.
foreach(subject commands errors forms input keys log_damage memory output repeated saved server_import server_ingest server_query server_status settings shell signals terminal)
  add_test(NAME cli_${subject} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/${subject}.sh" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cli_${subject} PROPERTIES TIMEOUT 300)
endforeach()
# Sanitizers take memory of their own.
if(LYNXDB_SANITIZE)
  set_tests_properties(cli_memory PROPERTIES DISABLED TRUE)
endif()
lynxdb_pytest(cli_hints test_hints.py TIMEOUT 300)
lynxdb_pytest(cli_readme test_readme.py TIMEOUT 300)
lynxdb_pytest(places test_places.py TIMEOUT 600)
lynxdb_pytest(cli_exports test_exports.py TIMEOUT 300)
lynxdb_pytest(cli_reading test_reading.py TIMEOUT 300)
