// Which values of a chunk may hold a literal, found without building their text: in dictionaries
// once for each entry, in templates once for each template. Values that it cannot touch are not
// read.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/value.h"
#include "platform/base/text_search.h"
#include "storage/segment/encoding/address_part.h"
#include "storage/segment/encoding/alphabet.h"
#include "storage/segment/encoding/template_format.h"

namespace lynxdb::segment {

// Neighbours among the values of a chunk, or among its rows: [begin, end).
struct Stretch {
  std::size_t begin = 0;
  std::size_t end = 0;
  // Unless empty: the few among them that matter, ascending. A search may miss the others.
  std::span<const std::uint32_t> only{};

  std::size_t size() const { return end - begin; }
};

// What is known of a text, besides 0: it does not hold the literal. Those of the parts of a text
// are joined by `|`, those of several literals by `&`.
inline constexpr std::uint8_t kMayHold = 1;
inline constexpr std::uint8_t kHolds = 3;

// One of these for each value of a stretch. Empty vectors: 0 for each.
struct TextHits {
  std::vector<std::uint8_t> text;
  // Of the text as JSON writes it, once or several times over.
  std::vector<std::uint8_t> json;

  static TextHits none() { return {}; }
  static TextHits all(std::size_t values, bool hit) {
    if (!hit) return none();
    return {std::vector<std::uint8_t>(values, 1), std::vector<std::uint8_t>(values, 1)};
  }
  static TextHits zeros(std::size_t values) {
    return {std::vector<std::uint8_t>(values), std::vector<std::uint8_t>(values)};
  }
  bool any() const;
  // The hits of values that are codes for these.
  TextHits of_codes(std::span<const std::uint32_t> codes) const;
};

// Where a literal may cross the ends of a slot's value. Bit i stands for its first i bytes (i > 0).
struct Crossings {
  std::uint64_t entering = 0;  // They may stand right before the value.
  std::uint64_t leaving = 0;   // What stands behind the value may go on from them.
};

// Immutable and thread-safe. Only the first kLiteralBytesMax bytes of the literal are looked for.
class LiteralQuery {
 public:
  static constexpr std::size_t kLiteralBytesMax = 63;

  explicit LiteralQuery(std::string_view literal,
                        base::LetterCase letter_case = base::LetterCase::kIgnoreAscii);

  bool in_text(std::string_view text) const { return finder_.contains(text); }
  std::size_t find(std::string_view text, std::size_t from) const {
    return finder_.find(text, from);
  }
  // A byte for which JSON may write the needle, or a part of it; text.size() if there is none.
  std::size_t find_risky_byte(std::string_view text, std::size_t from, std::uint64_t leaving) const;
  bool in_json(std::string_view text) const { return json_hit_of(text) != 0; }
  // What a text that has this part is known to do: as it is, and as JSON writes it.
  std::uint8_t hit_of(std::string_view part) const { return in_text(part) ? text_hit_ : 0; }
  // `leaving`: as Crossings::leaving, for a literal that begins within an escape of the part.
  std::uint8_t json_hit_of(std::string_view part, std::uint64_t leaving = ~std::uint64_t{0}) const;
  // A value may hold it, too, if it has the part of it that such a crossing needs.
  TextHits hits_of(std::span<const std::string_view> values, Crossings crossings = {}) const;
  // False: hits_of() finds nothing in any values with these characters.
  bool may_touch(Alphabet alphabet, Crossings crossings) const;
  // The same of hits_of_hex().
  bool may_touch_hex(std::size_t digits, std::uint64_t begun) const {
    return hex_rests(digits, begun) != 0;
  }
  // Crossings::leaving of a value that is followed by `part`, or by a slot of this kind.
  std::uint64_t goes_on_in(std::string_view part) const;
  std::uint64_t goes_on_in(SlotKind kind) const {
    return slots_[static_cast<std::size_t>(kind)].possible;
  }
  // Of values of `digits` hexadecimal digits each, back to back in `bytes`, two digits a byte:
  // those that hold the literal, and those that begin with what is left of it behind its first i
  // bytes, bit i of `begun` being set.
  TextHits hits_of_hex(std::string_view bytes, std::size_t digits, std::uint64_t begun) const;
  bool may_be_in_address() const { return address_part_.has_value(); }
  TextHits hits_of_addresses(std::span<const std::int64_t> addresses) const;
  // Whether the text form of a value of this type may hold it.
  bool may_be_in(event::Type type) const;
  // In lower case.
  const std::string& needle() const { return needle_; }

 private:
  friend class LiteralWalk;

  // Bit i stands for byte i of the needle.
  struct SlotMasks {
    std::uint64_t possible = 0;  // A slot of this kind may have that byte.
    bool may_hold = false;       // Its text may be the whole needle, without being looked at.
  };
  static constexpr std::uint64_t kRiskyByte = std::uint64_t{1} << kLiteralBytesMax;

  // Those bits of `begun`, and bit 0, behind which the rest of the needle fits so many digits.
  std::uint64_t hex_rests(std::size_t digits, std::uint64_t begun) const;
  bool may_begin_in_escape(std::string_view rest, std::uint64_t leaving) const;
  bool has_risky_escape(std::string_view text, std::uint64_t leaving) const;
  bool has_at(std::size_t place, std::string_view part) const;
  bool is_crossed(std::string_view value, Crossings crossings) const;
  // `values` lie back to back in memory; the first is value `first` of `hits`.
  void mark_adjacent(std::span<const std::string_view> values, std::size_t first,
                     std::uint64_t leaving, TextHits& hits) const;

  base::SubstringFinder finder_;  // All else ignores case, and so may leave more in doubt.
  std::string needle_;
  std::uint8_t text_hit_ = kHolds;  // Of a text in which the needle is found.
  std::uint8_t json_hit_ = kHolds;
  std::uint8_t hex_hit_ = kHolds;
  bool is_plain_ = true;  // JSON writes the needle as it is.
  // Of a plain needle, bit c: it may begin within the escape of the control character c.
  std::uint32_t risky_controls_ = 0;
  // Of each of these, bit i: its escape ends with the first i bytes of the needle, or has all.
  std::array<std::uint8_t, 0x20> begun_in_escape_{};
  // Of each byte: where the needle has it, and kRiskyByte if find_risky_byte() stops at it.
  std::array<std::uint64_t, 256> places_{};
  std::array<SlotMasks, kSlotKinds> slots_{};
  std::optional<AddressPart> address_part_;
};

// Follows a text part by part and says whether the literal may stand in it. It doesn't see what
// touches a slot of text, lies within an address, or ends in hexadecimal digits: that is for
// whoever knows the slot's values.
class LiteralWalk {
 public:
  explicit LiteralWalk(const LiteralQuery& query);

  void take_text(std::string_view known);
  // The same, but it may miss a literal that lies wholly within `known`. Reads only its ends.
  void take_ends(std::string_view known);
  // For when what was taken since begun() gave `earlier` may be missing from the text.
  void resume(std::uint64_t earlier) { begun_ |= earlier; }
  void take_slot(const SlotSpec& spec);
  bool may_hold() const { return hit_; }
  // Bit i: what was taken may end with the first i bytes of the literal (i > 0).
  std::uint64_t begun() const { return begun_; }

 private:
  void take_hex(std::size_t digits);

  const LiteralQuery& query_;
  const std::string& needle_;
  std::uint64_t begun_ = 0;
  bool hit_ = false;
};

}  // namespace lynxdb::segment
