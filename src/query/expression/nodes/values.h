// The rules of comparison and arithmetic for single values: the truth that the typed column loops
// must agree with.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "data/event/value.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Of an int or a float.
inline double number_as_double(event::ValueView number) {
  return number.type() == event::Type::kInt ? static_cast<double>(number.as_int())
                                            : number.as_float();
}
inline std::optional<double> real_of(event::ValueView value) {
  const event::ValueView number = event::to_number(value);
  return number.is_null() ? std::nullopt : std::optional(number_as_double(number));
}

// How integers beyond 64 bits, which are kept as text, are compared.
enum class WideIntegers : std::uint8_t {
  kRounded,  // As floats: see StoredRules.
  kExact,
  kLiteral,  // Exactly, and one side was written as such a number, so the other must be a number.
};

// `a op b` for the comparison operators; nullopt = null (an operand is null, or they have no
// order). Lists: true when any element fits; `!=` when none is equal. `now_ns` gives relative times
// in text
// ("-1h") compared with timestamps their meaning.
std::optional<bool> compare_values(spl2::Op op, event::ValueView a, event::ValueView b,
                                   std::int64_t now_ns, WideIntegers wide = WideIntegers::kExact);

// The point in time that a value compared with a timestamp stands for: a timestamp; a number as
// epoch seconds; text as a time expression. Nullopt when it is none, or outside 64 bits of ns.
std::optional<std::int64_t> time_of(event::ValueView value, std::int64_t now_ns);

// Epoch seconds to ns; nullopt outside the range of timestamps.
std::optional<std::int64_t> timestamp_of_seconds(double seconds);
std::optional<std::int64_t> timestamp_of_seconds(std::int64_t seconds);

// The same, without the digits that a float cannot hold: epoch seconds are rounded to microseconds.
std::optional<std::int64_t> rounded_timestamp_of_seconds(double seconds);

// What a number means that is subtracted from a timestamp.
enum class TimeOperand : std::uint8_t {
  kDuration,  // Seconds to go back, whatever their number. See spl2::StoredRules.
  kData,      // A point in time from 1e8 (1973, or 3 years), as wherever epochs are recognised.
  kConstant,  // A point in time from 9e8 (1998, or 28 years), since `10*365*86400` is a duration.
};

// `a op b` for + - * / %. Null for null operands, non-numbers and domain errors. Two strings of
// which one is no number are joined by `+`; `joined` holds the text then.
event::ValueView arithmetic_values(spl2::Op op, event::ValueView a, event::ValueView b,
                                   std::string& joined, TimeOperand operand = TimeOperand::kData);

event::ValueView negate_value(event::ValueView value);

// A list of one behaves as its element.
inline event::ValueView single(event::ValueView value) {
  if (value.type() == event::Type::kList && value.list_size() == 1) return value.list_at(0);
  return value;
}

// The text form; `scratch` holds it unless the value is a string already.
std::string_view text_of(event::ValueView value, std::string& scratch);

// `true` / `false` in any case.
std::optional<bool> parse_bool(std::string_view text);

// The order of max: that of event::sort_compare, with text that is no number in front of
// everything instead of behind it. Neither value is null.
int compare_text_first(event::ValueView a, event::ValueView b);

// Sorts scalars by the bytes of their text forms, so that 10 comes before 9.
void sort_as_text(std::vector<event::Value>& values);

}  // namespace lynxdb::query
