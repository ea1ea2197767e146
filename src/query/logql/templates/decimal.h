// Exact decimal arithmetic, in which 0.1 + 0.2 is 0.3, as addf, subf, mulf and divf need it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace lynxdb::logql::templates {

// digits * 10^exponent
struct Decimal {
  bool is_negative = false;
  std::string digits{};  // Without leading zeros, so zero has none.
  std::int64_t exponent = 0;

  // The shortest digits that read back as `value`, which is finite.
  static Decimal of(double value);
  double to_double() const;

  // The places from its first digit or the point to its last digit or the point.
  std::size_t places() const;
};

// Adding takes time linear in the places, the others at most quadratic.
Decimal decimal_sum(const Decimal& a, const Decimal& b);
Decimal decimal_product(const Decimal& a, const Decimal& b);
// Rounded to 16 places, half away from zero. `b` is not zero.
Decimal decimal_quotient(const Decimal& a, const Decimal& b);

}  // namespace lynxdb::logql::templates
