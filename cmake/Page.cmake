# The library lynxdb_page: the files of the web page (src/server/ui/page_files.h), or none of them.
if(LYNXDB_UI)
  find_program(LYNXDB_NODE NAMES node nodejs NO_CACHE)
  find_program(LYNXDB_NPM npm NO_CACHE)
  if(NOT LYNXDB_NODE OR NOT LYNXDB_NPM)
    message(FATAL_ERROR "The web page needs Node.js 26 or later and npm: put them on the PATH, "
                        "or leave the page out with -DLYNXDB_UI=OFF")
  endif()
  execute_process(COMMAND "${LYNXDB_NODE}" --version
    OUTPUT_VARIABLE node_version OUTPUT_STRIP_TRAILING_WHITESPACE)
  string(REGEX REPLACE "^v" "" node_version "${node_version}")
  if(NOT node_version VERSION_GREATER_EQUAL 26)
    message(FATAL_ERROR "The web page needs Node.js 26 or later, but ${LYNXDB_NODE} is version '${node_version}': "
                        "put a newer node first on the PATH, or leave the page out with -DLYNXDB_UI=OFF")
  endif()
  set(page_source "${CMAKE_BINARY_DIR}/page/page_files.cc")
  add_custom_target(lynxdb_page_source
    COMMAND ${CMAKE_COMMAND} "-DSOURCE_DIR=${CMAKE_SOURCE_DIR}" "-DOUTPUT=${page_source}"
      "-DNODE=${LYNXDB_NODE}" "-DNPM=${LYNXDB_NPM}" -P "${CMAKE_CURRENT_LIST_DIR}/build_page.cmake"
    BYPRODUCTS "${page_source}" COMMENT "Looking at the web page")
  add_library(lynxdb_page STATIC "${page_source}")
  add_dependencies(lynxdb_page lynxdb_page_source)
  set_source_files_properties("${page_source}" PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)
else()
  add_library(lynxdb_page STATIC "${CMAKE_SOURCE_DIR}/src/server/ui/no_page_files.cc")
endif()
target_link_libraries(lynxdb_page PRIVATE lynxdb_options)
