#include "platform/io/byte_ranges.h"

#include <utility>

namespace lynxdb::io {

std::vector<ByteRange> normalized(std::vector<ByteRange> ranges) {
  std::ranges::sort(ranges, {}, &ByteRange::offset);
  std::vector<ByteRange> result;
  for (const ByteRange range : ranges) {
    if (range.size == 0) continue;
    if (result.empty() || range.offset > end_of(result.back()))
      result.push_back(range);
    else
      result.back().size = std::max(result.back().size, end_of(range) - result.back().offset);
  }
  return result;
}

std::vector<ByteRange> without(const std::vector<ByteRange>& ranges, ByteRange cut) {
  std::vector<ByteRange> rest;
  for (const ByteRange range : ranges) {
    if (overlap(range, cut).size == 0) {
      rest.push_back(range);
      continue;
    }
    if (range.offset < cut.offset) rest.push_back({range.offset, cut.offset - range.offset});
    if (end_of(range) > end_of(cut)) rest.push_back({end_of(cut), end_of(range) - end_of(cut)});
  }
  return rest;
}

std::vector<ByteRange> join_into_requests(std::vector<ByteRange> ranges) {
  constexpr std::uint64_t kFreeWasteBytes = 64U << 10U;
  // A longer gap takes more time to transfer than another request does.
  constexpr std::uint64_t kGapBytesMax = 512U << 10U;
  std::vector<ByteRange> requests;
  std::uint64_t wanted = 0;  // Of the last request.
  for (const ByteRange range : normalized(std::move(ranges))) {
    if (!requests.empty() && range.offset - end_of(requests.back()) <= kGapBytesMax) {
      const std::uint64_t size = end_of(range) - requests.back().offset;
      wanted += range.size;
      if (size <= kRangeRequestBytesMax && size - wanted <= kFreeWasteBytes + (wanted / 2)) {
        requests.back().size = size;
        continue;
      }
    }
    for (std::uint64_t at = range.offset; at < end_of(range); at += kRangeRequestBytesMax)
      requests.push_back(overlap(range, {at, kRangeRequestBytesMax}));
    wanted = requests.back().size;
  }
  return requests;
}

}  // namespace lynxdb::io
