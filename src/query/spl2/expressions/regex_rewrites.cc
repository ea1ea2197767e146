#include "query/spl2/expressions/regex_rewrites.h"

#include <fmt/format.h>

#include <algorithm>

namespace lynxdb::spl2 {
namespace {

struct RegexGroupPlace {
  std::size_t open = 0;
  std::size_t close = 0;  // 0 if it is never closed.
};

// In the order of their opening parentheses.
std::vector<RegexGroupPlace> regex_group_places(std::string_view regex) {
  std::vector<RegexGroupPlace> groups;
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < regex.size(); ++i) {
    if (regex[i] == '\\') {
      ++i;
    } else if (regex[i] == '[') {
      i += regex.substr(i).starts_with("[^") ? 2U : 1U;
      if (i < regex.size() && regex[i] == ']') ++i;
      while (i < regex.size() && regex[i] != ']') i += regex[i] == '\\' ? 2U : 1U;
    } else if (regex[i] == '(') {
      open.push_back(groups.size());
      groups.push_back({i, 0});
    } else if (regex[i] == ')' && !open.empty()) {
      groups[open.back()].close = i;
      open.pop_back();
    }
  }
  return groups;
}

// The length of `(`, `(?<name>` or `(?P<name>`; 0 for a group that does not capture.
std::size_t capture_opening_length(std::string_view group) {
  if (!group.starts_with("(?")) return 1;
  if (group.starts_with("(?<=") || group.starts_with("(?<!")) return 0;
  const bool is_named = group.starts_with("(?<") || group.starts_with("(?P<");
  return is_named ? group.find('>') + 1 : 0;
}

// The length of the escape, quoted text, POSIX class or character at the start of `rest`.
std::size_t regex_token_length(std::string_view rest, bool in_class) {
  const auto through = [&](std::string_view end) {
    return std::min(rest.find(end, 2), rest.size()) + end.size();
  };
  if (rest.starts_with("\\Q")) return through("\\E");
  for (const std::string_view braced : {"\\p{", "\\P{", "\\x{"})
    if (rest.starts_with(braced)) return through("}");
  if (rest.starts_with('\\')) return 2;
  if (in_class) return rest.starts_with("[:") && through(":]") <= rest.size() ? through(":]") : 1;
  for (const std::string_view opening : {"[^]", "[]", "(?>", "(?"})
    if (rest.starts_with(opening)) return opening.size();
  if (rest.starts_with('{') && rest.find_first_not_of("0123456789,", 1) == through("}") - 1)
    return through("}");
  return 1;
}

// Calls `visit(token, in_class)` for each token.
template <typename Visit>
void visit_regex_tokens(std::string_view regex, const Visit& visit) {
  for (bool in_class = false; !regex.empty();) {
    const std::string_view token = regex.substr(0, regex_token_length(regex, in_class));
    visit(token, in_class);
    in_class = in_class ? token != "]" : token.starts_with('[');
    regex.remove_prefix(token.size());
  }
}

bool has_outer_alternatives(std::string_view regex) {
  int depth = 0;
  bool found = false;
  visit_regex_tokens(regex, [&](std::string_view token, bool in_class) {
    if (in_class) return;
    if (token.starts_with('(')) ++depth;
    if (token == ")") --depth;
    found = found || (token == "|" && depth == 0);
  });
  return found;
}

}  // namespace

std::string pcre_as_re2(std::string_view regex) {
  std::string result;
  visit_regex_tokens(regex, [&](std::string_view token, bool in_class) {
    if (token == "\\h")
      result += in_class ? R"(\t\p{Zs})" : R"([\t\p{Zs}])";
    else if (token == "\\H" && !in_class)
      result += R"([^\t\p{Zs}])";
    else
      result += token;
  });
  return result;
}

bool has_possessive_part(std::string_view regex) {
  bool found = false;
  bool follows_quantifier = false;
  visit_regex_tokens(regex, [&](std::string_view token, bool in_class) {
    found = found || token == "(?>" || (token == "+" && follows_quantifier);
    follows_quantifier = !in_class && (token == "+" || token == "*" || token == "?" ||
                                       (token[0] == '{' && token.size() > 2));
  });
  return found;
}

std::optional<NegativeLookahead> split_negative_lookahead(std::string_view regex) {
  const std::string start = regex.starts_with("(?i)") ? "(?i)^" : "^";
  if (!regex.starts_with(start + "(?!") || has_outer_alternatives(regex)) return std::nullopt;
  NegativeLookahead parts;
  std::size_t next = start.size();
  for (const RegexGroupPlace& group : regex_group_places(regex)) {
    if (group.open != next || group.close == 0 || !regex.substr(next).starts_with("(?!")) continue;
    parts.excluded.push_back(
        fmt::format("{}(?:{})", start, regex.substr(next + 3, group.close - next - 3)));
    next = group.close + 1;
  }
  if (parts.excluded.empty() || regex.find_first_of("*+?{", next) == next) return std::nullopt;
  parts.required = start + std::string(regex.substr(next));
  return parts;
}

std::string with_first_group_named(std::string_view regex, std::string_view name) {
  std::string result;
  std::size_t copied = 0;
  for (const RegexGroupPlace& group : regex_group_places(regex)) {
    const std::size_t length = capture_opening_length(regex.substr(group.open));
    if (length == 0 || group.open < copied) continue;
    result += regex.substr(copied, group.open - copied);
    result += copied == 0 ? fmt::format("(?P<{}>", name) : "(?:";
    copied = group.open + length;
  }
  if (copied == 0) return fmt::format("(?P<{}>{})", name, regex);
  return result + std::string(regex.substr(copied));
}

std::string without_outer_lookaround(std::string_view regex) {
  std::string result(regex);
  const std::vector<RegexGroupPlace> groups = regex_group_places(regex);
  const auto last = std::ranges::find(groups, regex.size() - 1, &RegexGroupPlace::close);
  if (last != groups.end() && regex.substr(last->open).starts_with("(?="))
    result[last->open + 2] = ':';
  const std::size_t start = regex.starts_with("(?i)") ? 4 : 0;
  if (regex.substr(start).starts_with("(?<=")) result.replace(start, 4, "(?:");
  return result;
}

}  // namespace lynxdb::spl2
