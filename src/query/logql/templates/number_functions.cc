// Arithmetic. Its arguments have any type, and what is not a number counts as zero.
#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <functional>
#include <limits>
#include <string_view>

#include "query/logql/syntax/quantities.h"
#include "query/logql/templates/decimal.h"
#include "query/logql/templates/functions.h"
#include "query/logql/templates/integer_literal.h"

namespace lynxdb::logql::templates {
namespace {

// "12.00" is 12, but "12.5" is not an integer.
std::string_view without_zero_fraction(std::string_view text) {
  const std::size_t last = text.find_last_not_of('0');
  const bool has_one =
      last != std::string_view::npos && text[last] == '.' && last + 1 < text.size();
  return has_one ? text.substr(0, last) : text;
}

std::int64_t as_integer(const Value& value) {
  if (const auto* integer = std::get_if<Integer>(&value)) return integer->value;
  if (const auto* text = std::get_if<std::string_view>(&value))
    return read_integer_literal(without_zero_fraction(*text)).value_or(0);
  if (const auto* number = std::get_if<double>(&value))
    return std::abs(*number) < 0x1p63 ? static_cast<std::int64_t>(*number)
                                      : std::numeric_limits<std::int64_t>::min();
  return std::holds_alternative<bool>(value) && is_true(value) ? 1 : 0;
}

double as_float(const Value& value) {
  if (const auto* number = std::get_if<double>(&value)) return *number;
  if (const auto* text = std::get_if<std::string_view>(&value))
    return read_number(*text).value_or(0);
  return static_cast<double>(as_integer(value));
}

// Unsigned, because an overflow wraps around.
template <typename Operation>
Returned fold_integers(const Call& call) {
  std::uint64_t result = 0;
  for (const Value& value : call.arguments) {
    const auto operand = static_cast<std::uint64_t>(as_integer(value));
    result = &value == call.arguments.data() ? operand : Operation{}(result, operand);
  }
  return Integer{static_cast<std::int64_t>(result), Integer::Type::kInt64};
}

template <bool WantsRemainder>
Returned divide_integers(const Call& call) {
  const std::int64_t a = as_integer(call.arguments[0]);
  const std::int64_t b = as_integer(call.arguments[1]);
  if (b == 0) return render_error("division by zero");
  if (b == -1 && a == std::numeric_limits<std::int64_t>::min())
    return Integer{WantsRemainder ? 0 : a, Integer::Type::kInt64};
  return Integer{WantsRemainder ? a % b : a / b, Integer::Type::kInt64};
}

template <typename Precedes>
Returned extreme_integer(const Call& call) {
  std::int64_t result = as_integer(call.arguments[0]);
  for (const Value& value : call.arguments)
    result = std::min(result, as_integer(value), Precedes{});
  return Integer{result, Integer::Type::kInt64};
}

template <typename Precedes>
Returned extreme_float(const Call& call) {
  double result = as_float(call.arguments[0]);
  for (const Value& value : call.arguments) {
    const double number = as_float(value);
    if (std::isnan(number) || Precedes{}(number, result)) result = number;
  }
  return Value{result};
}

Result<Decimal> as_decimal(const Value& value) {
  const double number = as_float(value);
  if (!std::isfinite(number)) return render_error("the number is not finite");
  return Decimal::of(number);
}

template <char Operator>
Returned fold_decimals(const Call& call) {
  if (call.arguments.empty()) return Value{0.0};
  Decimal result = TRY(as_decimal(call.arguments[0]));
  for (const Value& value : call.arguments.subspan(1)) {
    Decimal operand = TRY(as_decimal(value));
    const std::size_t places = result.places() + operand.places() + 16;
    TRY(call.scratch.spend(places * places));
    if (Operator == '/' && operand.digits.empty()) return render_error("division by zero");
    if (Operator == '-') operand.is_negative = !operand.is_negative;
    const auto operation = Operator == '*'   ? decimal_product
                           : Operator == '/' ? decimal_quotient
                                             : decimal_sum;
    result = operation(result, operand);
  }
  return Value{result.to_double()};
}

// A negative number is always rounded down, as in Loki.
Returned rounded(const Call& call) {
  const double threshold = call.arguments.size() > 2 ? as_float(call.arguments[2]) : 0.5;
  const double scale = std::pow(10.0, static_cast<double>(call.integer(1)));
  const double scaled = scale * as_float(call.arguments[0]);
  return Value{(scaled - std::trunc(scaled) >= threshold ? std::ceil(scaled) : std::floor(scaled)) /
               scale};
}

Returned duration_in_seconds(const Call& call) {
  const auto ns = read_duration_ns(call.text(0));
  if (!ns) return render_error("invalid duration");
  const std::int64_t seconds = *ns / 1'000'000'000;
  return Value{static_cast<double>(seconds) + static_cast<double>(*ns % 1'000'000'000) / 1e9};
}

Returned size_in_bytes(const Call& call) {
  const auto bytes = read_bytes(call.text(0));
  if (!bytes) return render_error("invalid size");
  return Value{static_cast<double>(*bytes)};
}

constexpr auto kNumberFunctions = std::to_array<Function>({
    {"int", "a",
     [](const Call& call) -> Returned { return Integer{as_integer(call.arguments[0])}; }},
    {"float64", "a",
     [](const Call& call) -> Returned { return Value{as_float(call.arguments[0])}; }},
    {"add", "a*", fold_integers<std::plus<>>},
    {"sub", "aa", fold_integers<std::minus<>>},
    {"mul", "aa*", fold_integers<std::multiplies<>>},
    {"div", "aa", divide_integers<false>},
    {"mod", "aa", divide_integers<true>},
    {"addf", "a*", fold_decimals<'+'>},
    {"subf", "aa*", fold_decimals<'-'>},
    {"mulf", "aa*", fold_decimals<'*'>},
    {"divf", "aa*", fold_decimals<'/'>},
    {"min", "aa*", extreme_integer<std::less<>>},
    {"max", "aa*", extreme_integer<std::greater<>>},
    {"minf", "aa*", extreme_float<std::less<>>},
    {"maxf", "aa*", extreme_float<std::greater<>>},
    {"ceil", "a",
     [](const Call& call) -> Returned { return Value{std::ceil(as_float(call.arguments[0]))}; }},
    {"floor", "a",
     [](const Call& call) -> Returned { return Value{std::floor(as_float(call.arguments[0]))}; }},
    {"round", "aia*", rounded},
    {"duration", "s", duration_in_seconds},
    {"duration_seconds", "s", duration_in_seconds},
    {"bytes", "s", size_in_bytes},
});

}  // namespace

std::span<const Function> number_functions() { return kNumberFunctions; }

}  // namespace lynxdb::logql::templates
