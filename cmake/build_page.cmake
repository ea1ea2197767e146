# Builds web/ and writes its files into a C++ source (src/server/ui/page_files.h). Runs in every
# build, does nothing while the page's sources are the same, and leaves OUTPUT alone unless it changes.
#   cmake -DSOURCE_DIR=... -DOUTPUT=... -DNODE=... -DNPM=... -P build_page.cmake
set(web "${SOURCE_DIR}/web")
# The page is the same in every build directory, so they share it, and web/node_modules.
set(shared "${SOURCE_DIR}/build/page")
set(folder "${shared}/files")
set(source "${shared}/page_files.cc")

function(stamp_is path wanted result)
  set(found "")
  if(EXISTS "${path}")
    file(READ "${path}" found)
  endif()
  string(COMPARE EQUAL "${found}" "${wanted}" same)
  set(${result} ${same} PARENT_SCOPE)
endfunction()

function(run_in_web)
  execute_process(COMMAND ${ARGN} WORKING_DIRECTORY "${web}" RESULT_VARIABLE code
    OUTPUT_VARIABLE said ERROR_VARIABLE said)
  if(NOT code EQUAL 0)
    message(NOTICE "${said}")
    message(FATAL_ERROR "the web page was not built; scripts/build --no-page (-DLYNXDB_UI=OFF) leaves it out")
  endif()
endfunction()

function(build_page)
  file(SHA256 "${web}/package-lock.json" locked)
  stamp_is("${web}/node_modules/.lock-sha256" "${locked}" is_installed)
  if(NOT is_installed)
    run_in_web("${NPM}" ci --include=dev --ignore-scripts --no-audit --no-fund)
    file(WRITE "${web}/node_modules/.lock-sha256" "${locked}")
  endif()
  run_in_web("${NODE}" build.mjs "${folder}")

  file(GLOB names RELATIVE "${folder}" "${folder}/*")
  set(entries "")
  foreach(name IN LISTS names)
    file(SIZE "${folder}/${name}" size)
    file(READ "${folder}/${name}" bytes HEX)
    string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
    string(APPEND entries "      {\"${name}\", {\"${bytes}\", ${size}}},\n")
  endforeach()
  file(WRITE "${source}" "// Made by cmake/build_page.cmake.
#include \"server/ui/page_files.h\"

std::span<const lynxdb::server::PageFile> lynxdb::server::page_files() {
  static constexpr PageFile kFiles[] = {
${entries}  };
  return kFiles;
}
")
endfunction()

file(LOCK "${shared}/lock" GUARD PROCESS)
file(GLOB_RECURSE inputs "${web}/src/*" "${SOURCE_DIR}/docs/guide/*")
list(FILTER inputs EXCLUDE REGEX "/\\.[^/]*$")  # Lock files of editors.
set(sums "")
foreach(input IN LISTS inputs ITEMS "${web}/build.mjs" "${web}/manual.mjs" "${web}/tsconfig.json"
        "${web}/package-lock.json" "${CMAKE_CURRENT_LIST_FILE}")
  file(SHA256 "${input}" sum)
  string(APPEND sums "${sum} ${input}\n")
endforeach()
stamp_is("${shared}/sums" "${sums}" is_built)
if(NOT is_built OR NOT EXISTS "${source}" OR NOT EXISTS "${web}/node_modules/.lock-sha256")
  file(REMOVE "${shared}/sums")
  build_page()
  file(WRITE "${shared}/sums" "${sums}")
endif()
get_filename_component(output_folder "${OUTPUT}" DIRECTORY)
file(MAKE_DIRECTORY "${output_folder}")
file(COPY_FILE "${source}" "${OUTPUT}" ONLY_IF_DIFFERENT)
