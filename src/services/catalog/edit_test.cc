// An edit commits exactly its plan or nothing, whatever other writers and the disk do.
#include "services/catalog/edit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "consensus/metadata/local_metadata.h"
#include "platform/base/result_testing.h"
#include "platform/config/server_config.h"
#include "platform/io/fault_file.h"
#include "services/catalog/testing.h"

namespace lynxdb::catalog {
namespace {

class EditTest : public ::testing::Test {
 protected:
  EditTest() {
    store_->propose(metadata::CreateCluster{"test"}).value();
    store_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).value();
  }

  static Definition note(const std::string& name, const std::string& text = "1") {
    return {testing::kTestKinds.data(), name, text};
  }
  Result<Plan> plan(const Edit& request) {
    return edit(*store_, [] { return Result<>(); }, request, config_, 0);
  }
  // The planned changes, or the error.
  std::string apply(const Edit& request) {
    const Result<Plan> done = plan(request);
    if (!done) return base::testing::outcome_of(done);
    std::string text = done->is_stale ? "stale: " : "";
    for (const Change& change : done->changes)
      text += std::string(to_string(change.action)) + " " + change.name + "; ";
    return text;
  }
  std::string stored(std::string_view kind = "note") {
    std::string text;
    for (const metadata::RecordPtr& record : store_->state()->records.list(kind))
      text += record->audience + "/" + record->name + "=" + record->body + " ";
    return text;
  }

  io::FaultFileSystem disk_;
  config::ServerConfig config_;
  std::unique_ptr<metadata::LocalMetadata> store_ = *metadata::LocalMetadata::open(disk_, {"meta"});
};

TEST_F(EditTest, PrunesOnlyWhatApplyStoredForTheSameAudience) {
  apply({.puts = {note("changed"), note("gone"), note("same")}, .from_apply = true});
  apply({.puts = {note("manual")}});
  apply({.audience = "team", .puts = {note("gone")}, .from_apply = true});
  const std::string before = stored();
  Edit request{.puts = {note("changed", "2"), note("new"), note("same")},
               .pruned = {testing::kTestKinds.data()},
               .from_apply = true,
               .dry_run = true};
  const std::string changes = "update changed; create new; unchanged same; delete gone; ";
  EXPECT_EQ(apply(request), changes);
  EXPECT_TRUE(plan(request)->is_destructive);
  EXPECT_EQ(stored(), before);
  request.dry_run = false;
  EXPECT_EQ(apply(request), changes);
  EXPECT_EQ(stored(), "/changed=2 team/gone=1 /manual=1 /new=1 /same=1 ");
  const metadata::Version version = store_->state()->version;
  EXPECT_FALSE(plan(request)->is_destructive);
  EXPECT_EQ(store_->state()->version, version);
  EXPECT_THAT(plan({.puts = {note("same", "2")}})->warnings,
              ::testing::ElementsAre(::testing::HasSubstr("next run will replace")));
}

TEST_F(EditTest, PlansAgainAfterAConcurrentChangeUnlessThePlanWasConfirmed) {
  Edit request{.puts = {note("a", "mine")}};
  bool has_raced = false;
  request.precondition = [&](const Plan&) {
    if (!std::exchange(has_raced, true)) apply({.puts = {note("a", "theirs")}});
    return true;
  };
  EXPECT_EQ(apply(request), "update a; ");
  EXPECT_EQ(stored(), "/a=mine ");

  const std::string confirmed = plan({.deletes = {note("a")}, .dry_run = true})->fingerprint();
  apply({.puts = {note("a", "theirs")}});
  const auto is_confirmed = [&](const Plan& now) { return now.fingerprint() == confirmed; };
  EXPECT_EQ(apply({.deletes = {note("a")}, .precondition = is_confirmed}), "stale: delete a; ");
  EXPECT_EQ(stored(), "/a=theirs ");
}

TEST_F(EditTest, CommitsAKindsOwnRecordsTogetherWithTheDefinitionsOrNothing) {
  using ::testing::StartsWith;
  const Definition limit{&testing::kTestKinds[1], "l", "1"};
  EXPECT_THAT(apply({.puts = {limit}, .deletes = {note("missing")}}), StartsWith("not_found"));
  disk_.set_free_bytes(0);
  EXPECT_THAT(apply({.puts = {limit}}), StartsWith("unavailable: the change was not confirmed"));
  EXPECT_EQ(stored("limit") + stored("_limits"), "");
  disk_.set_free_bytes(1'000'000);
  EXPECT_THAT(plan({.puts = {limit}})->notes, ::testing::ElementsAre("1 limits"));
  EXPECT_EQ(stored("limit") + stored("_limits"), "/l=1 /count=1 ");
}

TEST_F(EditTest, AnAbandonedEditChangesNothing) {
  const Result<Plan> done = plan({.puts = {note("a")}, .is_abandoned = [] { return true; }});
  ASSERT_FALSE(done.has_value());
  EXPECT_EQ(done.error().code, ErrorCode::kCancelled);
  EXPECT_EQ(stored(), "");
}

}  // namespace
}  // namespace lynxdb::catalog
