#include "query/groups/aggregates/decimal_set.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace lynxdb::query {
namespace {

constexpr std::uint32_t kUnitsMax = (2U << 20U) - 2;
constexpr std::size_t kCellsMin = 64;

// No member has the last one.
std::uint8_t bit_of(std::uint8_t digits) {
  static_assert(kShortDecimalDigitsMax < 7);
  return static_cast<std::uint8_t>(1U << std::min<unsigned>(digits, 7));
}

}  // namespace

bool DecimalSet::find_unknown(std::span<const double> values, const std::uint8_t* digits,
                              Unknown& unknown) {
  const bool are_decimals = units_.find(values, unknown.units);
  if (!are_decimals) std::fill_n(unknown.units, values.size(), DecimalUnits::kNone);
  if (cells_.empty()) cells_.resize(kCellsMin);
  const std::uint8_t* const cells = cells_.data();
  const std::size_t last = cells_.size() - 1;
  // A loop of their own lets the trips to memory overlap.
  std::uint8_t known[kAtOnce];
  for (std::size_t i = 0; i < values.size(); ++i)
    known[i] = cells[std::min<std::size_t>(unknown.units[i], last)];
  std::size_t size = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    unknown.places[size] = static_cast<std::uint8_t>(i);
    size += (known[i] & bit_of(digits[i])) == 0 ? 1 : 0;
  }
  unknown.size = size;
  return are_decimals;
}

bool DecimalSet::add(std::uint32_t units, std::uint8_t digits) {
  if (units >= kUnitsMax) return false;
  if (units + 1 >= cells_.size())
    cells_.resize(std::max<std::size_t>(kCellsMin, std::bit_ceil(units + 2)));
  size_ += (cells_[units] & bit_of(digits)) == 0 ? 1 : 0;
  cells_[units] |= bit_of(digits);
  return true;
}

void DecimalSet::merge(const DecimalSet& other) {
  if (cells_.size() < other.cells_.size()) cells_.resize(other.cells_.size());
  for (std::size_t at = 0; at < other.cells_.size(); at += sizeof(std::uint64_t)) {
    std::uint64_t own = 0;
    std::uint64_t more = 0;
    std::memcpy(&own, &cells_[at], sizeof own);
    std::memcpy(&more, &other.cells_[at], sizeof more);
    if ((more & ~own) == 0) continue;
    size_ += static_cast<std::size_t>(std::popcount(more & ~own));
    own |= more;
    std::memcpy(&cells_[at], &own, sizeof own);
  }
}

void DecimalSet::for_each(const std::function<void(double, std::uint8_t)>& visit) const {
  for (std::uint32_t units = 0; units < cells_.size(); ++units)
    for (unsigned bits = cells_[units]; bits != 0; bits &= bits - 1)
      visit(units_.value_of(units), static_cast<std::uint8_t>(std::countr_zero(bits)));
}

}  // namespace lynxdb::query
