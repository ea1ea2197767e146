cmake_minimum_required(VERSION 3.25)
project(lynxdb VERSION 0.10.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")

# On the system that CI checks, everyone compiles with CI's flags and so shares its cached objects.
cmake_host_system_information(RESULT distribution QUERY DISTRIB_VERSION_CODENAME)
string(COMPARE EQUAL "${distribution} ${CMAKE_SYSTEM_PROCESSOR}" "bookworm x86_64" is_like_ci)
option(LYNXDB_WERROR "Treat warnings as errors" ${is_like_ci})
set(LYNXDB_SANITIZE "" CACHE STRING "Sanitizers, as for -fsanitize= (empty: none)")
option(LYNXDB_UI "Build the web page into the program, with Node.js" ON)
option(LYNXDB_FUZZ "Build the fuzz targets with libFuzzer" OFF)

enable_testing()
include(Toolchain)
include(Units)
include(Dependencies)
include(Compile)
include(Module)
include(OpenApi)
include(Page)

# The order is the dependency order: a module may only name modules above it.
add_subdirectory(src)
add_subdirectory(tests)
if(NOT LYNXDB_SANITIZE)
  add_subdirectory(bench)
endif()
# Fuzz targets run on one thread.
if(NOT LYNXDB_SANITIZE MATCHES thread)
  add_subdirectory(fuzz)
endif()
add_subdirectory(web)
lynxdb_finish_modules()
lynxdb_form_units()
