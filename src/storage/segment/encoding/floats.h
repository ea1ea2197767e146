// Runs of floats. Most in logs are decimals of few digits: these are stored as integers over a
// power of ten, when division gives back the very same bits. Others are stored as their bits.
//
//   floats := 0 digits:u8 integers exceptions:varint [integers f64 * exceptions]
//                                value = integer / 10^digits; the rows and values of exceptions
//           | 1 integers         IEEE 754 bits read as integers: for few distinct values, or runs
//           | 2 block            byte 0 of all values, then byte 1..., compressed
//           | 3 ...              as 0, and all digits are printed: 1.50 for 150 / 10^2
//           | 4 codes floats     how many fraction digits each prints (0: as few as it needs), then
//                                the values in one of the forms 0 to 2
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/payload.h"

namespace lynxdb::segment {

// Up to this, 10^digits is exact, and so is the quotient of two exact floats when rounded once.
inline constexpr unsigned kDecimalDigitsMax = 18;

// The n for which n / 10^digits has the bits of `value`; nullopt when there is none below 2^53.
std::optional<std::int64_t> as_decimal(double value, unsigned digits);

// `fraction_digits`: of each value, or empty where all have 0.
void put_floats(std::span<const double> values, std::span<const std::uint8_t> fraction_digits,
                Compression compression, std::string& out);

struct FloatValues {
  std::vector<double> values;
  std::vector<std::uint8_t> fraction_digits;  // Empty where all have 0.
};

// Encoded floats. Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class Floats {
 public:
  static Result<Floats> parse(ChunkInput& in, std::size_t count);

  std::size_t size() const { return count_; }
  Result<FloatValues> all() const;
  // By position: ascending, each below size().
  Result<FloatValues> at(std::span<const std::uint32_t> rows) const;

 private:
  Floats() = default;
  static Result<Floats> parse_values(ChunkInput& in, std::size_t count, std::uint8_t form);
  static Result<Floats> parse_decimals(ChunkInput& in, std::size_t count, bool printed);
  FloatValues convert(std::span<const std::int64_t> integers) const;
  void put_exception(std::size_t exception, std::size_t at, FloatValues& out) const;

  std::size_t count_ = 0;
  std::optional<Integers> integers_;
  bool decimal_ = false;
  double divisor_ = 1;
  std::uint8_t printed_digits_ = 0;  // Of decimals that print all of theirs.
  std::optional<Codes> fraction_digits_;
  std::vector<std::int64_t> exception_rows_;
  std::vector<double> exceptions_;
  CompressedBlock split_;
};

}  // namespace lynxdb::segment
