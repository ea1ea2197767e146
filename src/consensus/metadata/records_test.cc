// Records change atomically, never reuse a revision, stay within quotas and survive a rebuild.
#include <gtest/gtest.h>

#include <random>

#include "consensus/metadata/testing.h"

namespace lynxdb::metadata {
namespace {

State state_for_records() {
  return *apply_command(created(), RaiseFeatureLevel{base::FeatureLevel::kShipperEvents});
}

// Passes the command and the resulting state through their encodings.
bool commit_records(State& state, std::vector<RecordChange> changes) {
  std::string bytes;
  encode(ChangeRecords{std::move(changes)}, bytes);
  EXPECT_FALSE(decode_command(bytes.substr(0, bytes.size() - 1)));
  const Result<State> next = apply_command(state, decode_command(bytes).value());
  if (!next) return false;
  bytes.clear();
  encode(*next, bytes);
  state = decode_state(bytes).value();
  return true;
}

TEST(Records, NeedLevelEight) {
  State state = created();
  EXPECT_FALSE(commit_records(state, {{.record = {"k", "n"}}}));
}

TEST(Records, AgreeWithAModelOfCompareAndSet) {
  std::mt19937 random(1);
  State state = state_for_records();
  std::map<std::string, std::uint64_t> revisions;
  std::uint64_t last = 0;
  for (int round = 0; round < 500; ++round) {
    std::vector<RecordChange> changes;
    auto next = revisions;
    bool is_current = true;
    for (const char* prefix : {"b", "a"}) {
      const std::string name = prefix + std::to_string(random() % 3);
      const auto action = static_cast<RecordChange::Action>(random() % 3);
      const std::uint64_t expected = random() % 4 == 0 ? random() % 3 : revisions[name];
      is_current = revisions[name] == expected && is_current;
      next[name] = std::array<std::uint64_t, 3>{last + 1, 0, revisions[name]}[std::size_t(action)];
      changes.push_back({action, {"k", name}, expected});
    }
    ASSERT_EQ(commit_records(state, changes), is_current);
    if (is_current && std::exchange(revisions, next) != next) ++last;
    ASSERT_EQ(state.records.revision("k"), last);
    for (const auto& [name, revision] : revisions) {
      const RecordPtr record = state.records.find("k", name);
      ASSERT_EQ(record ? record->revision : 0, revision);
    }
  }
}

TEST(Records, NoKindOrAudienceCrowdsOutAnother) {
  Records records;
  const auto fill = [&](const std::string& kind, const std::string& audience) {
    for (int count = 0;; ++count) {
      const RecordChange put{
          .record = {kind, std::to_string(count), audience, std::string(100'000, 'x')}};
      const Result<Records> next = records.with({&put, 1});
      if (!next) return count;
      records = *next;
    }
  };
  for (const char* audience : {"a", "b", "c", "d", "e"}) EXPECT_EQ(fill("k", audience), 4);
  EXPECT_EQ(fill("k", "f"), 0);
  EXPECT_EQ(fill("k", ""), 21);
  EXPECT_EQ(fill("_internal", ""), 41);
}

TEST(Records, SurviveARebuildUnlessTransient) {
  State state = state_for_records();
  ASSERT_TRUE(commit_records(state, {{.record = {"k", "n", "web", "text", true}}}));
  ASSERT_TRUE(commit_records(state, {{.record = {.kind = "_pin", .is_transient = true}}}));
  EXPECT_EQ(state.records.durable_revision(), 1U);
  RestoreCluster restore{.cluster_id = "next"};
  encode(state, restore.left);
  const Records restored = apply_command({}, restore).value().records;
  EXPECT_EQ(*restored.find("k", "n", "web"), (Record{"k", "n", "web", "text", true, false, 1}));
  EXPECT_TRUE(restored.list("_pin").empty());
  EXPECT_GE(restored.revision(), 2U);
}

}  // namespace
}  // namespace lynxdb::metadata
