# Carries deletes through to their receipts, and searches stored files for a text.
lynxdb_module(erasure NO_TSAN
  COMPILE cold
  SOURCES delete_driver.cc eraser.cc node_cleanup.cc text_finder.cc
  DEPS    base io event segment metadata backup storage execution query scan)
