# The one cluster that also runs under the sanitizers, where it needs the machine to itself.
add_test(NAME cluster_lifecycle COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/lifecycle.py" $<TARGET_FILE:lynxdb>)
set_tests_properties(cluster_lifecycle PROPERTIES TIMEOUT 600)
if(LYNXDB_SANITIZE)
  set_tests_properties(cluster_lifecycle PROPERTIES RUN_SERIAL TRUE)
endif()

# Real nodes that are killed, stopped and cut off under real writers. Not in sanitized builds: they
# are too slow for the times that nodes give each other, and gRPC is not instrumented.
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  function(lynxdb_cluster_test name)
    cmake_parse_arguments(arg "" "" "CASES;WITH" ${ARGN})
    add_test(NAME cluster_${name}
      COMMAND ${arg_WITH} python3 "${CMAKE_CURRENT_SOURCE_DIR}/failover.py" $<TARGET_FILE:lynxdb> ${arg_CASES})
    set_tests_properties(cluster_${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  endfunction()
  lynxdb_cluster_test(forming CASES forms_in_any_order_and_answers_on_every_node)
  lynxdb_cluster_test(failover CASES keeps_all_when_a_leader_of_partitions_is_killed
    keeps_all_when_a_node_is_silent)
  lynxdb_cluster_test(restart CASES keeps_all_in_a_rolling_restart
    goes_on_after_a_power_loss_of_all_nodes keeps_all_when_a_node_comes_back_from_a_backup)
  lynxdb_cluster_test(s3 CASES keeps_all_when_the_metadata_leader_is_killed
    WITH "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run)
  lynxdb_cluster_test(lost_disk CASES keeps_all_when_a_node_loses_its_disk)
  add_test(NAME cluster_partition
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/partitions.py" $<TARGET_FILE:lynxdb>
      keeps_all_when_the_metadata_leader_is_cut_off)
  set_tests_properties(cluster_lost_disk cluster_partition PROPERTIES
    TIMEOUT 900 SKIP_RETURN_CODE 77 ENVIRONMENT LYNXDB_CLUSTER_ROUNDS=1)
  set(damage python3 "${CMAKE_CURRENT_SOURCE_DIR}/log_damage.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME cluster_log_damage COMMAND ${damage} keeps_all_in_every_order_of_registration)
  add_test(NAME cluster_log_damage_etcd COMMAND ${damage} --metadata etcd keeps_all_in_every_order_of_registration)
  add_test(NAME cluster_salvage COMMAND ${damage} waits_for_the_only_intact_replica_and_salvages_it
    salvages_after_an_election_among_torn_logs continues_with_two_of_three_unless_a_loss_is_known
    discards_salvaged_events_for_good)
  foreach(engine raft etcd)
    add_test(NAME cluster_log_damage_all_${engine} COMMAND ${damage} --metadata ${engine}
      keeps_all_with_every_damage_in_every_order keeps_all_through_random_damage)
    set_tests_properties(cluster_log_damage_all_${engine} PROPERTIES LABELS long TIMEOUT 3600 SKIP_RETURN_CODE 77)
  endforeach()
  set_tests_properties(cluster_log_damage cluster_log_damage_etcd cluster_salvage PROPERTIES
    TIMEOUT 900 SKIP_RETURN_CODE 77)
  lynxdb_cluster_test(all)
  # As cluster_all, with HAProxy instead of nginx in front.
  lynxdb_cluster_test(haproxy CASES --balancer haproxy keeps_all_when_a_leader_of_partitions_is_killed
    keeps_all_when_the_metadata_leader_is_killed keeps_all_when_a_node_is_silent
    keeps_all_in_a_rolling_restart refuses_writes_clearly_when_two_of_three_are_down)
  foreach(front nginx haproxy)
    add_test(NAME cluster_balancing_${front}
      COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/balancing.py" $<TARGET_FILE:lynxdb> --balancer ${front})
    set_tests_properties(cluster_balancing_${front} PROPERTIES LABELS long TIMEOUT 600)
  endforeach()
  add_test(NAME cluster_tls
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/tls.py" $<TARGET_FILE:lynxdb>
      keeps_all_over_encrypted_connections names_what_is_wrong_with_certificates
      reads_renewed_certificates_without_a_restart keeps_metadata_in_an_etcd_that_wants_certificates
      tells_of_the_certificate_of_https)
  add_test(NAME cluster_automatic_tls
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/automatic_tls.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_automatic_tls PROPERTIES TIMEOUT 600)
  # Waits for the end of a certificate.
  add_test(NAME cluster_tls_end
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/tls.py" $<TARGET_FILE:lynxdb>
      tells_of_a_certificate_that_ran_out)
  set_tests_properties(cluster_tls cluster_tls_end PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  set_tests_properties(cluster_tls_end PROPERTIES LABELS long)
  add_test(NAME cluster_surroundings
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/surroundings.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_surroundings PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  # The same over an etcd; with it, what happens when that fails.
  lynxdb_cluster_test(etcd CASES --metadata etcd forms_in_any_order_and_answers_on_every_node
    keeps_all_when_the_metadata_leader_is_killed)
  lynxdb_cluster_test(etcd_all CASES --metadata etcd)
  add_test(NAME cluster_etcd_faults
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/etcd_faults.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_etcd_all cluster_etcd_faults PROPERTIES
    LABELS long TIMEOUT 3000 SKIP_RETURN_CODE 77)
  add_test(NAME cluster_partitions
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/partitions.py" $<TARGET_FILE:lynxdb>)
  # Whoever leads with etcd's consent may still be out of touch with all others.
  add_test(NAME cluster_partitions_etcd
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/partitions.py" $<TARGET_FILE:lynxdb> --metadata etcd
            keeps_all_when_a_node_is_cut_off keeps_all_when_the_metadata_leader_is_cut_from_it)
  set_tests_properties(cluster_partitions_etcd PROPERTIES
    LABELS long TIMEOUT 1800 SKIP_RETURN_CODE 77)
  add_test(NAME cluster_queries
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/queries.py" $<TARGET_FILE:lynxdb> few_answers distinct_counts
            partial_results scripts upper_case_ids)
  add_test(NAME cluster_queries_all
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/queries.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_queries cluster_queries_all PROPERTIES TIMEOUT 900)
  set_tests_properties(cluster_queries_all PROPERTIES LABELS long)
  set_tests_properties(cluster_partitions PROPERTIES SKIP_RETURN_CODE 77)
  set_tests_properties(cluster_all cluster_haproxy cluster_partitions PROPERTIES LABELS long TIMEOUT 3000
    ENVIRONMENT LYNXDB_CLUSTER_ROUNDS=5)
  add_test(NAME cluster_operations
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/operations.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_operations PROPERTIES LABELS long TIMEOUT 900)
  add_test(NAME cluster_rebuild
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/rebuild.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_rebuild PROPERTIES TIMEOUT 900)
  set(survivor python3 "${CMAKE_CURRENT_SOURCE_DIR}/survivor.py" $<TARGET_FILE:lynxdb>)
  set(raft_damage python3 "${CMAKE_CURRENT_SOURCE_DIR}/raft_damage.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME cluster_survivor COMMAND ${survivor} recovers_everything_from_one_survivor
    old_disks_that_return_do_not_run_beside_a_survivor_that_was_behind)
  add_test(NAME cluster_survivor_more COMMAND ${survivor} two_survivors_of_five_keep_the_events_of_both
    recovers_from_a_log_of_events_without_any_raft_files names_emptied_nodes_that_formed_a_new_cluster
    a_crash_just_after_a_replica_moved_away_is_no_damage)
  add_test(NAME cluster_survivor_etcd COMMAND ${survivor} --metadata etcd needs_no_command_with_etcd)
  add_test(NAME cluster_raft_damage COMMAND ${raft_damage} heals_each_kind_of_damage
    a_rolled_back_and_a_lagging_node_wait_for_the_third)
  add_test(NAME cluster_raft_damage_random COMMAND ${raft_damage} survives_random_damage
    a_node_rolled_back_to_when_it_was_the_only_voter_does_not_lead)
  set_tests_properties(cluster_survivor cluster_raft_damage PROPERTIES TIMEOUT 900)
  set_tests_properties(cluster_survivor_more cluster_survivor_etcd cluster_raft_damage_random PROPERTIES
    LABELS long TIMEOUT 3000 SKIP_RETURN_CODE 77)
  add_executable(synthetic_year synthetic_year.cc)
  target_link_libraries(synthetic_year PRIVATE lynxdb_options lynxdb_metadata)
  lynxdb_compile_as(synthetic_year plain)
  set(year python3 "${CMAKE_CURRENT_SOURCE_DIR}/year.py" $<TARGET_FILE:lynxdb> $<TARGET_FILE:synthetic_year>)
  add_test(NAME cluster_many_segments COMMAND ${year} --segments 2000 --partitions 30 --engines single raft etcd)
  add_test(NAME cluster_year COMMAND ${year})
  set_tests_properties(cluster_many_segments cluster_year PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  set_tests_properties(cluster_many_segments PROPERTIES LABELS compiled)
  set_tests_properties(cluster_year PROPERTIES LABELS long)
  add_executable(hundred_nodes hundred_nodes.cc)
  target_link_libraries(hundred_nodes PRIVATE lynxdb_options lynxdb_cluster)
  lynxdb_compile_as(hundred_nodes plain)
  add_test(NAME cluster_hundred_nodes COMMAND hundred_nodes)
  set_tests_properties(cluster_hundred_nodes PROPERTIES LABELS compiled TIMEOUT 900)
  set(zones python3 "${CMAKE_CURRENT_SOURCE_DIR}/zones.py" $<TARGET_FILE:lynxdb>)
  set(roles python3 "${CMAKE_CURRENT_SOURCE_DIR}/roles.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME cluster_replication COMMAND ${zones} changes_replication_under_writers)
  add_test(NAME cluster_zones COMMAND ${zones})
  add_test(NAME cluster_zones_etcd COMMAND ${zones} --metadata etcd)
  add_test(NAME cluster_roles COMMAND ${roles})
  add_test(NAME cluster_roles_etcd COMMAND ${roles} --metadata etcd)
  set_tests_properties(cluster_replication PROPERTIES TIMEOUT 900)
  set_tests_properties(cluster_zones cluster_zones_etcd cluster_roles cluster_roles_etcd PROPERTIES
    LABELS long TIMEOUT 3000 SKIP_RETURN_CODE 77)
  add_test(NAME cluster_health
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/health.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME cluster_health_etcd
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/health.py" $<TARGET_FILE:lynxdb> --metadata etcd
            a_disk_over_its_mark_costs_no_event the_last_of_three_names_the_others says_what_it_waits_for
            says_that_nobody_leads_the_metadata waits_for_its_bucket)
  set_tests_properties(cluster_health cluster_health_etcd PROPERTIES
    TIMEOUT 900 SKIP_RETURN_CODE 77)
  add_test(NAME cluster_problems
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/problems.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_problems PROPERTIES TIMEOUT 900 PROCESSORS 2 COST 300)
  set(slow_disk python3 "${CMAKE_CURRENT_SOURCE_DIR}/slow_disk.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME cluster_slow_disk
    COMMAND ${slow_disk} stalls_change_nothing one_hung_sync_delays_no_write slow_writes_on_the_metadata_leader one_server_reports_a_hung_sync)
  add_test(NAME cluster_slow_disk_all COMMAND ${slow_disk})
  add_test(NAME cluster_slow_disk_etcd
    COMMAND ${slow_disk} --metadata etcd stalls_change_nothing slow_writes_on_the_metadata_leader hung_syncs)
  set_tests_properties(cluster_slow_disk PROPERTIES TIMEOUT 600)
  set_tests_properties(cluster_slow_disk_all cluster_slow_disk_etcd PROPERTIES
    LABELS long TIMEOUT 1800 SKIP_RETURN_CODE 77)
  set_tests_properties(cluster_slow_disk_all PROPERTIES FIXTURES_REQUIRED release)
  add_test(NAME cluster_seeing
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/seeing.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_seeing PROPERTIES TIMEOUT 900)
  add_test(NAME cluster_disagreement
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/disagreement.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_disagreement PROPERTIES TIMEOUT 900)
  add_test(NAME cluster_keys COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/keys.py" $<TARGET_FILE:lynxdb>)
  add_test(NAME cluster_keys_etcd
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/keys.py" $<TARGET_FILE:lynxdb> --metadata etcd)
  set_tests_properties(cluster_keys cluster_keys_etcd PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
  set_tests_properties(cluster_keys_etcd PROPERTIES LABELS long)
  lynxdb_pytest(cluster_many_agents test_many_agents.py ARGS -k "not from_the_release")
  lynxdb_pytest(cluster_many_agents_from_release test_many_agents.py LABELS long ARGS -k from_the_release)
  set_tests_properties(cluster_many_agents_from_release PROPERTIES FIXTURES_REQUIRED release)
  lynxdb_pytest(cluster_own_keys test_own_keys.py)
  lynxdb_pytest(cluster_founding test_founding.py)
  lynxdb_pytest(cluster_lagging_node test_lagging_node.py ARGS -k raft)
  lynxdb_pytest(cluster_lagging_node_etcd test_lagging_node.py ARGS -k etcd)
  set(quick "(removes and raft) or two_of_three")
  lynxdb_pytest(cluster_absent_nodes test_absent_nodes.py ARGS -k "${quick}")
  lynxdb_pytest(cluster_absent_nodes_more test_absent_nodes.py LABELS long ARGS -k "not (${quick})")
  set(quick "mtu and raft and leader")
  lynxdb_pytest(cluster_broken_links test_broken_links.py ARGS -k "${quick}")
  lynxdb_pytest(cluster_broken_links_more test_broken_links.py LABELS long TIMEOUT 1500 ARGS -k "not (${quick})")
  add_test(NAME cluster_tail
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/tail.py" $<TARGET_FILE:lynxdb>
      begins_with_the_last_matches_and_leaves_no_gap goes_on_across_deaths_restarts_and_reconnects
      resumes_in_the_middle_of_what_was_flushed_since tells_a_slow_client_how_many_it_lost
      sessions_have_limits_of_their_own)
  add_test(NAME cluster_tail_hour
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/tail.py" $<TARGET_FILE:lynxdb>
      keeps_up_with_5000_events_a_second lasts_an_hour_behind_balancers)
  set_tests_properties(cluster_tail PROPERTIES TIMEOUT 900)
  set_tests_properties(cluster_tail_hour PROPERTIES LABELS long TIMEOUT 4500)
  add_test(NAME cluster_log_commands
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/log_commands.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_log_commands PROPERTIES TIMEOUT 600)
  add_test(NAME cluster_demo
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/demo.py" $<TARGET_FILE:lynxdb>)
  set_tests_properties(cluster_demo PROPERTIES TIMEOUT 300 RESOURCE_LOCK demo_ports)
  # The object store is away, a disk is full.
  add_test(NAME cluster_outages
    COMMAND "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run
      python3 "${CMAKE_CURRENT_SOURCE_DIR}/outages.py" $<TARGET_FILE:lynxdb>)
  lynxdb_pytest(cluster_memory test_memory.py ARGS -k "tiny_nodes or do_not_fit")
  lynxdb_pytest(cluster_memory_levels test_memory.py LABELS s3 ARGS -k "levels_off and single")
  lynxdb_pytest(cluster_memory_more test_memory.py LABELS long s3 TIMEOUT 3000
    ARGS -k "full_size or (levels_off and not single)")
  lynxdb_pytest(cluster_capacity test_capacity.py LABELS s3 TIMEOUT 600)
  add_test(NAME cluster_parking
    COMMAND "${CMAKE_SOURCE_DIR}/tests/s3/radosgw.sh" run
      python3 "${CMAKE_CURRENT_SOURCE_DIR}/outages.py" $<TARGET_FILE:lynxdb>
        takes_more_than_memory_holds_while_s3_is_down)
  set_tests_properties(cluster_parking PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  set_tests_properties(cluster_outages PROPERTIES LABELS long TIMEOUT 1800 SKIP_RETURN_CODE 77
    ENVIRONMENT LYNXDB_CLUSTER_ROUNDS=5)

  set_tests_properties(cluster_failover cluster_restart cluster_s3 cluster_lost_disk cluster_partition cluster_etcd
    cluster_tail PROPERTIES COST 100)
  # The writers of these use all the CPU they can get, so only one of them runs at a time. The long tests repeat
  # the faults of the paced ones above under that load.
  set(unpaced cluster_parking cluster_all cluster_etcd_all cluster_haproxy cluster_outages cluster_partitions
    cluster_partitions_etcd)
  set_tests_properties(${unpaced} PROPERTIES RESOURCE_LOCK cpu COST 100)
  set_property(TEST ${unpaced} APPEND PROPERTY ENVIRONMENT LYNXDB_UNPACED_WRITERS=1)
endif()
