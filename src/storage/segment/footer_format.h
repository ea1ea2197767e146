// What the encoder and the decoder of a footer share (docs/formats/segment.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace lynxdb::segment {

// In the byte that names a chunk's type.
inline constexpr unsigned kTypeBits = 0x0f;
inline constexpr unsigned kIndexedFlag = 0x20;  // The range of a value index follows.
inline constexpr unsigned kBoundsFlag = 0x40;   // min and max follow.
inline constexpr unsigned kMixedFlag = 0x80;    // Values of several types.

// In the trailer of a segment that has value indexes, in place of kSegmentMagic.
inline constexpr std::string_view kIndexedSegmentMagic = "LYNXSEG2";
// The same for one with grouped stripes. Each of its row groups begins with a byte of flags.
inline constexpr std::string_view kGroupedSegmentMagic = "LYNXSEG3";
inline constexpr std::uint8_t kContinuesStripeFlag = 1;

}  // namespace lynxdb::segment
