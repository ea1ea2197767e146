// Pairs of codes, numbered from 0 in order of first appearance.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "query/groups/keys/word_table.h"

namespace lynxdb::query {

// Not thread-safe.
class PairTable {
 public:
  // Replaces each of `firsts` by the number of its pair with seconds[i]. All codes so far are below
  // `first_count` and `second_count`.
  void number(std::span<std::uint32_t> firsts, const std::uint32_t* seconds,
              std::size_t first_count, std::size_t second_count);

  std::uint32_t size() const { return size_; }
  std::size_t memory_bytes() const {
    return grid_.capacity() * sizeof(std::uint32_t) + hashed_.memory_bytes();
  }

 private:
  void lay_out(std::size_t first_count, std::size_t second_count, std::size_t rows);
  void number_hashed(std::span<std::uint32_t> firsts, const std::uint32_t* seconds);

  // While a good part of all pairs occurs (hosts by status, buckets by level), they are found by
  // index: first << row_bits_ | second.
  std::vector<std::uint32_t> grid_;
  unsigned row_bits_ = 0;
  bool is_hashed_ = false;
  WordTable hashed_;
  std::uint32_t size_ = 0;
};

}  // namespace lynxdb::query
