# lynxdb import URL.
if(NOT LYNXDB_SANITIZE AND NOT LYNXDB_FUZZ)
  lynxdb_pytest(history_loki test_from_loki.py)
  lynxdb_pytest(history_opensearch test_from_opensearch.py TIMEOUT 1200 LABELS long)
endif()
