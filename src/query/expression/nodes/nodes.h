// The nodes of a compiled expression. Children are compiled already; none is null.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "query/expression/nodes/expression.h"
#include "query/expression/nodes/values.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Rows where all operands hold; the rows that are left after each one may be all that the
// next one looks at.
class Conjunction final : public Expression {
 public:
  using Expression::Expression;
  event::ColumnPtr evaluate(const event::EventBatch& batch) const override;
};

using Operands = std::span<const ExpressionPtr>;
// A node that evaluates those of its operands that it needs. Several threads call `evaluate`.
ExpressionPtr make_node(
    std::vector<ExpressionPtr> operands,
    std::function<event::ColumnPtr(Operands, const event::EventBatch&)> evaluate);
// A node that is a function of one operand's column.
template <typename Apply>
ExpressionPtr make_unary(ExpressionPtr operand, Apply apply) {
  return make_node({std::move(operand)},
                   [apply = std::move(apply)](Operands only, const event::EventBatch& batch) {
                     return apply(only[0]->evaluate(batch));
                   });
}

ExpressionPtr make_literal(event::Value value);
ExpressionPtr make_field(std::string name);

ExpressionPtr make_and(std::vector<ExpressionPtr> conditions);
ExpressionPtr make_or(std::vector<ExpressionPtr> conditions);
ExpressionPtr make_not(ExpressionPtr condition);
ExpressionPtr make_is_null(ExpressionPtr value, bool negated);

ExpressionPtr make_compare(spl2::Op op, ExpressionPtr a, ExpressionPtr b, std::int64_t now_ns,
                           WideIntegers wide = WideIntegers::kExact);
ExpressionPtr make_arithmetic(spl2::Op op, ExpressionPtr a, ExpressionPtr b,
                              spl2::StoredRules rules);
ExpressionPtr make_negate(ExpressionPtr value);
// The first that is not null.
ExpressionPtr make_coalesce(std::vector<ExpressionPtr> values);

// args[0] IN (args[1..]).
ExpressionPtr make_in(std::vector<ExpressionPtr> args, bool negated, std::int64_t now_ns);
ExpressionPtr make_between(std::vector<ExpressionPtr> args, bool negated, std::int64_t now_ns,
                           WideIntegers wide);

ExpressionPtr make_like(ExpressionPtr value, ExpressionPtr pattern, bool ignore_case, bool negated,
                        spl2::StoredRules rules);
// Error: kInvalidArgument for a literal pattern that is no regex.
Result<ExpressionPtr> make_regex_match(ExpressionPtr value, ExpressionPtr pattern, bool negated,
                                       spl2::StoredRules rules);

}  // namespace lynxdb::query
