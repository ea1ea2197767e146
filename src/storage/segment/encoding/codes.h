// Small unsigned integers that mean something else: dictionary codes, bools, template numbers.
//
//   codes := 0 width:u8 packed                  bit_packing.h; width up to 32
//          | 1 runs:varint integers integers    the code of each run, then its length
//          | 2 planes                           byte_planes.h
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/encoding/byte_planes.h"
#include "storage/segment/encoding/number_options.h"
#include "storage/segment/encoding/payload.h"

namespace lynxdb::segment {

void put_codes(std::span<const std::uint32_t> codes, std::string& out,
               const NumberOptions& options = {});

// Of `count` packed values of up to 32 bits those at `places`, which ascend; `out` has room for
// them.
Result<> unpack_at(const Payload& packed, unsigned width, std::size_t count,
                   std::span<const std::uint32_t> places, std::span<std::uint32_t> out);

// Encoded codes. Borrows its bytes. Belongs to one thread.
class Codes {
 public:
  // Takes `count` codes from `in`, all of which must be below `limit`. Errors: kCorruption.
  static Result<Codes> parse(ChunkInput& in, std::size_t count, std::uint64_t limit);

  std::size_t size() const { return count_; }
  // Errors (all four): kCorruption for a code that is not below the limit.
  Result<std::vector<std::uint32_t>> all() const { return first(count_); }
  // So many at least.
  Result<std::vector<std::uint32_t>> first(std::size_t count) const;
  // By position: ascending, each below size().
  Result<std::vector<std::uint32_t>> at(std::span<const std::uint32_t> rows) const;
  // The positions of those that are among `wanted`, a few different codes.
  Result<std::vector<std::uint32_t>> places_of(std::span<const std::uint32_t> wanted) const;

 private:
  Codes() = default;
  Result<std::vector<std::uint32_t>> checked(std::vector<std::uint32_t> codes) const;
  Result<std::vector<std::uint32_t>> first_in_planes(std::size_t count) const;
  Result<std::vector<std::uint32_t>> at_in_planes(std::span<const std::uint32_t> rows) const;

  std::size_t count_ = 0;
  std::uint64_t limit_ = 0;
  std::uint8_t width_ = 0;
  Payload packed_;
  std::vector<std::uint32_t> run_codes_;  // Empty unless stored as runs.
  std::vector<std::int64_t> run_ends_;
  std::optional<BytePlanes> planes_;
};

}  // namespace lynxdb::segment
