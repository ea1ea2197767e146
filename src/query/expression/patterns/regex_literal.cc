#include "query/expression/patterns/regex_literal.h"

#include <algorithm>

#include "platform/base/ascii.h"
#include "platform/base/utf8.h"
#include "query/regex/pattern_size.h"

namespace lynxdb::query {
namespace {

// Whether the part that begins `rest` leaves nothing certain about the pattern as a whole.
bool spoils_literal(std::string_view rest) {
  if (rest.starts_with("(?"))
    return !rest.starts_with("(?:") && !rest.starts_with("(?P<") && !rest.starts_with("(?<");
  // The arguments of \pN, \p{Greek}, \x41, \x{41} and octal codes are no text to search for.
  if (rest.starts_with('\\'))
    return rest.size() < 2 ||
           (base::is_alphanumeric(rest[1]) && !std::string_view("dDsSwWbB").contains(rest[1]));
  return rest.starts_with('|');
}

void drop_last_character(std::string& text) {
  while (!text.empty() && base::is_continuation(text.back())) text.pop_back();
  if (!text.empty()) text.pop_back();
}

}  // namespace

// Groups may be optional or hold alternatives, so they are left out; flags change what follows.
// Whatever is not known for certain ends the run of characters that is being collected.
std::string required_literal(std::string_view pattern) {
  std::string longest;
  std::string run;
  int depth = 0;
  for (std::size_t length = 0; !pattern.empty(); pattern.remove_prefix(length)) {
    length = regex_atom_length(pattern);
    const char c = pattern.front();
    // Classes with other classes inside (`[[:alpha:]]`) are rare: no literal then.
    if (pattern.starts_with("\\Q") || pattern.substr(1, length - 1).contains("[:") ||
        (depth == 0 && spoils_literal(pattern)))
      return "";
    if (c == '(' || c == ')') depth += c == '(' ? 1 : -1;
    // Escaped punctuation is itself; letters are classes and assertions.
    const bool is_text = c == '\\' ? !base::is_alpha(pattern[length - 1])
                                   : !std::string_view(")[*?{}+.^$").contains(c);
    if (depth == 0 && is_text) {
      run += pattern[length - 1];
      continue;
    }
    if (c == '*' || c == '?' || c == '{') drop_last_character(run);
    if (c == '{') length = std::min(pattern.find_first_not_of("0123456789,", 1), pattern.size());
    if (run.size() > longest.size()) longest = run;
    run.clear();
  }
  return run.size() > longest.size() ? run : longest;
}

}  // namespace lynxdb::query
