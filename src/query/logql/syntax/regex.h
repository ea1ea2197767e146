// Regular expressions in Go's syntax, on RE2.
#pragma once

#include <string_view>

#include "platform/base/result.h"
#include "query/regex/bounded_regex.h"

namespace lynxdb::logql::syntax {

inline constexpr query::RegexOptions kMatcherRegex{.matches_whole_text = true,
                                                   .dot_matches_newline = true};

// The result's pattern() has `(?P<name>` for `(?<name>`, which older versions of RE2 do not know.
// Errors: kParse, without a place.
Result<query::BoundedRegexPtr> compile_regex(std::string_view pattern,
                                             query::RegexOptions options = {});

}  // namespace lynxdb::logql::syntax
