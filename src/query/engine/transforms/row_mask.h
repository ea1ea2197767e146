// The rows of a batch that are still wanted: one bit per row.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "platform/base/bit_count.h"

namespace lynxdb::query {

// Bits beyond the last row are always 0. Binary operations need masks of one size.
class RowMask {
 public:
  RowMask(std::size_t rows, bool value) : rows_(rows), words_((rows + 63) / 64, value ? ~0ULL : 0) {
    if (value && rows % 64 != 0) words_.back() = (1ULL << (rows % 64)) - 1;
  }

  std::size_t rows() const { return rows_; }
  bool test(std::size_t row) const { return ((words_[row >> 6U] >> (row & 63U)) & 1U) != 0; }
  void set(std::size_t row) { words_[row >> 6U] |= 1ULL << (row & 63U); }
  void clear(std::size_t row) { words_[row >> 6U] &= ~(1ULL << (row & 63U)); }

  bool any() const {
    for (const std::uint64_t word : words_)
      if (word != 0) return true;
    return false;
  }
  std::size_t count() const { return base::count_set_bits(words_); }

  void unite(const RowMask& other) {
    for (std::size_t i = 0; i < words_.size(); ++i) words_[i] |= other.words_[i];
  }
  void subtract(const RowMask& other) {
    for (std::size_t i = 0; i < words_.size(); ++i) words_[i] &= ~other.words_[i];
  }

  // Takes out the rows outside of [begin, end), or those within.
  void keep_stretch(std::size_t begin, std::size_t end) {
    clear_stretch(0, begin);
    clear_stretch(end, rows_);
  }
  void clear_stretch(std::size_t begin, std::size_t end) {
    end = std::min(end, rows_);
    for (; begin < end && begin % 64 != 0; ++begin) clear(begin);
    for (; begin + 64 <= end; begin += 64) words_[begin / 64] = 0;
    for (; begin < end; ++begin) clear(begin);
  }
  // The first row that is set, and the one behind the last; there must be one.
  std::size_t begin_row() const {
    std::size_t i = 0;
    while (words_[i] == 0) ++i;
    return i * 64 + static_cast<std::size_t>(std::countr_zero(words_[i]));
  }
  std::size_t end_row() const {
    std::size_t i = words_.size() - 1;
    while (words_[i] == 0) --i;
    return i * 64 + static_cast<std::size_t>(std::bit_width(words_[i]));
  }

  // Word i covers rows [64 i, 64 i + 64). `and_word` clears the rows whose bit is 0 in `word`.
  std::size_t word_count() const { return words_.size(); }
  std::uint64_t word(std::size_t i) const { return words_[i]; }
  void and_word(std::size_t i, std::uint64_t word) { words_[i] &= word; }

  // Keeps the rows for which `keep(row)` is true; asks for set rows only, in ascending order.
  template <typename Keep>
  void filter(Keep&& keep) {
    for (std::size_t i = 0; i < words_.size(); ++i) {
      std::uint64_t kept = 0;
      for (std::uint64_t rest = words_[i]; rest != 0; rest &= rest - 1) {
        const auto bit = static_cast<std::size_t>(std::countr_zero(rest));
        kept |= static_cast<std::uint64_t>(static_cast<bool>(keep(i * 64 + bit))) << bit;
      }
      words_[i] = kept;
    }
  }

  std::vector<std::uint32_t> selected() const {
    std::vector<std::uint32_t> rows(count());
    std::uint32_t* next = rows.data();
    for (std::size_t i = 0; i < words_.size(); ++i) {
      for (std::uint64_t rest = words_[i]; rest != 0; rest &= rest - 1)
        *next++ =
            static_cast<std::uint32_t>(i * 64) + static_cast<std::uint32_t>(std::countr_zero(rest));
    }
    return rows;
  }

 private:
  std::size_t rows_;
  std::vector<std::uint64_t> words_;
};

}  // namespace lynxdb::query
