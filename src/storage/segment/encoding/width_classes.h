// Unsigned numbers of very different sizes, each with the bits of its class. This is within a bit
// or two of an entropy coder for the gaps between bursts of events, and decodes without a branch.
//
//   classes := bits:u8 width:u8 * 2^bits  (packed(bits) values:string) * blocks
//
// For each block of kIntegerBlock numbers: the class of each, then the numbers themselves, one
// behind the other, lowest bit first.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/encoding/payload.h"

namespace lynxdb::segment {

inline constexpr unsigned kClassBitsMax = 3;
// A number is read with one load, wherever in a byte it begins.
inline constexpr unsigned kClassWidthMax = 56;

struct ClassPlan {
  unsigned bits = 0;
  std::array<std::uint8_t, 1U << kClassBitsMax> widths{};  // The first 2^bits; they never fall.
  std::size_t total_bits = 0;                              // Of the numbers and their classes.
};

// The smallest for these numbers: one or more, of up to kClassWidthMax bits.
ClassPlan plan_classes(std::span<const std::uint64_t> numbers);
void put_classes(std::span<const std::uint64_t> numbers, const ClassPlan& plan, std::string& out);

// Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class WidthClasses {
 public:
  static Result<WidthClasses> parse(ChunkInput& in, std::size_t count);

  void want_block(std::size_t block) const {
    blocks_[block].classes.want();
    blocks_[block].numbers.want();
  }
  // `out` has the size of the block.
  Result<> decode_block(std::size_t block, std::span<std::uint64_t> out) const;

 private:
  struct Block {
    Payload classes;
    Payload numbers;
  };

  ClassPlan plan_;
  std::vector<Block> blocks_;
};

}  // namespace lynxdb::segment
