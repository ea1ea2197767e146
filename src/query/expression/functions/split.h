// split(), and one of its parts without the list.
#pragma once

#include <cstdint>

#include "query/expression/functions/function.h"

namespace lynxdb::query {

Result<ExpressionPtr> build_split(FunctionArguments arguments, const FunctionContext& context);

// mvindex(lists, index), if `lists` is a split at one constant byte; else null.
ExpressionPtr make_split_part(const Expression& lists, std::int64_t index);

}  // namespace lynxdb::query
