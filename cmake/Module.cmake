# lynxdb_module(NAME SOURCES ... [TESTS ...] [DEPS modules...] [LIBS targets...] [COMPILE kind] [NO_TSAN])
#
# Declares the module in this folder: library lynxdb_NAME (alias lynxdb::NAME) and, with TESTS, the
# test program NAME_test. DEPS are other modules and must be declared earlier: the order of
# add_subdirectory in src/ is the dependency order, so a cycle cannot be written down. The test
# `layers` compares every include with DEPS. COMPILE is a kind of Compile.cmake, by default plain.
# NO_TSAN is passed on to lynxdb_test.
set_property(GLOBAL PROPERTY LYNXDB_LAYERS "")

function(lynxdb_module name)
  cmake_parse_arguments(arg "NO_TSAN" "COMPILE" "SOURCES;TESTS;DEPS;LIBS" ${ARGN})
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "lynxdb_module(${name}): what is '${arg_UNPARSED_ARGUMENTS}'?")
  endif()
  add_library(lynxdb_${name} STATIC ${arg_SOURCES})
  add_library(lynxdb::${name} ALIAS lynxdb_${name})
  target_link_libraries(lynxdb_${name} PUBLIC lynxdb_options fmt::fmt Threads::Threads ${arg_LIBS})
  cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY "${CMAKE_SOURCE_DIR}/src" OUTPUT_VARIABLE folder)
  set_target_properties(lynxdb_${name} PROPERTIES LYNXDB_FOLDER "${folder}")
  set(used "")
  foreach(dep IN LISTS arg_DEPS)
    if(NOT TARGET lynxdb_${dep})
      message(FATAL_ERROR "module '${name}' depends on '${dep}', which is not declared before it")
    endif()
    target_link_libraries(lynxdb_${name} PUBLIC lynxdb_${dep})
    get_target_property(folder_of_dep lynxdb_${dep} LYNXDB_FOLDER)
    list(APPEND used "${folder_of_dep}")
  endforeach()
  if(NOT arg_COMPILE)
    set(arg_COMPILE plain)
  endif()
  lynxdb_compile_as(lynxdb_${name} ${arg_COMPILE})

  list(JOIN used "," used)
  set_property(GLOBAL APPEND PROPERTY LYNXDB_LAYERS "${folder}:${used}")

  if(arg_TESTS AND arg_NO_TSAN)
    lynxdb_test(${name}_test NO_TSAN SOURCES ${arg_TESTS} LIBS lynxdb_${name})
  elseif(arg_TESTS)
    lynxdb_test(${name}_test SOURCES ${arg_TESTS} LIBS lynxdb_${name})
  endif()
endfunction()

# lynxdb_proto(MODULE PATH/NAME.proto)
#
# Compiles the messages of one file. The module's .cc files can then include "NAME.pb.h".
function(lynxdb_proto module file)
  cmake_path(ABSOLUTE_PATH file)
  cmake_path(GET file PARENT_PATH folder)
  cmake_path(GET file STEM name)
  set(generated "${CMAKE_CURRENT_BINARY_DIR}/protocol")
  file(MAKE_DIRECTORY "${generated}")
  add_custom_command(
    OUTPUT "${generated}/${name}.pb.cc" "${generated}/${name}.pb.h"
    COMMAND protobuf::protoc "--proto_path=${folder}" "--cpp_out=${generated}" "${file}"
    DEPENDS "${file}")
  add_library(lynxdb_${name}_proto STATIC "${generated}/${name}.pb.cc")
  target_include_directories(lynxdb_${name}_proto SYSTEM PUBLIC "${generated}")
  target_link_libraries(lynxdb_${name}_proto PUBLIC protobuf::libprotobuf)
  target_compile_options(lynxdb_${name}_proto PRIVATE -w)
  target_link_libraries(lynxdb_${module} PRIVATE lynxdb_${name}_proto)
endfunction()

add_library(test_working_directory OBJECT "${CMAKE_SOURCE_DIR}/tests/support/working_directory.cc")
target_compile_definitions(test_working_directory PRIVATE LYNXDB_BUILD_DIR="${CMAKE_BINARY_DIR}")
# The checkout, as test programs see it from their working directory.
cmake_path(RELATIVE_PATH CMAKE_SOURCE_DIR BASE_DIRECTORY "${CMAKE_BINARY_DIR}" OUTPUT_VARIABLE LYNXDB_CHECKOUT)

# lynxdb_test(NAME [NO_TSAN] [END_TO_END] [PROGRAM_ONLY] SOURCES ... [LIBS ...] [TIMEOUT seconds])
#
# One GoogleTest program, one ctest. Its label is `unit`, or `compiled` if it is END_TO_END:
# scripts/test runs the tests without either label while it still builds these. NO_TSAN is for
# tests that are not about threads: ThreadSanitizer's build leaves them out. PROGRAM_ONLY
# registers no test, for a program that only runs beside a service.
function(lynxdb_test name)
  cmake_parse_arguments(arg "NO_TSAN;END_TO_END;PROGRAM_ONLY" "TIMEOUT" "SOURCES;LIBS" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE lynxdb_options test_working_directory ${arg_LIBS}
    GTest::gtest GTest::gmock GTest::gtest_main)
  lynxdb_compile_as(${name} test)
  # For tests that read what is beside the code: documents, sample files.
  target_compile_definitions(${name} PRIVATE LYNXDB_SOURCE_DIR="${LYNXDB_CHECKOUT}")
  if(arg_PROGRAM_ONLY)
    return()
  endif()
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 300)
  endif()
  if(LYNXDB_SANITIZE)
    math(EXPR arg_TIMEOUT "4 * ${arg_TIMEOUT}")  # Sanitizers cost that much, and more on busy machines.
  endif()
  add_test(NAME ${name} COMMAND ${name})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${arg_TIMEOUT})
  if(arg_END_TO_END)
    set_tests_properties(${name} PROPERTIES LABELS compiled)
  else()
    set_tests_properties(${name} PROPERTIES LABELS unit)
  endif()
  if(arg_NO_TSAN AND LYNXDB_SANITIZE MATCHES thread)
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
    set_tests_properties(${name} PROPERTIES DISABLED TRUE)
  endif()
endfunction()

# Writes the declared layers for the `layers` test. Called once, after all modules.
function(lynxdb_finish_modules)
  get_property(layers GLOBAL PROPERTY LYNXDB_LAYERS)
  list(JOIN layers "\n" text)
  file(WRITE "${CMAKE_BINARY_DIR}/layers.txt" "${text}\n")
  add_test(NAME layers COMMAND "${CMAKE_SOURCE_DIR}/scripts/check-layers"
    "${CMAKE_BINARY_DIR}/layers.txt" "${CMAKE_SOURCE_DIR}/src")
endfunction()
