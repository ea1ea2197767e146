// A state of any level reaches the floor, and remembers which release's defaults it keeps.
#include "consensus/metadata/migration.h"

#include <gtest/gtest.h>

#include "consensus/metadata/testing.h"

namespace lynxdb::metadata {
namespace {

TEST(Migration, DatesTheUpgradeByTheLevelThatItLeaves) {
  constexpr std::int64_t kMigratedNs = 1'768'472'000'000'000'000;
  for (std::uint32_t level = 1; level <= number_of(base::kNewestFeatureLevel); ++level) {
    State old = created();
    if (level > 1) old = apply_command(old, RaiseFeatureLevel{base::FeatureLevel(level)}).value();
    const State raised = raised_to_floor(old, kMigratedNs).value();
    EXPECT_EQ(raised.feature_level, std::max(old.feature_level, base::kFloorFeatureLevel));
    EXPECT_EQ(raised.upgraded_ns, level < 8 ? kMigratedNs : 0) << level;
    const RecordPtr left = raised.records.find("_cluster", "left_level_8");
    EXPECT_EQ(left ? base::ByteReader(left->body).varint() : 0,
              level == 8 ? std::uint64_t{kMigratedNs} : 0)
        << level;
  }
}

TEST(Migration, NeedsACluster) { EXPECT_FALSE(raised_to_floor(State{}, 1)); }

TEST(Migration, AStoreWithALevelOrASegmentIsNotNew) {
  EXPECT_TRUE(may_be_new(created()));
  EXPECT_FALSE(may_be_new(*apply_command(created(), flush_of(0, 1, {segment_of("k", 0, 1)}))));
  EXPECT_FALSE(may_be_new(*raised_to_floor(created(), 0)));
}

}  // namespace
}  // namespace lynxdb::metadata
