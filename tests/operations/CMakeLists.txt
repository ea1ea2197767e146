# What operators do, on one server and on three nodes with default settings. Like tests/cluster,
# these do not run under sanitizers.
if(NOT LYNXDB_SANITIZE)
  file(GLOB scripts CONFIGURE_DEPENDS "*_test.py")
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE "^.*/(.*)_test\\.py$" "operations_\\1" name "${script}")
    add_test(NAME ${name} COMMAND python3 "${script}" $<TARGET_FILE:lynxdb>)
    set_tests_properties(${name} PROPERTIES TIMEOUT 600)
  endforeach()
  set(lineage_gate "(stay_stopped and newest) or (single and (outage or running_clone or restored))")
  lynxdb_pytest(operations_lineage test_lineage.py ARGS -k "${lineage_gate}")
  lynxdb_pytest(operations_lineage_more test_lineage.py TIMEOUT 1200 LABELS long ARGS -k "not (${lineage_gate})")
  lynxdb_pytest(operations_lost_objects test_lost_objects.py TIMEOUT 600)
endif()
