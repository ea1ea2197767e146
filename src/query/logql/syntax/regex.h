// Regular expressions in Go's syntax, on RE2.
#pragma once

#include <re2/re2.h>

#include <cstddef>
#include <memory>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::logql::syntax {

inline constexpr std::size_t kRegexBytesMax = std::size_t{64} << 10U;

// The result's pattern() has `(?P<name>` for `(?<name>`, which older versions of RE2 do not know.
// Errors: kParse, without a place.
Result<std::unique_ptr<const re2::RE2>> compile_regex(std::string_view pattern);

}  // namespace lynxdb::logql::syntax
