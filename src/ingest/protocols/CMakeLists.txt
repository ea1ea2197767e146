# The protocols of shippers, one in each folder: bytes to ingest::Records, and outcomes to answers.
# Nothing here knows sockets or HTTP.
lynxdb_module(protocols NO_TSAN
  SOURCES json_body.cc taken_names.cc
  TESTS   ../core/testing/memory_sink.cc
  DEPS    base event input ingest
  LIBS    simdjson::simdjson)

# lynxdb_door(SOURCES ... TESTS ... [LIBS ...]), in the folder of a door.
function(lynxdb_door)
  cmake_parse_arguments(arg "" "" "SOURCES;TESTS;LIBS" ${ARGN})
  target_sources(lynxdb_protocols PRIVATE ${arg_SOURCES})
  target_sources(protocols_test PRIVATE ${arg_TESTS})
  target_link_libraries(lynxdb_protocols PUBLIC ${arg_LIBS})
endfunction()

add_subdirectory(loki)
add_subdirectory(otlp)
add_subdirectory(syslog)
add_subdirectory(gelf)
add_subdirectory(fluent)
add_subdirectory(datadog)
add_subdirectory(hec)
add_subdirectory(journal)
add_subdirectory(firehose)

lynxdb_compile_apart(gelf/messages.cc loki/stream_writer.cc)
lynxdb_compile_apart(gelf/gelf_test.cc loki/push_test.cc)
lynxdb_compile_apart(syslog/syslog_test.cc)
