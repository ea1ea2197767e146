// What is written in a cluster of some level can be read by every version that knows that level; an
// older one says that it is too old, and takes nothing for damage.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/command.h"
#include "consensus/metadata/testing.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"

namespace lynxdb::metadata {
namespace {

using base::FeatureLevel;
using base::kNewestFeatureLevel;
using ::testing::HasSubstr;

constexpr std::size_t kFormatAt = 3;  // Behind "LXM".
const std::string kNextLevel =
    "feature level " + std::to_string(number_of(kNewestFeatureLevel) + 1);

State at_level(FeatureLevel level) {
  return level == FeatureLevel::kFirst ? created()
                                       : *apply_command(created(), RaiseFeatureLevel{level});
}

std::string bytes_of(const State& state) {
  std::string bytes;
  encode(state, bytes);
  return bytes;
}

std::string sealed(std::string bytes) {
  base::put_fixed(base::crc32c(bytes), bytes);
  return bytes;
}

TEST(FeatureLevel, RisesAndNeverFalls) {
  const State raised = at_level(FeatureLevel::kLevels);
  EXPECT_EQ(raised.feature_level, FeatureLevel::kLevels);
  for (const FeatureLevel level : {FeatureLevel::kFirst, FeatureLevel::kLevels}) {
    const auto again = apply_command(raised, RaiseFeatureLevel{level});
    ASSERT_FALSE(again);
    EXPECT_EQ(again.error().code, ErrorCode::kConflict);
  }
  EXPECT_FALSE(apply_command(State{}, RaiseFeatureLevel{FeatureLevel::kLevels}));
}

TEST(FeatureLevel, TheFirstOneHasTheBytesThatTheFirstVersionsRead) {
  EXPECT_EQ(bytes_of(at_level(FeatureLevel::kFirst))[kFormatAt], 1);
  State cluster = *apply_command(State{}, CreateCluster{"c", 2, 3, 2});
  EXPECT_EQ(bytes_of(cluster)[kFormatAt], 3);
  cluster.feature_level = FeatureLevel::kLevels;
  EXPECT_EQ(bytes_of(cluster)[kFormatAt], 5);
}

TEST(FeatureLevel, IsPartOfTheStateThatNodesKeepAndCompare) {
  const State raised = at_level(FeatureLevel::kLevels);
  const auto read = decode_state(bytes_of(raised));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->feature_level, FeatureLevel::kLevels);
  EXPECT_EQ(state_hash(*read), state_hash(raised));
  State first = raised;
  first.feature_level = FeatureLevel::kFirst;
  EXPECT_NE(state_hash(first), state_hash(raised));
}

TEST(FeatureLevel, TheTimeOfTheUpgradeSurvivesLogSnapshotAndRebuild) {
  for (const std::int64_t upgraded_ns : {0L, 1'768'472'000'000'000'000L}) {
    std::string command;
    encode(RaiseFeatureLevel{FeatureLevel::kShipperEvents, upgraded_ns}, command);
    const State raised = *apply_command(created(), decode_command(command).value());
    const State rebuilt = *apply_command({}, RestoreCluster{"next", 1, 1, bytes_of(raised)});
    EXPECT_EQ(rebuilt.feature_level, FeatureLevel::kShipperEvents);
    EXPECT_EQ(rebuilt.upgraded_ns, upgraded_ns);
  }
}

TEST(FeatureLevel, AVersionThatIsTooOldSaysSoInOneSentence) {
  std::string command;
  encode(RaiseFeatureLevel{FeatureLevel(number_of(kNewestFeatureLevel) + 1)}, command);
  const auto read = decode_command(command);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, ErrorCode::kTooNew);
  EXPECT_THAT(read.error().message, HasSubstr("too old for its cluster: that has " + kNextLevel));
  EXPECT_THAT(read.error().suggestion, HasSubstr("upgrade"));
}

TEST(FeatureLevel, CommandsOfLaterVersionsAreNoDamage) {
  const auto read = decode_command("\xC8 whatever it holds");
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, ErrorCode::kTooNew) << read.error().message;
}

TEST(FeatureLevel, AStateOfALaterVersionIsNoDamageAndNamesItsLevel) {
  std::string later = "LXM";
  later += '\x09';                                              // A format that there is not yet,
  base::put_varint(number_of(kNewestFeatureLevel) + 1, later);  // its level, as in all from 5 on,
  later += "and what nobody knows";
  const auto read = decode_state(sealed(later));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, ErrorCode::kTooNew);
  EXPECT_THAT(read.error().message, HasSubstr(kNextLevel));
}

TEST(FeatureLevel, OnlyAStoreThatWasInUseAtLevel8RemembersWhenItLeftIt) {
  constexpr std::int64_t kNowNs = 1'768'472'000'000'000'000;
  const RaiseFeatureLevel raise{FeatureLevel::kLevel9, kNowNs};
  const State at_8 = *apply_command(created(), RaiseFeatureLevel{FeatureLevel::kShipperEvents});
  EXPECT_EQ(at_8.records.revision(), 0U);
  const State at_9 = *decode_state(bytes_of(*apply_command(at_8, raise)));
  const RecordPtr left = at_9.records.find("_cluster", "left_level_8");
  ASSERT_NE(left, nullptr);
  EXPECT_EQ(base::ByteReader(left->body).varint(), std::uint64_t{kNowNs});
  EXPECT_EQ(at_9.records.revision(), 1U);
  EXPECT_EQ(at_9.upgraded_ns, 0);
  EXPECT_EQ(apply_command(created(), raise)->records.revision(), 0U);
}

}  // namespace
}  // namespace lynxdb::metadata
