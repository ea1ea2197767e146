// The keys of a segment's key index. All of this is part of the format (docs/formats/key-index.md).
#pragma once

#include <cstdint>
#include <string_view>

namespace lynxdb::segment::keys {

// A kind in the upper half and a code in the lower.
using Key = std::uint64_t;

enum class KeyKind : std::uint8_t {
  kMarker,   // A fact about a field or about the row group.
  kClock,    // An epoch time in text, to 100 seconds.
  kGram,     // Four bytes of text without a digit.
  kId,       // A sampled part of an id in text.
  kAddress,  // An IPv4 address in text.
  kValue,    // A field and one of its values.
};

constexpr Key make_key(KeyKind kind, std::uint32_t code) {
  return static_cast<Key>(kind) << 32U | code;
}
constexpr KeyKind kind_of(Key key) { return static_cast<KeyKind>(key >> 32U); }

inline constexpr Key kKeyMax = make_key(KeyKind::kValue, UINT32_MAX);

// The row group had too many ids, and has no keys of kind kAddress or kId.
inline constexpr Key kWithoutIds = 0;
// Random letters filled the row group with grams, so it has word samples instead.
inline constexpr Key kWithoutGrams = 4;
inline constexpr Key kHasClocks = 8;
// Some of its rows lack event::kLineFields. Only in segments that have that column.
inline constexpr Key kWithoutLineNotes = 12;

enum class FieldFact : std::uint8_t {
  kPresent = 1,
  kWithoutValues = 2,  // Its values have no keys of kind kValue.
  kWithoutText = 3,    // The keys of text do not cover its values.
};

// Names with the same spelling as a LogQL label have the same hash.
std::uint64_t field_hash(std::string_view name);

constexpr Key field_marker(std::uint64_t field, FieldFact fact) {
  return field >> 34U << 2U | static_cast<Key>(fact);
}

// One key twice, or two that a row group with the value both has.
struct ValueKeys {
  Key first = 0;
  Key second = 0;
};

// The same for texts that differ in ASCII case, and for all spellings of a number. Trace ids and
// UUIDs use two of their keys as text, so that they are paid for once.
ValueKeys value_keys(std::uint64_t field, std::string_view value);
Key number_key(std::uint64_t field, double value);

}  // namespace lynxdb::segment::keys
