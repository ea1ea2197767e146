# Stored definitions: their kinds, validation and atomic changes.
lynxdb_module(catalog NO_TSAN
  COMPILE cold
  SOURCES definition.cc document.cc edit.cc
          kinds/dashboard.cc
          kinds.cc kinds/index.cc
  TESTS   definition_test.cc
  DEPS    auth base config dashboards event metadata query retention spl2
  LIBS    yaml-cpp)
