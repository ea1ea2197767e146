# Compiler and linker settings shared by every target.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang" OR CMAKE_CXX_COMPILER_VERSION VERSION_LESS 19)
  message(FATAL_ERROR "LynxDB is built with clang-19 (found ${CMAKE_CXX_COMPILER_ID} "
                      "${CMAKE_CXX_COMPILER_VERSION}). Configure through a preset: cmake --preset dev")
endif()

add_library(lynxdb_options INTERFACE)
target_compile_options(lynxdb_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion -Wnon-virtual-dtor
  -Wno-gnu-statement-expression-from-macro-expansion -Wno-gnu-statement-expression
  -Wthread-safety -fno-omit-frame-pointer
  # Some libraries ask for it, and a precompiled header fits only those who agree.
  -pthread
  # ccache accepts only precompiled headers without timestamps.
  "SHELL:-Xclang -fno-pch-timestamp"
  $<$<BOOL:${LYNXDB_WERROR}>:-Werror>)
# NDEBUG is for libraries, whose assertions sit in hot loops; LYNXDB_CHECK is on in every build.
target_compile_definitions(lynxdb_options INTERFACE
  $<$<CONFIG:Debug>:LYNXDB_DEBUG=1> $<$<CONFIG:Release>:NDEBUG>)
target_link_options(lynxdb_options INTERFACE -fuse-ld=lld)
target_include_directories(lynxdb_options INTERFACE "${CMAKE_SOURCE_DIR}/src" "${CMAKE_SOURCE_DIR}")

if(LYNXDB_SANITIZE)
  target_compile_options(lynxdb_options INTERFACE
    -fsanitize=${LYNXDB_SANITIZE} -fno-sanitize-recover=all
    # These checks of every member access make GoogleTest's macros very slow to compile.
    $<$<BOOL:$<TARGET_PROPERTY:LYNXDB_IS_TEST>>:-fno-sanitize=alignment,null,vptr>)
  target_link_options(lynxdb_options INTERFACE -fsanitize=${LYNXDB_SANITIZE})
endif()

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM)
  set(CMAKE_CXX_COMPILER_LAUNCHER "${CMAKE_CURRENT_LIST_DIR}/cached-compile" "${CMAKE_SOURCE_DIR}")
endif()
