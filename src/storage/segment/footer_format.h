// What the encoder and the decoder of a footer share (docs/formats/segment.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "storage/segment/footer.h"

namespace lynxdb::segment {

// In the byte that names a chunk's type.
inline constexpr unsigned kTypeBits = 0x0f;
inline constexpr unsigned kSplitFlag = 0x10;    // The range of a body follows.
inline constexpr unsigned kIndexedFlag = 0x20;  // The range of a value index follows.
inline constexpr unsigned kBoundsFlag = 0x40;   // min and max follow.
inline constexpr unsigned kMixedFlag = 0x80;    // Values of several types.

// In the trailer of a segment that has value indexes, in place of kSegmentMagic.
inline constexpr std::string_view kIndexedSegmentMagic = "LYNXSEG2";
// The same for one with grouped stripes. Each of its row groups begins with a byte of flags.
inline constexpr std::string_view kGroupedSegmentMagic = "LYNXSEG3";
inline constexpr std::uint8_t kContinuesStripeFlag = 1;
// The same for one whose footer is a head and description pages.
inline constexpr std::string_view kPagedSegmentMagic = "LYNXSEG4";
// The same for one of these that has split chunks.
inline constexpr std::string_view kSplitSegmentMagic = "LYNXSEG5";

// A description page is stored plain if it would shrink more, so that few bytes cannot ask for
// much memory.
inline constexpr std::size_t kDescriptionRatioMax = 64;

// Adds `ns` to a timestamp, modulo 2^64. Other values stay as they are.
event::Value shifted_bound(event::Value bound, std::uint64_t ns);

// Loads those of `row_groups` (ascending) that `page` describes. Errors: kCorruption.
Result<> decode_description_page(std::string_view bytes, const DescriptionPage& page,
                                 std::span<const std::size_t> row_groups, Footer& footer);

}  // namespace lynxdb::segment
