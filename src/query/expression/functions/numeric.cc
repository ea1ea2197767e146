// sum and avg of one row, pow, trigonometry, bit operations, random numbers and numeric
// conversions.
#include <array>
#include <cmath>
#include <functional>
#include <numbers>
#include <random>

#include "query/expression/functions/elements.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {
namespace {

std::optional<double> double_of(event::ValueView value) { return real_of(single(value)); }

template <bool IsAverage>
void total_row(RowValues values, event::ColumnBuilder& out) {
  event::ValueView total = event::ValueView::integer(0);
  std::int64_t count = 0;
  std::string unused;
  for (const event::ValueView value : values)
    for (std::size_t i = 0; i < element_count(value); ++i) {
      const event::ValueView number = event::to_number(element_at(value, i));
      if (number.is_null()) continue;
      total = arithmetic_values(spl2::Op::kAdd, total, number, unused);
      ++count;
    }
  if (count == 0) return out.append_null();
  out.append(
      IsAverage ? arithmetic_values(spl2::Op::kDiv, total, event::ValueView::integer(count), unused)
                : total);
}

template <double (*Compute)(double)>
void real_row(RowValues values, event::ColumnBuilder& out) {
  const std::optional<double> x = double_of(values[0]);
  out.append(x ? event::ValueView::floating(Compute(*x)) : event::ValueView());
}

template <double (*Compute)(double, double)>
void two_reals_row(RowValues values, event::ColumnBuilder& out) {
  const std::optional<double> x = double_of(values[0]);
  const std::optional<double> y = double_of(values[1]);
  out.append(x && y ? event::ValueView::floating(Compute(*x, *y)) : event::ValueView());
}

// The symbol of the double version needs glibc 2.35, and the binary must start on 2.34.
double hypotenuse(double x, double y) { return static_cast<double>(hypotl(x, y)); }

constexpr std::uint64_t kBitOperandMax = (std::uint64_t{1} << 53U) - 1;

std::optional<std::uint64_t> bits_of(event::ValueView value) {
  const std::optional<double> x = double_of(value);
  if (!x || *x < 0 || *x > static_cast<double>(kBitOperandMax) || *x != std::floor(*x))
    return std::nullopt;
  return static_cast<std::uint64_t>(*x);
}

template <typename Combine>
void bits_row(RowValues values, event::ColumnBuilder& out) {
  std::optional<std::uint64_t> result = bits_of(values[0]);
  for (const event::ValueView value : values.subspan(1)) {
    const std::optional<std::uint64_t> bits = bits_of(value);
    result =
        result && bits ? std::optional<std::uint64_t>(Combine()(*result, *bits)) : std::nullopt;
  }
  if (!result) return out.append_null();
  out.append_int(static_cast<std::int64_t>(*result & kBitOperandMax));
}

struct ShiftLeft {
  std::uint64_t operator()(std::uint64_t x, std::uint64_t n) const { return n < 64 ? x << n : 0; }
};
struct ShiftRight {
  std::uint64_t operator()(std::uint64_t x, std::uint64_t n) const { return n < 64 ? x >> n : 0; }
};

void bit_not_row(RowValues values, event::ColumnBuilder& out) {
  const std::optional<std::uint64_t> bits = bits_of(values[0]);
  const std::optional<std::uint64_t> mask = values.size() > 1 ? bits_of(values[1]) : kBitOperandMax;
  if (!bits || !mask) return out.append_null();
  out.append_int(static_cast<std::int64_t>(~*bits & *mask));
}

void random_row(RowValues /*values*/, event::ColumnBuilder& out) {
  thread_local std::mt19937 generator{std::random_device()()};
  out.append_int(static_cast<std::int64_t>(generator() >> 1U));
}

void pi_row(RowValues /*values*/, event::ColumnBuilder& out) { out.append_float(std::numbers::pi); }

void toint_row(RowValues values, event::ColumnBuilder& out) {
  constexpr double kIntLimit = 9223372036854775808.0;
  const event::ValueView number = event::to_number(values[0]);
  if (number.type() != event::Type::kFloat) return out.append(number);
  if (std::abs(number.as_float()) >= kIntLimit) return out.append_null();
  out.append_int(static_cast<std::int64_t>(number.as_float()));
}

double unchanged(double x) { return x; }

// Of the result of tonumber(), which reads the optional base.
template <void (*Row)(RowValues, event::ColumnBuilder&)>
Result<ExpressionPtr> build_of_number(FunctionArguments arguments, const FunctionContext& context) {
  ExpressionPtr number = TRY(find_function("tonumber")->build(std::move(arguments), context));
  return make_call({std::move(number)}, {.row = Row});
}

void isnumeric_row(RowValues values, event::ColumnBuilder& out) {
  out.append_bool(single(values[0]).type() != event::Type::kBool && double_of(values[0]));
}

constexpr std::array kNumericFunctions = {
    Function{"sum", 1, kManyArguments, build_by_row<total_row<false>, ListMode::kWhole, true>},
    Function{"avg", 1, kManyArguments, build_by_row<total_row<true>, ListMode::kWhole, true>},
    Function{"sin", 1, 1, build_by_row<real_row<std::sin>>},
    Function{"cos", 1, 1, build_by_row<real_row<std::cos>>},
    Function{"tan", 1, 1, build_by_row<real_row<std::tan>>},
    Function{"asin", 1, 1, build_by_row<real_row<std::asin>>},
    Function{"acos", 1, 1, build_by_row<real_row<std::acos>>},
    Function{"atan", 1, 1, build_by_row<real_row<std::atan>>},
    Function{"sinh", 1, 1, build_by_row<real_row<std::sinh>>},
    Function{"cosh", 1, 1, build_by_row<real_row<std::cosh>>},
    Function{"tanh", 1, 1, build_by_row<real_row<std::tanh>>},
    Function{"asinh", 1, 1, build_by_row<real_row<std::asinh>>},
    Function{"acosh", 1, 1, build_by_row<real_row<std::acosh>>},
    Function{"atanh", 1, 1, build_by_row<real_row<std::atanh>>},
    Function{"pow", 2, 2, build_by_row<two_reals_row<std::pow>>},
    Function{"atan2", 2, 2, build_by_row<two_reals_row<std::atan2>>},
    Function{"hypot", 2, 2, build_by_row<two_reals_row<hypotenuse>>},
    Function{"bit_and", 2, kManyArguments, build_by_row<bits_row<std::bit_and<>>>},
    Function{"bit_or", 2, kManyArguments, build_by_row<bits_row<std::bit_or<>>>},
    Function{"bit_xor", 2, kManyArguments, build_by_row<bits_row<std::bit_xor<>>>},
    Function{"bit_not", 1, 2, build_by_row<bit_not_row>},
    Function{"bit_shift_left", 2, 2, build_by_row<bits_row<ShiftLeft>>},
    Function{"bit_shift_right", 2, 2, build_by_row<bits_row<ShiftRight>>},
    Function{"random", 0, 0, build_by_row<random_row>},
    Function{"pi", 0, 0, build_by_row<pi_row>},
    Function{"toint", 1, 2, build_of_number<toint_row>},
    Function{"todouble", 1, 2, build_of_number<real_row<unchanged>>},
    Function{"isnumeric", 1, 1, build_by_row<isnumeric_row, ListMode::kWhole, true>},
};

}  // namespace

std::span<const Function> numeric_functions() { return kNumericFunctions; }

}  // namespace lynxdb::query
