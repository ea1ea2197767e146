#include "query/groups/keys/dense_codes.h"

#include <bit>
#include <numeric>

namespace lynxdb::query {

void DenseCodes::note_beyond(std::uint64_t number) {
  constexpr std::size_t kFreeCells = 4U << 10U;
  constexpr std::size_t kCellsPerNumber = 8;
  const auto bits = static_cast<std::size_t>(std::bit_width(number));
  const std::size_t cells = std::size_t{1} << bits;
  ++beyond_[bits];
  const std::span<std::uint32_t> within = std::span(beyond_).first(bits + 1);
  const std::size_t numbers = std::accumulate(within.begin(), within.end(), std::size_t{filled_});
  if (cells > std::max(kFreeCells, numbers * kCellsPerNumber)) return;
  cells_.reserve(cells + 1);
  cells_.resize(cells + 1, kNoCode);
  std::ranges::fill(within, 0U);  // They count again when they are kept.
}

}  // namespace lynxdb::query
