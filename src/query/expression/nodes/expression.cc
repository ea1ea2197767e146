#include "query/expression/nodes/expression.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "query/expression/nodes/field.h"
#include "query/expression/nodes/nodes.h"

namespace lynxdb::query {

namespace {

// The same value in every row.
struct Literal final : Expression {
  explicit Literal(Value constant) : value(std::move(constant)) {}
  ColumnPtr evaluate(const EventBatch& batch) const override {
    return Column::constant(value, batch.rows());
  }
  const Value value;
};

class FunctionNode final : public Expression {
 public:
  using Evaluate = std::function<ColumnPtr(Operands, const EventBatch&)>;
  FunctionNode(std::vector<ExpressionPtr> inputs, Evaluate function)
      : Expression(std::move(inputs)), evaluate_(std::move(function)) {}
  ColumnPtr evaluate(const EventBatch& batch) const override {
    return evaluate_(operands(), batch);
  }

 private:
  const Evaluate evaluate_;
};

class FieldRead final : public Expression {
 public:
  explicit FieldRead(std::string name) : name_(std::move(name)) {}
  ColumnPtr evaluate(const EventBatch& batch) const override { return resolve_field(batch, name_); }
  void collect_fields(std::set<std::string>& fields) const override { fields.insert(name_); }

 private:
  std::string name_;
};

}  // namespace

ExpressionPtr make_literal(Value value) { return std::make_shared<Literal>(std::move(value)); }

std::optional<Value> constant_value(const Expression& expression) {
  const auto* literal = dynamic_cast<const Literal*>(&expression);
  return literal == nullptr ? std::nullopt : std::optional(literal->value);
}

ExpressionPtr make_node(std::vector<ExpressionPtr> operands, FunctionNode::Evaluate evaluate) {
  return std::make_shared<FunctionNode>(std::move(operands), std::move(evaluate));
}

ExpressionPtr make_field(std::string name) { return std::make_shared<FieldRead>(std::move(name)); }

std::optional<bool> truth(ValueView value) {
  switch (value.type()) {
    case Type::kNull:
      return std::nullopt;
    case Type::kBool:
      return value.as_bool();
    case Type::kInt:
      return value.as_int() != 0;
    case Type::kFloat:
      return value.as_float() != 0;
    case Type::kString:
      return !value.as_string().empty();
    case Type::kTimestamp:
      return true;
    case Type::kList:
      return value.list_size() == 1 ? truth(value.list_at(0)) : true;
  }
  return std::nullopt;
}

namespace {

std::vector<std::uint32_t> true_rows(const Column& column) {
  std::vector<std::uint32_t> rows(column.size());
  std::size_t found = 0;
  if (column.kind() == Kind::kBool) {
    const std::span<const std::uint8_t> values = column.bool_values();
    column.null_bitmap().for_each_present(values.size(), [&](std::size_t row) {
      const bool is_true = values[row] != 0;
      rows[found] = static_cast<std::uint32_t>(row);
      found += is_true ? 1 : 0;
    });
  } else if (column.kind() != Kind::kNull) {
    for (std::size_t row = 0; row < rows.size(); ++row) {
      rows[found] = static_cast<std::uint32_t>(row);
      found += truth(column.view(row)) == true ? 1 : 0;
    }
  }
  rows.resize(found);
  return rows;
}

// The rows named, with the columns that `condition` may read and no others.
EventBatch narrowed(const EventBatch& batch, std::span<const std::uint32_t> rows,
                    const Expression& condition) {
  std::set<std::string> names;
  condition.collect_fields(names);
  EventBatch result(rows.size());
  for (const std::string& name : names)
    for (const std::string& stored : stored_fields_of(name))
      if (const ColumnPtr* column = batch.find(stored); column != nullptr && !result.find(stored))
        result.set(stored, event::take(*column, rows));
  return result;
}

}  // namespace

std::vector<std::uint32_t> matching_rows(const Expression& condition, const EventBatch& batch) {
  const auto* conjunction = dynamic_cast<const Conjunction*>(&condition);
  if (conjunction == nullptr) return true_rows(*condition.evaluate(batch));

  // Each condition looks only at what the ones before it left, once that is few rows.
  constexpr std::size_t kFewFraction = 4;
  const std::vector<ExpressionPtr>& conditions = conjunction->operands();
  std::vector<std::uint32_t> rows = true_rows(*conditions.front()->evaluate(batch));
  for (std::size_t i = 1; i < conditions.size() && !rows.empty(); ++i) {
    if (rows.size() < batch.rows() / kFewFraction) {
      const EventBatch left = narrowed(batch, rows, *conditions[i]);
      std::vector<std::uint32_t> kept = matching_rows(*conditions[i], left);
      for (std::uint32_t& row : kept) row = rows[row];
      rows = std::move(kept);
    } else {
      const std::vector<std::uint32_t> next = matching_rows(*conditions[i], batch);
      std::vector<std::uint32_t> both;
      std::set_intersection(rows.begin(), rows.end(), next.begin(), next.end(),
                            std::back_inserter(both));
      rows = std::move(both);
    }
  }
  return rows;
}

}  // namespace lynxdb::query
