# lynxdb_compile_as(TARGET KIND): how far a target is optimised, whether it reports
# coverage to libFuzzer, and its precompiled header, which all targets with the same options share.
#
#   plain      As the preset says. Sanitizer presets do not optimise: that takes longer than most tests.
#   hot        Inner loops, too slow for their tests under a sanitizer unless optimised.
#   simulated  Runs millions of random steps in tests, and so is optimised in every build.
#   test       Never optimised, with GoogleTest, and of no interest to a fuzzer.
function(lynxdb_compile_as target kind)
  if(NOT kind MATCHES "^(plain|hot|simulated|test)$")
    message(FATAL_ERROR "lynxdb_compile_as(${target}): '${kind}' is not plain, hot, simulated or test")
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
  endif()
  if(CMAKE_BUILD_TYPE STREQUAL Debug AND (kind STREQUAL simulated OR (kind STREQUAL hot AND LYNXDB_SANITIZE)))
    list(APPEND options -O1)
  endif()

  string(MAKE_C_IDENTIFIER "lynxdb_${header}${options}" owner)
  if(NOT TARGET ${owner})
    file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/empty.cc" CONTENT "")
    add_library(${owner} OBJECT "${CMAKE_BINARY_DIR}/empty.cc")
    target_link_libraries(${owner} PRIVATE lynxdb_options ${libraries})
    target_compile_options(${owner} PRIVATE ${options})
    target_precompile_headers(${owner} PRIVATE "${CMAKE_SOURCE_DIR}/cmake/${header}.h")
  endif()
  target_link_libraries(${target} PRIVATE ${libraries})
  target_compile_options(${target} PRIVATE ${options})
  target_precompile_headers(${target} REUSE_FROM ${owner})
  set_property(GLOBAL APPEND PROPERTY LYNXDB_COMPILED_TARGETS ${target})
endfunction()

# A unity build compiles all files of a target as one, which takes a fraction of the time: most of it
# goes to templates that every file instantiates. The everyday dev build compiles each file alone, and
# so notices a missing include.
#
# lynxdb_compile_apart(FILES...): these files are one more unit, because their private names clash
# with those of the rest. For a new clash, another name is the better remedy.
function(lynxdb_compile_apart first)
  get_filename_component(unit "${first}" NAME_WE)
  foreach(source ${first} ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    set_property(GLOBAL PROPERTY "LYNXDB_UNIT_OF_${source}" ${unit})
  endforeach()
endfunction()

# Called once, when every target has all its sources.
function(lynxdb_form_units)
  get_property(targets GLOBAL PROPERTY LYNXDB_COMPILED_TARGETS)
  foreach(target IN LISTS targets)
    set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
    get_target_property(folder ${target} SOURCE_DIR)
    get_target_property(sources ${target} SOURCES)
    list(LENGTH sources count)
    if(count EQUAL 1)
      continue()
    endif()
    foreach(source IN LISTS sources)
      cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY "${folder}" NORMALIZE)
      get_property(unit GLOBAL PROPERTY "LYNXDB_UNIT_OF_${source}")
      if(NOT unit)
        set(unit main)
      endif()
      set_source_files_properties("${source}" TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${unit})
    endforeach()
  endforeach()
endfunction()
