#include "platform/io/byte_ranges.h"

#include <numeric>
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

namespace {

// For each of these normalized ranges, whether the gap before it is fetched too.
std::vector<bool> gaps_to_fill(const std::vector<ByteRange>& ranges) {
  constexpr std::uint64_t kKb = 1024;
  const auto gap = [&](std::size_t i) { return ranges[i].offset - end_of(ranges[i - 1]); };
  std::vector<std::size_t> order(ranges.size() - 1);
  std::iota(order.begin(), order.end(), std::size_t{1});
  std::ranges::sort(order, {}, [&](std::size_t i) { return std::pair(gap(i), i); });
  std::uint64_t waste_max = 64 * kKb;
  for (const ByteRange range : ranges) waste_max += range.size / 16;
  const std::uint64_t requests_aim = 16 + (end_of(ranges.back()) - ranges[0].offset) / (2048 * kKb);
  std::vector<bool> is_filled(ranges.size());
  std::uint64_t waste = 0;
  std::size_t requests = ranges.size();
  for (const std::size_t i : order) {
    waste += gap(i);
    // A gap above 512 KB takes more time to transfer than another request does.
    const std::uint64_t gap_max_kb = waste <= waste_max ? 512 : requests > requests_aim ? 64 : 4;
    if (gap(i) > gap_max_kb * kKb) break;
    is_filled[i] = true;
    --requests;
  }
  return is_filled;
}

}  // namespace

std::vector<ByteRange> join_into_requests(std::vector<ByteRange> ranges) {
  ranges = normalized(std::move(ranges));
  if (ranges.empty()) return ranges;
  const std::vector<bool> is_filled = gaps_to_fill(ranges);
  std::vector<ByteRange> requests;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    const ByteRange range = ranges[i];
    if (is_filled[i] && end_of(range) - requests.back().offset <= kRangeRequestBytesMax) {
      requests.back().size = end_of(range) - requests.back().offset;
      continue;
    }
    for (std::uint64_t at = range.offset; at < end_of(range); at += kRangeRequestBytesMax)
      requests.push_back(overlap(range, {at, kRangeRequestBytesMax}));
  }
  return requests;
}

}  // namespace lynxdb::io
