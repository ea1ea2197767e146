// LogQL text to a syntax tree. Pure, and linear in the text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

// A query beyond one of these limits is refused.
inline constexpr std::size_t kQueryBytesMax = std::size_t{1} << 20U;
inline constexpr std::size_t kNestingMax = 64;      // Parentheses, calls and `^`.
inline constexpr std::size_t kTreeDepthMax = 128;   // Also bounds a chain of operators.
inline constexpr std::size_t kOperationsMax = 256;  // Operators and functions over series.
inline constexpr std::size_t kRangeAggregationsMax = 32;
inline constexpr std::size_t kStagesMax = 256;  // Of one pipeline.
inline constexpr std::size_t kTermsMax = 4096;  // Matchers, filters and listed labels.
inline constexpr std::size_t kRegexInstructionsMax = 500'000;  // Of all regular expressions.
// Of a range or an offset: 100 years.
inline constexpr std::int64_t kRangeNsMax = std::int64_t{100} * 365 * 86'400 * 1'000'000'000;

// In the tree, regular expressions are in RE2's syntax, ranges are positive, offsets may be
// negative, and a NumberLiteral is the root or an operand of arithmetic or a comparison.
//
// Checks the grammar, the arguments of functions and all regular expressions. Templates, patterns,
// paths and addresses are checked by Pipeline::compile(). Errors: kParse, with the place.
Result<ExprPtr> parse(std::string_view text);

// Only `{...}`. With `may_match_all`, its matchers may all accept the empty string, or be absent.
Result<std::vector<Matcher>> parse_selector(std::string_view text, bool may_match_all = false);

// Only stages, as in `|= "a" | json`; there may be none.
Result<std::vector<Stage>> parse_stages(std::string_view text);

}  // namespace lynxdb::logql
