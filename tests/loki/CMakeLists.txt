# Loki's query API, on one server and on three nodes. Like tests/shippers, these do not run under
# sanitizers.
if(NOT LYNXDB_SANITIZE)
  file(GLOB scripts CONFIGURE_DEPENDS "*_test.py")
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE "^.*/(.*)_test\\.py$" "loki_\\1" name "${script}")
    add_test(NAME ${name} COMMAND python3 "${script}" $<TARGET_FILE:lynxdb>)
    set_tests_properties(${name} PROPERTIES TIMEOUT 600)
  endforeach()
endif()
