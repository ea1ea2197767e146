# Alert rules on real servers. Like tests/cluster, these do not run under sanitizers.
if(NOT LYNXDB_SANITIZE)
  function(lynxdb_alerts_test name script)
    add_test(NAME alerts_${name}
      COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/${script}" $<TARGET_FILE:lynxdb> ${ARGN})
    set_tests_properties(alerts_${name} PROPERTIES TIMEOUT 900)
  endfunction()
  lynxdb_alerts_test(single rules_test.py single)
  lynxdb_alerts_test(cluster rules_test.py cluster)
  lynxdb_alerts_test(failover failover_test.py kill_during_send)
  lynxdb_alerts_test(failover_all failover_test.py)
  set_tests_properties(alerts_cluster alerts_failover_all PROPERTIES LABELS long)
  lynxdb_alerts_test(offline offline_test.py)
endif()
