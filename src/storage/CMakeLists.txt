# What one node keeps: its log, segments and backups.
add_subdirectory(segment)
add_subdirectory(store)
add_subdirectory(backup)
