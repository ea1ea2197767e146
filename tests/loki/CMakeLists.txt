# Loki's query API, on one server and on three nodes. AddressSanitizer gets one server, and only the
# tests of code that no unit test reaches.
if(NOT LYNXDB_SANITIZE)
  file(GLOB scripts CONFIGURE_DEPENDS "*_test.py")
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE "^.*/(.*)_test\\.py$" "loki_\\1" name "${script}")
    add_test(NAME ${name} COMMAND python3 "${script}" $<TARGET_FILE:lynxdb>)
    set_tests_properties(${name} PROPERTIES TIMEOUT 600)
  endforeach()
elseif(LYNXDB_SANITIZE MATCHES address)
  foreach(name endpoints rules tail)
    add_test(NAME loki_${name} COMMAND python3 "${CMAKE_SOURCE_DIR}/tests/cluster/sanitizer_reports.py"
      python3 "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py" $<TARGET_FILE:lynxdb> single)
    set_tests_properties(loki_${name} PROPERTIES TIMEOUT 600)
  endforeach()
endif()
