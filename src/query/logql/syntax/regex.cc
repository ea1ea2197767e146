#include "query/logql/syntax/regex.h"

#include <algorithm>
#include <string>
#include <utility>

#include "platform/base/ascii.h"

namespace lynxdb::logql::syntax {
namespace {

// The length of the escape, quotation or character class that starts `text`; otherwise 1.
std::size_t regex_atom_length(std::string_view text) {
  if (text.starts_with("\\Q")) return std::min(text.find("\\E"), text.size()) + 2;
  if (text.starts_with('\\')) return 2;
  if (!text.starts_with('[')) return 1;
  const std::size_t first = text.starts_with("[^") ? 2 : 1;
  std::size_t at = first;
  while (at < text.size() && (text[at] != ']' || at == first)) {
    const std::size_t name_end =
        text.substr(at).starts_with("[:") ? text.substr(at, 11).find(":]") : std::string_view::npos;
    if (name_end != std::string_view::npos)
      at += name_end + 2;
    else
      at += text[at] == '\\' ? 2 : 1;
  }
  return at + 1;
}

std::string with_python_groups(std::string_view pattern) {
  std::string out;
  while (!pattern.empty()) {
    const bool is_named = pattern.starts_with("(?<") && pattern.size() > 3 &&
                          (base::is_alphanumeric(pattern[3]) || pattern[3] == '_');
    const std::string_view atom = pattern.substr(0, is_named ? 3 : regex_atom_length(pattern));
    out += is_named ? "(?P<" : atom;
    pattern.remove_prefix(atom.size());
  }
  return out;
}

Error regex_error(const re2::RE2& regex) {
  if (regex.error_code() == re2::RE2::ErrorPatternTooLarge)
    return {ErrorCode::kParse, "the regular expression is too large", "use smaller repeat counts"};
  const bool is_perl = regex.error_code() == re2::RE2::ErrorBadPerlOp ||
                       regex.error_code() == re2::RE2::ErrorBadEscape;
  return {ErrorCode::kParse, "invalid regular expression: " + regex.error(),
          is_perl ? "the syntax is RE2's, which has no lookaround or backreferences"
                  : "escape a special character with a backslash to match it literally"};
}

}  // namespace

Result<std::unique_ptr<const re2::RE2>> compile_regex(std::string_view pattern) {
  const std::string translated = with_python_groups(pattern);
  if (translated.size() > kRegexBytesMax)
    return Error{ErrorCode::kParse, "the regular expression is longer than 64 KiB", "shorten it"};
  auto regex = std::make_unique<const re2::RE2>(translated, re2::RE2::Quiet);
  if (!regex->ok()) return regex_error(*regex);
  return regex;
}

}  // namespace lynxdb::logql::syntax
