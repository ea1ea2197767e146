# Files, object stores, settings and other building blocks that know nothing of events.
add_subdirectory(base)
add_subdirectory(metrics)
add_subdirectory(retention)
add_subdirectory(config)
add_subdirectory(curl)
add_subdirectory(client)
add_subdirectory(io)
add_subdirectory(s3)
