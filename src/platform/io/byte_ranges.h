// Turns the ranges that a reader wants into requests to an object store.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "platform/io/object_store.h"

namespace lynxdb::io {

inline constexpr std::uint64_t kRangeRequestBytesMax = std::uint64_t{8} << 20U;

inline std::uint64_t end_of(ByteRange range) { return range.offset + range.size; }

// Empty if they do not overlap.
inline ByteRange overlap(ByteRange a, ByteRange b) {
  const std::uint64_t begin = std::max(a.offset, b.offset);
  return {begin, std::max(begin, std::min(end_of(a), end_of(b))) - begin};
}

// The same bytes as ascending ranges that are not empty and do not touch.
std::vector<ByteRange> normalized(std::vector<ByteRange> ranges);

// The parts of `ranges` outside `cut`.
std::vector<ByteRange> without(const std::vector<ByteRange>& ranges, ByteRange cut);

// Ascending requests of at most kRangeRequestBytesMax that cover `ranges`. Gaps are filled smallest
// first: those of up to 4 KB always; up to 512 KB while they add at most 64 KB plus a sixteenth of
// the wanted bytes; and up to 64 KB while there is more than a request for each 2 MB, beyond 16.
std::vector<ByteRange> join_into_requests(std::vector<ByteRange> ranges);

}  // namespace lynxdb::io
