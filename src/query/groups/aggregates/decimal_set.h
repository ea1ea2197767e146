// The distinct floats of a column, as far as they are small decimals: a byte for each such number.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "query/groups/keys/decimal_units.h"

namespace lynxdb::query {

// A member is a float together with the fraction digits that it is written with, and no two members
// have the same text. Takes at most 2 MiB. Not thread-safe.
class DecimalSet {
 public:
  static constexpr std::size_t kAtOnce = 256;

  // Of up to kAtOnce floats, the places of those that were no members before.
  struct Unknown {
    std::uint8_t places[kAtOnce];
    std::uint32_t units[kAtOnce];  // By place.
    std::size_t size = 0;
  };
  // False if the floats are no decimals, or have been too few to tell: then all are unknown.
  bool find_unknown(std::span<const double> values, const std::uint8_t* digits, Unknown& unknown);
  // Of a float whose text is_short_decimal() or has no fraction digits. False if it is too large or
  // too fine for this set, and for all that counts_like() it.
  bool add(std::uint32_t units, std::uint8_t digits);

  bool counts_like(const DecimalSet& other) const { return units_ == other.units_; }
  void merge(const DecimalSet& other);  // Which counts_like() this one.

  std::size_t size() const { return size_; }
  void for_each(const std::function<void(double value, std::uint8_t digits)>& visit) const;
  std::size_t memory_bytes() const { return cells_.capacity(); }

 private:
  DecimalUnits units_;
  // By units, a bit for each number of fraction digits. The last one stays 0.
  std::vector<std::uint8_t> cells_;
  std::size_t size_ = 0;
};

}  // namespace lynxdb::query
