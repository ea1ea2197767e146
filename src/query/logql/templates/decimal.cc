#include "query/logql/templates/decimal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <string_view>
#include <utility>

namespace lynxdb::logql::templates {
namespace {

std::string without_leading_zeros(std::string digits) {
  digits.erase(0, digits.find_first_not_of('0'));
  return digits;
}

// Its digits in units of 10^exponent, which is not above its own.
std::string digits_at(const Decimal& number, std::int64_t exponent) {
  if (number.digits.empty()) return {};
  return number.digits + std::string(static_cast<std::size_t>(number.exponent - exponent), '0');
}

bool is_smaller(std::string_view a, std::string_view b) {
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

// a + factor * b * 10^shift, which must not be negative.
std::string plus_multiple(std::string a, std::string_view b, int factor, std::size_t shift = 0) {
  a.insert(0, std::max(a.size(), b.size() + shift) + 2 - a.size(), '0');
  int carry = 0;
  for (std::size_t i = 0; i < b.size() || carry != 0; ++i) {
    char& place = a[a.size() - 1 - shift - i];
    const int sum = place - '0' + carry + (i < b.size() ? factor * (b[b.size() - 1 - i] - '0') : 0);
    carry = sum < 0 ? -1 : sum / 10;
    place = static_cast<char>('0' + sum - 10 * carry);
  }
  return without_leading_zeros(std::move(a));
}

}  // namespace

Decimal Decimal::of(double value) {
  if (value == 0) return {};
  std::array<char, 32> buffer{};
  char* end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), std::abs(value),
                            std::chars_format::scientific)
                  .ptr;
  char* mark = std::find(buffer.data(), end, 'e');
  Decimal number{value < 0, std::string(buffer.data(), mark)};
  std::erase(number.digits, '.');
  std::from_chars(mark + (mark[1] == '+' ? 2 : 1), end, number.exponent);
  number.exponent -= static_cast<std::int64_t>(number.digits.size()) - 1;
  return number;
}

double Decimal::to_double() const {
  if (digits.empty()) return 0;
  return std::strtod(fmt::format("{}{}e{}", is_negative ? "-" : "", digits, exponent).c_str(),
                     nullptr);
}

std::size_t Decimal::places() const {
  const auto distance = static_cast<std::size_t>(std::abs(exponent));
  return exponent > 0 ? digits.size() + distance : std::max(digits.size(), distance);
}

Decimal decimal_sum(const Decimal& a, const Decimal& b) {
  const std::int64_t exponent = std::min(a.exponent, b.exponent);
  const std::string left = digits_at(a, exponent);
  const std::string right = digits_at(b, exponent);
  const int factor = a.is_negative == b.is_negative ? 1 : -1;
  if (is_smaller(left, right)) return {b.is_negative, plus_multiple(right, left, factor), exponent};
  return {a.is_negative, plus_multiple(left, right, factor), exponent};
}

Decimal decimal_product(const Decimal& a, const Decimal& b) {
  std::string digits;
  for (std::size_t shift = 0; shift < b.digits.size(); ++shift)
    digits = plus_multiple(std::move(digits), a.digits, b.digits[b.digits.size() - 1 - shift] - '0',
                           shift);
  return {a.is_negative != b.is_negative, std::move(digits), a.exponent + b.exponent};
}

Decimal decimal_quotient(const Decimal& a, const Decimal& b) {
  constexpr std::int64_t kPlaces = 16;
  const std::int64_t exponent = std::min(a.exponent + kPlaces, b.exponent);
  const std::string divisor = digits_at(b, exponent);
  std::string quotient;
  std::string rest;
  for (const char digit : digits_at(a, exponent - kPlaces)) {
    if (!rest.empty() || digit != '0') rest += digit;
    quotient += '0';
    for (; !is_smaller(rest, divisor); ++quotient.back())
      rest = plus_multiple(std::move(rest), divisor, -1);
  }
  const bool rounds_up = !is_smaller(plus_multiple(rest, rest, 1), divisor);
  return {a.is_negative != b.is_negative,
          plus_multiple(std::move(quotient), "1", rounds_up ? 1 : 0), -kPlaces};
}

}  // namespace lynxdb::logql::templates
