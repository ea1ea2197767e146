// abs, ceil, floor, round, sqrt, exp, ln, log, max, min.
#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "query/expression/buckets/shortest_decimal.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

// 2^63: every whole float below it in magnitude is an int.
constexpr double kIntLimit = 9223372036854775808.0;

// A whole float as int when it fits.
ValueView whole(double value) {
  if (value >= -kIntLimit && value < kIntLimit)
    return ValueView::integer(static_cast<std::int64_t>(value));
  return ValueView::floating(value);
}

// Of a column of ints or floats, where all results have the type of the first; else null.
template <typename Compute>
ColumnPtr number_column(const event::Column& column, const Compute& compute) {
  const auto of_all = [&](const auto& number_at) -> ColumnPtr {
    const Type type = compute(number_at(0)).type();
    bool is_uniform = true;
    const auto results = [&](auto result_of) {
      std::vector<decltype(result_of(ValueView()))> values(column.size());
      column.null_bitmap().for_each_present(values.size(), [&](std::size_t row) {
        const ValueView result = compute(number_at(row));
        is_uniform = is_uniform && result.type() == type;
        if (is_uniform) values[row] = result_of(result);
      });
      return values;
    };
    const ColumnPtr made =
        type == Type::kInt
            ? event::Column::ints(results([](ValueView v) { return v.as_int(); }),
                                  column.null_bitmap())
            : event::Column::floats(results([](ValueView v) { return v.as_float(); }),
                                    column.null_bitmap());
    return is_uniform && type != Type::kNull ? made : nullptr;
  };
  if (column.size() == 0) return nullptr;
  if (column.kind() == event::Kind::kInt)
    return of_all(
        [ints = column.int_values()](std::size_t row) { return ValueView::integer(ints[row]); });
  if (column.kind() == event::Kind::kFloat)
    return of_all([floats = column.float_values()](std::size_t row) {
      return ValueView::floating(floats[row]);
    });
  return nullptr;
}

// --- Functions of one number
// ----------------------------------------------------------------------

ValueView absolute(ValueView number) {
  if (number.type() == Type::kFloat) return ValueView::floating(std::abs(number.as_float()));
  if (number.as_int() == std::numeric_limits<std::int64_t>::min())
    return ValueView::floating(kIntLimit);
  return ValueView::integer(std::abs(number.as_int()));
}

ValueView ceiling(ValueView number) {
  return number.type() == Type::kInt ? number : whole(std::ceil(number.as_float()));
}

ValueView floor(ValueView number) {
  return number.type() == Type::kInt ? number : whole(std::floor(number.as_float()));
}

// Domain errors give NaN or infinity, which is null.
template <double (*Compute)(double)>
ValueView of_real(ValueView number) {
  return ValueView::floating(Compute(number_as_double(number)));
}

// floor (-1), round (0) or ceil (1) without a call, which they are before SSE4.1. Null for other
// columns than those of floats below 2^51.
template <int kDirection>
ColumnPtr whole_column(const event::Column& column) {
  if (column.kind() != event::Kind::kFloat) return nullptr;
  // So large a sum has no fraction, and its lowest bits are the nearest whole number.
  constexpr double kShifter = 0x1.8p52;
  const std::span<const double> floats = column.float_values();
  std::vector<std::int64_t> ints(floats.size());
  std::uint64_t other_exponents = 0;
  for (std::size_t row = 0; row < floats.size(); ++row) {
    const double shifted = floats[row] + kShifter;
    const double nearest = shifted - kShifter;
    // A half goes to the even number, and has to go away from zero.
    const double direction = kDirection != 0 ? kDirection : std::copysign(1.0, floats[row]);
    const double missed = (floats[row] - nearest) * direction;
    const bool is_short = kDirection != 0 ? missed > 0 : missed == 0.5;
    const auto bits = std::bit_cast<std::uint64_t>(shifted + (is_short ? direction : 0));
    other_exponents |=
        (bits ^ std::bit_cast<std::uint64_t>(kShifter)) |
        (std::bit_cast<std::uint64_t>(shifted) ^ std::bit_cast<std::uint64_t>(kShifter));
    ints[row] = static_cast<std::int64_t>(bits - std::bit_cast<std::uint64_t>(kShifter));
  }
  if (other_exponents >> 52U != 0) return nullptr;
  return event::Column::ints(std::move(ints), column.null_bitmap());
}

template <ValueView (*Compute)(ValueView), ColumnPtr (*Shortcut)(const event::Column&) = nullptr>
Result<ExpressionPtr> build_unary(FunctionArguments arguments, const FunctionContext&) {
  const auto row = [](RowValues values, ColumnBuilder& out) {
    const ValueView number = event::to_number(values[0]);
    out.append(number.is_null() ? number : Compute(number));
  };
  const auto all = [](const event::Column& column) {
    if constexpr (Shortcut != nullptr)
      if (ColumnPtr result = Shortcut(column)) return result;
    return number_column(column, [](ValueView number) { return Compute(number); });
  };
  return make_call(std::move(arguments), {.row = row, .whole = all});
}

// --- round
// ----------------------------------------------------------------------------------------

constexpr int kIntDigits = 18;  // 10^18 is the largest power of ten in 64 bits.
constexpr int kFloatDigits = 308;

// To a multiple of 10^digits, half away from zero; a float when that is beyond 64 bits.
ValueView round_int(std::int64_t value, std::int64_t digits) {
  if (digits > kIntDigits + 1) return ValueView::integer(0);
  __int128 power = 1;
  for (std::int64_t i = 0; i < digits; ++i) power *= 10;
  const __int128 half = value < 0 ? -(power / 2) : power / 2;
  const __int128 rounded = (static_cast<__int128>(value) + half) / power * power;
  if (rounded > std::numeric_limits<std::int64_t>::max() ||
      rounded < std::numeric_limits<std::int64_t>::min())
    return ValueView::floating(static_cast<double>(rounded));
  return ValueView::integer(static_cast<std::int64_t>(rounded));
}

// The number as people see it, its shortest decimal text, rounded half away from zero. 1.005 is a
// little less than its text says and 2.675 a little more: in binary one would go down, one up.
double round_text(double value, std::int64_t digits) {
  auto [kept, exponent] = shortest_decimal(std::abs(value));
  const std::int64_t count = exponent + 1 + digits;
  if (count >= static_cast<std::int64_t>(kept.size())) return value;
  if (count < 0) return 0;
  const bool up = kept[static_cast<std::size_t>(count)] >= '5';
  kept.resize(static_cast<std::size_t>(count));
  kept.insert(kept.begin(), '0');  // For the carry.
  for (std::size_t i = kept.size(); up && i-- > 0;) {
    kept[i] = kept[i] == '9' ? '0' : static_cast<char>(kept[i] + 1);
    if (kept[i] != '0') break;
  }
  kept += 'e' + std::to_string(-digits);
  double rounded = 0;
  std::from_chars(kept.data(), kept.data() + kept.size(), rounded);
  return std::copysign(rounded, value);
}

double round_float(double value, std::int64_t digits) {
  if (digits > kFloatDigits) return value;
  if (digits < -kFloatDigits) return 0;
  if (digits == 0) return std::round(value);
  // Far from a half, and with nothing lost on the way, arithmetic says the same sooner.
  constexpr std::int64_t kExactPower = 22;  // 10^22 is the largest that a float has exactly.
  constexpr double kLarge = 0x1p50;
  if (std::abs(digits) > kExactPower) return round_text(value, digits);
  static constexpr auto kPowers = [] {
    std::array<double, kExactPower + 1> powers{1};
    for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
    return powers;
  }();
  const double power = kPowers[static_cast<std::size_t>(std::abs(digits))];
  const double scaled = digits > 0 ? value * power : value / power;
  const double magnitude = std::abs(scaled);
  if (!(magnitude < kLarge)) return round_text(value, digits);
  const auto below = static_cast<double>(static_cast<std::int64_t>(magnitude));
  const double past_half = magnitude - below - 0.5;
  if (std::abs(past_half) <= magnitude * 0x1p-50) return round_text(value, digits);
  const double rounded = std::copysign(below + (past_half > 0 ? 1 : 0), scaled);
  return digits > 0 ? rounded / power : rounded * power;
}

ValueView round_number(ValueView number, std::int64_t digits) {
  digits = std::clamp<std::int64_t>(digits, -kFloatDigits - 1, kFloatDigits + 1);
  if (digits > 0) return ValueView::floating(round_float(number_as_double(number), digits));
  if (number.type() == Type::kFloat) return whole(round_float(number.as_float(), digits));
  return digits == 0 ? number : round_int(number.as_int(), -digits);
}

void round_row(RowValues values, ColumnBuilder& out) {
  const ValueView number = event::to_number(values[0]);
  const ValueView digits = values.size() > 1 ? event::to_number(values[1]) : ValueView::integer(0);
  if (number.is_null() || digits.is_null()) return out.append_null();
  if (digits.type() == Type::kInt) return out.append(round_number(number, digits.as_int()));
  if (std::abs(digits.as_float()) > kFloatDigits) return out.append_null();
  out.append(round_number(number, static_cast<std::int64_t>(digits.as_float())));
}

// Splunk's result keeps its last zeros: round(1.1, 2) is 1.10.
void splunk_round_row(RowValues values, ColumnBuilder& out) {
  const ValueView number = event::to_number(values[0]);
  const ValueView digits = event::to_number(values[1]);
  if (number.is_null() || digits.type() != Type::kInt || digits.as_int() <= 0 ||
      digits.as_int() > event::kFractionDigitsMax)
    return round_row(values, out);
  // Only a float can keep zeros, and this int would lose digits as one.
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  if (number.type() == Type::kInt && (number.as_int() > kExactMax || number.as_int() < -kExactMax))
    return out.append(number);
  const ValueView rounded = round_number(number, digits.as_int());
  if (rounded.is_null()) return out.append_null();
  std::string text;
  event::append_float(rounded.as_float(), static_cast<std::uint8_t>(digits.as_int()), text);
  out.append(event::as_written(rounded, text));
}

Result<ExpressionPtr> build_round(FunctionArguments arguments, const FunctionContext& context) {
  if (context.as_splunk && arguments.size() == 2)
    return make_call(std::move(arguments), {.row = splunk_round_row});
  RowFunction function{.row = round_row};
  const std::optional<event::Value> digits =
      arguments.size() > 1 ? constant_argument(arguments, 1) : event::Value::integer(0);
  if (digits && digits->type() == Type::kInt)
    function.whole = [digits = digits->as_int()](const event::Column& column) {
      if (ColumnPtr result = digits == 0 ? whole_column<0>(column) : nullptr) return result;
      return number_column(column, [&](ValueView number) { return round_number(number, digits); });
    };
  return make_call(std::move(arguments), std::move(function));
}

// --- log
// -------------------------------------------------------------------------------------

void log_row(RowValues values, ColumnBuilder& out) {
  const ValueView number = event::to_number(values[0]);
  const ValueView base = event::to_number(values[1]);
  if (number.is_null() || base.is_null()) return out.append_null();
  const double x = number_as_double(number);
  const double b = number_as_double(base);
  if (x <= 0 || b <= 0 || b == 1) return out.append_null();
  if (b == 10) return out.append_float(std::log10(x));
  if (b == 2) return out.append_float(std::log2(x));
  out.append_float(std::log(x) / std::log(b));
}

Result<ExpressionPtr> build_log(FunctionArguments arguments, const FunctionContext& context) {
  if (arguments.size() == 1) return build_unary<of_real<std::log10>>(std::move(arguments), context);
  return make_call(std::move(arguments), {.row = log_row});
}

// --- max, min
// -------------------------------------------------------------------------------------

// The extreme by sort order; elements of lists take part one by one, the first of equals wins.
// Text that is no number counts only where there is nothing else, as for the aggregates.
template <int Sign>
Result<ExpressionPtr> build_extreme(FunctionArguments arguments, const FunctionContext& context) {
  const bool text_first = !context.as_splunk && Sign > 0;
  const auto compare = [text_first](ValueView a, ValueView b) {
    return text_first ? compare_text_first(a, b) : event::sort_compare(a, b);
  };
  const auto row = [compare](RowValues values, ColumnBuilder& out) {
    ValueView best;
    for (const ValueView value : values)
      for (std::size_t i = 0; i < element_count(value); ++i) {
        const ValueView element = element_at(value, i);
        if (!element.is_null() && (best.is_null() || Sign * compare(element, best) > 0))
          best = element;
      }
    out.append(best);
  };
  return make_call(std::move(arguments),
                   {.row = row, .lists = ListMode::kWhole, .sees_nulls = true});
}

constexpr std::array kMathFunctions = {
    Function{"abs", 1, 1, build_unary<absolute>},
    Function{"ceil", 1, 1, build_unary<ceiling, whole_column<1>>},
    Function{"ceiling", 1, 1, build_unary<ceiling, whole_column<1>>},
    Function{"floor", 1, 1, build_unary<floor, whole_column<-1>>},
    Function{"sqrt", 1, 1, build_unary<of_real<std::sqrt>>},
    Function{"exp", 1, 1, build_unary<of_real<std::exp>>},
    Function{"ln", 1, 1, build_unary<of_real<std::log>>},
    Function{"log", 1, 2, build_log},
    Function{"round", 1, 2, build_round},
    Function{"max", 1, kManyArguments, build_extreme<1>},
    Function{"min", 1, kManyArguments, build_extreme<-1>},
};

}  // namespace

std::span<const Function> math_functions() { return kMathFunctions; }

}  // namespace lynxdb::query
