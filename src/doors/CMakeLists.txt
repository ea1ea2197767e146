# The protocols of shippers, one in each folder: bytes to ingest::Records, and outcomes to answers.
# Nothing here knows sockets or HTTP.
lynxdb_module(doors
  SOURCES json_body.cc
  TESTS   ../ingest/testing/memory_sink.cc
  DEPS    base event shape ingest
  LIBS    simdjson::simdjson)
set_target_properties(lynxdb_doors doors_test PROPERTIES UNITY_BUILD_MODE GROUP)

# lynxdb_door(NAME SOURCES ... TESTS ... [LIBS ...]), in the folder of a door.
function(lynxdb_door name)
  cmake_parse_arguments(arg "" "" "SOURCES;TESTS;LIBS" ${ARGN})
  target_sources(lynxdb_doors PRIVATE ${arg_SOURCES})
  target_sources(doors_test PRIVATE ${arg_TESTS})
  target_link_libraries(lynxdb_doors PUBLIC ${arg_LIBS})
  set_source_files_properties(${arg_SOURCES} ${arg_TESTS} TARGET_DIRECTORY lynxdb_doors
    PROPERTIES UNITY_GROUP ${name})
endfunction()

add_subdirectory(loki)
add_subdirectory(otlp)
add_subdirectory(syslog)
add_subdirectory(gelf)
add_subdirectory(fluent)
add_subdirectory(datadog)
add_subdirectory(hec)
add_subdirectory(journal)
