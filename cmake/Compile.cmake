# lynxdb_compile_as(TARGET KIND): gives a target its precompiled header, and says how far a debug build
# optimises it and whether it reports coverage to libFuzzer. For a release, see Optimisation.cmake.
#
#   plain      As the preset says. Sanitizer presets do not optimise: that takes longer than most tests.
#   hot        Inner loops, too slow for their tests under a sanitizer unless optimised.
#   simulated  Runs millions of random steps in tests, and so is optimised in every build.
#   test       Never optimised, with GoogleTest, and of no interest to a fuzzer.
function(lynxdb_compile_as target kind)
  if(NOT kind MATCHES "^(plain|hot|simulated|test)$")
    message(FATAL_ERROR "lynxdb_compile_as(${target}): '${kind}' is not plain, hot, simulated or test")
  endif()
  lynxdb_header_of_layer(headers)
  set(level "")
  if(kind STREQUAL test)
    list(APPEND headers test_pch)
    set(level -O0)
    set_target_properties(${target} PROPERTIES LYNXDB_IS_TEST ON)
  elseif(LYNXDB_FUZZ)
    target_compile_options(${target} PRIVATE -fsanitize=fuzzer-no-link)
  endif()
  if(CMAKE_BUILD_TYPE STREQUAL Debug AND (kind STREQUAL simulated OR (kind STREQUAL hot AND LYNXDB_SANITIZE)))
    set(level -O1)
  endif()
  target_compile_options(${target} PRIVATE ${level})
  set_target_properties(${target} PROPERTIES LYNXDB_HEADERS "${headers}")

  lynxdb_precompile("${headers}" "${level}" owner)
  # The header fits only a file that has the same definitions.
  get_target_property(libraries ${owner} LINK_LIBRARIES)
  target_link_libraries(${target} PRIVATE ${libraries})
  target_precompile_headers(${target} REUSE_FROM ${owner})
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # Clang can share one copy among optimisation levels and sanitizer options. Ninja rebuilds a stale one.
    target_compile_options(${target} PRIVATE "SHELL:-Xclang -fno-validate-pch")
  endif()
  set_property(GLOBAL APPEND PROPERTY LYNXDB_COMPILED_TARGETS ${target})
endfunction()

# lynxdb_precompile(HEADERS LEVEL RESULT): the target that precompiles these headers of cmake/. GCC needs a copy
# for each LEVEL, which is an -O option, or empty for the preset's.
function(lynxdb_precompile headers level result)
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    set(level "")
  endif()
  string(MAKE_C_IDENTIFIER "lynxdb_${headers}${level}" owner)
  set(${result} ${owner} PARENT_SCOPE)
  if(TARGET ${owner})
    return()
  endif()
  file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/empty.cc" CONTENT "")
  add_library(${owner} OBJECT EXCLUDE_FROM_ALL "${CMAKE_BINARY_DIR}/empty.cc")
  target_link_libraries(${owner} PRIVATE lynxdb_options simdjson::simdjson fmt::fmt)
  target_compile_options(${owner} PRIVATE ${level})
  if(test_pch IN_LIST headers)
    target_link_libraries(${owner} PRIVATE GTest::gmock)
    set_target_properties(${owner} PROPERTIES LYNXDB_IS_TEST ON)
  endif()
  # Found through the include path: an absolute path would defeat the compiler cache.
  list(TRANSFORM headers REPLACE ".+" "<cmake/\\0.h>")
  target_precompile_headers(${owner} PRIVATE ${headers})
endfunction()

# lynxdb_use_header_for_level(TARGET SOURCE LEVEL): for a file that is optimised less than its target.
function(lynxdb_use_header_for_level target source level)
  get_target_property(headers ${target} LYNXDB_HEADERS)
  lynxdb_precompile("${headers}" ${level} owner)
  get_target_property(folder ${owner} BINARY_DIR)
  set(header "${folder}/CMakeFiles/${owner}.dir/cmake_pch.hxx")
  set_source_files_properties("${source}" TARGET_DIRECTORY ${target}
    PROPERTIES SKIP_PRECOMPILE_HEADERS ON OBJECT_DEPENDS "${header}.gch")
  set_property(SOURCE "${source}" TARGET_DIRECTORY ${target}
    APPEND PROPERTY COMPILE_OPTIONS -Winvalid-pch -include "${header}")
endfunction()

# The precompiled header for the current folder. A build without units precompiles only libraries, so
# that it notices a missing include and rebuilds less after a change.
function(lynxdb_header_of_layer result)
  cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY "${CMAKE_SOURCE_DIR}" OUTPUT_VARIABLE folder)
  if(NOT LYNXDB_UNITY)
    set(${result} pch PARENT_SCOPE)
  elseif(folder MATCHES "^src/(platform|data)")
    set(${result} pch/${CMAKE_MATCH_1} PARENT_SCOPE)
  elseif(folder MATCHES "^(src/(consensus|storage|cluster)|bench|tests/storage)")
    set(${result} pch/storage PARENT_SCOPE)
  elseif(folder MATCHES "^(src/(query|ingest)|fuzz)")
    set(${result} pch/query PARENT_SCOPE)
  else()
    set(${result} pch/services PARENT_SCOPE)
  endif()
endfunction()
