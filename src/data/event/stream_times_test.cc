// Joined ranges and their overlaps cover exactly the moments that a list of all moments has.
#include "data/event/stream_times.h"

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <utility>

namespace lynxdb::event {
namespace {

using StreamMoments = std::set<std::pair<std::uint32_t, std::int64_t>>;

StreamMoments moments_of(const StreamTimes& times) {
  StreamMoments moments;
  for (const StreamRange& range : times)
    for (std::int64_t ns = range.first_ns; ns <= range.last_ns; ++ns)
      moments.emplace(range.stream, ns);
  return moments;
}

StreamTimes random_stream_times(std::mt19937& random) {
  StreamTimes times(random() % 12);
  for (StreamRange& range : times) {
    const auto first_ns = static_cast<std::int64_t>(random() % 100) - 50;
    range = {first_ns, first_ns + static_cast<std::int64_t>(random() % 10),
             static_cast<std::uint32_t>(random() % 3)};
  }
  return times;
}

TEST(StreamTimes, OverlapsAreTheMomentsThatOneStreamHasInBoth) {
  for (std::uint32_t seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    StreamTimes a = random_stream_times(random);
    StreamTimes b = random_stream_times(random);
    const StreamMoments of_a = moments_of(a);
    StreamMoments expected;
    for (const auto& moment : moments_of(b))
      if (of_a.contains(moment)) expected.emplace(0, moment.second);
    join_ranges(a);
    join_ranges(b);
    EXPECT_EQ(moments_of(a), of_a);
    StreamTimes both;
    add_overlaps(a, b, both);
    EXPECT_EQ(moments_of(both), expected) << seed;
  }
}

TEST(StreamTimes, ALimitClosesTheShortestGapsButKeepsStreamsApart) {
  StreamTimes times{{1000, 1001}, {0, 1}, {5, 6}};
  join_ranges(times, 0, 2);
  EXPECT_EQ(times, (StreamTimes{{0, 6}, {1000, 1001}}));
  times = {{INT64_MAX, INT64_MAX, 1}, {INT64_MIN, INT64_MIN, 1}, {0, 0, 2}};
  join_ranges(times, 0, 1);
  EXPECT_EQ(times, (StreamTimes{{INT64_MIN, INT64_MAX, 1}, {0, 0, 2}}));
}

}  // namespace
}  // namespace lynxdb::event
