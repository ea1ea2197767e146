#include "query/expression/buckets/number_bucket.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "platform/base/byte_block.h"
#include "query/expression/buckets/shortest_decimal.h"

namespace lynxdb::query {
namespace {

constexpr double kExactMax = 0x1p52;    // Floats below have all ints, and halves between them.
constexpr std::int64_t kPowerMax = 22;  // 10^22 is the largest power of ten that a float has.

// Of magnitudes below kExactMax, without the call that std::floor is before SSE4.1.
double floor_of_small(double value) {
  const auto whole = static_cast<double>(static_cast<std::int64_t>(value));
  return whole - (whole > value ? 1 : 0);
}

// As NumberBuckets::floor_float, several at a time. False if a value is too large for that.
LYNXDB_TARGET_AVX2 bool floor_to_whole_span(std::span<const double> values, double span,
                                            double* bounds) {
  std::uint64_t too_large = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    too_large |= std::abs(values[i]) < kExactMax ? 0 : 1;
    bounds[i] = std::floor(std::floor(values[i]) / span) * span + 0.0;  // Never -0.0.
  }
  return too_large == 0;
}

}  // namespace

NumberBuckets::NumberBuckets(double span, bool is_int) : span_(span), is_int_(is_int) {
  const ShortestDecimal shown = shortest_decimal(span);
  // Digits behind the point.
  const auto decimals = std::max<std::int64_t>(std::ssize(shown.digits) - 1 - shown.exponent, 0);
  if (decimals > kPowerMax) return;
  units_per_one_ = std::pow(10.0, static_cast<double>(decimals));
  const double units = std::round(span * units_per_one_);
  if (units < kExactMax) span_units_ = units;
}

event::Value NumberBuckets::floor(event::ValueView number) const {
  if (number.type() == event::Type::kFloat)
    return event::Value::floating(floor_float(number.as_float()));
  if (number.type() != event::Type::kInt) return {};
  if (is_int_) return floor_int(number.as_int());
  return event::Value::floating(floor_float(static_cast<double>(number.as_int())));
}

event::ColumnPtr NumberBuckets::floor(const event::Column& numbers) const {
  if (numbers.kind() == event::Kind::kFloat) {
    std::vector<double> bounds(numbers.size());
    const bool is_whole_span = units_per_one_ == 1 && span_units_ != 0;
    if (!is_whole_span || !base::has_avx2() ||
        !floor_to_whole_span(numbers.float_values(), span_units_, bounds.data()))
      std::ranges::transform(numbers.float_values(), bounds.begin(),
                             [this](double value) { return floor_float(value); });
    return event::Column::floats(std::move(bounds), numbers.null_bitmap());
  }
  if (numbers.kind() != event::Kind::kInt || !is_int_) return nullptr;
  const std::int64_t span = std::llround(span_);
  std::vector<std::int64_t> bounds(numbers.int_values().begin(), numbers.int_values().end());
  for (std::int64_t& value : bounds) {
    if (value < 0) return nullptr;
    value -= value % span;
  }
  return event::Column::ints(std::move(bounds), numbers.null_bitmap());
}

event::Value NumberBuckets::floor_int(std::int64_t value) const {
  const std::int64_t span = std::llround(span_);
  std::int64_t rest = value % span;
  if (rest < 0) rest += span;
  std::int64_t bound = 0;
  if (__builtin_sub_overflow(value, rest, &bound)) return {};
  return event::Value::integer(bound);
}

double NumberBuckets::floor_float(double value) const {
  const double scaled = value * units_per_one_;
  if (span_units_ == 0 || !(std::abs(scaled) < kExactMax)) return std::floor(value / span_) * span_;
  // Whole units of the decimal: a quotient of exact numbers is the float nearest to it, the one
  // that its text stands for.
  if (units_per_one_ == 1) return floor_of_small(floor_of_small(value) / span_units_) * span_units_;
  double units = std::round(scaled);
  if (units / units_per_one_ > value) units -= 1;
  return floor_of_small(units / span_units_) * span_units_ / units_per_one_;
}

}  // namespace lynxdb::query
