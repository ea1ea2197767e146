# What releases stored is opened, and a cluster of one is upgraded. Not in sanitized builds: as tests/cluster.
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  add_test(NAME upgrade_stored_data
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/stored_data.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(upgrade_stored_data PROPERTIES TIMEOUT 900 PROCESSORS 2)

  # From the latest release: with its binary if release.py finds it, and otherwise, or with
  # --stand-in, with this one held at that release's feature level.
  function(lynxdb_upgrade_test name)
    add_test(NAME upgrade_${name}
      COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/node_by_node.py" $<TARGET_FILE:lynxdb> ${ARGN})
    set_tests_properties(upgrade_${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  endfunction()
  lynxdb_upgrade_test(cluster goes_over one_server_goes_over_and_back)
  lynxdb_upgrade_test(cluster_256_partitions --stand-in keeps_256_partitions)
  lynxdb_upgrade_test(all)
  lynxdb_upgrade_test(all_etcd --metadata etcd)
  set_tests_properties(upgrade_all upgrade_all_etcd PROPERTIES
    LABELS long TIMEOUT 3600 COST 400 FIXTURES_REQUIRED release)

  lynxdb_pytest(upgrade_migration test_migration.py ARGS -k "not with_0_11")
  lynxdb_pytest(upgrade_migration_beside_release test_migration.py LABELS long ARGS -k with_0_11)
  set_tests_properties(upgrade_migration_beside_release PROPERTIES FIXTURES_REQUIRED release)

  # Builds the binary of the latest release unless it is cached.
  add_test(NAME upgrade_release COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/release.py" --build)
  set_tests_properties(upgrade_release PROPERTIES LABELS long TIMEOUT 10000 SKIP_RETURN_CODE 77
    RUN_SERIAL TRUE FIXTURES_SETUP release)
endif()
