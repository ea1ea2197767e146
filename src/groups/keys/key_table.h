// A set of keys, numbered in order of arrival, that stays within a memory budget.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/memory_budget.h"
#include "groups/keys/group_table_texts.h"
#include "groups/keys/key_encoder.h"
#include "groups/keys/split_table.h"

namespace lynxdb::query {

// Belongs to one thread.
class KeyTable {
 public:
  // `value_bytes`: what the owner keeps beside each key, counted in the budget here.
  KeyTable(base::MemoryBudget& budget, std::size_t value_bytes);

  struct Found {
    std::uint32_t index = 0;
    bool inserted = false;
  };
  // The key's number; a new key gets the next one. Nullopt when it is new and there is no memory
  // for it: nothing changed then, and `find` goes on working.
  std::optional<Found> find_or_insert(std::string_view key);
  std::optional<std::uint32_t> find(std::string_view key) const;
  // The same of up to kKeysAtOnce keys from `first` on, whose trips to memory overlap; kNoCode for
  // those that it does not have.
  void find(const RowKeys& keys, std::size_t first, std::span<std::uint32_t> indexes) const;
  std::size_t size() const { return size_; }

 private:
  // A key lies in a block as `index:u32 size:u32 bytes`. Tables have its place in 32 bits, so that
  // it is found with two trips to memory.
  using Place = std::uint32_t;

  const TextTable& part_of(std::uint64_t hash) const { return parts_.part(hash >> 32U); }
  const char* record_at(Place place) const;
  // kNoCode if another key is there.
  std::uint32_t index_at(Place place, std::string_view key) const;
  std::uint32_t find(std::uint64_t hash, std::string_view key) const;
  bool make_room(std::size_t record_bytes);

  SplitTable<TextTable> parts_;
  std::vector<std::unique_ptr<char[]>> blocks_;
  std::size_t block_bytes_ = 0;  // Of all.
  std::size_t used_ = 0;         // Of the last one,
  std::size_t room_ = 0;         // and what is left of it.
  std::size_t size_ = 0;
  std::size_t value_bytes_;
  base::MemoryReservation memory_;
};

}  // namespace lynxdb::query
