# Metadata, Raft and log replication, as state machines without threads or sockets.
add_subdirectory(metadata)
add_subdirectory(raft)
add_subdirectory(replication)
