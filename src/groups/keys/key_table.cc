#include "groups/keys/key_table.h"

#include <algorithm>
#include <limits>

namespace lynxdb::query {
namespace {

// Reserved in steps, so that most insertions do not touch the shared budget.
constexpr std::size_t kKeyStepBytes = 16U << 10U;

}  // namespace

KeyTable::KeyTable(base::MemoryBudget& budget, std::size_t value_bytes)
    : value_bytes_(value_bytes), memory_(budget) {}

bool KeyTable::make_room(const Entry& entry) {
  // A slot and its share of the table's metadata, at the table's lowest load (a half, after
  // growth).
  constexpr std::size_t kSlotBytes = 2 * (sizeof(Entry) + 1);
  const std::size_t keys = size_ + 1;
  // The arena's blocks are filled to half on average; growing a part needs the old one as well.
  std::size_t needed = 2 * (key_bytes_ + entry.size) + keys * (kSlotBytes + value_bytes_);
  const Entries& part = entries_.part(part_of(entry));
  if (part.size() + 1 > part.max_load()) needed += (part.size() + 1) * kSlotBytes;
  if (needed <= memory_.bytes()) return true;
  return memory_.resize(needed + std::max(kKeyStepBytes, needed / 8)) || memory_.resize(needed);
}

std::optional<KeyTable::Found> KeyTable::find_or_insert(std::string_view key) {
  constexpr std::size_t kMax = std::numeric_limits<std::uint32_t>::max() - 1;
  Entry entry = looked_for(key);
  Entries& part = entries_.part(part_of(entry));
  if (const auto known = part.find(entry); known != part.end()) return Found{known->index, false};
  if (size_ >= kMax || key.size() > kMax || !make_room(entry)) return std::nullopt;
  key_bytes_ += key.size();
  entry.index = static_cast<std::uint32_t>(size_++);
  entry.data = arena_.copy(key).data();
  part.insert(entry);
  return Found{entry.index, true};
}

std::optional<std::uint32_t> KeyTable::find(std::string_view key) const {
  const Entry entry = looked_for(key);
  const Entries& part = entries_.part(part_of(entry));
  const auto known = part.find(entry);
  if (known == part.end()) return std::nullopt;
  return known->index;
}

}  // namespace lynxdb::query
