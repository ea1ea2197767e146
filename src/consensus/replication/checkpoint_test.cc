// A checkpoint tells a restarted replica what is committed and what its disk lost, and says nothing
// about a log that has been rewritten since.
#include "consensus/replication/checkpoint.h"

#include <gtest/gtest.h>

#include "consensus/replication/partition_replica.h"

namespace lynxdb::replication {
namespace {

Restored checked(const Checkpoint& checkpoint, Restored log) {
  add_checkpoint(checkpoint, log);
  return log;
}

TEST(Checkpoint, GivesTheHighWatermarkOfALogThatReachesIt) {
  const Restored log = checked({7, 2, 1}, {.log_end = 10, .epochs = {{2, 0}, {3, 7}}});
  EXPECT_EQ(log.high_watermark, 7U);
  EXPECT_EQ(log.losses_accepted, 1U);
  EXPECT_FALSE(log.missing);
}

TEST(Checkpoint, RevealsALogThatLostItsEnd) {
  const Restored log = checked({12, 2}, {.log_end = 10, .epochs = {{2, 0}}});
  EXPECT_EQ(log.high_watermark, 10U);
  EXPECT_EQ(log.missing, (Checkpoint{12, 2}));
  EXPECT_EQ(checked({12, 2}, {}).missing, (Checkpoint{12, 2}));
}

TEST(Checkpoint, DoesNotVouchForTheTailOfAnOlderEpoch) {
  const Restored log = checked({12, 3}, {.log_end = 10, .epochs = {{2, 0}}});
  EXPECT_EQ(log.high_watermark, 0U);
  EXPECT_TRUE(log.missing);
}

TEST(Checkpoint, RevealsATailWhoseTruncationWasLost) {
  // Epoch 2 was committed up to 4, epoch 4 up to 8, and epoch 6 up to 20.
  const Checkpoint checkpoint{20, 6, 0, {{2, 4}, {4, 8}}};
  const auto abandoned = [&](Offset end, std::vector<EpochStart> epochs) {
    return checked(checkpoint, {.log_end = end, .epochs = std::move(epochs)}).abandoned_from;
  };
  EXPECT_EQ(abandoned(10, {{2, 0}}), 4U);
  EXPECT_EQ(abandoned(10, {{2, 0}, {3, 4}}), 4U);
  EXPECT_EQ(abandoned(10, {{2, 0}, {4, 4}}), 8U);
  EXPECT_EQ(abandoned(10, {{2, 0}, {3, 3}}), 3U);
  EXPECT_EQ(abandoned(30, {{2, 0}}), 4U);
  EXPECT_TRUE(checked(checkpoint, {.log_end = 30, .epochs = {{2, 0}}}).missing);
  EXPECT_EQ(abandoned(4, {{2, 0}}), std::nullopt);
  EXPECT_EQ(abandoned(8, {{2, 0}, {4, 4}}), std::nullopt);
  EXPECT_EQ(abandoned(10, {{2, 0}, {4, 4}, {6, 8}}), std::nullopt);
}

TEST(Checkpoint, IsIgnoredOnceTheLogHasBeenRewritten) {
  for (const Offset end : {Offset{10}, Offset{20}}) {
    const Restored log = checked({12, 2}, {.log_end = end, .epochs = {{2, 0}, {5, 4}}});
    EXPECT_EQ(log.high_watermark, 0U);
    EXPECT_FALSE(log.missing);
  }
}

}  // namespace
}  // namespace lynxdb::replication
