// A cluster that is created empty next to another one's data says so until somebody decides.
#include "node/foreign_data.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/ownership.h"
#include "storage/store/testing.h"

namespace lynxdb::node {
namespace {

using ::testing::HasSubstr;

class ForeignDataTest : public ::testing::Test {
 protected:
  ForeignDataTest() { EXPECT_TRUE(old_.open()); }

  io::ObjectStore& objects() { return *old_.objects; }
  std::string old_id() { return old_.metadata->state()->cluster_id; }
  void put_manifest(const std::string& bytes) {
    ASSERT_TRUE(objects().put(storage::manifest_key("other", 1), bytes));
  }
  void put_manifest() {
    metadata::State state = *old_.metadata->state();
    state.cluster_id = "other";
    std::string bytes;
    metadata::encode(state, bytes);
    ASSERT_TRUE(objects().put(storage::manifest_key("other", state.version), bytes));
  }
  void store_events() {
    ASSERT_TRUE(old_.store->append_and_wait(
        storage::testing::request(storage::testing::events({"a", "b"}))));
    ASSERT_TRUE(old_.store->flush_now());
    put_manifest();
  }
  void create() { ASSERT_TRUE(storage::founding_command(objects(), {"new", 1})); }
  // What a node of the cluster reports after it has started.
  std::string reported_by(const std::string& cluster_id) {
    base::Problems problems;
    ForeignData node(objects(), cluster_id, problems, log_);
    node.start();
    node.stop();
    const std::vector<base::Problem> found = problems.current();
    return found.empty() ? "" : found.front().message;
  }

  storage::testing::TestNode old_;
  const base::Log log_ = [](base::Severity, std::string_view) {};
  base::ManualClock clock_{0};
  base::Problems problems_;
};

TEST_F(ForeignDataTest, LastsAcrossRestartsUntilAnyNodeAcceptsIt) {
  store_events();
  create();
  EXPECT_THAT(reported_by("new"), HasSubstr("holds 2 events of cluster"));
  EXPECT_EQ(reported_by(old_id()), "");
  ForeignData node(objects(), "new", problems_, log_);
  ASSERT_TRUE(node.refresh());
  EXPECT_EQ(problems_.current().at(0).cause, "foreign_data");

  base::Problems others;
  ForeignData other(objects(), "new", others, log_);
  EXPECT_TRUE(*other.accept());
  EXPECT_FALSE(*other.accept());
  ASSERT_TRUE(node.refresh());
  EXPECT_TRUE(problems_.current().empty());
  EXPECT_EQ(reported_by("new"), "");
}

TEST_F(ForeignDataTest, ANeighbourThatWasUnusedAtFirstNeverCounts) {
  put_manifest();
  create();
  EXPECT_EQ(reported_by("new"), "");
  store_events();
  EXPECT_EQ(reported_by("new"), "");
}

TEST_F(ForeignDataTest, ARebuiltClusterIsNoNewcomer) {
  store_events();
  const auto id = storage::order_founding(objects(), *old_.metadata->state(), {});
  ASSERT_TRUE(id);
  create();
  EXPECT_EQ(reported_by(*id), "");
  EXPECT_EQ(reported_by("new"), "");
}

TEST_F(ForeignDataTest, ADamagedManifestCountsUntilItIsRemoved) {
  put_manifest("garbage");
  create();
  ForeignData node(objects(), "new", problems_, log_, clock_);
  ASSERT_TRUE(node.refresh());
  EXPECT_THAT(problems_.current().at(0).message, HasSubstr("a damaged manifest of cluster other"));
  const std::string key = storage::manifest_key("other", 1);
  ASSERT_TRUE(objects().remove({&key, 1}));
  clock_.advance(std::chrono::minutes(6));
  ASSERT_TRUE(node.refresh());
  EXPECT_TRUE(problems_.current().empty());
}

TEST_F(ForeignDataTest, AnOutageDecidesNothing) {
  store_events();
  create();
  ForeignData node(objects(), "new", problems_, log_);
  ASSERT_TRUE(node.refresh());
  old_.outage.is_down = true;
  (void)node.refresh().has_value();
  EXPECT_FALSE(node.accept());
  EXPECT_EQ(problems_.current().size(), 1U);
  EXPECT_FALSE(storage::founding_command(objects(), {"another", 1}));
}

}  // namespace
}  // namespace lynxdb::node
