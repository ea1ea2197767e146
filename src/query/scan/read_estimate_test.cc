// Estimates have exact totals, follow the columns and the time range, and open only a sample.
#include "query/scan/read_estimate.h"

#include <gtest/gtest.h>

#include "platform/base/hash.h"
#include "query/scan/store_parts.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan {
namespace {

class ReadEstimateTest : public ::testing::Test {
 protected:
  void add_segment(std::size_t rows) {
    std::string lines;
    for (std::size_t i = 0; i < rows; ++i, ++events_)
      lines += stored_testing::line(static_cast<std::int64_t>(events_), i % 3,
                                    R"(,"text":"x)" + std::to_string(base::mix64(events_)) + '"');
    stored_.flushed(stored_testing::parse(lines));
  }

  Result<ReadEstimate> estimate(const query::ScanRequest& request = {}) {
    return estimate_reads(stored_.opener(), wanted_segments(stored_.view(), {"main"}, request),
                          request, stored_testing::kStart, [] { return false; });
  }

  stored_testing::Stored stored_;
  std::uint64_t events_ = 0;
};

TEST_F(ReadEstimateTest, FollowsTheColumnsAndTheTimeRange) {
  EXPECT_EQ(estimate()->method, ReadMethod::kNone);
  add_segment(1000);
  const ReadEstimate full = *estimate();
  EXPECT_EQ(full.method, ReadMethod::kFull);
  EXPECT_EQ(full.read_bytes, full.stored_bytes);

  query::ScanRequest request;
  request.from_ns = stored_testing::kStart + 500 * stored_testing::kSecond;
  EXPECT_NEAR(
      static_cast<double>(estimate(request)->read_bytes) / static_cast<double>(full.read_bytes),
      0.5, 0.01);
  request.all_fields = false;
  request.fields = {"n"};
  EXPECT_EQ(estimate(request)->method, ReadMethod::kColumns);
  EXPECT_LT(estimate(request)->read_bytes, full.read_bytes / 4);
}

TEST_F(ReadEstimateTest, OpensOnlyTheLargestSegmentOfEachPeriod) {
  for (std::size_t i = 0; i < ReadEstimate::kSampleSegments; ++i) {
    add_segment(1);
    add_segment(50);
    stored_.damage_end("segment" + std::to_string(2 * i + 1));
  }
  const Result<ReadEstimate> found = estimate();
  ASSERT_TRUE(found.has_value()) << found.error().message;
  EXPECT_EQ(found->segments, 2 * ReadEstimate::kSampleSegments);
  EXPECT_EQ(found->sampled_segments, ReadEstimate::kSampleSegments);
  EXPECT_EQ(found->events, events_);
}

TEST_F(ReadEstimateTest, FailsIfASampledSegmentIsDamaged) {
  add_segment(10);
  stored_.damage_end("segment1");
  EXPECT_FALSE(estimate().has_value());
}

}  // namespace
}  // namespace lynxdb::scan
