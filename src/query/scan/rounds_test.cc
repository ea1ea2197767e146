// An aggregation in rounds reads each segment once and whole, newest first, in few rounds.
#include "query/engine/rounds.h"

#include <gtest/gtest.h>

#include "query/scan/store_parts.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan {
namespace {

class RoundsTest : public ::testing::Test {
 protected:
  void add_segment(std::size_t rows) {
    std::string lines;
    for (std::size_t i = 0; i < rows; ++i) lines += stored_testing::line(seconds_++, 1);
    stored_.flushed(stored_testing::parse(lines));
  }

  // The rounds take each segment for one of `claimed_rows`.
  std::string sum_in_rounds(std::uint64_t claimed_rows) {
    const auto open = [&](const auto& names, const query::ScanRequest& request,
                          query::Execution& execution) {
      auto sizes = sizes_of(wanted_segments(stored_.view(), {"main"}, request));
      for (query::SegmentSize& size : sizes) size.rows = claimed_rows;
      const auto open_round = [this, names, &execution](const query::ScanRequest& round) {
        rounds_.push_back(round);
        return open_store_source(stored_.view(), stored_.opener(), names, round, execution,
                                 counters_);
      };
      return Result<query::SourcePtr>(
          query::read_in_rounds({request, sizes, open_round, [](auto&&...) {}}, execution));
    };
    return stored_testing::ask("| stats sum(n) AS n", open).rows.at(0);
  }

  stored_testing::Stored stored_;
  event::ScanCounters counters_;
  std::vector<query::ScanRequest> rounds_;
  std::int64_t seconds_ = 0;
};

TEST_F(RoundsTest, HundredsOfSegmentsTakeFewRounds) {
  for (int i = 0; i < 256; ++i) add_segment(2);
  EXPECT_EQ(sum_in_rounds(2), "n=512 ");
  // The unflushed events, and at the slowest 8, 8, 16, 32, 64 and 128 segments.
  EXPECT_LE(rounds_.size(), 7U);
  EXPECT_TRUE(rounds_.at(1).wants_segment(256));
  for (const query::ScanRequest& round : rounds_)
    EXPECT_TRUE(round.from_ns == INT64_MIN && round.to_ns == INT64_MAX);
}

TEST_F(RoundsTest, ThePreviewOfALargeSegmentIsNotCountedTwice) {
  add_segment(1000);
  stored_.unflushed(stored_testing::parse(stored_testing::line(seconds_, 7)));
  EXPECT_EQ(sum_in_rounds(1'000'000), "n=1007 ");
  ASSERT_EQ(rounds_.size(), 3U);
  EXPECT_GT(rounds_[1].from_ns, stored_testing::kStart + 900 * stored_testing::kSecond);
}

}  // namespace
}  // namespace lynxdb::scan
