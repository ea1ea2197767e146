// A shortcut from small numbers to what they stand for: an array, as far as numbers fill it well.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "query/groups/keys/word_table.h"

namespace lynxdb::query {

// Takes at most 32 bytes for each number, beyond the first 16 KiB. Not thread-safe.
class DenseCodes {
 public:
  static constexpr unsigned kBitsMax = 20;

  bool empty() const { return cells_.empty(); }
  // kNoCode for a number that it does not have. Not while it is empty.
  std::uint32_t at(std::uint64_t number) const {
    return cells_[std::min<std::uint64_t>(number, cells_.size() - 1)];
  }
  // False if the number is beyond the array, or has another code.
  bool keep(std::uint64_t number, std::uint32_t code) {
    if (empty() || number >= cells_.size() - 1) return false;
    std::uint32_t& cell = cells_[number];
    if (cell != kNoCode) return cell == code;
    cell = code;
    ++filled_;
    return true;
  }
  // Call it once for each number, before keep(): the array grows when enough of them lie beyond it.
  void expect(std::uint64_t number) {
    if (number >> kBitsMax == 0 && number + 1 >= cells_.size()) note_beyond(number);
  }

  std::size_t memory_bytes() const { return cells_.capacity() * sizeof(std::uint32_t); }

 private:
  void note_beyond(std::uint64_t number);

  std::vector<std::uint32_t> cells_;  // A power of two, and one more that stays kNoCode.
  std::uint32_t filled_ = 0;
  std::array<std::uint32_t, kBitsMax + 1> beyond_{};  // How many numbers have so many bits.
};

}  // namespace lynxdb::query
