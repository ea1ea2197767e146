#include "query/logql/syntax/regex.h"

#include <string>

#include "platform/base/ascii.h"
#include "query/regex/pattern_size.h"

namespace lynxdb::logql::syntax {
namespace {

std::string with_python_groups(std::string_view pattern) {
  std::string out;
  while (!pattern.empty()) {
    const bool is_named = pattern.starts_with("(?<") && pattern.size() > 3 &&
                          (base::is_alphanumeric(pattern[3]) || pattern[3] == '_');
    const std::string_view atom =
        pattern.substr(0, is_named ? 3 : query::regex_atom_length(pattern));
    out += is_named ? "(?P<" : atom;
    pattern.remove_prefix(atom.size());
  }
  return out;
}

}  // namespace

Result<query::BoundedRegexPtr> compile_regex(std::string_view pattern,
                                             query::RegexOptions options) {
  auto regex = query::BoundedRegex::compile(with_python_groups(pattern), options);
  if (!regex)
    return Error{ErrorCode::kParse, "invalid regular expression: " + regex.error().message,
                 regex.error().suggestion};
  return regex;
}

}  // namespace lynxdb::logql::syntax
