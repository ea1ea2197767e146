# What every part of a running query shares: limits, cancellation, spill files; and the shapes of what
# runs: sources, transforms, operators.
lynxdb_module(execution
  COMPILE hot
  SOURCES allocation_meter.cc budget_error.cc cpu_lane.cc cpu_turns.cc cpu_worker.cc execution.cc expression_memory.cc operator_turns.cc
          parallel_tasks.cc spare_core.cc spill.cc
  TESTS   allocation_meter_test.cc budget_error_test.cc cpu_lane_test.cc cpu_turns_test.cc operator_turns_test.cc spare_core_test.cc
          spill_test.cc
  DEPS    base io event
  LIBS    PkgConfig::LZ4)
