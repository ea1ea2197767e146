// The grammar of range aggregations, and the parts of it that other expressions share.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/syntax/ast.h"
#include "query/logql/syntax/token_reader.h"

namespace lynxdb::logql::syntax {

Result<double> read_unsigned(TokenReader& in, std::string_view suggestion);

// `(a, b)`
Result<std::vector<std::string>> read_label_names(TokenReader& in);

// Nullopt unless one of the two keywords comes next.
Result<std::optional<Grouping>> read_grouping(TokenReader& in, std::string_view with = "by",
                                              std::string_view without = "without");

// Starts at the function's name.
Result<RangeAggregation> read_range_aggregation(TokenReader& in, RangeFunction function);

}  // namespace lynxdb::logql::syntax
