# Carries deletes through to their receipts, and searches stored files for a text.
lynxdb_module(deletes NO_TSAN
  SOURCES compressed_text.cc delete_driver.cc delete_service.cc erased_values.cc eraser.cc estimate.cc
          filter_literals.cc node_cleanup.cc own_records.cc stalls.cc stored_labels.cc text_finder.cc upload_sweep.cc
  TESTS   compressed_text_test.cc delete_service_test.cc erased_values_test.cc estimate_test.cc large_segment_test.cc
          stalls_test.cc steps_test.cc text_finder_test.cc upload_sweep_test.cc
  DEPS    base retention io event segment metadata backup storage execution regex spl2 query scan messages auth
  LIBS    PkgConfig::ZSTD)
lynxdb_proto(deletes stored_labels.proto)
