// Integers that frames store badly, because their sizes vary widely or their sequences repeat. Each
// is stored as its distance from a centre, or its step from the one before is.
//
//   residuals := flags:u8 centre:u64 unit:u64 [first:u64 * blocks] (classes | planes)
//
// docs/formats/segment-chunks.md, "Residuals", has the formulas.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/encoding/byte_planes.h"
#include "storage/segment/encoding/number_options.h"
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/width_classes.h"

namespace lynxdb::segment {

// Value i is origin + scale * values[i], modulo 2^64.
struct ScaledIntegers {
  std::uint64_t origin = 0;
  std::uint64_t scale = 1;
  std::vector<std::uint64_t> values;
};

// Empty unless it saves enough of `packed_bytes`, the size of the best other form.
std::string encode_residuals(const ScaledIntegers& integers, std::size_t packed_bytes,
                             const NumberOptions& options);

// Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class Residuals {
 public:
  static Result<Residuals> parse(ChunkInput& in, std::size_t count);

  // As those of Integers.
  Result<> decode(std::span<std::int64_t> out) const;
  Result<std::vector<std::int64_t>> at(std::span<const std::uint32_t> rows) const;

 private:
  // A page is the least that can be decoded: one of the planes', or a block of the classes.
  std::size_t page_rows() const;
  void want_page(std::size_t page) const;
  bool is_first(std::size_t row) const;
  Result<> decode_page(std::size_t page, std::uint64_t* out) const;
  void restore_block(std::size_t block, std::span<std::uint64_t> numbers) const;
  std::uint64_t first_of(std::size_t block) const;

  std::size_t count_ = 0;
  std::uint8_t flags_ = 0;
  std::uint64_t centre_ = 0;
  std::uint64_t unit_ = 0;
  std::string_view firsts_;
  std::optional<WidthClasses> classes_;
  std::optional<BytePlanes> planes_;
};

}  // namespace lynxdb::segment
