// Any line as a regular expression and the rest as a text: our own reader of RE2's syntax, the
// matcher and the automaton stay within their bounds. regex_direct_test.cc compares the answers.
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/check.h"
#include "expression/patterns/match_automata.h"
#include "expression/patterns/regex_direct.h"
#include "expression/patterns/regex_tree.h"

namespace {

using namespace lynxdb::query;  // NOLINT(google-build-using-namespace)

bool is_valid(std::string_view pattern) {
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_max_mem(1 << 18);
  return re2::RE2(std::string(pattern), options).ok();
}

void check_match(const DirectMatcher& matcher, std::string_view text) {
  std::array<std::string_view, 4> groups;
  if (matcher.find(text, groups, 0) != DirectMatcher::Found::kYes) return;
  for (const std::string_view group : groups) {
    if (group.data() == nullptr) continue;
    LYNXDB_CHECK(group.data() >= text.data());
    LYNXDB_CHECK(group.data() + group.size() <= text.data() + text.size());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string_view pattern = input.substr(0, std::min<std::size_t>(input.find('\n'), 200));
  if (!is_valid(pattern)) return 0;
  for (const bool ascii_words : {false, true}) {
    if (const auto tree = parse_regex(pattern, ascii_words)) match_automaton(std::span(&*tree, 1));
    if (const auto matcher = DirectMatcher::compile(pattern, ascii_words))
      check_match(*matcher, input.substr(pattern.size()));
  }
  return 0;
}
