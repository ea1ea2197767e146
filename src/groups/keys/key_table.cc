#include "groups/keys/key_table.h"

#include <algorithm>
#include <array>

#include "base/text_hash.h"

namespace lynxdb::query {
namespace {

// Reserved in steps, so that most insertions do not touch the shared budget.
constexpr std::size_t kKeyStepBytes = 16U << 10U;

}  // namespace

KeyTable::KeyTable(base::MemoryBudget& budget, std::size_t value_bytes)
    : value_bytes_(value_bytes), memory_(budget) {}

bool KeyTable::make_room(std::string_view key) {
  // Its entry in keys_, and its slots at a table's lowest load.
  constexpr std::size_t kEntryBytes = 50;
  // The arena's blocks are filled to half on average.
  const std::size_t needed =
      2 * (key_bytes_ + key.size()) + (size() + 1) * (kEntryBytes + value_bytes_);
  if (needed <= memory_.bytes()) return true;
  return memory_.resize(needed + std::max(kKeyStepBytes, needed / 8)) || memory_.resize(needed);
}

std::uint32_t KeyTable::find(std::uint64_t hash, std::string_view key) const {
  return part_of(hash).find(static_cast<std::uint32_t>(hash), [&](std::uint32_t index) {
    return base::same_text(keys_[index], key);
  });
}

std::optional<KeyTable::Found> KeyTable::find_or_insert(std::string_view key) {
  const std::uint64_t hash = base::text_hash(key);
  if (const std::uint32_t known = find(hash, key); known != kNoCode) return Found{known, false};
  if (size() >= kNoCode - 1 || !make_room(key)) return std::nullopt;
  const auto index = static_cast<std::uint32_t>(size());
  key_bytes_ += key.size();
  keys_.push_back(arena_.copy(key));
  parts_.part(hash >> 32U)
      .find_or_add(
          static_cast<std::uint32_t>(hash), [](std::uint32_t) { return false; },
          [&] { return index; });
  return Found{index, true};
}

std::optional<std::uint32_t> KeyTable::find(std::string_view key) const {
  const std::uint32_t index = find(base::text_hash(key), key);
  return index == kNoCode ? std::nullopt : std::optional(index);
}

// Slot, entry and bytes of a key are three lines of memory: each step fetches one of all keys.
void KeyTable::find(const RowKeys& keys, std::size_t first,
                    std::span<std::uint32_t> indexes) const {
  std::array<std::uint64_t, kKeysAtOnce> hashes;
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    hashes[i] = base::text_hash(keys.key(first + i));
    part_of(hashes[i]).prefetch(static_cast<std::uint32_t>(hashes[i]));
  }
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    indexes[i] = part_of(hashes[i]).candidate(static_cast<std::uint32_t>(hashes[i]));
    if (indexes[i] != kNoCode) __builtin_prefetch(&keys_[indexes[i]]);
  }
  for (const std::uint32_t index : indexes) {
    if (index == kNoCode) continue;
    __builtin_prefetch(keys_[index].data());
    __builtin_prefetch(keys_[index].data() + keys_[index].size());
  }
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    const std::string_view key = keys.key(first + i);
    if (indexes[i] == kNoCode || !base::same_text(keys_[indexes[i]], key))
      indexes[i] = find(hashes[i], key);
  }
}

}  // namespace lynxdb::query
