// The tests behind f=v, f IN (...), f<v and f LIKE v (docs/guide/search.md).
#include <algorithm>
#include <bitset>
#include <cmath>
#include <limits>
#include <string>
#include <unordered_set>
#include <vector>

#include "data/event/time/time_expression.h"
#include "platform/base/case_fold.h"
#include "platform/base/text.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/text_pattern.h"
#include "query/expression/nodes/values.h"
#include "query/expression/patterns/like_pattern.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::query {
namespace {

using event::ValueView;

constexpr std::int64_t kIntMin = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kIntMax = std::numeric_limits<std::int64_t>::max();
constexpr double kTwoTo63 = 9223372036854775808.0;
constexpr IntRange kNoInts{0, -1};

// The number that a value written without wildcards stands for.
std::optional<ValueView> number_of(const spl2::SearchPattern& value) {
  if (value.has_wildcard()) return std::nullopt;
  const std::optional<ValueView> number = event::parse_number(value.text);
  // An integer just below the smallest int must not be rounded to it.
  if (number && number->type() == event::Type::kFloat && number->as_float() == -kTwoTo63 &&
      value.rules.compares_wide_integers() && spl2::is_wide_integer(value.text))
    return ValueView::floating(std::nextafter(-kTwoTo63, -2 * kTwoTo63));
  return number && !number->is_null() ? number : std::nullopt;
}

std::optional<std::int64_t> time_of(const spl2::SearchPattern& value, std::int64_t now_ns) {
  if (value.has_wildcard()) return std::nullopt;
  return event::try_time_expression(value.text, now_ns);
}

int compare_numbers(ValueView a, ValueView b) {
  const bool a_int = a.type() == event::Type::kInt;
  const bool b_int = b.type() == event::Type::kInt;
  if (a_int && b_int) return a.as_int() < b.as_int() ? -1 : a.as_int() > b.as_int() ? 1 : 0;
  if (a_int) return event::compare_int_float(a.as_int(), b.as_float());
  if (b_int) return -event::compare_int_float(b.as_int(), a.as_float());
  return a.as_float() < b.as_float() ? -1 : a.as_float() > b.as_float() ? 1 : 0;
}

bool fits(spl2::Op op, int comparison) {
  switch (op) {
    case spl2::Op::kLt:
      return comparison < 0;
    case spl2::Op::kLe:
      return comparison <= 0;
    case spl2::Op::kGt:
      return comparison > 0;
    case spl2::Op::kGe:
      return comparison >= 0;
    case spl2::Op::kNe:
      return comparison != 0;
    default:
      return comparison == 0;
  }
}

// x < 2.5 is x <= 2 for ints, and so on. `bound` is finite.
IntRange ints_below(double bound) {
  if (bound < -kTwoTo63) return kNoInts;
  return {kIntMin, bound >= kTwoTo63 ? kIntMax : static_cast<std::int64_t>(std::floor(bound))};
}

IntRange ints_above(double bound) {
  if (bound >= kTwoTo63) return kNoInts;
  return {bound < -kTwoTo63 ? kIntMin : static_cast<std::int64_t>(std::ceil(bound)), kIntMax};
}

IntRange ints_that_fit(spl2::Op op, std::int64_t bound) {
  switch (op) {
    case spl2::Op::kLt:
      return bound == kIntMin ? kNoInts : IntRange{kIntMin, bound - 1};
    case spl2::Op::kLe:
      return {kIntMin, bound};
    case spl2::Op::kGt:
      return bound == kIntMax ? kNoInts : IntRange{bound + 1, kIntMax};
    case spl2::Op::kGe:
      return {bound, kIntMax};
    default:
      return {bound, bound};
  }
}

IntRange ints_that_fit(spl2::Op op, ValueView bound) {
  if (bound.type() == event::Type::kInt) return ints_that_fit(op, bound.as_int());
  const double value = bound.as_float();
  const bool integral = value == std::floor(value) && value >= -kTwoTo63 && value < kTwoTo63;
  if (integral) return ints_that_fit(op, static_cast<std::int64_t>(value));
  if (op == spl2::Op::kLt || op == spl2::Op::kLe) return ints_below(value);
  return op == spl2::Op::kGt || op == spl2::Op::kGe ? ints_above(value) : kNoInts;
}

// Nullopt for an int that no float is.
std::optional<FloatRange> floats_that_fit(spl2::Op op, ValueView bound) {
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  constexpr double kEnd = std::numeric_limits<double>::infinity();
  const bool is_int = bound.type() == event::Type::kInt;
  if (is_int && (bound.as_int() > kExactMax || bound.as_int() < -kExactMax)) return std::nullopt;
  const double value = is_int ? static_cast<double>(bound.as_int()) : bound.as_float();
  switch (op) {
    case spl2::Op::kLt:
      return FloatRange{-kEnd, std::nextafter(value, -kEnd)};
    case spl2::Op::kLe:
      return FloatRange{-kEnd, value};
    case spl2::Op::kGt:
      return FloatRange{std::nextafter(value, kEnd), kEnd};
    case spl2::Op::kGe:
      return FloatRange{value, kEnd};
    default:
      return FloatRange{value, value};
  }
}

// Bytes with ASCII letters folded, as memcmp would; the second text is folded already.
int compare_folded(std::string_view text, std::string_view folded) {
  const std::size_t size = std::min(text.size(), folded.size());
  for (std::size_t i = 0; i < size; ++i) {
    const char c = base::to_lower(text[i]);
    if (c != folded[i])
      return static_cast<unsigned char>(c) < static_cast<unsigned char>(folded[i]) ? -1 : 1;
  }
  return text.size() < folded.size() ? -1 : text.size() > folded.size() ? 1 : 0;
}

class EqualsCondition final : public ScalarCondition {
 public:
  EqualsCondition(const spl2::SearchPattern& value, std::int64_t now_ns)
      : pattern_(value, base::LetterCase::kIgnoreAscii),
        wildcard_(value.has_wildcard()),
        number_(number_of(value)),
        time_(time_of(value, now_ns)) {}

  bool text(std::string_view text) const override { return pattern_.matches(text); }

  bool number(ValueView number) const override {
    if (number_) return compare_numbers(number, *number_) == 0;
    return wildcard_ && pattern_.matches(event::text(number));
  }

  bool timestamp(std::int64_t ns) const override {
    return time_ == ns || pattern_.matches(event::text(ValueView::timestamp(ns)));
  }

  std::optional<IntRange> ints() const override {
    if (wildcard_) return std::nullopt;
    return number_ ? ints_that_fit(spl2::Op::kEq, *number_) : kNoInts;
  }
  std::optional<FloatRange> floats() const override {
    return number_ ? floats_that_fit(spl2::Op::kEq, *number_) : std::nullopt;
  }

 private:
  WildcardPattern pattern_;
  bool wildcard_;
  std::optional<ValueView> number_;
  std::optional<std::int64_t> time_;
};

// Plain values by hash; those with wildcards one after the other.
class AnyOfCondition final : public ScalarCondition {
 public:
  AnyOfCondition(std::span<const spl2::SearchPattern> values, std::int64_t now_ns) {
    for (const spl2::SearchPattern& value : values) {
      if (value.has_wildcard()) {
        patterns_.push_back(equals_condition(value, now_ns));
        continue;
      }
      if (needs_folding(value)) {
        folded_texts_.insert(base::fold_case(value.pieces.front()));
        continue;
      }
      texts_.insert(base::lower_case(value.pieces.empty() ? std::string() : value.pieces.front()));
      if (const auto time = time_of(value, now_ns)) times_.insert(*time);
      if (const auto number = number_of(value)) add_number(*number);
    }
    int_list_.assign(ints_.begin(), ints_.end());
    for (const std::string& text : texts_) outlines_.set(outline_of(text));
  }

  bool text(std::string_view text) const override {
    if (outlines_.test(outline_of(text)) && texts_.contains(base::lower_case(text))) return true;
    if (!folded_texts_.empty() && folded_texts_.contains(base::fold_case(text))) return true;
    return any_pattern([&](const ScalarCondition& condition) { return condition.text(text); });
  }

  bool number(ValueView number) const override {
    const bool listed = number.type() == event::Type::kInt ? ints_.contains(number.as_int())
                                                           : contains_float(number.as_float());
    return listed ||
           any_pattern([&](const ScalarCondition& condition) { return condition.number(number); });
  }

  bool timestamp(std::int64_t ns) const override {
    if (times_.contains(ns)) return true;
    if (texts_.contains(base::lower_case(event::text(ValueView::timestamp(ns))))) return true;
    return any_pattern([&](const ScalarCondition& condition) { return condition.timestamp(ns); });
  }

  const std::vector<std::int64_t>* int_list() const override {
    return patterns_.empty() ? &int_list_ : nullptr;
  }

 private:
  static constexpr std::size_t kOutlines = 4096;

  // Of the length and a few bytes, in any case: most texts are told apart without being folded.
  static std::size_t outline_of(std::string_view text) {
    std::size_t outline = text.size();
    if (text.empty()) return outline;
    for (const std::size_t at : {std::size_t{0}, text.size() / 3, text.size() / 2, text.size() - 1})
      outline = outline * 37 + (static_cast<unsigned char>(text[at]) | 0x20U);
    return outline % kOutlines;
  }

  // Numbers are kept as ints where they are whole, so that 5, 5.0 and 5e0 are one.
  void add_number(ValueView number) {
    const IntRange same = ints_that_fit(spl2::Op::kEq, number);
    if (same.low <= same.high)
      ints_.insert(same.low);
    else
      floats_.insert(number.as_float());
  }

  bool contains_float(double value) const {
    const IntRange same = ints_that_fit(spl2::Op::kEq, ValueView::floating(value));
    return same.low <= same.high ? ints_.contains(same.low) : floats_.contains(value);
  }

  template <typename Ask>
  bool any_pattern(Ask&& ask) const {
    return std::any_of(patterns_.begin(), patterns_.end(),
                       [&](const ScalarConditionPtr& condition) { return ask(*condition); });
  }

  std::unordered_set<std::string> texts_;
  std::bitset<kOutlines> outlines_;  // Of texts_.
  std::unordered_set<std::string> folded_texts_;
  std::unordered_set<std::int64_t> ints_;
  std::vector<std::int64_t> int_list_;  // The same.
  std::unordered_set<double> floats_;
  std::unordered_set<std::int64_t> times_;
  std::vector<ScalarConditionPtr> patterns_;
};

class OrderCondition final : public ScalarCondition {
 public:
  OrderCondition(spl2::Op op, const spl2::SearchPattern& value, std::int64_t now_ns)
      : op_(op),
        compares_digits_(value.rules.compares_wide_integers()),
        folds_(needs_folding(value)),
        folded_(folds_ ? base::fold_case(value.text) : base::lower_case(value.text)),
        number_(number_of(value)),
        time_(time_of(value, now_ns)) {}

  bool text(std::string_view text) const override {
    if (!number_)
      return fits(op_, compare_folded(folds_ ? base::fold_beyond_ascii(text) : text, folded_));
    if (compares_digits_ && spl2::is_wide_integer(text))
      return compare_values(op_, ValueView::string(text), ValueView::string(folded_), 0,
                            WideIntegers::kLiteral) == true;
    const std::optional<ValueView> number = event::parse_number(text);
    return number && !number->is_null() && fits(op_, compare_numbers(*number, *number_));
  }

  bool number(ValueView number) const override {
    if (number_) return fits(op_, compare_numbers(number, *number_));
    return fits(op_, compare_folded(event::text(number), folded_));
  }

  bool timestamp(std::int64_t ns) const override {
    if (time_) return fits(op_, ns < *time_ ? -1 : ns > *time_ ? 1 : 0);
    return fits(op_, compare_folded(event::text(ValueView::timestamp(ns)), folded_));
  }

  std::optional<IntRange> ints() const override {
    return number_ ? std::optional(ints_that_fit(op_, *number_)) : std::nullopt;
  }
  std::optional<FloatRange> floats() const override {
    return number_ ? floats_that_fit(op_, *number_) : std::nullopt;
  }
  std::optional<IntRange> timestamps() const override {
    return time_ ? std::optional(ints_that_fit(op_, *time_)) : std::nullopt;
  }

 private:
  spl2::Op op_;
  bool compares_digits_;
  bool folds_;
  std::string folded_;
  std::optional<ValueView> number_;
  std::optional<std::int64_t> time_;
};

class LikeCondition final : public ScalarCondition {
 public:
  explicit LikeCondition(const spl2::SearchPattern& value)
      : pattern_(value.text, /*ignore_case=*/true, value.rules) {}
  bool text(std::string_view text) const override { return pattern_.matches(text); }

 private:
  LikePattern pattern_;
};

}  // namespace

ScalarConditionPtr equals_condition(const spl2::SearchPattern& value, std::int64_t now_ns) {
  return std::make_unique<EqualsCondition>(value, now_ns);
}

ScalarConditionPtr any_of_condition(std::span<const spl2::SearchPattern> values,
                                    std::int64_t now_ns) {
  return std::make_unique<AnyOfCondition>(values, now_ns);
}

ScalarConditionPtr order_condition(spl2::Op op, const spl2::SearchPattern& value,
                                   std::int64_t now_ns) {
  return std::make_unique<OrderCondition>(op, value, now_ns);
}

ScalarConditionPtr like_condition(const spl2::SearchPattern& value) {
  return std::make_unique<LikeCondition>(value);
}

}  // namespace lynxdb::query
