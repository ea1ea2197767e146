// Comparisons. Typed columns against a constant or each other run in loops without branches; every
// other pairing goes row by row through compare_values, which says what the loops must give.
#include <cmath>
#include <functional>
#include <utility>

#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

using event::Column;
using event::ColumnPtr;
using event::Kind;
using event::Type;
using event::ValueView;
using spl2::Op;

namespace {

// Calls `function` with the comparison as a functor, so that the loop inside is compiled per
// operator.
template <typename Function>
auto with_operator(Op op, Function function) {
  switch (op) {
    case Op::kEq:
      return function(std::equal_to<>());
    case Op::kNe:
      return function(std::not_equal_to<>());
    case Op::kLt:
      return function(std::less<>());
    case Op::kLe:
      return function(std::less_equal<>());
    case Op::kGt:
      return function(std::greater<>());
    default:
      return function(std::greater_equal<>());
  }
}

// `b`: as many values, or EveryRow.
template <typename T, typename Other>
std::vector<std::uint8_t> against(Op op, std::span<const T> a, Other b) {
  std::vector<std::uint8_t> result(a.size());
  with_operator(op, [&](auto compare) {
    for (std::size_t row = 0; row < a.size(); ++row) result[row] = compare(a[row], b[row]) ? 1 : 0;
  });
  return result;
}

template <typename Order>
std::vector<std::uint8_t> by_order(Op op, std::size_t rows, Order order) {
  std::vector<std::uint8_t> result(rows);
  with_operator(op, [&](auto compare) {
    for (std::size_t row = 0; row < rows; ++row) result[row] = compare(order(row), 0) ? 1 : 0;
  });
  return result;
}

// No value of the column is comparable with the other side: `=` is false, `!=` true, order null.
ColumnPtr incomparable(Op op, const Column& column) {
  if (op == Op::kEq || op == Op::kNe) return constant_where_present(column, op == Op::kNe);
  return Column::nulls(column.size());
}

// 2^53: below it every int is a float of the same value.
constexpr double kExactIntMax = 9007199254740992.0;

ColumnPtr ints_against(Op op, const Column& column, ValueView number) {
  const std::span<const std::int64_t> values = column.int_values();
  if (number.type() == Type::kInt)
    return Column::bools(against(op, values, EveryRow{number.as_int()}), column.null_bitmap());
  const double limit = number.as_float();
  return Column::bools(
      by_order(op, values.size(),
               [&](std::size_t row) { return event::compare_int_float(values[row], limit); }),
      column.null_bitmap());
}

ColumnPtr floats_against(Op op, const Column& column, ValueView number) {
  const std::span<const double> values = column.float_values();
  if (number.type() == Type::kInt) {
    const std::int64_t limit = number.as_int();
    if (std::abs(static_cast<double>(limit)) >= kExactIntMax)
      return Column::bools(
          by_order(op, values.size(),
                   [&](std::size_t row) { return -event::compare_int_float(limit, values[row]); }),
          column.null_bitmap());
    return Column::bools(against(op, values, EveryRow{static_cast<double>(limit)}),
                         column.null_bitmap());
  }
  return Column::bools(against(op, values, EveryRow{number.as_float()}), column.null_bitmap());
}

ColumnPtr texts_against(Op op, const Column& column, std::string_view text) {
  const std::span<const std::string_view> values = column.string_values();
  if (op == Op::kEq || op == Op::kNe) {
    std::vector<std::uint8_t> result(values.size());
    const std::uint8_t equal = op == Op::kEq ? 1 : 0;
    for (std::size_t row = 0; row < values.size(); ++row)
      result[row] = values[row] == text ? equal : 1 - equal;
    return Column::bools(std::move(result), column.null_bitmap());
  }
  return Column::bools(
      by_order(op, values.size(), [&](std::size_t row) { return values[row].compare(text); }),
      column.null_bitmap());
}

// --- The general way
// ------------------------------------------------------------------------------

ColumnPtr rows_against(Op op, const Column& column, ValueView constant, std::int64_t now_ns,
                       WideIntegers wide) {
  std::vector<std::uint8_t> result(column.size());
  for (std::size_t row = 0; row < result.size(); ++row)
    result[row] = ternary(compare_values(op, column.view(row), constant, now_ns, wide));
  return from_ternary(std::move(result));
}

// --- Choice of the loop
// ---------------------------------------------------------------------------

ColumnPtr compare_to_constant(Op op, const ColumnPtr& column, ValueView constant,
                              std::int64_t now_ns, WideIntegers wide) {
  if (constant.is_null() || column->kind() == Kind::kNull) return Column::nulls(column->size());
  constant = single(constant);
  if (wide == WideIntegers::kLiteral) return rows_against(op, *column, constant, now_ns, wide);
  switch (column->kind()) {
    case Kind::kInt:
    case Kind::kFloat: {
      if (constant.type() == Type::kTimestamp || constant.type() == Type::kList) break;
      const ValueView number = event::to_number(constant);
      if (number.is_null()) return incomparable(op, *column);
      // The digits of an integer just below the smallest int round to that int.
      if (constant.type() == Type::kString && number.as_float() == -0x1p63) break;
      return column->kind() == Kind::kInt ? ints_against(op, *column, number)
                                          : floats_against(op, *column, number);
    }
    case Kind::kTimestamp:
      if (constant.type() == Type::kTimestamp || constant.type() == Type::kInt ||
          constant.type() == Type::kString) {
        if (const std::optional<std::int64_t> limit = time_of(constant, now_ns))
          return Column::bools(against(op, column->int_values(), EveryRow{*limit}),
                               column->null_bitmap());
        if (constant.type() == Type::kString) return incomparable(op, *column);
      }
      break;
    case Kind::kBool:
      if (constant.type() == Type::kBool)
        return Column::bools(against(op, column->bool_values(),
                                     EveryRow{static_cast<std::uint8_t>(constant.as_bool())}),
                             column->null_bitmap());
      break;
    case Kind::kString: {
      if (constant.type() != Type::kString) break;
      const bool bytes_only = op == Op::kEq || op == Op::kNe;
      if (!bytes_only && event::parse_number(constant.as_string())) break;
      return texts_against(op, *column, constant.as_string());
    }
    case Kind::kDictionary:
      return map_dictionary(column, [&](const ColumnPtr& entries) {
        return compare_to_constant(op, entries, constant, now_ns, wide);
      });
    default:
      break;
  }
  return rows_against(op, *column, constant, now_ns, wide);
}

ColumnPtr compare_int_to_float_column(Op op, const Column& ints, const Column& floats) {
  const std::span<const std::int64_t> a = ints.int_values();
  const std::span<const double> b = floats.float_values();
  return Column::bools(
      by_order(op, a.size(),
               [&](std::size_t row) { return event::compare_int_float(a[row], b[row]); }),
      merge_nulls(ints.null_bitmap(), floats.null_bitmap()));
}

ColumnPtr compare_columns(Op op, const Column& a, const Column& b, std::int64_t now_ns,
                          WideIntegers wide) {
  const auto nulls = [&] { return merge_nulls(a.null_bitmap(), b.null_bitmap()); };
  if (a.kind() == Kind::kNull || b.kind() == Kind::kNull) return Column::nulls(a.size());
  if (a.kind() == b.kind()) {
    switch (a.kind()) {
      case Kind::kInt:
      case Kind::kTimestamp:
        return Column::bools(against(op, a.int_values(), b.int_values()), nulls());
      case Kind::kFloat:
        return Column::bools(against(op, a.float_values(), b.float_values()), nulls());
      case Kind::kBool:
        return Column::bools(against(op, a.bool_values(), b.bool_values()), nulls());
      case Kind::kString:
        if (op == Op::kEq || op == Op::kNe)
          return Column::bools(against(op, a.string_values(), b.string_values()), nulls());
        break;
      default:
        break;
    }
  }
  if (a.kind() == Kind::kInt && b.kind() == Kind::kFloat)
    return compare_int_to_float_column(op, a, b);
  if (a.kind() == Kind::kFloat && b.kind() == Kind::kInt)
    return compare_int_to_float_column(mirrored(op), b, a);
  std::vector<std::uint8_t> result(a.size());
  for (std::size_t row = 0; row < result.size(); ++row)
    result[row] = ternary(compare_values(op, a.view(row), b.view(row), now_ns, wide));
  return from_ternary(std::move(result));
}

}  // namespace

ExpressionPtr make_compare(Op op, ExpressionPtr a, ExpressionPtr b, std::int64_t now_ns,
                           WideIntegers wide) {
  const auto evaluate = [=, left = constant_value(*a), right = constant_value(*b)](
                            Operands sides, const event::EventBatch& batch) {
    if (right) return compare_to_constant(op, sides[0]->evaluate(batch), *right, now_ns, wide);
    if (left)
      return compare_to_constant(mirrored(op), sides[1]->evaluate(batch), *left, now_ns, wide);
    return compare_columns(op, *event::flatten(sides[0]->evaluate(batch)),
                           *event::flatten(sides[1]->evaluate(batch)), now_ns, wide);
  };
  return make_node({std::move(a), std::move(b)}, evaluate);
}

}  // namespace lynxdb::query
