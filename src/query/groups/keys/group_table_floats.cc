// KeyInterner's codes of floats. A float has the code of its text, which is printed once at most.
#include <bit>

#include "query/groups/keys/canonical.h"
#include "query/groups/keys/group_table_interner.h"

namespace lynxdb::query {
namespace {

// A cell of KeyInterner::decimals_ has a code above the fraction digits that it is for.
constexpr unsigned kDigitBits = 8;
constexpr std::uint32_t kDigitsMask = (1U << kDigitBits) - 1;
static_assert(event::kFractionDigitsMax < (kNoCode & kDigitsMask));

}  // namespace

inline std::uint32_t KeyInterner::add_number(double value, std::uint8_t digits, bool has_units) {
  if (const auto whole = canonical_int(value); whole && digits == 0) return whole_code(*whole);
  if (!(has_units && digits == 0) && !is_short_decimal(value, digits)) return kNone;
  return add(static_cast<Form>(static_cast<int>(Form::kDecimal) + digits),
             std::bit_cast<std::uint64_t>(value));
}

void KeyInterner::encode_floats(const double* values, const std::uint8_t* digits, std::size_t count,
                                std::uint32_t* codes) {
  static constexpr std::uint8_t kNoDigits[kKeysAtOnce] = {};
  if (digits == nullptr) digits = kNoDigits;
  std::uint32_t units[kKeysAtOnce];
  std::uint8_t missing[kKeysAtOnce];
  std::size_t size = 0;
  if (!units_.find({values, count}, units)) std::fill_n(units, count, DecimalUnits::kNone);
  // A loop of their own lets the trips to memory overlap.
  if (decimals_.empty())
    std::fill_n(codes, count, kNone);
  else
    for (std::size_t i = 0; i < count; ++i) codes[i] = decimals_.at(units[i]);
  for (std::size_t i = 0; i < count; ++i) {
    missing[size] = static_cast<std::uint8_t>(i);
    size += (codes[i] & kDigitsMask) != digits[i] ? 1 : 0;
  }
  for (std::size_t i = 0; i < count; ++i) codes[i] >>= kDigitBits;
  if (size == 0) return;

  WordTable::Key keys[kKeysAtOnce];
  with_lead(
      size,
      [&](std::size_t at) {
        const std::size_t i = missing[at];
        keys[i] = WordTable::key(std::bit_cast<std::uint64_t>(values[i]), digits[i]);
        printed_.prefetch(keys[i]);
      },
      [&](std::size_t at) { codes[missing[at]] = printed_.find(keys[missing[at]]); });
  const auto keep = [&](std::size_t i) {
    return codes[i] < kNone >> kDigitBits &&
           decimals_.keep(units[i], codes[i] << kDigitBits | digits[i]);
  };
  const auto note = [&](std::size_t i) {
    if (!keep(i))
      printed_.find_or_add(keys[i], [&] {
        decimals_.expect(units[i]);
        return codes[i];
      });
  };
  // An earlier one of these floats may have been the same.
  const auto find_again = [&](std::size_t i) {
    const std::uint32_t cell = decimals_.empty() ? kNone : decimals_.at(units[i]);
    return (cell & kDigitsMask) == digits[i] ? cell >> kDigitBits : printed_.find(keys[i]);
  };
  std::size_t unknown = 0;
  for (const std::uint8_t i : std::span(missing, size)) {
    if (codes[i] == kNone && unknown == 0 && !has_texts_) {
      codes[i] = find_again(i);
      if (codes[i] != kNone) continue;
      codes[i] = add_number(values[i], digits[i], units[i] != DecimalUnits::kNone);
      if (codes[i] != kNone) note(i);
    } else if (codes[i] != kNone) {
      keep(i);
    }
    if (codes[i] == kNone) missing[unknown++] = i;
  }
  encode_by_text(values, digits, std::span(missing, unknown), codes);
  for (const std::size_t i : std::span(missing, unknown)) note(i);
}

void KeyInterner::encode_by_text(const double* values, const std::uint8_t* digits,
                                 std::span<const std::uint8_t> places, std::uint32_t* codes) {
  if (places.empty()) return;
  std::size_t ends[kKeysAtOnce];
  std::string printed;
  printed.reserve(8 * places.size());
  for (std::size_t at = 0; at < places.size(); ++at) {
    event::append_float(values[places[at]], digits[places[at]], printed);
    ends[at] = printed.size();
  }
  std::string_view texts[kKeysAtOnce];
  for (std::size_t at = 0, begin = 0; at < places.size(); begin = ends[at++])
    texts[at] = std::string_view(printed).substr(begin, ends[at] - begin);
  std::uint32_t found[kKeysAtOnce];
  encode_texts(texts, places.size(), found);
  for (std::size_t at = 0; at < places.size(); ++at) codes[places[at]] = found[at];
}

}  // namespace lynxdb::query
