// From the syntax of an expression to what computes it.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "platform/base/result.h"
#include "query/expression/nodes/expression.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

event::Value literal_value(const spl2::Literal& literal);

// Compiles a checked syntax tree. Constant subtrees are folded; literal regexes, LIKE patterns and
// formats are compiled once. `now_ns` is what now() gives. Calls whose call_text is in
// `upstream_columns` read that column. Errors: kInvalidArgument with a message fit for the user
// (bad pattern, aggregate outside stats).
Result<ExpressionPtr> compile(const spl2::Expr& expr, std::int64_t now_ns,
                              const std::set<std::string>& upstream_columns = {});

}  // namespace lynxdb::query
