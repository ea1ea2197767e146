// For lezer.mjs: reads queries that end in NUL bytes, and writes a line for each, either "ok" and
// its canonical text or "error" and the message.
#include <iostream>
#include <string>

#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/printer.h"

int main() {
  for (std::string text; std::getline(std::cin, text, '\0');) {
    const auto expr = lynxdb::logql::parse(text);
    if (expr)
      std::cout << "ok " << lynxdb::logql::to_text(**expr) << '\n';
    else
      std::cout << "error " << lynxdb::logql::quoted(expr.error().message) << '\n';
  }
  return 0;
}
