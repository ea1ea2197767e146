// Floats as small whole numbers: most floats in logs are decimals, such as 13.561 or 0.99.
#pragma once

#include <array>
#include <cmath>
#include <cstdint>
#include <span>

namespace lynxdb::query {

inline constexpr std::uint8_t kShortDecimalDigitsMax = 6;

// Whether it prints as a short decimal that no other such pair of float and digits prints as. With
// fraction digits it has to end in a zero, which the shortest text of a float never does.
inline bool is_short_decimal(double value, std::uint8_t digits) {
  static constexpr std::array<double, kShortDecimalDigitsMax + 1> kScales = {1e6, 1,   1e1, 1e2,
                                                                             1e3, 1e4, 1e5};
  if (digits > kShortDecimalDigitsMax || !(std::fabs(value) < 1e9)) return false;
  const auto units = static_cast<std::int64_t>(value * kScales[digits] + std::copysign(0.5, value));
  return static_cast<double>(units) / kScales[digits] == value;
}

// Learns from the first floats how many digits they have behind the point. Not thread-safe.
class DecimalUnits {
 public:
  static constexpr std::uint32_t kNone = 1U << 30U;

  // Sets units[i] to values[i] in units of its last digit; to kNone if it is negative, too large or
  // has more digits. Other floats get other units. False, with nothing set, if the floats are no
  // decimals or have been too few to tell.
  bool find(std::span<const double> values, std::uint32_t* units);
  double value_of(std::uint32_t units) const { return units / units_per_one_; }

  bool operator==(const DecimalUnits&) const = default;

 private:
  void learn(std::span<const double> values);

  bool has_learnt_ = false;
  double units_per_one_ = 0;  // 0: no decimals.
};

}  // namespace lynxdb::query
