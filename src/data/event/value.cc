#include "data/event/value.h"

#include <bit>
#include <charconv>
#include <cmath>
#include <limits>

#include "data/event/column.h"
#include "data/event/plain_decimal.h"
#include "data/event/time/civil.h"
#include "platform/base/ascii.h"
#include "platform/base/check.h"
#include "platform/base/text.h"

namespace lynxdb::event {

std::string_view to_string(Type type) {
  constexpr std::string_view kTypeNames[] = {"null",      "bool",   "int", "float",
                                             "timestamp", "string", "list"};
  return kTypeNames[static_cast<std::size_t>(type)];
}

// --- Value ---------------------------------------------------------------------------------------

Value Value::boolean(bool v) { return Value(Type::kBool, v ? 1 : 0); }
Value Value::integer(std::int64_t v) { return Value(Type::kInt, v); }
Value Value::timestamp(std::int64_t ns) { return Value(Type::kTimestamp, ns); }

Value Value::floating(double v, std::uint8_t fraction_digits) {
  if (!std::isfinite(v)) return {};
  return Value(Type::kFloat, std::bit_cast<std::int64_t>(v), fraction_digits);
}

Value Value::string(std::string v) {
  Value value(Type::kString, 0);
  value.string_ = std::move(v);
  return value;
}

Value Value::list(std::vector<Value> v) {
  Value value;
  for (Value& element : v) {
    if (element.is_null()) continue;
    if (element.type_ == Type::kList) {
      for (Value& inner : element.list_) value.list_.push_back(std::move(inner));
    } else {
      value.list_.push_back(std::move(element));
    }
  }
  if (!value.list_.empty()) value.type_ = Type::kList;
  return value;
}

bool operator==(const Value& a, const Value& b) {
  if (a.type_ != b.type_) return false;
  switch (a.type_) {
    case Type::kNull:
      return true;
    case Type::kFloat:
      return a.as_float() == b.as_float() && a.fraction_digits_ == b.fraction_digits_;
    case Type::kString:
      return a.string_ == b.string_;
    case Type::kList:
      return a.list_ == b.list_;
    default:
      return a.word_ == b.word_;
  }
}

// --- ValueView -----------------------------------------------------------------------------------

ValueView::ValueView(const Value& value)
    : type_(value.type()), fraction_digits_(value.fraction_digits()), word_(value.as_int()) {
  if (type_ == Type::kString) {
    pointer_ = value.as_string().data();
    word_ = static_cast<std::int64_t>(value.as_string().size());
  } else if (type_ == Type::kList) {
    list_is_values_ = true;
    pointer_ = value.as_list().data();
    size_ = static_cast<std::uint32_t>(value.as_list().size());
    word_ = 0;
  }
}

ValueView ValueView::list(const Column& elements, std::uint32_t begin, std::uint32_t size) {
  if (size == 0) return {};
  ValueView view(Type::kList, begin);
  view.pointer_ = &elements;
  view.size_ = size;
  return view;
}

ValueView ValueView::list_at(std::size_t i) const {
  LYNXDB_DCHECK(i < size_);
  if (list_is_values_) return {static_cast<const Value*>(pointer_)[i]};
  return static_cast<const Column*>(pointer_)->view(static_cast<std::size_t>(word_) + i);
}

Value ValueView::to_value() const {
  switch (type_) {
    case Type::kNull:
      return {};
    case Type::kBool:
      return Value::boolean(as_bool());
    case Type::kInt:
      return Value::integer(word_);
    case Type::kFloat:
      return Value::floating(as_float(), fraction_digits_);
    case Type::kTimestamp:
      return Value::timestamp(word_);
    case Type::kString:
      return Value::string(std::string(as_string()));
    case Type::kList: {
      std::vector<Value> elements;
      elements.reserve(size_);
      for (std::size_t i = 0; i < size_; ++i) elements.push_back(list_at(i).to_value());
      return Value::list(std::move(elements));
    }
  }
  return {};
}

// --- Numbers -------------------------------------------------------------------------------------

using base::is_digit;

std::optional<ValueView> parse_number(std::string_view text) {
  ValueView plain;
  if (visit_plain_decimal(
          text, [&](std::int64_t v) { plain = ValueView::integer(v); },
          [&](double v) { plain = ValueView::floating(v); }))
    return plain;
  text = base::trim(text);
  std::string_view digits = text;
  if (!digits.empty() && (digits.front() == '+' || digits.front() == '-')) digits.remove_prefix(1);
  std::size_t i = 0;
  while (i < digits.size() && is_digit(digits[i])) ++i;
  if (i == 0) return std::nullopt;
  bool integral = true;
  if (i < digits.size() && digits[i] == '.') {
    const std::size_t fraction = ++i;
    while (i < digits.size() && is_digit(digits[i])) ++i;
    if (i == fraction) return std::nullopt;
    integral = false;
  }
  if (i < digits.size() && (digits[i] == 'e' || digits[i] == 'E')) {
    ++i;
    if (i < digits.size() && (digits[i] == '+' || digits[i] == '-')) ++i;
    const std::size_t exponent = i;
    while (i < digits.size() && is_digit(digits[i])) ++i;
    if (i == exponent) return std::nullopt;
    integral = false;
  }
  if (i != digits.size()) return std::nullopt;

  // std::from_chars takes a minus but no plus.
  const std::string_view number = text.front() == '+' ? digits : text;
  if (integral) {
    std::int64_t value = 0;
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), value);
    if (error == std::errc{}) return ValueView::integer(value);
  }
  double value = 0;
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), value);
  if (error == std::errc::result_out_of_range) {
    // Too large is no finite number; too small is zero. from_chars does not say which: the exponent
    // does.
    const std::size_t e = number.find_first_of("eE");
    const bool tiny = e != std::string_view::npos && e + 1 < number.size() && number[e + 1] == '-';
    return tiny ? ValueView::floating(0.0) : ValueView();
  }
  return ValueView::floating(value);
}

ValueView as_written(ValueView number, std::string_view text) {
  if (number.type() != Type::kFloat || !text.ends_with('0') || text.starts_with('+')) return number;
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos || text.find_first_of("eE", point) != std::string_view::npos)
    return number;
  const std::size_t digits = text.size() - point - 1;
  if (digits > kFractionDigitsMax) return number;
  const ValueView written =
      ValueView::floating(number.as_float(), static_cast<std::uint8_t>(digits));
  // So many digits survive in every float; where there are more, that is tried.
  constexpr std::size_t kDigitsKept = std::numeric_limits<double>::digits10;
  return text.size() <= kDigitsKept + 1 || event::text(written) == text ? written : number;
}

double epoch_seconds(std::int64_t ns) {
  // Whole seconds and the fraction are exact on their own; only their sum is rounded.
  const std::int64_t seconds = ns / kNsPerSecond;
  return static_cast<double>(seconds) + static_cast<double>(ns - seconds * kNsPerSecond) / 1e9;
}

ValueView to_number(ValueView value) {
  switch (value.type()) {
    case Type::kInt:
      return value;
    case Type::kFloat:
      return value.plain();
    case Type::kBool:
      return ValueView::integer(value.as_bool() ? 1 : 0);
    case Type::kTimestamp:
      return ValueView::floating(epoch_seconds(value.as_int()));
    case Type::kString:
      return parse_number(value.as_string()).value_or(ValueView());
    case Type::kList:
      return value.list_size() == 1 ? to_number(value.list_at(0)) : ValueView();
    case Type::kNull:
      return {};
  }
  return {};
}

// --- Order ---------------------------------------------------------------------------------------

int compare_int_float(std::int64_t a, double b) {
  // 2^63 is exact in double: everything at or beyond it is outside int64.
  if (b >= 9223372036854775808.0) return -1;
  if (b < -9223372036854775808.0) return 1;
  const double whole = std::trunc(b);
  const auto b_int = static_cast<std::int64_t>(whole);
  if (a != b_int) return a < b_int ? -1 : 1;
  if (b == whole) return 0;
  return b > whole ? -1 : 1;
}

namespace {

template <typename T>
int three_way(const T& a, const T& b) {
  return a < b ? -1 : (b < a ? 1 : 0);
}

enum Rank { kRankNull, kRankBool, kRankNumber, kRankTimestamp, kRankText };

struct Ranked {
  Rank rank = kRankNull;
  ValueView value;            // A number for kRankNumber, also when it came as text.
  std::string_view digits{};  // Of an integer beyond 64 bits that came as text.
};

std::string_view digits_of(std::string_view text) {
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  const bool integral = digits.find_first_not_of("0123456789") == std::string_view::npos;
  return integral && !digits.starts_with('0') ? text : std::string_view();
}

Ranked ranked(ValueView value) {
  switch (value.type()) {
    case Type::kNull:
      return {};
    case Type::kBool:
      return {kRankBool, value};
    case Type::kInt:
    case Type::kFloat:
      return {kRankNumber, value};
    case Type::kTimestamp:
      return {kRankTimestamp, value};
    case Type::kString: {
      const std::optional<ValueView> number = parse_number(value.as_string());
      if (!number || number->is_null()) return {kRankText, value};
      if (number->type() == Type::kInt) return {kRankNumber, *number};
      return {kRankNumber, *number, digits_of(value.as_string())};
    }
    case Type::kList:
      return ranked(value.list_at(0));
  }
  return {};
}

int compare_numbers(ValueView a, ValueView b) {
  if (a.type() == Type::kInt && b.type() == Type::kInt) return three_way(a.as_int(), b.as_int());
  if (a.type() == Type::kInt) return compare_int_float(a.as_int(), b.as_float());
  if (b.type() == Type::kInt) return -compare_int_float(b.as_int(), a.as_float());
  return three_way(a.as_float(), b.as_float());
}

// Of numbers that are equal as floats. Those that are no such integers come first.
int compare_digits(std::string_view a, std::string_view b) {
  if (a.empty() || b.empty()) return three_way(a.size(), b.size());
  const int order = a.size() != b.size() ? three_way(a.size(), b.size()) : a.compare(b);
  return a.starts_with('-') ? -order : order;
}

}  // namespace

int sort_compare(ValueView a, ValueView b) {
  const auto is_number = [](ValueView v) {
    return v.type() == Type::kInt || v.type() == Type::kFloat;
  };
  if (is_number(a) && is_number(b)) return compare_numbers(a, b);
  const Ranked left = ranked(a);
  const Ranked right = ranked(b);
  if (left.rank != right.rank) return left.rank < right.rank ? -1 : 1;
  switch (left.rank) {
    case kRankNull:
      return 0;
    case kRankBool:
      return three_way(left.value.as_bool(), right.value.as_bool());
    case kRankNumber: {
      const int order = compare_numbers(left.value, right.value);
      return order != 0 ? order : compare_digits(left.digits, right.digits);
    }
    case kRankTimestamp:
      return three_way(left.value.as_int(), right.value.as_int());
    case kRankText:
      return left.value.as_string().compare(right.value.as_string());
  }
  return 0;
}

}  // namespace lynxdb::event
