#include "query/expression/nodes/values.h"

#include <strings.h>
#include <algorithm>
#include <cmath>
#include <compare>
#include <string>
#include <utility>
#include <vector>

#include "data/event/time/time_expression.h"
#include "query/execution/event_names.h"
#include "query/execution/interrupted.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::query {

using spl2::Op;

namespace {

constexpr std::int64_t kNsPerSecond = 1'000'000'000;

// How two scalars stand to each other. Unordered ones are different.
using Relation = std::partial_ordering;

bool is_number(Type type) { return type == Type::kInt || type == Type::kFloat; }

Relation relate_numbers(ValueView a, ValueView b) {
  if (a.type() == Type::kInt && b.type() == Type::kInt) return a.as_int() <=> b.as_int();
  if (a.type() == Type::kInt) return event::compare_int_float(a.as_int(), b.as_float()) <=> 0;
  if (b.type() == Type::kInt) return 0 <=> event::compare_int_float(b.as_int(), a.as_float());
  return a.as_float() <=> b.as_float();
}

// Of two numbers or numeric texts that are equal as floats.
Relation relate_digits(ValueView a, ValueView b) {
  const auto is_wide = [](ValueView v) {
    return v.type() == Type::kString && spl2::is_wide_integer(v.as_string());
  };
  if (is_wide(a) && is_wide(b)) return event::sort_compare(a, b) <=> 0;
  // Only the smallest int equals a wider one as a float.
  if (is_wide(a) && event::to_number(b).type() == Type::kInt) return Relation::less;
  if (is_wide(b) && event::to_number(a).type() == Type::kInt) return Relation::greater;
  return Relation::equivalent;
}

// Of numbers and texts. Unordered unless both are numeric.
Relation relate_by_value(ValueView a, ValueView b, WideIntegers wide) {
  const ValueView left = event::to_number(a);
  const ValueView right = left.is_null() ? left : event::to_number(b);
  if (right.is_null()) return Relation::unordered;
  const Relation relation = relate_numbers(left, right);
  return relation != Relation::equivalent || wide == WideIntegers::kRounded ? relation
                                                                            : relate_digits(a, b);
}

// Strings are equal by bytes; in order, two numbers go by value.
Relation relate_texts(ValueView a, ValueView b, bool ordering, WideIntegers wide) {
  if (wide == WideIntegers::kLiteral) return relate_by_value(a, b, wide);
  const Relation relation = ordering ? relate_by_value(a, b, wide) : Relation::unordered;
  return relation != Relation::unordered ? relation : a.as_string() <=> b.as_string();
}

Relation relate_bool(bool a, ValueView b) {
  const ValueView number = ValueView::integer(a ? 1 : 0);
  if (b.type() == Type::kBool) return a <=> b.as_bool();
  if (is_number(b.type())) return relate_numbers(number, b);
  if (b.type() != Type::kString) return Relation::unordered;
  const std::optional<bool> parsed = parse_bool(b.as_string());
  return parsed ? a <=> *parsed : Relation::unordered;
}

Relation relate_timestamp(std::int64_t ns, ValueView b, std::int64_t now_ns) {
  // A float carries epoch seconds to about 200 ns only: equality must not ask for more.
  if (b.type() == Type::kFloat) return event::epoch_seconds(ns) <=> b.as_float();
  if (b.type() == Type::kInt) return __int128{ns} <=> __int128{b.as_int()} * kNsPerSecond;
  if (b.type() == Type::kBool) return Relation::unordered;
  const std::optional<std::int64_t> other = time_of(b, now_ns);
  return other ? ns <=> *other : Relation::unordered;
}

Relation relate_scalars(ValueView a, ValueView b, bool ordering, std::int64_t now_ns,
                        WideIntegers wide) {
  if (a.type() == Type::kString && b.type() == Type::kString)
    return relate_texts(a, b, ordering, wide);
  if (a.type() == Type::kTimestamp) return relate_timestamp(a.as_int(), b, now_ns);
  if (b.type() == Type::kTimestamp) return 0 <=> relate_timestamp(b.as_int(), a, now_ns);
  if (a.type() == Type::kBool) return relate_bool(a.as_bool(), b);
  if (b.type() == Type::kBool) return 0 <=> relate_bool(b.as_bool(), a);
  if (is_number(a.type()) && is_number(b.type())) return relate_numbers(a, b);
  return relate_by_value(a, b, wide);
}

std::optional<bool> holds(Op op, Relation relation) {
  if (op == Op::kEq || op == Op::kNe) return std::is_eq(relation) == (op == Op::kEq);
  if (relation == Relation::unordered) return std::nullopt;
  switch (op) {
    case Op::kLt:
      return relation == Relation::less;
    case Op::kLe:
      return relation != Relation::greater;
    case Op::kGt:
      return relation == Relation::greater;
    default:
      return relation != Relation::less;
  }
}

// True when any pair of elements fits; null when none does but some have no order.
std::optional<bool> any_element(Op op, ValueView a, ValueView b, std::int64_t now_ns,
                                WideIntegers wide) {
  const bool list_left = a.type() == Type::kList;
  const ValueView list = list_left ? a : b;
  // Two lists take quadratic time.
  constexpr std::size_t kStepsPerPair = 64;
  if (interrupted_before(list.list_size() * kStepsPerPair)) return false;
  std::optional<bool> result = false;
  for (std::size_t i = 0; i < list.list_size(); ++i) {
    const std::optional<bool> one = list_left
                                        ? compare_values(op, list.list_at(i), b, now_ns, wide)
                                        : compare_values(op, a, list.list_at(i), now_ns, wide);
    if (one == true) return true;
    if (!one) result = std::nullopt;
  }
  return result;
}

}  // namespace

std::optional<bool> compare_values(Op op, ValueView a, ValueView b, std::int64_t now_ns,
                                   WideIntegers wide) {
  if (a.is_null() || b.is_null()) return std::nullopt;
  if (a.type() == Type::kList || b.type() == Type::kList) {
    if (op == Op::kNe) return !*any_element(Op::kEq, a, b, now_ns, wide);
    return any_element(op, a, b, now_ns, wide);
  }
  const bool ordering = op != Op::kEq && op != Op::kNe;
  return holds(op, relate_scalars(a, b, ordering, now_ns, wide));
}

std::optional<std::int64_t> timestamp_of_seconds(std::int64_t seconds) {
  std::int64_t ns = 0;
  if (__builtin_mul_overflow(seconds, kNsPerSecond, &ns)) return std::nullopt;
  return ns;
}

std::optional<std::int64_t> timestamp_of_seconds(double seconds) {
  const double whole = std::floor(seconds);
  // One second inside the limits, so that adding the fraction cannot overflow.
  constexpr double kSecondsMax = 9'223'372'035.0;
  if (!(whole >= -kSecondsMax && whole <= kSecondsMax)) return std::nullopt;
  const double fraction = (seconds - whole) * static_cast<double>(kNsPerSecond);
  return static_cast<std::int64_t>(whole) * kNsPerSecond + std::llround(fraction);
}

std::optional<std::int64_t> rounded_timestamp_of_seconds(double seconds) {
  // From here on, neighbouring floats are about a nanosecond or more apart.
  constexpr double kCoarseSeconds = 1U << 22U;
  if (std::abs(seconds) < kCoarseSeconds) return timestamp_of_seconds(seconds);
  const double whole = std::floor(seconds);
  const std::optional<std::int64_t> ns = timestamp_of_seconds(whole);
  if (!ns) return std::nullopt;
  return *ns + (std::llround((seconds - whole) * 1e6) * 1'000);
}

std::optional<std::int64_t> time_of(ValueView value, std::int64_t now_ns) {
  value = single(value);
  switch (value.type()) {
    case Type::kTimestamp:
      return value.as_int();
    case Type::kInt:
      return timestamp_of_seconds(value.as_int());
    case Type::kFloat:
      return timestamp_of_seconds(value.as_float());
    case Type::kString:
      return event::try_time_expression(value.as_string(), now_ns);
    default:
      return std::nullopt;
  }
}

namespace {

ValueView float_arithmetic(Op op, double a, double b) {
  switch (op) {
    case Op::kAdd:
      return ValueView::floating(a + b);
    case Op::kSub:
      return ValueView::floating(a - b);
    case Op::kMul:
      return ValueView::floating(a * b);
    case Op::kDiv:
      return ValueView::floating(a / b);
    default:
      return ValueView::floating(std::fmod(a, b));
  }
}

// Quotients and results beyond 64 bits are floats.
ValueView int_arithmetic(Op op, std::int64_t a, std::int64_t b) {
  // The smallest int % -1 is 0, but traps on most machines.
  if (op == Op::kMod) return b == 0 ? ValueView() : ValueView::integer(b == -1 ? 0 : a % b);
  std::int64_t result = 0;
  if ((op == Op::kAdd && !__builtin_add_overflow(a, b, &result)) ||
      (op == Op::kSub && !__builtin_sub_overflow(a, b, &result)) ||
      (op == Op::kMul && !__builtin_mul_overflow(a, b, &result)))
    return ValueView::integer(result);
  return float_arithmetic(op, static_cast<double>(a), static_cast<double>(b));
}

ValueView seconds_between(__int128 from_ns, __int128 to_ns) {
  return ValueView::floating(static_cast<double>(to_ns - from_ns) /
                             static_cast<double>(kNsPerSecond));
}

// timestamp +/- number: moved by seconds, or the distance to the epoch time that is taken away.
ValueView move_timestamp(std::int64_t ns, ValueView seconds, bool forward, TimeOperand operand) {
  const bool is_duration = operand == TimeOperand::kDuration;
  const std::optional<std::int64_t> distance =
      seconds.type() == Type::kInt ? timestamp_of_seconds(seconds.as_int())
      : is_duration                ? timestamp_of_seconds(seconds.as_float())
                                   : rounded_timestamp_of_seconds(seconds.as_float());
  const double back = forward ? -number_as_double(seconds) : number_as_double(seconds);
  if (!is_duration && back >= (operand == TimeOperand::kData ? 1e8 : 9e8))
    return distance ? seconds_between(forward ? -*distance : *distance, ns)
                    : ValueView::floating(event::epoch_seconds(ns) - back);
  std::int64_t result = 0;
  if (!distance) return {};
  const bool overflow = forward ? __builtin_add_overflow(ns, *distance, &result)
                                : __builtin_sub_overflow(ns, *distance, &result);
  return overflow ? ValueView() : ValueView::timestamp(result);
}

}  // namespace

ValueView arithmetic_values(Op op, ValueView a, ValueView b, std::string& joined,
                            TimeOperand operand) {
  a = single(a);
  b = single(b);
  const bool a_is_time = a.type() == Type::kTimestamp;
  const bool b_is_time = b.type() == Type::kTimestamp;
  if (a_is_time && b_is_time && op == Op::kSub) return seconds_between(b.as_int(), a.as_int());
  const ValueView x = event::to_number(a);
  const ValueView y = event::to_number(b);
  if (x.is_null() || y.is_null()) {
    if (op != Op::kAdd || a.type() != Type::kString || b.type() != Type::kString) return {};
    joined.assign(a.as_string()).append(b.as_string());
    return ValueView::string(joined);
  }
  if (a_is_time && !b_is_time && (op == Op::kAdd || op == Op::kSub))
    return move_timestamp(a.as_int(), y, op == Op::kAdd, operand);
  if (b_is_time && !a_is_time && op == Op::kAdd)
    return move_timestamp(b.as_int(), x, true, operand);
  if (x.type() == Type::kInt && y.type() == Type::kInt)
    return int_arithmetic(op, x.as_int(), y.as_int());
  return float_arithmetic(op, number_as_double(x), number_as_double(y));
}

ValueView negate_value(ValueView value) {
  const ValueView number = event::to_number(single(value));
  if (number.type() == Type::kInt) return int_arithmetic(Op::kSub, 0, number.as_int());
  return number.is_null() ? number : ValueView::floating(-number.as_float());
}

std::string_view text_of(ValueView value, std::string& scratch) {
  if (value.type() == Type::kString) return value.as_string();
  scratch.clear();
  event::append_text(value, scratch);
  return scratch;
}

std::optional<bool> parse_bool(std::string_view text) {
  if (text.size() == 4 && ::strncasecmp(text.data(), "true", 4) == 0) return true;
  if (text.size() == 5 && ::strncasecmp(text.data(), "false", 5) == 0) return false;
  return std::nullopt;
}

int compare_text_first(ValueView a, ValueView b) {
  const auto is_plain_text = [](ValueView value) {
    return value.type() == Type::kString && event::to_number(value).is_null();
  };
  const int order = event::sort_compare(a, b);
  const bool texts_differ =
      order != 0 && is_plain_text(order > 0 ? a : b) && !is_plain_text(order > 0 ? b : a);
  return texts_differ ? -order : order;
}

void sort_as_text(std::vector<event::Value>& values) {
  std::vector<std::pair<std::string, std::size_t>> order;
  for (std::size_t i = 0; i < values.size(); ++i) order.emplace_back(event::text(values[i]), i);
  std::ranges::sort(order);
  std::vector<event::Value> sorted;
  for (const auto& [text, place] : order) sorted.push_back(std::move(values[place]));
  values = std::move(sorted);
}

}  // namespace lynxdb::query
