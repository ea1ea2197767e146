// A hash table from byte strings to the rows that have them, in two flat arrays.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace lynxdb::lookups {

// The keys of consecutive rows, encoded by one thread.
struct KeyBlock {
  std::vector<std::uint32_t> words;  // For each key: row, next entry, length, then its bytes.
  std::size_t keys = 0;
  std::size_t rows = 0;  // Including those without a key.

  // `row` counts from the start of the block, and ascends.
  void add(std::size_t row, std::string_view key);
};

// Immutable and thread-safe. An entry stands for one row; 0 is none.
class KeyTable {
 public:
  KeyTable() = default;
  // Together the blocks must have fewer than 2^32 words and rows.
  explicit KeyTable(std::vector<KeyBlock> blocks);

  // The memory that it needs for so many keys, beside their words.
  static std::size_t slot_bytes(std::size_t keys) { return slots_for(keys) * sizeof(Slot); }

  // The entry of the first row with that key.
  std::uint32_t find(std::string_view key) const;
  // The same for many keys, with their cache misses overlapped.
  void find_all(std::span<const std::string_view> keys, std::span<std::uint32_t> entries) const;

  std::uint32_t row_of(std::uint32_t entry) const { return words_[entry]; }
  // The entry of the next row with the same key.
  std::uint32_t next_of(std::uint32_t entry) const { return words_[entry + 1]; }

 private:
  struct Slot {
    std::uint32_t tag = 0;  // The low half of the hash.
    std::uint32_t entry = 0;
  };

  static std::size_t slots_for(std::size_t keys) { return keys + (keys / 2) + 2; }
  std::size_t home_of(std::uint64_t hash) const { return ((hash >> 32U) * slots_.size()) >> 32U; }
  std::string_view key_of(std::uint32_t entry) const;
  // The next slot from `at` on that is free or has the hash's tag.
  std::size_t candidate(std::size_t at, std::uint64_t hash) const;
  // The same for one that is free or holds the key.
  std::size_t slot_of(std::size_t at, std::string_view key, std::uint64_t hash) const;
  void insert(const KeyBlock& block, std::size_t first_row);

  std::vector<Slot> slots_ = std::vector<Slot>(1);
  std::vector<std::uint32_t> words_ = std::vector<std::uint32_t>(1);
};

}  // namespace lynxdb::lookups
