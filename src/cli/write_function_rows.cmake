# Writes OUTPUT, the definition of function_rows() and command_sections() (shell/function_help.h), from the manual.
set(rows "")
foreach(page functions aggregates)
  file(READ "${GUIDE}/${page}.md" text)
  string(REGEX REPLACE "\n[^|\n][^\n]*" "" text "\n${text}")
  string(APPEND rows "${text}")
endforeach()
file(READ "${GUIDE}/commands.md" sections)
string(REGEX REPLACE "```(events|result)[^`]*```\n" "" sections "${sections}")
file(WRITE "${OUTPUT}" "#include \"cli/shell/function_help.h\"\n
std::string_view lynxdb::cli::function_rows() {\n  return R\"manual(${rows})manual\";\n}\n
std::string_view lynxdb::cli::command_sections() {\n  return R\"manual(${sections})manual\";\n}\n")
