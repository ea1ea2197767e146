# Compiler and linker settings shared by every target. GCC builds the product. Clang builds the presets that
# need its sanitizers, libFuzzer or coverage, with GCC's standard library.
add_library(lynxdb_options INTERFACE)
target_compile_options(lynxdb_options INTERFACE
  -Wall -Wextra -Wnon-virtual-dtor -fno-omit-frame-pointer
  # Some libraries ask for it, and a precompiled header fits only those who agree.
  -pthread
  $<$<BOOL:${LYNXDB_WERROR}>:-Werror>)

set(LYNXDB_GCC g++)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 16)
  set(LYNXDB_GCC "${CMAKE_CXX_COMPILER}")
  target_compile_options(lynxdb_options INTERFACE
    # Designated initialisers leave fields out on purpose, and no library's interface passes a vector type.
    -Wno-missing-field-initializers -Wno-psabi
    # Debian's Abseil includes <ciso646>, and GoogleTest's macros end in an else.
    -Wno-cpp -Wno-dangling-else
    # These guess, and are wrong about inlined standard containers.
    -Wno-maybe-uninitialized -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread
    -Wno-free-nonheap-object -Wno-dangling-reference -Wno-dangling-pointer
    # GCC mistakes the source files of a unity build for headers.
    -Wno-subobject-linkage
    # GCC collects its garbage only above 1 GB, which saves time for a little more memory.
    --param=ggc-min-heapsize=1048576)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 22)
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${gcc_folder}")
  target_compile_options(lynxdb_options INTERFACE
    -Wshadow -Wconversion -Wno-sign-conversion -Wthread-safety "-Wno-#warnings"
    # ccache accepts only precompiled headers without timestamps.
    "SHELL:-Xclang -fno-pch-timestamp")
else()
  message(FATAL_ERROR "LynxDB is built with GCC 16 or later (found ${CMAKE_CXX_COMPILER_ID} "
                      "${CMAKE_CXX_COMPILER_VERSION}). Put its g++ first on the PATH, and remove the build folder.")
endif()

# NDEBUG is for libraries, whose assertions sit in hot loops; LYNXDB_CHECK is on in every build.
target_compile_definitions(lynxdb_options INTERFACE
  $<$<CONFIG:Debug>:LYNXDB_DEBUG=1> $<$<CONFIG:Release>:NDEBUG>)
target_link_options(lynxdb_options INTERFACE -B/usr/lib/llvm-22/bin -fuse-ld=lld)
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
