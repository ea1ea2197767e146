// AND, OR, NOT (three-valued), IS NULL and `??`.
#include <algorithm>
#include <utility>

#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"

namespace lynxdb::query {

namespace {

// In three-valued bytes AND is the smaller, OR the larger of its operands; `decided` is the value
// that no further operand can change.
template <typename Combine>
ColumnPtr combine_all(Operands operands, const EventBatch& batch, std::uint8_t decided,
                      Combine combine) {
  std::vector<std::uint8_t> result = to_ternary(*operands.front()->evaluate(batch));
  for (std::size_t i = 1; i < operands.size(); ++i) {
    if (std::all_of(result.begin(), result.end(), [&](auto value) { return value == decided; }))
      break;
    const std::vector<std::uint8_t> next = to_ternary(*operands[i]->evaluate(batch));
    for (std::size_t row = 0; row < result.size(); ++row)
      result[row] = combine(result[row], next[row]);
  }
  return from_ternary(std::move(result));
}

ColumnPtr coalesced(Operands values, const EventBatch& batch) {
  // Columns without any value take no part; one without nulls ends the search.
  std::vector<ColumnPtr> sources;
  for (const ExpressionPtr& value : values) {
    ColumnPtr column = value->evaluate(batch);
    if (column->size() == 0) return column;
    const std::size_t nulls = column->null_count();
    if (nulls < column->size()) sources.push_back(std::move(column));
    if (nulls == 0) break;
  }
  if (sources.empty()) return Column::nulls(batch.rows());
  if (sources.size() == 1) return sources.front();
  return first_present(sources);
}

}  // namespace

ColumnPtr Conjunction::evaluate(const EventBatch& batch) const {
  return combine_all(operands(), batch, kFalse, [](auto a, auto b) { return std::min(a, b); });
}

ExpressionPtr make_and(std::vector<ExpressionPtr> conditions) {
  return std::make_shared<Conjunction>(std::move(conditions));
}

ExpressionPtr make_or(std::vector<ExpressionPtr> conditions) {
  return make_node(std::move(conditions), [](Operands all, const EventBatch& batch) {
    return combine_all(all, batch, kTrue, [](auto a, auto b) { return std::max(a, b); });
  });
}

ExpressionPtr make_not(ExpressionPtr condition) {
  return make_unary(std::move(condition), [](const ColumnPtr& column) {
    std::vector<std::uint8_t> result = to_ternary(*column);
    for (std::uint8_t& value : result) value = static_cast<std::uint8_t>(kTrue - value);
    return from_ternary(std::move(result));
  });
}

ExpressionPtr make_is_null(ExpressionPtr value, bool negated) {
  return make_unary(std::move(value), [negated](const ColumnPtr& column) {
    std::vector<std::uint8_t> result = column->null_flags();
    if (negated)
      for (std::uint8_t& is_null : result) is_null ^= 1U;
    return Column::bools(std::move(result));
  });
}

ExpressionPtr make_coalesce(std::vector<ExpressionPtr> values) {
  // Choices are bytes: long lists become groups of a lesser size.
  constexpr std::size_t kGroup = 200;
  while (values.size() > kGroup) {
    std::vector<ExpressionPtr> tail(values.begin() + kGroup - 1, values.end());
    values.resize(kGroup - 1);
    values.push_back(make_coalesce(std::move(tail)));
  }
  return make_node(std::move(values), coalesced);
}

}  // namespace lynxdb::query
