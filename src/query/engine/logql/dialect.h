// LogQL as a dialect of the ordinary query routes. A log query gives events, with its final line as
// `_raw` and its labels as fields. A metric query gives a timechart.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/series/scan_plan.h"
#include "query/spl2/parser.h"

namespace lynxdb::query {

// Errors have their place in `text`. The query's Expansion holds the translation.
std::variant<spl2::Query, std::vector<spl2::ParseError>> parse_logql(std::string_view text,
                                                                     spl2::ParseOptions options);

// The SPL2 for that. Errors: kParse, and kInvalidArgument for a negative offset.
Result<std::string> logql_dialect_text(const logql::Expr& expr, const spl2::ParseOptions& options);

// How far the windows of a step reach back.
std::int64_t logql_lookback(std::span<const logql::RangeScan> scans);
// The step of a chart, unless its time range needs a longer one.
std::int64_t smallest_logql_range(std::span<const logql::RangeScan> scans);

}  // namespace lynxdb::query
