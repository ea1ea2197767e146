// A set of keys, numbered in order of arrival, that stays within a memory budget. It keeps their
// fingerprints, so a long key takes no more room than a short one.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "platform/base/chunked_array.h"
#include "platform/base/fingerprint.h"
#include "platform/base/memory_budget.h"
#include "query/groups/keys/group_table_texts.h"
#include "query/groups/keys/key_encoder.h"
#include "query/groups/keys/split_table.h"

namespace lynxdb::query {

// Belongs to one thread.
class KeyTable {
 public:
  using Key = base::Fingerprint;

  // `value_bytes`: what the owner keeps beside each key, counted in the budget here.
  KeyTable(base::MemoryBudget& budget, std::size_t value_bytes);

  struct Found {
    std::uint32_t index = 0;
    bool inserted = false;
  };
  // The key's number; a new key gets the next one. Nullopt when it is new and there is no memory
  // for it: nothing changed then, and `find` goes on working.
  std::optional<Found> find_or_insert(const Key& key);
  std::optional<std::uint32_t> find(const Key& key) const;
  // The same of up to kKeysAtOnce rows from `first` on, whose trips to memory overlap; kNoCode for
  // those that it does not have. Their keys are left in `keys`.
  void find(const RowKeys& rows, std::size_t first, std::span<std::uint32_t> indexes,
            std::span<Key> keys) const;
  std::size_t size() const { return keys_.size(); }

 private:
  const TextTable& part_of(std::uint64_t hash) const { return parts_.part(hash >> 32U); }
  std::uint32_t find(std::uint64_t hash, const Key& key) const;
  bool make_room();

  SplitTable<TextTable> parts_;
  base::ChunkedArray<Key> keys_;
  std::size_t value_bytes_;
  base::MemoryReservation memory_;
};

}  // namespace lynxdb::query
