// Which values of a message can stand in for each other without changing its template (template.h).
// With this, stored texts need not be built one by one, and most of their values not even be read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace lynxdb::patterns {

// What the text on one side of a value allows, as bits. Each holds only if both sides have it.
using Freedom = std::uint8_t;
// A run of two or more digits can be any other as long, except for a year. So can an IPv4 address.
inline constexpr Freedom kFreeDigits = 1;
// A UUID can be any other, and so can eight or more hexadecimal digits.
inline constexpr Freedom kFreeWord = 2;
// An integer can be any other, and so can a decimal. With kFreeSign they may be negative.
inline constexpr Freedom kFreeNumber = 4;
inline constexpr Freedom kFreeSign = 8;
inline constexpr Freedom kFreeAll = 15;  // At both ends of a message.

// `text` is next to the value. `beyond`: what is known of its other end; 0 if a value is there.
Freedom freedom_after(std::string_view text, Freedom beyond);
Freedom freedom_before(std::string_view text, Freedom beyond);

// Values with the same key can stand in for each other.
void append_value_key(std::string_view value, Freedom freedom, std::string& key);

// Messages with the same shape are masked alike, except for the digits that are not masked.
std::string_view shape_of_digits(std::string_view message, std::string& buffer);
// A bit for each digit that occurs.
unsigned digits_in(std::string_view text);
// Where a message has one of these on its own. Only such a digit can escape masking.
std::u16string places_of_digits(std::string_view message, unsigned digits);

// All of this holds only for messages of at most so many bytes, since longer ones are cut.
inline constexpr std::size_t kStandInBytesMax = 1024;
// Nor does it hold if there may be a stack trace, or digits that spell a character in JSON.
bool may_stand_in(std::string_view message);

}  // namespace lynxdb::patterns
