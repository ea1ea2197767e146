# Elasticsearch's search API: Grafana's requests, and answers compared with Python's.
add_test(NAME elastic_search
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/run.py" $<TARGET_FILE:lynxdb> alone keeps_to_keys)
set_tests_properties(elastic_search PROPERTIES TIMEOUT 600)
if(LYNXDB_SANITIZE)
  set_tests_properties(elastic_search PROPERTIES LABELS long)
endif()
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  add_test(NAME elastic_search_cluster
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/run.py" $<TARGET_FILE:lynxdb> cluster)
  set_tests_properties(elastic_search_cluster PROPERTIES LABELS long TIMEOUT 900 RUN_SERIAL TRUE)
endif()
