#include "query/groups/keys/pair_table.h"

#include <algorithm>
#include <bit>

namespace lynxdb::query {
namespace {

constexpr std::size_t kFreeGridCells = 8U << 10U;
// For each pair, and each row that may bring one: about the memory that hashing takes.
constexpr std::size_t kGridCellsPerPair = 8;

WordTable::Key pair_key(std::uint64_t first, std::uint64_t second) {
  return WordTable::key(first << 32U | second);
}

}  // namespace

void PairTable::lay_out(std::size_t first_count, std::size_t second_count, std::size_t rows) {
  const auto bits = static_cast<unsigned>(std::bit_width(second_count - 1));
  const std::size_t cells = first_count << bits;
  if (bits == row_bits_ && cells <= grid_.size()) return;
  is_hashed_ = cells > std::max(kFreeGridCells, kGridCellsPerPair * (size_ + rows));
  if (!is_hashed_ && bits == row_bits_) return grid_.resize(cells, kNoCode);

  std::vector<std::uint32_t> old(is_hashed_ ? 0 : cells, kNoCode);
  old.swap(grid_);
  for (std::size_t cell = 0; cell < old.size(); ++cell) {
    if (old[cell] == kNoCode) continue;
    const std::size_t first = cell >> row_bits_;
    const std::size_t second = cell - (first << row_bits_);
    if (is_hashed_)
      hashed_.find_or_add(pair_key(first, second), [&] { return old[cell]; });
    else
      grid_[first << bits | second] = old[cell];
  }
  row_bits_ = bits;
}

void PairTable::number_hashed(std::span<std::uint32_t> firsts, const std::uint32_t* seconds) {
  WordTable::Key keys[kKeysAtOnce];
  for (std::size_t begin = 0; begin < firsts.size(); begin += kKeysAtOnce) {
    const std::size_t count = std::min(kKeysAtOnce, firsts.size() - begin);
    std::uint32_t* const numbers = firsts.data() + begin;
    with_lead(
        count,
        [&](std::size_t i) {
          keys[i] = pair_key(numbers[i], seconds[begin + i]);
          hashed_.prefetch(keys[i]);
        },
        [&](std::size_t i) { numbers[i] = hashed_.peek(keys[i]); });
    resolve_missing(numbers, count, [&](std::size_t i) {
      return hashed_.find_or_add(keys[i], [&] { return size_++; });
    });
  }
}

void PairTable::number(std::span<std::uint32_t> firsts, const std::uint32_t* seconds,
                       std::size_t first_count, std::size_t second_count) {
  if (firsts.empty()) return;
  if (!is_hashed_) lay_out(first_count, second_count, firsts.size());
  if (is_hashed_) return number_hashed(firsts, seconds);
  std::uint32_t* const grid = grid_.data();
  const unsigned bits = row_bits_;
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    std::uint32_t& number = grid[std::size_t{firsts[i]} << bits | seconds[i]];
    if (number == kNoCode) [[unlikely]]
      number = size_++;
    firsts[i] = number;
  }
}

}  // namespace lynxdb::query
