// if, case, coalesce, nullif, null, isnull, isnotnull, assert.
#include <array>
#include <utility>

#include "query/execution/interrupted.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"

namespace lynxdb::query {

namespace {

// The value beside the first condition that is true. A last operand without one is the default.
ColumnPtr evaluate_case(Operands pairs, const EventBatch& batch) {
  std::vector<std::uint8_t> choice(batch.rows(), kNoSource);
  std::size_t open = batch.rows();
  std::vector<ColumnPtr> sources;
  for (std::size_t i = 0; i < pairs.size() && open > 0; i += 2) {
    const bool is_default = i + 1 == pairs.size();
    const std::vector<std::uint8_t> fits =
        is_default ? std::vector(choice.size(), kTrue) : to_ternary(*pairs[i]->evaluate(batch));
    const std::size_t taken =
        choose_where(fits, kTrue, static_cast<std::uint8_t>(sources.size()), choice);
    if (taken == 0) continue;
    sources.push_back(pairs[is_default ? i : i + 1]->evaluate(batch));
    if (taken == batch.rows()) return sources.front();
    open -= taken;
  }
  return choose(sources, choice);
}

// Choices are bytes, so long cases become cases of a lesser size, one the default of the other.
ExpressionPtr make_case(FunctionArguments arguments) {
  constexpr std::size_t kPairedMax = 240;
  if (arguments.size() > kPairedMax + 1) {
    arguments[kPairedMax] = make_case({arguments.begin() + kPairedMax, arguments.end()});
    arguments.resize(kPairedMax + 1);
  }
  return make_node(std::move(arguments), evaluate_case);
}

Result<ExpressionPtr> build_case(FunctionArguments arguments, const FunctionContext&) {
  return make_case(std::move(arguments));
}

Result<ExpressionPtr> build_coalesce(FunctionArguments arguments, const FunctionContext&) {
  return make_coalesce(std::move(arguments));
}

// a, or null where a = b.
Result<ExpressionPtr> build_nullif(FunctionArguments arguments, const FunctionContext& context) {
  const ExpressionPtr value = std::move(arguments[0]);
  return make_node({make_compare(spl2::Op::kNe, value, std::move(arguments[1]), context.now_ns)},
                   [value](Operands differs, const EventBatch& batch) {
                     std::vector<std::uint8_t> choice = to_ternary(*differs[0]->evaluate(batch));
                     for (std::uint8_t& row : choice) row = row == kTrue ? 0 : kNoSource;
                     return choose(std::array{value->evaluate(batch)}, choice);
                   });
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): as the table of functions has it.
Result<ExpressionPtr> build_null(FunctionArguments, const FunctionContext&) {
  return make_literal({});
}

template <bool Negated>
Result<ExpressionPtr> build_isnull(FunctionArguments arguments, const FunctionContext&) {
  return make_is_null(std::move(arguments[0]), Negated);
}

Result<ExpressionPtr> build_assert(FunctionArguments arguments, const FunctionContext& context) {
  const Error at_condition = context.at_argument(0, Error{ErrorCode::kInvalidArgument, ""});
  const auto row = [at_condition](std::span<const event::ValueView> values,
                                  event::ColumnBuilder& out) {
    if (values[0].is_null()) return out.append(event::ValueView::boolean(true));
    Error error = at_condition;
    error.message = event::text(values[1]);
    fail_query(std::move(error));
    out.append_null();
  };
  // Null for the rows that pass.
  arguments[0] = make_case(
      FunctionArguments{make_not(arguments[0]), make_literal(event::Value::boolean(true))});
  return make_call(std::move(arguments), {.row = row, .sees_nulls = true});
}

constexpr std::array kConditionalFunctions = {
    Function{"assert", 2, 2, build_assert},
    Function{"if", 3, 3, build_case},
    Function{"case", 2, kManyArguments, build_case},
    Function{"coalesce", 1, kManyArguments, build_coalesce},
    Function{"nullif", 2, 2, build_nullif},
    Function{"null", 0, 0, build_null},
    Function{"isnull", 1, 1, build_isnull<false>},
    Function{"isnotnull", 1, 1, build_isnull<true>},
};

}  // namespace

std::span<const Function> conditional_functions() { return kConditionalFunctions; }

}  // namespace lynxdb::query
