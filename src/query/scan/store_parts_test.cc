// A scan visits only the segments that may matter, and a tail misses none that was summarized.
#include "query/scan/store_parts.h"

#include <gtest/gtest.h>

#include "consensus/metadata/testing.h"

namespace lynxdb::scan {
namespace {

// Segment i + 1 holds offset i, at time i. Summaries end at offsets 588 and 1688.
storage::ReadView view_of_2200_segments() {
  metadata::State state = metadata::created();
  state.feature_level = base::kFloorFeatureLevel;
  for (const std::int64_t begin : {0, 1100}) {
    metadata::CommitFlush flush = metadata::flush_of(begin, begin + 1100, {});
    for (std::int64_t i = begin; i < begin + 1100; ++i) {
      auto& segment = flush.segments.emplace_back(metadata::segment_of("k", i, i + 1));
      segment.time_min_ns = segment.time_max_ns = i;
    }
    state = metadata::apply_command(state, flush).value();
  }
  return {std::make_shared<const metadata::State>(state), {}, {}, {}, nullptr};
}

TEST(CandidateSegments, AreLimitedByIndexAndTime) {
  const storage::ReadView view = view_of_2200_segments();
  query::ScanRequest request;
  request.from_ns = 2190;
  EXPECT_EQ(candidate_segments(view, {"main"}, request).size(), 10U);
  EXPECT_TRUE(candidate_segments(view, {"other"}, request).empty());
}

TEST(CandidateSegments, CoverAWindowFromTheSummaryBeforeIt) {
  const storage::ReadView view = view_of_2200_segments();
  const auto wanted_from = [&](std::uint64_t offset) {
    query::ScanRequest request;
    request.window = query::LogWindow{{offset}, {2200}};
    return wanted_segments(view, {"main"}, request).size();
  };
  EXPECT_EQ(wanted_from(2195), 5U);
  EXPECT_EQ(wanted_from(1688), 2200U - 1688);
  EXPECT_EQ(wanted_from(1687), 2200U - 588);
  EXPECT_EQ(wanted_from(587), 2200U);
}

}  // namespace
}  // namespace lynxdb::scan
