# lynxdb_compile_as(TARGET KIND): how far a target is optimised, whether it reports
# coverage to libFuzzer, and its precompiled header, which all targets with the same options share.
#
#   plain      As the preset says. Sanitizer presets do not optimise: that takes longer than most tests.
#   hot        Inner loops, too slow for their tests under a sanitizer unless optimised.
#   cold       Has no loop over events or rows. Releases optimise it for size, which compiles faster.
#   simulated  Runs millions of random steps in tests, and so is optimised in every build.
#   test       Never optimised, with GoogleTest, and of no interest to a fuzzer.
function(lynxdb_compile_as target kind)
  if(NOT kind MATCHES "^(plain|hot|cold|simulated|test)$")
    message(FATAL_ERROR "lynxdb_compile_as(${target}): '${kind}' is not plain, hot, cold, simulated or test")
  endif()
  set(header pch)
  set(libraries fmt::fmt)
  set(options "")
  if(kind STREQUAL test)
    set(header test_pch)
    list(APPEND libraries GTest::gmock)
    list(APPEND options -O0)
  elseif(LYNXDB_FUZZ)
    list(APPEND options -fsanitize=fuzzer-no-link)
  elseif(CMAKE_BUILD_TYPE STREQUAL Release)
    set(header release_pch)
  endif()
  if(CMAKE_BUILD_TYPE STREQUAL Debug AND (kind STREQUAL simulated OR (kind STREQUAL hot AND LYNXDB_SANITIZE)))
    list(APPEND options -O1)
  elseif(CMAKE_BUILD_TYPE STREQUAL Release AND kind STREQUAL cold)
    list(APPEND options -Os)
  endif()
  # Skylake and Cascade Lake decode a loop anew in each round if a jump in it crosses 32 bytes.
  if(CMAKE_BUILD_TYPE STREQUAL Release AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 AND NOT kind MATCHES "cold|test")
    target_compile_options(${target} PRIVATE -mbranches-within-32B-boundaries)
  endif()

  string(MAKE_C_IDENTIFIER "lynxdb_${header}${options}" owner)
  if(NOT TARGET ${owner})
    file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/empty.cc" CONTENT "")
    add_library(${owner} OBJECT "${CMAKE_BINARY_DIR}/empty.cc")
    target_link_libraries(${owner} PRIVATE lynxdb_options ${libraries})
    target_compile_options(${owner} PRIVATE ${options})
    # Found through the include path: an absolute path would defeat the compiler cache.
    target_precompile_headers(${owner} PRIVATE "<cmake/${header}.h>")
  endif()
  if(kind STREQUAL test)
    set_target_properties(${target} ${owner} PROPERTIES LYNXDB_IS_TEST ON)
  endif()
  target_link_libraries(${target} PRIVATE ${libraries})
  target_compile_options(${target} PRIVATE ${options})
  target_precompile_headers(${target} REUSE_FROM ${owner})
  set_property(GLOBAL APPEND PROPERTY LYNXDB_COMPILED_TARGETS ${target})
endfunction()
