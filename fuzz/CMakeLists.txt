# Fuzz targets: code that must survive any bytes.
#
# lynxdb_fuzz(NAME MODULES modules...): NAME_fuzz.cc and the files of corpus/NAME.
# Under the `fuzz` preset it is a libFuzzer program NAME_fuzz (CONTRIBUTING.md says how to run it);
# under every other one the test `fuzz_NAME_corpus` gives each file of the corpus to the same entry.
function(lynxdb_fuzz name)
  cmake_parse_arguments(arg "" "" "MODULES" ${ARGN})
  list(TRANSFORM arg_MODULES PREPEND lynxdb_)
  add_executable(${name}_fuzz ${name}_fuzz.cc)
  target_link_libraries(${name}_fuzz PRIVATE lynxdb_options ${arg_MODULES})
  if(LYNXDB_FUZZ)
    target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
  else()
    target_sources(${name}_fuzz PRIVATE replay_main.cc)
    add_test(NAME fuzz_${name}_corpus
      COMMAND ${name}_fuzz "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
    set_tests_properties(fuzz_${name}_corpus PROPERTIES TIMEOUT 120)
  endif()
endfunction()

lynxdb_fuzz(auth MODULES server)
lynxdb_fuzz(batch MODULES event)
lynxdb_fuzz(chunk MODULES segment)
lynxdb_fuzz(es_bulk MODULES ingest)
lynxdb_fuzz(http_body MODULES server)
lynxdb_fuzz(input MODULES files)
lynxdb_fuzz(json MODULES event)
lynxdb_fuzz(live MODULES client server)
lynxdb_fuzz(patterns MODULES patterns)
lynxdb_fuzz(query_share MODULES gather)
lynxdb_fuzz(raft_message MODULES raft)
lynxdb_fuzz(replica_message MODULES cluster)
lynxdb_fuzz(s3_xml MODULES s3)
lynxdb_fuzz(segment MODULES segment)
lynxdb_fuzz(spl2 MODULES spl2)
lynxdb_fuzz(syslog MODULES event)
lynxdb_fuzz(text MODULES event)
lynxdb_fuzz(timestamp MODULES event)
lynxdb_fuzz(wal MODULES storage)
