#include "storage/segment/encoding/floats.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

#include "platform/base/byte_block.h"
#include "platform/base/check.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint8_t kDecimals = 0;
constexpr std::uint8_t kBits = 1;
constexpr std::uint8_t kSplit = 2;
constexpr std::uint8_t kPrintedDecimals = 3;
constexpr std::uint8_t kFractionDigits = 4;

constexpr double kExactMax = 9007199254740992.0;  // 2^53

constexpr std::array<double, kDecimalDigitsMax + 1> kPowersOfTen = {
    1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8, 1e9,
    1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18};

bool same_bits(double a, double b) {
  return std::bit_cast<std::uint64_t>(a) == std::bit_cast<std::uint64_t>(b);
}

// The digits with which all but a few of the first values are decimals; nullopt when there are
// none.
std::optional<unsigned> common_digits(std::span<const double> values) {
  constexpr std::size_t kSample = 1000;
  const std::size_t size = std::min(values.size(), kSample);
  // Spread over all values: logs often begin with a quiet hour.
  const std::size_t stride = values.size() / std::max<std::size_t>(size, 1);
  for (unsigned digits = 0; digits <= kDecimalDigitsMax; ++digits) {
    std::size_t misses = 0;
    for (std::size_t i = 0; i < size && misses <= size / 50; ++i) {
      misses += as_decimal(values[i * stride], digits) ? 0 : 1;
    }
    if (misses <= size / 50) return digits;
  }
  return std::nullopt;
}

std::string decimals_form(std::span<const double> values, unsigned digits) {
  std::vector<std::int64_t> integers;
  std::vector<std::int64_t> rows;
  std::string exceptions;
  integers.reserve(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::optional<std::int64_t> integer = as_decimal(values[i], digits);
    if (!integer) {
      rows.push_back(static_cast<std::int64_t>(i));
      base::put_fixed(std::bit_cast<std::uint64_t>(values[i]), exceptions);
    }
    integers.push_back(integer ? *integer : integers.empty() ? 0 : integers.back());
  }
  std::string out(1, static_cast<char>(kDecimals));
  base::put_fixed(static_cast<std::uint8_t>(digits), out);
  put_integers(integers, out);
  base::put_varint(rows.size(), out);
  if (!rows.empty()) put_integers(rows, out);
  return out + exceptions;
}

std::string bits_form(std::span<const double> values) {
  std::vector<std::int64_t> bits(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) bits[i] = std::bit_cast<std::int64_t>(values[i]);
  std::string out(1, static_cast<char>(kBits));
  put_integers(bits, out);
  return out;
}

std::string split_form(std::span<const double> values, Compression compression) {
  std::string bytes(values.size() * sizeof(double), '\0');
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto bits = std::bit_cast<std::uint64_t>(values[i]);
    for (std::size_t byte = 0; byte < 8; ++byte) {
      bytes[byte * values.size() + i] = static_cast<char>(bits >> (8 * byte));
    }
  }
  std::string out(1, static_cast<char>(kSplit));
  put_compressed(bytes, compression, out);
  return out;
}

std::vector<double> joined(std::string_view bytes) {
  std::vector<double> values(bytes.size() / sizeof(double));
  for (std::size_t i = 0; i < values.size(); ++i) {
    std::uint64_t bits = 0;
    for (std::size_t byte = 0; byte < 8; ++byte) {
      bits |= std::uint64_t{static_cast<unsigned char>(bytes[byte * values.size() + i])}
              << (8 * byte);
    }
    values[i] = std::bit_cast<double>(bits);
  }
  return values;
}

// Of a decimal that prints `digits` digits: those that it does not need are zeros.
std::uint8_t digits_to_keep(std::int64_t integer, std::uint8_t digits) {
  return integer % 10 == 0 ? digits : 0;
}

// Vectors can convert and divide integers of 32 bits, which most decimals have.
template <typename Integer>
LYNXDB_INLINE void divide_as(std::span<const std::int64_t> integers, double divisor,
                             std::uint8_t digits, FloatValues& out) {
  double* const values = out.values.data();
  for (std::size_t i = 0; i < integers.size(); ++i)
    values[i] = static_cast<double>(static_cast<Integer>(integers[i])) / divisor;
  if (digits == 0) return;
  std::uint8_t* const kept = out.fraction_digits.data();
  for (std::size_t i = 0; i < integers.size(); ++i)
    kept[i] = static_cast<Integer>(integers[i]) % 10 == 0 ? digits : 0;
}

LYNXDB_INLINE void divide_decimals(std::span<const std::int64_t> integers, double divisor,
                                   std::uint8_t digits, FloatValues& out) {
  std::uint64_t bits = 0;
  for (const std::int64_t integer : integers)
    bits |= static_cast<std::uint64_t>(integer) + (1U << 31U);
  if (bits >> 32U == 0) return divide_as<std::int32_t>(integers, divisor, digits, out);
  divide_as<std::int64_t>(integers, divisor, digits, out);
}

void divide_plain(std::span<const std::int64_t> integers, double divisor, std::uint8_t digits,
                  FloatValues& out) {
  divide_decimals(integers, divisor, digits, out);
}

LYNXDB_TARGET_AVX2 void divide_avx2(std::span<const std::int64_t> integers, double divisor,
                                    std::uint8_t digits, FloatValues& out) {
  divide_decimals(integers, divisor, digits, out);
}

// The digits that all values were printed with, as far as they are decimals; nullopt when they
// differ, as those of versions do.
std::optional<std::uint8_t> printed_digits(std::span<const double> values,
                                           std::span<const std::uint8_t> fraction_digits) {
  const std::uint8_t digits = std::ranges::max(fraction_digits);
  if (digits > kDecimalDigitsMax) return std::nullopt;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::optional<std::int64_t> integer = as_decimal(values[i], digits);
    const std::uint8_t kept = integer ? digits_to_keep(*integer, digits) : std::uint8_t{0};
    if (kept != fraction_digits[i]) return std::nullopt;
  }
  return digits;
}

void put_values(std::span<const double> values, Compression compression, std::string& out) {
  if (values.empty()) {
    out += bits_form(values);
    return;
  }
  const std::optional<unsigned> digits = common_digits(values);
  const std::string other =
      digits ? decimals_form(values, *digits) : split_form(values, compression);
  // Bits can do better than many short decimals only by a dictionary or runs, as these do.
  constexpr std::size_t kMany = 1024;
  if (digits && values.size() >= kMany && other.size() <= 3 * values.size()) {
    out += other;
    return;
  }
  const std::string bits = bits_form(values);
  out += other.size() < bits.size() ? other : bits;
}

}  // namespace

std::optional<std::int64_t> as_decimal(double value, unsigned digits) {
  LYNXDB_DCHECK(digits <= kDecimalDigitsMax);
  // Rounds without a call, which std::nearbyint is before SSE4.1: so large a sum has no fraction.
  constexpr double kNoFraction = 0x1.8p52;
  const double product = value * kPowersOfTen[digits];
  const double scaled =
      std::fabs(product) < 0x1p51 ? product + kNoFraction - kNoFraction : std::nearbyint(product);
  if (!(std::fabs(scaled) < kExactMax)) return std::nullopt;  // Also NaN and infinity.
  // Minus zero and NaN have bits that no quotient of integers has.
  if (!same_bits((scaled + 0.0) / kPowersOfTen[digits], value)) return std::nullopt;
  return static_cast<std::int64_t>(scaled);
}

void put_floats(std::span<const double> values, std::span<const std::uint8_t> fraction_digits,
                Compression compression, std::string& out) {
  if (fraction_digits.empty()) return put_values(values, compression, out);
  if (const auto digits = printed_digits(values, fraction_digits)) {
    std::string decimals = decimals_form(values, *digits);
    decimals.front() = static_cast<char>(kPrintedDecimals);
    out += decimals;
    return;
  }
  out += static_cast<char>(kFractionDigits);
  put_codes(std::vector<std::uint32_t>(fraction_digits.begin(), fraction_digits.end()), out);
  put_values(values, compression, out);
}

Result<Floats> Floats::parse(ChunkInput& in, std::size_t count) {
  const auto form = in.fixed<std::uint8_t>();
  if (in.failed()) return corrupt("floats end early");
  if (form == kPrintedDecimals) return parse_decimals(in, count, true);
  if (form != kFractionDigits) return parse_values(in, count, form);
  Codes digits = TRY(Codes::parse(in, count, event::kFractionDigitsMax + 1));
  const auto inner = in.fixed<std::uint8_t>();
  if (in.failed()) return corrupt("floats end early");
  Floats result = TRY(parse_values(in, count, inner));
  result.fraction_digits_ = std::move(digits);
  return result;
}

Result<Floats> Floats::parse_values(ChunkInput& in, std::size_t count, std::uint8_t form) {
  if (form == kDecimals) return parse_decimals(in, count, false);
  Floats result;
  result.count_ = count;
  if (form == kBits) {
    result.integers_ = TRY(Integers::parse(in, count));
    return result;
  }
  if (form != kSplit) return corrupt("unknown form of floats");
  result.split_ = TRY(take_movable_block(in, count * sizeof(double)));
  if (result.split_.size != count * sizeof(double)) return corrupt("floats of another number");
  return result;
}

Result<Floats> Floats::parse_decimals(ChunkInput& in, std::size_t count, bool printed) {
  Floats result;
  result.count_ = count;
  result.decimal_ = true;
  const auto digits = in.fixed<std::uint8_t>();
  if (in.failed() || digits > kDecimalDigitsMax) return corrupt("decimals of too many digits");
  result.divisor_ = kPowersOfTen[digits];
  if (printed) result.printed_digits_ = digits;
  result.integers_ = TRY(Integers::parse(in, count));
  const std::uint64_t exceptions = in.varint();
  if (in.failed() || exceptions > in.remaining() / sizeof(double)) {
    return corrupt("exceptions of decimals end early");
  }
  if (exceptions == 0) return result;
  result.exception_rows_ = TRY(Integers::take(in, exceptions));
  std::int64_t next = 0;
  for (const std::int64_t row : result.exception_rows_) {
    if (row < next || static_cast<std::uint64_t>(row) >= count) {
      return corrupt("rows of exceptions that do not ascend");
    }
    next = row + 1;
    result.exceptions_.push_back(std::bit_cast<double>(in.fixed<std::uint64_t>()));
  }
  if (in.failed()) return corrupt("exceptions of decimals end early");
  return result;
}

FloatValues Floats::convert(std::span<const std::int64_t> integers) const {
  FloatValues out{std::vector<double>(integers.size()), {}};
  if (!decimal_) {
    std::ranges::transform(integers, out.values.begin(),
                           [](std::int64_t bits) { return std::bit_cast<double>(bits); });
    return out;
  }
  if (printed_digits_ != 0) out.fraction_digits.resize(integers.size());
  (base::has_avx2() ? divide_avx2 : divide_plain)(integers, divisor_, printed_digits_, out);
  return out;
}

void Floats::put_exception(std::size_t exception, std::size_t at, FloatValues& out) const {
  out.values[at] = exceptions_[exception];
  if (!out.fraction_digits.empty()) out.fraction_digits[at] = 0;
}

Result<FloatValues> Floats::all() const {
  FloatValues result;
  if (integers_) {
    std::vector<std::int64_t> integers(count_);
    TRY(integers_->decode(integers));
    result = convert(integers);
    for (std::size_t i = 0; i < exceptions_.size(); ++i)
      put_exception(i, static_cast<std::size_t>(exception_rows_[i]), result);
  } else {
    std::string bytes(split_.size, '\0');
    TRY(decompress(split_, bytes.data()));
    result.values = joined(bytes);
  }
  if (fraction_digits_) {
    const std::vector<std::uint32_t> digits = TRY(fraction_digits_->all());
    result.fraction_digits.assign(digits.begin(), digits.end());
  }
  return result;
}

Result<FloatValues> Floats::at(std::span<const std::uint32_t> rows) const {
  FloatValues result;
  if (integers_) {
    result = convert(TRY(integers_->at(rows)));
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const auto found =
          std::lower_bound(exception_rows_.begin(), exception_rows_.end(), std::int64_t{rows[i]});
      if (found == exception_rows_.end() || *found != rows[i]) continue;
      put_exception(static_cast<std::size_t>(found - exception_rows_.begin()), i, result);
    }
  } else {
    const FloatValues all_values = TRY(all());
    for (const std::uint32_t row : rows) result.values.push_back(all_values.values[row]);
  }
  if (fraction_digits_) {
    const std::vector<std::uint32_t> digits = TRY(fraction_digits_->at(rows));
    result.fraction_digits.assign(digits.begin(), digits.end());
  }
  return result;
}

}  // namespace lynxdb::segment
