lynxdb_module(raft NO_TSAN
  COMPILE simulated
  SOURCES configuration.cc election.cc entry_codec.cc log.cc message_codec.cc progress.cc
          raft.cc reads.cc replication.cc restart_guard.cc snapshot.cc
  TESTS   codec_test.cc raft_test.cc restart_guard_test.cc scenarios_test.cc
  DEPS    base)

# Whole groups in one thread, from one seed (simulation/world.h). Not part of the product.
add_library(lynxdb_raft_simulation STATIC EXCLUDE_FROM_ALL
  simulation/checker.cc simulation/faults.cc simulation/network.cc simulation/profile.cc
  simulation/world.cc)
target_link_libraries(lynxdb_raft_simulation PUBLIC lynxdb_raft)
lynxdb_compile_as(lynxdb_raft_simulation simulated)
lynxdb_test(raft_simulation_test NO_TSAN SOURCES simulation/simulation_test.cc LIBS lynxdb_raft_simulation)
