// A value made ready for many comparisons: texts that are numbers are parsed once.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

#include "data/event/value.h"

namespace lynxdb::query {

// Borrows the text of its value, unless that is an int's.
class Sortable {
 public:
  explicit Sortable(event::ValueView scalar) : value_(scalar) {
    if (scalar.type() != event::Type::kString) return;
    const std::string_view text = scalar.as_string();
    const auto number = event::parse_number(text);
    is_text_ = !number || number->is_null();
    if (is_text_) {
      prefix_ = prefix_of(text);
    } else if (number->type() == event::Type::kInt || text.size() <= kExactDigits) {
      value_ = *number;
    }
  }

  // As event::sort_compare.
  friend int compare(const Sortable& a, const Sortable& b) {
    if (a.is_text_ && b.is_text_) {
      if (a.prefix_ != b.prefix_) return a.prefix_ < b.prefix_ ? -1 : 1;
      return a.value_.as_string().compare(b.value_.as_string());
    }
    if (a.is_text_ != b.is_text_) return a.is_text_ ? 1 : -1;
    const event::Type type = a.value_.type();
    if (type == b.value_.type() && (type == event::Type::kInt || type == event::Type::kTimestamp))
      return a.value_.as_int() == b.value_.as_int()  ? 0
             : a.value_.as_int() < b.value_.as_int() ? -1
                                                     : 1;
    return sort_compare(a.value_, b.value_);
  }

 private:
  // Longer whole numbers may be equal as floats, and are then ordered by their digits.
  static constexpr std::size_t kExactDigits = 18;

  static std::uint64_t prefix_of(std::string_view text) {
    std::uint64_t prefix = 0;
    if (text.size() >= sizeof prefix)
      std::memcpy(&prefix, text.data(), sizeof prefix);
    else if (!text.empty())
      std::memcpy(&prefix, text.data(), text.size());
    return __builtin_bswap64(prefix);
  }

  event::ValueView value_;
  std::uint64_t prefix_ = 0;  // Of text that is no number: its first bytes, big-endian.
  bool is_text_ = false;
};

}  // namespace lynxdb::query
