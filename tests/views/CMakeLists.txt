# Materialised views, on one server and on three nodes. The sanitizers have the unit tests.
if(NOT LYNXDB_SANITIZE)
  foreach(name api history random_queries)
    add_test(NAME views_${name} COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py" $<TARGET_FILE:lynxdb>)
    set_tests_properties(views_${name} PROPERTIES TIMEOUT 600)
  endforeach()
endif()
