// Texts as templates: what a row has in common with others, and slots for what differs.
//
// "GET /a in 21.2 ms shard=7" becomes the template "GET /a in {decimal 1} ms shard={integer}" and
// the values 212 and 7. Values of one slot are stored together, in the order of rows, whatever
// templates they come from. docs/formats/segment-chunks.md, "Templates", gives the bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::segment {

// Values are part of the format.
enum class SlotKind : std::uint8_t {
  kInteger = 0,     // Decimal digits without leading zeros.
  kPadded = 1,      // `size` digits, zeros in front.
  kDecimal = 2,     // An integer, a point and `size` digits.
  kHex = 3,         // `size` bytes as pairs of 0-9a-f.
  kAddress = 4,     // An IPv4 address.
  kTime = 5,        // RFC 3339 in UTC with Z and `size` digits of a second's fraction.
  kText = 6,        // Anything.
  kUpperHex = 7,    // As kHex, with A-F.
  kClock = 8,       // 15:04:05, with a point and `size` digits behind it unless that is 0.
  kCommaClock = 9,  // The same with a comma.
  // Text of another column of the same row:
  kSameText = 16,     // Its text form.
  kSameJson = 17,     // A string as it stands between the quotes of JSON.
  kSameDecimal = 18,  // A float with a point and `size` digits after it.
  kSameTime = 19,     // A timestamp as kTime.
  kIfPresent = 20,    // No text. Where the column is null, the next `size` parts are left out.
};

inline constexpr std::size_t kSlotKinds = static_cast<std::size_t>(SlotKind::kIfPresent) + 1;

constexpr bool is_reference(SlotKind kind) { return kind >= SlotKind::kSameText; }
constexpr bool is_hex(SlotKind kind) {
  return kind == SlotKind::kHex || kind == SlotKind::kUpperHex;
}
constexpr bool is_clock(SlotKind kind) {
  return kind == SlotKind::kClock || kind == SlotKind::kCommaClock;
}
// Its values are nanoseconds, and may be stored relative to a column of timestamps.
constexpr bool is_time(SlotKind kind) { return kind == SlotKind::kTime || is_clock(kind); }
// The digit that stands for ten.
constexpr char hex_ten(SlotKind kind) { return kind == SlotKind::kUpperHex ? 'A' : 'a'; }

struct SlotSpec {
  SlotKind kind = SlotKind::kText;
  std::uint8_t size = 0;
  std::uint32_t sibling = 0;  // Which of the columns that the chunk needs, if it needs one.
  bool is_relative = false;   // Of a time: its values are distances from the sibling's.

  bool needs_sibling() const { return is_reference(kind) || is_relative; }
  friend bool operator==(const SlotSpec&, const SlotSpec&) = default;
};

// Added to the kind of a relative slot where it is stored.
inline constexpr std::uint8_t kRelativeFlag = 0x80;
inline constexpr std::int64_t kDayNs = 86'400'000'000'000;

// How the templates themselves are stored (template_table.h).
enum class TableForm : std::uint8_t { kInline, kSplit };

// Fixed text, and the slot behind it.
struct TemplatePart {
  std::string_view literal;
  std::uint32_t slot = 0;  // 0: none; otherwise slot - 1.
  bool skipped = false;    // Of a window (match_walk.h): the slot's value is not written.
};
using TemplateParts = std::vector<TemplatePart>;
using TemplateView = std::span<const TemplatePart>;

inline constexpr std::uint32_t kSlotsMax = 1024;
inline constexpr std::uint32_t kInlineTemplatesMax = 8192;
inline constexpr std::uint32_t kTemplatesMax = 65'536;
inline constexpr std::size_t kTemplateBytesMax = std::size_t{64} << 20U;  // Of all of a chunk.
inline constexpr std::size_t kTemplatePartsMax = 1024;
inline constexpr unsigned kNumberDigitsMax = 18;
inline constexpr unsigned kHexBytesMax = 64;
inline constexpr unsigned kTimeDigitsMax = 9;

}  // namespace lynxdb::segment
