#include "storage/segment/encoding/text_hits.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/text.h"
#include "storage/segment/encoding/prefetch.h"

namespace lynxdb::segment {
namespace {

// What values that are no strings look like as text, in lower case.
struct Look {
  std::string_view chars;
  std::ptrdiff_t points_max = 0;

  bool may_have(char c) const { return chars.find(c) != std::string_view::npos; }
  bool may_hold(std::string_view text) const {
    return text.find_first_not_of(chars) == std::string_view::npos &&
           std::ranges::count(text, '.') <= points_max;
  }
};

constexpr Look kDigits{"0123456789", 0};
constexpr Look kHexDigits{"0123456789abcdef", 0};
constexpr Look kPlainDecimal{"0123456789.", 1};
constexpr Look kAddressLook{"0123456789.", 3};
constexpr Look kIntLook{"0123456789-", 0};
constexpr Look kFloatLook{"0123456789.+-e", 1};
constexpr Look kTimeLook{"0123456789.:-tz", 1};
constexpr Look kClockLook{"0123456789.,:", 1};
constexpr Look kBoolLook{"truefals", 0};

const Look& look_of(SlotKind kind) {
  switch (kind) {
    case SlotKind::kInteger:
    case SlotKind::kPadded:
      return kDigits;
    case SlotKind::kDecimal:
      return kPlainDecimal;
    case SlotKind::kHex:
    case SlotKind::kUpperHex:
      return kHexDigits;
    case SlotKind::kAddress:
      return kAddressLook;
    case SlotKind::kTime:
    case SlotKind::kSameTime:
      return kTimeLook;
    case SlotKind::kClock:
    case SlotKind::kCommaClock:
      return kClockLook;
    default:
      return kFloatLook;
  }
}

bool holds_any_text(SlotKind kind) {
  return kind == SlotKind::kText || kind == SlotKind::kSameText || kind == SlotKind::kSameJson ||
         kind == SlotKind::kIfPresent;
}

bool may_have(SlotKind kind, char c) { return holds_any_text(kind) || look_of(kind).may_have(c); }

// The places from which a value may go on with the needle: its start, and those that are `begun`.
std::uint64_t unfinished(std::uint64_t begun, std::string_view needle) {
  return (begun & ((std::uint64_t{1} << needle.size()) - 1)) | 1U;
}

// What has begun goes on for as long as its next characters are possible, as a carry does.
std::uint64_t carried(std::uint64_t begun, std::uint64_t possible) {
  return begun | ((possible + (begun & possible)) ^ possible);
}

// Bytes outside of ASCII are written as they are, or not: that is not for us to know.
constexpr std::array<bool, 256> kSpecialInJson = [] {
  std::array<bool, 256> special{};
  for (std::size_t c = 0; c < special.size(); ++c)
    special[c] = c == '"' || c == '\\' || c < 0x20 || c >= 0x7f;
  return special;
}();

bool is_special_in_json(char c) { return kSpecialInJson[static_cast<unsigned char>(c)]; }

// An element of LiteralQuery::begun_in_escape_.
std::uint8_t begun_in_escape(char control, std::string_view needle) {
  std::string json;
  event::append_json_string({&control, 1}, json);
  unsigned begun = 0;
  for (std::string_view rest(&json[2], json.size() - 3); !rest.empty(); rest.remove_prefix(1)) {
    const std::size_t size = std::min(rest.size(), needle.size());
    if (size > 0 && rest.starts_with(needle.substr(0, size))) begun |= 1U << size;
  }
  return static_cast<std::uint8_t>(begun);
}

// Two control characters that are passed over, unless `next` follows them (in lower case).
struct Harmless {
  unsigned char one = ' ';
  unsigned char other = ' ';
  unsigned char next = 0;
};

// The first control character from `at` on that is not harmless, or one near the end.
template <typename Block = base::ShortBlock>
LYNXDB_INLINE std::size_t find_control_plain(std::string_view text, std::size_t at,
                                             Harmless harmless) {
  for (; at + sizeof(Block) < text.size(); at += sizeof(Block)) {
    Block block;
    Block next;
    std::memcpy(&block, &text[at], sizeof block);
    std::memcpy(&next, &text[at + 1], sizeof next);
    const std::uint32_t found =
        base::mask_of((block < 0x20) & (((block != harmless.one) & (block != harmless.other)) |
                                        ((next | 0x20) == harmless.next)));
    if (found != 0) return at + static_cast<std::size_t>(std::countr_zero(found));
  }
  while (at < text.size() && static_cast<unsigned char>(text[at]) >= 0x20) ++at;
  return at;
}

LYNXDB_TARGET_AVX2 std::size_t find_control_avx2(std::string_view text, std::size_t at,
                                                 Harmless harmless) {
  return find_control_plain<base::ByteBlock>(text, at, harmless);
}

// Hexadecimal digits, to be found in bytes that hold two each.
class PackedDigits {
 public:
  explicit PackedDigits(std::string_view digits) {
    for (const char c : digits) digits_ += static_cast<char>(kHexDigits.chars.find(c));
  }

  // `at` counts digits. They end within `bytes`.
  bool stand_at(std::string_view bytes, std::size_t at) const {
    return std::ranges::all_of(digits_, [&](char digit) {
      const int byte = static_cast<unsigned char>(bytes[at / 2]);
      return (at++ % 2 == 0 ? byte >> 4 : byte & 0xf) == digit;
    });
  }

  // Calls `found` with each value of `size` digits that holds them. The bytes that they fill are
  // searched for: once for even places, and once for odd ones.
  void find_in(std::string_view bytes, std::size_t size, const auto& found) const {
    for (const std::size_t odd : {0U, 1U}) {
      std::string filled;
      for (std::size_t i = odd; i + 1 < digits_.size(); i += 2)
        filled += static_cast<char>(digits_[i] << 4 | digits_[i + 1]);
      const base::SubstringFinder finder(filled);
      for (std::size_t at = odd;
           at <= bytes.size() && (at = finder.find(bytes, at)) != bytes.npos;) {
        const std::size_t first = 2 * at - odd;
        const std::size_t end = (first / size + 1) * size;
        const bool holds =
            end <= 2 * bytes.size() && first + digits_.size() <= end && stand_at(bytes, first);
        if (holds) found(first / size);
        at = holds ? end / 2 + odd : at + 1;
      }
    }
  }

 private:
  std::string digits_;  // Their values.
};

}  // namespace

bool TextHits::any() const {
  const auto has_one = [](const std::vector<std::uint8_t>& hits) {
    return !hits.empty() && (std::memchr(hits.data(), kHolds, hits.size()) != nullptr ||
                             std::memchr(hits.data(), kMayHold, hits.size()) != nullptr);
  };
  return has_one(json) || has_one(text);
}

TextHits TextHits::of_codes(std::span<const std::uint32_t> codes) const {
  TextHits hits = zeros(codes.size());
  // Bytes may alias anything, so the vectors are looked into only once.
  const auto look_up = [codes](const std::uint8_t* of_entry, std::uint8_t* of_row) {
    for (const std::uint32_t code : codes) *of_row++ = of_entry[code];
  };
  look_up(text.data(), hits.text.data());
  if (json == text)
    hits.json = hits.text;
  else
    look_up(json.data(), hits.json.data());
  return hits;
}

LiteralQuery::LiteralQuery(std::string_view literal, base::LetterCase letter_case)
    : finder_(literal.substr(0, kLiteralBytesMax), letter_case),
      needle_(base::lower_case(finder_.needle())),
      text_hit_(literal.size() <= kLiteralBytesMax ? kHolds : kMayHold),
      is_plain_(std::ranges::none_of(needle(), is_special_in_json)) {
  json_hit_ = is_plain_ ? text_hit_ : kMayHold;
  hex_hit_ = letter_case == base::LetterCase::kExact ? kMayHold : text_hit_;
  for (unsigned c = 0; is_plain_ && c < begun_in_escape_.size(); ++c) {
    begun_in_escape_[c] = begun_in_escape(static_cast<char>(c), needle());
    if (begun_in_escape_[c] != 0) risky_controls_ |= 1U << c;
  }
  for (std::size_t byte = 0; byte < places_.size(); ++byte) {
    const bool is_risky =
        is_plain_ ? byte < 0x20 && ((risky_controls_ >> byte) & 1U) != 0 : kSpecialInJson[byte];
    if (is_risky) places_[byte] = kRiskyByte;
  }
  for (std::size_t i = 0; i < needle().size(); ++i) {
    const char c = needle()[i];
    for (const char spelling : {c, base::to_upper(c)})
      places_[static_cast<unsigned char>(spelling)] |= std::uint64_t{1} << i;
  }
  for (std::size_t number = 0; number < slots_.size(); ++number) {
    const auto kind = static_cast<SlotKind>(number);
    for (std::size_t i = 0; i < needle().size(); ++i)
      if (may_have(kind, needle()[i])) slots_[number].possible |= std::uint64_t{1} << i;
    slots_[number].may_hold =
        !holds_any_text(kind) && kind != SlotKind::kAddress && look_of(kind).may_hold(needle());
  }
  if (kAddressLook.may_hold(needle())) address_part_.emplace(needle());
}

std::size_t LiteralQuery::find_risky_byte(std::string_view text, std::size_t from,
                                          std::uint64_t leaving) const {
  if (!is_plain_)
    return static_cast<std::size_t>(
        std::ranges::find_if(text.substr(from).begin(), text.end(), is_special_in_json) -
        text.begin());
  if (risky_controls_ == 0) return text.size();
  // Stack traces are full of line ends and tabs. Each is one letter in JSON.
  Harmless harmless{'\n', '\t'};
  if ((risky_controls_ & (1U << '\n' | 1U << '\t')) != 0) {
    harmless.next = static_cast<unsigned char>(needle()[1] | 0x20);
    if (needle().size() == 1 || (leaving >> 1U & 1U) != 0) harmless = {};
  }
  const auto find = base::has_avx2() ? find_control_avx2 : find_control_plain<>;
  for (;; ++from) {
    from = find(text, from, harmless);
    if (from == text.size() || (risky_controls_ >> static_cast<unsigned>(text[from]) & 1U) != 0)
      return from;
  }
}

// `part` ends within the needle.
inline bool LiteralQuery::has_at(std::size_t place, std::string_view part) const {
  return std::ranges::all_of(part, [&](char c) {
    return ((places_[static_cast<unsigned char>(c)] >> place++) & 1U) != 0;
  });
}

// `rest`: a text from a risky byte on.
bool LiteralQuery::may_begin_in_escape(std::string_view rest, std::uint64_t leaving) const {
  if (!is_plain_) return true;
  for (unsigned left = begun_in_escape_[static_cast<unsigned char>(rest.front())]; left != 0;
       left &= left - 1) {
    const auto begun = static_cast<std::size_t>(std::countr_zero(left));
    const std::string_view behind = rest.substr(1, needle().size() - begun);
    const std::size_t reached = begun + behind.size();
    if (has_at(begun, behind) && (reached == needle().size() || (leaving >> reached & 1U) != 0))
      return true;
  }
  return false;
}

// Whether JSON may write the needle, or a part of it, where the text does not have it.
bool LiteralQuery::has_risky_escape(std::string_view text, std::uint64_t leaving) const {
  for (std::size_t at = 0; (at = find_risky_byte(text, at, leaving)) < text.size(); ++at)
    if (may_begin_in_escape(text.substr(at), leaving)) return true;
  return false;
}

std::uint8_t LiteralQuery::json_hit_of(std::string_view part, std::uint64_t leaving) const {
  if (in_text(part)) return json_hit_;
  return has_risky_escape(part, leaving) ? kMayHold : 0;
}

// One search over all of them: values without the needle cost next to nothing.
void LiteralQuery::mark_adjacent(std::span<const std::string_view> values, std::size_t first,
                                 std::uint64_t leaving, TextHits& hits) const {
  const char* const begin = values.front().data();
  const auto end_of = [&](std::size_t i) {
    return static_cast<std::size_t>(values[i].data() - begin) + values[i].size();
  };
  const std::string_view all(begin, end_of(values.size() - 1));
  std::size_t i = 0;
  for (std::size_t at = 0; (at = find_risky_byte(all, at, leaving)) < all.size();) {
    while (end_of(i) <= at) ++i;
    const bool may_hold = may_begin_in_escape(all.substr(at, end_of(i) - at), leaving);
    if (may_hold) hits.json[first + i] = kMayHold;
    at = may_hold ? end_of(i) : at + 1;
  }
  i = 0;
  for (std::size_t at = finder_.find(all); at != base::SubstringFinder::npos;) {
    while (end_of(i) <= at) ++i;
    if (at + needle().size() <= end_of(i)) {
      hits.text[first + i] = text_hit_;
      hits.json[first + i] = json_hit_;
    }
    at = finder_.find(all, end_of(i));
  }
}

std::uint64_t LiteralQuery::goes_on_in(std::string_view part) const {
  if (needle().empty()) return 0;
  // All places at once. Those from which the needle has ended take any byte.
  std::uint64_t open = (std::uint64_t{1} << needle().size()) - 1;
  std::uint64_t places = open & ~std::uint64_t{1};
  for (std::size_t i = 0; i < part.size() && (places & open) != 0; ++i, open >>= 1U)
    places &= places_[static_cast<unsigned char>(part[i])] >> i | ~open;
  return places;
}

inline bool LiteralQuery::is_crossed(std::string_view value, Crossings crossings) const {
  if (value.empty()) return (crossings.entering & crossings.leaving) != 0;
  const auto places_of = [&](char c) {
    return places_[static_cast<unsigned char>(c)] & ~kRiskyByte;
  };
  for (auto left = crossings.entering & places_of(value.front()); left != 0; left &= left - 1) {
    const auto i = static_cast<std::size_t>(std::countr_zero(left));
    if (has_at(i, value.substr(0, needle().size() - i))) return true;
  }
  for (auto left = crossings.leaving & places_of(value.back()) << 1U; left != 0; left &= left - 1) {
    const auto i = static_cast<std::size_t>(std::countr_zero(left));
    if (i <= value.size() && has_at(0, value.substr(value.size() - i))) return true;
  }
  return false;
}

TextHits LiteralQuery::hits_of(std::span<const std::string_view> values,
                               Crossings crossings) const {
  if (needle().empty()) return TextHits::all(values.size(), true);
  TextHits hits = TextHits::zeros(values.size());
  constexpr std::size_t kShortRun = 8;  // In longer ones the processor sees what comes next.
  const auto follows = [&](std::size_t i) {
    return values[i - 1].data() + values[i - 1].size() == values[i].data();
  };
  for (std::size_t begin = 0, end = 0; begin < values.size(); begin = end) {
    prefetch_text(values, end);
    for (++end; end < values.size() && follows(end); ++end)
      if (end - begin < kShortRun) prefetch_text(values, end);
    mark_adjacent(values.subspan(begin, end - begin), begin, crossings.leaving, hits);
  }
  for (std::size_t i = 0; (crossings.entering | crossings.leaving) != 0 && i < values.size(); ++i) {
    if (!is_crossed(values[i], crossings)) continue;
    hits.text[i] |= kMayHold;
    hits.json[i] |= kMayHold;
  }
  return hits.any() ? std::move(hits) : TextHits::none();
}

bool LiteralQuery::may_touch(Alphabet alphabet, Crossings crossings) const {
  constexpr Alphabet kControls = alphabet_of("\n");
  constexpr Alphabet kSpecials = alphabet_of("\n\"\\\xff");
  if (is_plain_ ? risky_controls_ != 0 && (alphabet & kControls) != 0 : (alphabet & kSpecials) != 0)
    return true;
  std::uint64_t possible = 0;
  for (std::size_t i = 0; i < needle_.size(); ++i)
    if ((alphabet & alphabet_of({&needle_[i], 1})) != 0) possible |= std::uint64_t{1} << i;
  const std::uint64_t reached = carried(unfinished(crossings.entering, needle_), possible);
  return (reached >> needle_.size() & 1U) != 0 || (reached & crossings.leaving) != 0;
}

std::uint64_t LiteralQuery::hex_rests(std::size_t digits, std::uint64_t begun) const {
  const std::size_t size = needle_.size();
  const std::size_t first =
      std::max(needle_.find_last_not_of(kHexDigits.chars) + 1, size - std::min(size, digits));
  return unfinished(begun, needle_) >> first << first;
}

TextHits LiteralQuery::hits_of_hex(std::string_view bytes, std::size_t digits,
                                   std::uint64_t begun) const {
  const std::size_t count = 2 * bytes.size() / digits;
  if (needle().empty()) return TextHits::all(count, true);
  std::vector<std::uint8_t> found;
  const auto mark = [&](std::size_t value, std::uint8_t hit) {
    found.resize(count);
    found[value] |= hit;
  };
  for (std::uint64_t left = hex_rests(digits, begun); left != 0; left &= left - 1) {
    const auto i = static_cast<std::size_t>(std::countr_zero(left));
    const PackedDigits rest(std::string_view(needle_).substr(i));
    if (i == 0) rest.find_in(bytes, digits, [&](std::size_t value) { mark(value, hex_hit_); });
    for (std::size_t value = 0; i > 0 && value < count; ++value)
      if (rest.stand_at(bytes, value * digits)) mark(value, kMayHold);
  }
  return {found, found};  // JSON writes digits as they are.
}

TextHits LiteralQuery::hits_of_addresses(std::span<const std::int64_t> addresses) const {
  if (!address_part_) return TextHits::none();
  std::vector<std::uint8_t> found(addresses.size());
  const auto hit_in = [&part = *address_part_, hit = text_hit_](std::int64_t address) {
    return part.is_in(static_cast<std::uint64_t>(address)) ? hit : std::uint8_t{0};
  };
  std::ranges::transform(addresses, found.begin(), hit_in);
  TextHits hits{found, found};
  return hits.any() ? std::move(hits) : TextHits::none();
}

bool LiteralQuery::may_be_in(event::Type type) const {
  switch (type) {
    case event::Type::kNull:
      return false;
    case event::Type::kBool:
      return kBoolLook.may_hold(needle());
    case event::Type::kInt:
      return kIntLook.may_hold(needle());
    case event::Type::kFloat:
      return kFloatLook.may_hold(needle());
    case event::Type::kTimestamp:
      return kTimeLook.may_hold(needle());
    default:
      return true;
  }
}

LiteralWalk::LiteralWalk(const LiteralQuery& query)
    : query_(query), needle_(query.needle()), hit_(query.needle().empty()) {}

// The shift-and algorithm of Baeza-Yates and Gonnet.
void LiteralWalk::take_text(std::string_view known) {
  if (hit_) return;
  std::uint64_t begun = begun_;
  std::uint64_t reached = 0;
  for (const char byte : known) {
    const std::uint64_t places = query_.places_[static_cast<unsigned char>(byte)];
    begun = ((begun | 1U) & places) << 1U;
    reached |= begun;
  }
  hit_ = ((reached >> needle_.size()) & 1U) != 0;
  begun_ = hit_ ? 0 : begun;
}

void LiteralWalk::take_ends(std::string_view known) {
  if (hit_) return;
  const std::size_t size = needle_.size();
  if (known.size() < size) return take_text(known);
  const auto places_of = [&](char c) { return query_.places_[static_cast<unsigned char>(c)]; };
  for (std::size_t i = 0; begun_ != 0; ++i) {
    begun_ = (begun_ & places_of(known[i])) << 1U;
    hit_ = (begun_ >> size & 1U) != 0;
    if (hit_) begun_ = 0;
  }
  if (places_of(known.back()) != 0) take_text(known.substr(known.size() - (size - 1)));
}

// Exactly so many digits: what began before ends in them (that shows in the values), or goes on
// through all of them.
void LiteralWalk::take_hex(std::size_t digits) {
  const std::uint64_t possible = query_.slots_[static_cast<std::size_t>(SlotKind::kHex)].possible;
  std::uint64_t next = 0;
  for (std::uint64_t rest = begun_; rest != 0 && digits < needle_.size(); rest &= rest - 1) {
    const auto i = static_cast<std::size_t>(std::countr_zero(rest));
    if (i + digits < needle_.size() &&
        std::cmp_greater_equal(std::countr_one(possible >> i), digits))
      next |= std::uint64_t{1} << (i + digits);
  }
  // What begins in the slot may go on behind it.
  const std::size_t own =
      std::min({static_cast<std::size_t>(std::countr_one(possible)), needle_.size() - 1, digits});
  begun_ = next | ((std::uint64_t{1} << own) - 1) << 1U;
}

void LiteralWalk::take_slot(const SlotSpec& spec) {
  if (hit_) return;
  const SlotKind kind = spec.kind;
  if (is_hex(kind)) return take_hex(std::size_t{spec.size} * 2);
  if (kind == SlotKind::kText) {
    begun_ = 0;
    return;
  }
  const auto [possible, may_hold] = query_.slots_[static_cast<std::size_t>(kind)];
  begun_ = carried(begun_, possible);
  hit_ = may_hold || ((begun_ >> needle_.size()) & 1U) != 0;
  // What begins in the slot may go on behind it.
  const std::size_t own = std::min<std::size_t>(std::countr_one(possible), needle_.size() - 1);
  begun_ |= ((std::uint64_t{1} << own) - 1) << 1U;
}

}  // namespace lynxdb::segment
