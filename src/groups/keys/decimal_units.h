// Floats as small whole numbers: most floats in logs are decimals, such as 13.561 or 0.99.
#pragma once

#include <cstdint>
#include <span>

namespace lynxdb::query {

// Learns from the first floats how many digits they have behind the point. Not thread-safe.
class DecimalUnits {
 public:
  static constexpr std::uint32_t kNone = 1U << 30U;

  // Sets units[i] to values[i] in units of its last digit; to kNone if it is negative, too large or
  // has more digits. Other floats get other units. False, with nothing set, if the floats are no
  // decimals or have been too few to tell.
  bool find(std::span<const double> values, std::uint32_t* units);

 private:
  void learn(std::span<const double> values);

  bool has_learnt_ = false;
  double units_per_one_ = 0;  // 0: no decimals.
};

}  // namespace lynxdb::query
