# Whole clusters in one thread, from one seed (docs/simulation.md). Sanitizer builds make
# these only on request: they are too slow there, and ThreadSanitizer would have nothing to see.
if(LYNXDB_SANITIZE)
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL TRUE)
endif()

# The simulated operating system, devices and model, which do not need a node.
add_library(simulation_parts STATIC bucket.cc disk.cc journal.cc model.cc network.cc plan.cc scheduler.cc view_model.cc)
target_include_directories(simulation_parts PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(simulation_parts PUBLIC lynxdb_options lynxdb_cluster lynxdb_s3)
lynxdb_compile_as(simulation_parts plain)

add_executable(cluster_simulation
  clients.cc drills.cc faults.cc final_checks.cc lost_objects.cc machine.cc main.cc operations.cc reader.cc runner.cc
  tables.cc view_access.cc view_edits.cc views.cc world.cc)
target_link_libraries(cluster_simulation PRIVATE simulation_parts lynxdb_node)
lynxdb_compile_as(cluster_simulation plain)
lynxdb_link_optimised_first(cluster_simulation)

if(LYNXDB_SANITIZE)
  return()
endif()

lynxdb_test(simulation_parts_test SOURCES model_test.cc network_test.cc scheduler_test.cc view_model_test.cc
  LIBS simulation_parts lynxdb_execution)

if(CMAKE_BUILD_TYPE STREQUAL Release)
  add_test(NAME simulation_first_seeds COMMAND cluster_simulation --seeds=20)
  add_test(NAME simulation_seeds COMMAND cluster_simulation --first-seed=21 --seeds=180)
  add_test(NAME simulation_replay
    COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/replay_test.sh" $<TARGET_FILE:cluster_simulation>)
  # All clocks jump by a month just after a new cluster's first acknowledgement.
  add_test(NAME simulation_early_clock_jump COMMAND cluster_simulation --seed=1556878969 --skip=1,2,3,4,5,6,7,8,9,10)
  set_tests_properties(simulation_first_seeds simulation_seeds simulation_replay simulation_early_clock_jump
    PROPERTIES LABELS compiled TIMEOUT 900)
  set_tests_properties(simulation_first_seeds PROPERTIES COST 20)
  set_tests_properties(simulation_seeds PROPERTIES COST 180)
  add_test(NAME simulation_fresh_seeds COMMAND cluster_simulation --fresh-seeds=300)
  set_tests_properties(simulation_fresh_seeds PROPERTIES LABELS long TIMEOUT 1800)
endif()
