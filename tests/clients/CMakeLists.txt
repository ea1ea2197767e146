# Real clients that deliver to a server which is stopped and killed meanwhile.
add_test(NAME client_rsyslog COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/rsyslog.sh" $<TARGET_FILE:lynxdb>)
add_test(NAME client_python COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/python.sh" $<TARGET_FILE:lynxdb>)
foreach(balancer nginx haproxy)
  add_test(NAME client_${balancer}
    COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/balancer.sh" $<TARGET_FILE:lynxdb> ${balancer})
endforeach()
# `scripts/test --long` runs it: npm installs the clients below build/.
add_test(NAME client_elastic COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/elastic.sh" $<TARGET_FILE:lynxdb>
  "${CMAKE_SOURCE_DIR}/build/clients")
set_tests_properties(client_nginx client_haproxy client_rsyslog client_python client_elastic PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
set_tests_properties(client_elastic PROPERTIES LABELS long)

# Not in sanitized builds: the doors' own tests run there.
if(NOT LYNXDB_SANITIZE)
  set(doors python3 "${CMAKE_CURRENT_SOURCE_DIR}/doors/run.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME client_doors COMMAND ${doors} --events 3000 --seconds 6 journal-upload fluent-chunks rsyslog-tls)
  add_test(NAME client_doors_all COMMAND ${doors})
  add_test(NAME client_doors_cluster COMMAND ${doors} --cluster)
  set_tests_properties(client_doors client_doors_all client_doors_cluster PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 3600)
  set_tests_properties(client_doors_all client_doors_cluster PROPERTIES LABELS long RUN_SERIAL TRUE)
  add_test(NAME client_disk_queues
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/doors/disk_queues.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(client_disk_queues PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
endif()
