// Every transform of the engine, one maker each. Each has a file of its own: <name>.cc.
//
// Makers take the checked syntax tree of their command; errors are kInvalidArgument with a message
// for the user.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "query/execution/operator.h"
#include "query/expression/nodes/expression.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// `now_ns` gives relative times (`_time>-1h`) their meaning.
Result<TransformPtr> make_search(const spl2::SearchExpr& expr, std::int64_t now_ns);
TransformPtr make_where(ExpressionPtr condition);
struct EvalAssignment {
  std::string field;
  ExpressionPtr expr;
};
TransformPtr make_eval(std::vector<EvalAssignment> assignments);
TransformPtr make_fields(const spl2::FieldsCommand& command);  // fields, table
TransformPtr make_rename(const spl2::RenameCommand& command);
TransformPtr make_glob_rename(const spl2::GlobRenameCommand& command);
TransformPtr make_set_field(ExpressionPtr target, ExpressionPtr value);
Result<TransformPtr> make_rex(const spl2::RexCommand& command);
Result<TransformPtr> make_regex(const spl2::RegexCommand& command);
Result<TransformPtr> make_bin(const spl2::BinCommand& command);
TransformPtr make_fillnull(const spl2::FillnullCommand& command);  // With named fields.
TransformPtr make_unroll(const spl2::UnrollCommand& command);
// Keeps from_ns <= _time < to_ns; events without `_time` are dropped.
TransformPtr make_time_range(std::int64_t from_ns, std::int64_t to_ns);

}  // namespace lynxdb::query
