# Events: their columns, and how text becomes them.
add_subdirectory(event)
add_subdirectory(input)
add_subdirectory(patterns)
add_subdirectory(formats)
