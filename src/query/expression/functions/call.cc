#include "query/expression/functions/call.h"

#include <algorithm>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

bool is_long_constant(const std::optional<Value>& constant) {
  constexpr std::size_t kLongConstantBytes = 4096;
  return constant && made_bytes(*constant) > kLongConstantBytes;
}

class Call final : public Expression {
 public:
  Call(FunctionArguments arguments, RowFunction function)
      : Expression(std::move(arguments)), function_(std::move(function)) {
    for (std::size_t i = 0; i < operands().size(); ++i)
      if (!constants_.emplace_back(constant_value(*operands()[i]))) varying_.push_back(i);
    // A whole column cannot be interrupted, and each row may cost as much as the constant is long.
    if (std::ranges::any_of(constants_, is_long_constant)) function_.whole = nullptr;
  }

  ColumnPtr evaluate(const EventBatch& batch) const override {
    std::vector<ColumnPtr> columns(constants_.size());
    for (std::size_t i = 0; i < constants_.size(); ++i) {
      if (!constants_[i])
        columns[i] = operands()[i]->evaluate(batch);
      else if (constants_[i]->is_null() && !function_.sees_nulls)
        return Column::nulls(batch.rows());
    }
    return apply(columns, batch.rows());
  }

 private:
  // `columns` has nulls where operands are constant.
  ColumnPtr apply(std::vector<ColumnPtr>& columns, std::size_t rows) const {
    if (varying_.size() == 1 && !function_.sees_nulls) {
      const std::size_t only = varying_.front();
      ColumnPtr column = columns[only];
      if (column->kind() == Kind::kNull) return column;
      if (column->kind() == Kind::kDictionary)
        return map_dictionary(column, [&](const ColumnPtr& entries) {
          columns[only] = entries;
          return apply(columns, entries->size());
        });
      if (only == 0 && function_.whole != nullptr)
        if (ColumnPtr result = function_.whole(*column)) return result;
    }
    return by_row(columns, rows);
  }

  ColumnPtr by_row(const std::vector<ColumnPtr>& columns, std::size_t rows) const {
    ColumnBuilder builder;
    std::vector<ValueView> values(constants_.size());
    for (std::size_t i = 0; i < constants_.size(); ++i)
      if (constants_[i]) values[i] = argument(*constants_[i]);
    for (std::size_t row = 0; row < rows && !interrupted(); ++row) {
      bool null = false;
      for (const std::size_t i : varying_) {
        values[i] = argument(columns[i]->view(row));
        null = null || values[i].is_null();
      }
      if (null && !function_.sees_nulls)
        builder.append_null();
      else
        call(values, builder);
    }
    builder.append_nulls(rows - builder.size());
    return builder.finish();
  }

  ValueView argument(ValueView value) const {
    return function_.lists == ListMode::kWhole ? value : single(value);
  }

  void call(std::vector<ValueView>& values, ColumnBuilder& out) const {
    if (function_.lists == ListMode::kWhole || values.empty() ||
        values[function_.list_argument].type() != Type::kList)
      return function_.row(values, out);
    const ValueView list = values[function_.list_argument];
    if (function_.lists == ListMode::kEach)
      call_each(list, values, out);
    else
      call_any(list, values, out);
    values[function_.list_argument] = list;
  }

  void call_each(ValueView list, std::vector<ValueView>& values, ColumnBuilder& out) const {
    ColumnBuilder results;
    for (std::size_t i = 0; i < list.list_size() && !interrupted(); ++i) {
      values[function_.list_argument] = list.list_at(i);
      function_.row(values, results);
    }
    if (results.size() < list.list_size()) return out.append_null();
    const ColumnPtr column = results.finish();
    if (column->kind() == Kind::kString && !fits_as_value(column->memory_bytes()))
      return out.append_null();
    std::vector<Value> elements;
    for (std::size_t i = 0; i < column->size(); ++i) elements.push_back(column->value(i));
    append_made(std::move(elements), out);
  }

  void call_any(ValueView list, std::vector<ValueView>& values, ColumnBuilder& out) const {
    bool any = false;
    bool known = false;
    for (std::size_t i = 0; i < list.list_size() && !any && !interrupted(); ++i) {
      values[function_.list_argument] = list.list_at(i);
      ColumnBuilder one;
      function_.row(values, one);
      const ColumnPtr column = one.finish();
      known = known || !column->is_null(0);
      any = truth(column->view(0)) == true;
    }
    if (known)
      out.append_bool(any);
    else
      out.append_null();
  }

  RowFunction function_;
  std::vector<std::optional<Value>> constants_;  // Of each operand.
  std::vector<std::size_t> varying_;             // Operands that are no constants.
};

}  // namespace

ExpressionPtr make_call(FunctionArguments arguments, RowFunction function) {
  return std::make_shared<Call>(std::move(arguments), std::move(function));
}

std::optional<Value> constant_argument(const FunctionArguments& arguments, std::size_t i) {
  return i < arguments.size() ? constant_value(*arguments[i]) : std::nullopt;
}

}  // namespace lynxdb::query
