# libcurl, loaded at its first use. Modules that call it depend on this one and do not link libcurl.
lynxdb_module(curl
  SOURCES handles.cc libcurl.cc url.cc
  TESTS   handles_test.cc url_test.cc
  DEPS    base)
target_include_directories(lynxdb_curl SYSTEM PUBLIC ${CURL_INCLUDE_DIRS})
# libcurl calls these functions itself, and must find its own.
set_source_files_properties(libcurl.cc PROPERTIES COMPILE_OPTIONS -fvisibility=hidden SKIP_PRECOMPILE_HEADERS ON)
target_link_libraries(lynxdb_curl PUBLIC ${CMAKE_DL_LIBS})

add_test(NAME curl_loads_late COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/loads_late.sh" $<TARGET_FILE:lynxdb>)
