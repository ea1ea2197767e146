// A thousand indexes are taken, one more is not until one of them is empty again.
#include "ingest/core/index_limit.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace lynxdb::ingest {
namespace {

event::EventBatch events_of(const std::string& index) {
  event::EventBatch batch(1);
  batch.set(event::kIndex, event::Column::constant(event::Value::string(index), 1));
  return batch;
}

TEST(IndexLimit, RefusesOneIndexTooMany) {
  std::vector<std::string> stored = {"a", "b"};
  base::ManualClock clock(0);
  IndexLimit limit([&] { return stored; }, clock);
  for (std::size_t i = 0; i < IndexLimit::kIndexesMax - stored.size(); ++i)
    ASSERT_TRUE(limit.admit(events_of("i" + std::to_string(i))).empty()) << i;
  // Those that were only admitted, and never stored, are forgotten when room is needed.
  EXPECT_EQ(limit.admit(events_of("more")), IndexLimit::Names{"more"});
  EXPECT_TRUE(limit.admit(events_of("a")).empty());
  EXPECT_TRUE(limit.admit(events_of("i7")).empty());
  clock.advance(std::chrono::seconds(2));
  EXPECT_TRUE(limit.admit(events_of("more")).empty());
}

TEST(IndexLimit, RefusesOnlyThoseBeyondIt) {
  std::vector<std::string> stored;
  for (std::size_t i = 0; i + 1 < IndexLimit::kIndexesMax; ++i)
    stored.push_back("i" + std::to_string(i));
  base::ManualClock clock(0);
  IndexLimit limit([&] { return stored; }, clock);
  event::ColumnBuilder indexes;
  for (const char* index : {"z", "n2", "i3", "z", "n1"}) indexes.append_string(index);
  event::EventBatch batch(5);
  batch.set(event::kIndex, indexes.finish());
  EXPECT_EQ(limit.admit(batch), (IndexLimit::Names{"n1", "n2"}));
}

TEST(IndexLimit, CountsWhatIsStoredAtTheStart) {
  std::vector<std::string> stored;
  for (std::size_t i = 0; i < IndexLimit::kIndexesMax; ++i)
    stored.push_back("i" + std::to_string(i));
  base::ManualClock clock(0);
  IndexLimit limit([&] { return stored; }, clock);
  EXPECT_TRUE(limit.admit(events_of("i0")).empty());
  EXPECT_EQ(limit.admit(event::EventBatch(1)), IndexLimit::Names{"main"});
}

IndexOwner owner_of_prefix(const std::string& prefix) {
  return {prefix, [prefix](std::string_view index) { return index.starts_with(prefix); }};
}

std::size_t create_indexes(IndexLimit& limit, const std::string& prefix, const IndexOwner& owner) {
  std::size_t created = 0;
  while (limit.admit(events_of(prefix + "new" + std::to_string(created)), owner).empty()) ++created;
  return created;
}

TEST(IndexLimit, OneTenantCannotTakeTheIndexesOfOthersOrOfTheServer) {
  const base::ManualClock clock(0);
  IndexLimit limit([] { return std::vector<std::string>{"b-old"}; }, clock);
  EXPECT_EQ(create_indexes(limit, "a-", owner_of_prefix("a-")), 999U);
  EXPECT_EQ(create_indexes(limit, "b-", owner_of_prefix("b-")), 99U);
  EXPECT_EQ(create_indexes(limit, "unbound-", {}), 100U);
  for (const char* index : {"_alerts", "_audit"})
    EXPECT_TRUE(limit.admit(events_of(index)).empty());
}

TEST(IndexLimit, CountsIndexesThatOtherLeadersHaveNotFlushed) {
  base::ManualClock clock(0);
  IndexLimit limit([] { return std::vector<std::string>(); }, clock, std::chrono::minutes(10));
  EXPECT_EQ(create_indexes(limit, "a-", {}), 1000U);
  clock.advance(std::chrono::minutes(9));
  EXPECT_EQ(create_indexes(limit, "b-", {}), 0U);
  clock.advance(std::chrono::minutes(2));
  EXPECT_EQ(create_indexes(limit, "b-", {}), 1000U);
}

TEST(IndexLimit, ARestartGivesABoundTenantNoNewShare) {
  std::vector<std::string> stored;
  for (std::size_t i = 0; i < IndexLimit::kIndexesMax; ++i)
    stored.push_back("a-" + std::to_string(i));
  const base::ManualClock clock(0);
  IndexLimit limit([&] { return stored; }, clock);
  EXPECT_EQ(create_indexes(limit, "a-", owner_of_prefix("a-")), 0U);
  EXPECT_EQ(create_indexes(limit, "b-", owner_of_prefix("b-")), 100U);
}

}  // namespace
}  // namespace lynxdb::ingest
