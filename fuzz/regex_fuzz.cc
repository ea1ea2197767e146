// The first line as a regular expression and the rest as a text: our own matcher finds the same
// matches and groups as RE2.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include "platform/base/check.h"
#include "query/expression/patterns/regex_testing.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string_view pattern = input.substr(0, std::min<std::size_t>(input.find('\n'), 200));
  lynxdb::query::RegexComparison comparison(pattern);
  if (!comparison.is_valid()) return 0;
  const std::string difference =
      comparison.difference(input.substr(std::min(size, pattern.size() + 1)));
  if (!difference.empty()) std::fprintf(stderr, "differs from RE2: %s\n", difference.c_str());
  LYNXDB_CHECK(difference.empty());
  return 0;
}
