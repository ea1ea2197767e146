// Counting and replacing the matches of a regular expression, as Go's package regexp does.
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/ascii.h"
#include "query/logql/syntax/regex.h"
#include "query/logql/templates/functions.h"

namespace lynxdb::logql::templates {
namespace {

using Groups = std::vector<std::string_view>;

// A pattern may come from a label, so patterns are compiled when they are used, and each thread
// keeps its latest ones. The result is valid until the next call.
Result<const query::BoundedRegex*> cached_regex(std::string_view pattern) {
  struct Compiled {
    std::string pattern;
    Result<query::BoundedRegexPtr> regex;
  };
  constexpr std::size_t kCachedMax = 32;
  constexpr std::size_t kCachedInstructionsMax = 500'000;
  thread_local std::vector<Compiled> cache;
  auto found = std::find_if(cache.begin(), cache.end(),
                            [&](const Compiled& one) { return one.pattern == pattern; });
  if (found == cache.end()) {
    if (pattern.size() > query::BoundedRegex::kPatternBytesMax)
      return render_error("the regular expression is longer than 128 KiB");
    std::size_t instructions = 0;
    for (const Compiled& one : cache) instructions += one.regex ? (*one.regex)->compile_cost() : 0;
    if (instructions > kCachedInstructionsMax) cache.clear();
    if (cache.size() == kCachedMax) cache.erase(cache.begin());
    cache.push_back({std::string(pattern), syntax::compile_regex(pattern)});
    found = cache.end() - 1;
  }
  if (!found->regex) return render_error(found->regex.error().message);
  return found->regex->get();
}

// Calls `visit(start, end)` for each match in the second argument, after filling `groups`. An empty
// match right after another one does not count.
template <typename Visit>
Result<> for_each_match(const Call& call, const query::BoundedRegex& regex, Groups& groups,
                        Visit visit) {
  // Charged also when it was cached, so that the outcome does not depend on earlier lines.
  TRY(call.scratch.spend(kStepWork * 16 + 8 * regex.compile_cost()));
  const std::string_view text = call.text(1).empty() ? std::string_view("") : call.text(1);
  std::size_t previous_end = std::string_view::npos;
  for (std::size_t at = 0; at <= text.size();) {
    // A search may read all the rest, though it rarely does.
    TRY(call.scratch.spend(kStepWork / 4 + groups.size() + (text.size() - at) / 256));
    const Result<bool> found = regex.try_find(text, groups, at);
    if (!found) return render_error(found.error().message);
    if (!*found) break;
    const auto start = static_cast<std::size_t>(groups[0].data() - text.data());
    const std::size_t end = start + groups[0].size();
    if (end != previous_end) TRY(visit(start, end));
    previous_end = end;
    at = end > start ? end : end + (end < text.size() ? first_rune(text.substr(end)).bytes : 1);
  }
  return {};
}

// Letters and digits of any script belong to a name.
std::size_t group_name_length(std::string_view text) {
  std::size_t length = 0;
  while (length < text.size()) {
    const Rune rune = first_rune(text.substr(length));
    const utf8proc_category_t category = utf8proc_category(rune.code);
    const bool is_letter = category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LO;
    if (!is_letter && category != UTF8PROC_CATEGORY_ND && rune.code != '_') break;
    length += rune.bytes;
  }
  return length;
}

std::string_view group_named(std::string_view name, const query::BoundedRegex& regex,
                             std::span<const std::string_view> groups) {
  std::size_t index = groups.size();
  if (std::ranges::all_of(name, base::is_digit) && (name[0] != '0' || name.size() == 1)) {
    std::from_chars(name.data(), name.data() + name.size(), index);
  } else if (const auto found = regex.group_numbers().find(std::string(name));
             found != regex.group_numbers().end()) {
    index = static_cast<std::size_t>(found->second);
  }
  return index < groups.size() ? groups[index] : "";
}

template <bool Expands>
Returned replace_matches(const Call& call) {
  const query::BoundedRegex& regex = *TRY(cached_regex(call.text(0)));
  const std::string_view replacement = call.text(2);
  const bool expands = Expands && replacement.find('$') != std::string_view::npos;
  Groups groups(expands ? regex.group_count() + 1 : 1);
  std::string out;
  std::size_t copied = 0;
  const auto replace = [&](std::size_t start, std::size_t end) -> Result<> {
    TRY(call.scratch.spend(replacement.size()));
    out += call.text(1).substr(copied, start - copied);
    copied = end;
    if (expands) return append_expanded(replacement, regex, groups, out);
    out += replacement;
    return Scratch::check_size(out.size());
  };
  TRY(for_each_match(call, regex, groups, replace));
  out += call.text(1).substr(copied);
  return call.keep(std::move(out));
}

Returned count_matches(const Call& call) {
  const query::BoundedRegex& regex = *TRY(cached_regex(call.text(0)));
  Groups groups(1);
  std::int64_t count = 0;
  const auto add = [&](std::size_t /*start*/, std::size_t /*end*/) -> Result<> {
    ++count;
    return {};
  };
  TRY(for_each_match(call, regex, groups, add));
  return Integer{count};
}

constexpr auto kRegexFunctions = std::to_array<Function>({
    {"regexReplaceAll", "sss", replace_matches<true>},
    {"regexReplaceAllLiteral", "sss", replace_matches<false>},
    {"count", "ss", count_matches},
});

}  // namespace

Result<> append_expanded(std::string_view replacement, const query::BoundedRegex& regex,
                         std::span<const std::string_view> groups, std::string& out) {
  for (std::size_t at = 0; (at = replacement.find('$')) != std::string_view::npos;) {
    out += replacement.substr(0, at);
    replacement.remove_prefix(at + 1);
    const std::size_t braces = replacement.starts_with('{') ? 1 : 0;
    const std::size_t end = braces + group_name_length(replacement.substr(braces));
    if (end == braces || (braces == 1 && !replacement.substr(end).starts_with('}'))) {
      out += '$';
      if (replacement.starts_with('$')) replacement.remove_prefix(1);
      continue;
    }
    out += group_named(replacement.substr(braces, end - braces), regex, groups);
    replacement.remove_prefix(end + braces);
    TRY(Scratch::check_size(out.size()));
  }
  out += replacement;
  return {};
}

std::span<const Function> regex_functions() { return kRegexFunctions; }

}  // namespace lynxdb::logql::templates
