// Requests cover what is wanted, within their limits of size and waste.
#include "platform/io/byte_ranges.h"

#include <gtest/gtest.h>

#include <random>

namespace lynxdb::io {
namespace {

TEST(ByteRanges, RequestsCoverTheRangesWithoutLongGaps) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    std::mt19937_64 random(seed);
    std::vector<ByteRange> ranges(1 + (random() % 60));
    std::vector<bool> is_wanted(40'000);  // By kilobyte.
    for (ByteRange& range : ranges) {
      const std::uint64_t first = random() % 20'000;
      const std::uint64_t count = random() % (std::uint64_t{2} << (seed % 14));
      range = {first * 1024, count * 1024};
      for (std::uint64_t i = 0; i < count; ++i) is_wanted[first + i] = true;
    }
    std::uint64_t end = 0;
    for (const ByteRange request : join_into_requests(ranges)) {
      EXPECT_GE(request.offset, end);
      end = end_of(request);
      EXPECT_LE(request.size, kRangeRequestBytesMax);
      EXPECT_TRUE(is_wanted[request.offset / 1024] && is_wanted[(end / 1024) - 1]);
      std::uint64_t gap_kb = 0;
      for (std::uint64_t i = request.offset / 1024; i < end / 1024; ++i) {
        gap_kb = is_wanted[i] ? 0 : gap_kb + 1;
        ASSERT_LE(gap_kb, 512U);
        is_wanted[i] = false;
      }
    }
    EXPECT_EQ(std::ranges::count(is_wanted, true), 0) << seed;
  }
}

TEST(ByteRanges, DenseRangesTakeARequestForEach2Mb) {
  std::vector<ByteRange> ranges(100);
  for (std::uint64_t i = 0; i < ranges.size(); ++i) ranges[i] = {i * 200'000, 150'000};
  // Sixteen, nine for the 20 MB, and one where the joined ranges pass the size of a request.
  EXPECT_EQ(join_into_requests(ranges).size(), 16U + 9U + 1U);
}

std::uint64_t bytes_of(const std::vector<ByteRange>& ranges) {
  std::uint64_t bytes = 0;
  for (const ByteRange range : ranges) bytes += range.size;
  return bytes;
}

TEST(ByteRanges, AFewPagesAreFetchedAlone) {
  const auto requests = join_into_requests({{0, 4096}, {100'000, 4096}, {200'000, 4096}});
  EXPECT_EQ(bytes_of(requests), 3 * 4096U);
}

TEST(ByteRanges, ManyPagesFillTheirSmallestGapsFirst) {
  // Pairs of pages 10 KB apart, and 130 KB between pairs.
  std::vector<ByteRange> ranges;
  for (std::uint64_t i = 0; i < 4; ++i) {
    ranges.push_back({i * 148'000, 4000});
    ranges.push_back({(i * 148'000) + 14'000, 4000});
  }
  EXPECT_EQ(bytes_of(join_into_requests(ranges)), 4 * 18'000U);
  EXPECT_EQ(join_into_requests(ranges).size(), 4U);
}

}  // namespace
}  // namespace lynxdb::io
