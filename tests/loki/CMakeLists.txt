# Loki's query API.
file(GLOB scripts CONFIGURE_DEPENDS "*_test.py")
foreach(script IN LISTS scripts)
  string(REGEX REPLACE "^.*/(.*)_test\\.py$" "loki_\\1" name "${script}")
  lynxdb_deployment_test(${name} "${script}")
endforeach()

if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  lynxdb_pytest(loki_replays test_replays.py)
  lynxdb_pytest(loki_stored_fields test_stored_fields.py)
  lynxdb_pytest(loki_other_shippers test_other_shippers.py)
  lynxdb_pytest(loki_rule_delivery test_rule_delivery.py)
  lynxdb_pytest(deploy_logcli test_logcli.py LABELS long)
endif()
