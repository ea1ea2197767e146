#include "query/groups/keys/key_table.h"

#include <algorithm>
#include <array>

namespace lynxdb::query {

KeyTable::KeyTable(base::MemoryBudget& budget, std::size_t value_bytes)
    : value_bytes_(value_bytes), memory_(budget) {}

bool KeyTable::make_room() {
  // Reserved in steps, so that most insertions do not touch the shared budget.
  constexpr std::size_t kKeyStepBytes = 16U << 10U;
  // At a table's lowest load, and while it grows.
  constexpr std::size_t kSlotBytes = 34;
  if (size() >= kNoCode - 1) return false;
  const std::size_t needed = (size() + 1) * (sizeof(Key) + kSlotBytes + value_bytes_);
  return needed <= memory_.bytes() ||
         memory_.resize(needed + std::max(kKeyStepBytes, needed / 8)) || memory_.resize(needed);
}

std::uint32_t KeyTable::find(std::uint64_t hash, const Key& key) const {
  return part_of(hash).find(static_cast<std::uint32_t>(hash),
                            [&](std::uint32_t index) { return keys_[index] == key; });
}

std::optional<KeyTable::Found> KeyTable::find_or_insert(const Key& key) {
  const std::uint64_t hash = key.hash();
  if (const std::uint32_t known = find(hash, key); known != kNoCode) return Found{known, false};
  if (!make_room()) return std::nullopt;
  const auto index = static_cast<std::uint32_t>(size());
  keys_.push_back(key);
  parts_.part(hash >> 32U)
      .find_or_add(
          static_cast<std::uint32_t>(hash), [](std::uint32_t) { return false; },
          [&] { return index; });
  return Found{index, true};
}

std::optional<std::uint32_t> KeyTable::find(const Key& key) const {
  const std::uint32_t index = find(key.hash(), key);
  return index == kNoCode ? std::nullopt : std::optional(index);
}

// Each step fetches a line of memory for every key.
void KeyTable::find(const RowKeys& rows, std::size_t first, std::span<std::uint32_t> indexes,
                    std::span<Key> keys) const {
  std::array<std::uint64_t, kKeysAtOnce> hashes;
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    keys[i] = Key::of(rows.key(first + i));
    hashes[i] = keys[i].hash();
    part_of(hashes[i]).prefetch(static_cast<std::uint32_t>(hashes[i]));
  }
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    indexes[i] = part_of(hashes[i]).candidate(static_cast<std::uint32_t>(hashes[i]));
    if (indexes[i] != kNoCode) __builtin_prefetch(&keys_[indexes[i]]);
  }
  for (std::size_t i = 0; i < indexes.size(); ++i)
    if (indexes[i] == kNoCode || keys_[indexes[i]] != keys[i])
      indexes[i] = find(hashes[i], keys[i]);
}

}  // namespace lynxdb::query
