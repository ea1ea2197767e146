#include "storage/segment/encoding/distinct_texts.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>
#include <utility>

#include "platform/base/byte_block.h"
#include "platform/base/text_hash.h"
#include "storage/segment/encoding/prefetch.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint32_t kUnused = std::numeric_limits<std::uint32_t>::max();

// Gives up early on columns of ids and messages: their first rows tell. Of 50,000 strings that are
// equally frequent about ten come twice in the first thousand rows.
constexpr std::size_t kRowsBeforeJudgement = 8192;
constexpr std::size_t kRowsBeforeFirstJudgement = 1024;
constexpr std::size_t kRepeatedMin = 3;

// An open-addressing table from string to number in order of appearance.
class Numbering {
 public:
  Numbering() { grow(); }

  LYNXDB_INLINE std::uint32_t number(std::string_view text) {
    const auto hash = static_cast<std::uint32_t>(base::text_hash(text));
    for (std::size_t at = hash & mask_;; at = (at + 1) & mask_) {
      const Slot slot = slots_[at];
      if (slot.entry == kUnused) return add(text, hash, at);
      if (slot.hash == hash && base::same_text(entries_[slot.entry], text)) return slot.entry;
    }
  }

  std::vector<std::string_view>& entries() { return entries_; }

 private:
  struct Slot {
    std::uint32_t entry = kUnused;
    std::uint32_t hash = 0;
  };

  std::uint32_t add(std::string_view text, std::uint32_t hash, std::size_t at) {
    const auto entry = static_cast<std::uint32_t>(entries_.size());
    slots_[at] = {entry, hash};
    entries_.push_back(text);
    if (entries_.size() * 2 > mask_) grow();
    return entry;
  }

  void grow() {
    const std::size_t size = std::max<std::size_t>(1024, slots_.size() * 4);
    mask_ = size - 1;
    for (const Slot slot : std::exchange(slots_, std::vector<Slot>(size))) {
      if (slot.entry == kUnused) continue;
      std::size_t at = slot.hash & mask_;
      while (slots_[at].entry != kUnused) at = (at + 1) & mask_;
      slots_[at] = slot;
    }
  }

  std::vector<Slot> slots_;
  std::size_t mask_ = 0;
  std::vector<std::string_view> entries_;
};

// Whether so many strings in the first `rows` mean that no dictionary would be made.
bool are_too_many(std::size_t entries, std::size_t rows, std::size_t all_rows) {
  if (rows == kRowsBeforeFirstJudgement) return entries + kRepeatedMin > rows;
  if (rows == kRowsBeforeJudgement) return entries > rows / 20 * 19;
  return rows > kRowsBeforeJudgement && entries > all_rows / 4 * 3;
}

// 16 bytes of a string as numbers that compare like them. Sorting by these touches no text.
struct SortKey {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  std::uint32_t entry = 0;
};
constexpr std::size_t kSortKeyBytes = 16;

SortKey sort_key(std::string_view text, std::size_t from, std::uint32_t entry) {
  std::array<std::uint64_t, 2> words{};
  if (from + kSortKeyBytes <= text.size())
    std::memcpy(words.data(), &text[from], kSortKeyBytes);
  else if (from < text.size())
    std::memcpy(words.data(), &text[from], text.size() - from);
  return {__builtin_bswap64(words[0]), __builtin_bswap64(words[1]), entry};
}

// Sorts entries whose first `from` bytes are equal, with zeros behind their ends. Messages share
// long prefixes, so many that tie get new keys from their next bytes.
void sort_entries(std::span<const std::string_view> entries, std::size_t from,
                  std::span<SortKey> keys) {
  constexpr std::size_t kKeyedEntriesMin = 4;
  constexpr std::size_t kKeyedBytesMax = 256;
  if (keys.size() < kKeyedEntriesMin || from >= kKeyedBytesMax) {
    std::ranges::sort(keys, {}, [&](const SortKey& key) { return entries[key.entry]; });
    return;
  }
  for (SortKey& key : keys) key = sort_key(entries[key.entry], from, key.entry);
  const auto is_below = [](const SortKey& a, const SortKey& b) {
    return a.high != b.high ? a.high < b.high : a.low < b.low;
  };
  if (!std::ranges::is_sorted(keys, is_below)) std::ranges::sort(keys, is_below);
  for (std::size_t begin = 0, end = 0; begin < keys.size(); begin = end) {
    while (end < keys.size() && !is_below(keys[begin], keys[end])) ++end;
    if (end - begin > 1)
      sort_entries(entries, from + kSortKeyBytes, keys.subspan(begin, end - begin));
  }
}

// Puts entries in order and renumbers the codes.
DistinctTexts sorted(std::vector<std::string_view> entries, std::vector<std::uint32_t> codes) {
  std::vector<SortKey> order(entries.size());
  for (std::uint32_t entry = 0; entry < order.size(); ++entry) order[entry].entry = entry;
  sort_entries(entries, 0, order);
  std::vector<std::uint32_t> place(entries.size());
  DistinctTexts result;
  result.entries.reserve(entries.size());
  for (const SortKey& key : order) {
    place[key.entry] = static_cast<std::uint32_t>(result.entries.size());
    result.entries.push_back(entries[key.entry]);
  }
  for (std::uint32_t& code : codes) code = place[code];
  result.codes = std::move(codes);
  return result;
}

}  // namespace

std::optional<DistinctTexts> distinct_texts(std::span<const std::string_view> values) {
  Numbering numbering;
  std::vector<std::uint32_t> codes(values.size());
  for (std::size_t row = 0; row < values.size();) {
    const std::size_t end = std::min(row + kRowsBeforeFirstJudgement, values.size());
    std::string_view last = values[row];
    std::uint32_t code = numbering.number(last);
    for (; row < end; ++row) {
      // Labels of a request are one string for all its rows.
      if (values[row].data() != last.data() || values[row].size() != last.size()) {
        prefetch_begin(values, row);
        last = values[row];
        code = numbering.number(last);
      }
      codes[row] = code;
    }
    if (are_too_many(numbering.entries().size(), row, values.size())) return std::nullopt;
  }
  return sorted(std::move(numbering.entries()), std::move(codes));
}

DistinctTexts distinct_texts(const event::Column& dictionary) {
  const std::span<const std::string_view> from = dictionary.dictionary()->string_values();
  std::vector<std::uint32_t> number_of(from.size(), kUnused);
  // By text, not by code: a dictionary may hold a string twice.
  Numbering numbering;
  std::vector<std::uint32_t> codes;
  codes.reserve(dictionary.size());
  for (std::size_t row = 0; row < dictionary.size(); ++row) {
    if (dictionary.is_null(row)) continue;
    const std::uint32_t code = dictionary.codes()[row];
    if (number_of[code] == kUnused) number_of[code] = numbering.number(from[code]);
    codes.push_back(number_of[code]);
  }
  return sorted(std::move(numbering.entries()), std::move(codes));
}

}  // namespace lynxdb::segment
