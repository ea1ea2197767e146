// Any bytes as messages, one on each line.
#include <cstdint>
#include <sstream>
#include <string>

#include "data/patterns/merge.h"
#include "data/patterns/template.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  std::istringstream lines(std::string(data, data + size));
  patterns::Templates templates;
  for (std::string line; std::getline(lines, line);) ++templates[patterns::template_of(line)].count;
  LYNXDB_CHECK(patterns::merge(templates, 2, [] { return Result<>(); }).has_value());
  for (const auto& [text, each] : templates) LYNXDB_CHECK(text.empty() == each.pattern.empty());
  return 0;
}
