# LogQL, Loki's query language, in the namespace logql. engine/logql/ runs it as SPL2 commands.
add_subdirectory(syntax)
add_subdirectory(labels)
add_subdirectory(templates)
add_subdirectory(stages)
add_subdirectory(series)
add_subdirectory(stored)
