# Writes OUTPUT, the definition of function_rows() (shell/function_help.h), from the tables of the manual.
set(rows "")
foreach(page functions aggregates)
  file(READ "${GUIDE}/${page}.md" text)
  string(REGEX REPLACE "\n[^|\n][^\n]*" "" text "\n${text}")
  string(APPEND rows "${text}")
endforeach()
file(WRITE "${OUTPUT}" "#include \"cli/shell/function_help.h\"\n
std::string_view lynxdb::cli::function_rows() {\n  return R\"manual(${rows})manual\";\n}\n")
