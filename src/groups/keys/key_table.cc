#include "groups/keys/key_table.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "base/prefetch.h"
#include "base/text_hash.h"

namespace lynxdb::query {
namespace {

// Reserved in steps, so that most insertions do not touch the shared budget.
constexpr std::size_t kKeyStepBytes = 16U << 10U;

constexpr std::size_t kRecordHeadBytes = 8;
constexpr std::size_t kRecordAlignment = 8;
// A place is a block and so many bits within it. A larger key has a block to itself.
constexpr unsigned kOffsetBits = 17;
constexpr std::size_t kKeyBlockBytesMin = 1U << 10U;
constexpr std::size_t kKeyBlockBytesMax = kRecordAlignment << kOffsetBits;
constexpr std::size_t kKeyBlocksMax = kNoCode >> kOffsetBits;

}  // namespace

KeyTable::KeyTable(base::MemoryBudget& budget, std::size_t value_bytes)
    : value_bytes_(value_bytes), memory_(budget) {}

bool KeyTable::make_room(std::size_t record_bytes) {
  // At a table's lowest load, and while it grows.
  constexpr std::size_t kSlotBytes = 34;
  const bool fits = record_bytes <= room_;
  if (!fits && blocks_.size() == kKeyBlocksMax) return false;
  const std::size_t more =
      fits ? 0
           : std::max(record_bytes,
                      std::clamp(block_bytes_ / 4, kKeyBlockBytesMin, kKeyBlockBytesMax));
  const std::size_t needed = block_bytes_ + more + (size_ + 1) * (kSlotBytes + value_bytes_);
  if (needed > memory_.bytes() && !memory_.resize(needed + std::max(kKeyStepBytes, needed / 8)) &&
      !memory_.resize(needed))
    return false;
  if (fits) return true;
  blocks_.push_back(std::make_unique_for_overwrite<char[]>(more));
  block_bytes_ += more;
  used_ = 0;
  room_ = more;
  return true;
}

inline const char* KeyTable::record_at(Place place) const {
  return blocks_[place >> kOffsetBits].get() + place % (1U << kOffsetBits) * kRecordAlignment;
}

inline std::uint32_t KeyTable::index_at(Place place, std::string_view key) const {
  const char* const record = record_at(place);
  std::array<std::uint32_t, 2> head;
  std::memcpy(head.data(), record, kRecordHeadBytes);
  return base::same_text({record + kRecordHeadBytes, head[1]}, key) ? head[0] : kNoCode;
}

std::uint32_t KeyTable::find(std::uint64_t hash, std::string_view key) const {
  std::uint32_t index = kNoCode;
  part_of(hash).find(static_cast<std::uint32_t>(hash),
                     [&](Place place) { return (index = index_at(place, key)) != kNoCode; });
  return index;
}

std::optional<KeyTable::Found> KeyTable::find_or_insert(std::string_view key) {
  const std::uint64_t hash = base::text_hash(key);
  if (const std::uint32_t known = find(hash, key); known != kNoCode) return Found{known, false};
  const std::size_t bytes =
      kRecordHeadBytes + (key.size() + kRecordAlignment - 1) / kRecordAlignment * kRecordAlignment;
  if (std::max(size_, key.size()) >= kNoCode - 1 || !make_room(bytes)) return std::nullopt;
  const std::array head = {static_cast<std::uint32_t>(size_++),
                           static_cast<std::uint32_t>(key.size())};
  char* const record = blocks_.back().get() + used_;
  std::memcpy(record, head.data(), kRecordHeadBytes);
  std::ranges::copy(key, record + kRecordHeadBytes);
  const auto place =
      static_cast<Place>((blocks_.size() - 1) << kOffsetBits | used_ / kRecordAlignment);
  used_ += bytes;
  room_ -= bytes;
  parts_.part(hash >> 32U)
      .find_or_add(
          static_cast<std::uint32_t>(hash), [](Place) { return false; }, [&] { return place; });
  return Found{head[0], true};
}

std::optional<std::uint32_t> KeyTable::find(std::string_view key) const {
  const std::uint32_t index = find(base::text_hash(key), key);
  return index == kNoCode ? std::nullopt : std::optional(index);
}

// Each step fetches a line of memory for every key.
void KeyTable::find(const RowKeys& keys, std::size_t first,
                    std::span<std::uint32_t> indexes) const {
  std::array<std::uint64_t, kKeysAtOnce> hashes;
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    hashes[i] = base::text_hash(keys.key(first + i));
    part_of(hashes[i]).prefetch(static_cast<std::uint32_t>(hashes[i]));
  }
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    indexes[i] = part_of(hashes[i]).candidate(static_cast<std::uint32_t>(hashes[i]));
    if (indexes[i] == kNoCode) continue;
    base::prefetch_ahead(record_at(indexes[i]), 0);
    base::prefetch_ahead(record_at(indexes[i]), kRecordHeadBytes + keys.key(first + i).size() - 1);
  }
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    const std::string_view key = keys.key(first + i);
    if (indexes[i] != kNoCode) indexes[i] = index_at(indexes[i], key);
    if (indexes[i] == kNoCode) indexes[i] = find(hashes[i], key);
  }
}

}  // namespace lynxdb::query
