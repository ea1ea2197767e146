# Backups, restores, and the verification and repair of stored segments.
lynxdb_module(backup
  SOURCES integrity.cc manifest.cc merge_inputs.cc repository.cc repository_lock.cc restore.cc snapshots.cc transfer.cc
  TESTS   backup_test.cc
  DEPS    base io event metadata storage)
