// + - * / %, unary minus and `.`. Numbers in typed columns run in loops; everything else goes row
// by row through arithmetic_values.
#include <algorithm>
#include <cmath>
#include <functional>
#include <memory>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

using event::NullBitmap;
using spl2::Op;

namespace {

// One side of an operator: a column, or a value for all rows.
struct Side {
  ColumnPtr column;  // Null for a constant.
  ValueView constant;

  Kind kind() const {
    if (column != nullptr) return column->kind();
    switch (constant.type()) {
      case Type::kInt:
        return Kind::kInt;
      case Type::kFloat:
        return Kind::kFloat;
      case Type::kTimestamp:
        return Kind::kTimestamp;
      case Type::kNull:
        return Kind::kNull;
      default:
        return Kind::kMixed;
    }
  }
  ValueView view(std::size_t row) const { return column != nullptr ? column->view(row) : constant; }
  NullBitmap nulls() const { return column != nullptr ? column->null_bitmap() : NullBitmap{}; }
};

// Calls `function(a, b)` with both sides indexable by row.
template <typename Function>
auto with_ints(const Side& a, const Side& b, Function function) {
  if (a.column == nullptr)
    return function(EveryRow<std::int64_t>{a.constant.as_int()}, b.column->int_values());
  if (b.column == nullptr)
    return function(a.column->int_values(), EveryRow<std::int64_t>{b.constant.as_int()});
  return function(a.column->int_values(), b.column->int_values());
}

// Stops at the first overflow: that row's result is a float, so the column is no int column.
template <typename A, typename B, typename Overflows>
bool int_loop(const A& a, const B& b, std::vector<std::int64_t>& out, Overflows overflows) {
  bool any = false;
  for (std::size_t row = 0; row < out.size(); ++row) any |= overflows(a[row], b[row], &out[row]);
  return !any;
}

// A multiplication takes a fraction of the time of a division. Its quotient is at most one short.
ColumnPtr remainders_by(const Column& numbers, std::uint64_t divisor) {
  const std::uint64_t inverse = UINT64_MAX / divisor;
  std::vector<std::int64_t> out(numbers.size());
  std::ranges::transform(numbers.int_values(), out.begin(), [=](std::int64_t number) {
    const auto bits = static_cast<std::uint64_t>(number);
    const std::uint64_t size = number < 0 ? 0 - bits : bits;
    const auto quotient = static_cast<std::uint64_t>(__uint128_t{size} * inverse >> 64U);
    const std::uint64_t rest = size - quotient * divisor;
    const auto remainder = static_cast<std::int64_t>(std::min(rest, rest - divisor));
    return number < 0 ? -remainder : remainder;
  });
  return Column::ints(std::move(out), numbers.null_bitmap());
}

// Null when a row overflows (or divides): the general way deals with it. Rows that are null hold
// any value and may overflow, too; that costs time only.
ColumnPtr ints_fast(Op op, const Side& a, const Side& b, std::size_t rows) {
  using Int = std::int64_t;
  if (op == Op::kMod && b.column == nullptr && b.constant.as_int() > 0)
    return remainders_by(*a.column, static_cast<std::uint64_t>(b.constant.as_int()));
  std::vector<Int> out(rows);
  const bool ok = with_ints(a, b, [&](const auto& x, const auto& y) {
    switch (op) {
      case Op::kAdd:
        return int_loop(x, y, out,
                        [](Int p, Int q, Int* r) { return __builtin_add_overflow(p, q, r); });
      case Op::kSub:
        return int_loop(x, y, out,
                        [](Int p, Int q, Int* r) { return __builtin_sub_overflow(p, q, r); });
      case Op::kMul:
        return int_loop(x, y, out,
                        [](Int p, Int q, Int* r) { return __builtin_mul_overflow(p, q, r); });
      default:
        return int_loop(x, y, out, [](Int p, Int q, Int* r) {
          *r = q == 0 || q == -1 ? 0 : p % q;
          return q == 0;
        });
    }
  });
  if (!ok) return nullptr;
  return Column::ints(std::move(out), merge_nulls(a.nulls(), b.nulls()));
}

std::vector<double> as_doubles(const Side& side, std::size_t rows) {
  if (side.column == nullptr) return std::vector<double>(rows, number_as_double(side.constant));
  if (side.kind() == Kind::kFloat)
    return {side.column->float_values().begin(), side.column->float_values().end()};
  std::vector<double> result(rows);
  const std::span<const std::int64_t> ints = side.column->int_values();
  if (side.kind() == Kind::kTimestamp) {
    std::ranges::transform(ints, result.begin(), event::epoch_seconds);
    return result;
  }
  for (std::size_t row = 0; row < rows; ++row) result[row] = static_cast<double>(ints[row]);
  return result;
}

// Division by zero gives NaN or infinity here, which Column::floats turns into null.
ColumnPtr floats_fast(Op op, const Side& a, const Side& b, std::size_t rows) {
  std::vector<double> x = as_doubles(a, rows);
  const std::vector<double> y = as_doubles(b, rows);
  const auto combine = [&](auto operation) {
    for (std::size_t row = 0; row < rows; ++row) x[row] = operation(x[row], y[row]);
  };
  if (op == Op::kAdd) combine(std::plus());
  if (op == Op::kSub) combine(std::minus());
  if (op == Op::kMul) combine(std::multiplies());
  if (op == Op::kDiv) combine(std::divides());
  if (op == Op::kMod) combine([](double p, double q) { return std::fmod(p, q); });
  return Column::floats(std::move(x), merge_nulls(a.nulls(), b.nulls()));
}

bool is_number(Kind kind) { return kind == Kind::kInt || kind == Kind::kFloat; }

// Seconds from `b` to `a`. Null when their nanoseconds overflow.
ColumnPtr distances_fast(const Side& a, const Side& b, std::size_t rows) {
  const ColumnPtr ns = ints_fast(Op::kSub, a, b, rows);
  if (ns == nullptr) return nullptr;
  std::vector<double> seconds(rows);
  std::ranges::transform(ns->int_values(), seconds.begin(),
                         [](std::int64_t distance) { return static_cast<double>(distance) / 1e9; });
  return Column::floats(std::move(seconds), ns->null_bitmap());
}

ColumnPtr numbers_fast(Op op, const Side& a, const Side& b, std::size_t rows) {
  if (op == Op::kSub && a.kind() == Kind::kTimestamp && b.kind() == Kind::kTimestamp)
    return distances_fast(a, b, rows);
  if (op == Op::kMul && a.column != nullptr && a.kind() == Kind::kTimestamp && is_number(b.kind()))
    return floats_fast(op, a, b, rows);
  if (!is_number(a.kind()) || !is_number(b.kind())) return nullptr;
  if (a.kind() == Kind::kInt && b.kind() == Kind::kInt && op != Op::kDiv)
    return ints_fast(op, a, b, rows);
  return floats_fast(op, a, b, rows);
}

ColumnPtr by_row(Op op, const Side& a, const Side& b, std::size_t rows, TimeOperand operand) {
  event::ColumnBuilder builder;
  std::string joined;
  for (std::size_t row = 0; row < rows; ++row) {
    const ValueView value = arithmetic_values(op, a.view(row), b.view(row), joined, operand);
    if (value.type() == event::Type::kString)
      append_made(value.as_string(), builder);
    else
      builder.append(value);
  }
  return builder.finish();
}

ColumnPtr concat_by_row(const Side& a, const Side& b, std::size_t rows) {
  event::ColumnBuilder builder;
  std::string text;
  for (std::size_t row = 0; row < rows; ++row) {
    const ValueView x = a.view(row);
    const ValueView y = b.view(row);
    if (x.is_null() || y.is_null()) {
      builder.append_null();
      continue;
    }
    text.clear();
    event::append_text(x, text);
    event::append_text(y, text);
    append_made(text, builder);
  }
  return builder.finish();
}

// Where both sides are strings: all results in one block. Else null.
ColumnPtr concat_strings(const Side& a, const Side& b, std::size_t rows) {
  const auto as_strings = [rows](const Side& side) {
    if (side.column != nullptr) return event::flatten(side.column);
    if (side.constant.type() != Type::kString) return Column::nulls(rows);
    return Column::strings(std::vector(rows, side.constant.as_string()), {});
  };
  const ColumnPtr left = as_strings(a);
  const ColumnPtr right = as_strings(b);
  if (left->kind() != Kind::kString || right->kind() != Kind::kString) return nullptr;
  const std::span<const std::string_view> x = left->string_values();
  const std::span<const std::string_view> y = right->string_values();
  NullBitmap nulls = merge_nulls(left->null_bitmap(), right->null_bitmap());
  std::size_t bytes = 0;
  std::size_t longest = 0;
  nulls.for_each_present(rows, [&](std::size_t row) {
    bytes += x[row].size() + y[row].size();
    longest = std::max(longest, x[row].size() + y[row].size());
  });
  if (longest > kMadeValueBytesMax) return nullptr;
  if (!take_expression_memory(bytes)) return Column::nulls(rows);
  const auto block = std::make_shared_for_overwrite<char[]>(bytes);
  std::vector<std::string_view> texts(rows);
  char* at = block.get();
  nulls.for_each_present(rows, [&](std::size_t row) {
    texts[row] = {at, x[row].size() + y[row].size()};
    at = std::ranges::copy(y[row], std::ranges::copy(x[row], at).out).out;
  });
  return Column::strings(std::move(texts), {block}, std::move(nulls));
}

// Of two dictionaries with few pairs of entries for each row: each pair that occurs, once. Else
// null.
ColumnPtr concat_dictionaries(const Side& a, const Side& b, std::size_t rows) {
  if (a.kind() != Kind::kDictionary || b.kind() != Kind::kDictionary) return nullptr;
  const auto seconds = static_cast<std::uint32_t>(b.column->dictionary()->size());
  const std::size_t pairs = a.column->dictionary()->size() * seconds;
  if (pairs > rows * 4) return nullptr;
  NullBitmap nulls = merge_nulls(a.nulls(), b.nulls());
  std::vector<std::uint32_t> code_of(pairs, event::kNoRow);
  std::vector<std::uint32_t> codes(rows);
  std::vector<std::uint32_t> left;
  std::vector<std::uint32_t> right;
  nulls.for_each_present(rows, [&](std::size_t row) {
    std::uint32_t& code = code_of[a.column->codes()[row] * seconds + b.column->codes()[row]];
    if (code == event::kNoRow) {
      code = static_cast<std::uint32_t>(left.size());
      left.push_back(a.column->codes()[row]);
      right.push_back(b.column->codes()[row]);
    }
    codes[row] = code;
  });
  if (left.empty()) return Column::nulls(rows);
  const ColumnPtr firsts = event::take(a.column->dictionary(), left);
  ColumnPtr entries =
      concat_strings({firsts, {}}, {event::take(b.column->dictionary(), right), {}}, left.size());
  if (entries == nullptr || entries->kind() != Kind::kString) return nullptr;
  return Column::dictionary(std::move(codes), std::move(entries), std::move(nulls));
}

ColumnPtr apply(Op op, const Side& a, const Side& b, std::size_t rows, TimeOperand operand) {
  if (a.kind() == Kind::kNull || b.kind() == Kind::kNull) return Column::nulls(rows);
  if (a.kind() == Kind::kDictionary && b.column == nullptr)
    return map_dictionary(a.column, [&](const ColumnPtr& entries) {
      return apply(op, {entries, {}}, b, entries->size(), operand);
    });
  if (b.kind() == Kind::kDictionary && a.column == nullptr)
    return map_dictionary(b.column, [&](const ColumnPtr& entries) {
      return apply(op, a, {entries, {}}, entries->size(), operand);
    });
  if (op == Op::kConcat) {
    if (ColumnPtr texts = a.column ? texts_of_close_ints(*a.column) : nullptr)
      return apply(op, {texts, {}}, b, rows, operand);
    if (ColumnPtr texts = b.column ? texts_of_close_ints(*b.column) : nullptr)
      return apply(op, a, {texts, {}}, rows, operand);
    if (ColumnPtr result = concat_dictionaries(a, b, rows)) return result;
    if (ColumnPtr result = concat_strings(a, b, rows)) return result;
    return concat_by_row(a, b, rows);
  }
  if (ColumnPtr result = numbers_fast(op, a, b, rows)) return result;
  return by_row(op, a, b, rows, operand);
}

ColumnPtr negated_numbers(const ColumnPtr& column) {
  if (column->kind() == Kind::kDictionary) return map_dictionary(column, negated_numbers);
  if (column->kind() == Kind::kFloat) {
    std::vector<double> values(column->float_values().begin(), column->float_values().end());
    for (double& value : values) value = -value;
    return Column::floats(std::move(values), column->null_bitmap());
  }
  event::ColumnBuilder builder;
  for (std::size_t row = 0; row < column->size(); ++row)
    builder.append(negate_value(column->view(row)));
  return builder.finish();
}

}  // namespace

ExpressionPtr make_arithmetic(Op op, ExpressionPtr a, ExpressionPtr b, spl2::StoredRules rules) {
  const std::optional<event::Value> x = constant_value(*a);
  const std::optional<event::Value> y = constant_value(*b);
  const bool has_written_number =
      (x && single(*x).type() != Type::kTimestamp) || (y && single(*y).type() != Type::kTimestamp);
  TimeOperand time = has_written_number ? TimeOperand::kConstant : TimeOperand::kData;
  if (!rules.subtracts_epoch_times()) time = TimeOperand::kDuration;
  return make_node({std::move(a), std::move(b)}, [=](Operands sides, const EventBatch& batch) {
    // Constant on both sides is folded when compiled, but for the fold itself.
    const Side left = x && !y ? Side{nullptr, single(*x)} : Side{sides[0]->evaluate(batch), {}};
    const Side right = y ? Side{nullptr, single(*y)} : Side{sides[1]->evaluate(batch), {}};
    return apply(op, left, right, batch.rows(), time);
  });
}

ExpressionPtr make_negate(ExpressionPtr value) {
  return make_unary(std::move(value), negated_numbers);
}

}  // namespace lynxdb::query
