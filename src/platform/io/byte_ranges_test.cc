// Requests cover what is wanted, within their limits of size and waste.
#include "platform/io/byte_ranges.h"

#include <gtest/gtest.h>

#include <random>

namespace lynxdb::io {
namespace {

TEST(ByteRanges, RequestsCoverTheRangesWithBoundedWaste) {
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
      std::uint64_t wanted = 0;
      for (std::uint64_t i = request.offset / 1024; i < end / 1024; ++i) {
        wanted += is_wanted[i] ? 1024 : 0;
        is_wanted[i] = false;
      }
      EXPECT_LE(request.size, std::min(kRangeRequestBytesMax, 65'536 + (wanted * 3 / 2)));
    }
    EXPECT_EQ(std::ranges::count(is_wanted, true), 0) << seed;
  }
}

TEST(ByteRanges, DenseRangesFillTheirRequests) {
  std::vector<ByteRange> ranges(100);
  for (std::uint64_t i = 0; i < ranges.size(); ++i) ranges[i] = {i * 200'000, 150'000};
  EXPECT_EQ(join_into_requests(ranges).size(), 3U);
}

}  // namespace
}  // namespace lynxdb::io
