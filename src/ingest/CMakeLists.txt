# From a shipper's bytes to stored events.
add_subdirectory(core)
add_subdirectory(sink)
add_subdirectory(protocols)
add_subdirectory(pipelines)
add_subdirectory(usage)
add_subdirectory(progress)
add_subdirectory(follow)
