# Libraries from Debian 12 or 13; scripts/install-deps names the packages.
find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(GTest REQUIRED)
find_package(simdjson REQUIRED)
find_package(ZLIB REQUIRED)
find_package(BZip2 REQUIRED)
find_package(LibLZMA REQUIRED)
find_package(CURL REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED)
find_package(pugixml REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(benchmark REQUIRED)
# Protobuf first, and by CMake's own module: what gRPC's package looks for is not there.
find_package(Protobuf REQUIRED)
find_package(gRPC CONFIG REQUIRED)
find_package(absl CONFIG REQUIRED)
if(CMAKE_CROSSCOMPILING)
  find_program(LYNXDB_GRPC_PLUGIN grpc_cpp_plugin REQUIRED)
  set_target_properties(gRPC::grpc_cpp_plugin PROPERTIES
    IMPORTED_CONFIGURATIONS "" IMPORTED_LOCATION "${LYNXDB_GRPC_PLUGIN}")
endif()
find_package(PkgConfig REQUIRED)
pkg_check_modules(EDIT REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
# Always the archive: Debian's shared library does not export the hooks that bounded_regex.cc sets.
find_library(LYNXDB_RE2_ARCHIVE libre2.a HINTS ${RE2_LIBDIR} REQUIRED)
list(TRANSFORM RE2_LINK_LIBRARIES REPLACE ".*/libre2\\.so$" "${LYNXDB_RE2_ARCHIVE}")
set_target_properties(PkgConfig::RE2 PROPERTIES INTERFACE_LINK_LIBRARIES "${RE2_LINK_LIBRARIES}")
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(DEFLATE REQUIRED IMPORTED_TARGET libdeflate)
pkg_check_modules(SNAPPY REQUIRED IMPORTED_TARGET snappy)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(MAXMINDDB REQUIRED IMPORTED_TARGET libmaxminddb)
# Always static: only its tar and zip readers are linked, while the shared one loads libxml2 and ICU.
find_library(LYNXDB_LIBARCHIVE libarchive.a REQUIRED)
add_library(libarchive STATIC IMPORTED)
set_target_properties(libarchive PROPERTIES IMPORTED_LOCATION "${LYNXDB_LIBARCHIVE}"
  INTERFACE_LINK_LIBRARIES "ZLIB::ZLIB;BZip2::BZip2;LibLZMA::LibLZMA;PkgConfig::ZSTD")
# Headers only, and without a package file.
find_path(PROTOZERO_INCLUDE_DIR protozero/pbf_reader.hpp REQUIRED)
add_library(protozero INTERFACE IMPORTED)
target_include_directories(protozero INTERFACE "${PROTOZERO_INCLUDE_DIR}")

# gRPC's package names it -lre2, which finds the shared one.
set_target_properties(re2::re2 PROPERTIES INTERFACE_LINK_LIBRARIES PkgConfig::RE2)
include(StaticLibraries)
lynxdb_prefer_static_packages()
lynxdb_link_behind(PkgConfig::EDIT tinfo bsd md)
lynxdb_build_archive(fmt::fmt fmtlib format.cc os.cc)
lynxdb_build_archive(simdjson::simdjson simdjson simdjson.cpp)

# Tests need the compiler's libgcc_s, and a program that loads libstdc++ needs the compiler's too. The
# system's may be older.
execute_process(COMMAND "${LYNXDB_GCC}" -print-file-name=libstdc++.so OUTPUT_VARIABLE standard_library
  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
file(REAL_PATH "${standard_library}" standard_library)
cmake_path(GET standard_library PARENT_PATH CMAKE_BUILD_RPATH)
