# Toolchain of the presets release-amd64 and release-arm64. They link Debian 12's libraries, which
# scripts/fetch-deps unpacked: so the program runs on systems that are older than the one that builds it,
# and on another processor.
#
# The compiler is g++, or ARCH-linux-gnu-g++ for another processor; the environment variable LYNXDB_TARGET_CXX
# names another. Its standard library is linked too, so that must be built for glibc 2.36 or earlier.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR x86_64)
if(LYNXDB_ARCHITECTURE STREQUAL "arm64")
  set(CMAKE_SYSTEM_PROCESSOR aarch64)
endif()
# CMake reads this file again for the programs that it tries to compile.
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES LYNXDB_ARCHITECTURE LYNXDB_TARGET_CXX)

get_filename_component(CMAKE_SYSROOT "${CMAKE_CURRENT_LIST_DIR}/../build/debian/${LYNXDB_ARCHITECTURE}" ABSOLUTE)
set(CMAKE_LIBRARY_ARCHITECTURE ${CMAKE_SYSTEM_PROCESSOR}-linux-gnu)
set(CMAKE_EXE_LINKER_FLAGS_INIT "-B/usr/lib/llvm-22/bin -fuse-ld=lld")

if(DEFINED ENV{LYNXDB_TARGET_CXX})
  set(compiler_name "$ENV{LYNXDB_TARGET_CXX}")
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL CMAKE_HOST_SYSTEM_PROCESSOR)
  set(compiler_name g++)
else()
  set(compiler_name ${CMAKE_LIBRARY_ARCHITECTURE}-g++)
endif()
find_program(LYNXDB_TARGET_CXX "${compiler_name}" NO_CMAKE_FIND_ROOT_PATH)
if(NOT LYNXDB_TARGET_CXX)
  message(FATAL_ERROR "There is no ${compiler_name}. Put a GCC 16 for ${LYNXDB_ARCHITECTURE} on PATH, name it in "
                      "LYNXDB_TARGET_CXX, or build on a machine of that architecture.")
endif()
# Forced, because the presets set g++ at every run.
set(CMAKE_CXX_COMPILER "${LYNXDB_TARGET_CXX}" CACHE FILEPATH "C++ compiler" FORCE)

# protoc and the like are the building machine's.
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} "${CMAKE_SYSROOT}")
set(ENV{PKG_CONFIG_LIBDIR}
  "${CMAKE_SYSROOT}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}/pkgconfig:${CMAKE_SYSROOT}/usr/share/pkgconfig")
