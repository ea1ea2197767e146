// LogQL as users write it under the dialect `logql`, before it is translated.
#pragma once

#include <string_view>
#include <variant>
#include <vector>

#include "platform/base/result.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/parser.h"

namespace lynxdb::query {

// Replaces `$name` and `${name}` with options.variables. In a string, the value is escaped and so
// stays inside it, and other names are left alone. Elsewhere, the value must be one word, such as
// a number, a duration or a label name. Errors: outside a string, an unknown name or another value;
// a result longer than options.query_bytes_max.
std::variant<spl2::Expansion, spl2::ParseError> expand_logql_variables(
    std::string_view text, const spl2::ParseOptions& options);

// parse_logql() after that. Errors have their place in `text`.
std::variant<spl2::Query, std::vector<spl2::ParseError>> parse_logql_with_variables(
    std::string_view text, const spl2::ParseOptions& options);

// `parsed` is `text`, read in another dialect. If that is valid LogQL with a selector, the first
// error or a hint says so.
void suggest_logql(std::string_view text,
                   std::variant<spl2::Query, std::vector<spl2::ParseError>>& parsed);

// For `what`, which needs events. Errors: kInvalidArgument if `text` is a LogQL metric query.
Result<> refuse_logql_metric_query(std::string_view text, spl2::Dialect dialect,
                                   std::string_view what);

}  // namespace lynxdb::query
