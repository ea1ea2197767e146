// IN and BETWEEN. Long IN lists of constants are looked up by hash; what the hashes cannot answer
// goes through compare_values.
#include <algorithm>
#include <bit>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cmath>
#include <functional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "platform/base/text_hash.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

using spl2::Op;

namespace {

// Numbers by exact value, ints and floats alike: 1 and 1.0 are the same.
class NumberSet {
 public:
  void insert(ValueView number) {
    if (const auto whole = as_int(number))
      ints_.insert(*whole);
    else
      floats_.insert(number.as_float());
  }
  bool contains(ValueView number) const {
    if (const auto whole = as_int(number)) return ints_.contains(*whole);
    return floats_.contains(number.as_float());
  }
  bool empty() const { return ints_.empty() && floats_.empty(); }
  const std::unordered_set<std::int64_t>& ints() const { return ints_; }

 private:
  static std::optional<std::int64_t> as_int(ValueView number) {
    if (number.type() == Type::kInt) return number.as_int();
    const double value = number.as_float();
    if (value != std::trunc(value) || value < -9223372036854775808.0 ||
        value >= 9223372036854775808.0)
      return std::nullopt;
    return static_cast<std::int64_t>(value);
  }

  std::unordered_set<std::int64_t> ints_;
  std::unordered_set<double> floats_;
};

// One bit for each of some ints. Of all others, about one in 64 or fewer finds its bit set.
class IntFilter {
 public:
  explicit IntFilter(std::size_t count)
      : words_(std::bit_ceil(std::max<std::size_t>(count, 64))),
        shift_(static_cast<unsigned>(std::countl_zero(words_.size() * 64 - 1))) {}

  void insert(std::int64_t number) {
    words_[bit_of(number) / 64] |= std::uint64_t{1} << (bit_of(number) % 64);
  }
  bool may_contain(std::int64_t number) const {
    return (words_[bit_of(number) / 64] >> (bit_of(number) % 64) & 1U) != 0;
  }

 private:
  std::uint64_t bit_of(std::int64_t number) const {
    return static_cast<std::uint64_t>(number) * 0x9e37'79b9'7f4a'7c15U >> shift_;
  }

  std::vector<std::uint64_t> words_;
  unsigned shift_;
};

// A list of constants, split by what they can be equal to.
class ConstantSet {
 public:
  explicit ConstantSet(std::span<const Value> items, std::int64_t now_ns)
      : now_ns_(now_ns), int_filter_(items.size()) {
    for (const Value& item : items) add(item);
    for (const NumberSet* numbers : {&numbers_, &numbers_in_text_})
      ints_.insert(numbers->ints().begin(), numbers->ints().end());
    for (const std::int64_t number : ints_) int_filter_.insert(number);
  }

  // true, false, or unknown when no item is equal and one is null.
  std::uint8_t contains(ValueView value) const {
    if (value.is_null()) return kUnknown;
    return fits(value) ? kTrue : miss();
  }

  // The same for each row.
  std::vector<std::uint8_t> contains(const event::Column& column) const {
    if (column.kind() == Kind::kInt && others_.empty()) return contains_ints(column);
    if (column.kind() == Kind::kString && others_.empty() && numbers_.empty())
      return contains_texts(column);
    std::vector<std::uint8_t> result(column.size());
    for (std::size_t row = 0; row < result.size(); ++row) result[row] = contains(column.view(row));
    return result;
  }

 private:
  std::uint8_t miss() const { return has_null_ ? kUnknown : kFalse; }

  std::vector<std::uint8_t> contains_ints(const event::Column& column) const {
    std::vector<std::uint8_t> result = column.null_flags();
    std::ranges::replace(result, 0, miss());
    static_assert(kUnknown == 1);
    const std::span<const std::int64_t> values = column.int_values();
    column.null_bitmap().for_each_present(values.size(), [&](std::size_t row) {
      if (!int_filter_.may_contain(values[row])) return;
      result[row] = ints_.contains(values[row]) ? kTrue : miss();
    });
    return result;
  }

  std::vector<std::uint8_t> contains_texts(const event::Column& column) const {
    const std::span<const std::string_view> texts = column.string_values();
    std::vector<std::uint8_t> result(texts.size(), kUnknown);
    column.null_bitmap().for_each_present(texts.size(), [&](std::size_t row) {
      result[row] = texts_.contains(texts[row]) ? kTrue : miss();
    });
    return result;
  }

  void add(const Value& item) {
    switch (item.type()) {
      case Type::kNull:
        has_null_ = true;
        return;
      case Type::kInt:
      case Type::kFloat:
        numbers_.insert(item);
        break;
      case Type::kString:
        texts_.insert(item.as_string());
        if (const auto number = event::parse_number(item.as_string()); number && !number->is_null())
          numbers_in_text_.insert(*number);
        break;
      default:
        others_.push_back(item);
    }
    all_.push_back(item);
  }

  bool fits(ValueView value) const {
    switch (value.type()) {
      case Type::kInt:
      case Type::kFloat:
        return numbers_.contains(value) || numbers_in_text_.contains(value) || any(others_, value);
      case Type::kString: {
        if (texts_.contains(value.as_string())) return true;
        const auto number = event::parse_number(value.as_string());
        if (number && !number->is_null() && numbers_.contains(*number)) return true;
        return any(others_, value);
      }
      case Type::kList:
        for (std::size_t i = 0; i < value.list_size(); ++i)
          if (fits(value.list_at(i))) return true;
        return false;
      default:
        return any(all_, value);
    }
  }

  bool any(const std::vector<Value>& items, ValueView value) const {
    for (const Value& item : items)
      if (compare_values(Op::kEq, value, item, now_ns_) == true) return true;
    return false;
  }

  std::int64_t now_ns_;
  boost::unordered_flat_set<std::int64_t> ints_;  // Of both sets of numbers.
  IntFilter int_filter_;                          // Of these.
  bool has_null_ = false;
  boost::unordered_flat_set<std::string, base::TextHash, std::equal_to<>> texts_;
  NumberSet numbers_;
  NumberSet numbers_in_text_;  // Numeric strings: equal to numbers by value, to strings by bytes.
  std::vector<Value> others_;  // Bools, timestamps, lists.
  std::vector<Value> all_;
};

ColumnPtr membership(const ConstantSet& items, bool negated, const ColumnPtr& column) {
  if (column->kind() == Kind::kDictionary)
    return map_dictionary(
        column, [&](const ColumnPtr& entries) { return membership(items, negated, entries); });
  std::vector<std::uint8_t> result = items.contains(*column);
  if (negated)
    for (std::uint8_t& contained : result) contained = static_cast<std::uint8_t>(kTrue - contained);
  return from_ternary(std::move(result));
}

// lo <= value <= hi of single values; an element of a list must fit both ends itself.
std::uint8_t between(ValueView value, ValueView lo, ValueView hi, std::int64_t now_ns,
                     WideIntegers wide) {
  if (value.type() != Type::kList)
    return std::min(ternary(compare_values(Op::kGe, value, lo, now_ns, wide)),
                    ternary(compare_values(Op::kLe, value, hi, now_ns, wide)));
  std::uint8_t result = kFalse;
  for (std::size_t i = 0; i < value.list_size() && result != kTrue; ++i)
    result = std::max(result, between(value.list_at(i), lo, hi, now_ns, wide));
  return result;
}

}  // namespace

ExpressionPtr make_in(std::vector<ExpressionPtr> args, bool negated, std::int64_t now_ns) {
  std::vector<Value> constants;
  std::vector<ExpressionPtr> tests;
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (const auto constant = constant_value(*args[i]))
      constants.push_back(*constant);
    else
      tests.push_back(make_compare(Op::kEq, args[0], args[i], now_ns));
  }
  const auto in_constants = [&](bool is_negated) {
    return make_unary(args[0],
                      std::bind_front(membership, ConstantSet(constants, now_ns), is_negated));
  };
  if (tests.empty()) return in_constants(negated);
  if (!constants.empty()) tests.push_back(in_constants(false));
  ExpressionPtr any = tests.size() == 1 ? std::move(tests.front()) : make_or(std::move(tests));
  return negated ? make_not(std::move(any)) : any;
}

ExpressionPtr make_between(std::vector<ExpressionPtr> args, bool negated, std::int64_t now_ns,
                           WideIntegers wide) {
  // For columns without lists: two typed comparisons.
  const ExpressionPtr scalar = make_and({make_compare(Op::kGe, args[0], args[1], now_ns, wide),
                                         make_compare(Op::kLe, args[0], args[2], now_ns, wide)});
  ExpressionPtr within = make_node(std::move(args), [=](Operands three, const EventBatch& batch) {
    const ColumnPtr values = three[0]->evaluate(batch);
    const Kind kind = values->kind();
    if (kind != Kind::kList && kind != Kind::kMixed) return scalar->evaluate(batch);
    const ColumnPtr lo = three[1]->evaluate(batch);
    const ColumnPtr hi = three[2]->evaluate(batch);
    std::vector<std::uint8_t> result(values->size());
    for (std::size_t row = 0; row < result.size(); ++row)
      result[row] = between(values->view(row), lo->view(row), hi->view(row), now_ns, wide);
    return from_ternary(std::move(result));
  });
  return negated ? make_not(std::move(within)) : within;
}

}  // namespace lynxdb::query
