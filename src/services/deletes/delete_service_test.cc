// A delete is recorded only after a flush, reaches every node, and can be undone until erasure.
#include "services/deletes/delete_service.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/immutable.h"
#include "consensus/metadata/local_metadata.h"
#include "consensus/metadata/testing.h"
#include "platform/io/fault_file.h"
#include "services/messages/testing.h"

namespace lynxdb::deletes {
namespace {

class DeleteServiceTest : public ::testing::Test {
 protected:
  static constexpr std::int64_t kWallNs = 5'000;
  static constexpr std::int64_t kTrustedNs = 3'000;

  DeleteServiceTest() {
    LYNXDB_CHECK(metadata_->propose(metadata::CreateCluster{"c-1", 1}).has_value());
    LYNXDB_CHECK(
        metadata_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).has_value());
  }

  DeleteService::Parts parts_of(const std::string& name) {
    return {
        .metadata = *metadata_,
        .messenger = network_.add(name),
        .log = [](base::Severity, std::string_view) {},
        .now = [] { return retention::Now{.wall_ns = kWallNs, .trusted_ns = kTrustedNs}; },
        .flush = [this](std::chrono::milliseconds) -> Result<metadata::StatePtr> {
          if (!can_flush_) return Error{ErrorCode::kUnavailable, "no quorum"};
          const metadata::Offset begin = std::exchange(flushed_, flushed_ + 7);
          return metadata_->propose(metadata::flush_of(
              begin, flushed_,
              {metadata::segment_of("s" + std::to_string(begin), begin, flushed_)}));
        },
        .withdraw_results =
            [this, name](const std::string& index) { withdrawn_.push_back(name + " " + index); },
        .catch_up = [this, name] { return name != cut_off_; }};
  }
  Result<metadata::Delete> add(bool is_immediate = false) {
    return a_.add({{.index = "web", .text = "| where user=\"ann\"", .now_ns = kWallNs},
                   "root",
                   2,
                   is_immediate});
  }

  io::FaultFileSystem disk_;
  std::unique_ptr<metadata::LocalMetadata> metadata_ =
      metadata::LocalMetadata::open(disk_, {.directory = "/metadata"}).value();
  messages::testing::LocalNetwork network_;
  bool can_flush_ = true;
  metadata::Offset flushed_ = 0;
  std::string cut_off_;
  std::vector<std::string> withdrawn_;
  DeleteService a_{parts_of("a")};
  DeleteService b_{parts_of("b")};
};

TEST_F(DeleteServiceTest, CoversWhatItFlushedAndIsDueByBothClocks) {
  const metadata::Delete later = add().value();
  EXPECT_THAT(later.filter.ends, ::testing::ElementsAre(7));
  EXPECT_EQ(later.erase_at_ns, kWallNs + 3'600'000'000'000);
  const metadata::Delete at_once = add(true).value();
  EXPECT_EQ(at_once.erase_at_ns, kTrustedNs);
  EXPECT_EQ(b_.erase_now(later.id).value().entry.erase_at_ns, kTrustedNs);
  EXPECT_EQ(b_.list().value().size(), 2U);
  EXPECT_FALSE(later.is_immediate);
  for (const std::string& id : {later.id, at_once.id})
    EXPECT_TRUE(find_delete(*metadata_->state(), id)->is_immediate);
}

TEST_F(DeleteServiceTest, StoresALateCountUnlessTheDeleteHasMovedOn) {
  const std::string id = a_.add({{.index = "web"}, "root", std::nullopt, true}).value().id;
  EXPECT_TRUE(b_.find(id)->is_uncounted && b_.find(id)->is_immediate);
  ASSERT_TRUE(a_.set_matched_events(id, 7));
  EXPECT_FALSE(b_.find(id)->is_uncounted);
  ASSERT_TRUE(b_.undo(id));
  ASSERT_TRUE(a_.set_matched_events(id, 8));
  EXPECT_EQ(b_.find(id)->matched_events, 7U);
}

TEST_F(DeleteServiceTest, RecordsNothingIfTheFlushFails) {
  can_flush_ = false;
  EXPECT_THAT(add().error().message, ::testing::HasSubstr("nothing was deleted"));
  EXPECT_TRUE(a_.list().value().empty());
}

TEST_F(DeleteServiceTest, EachNodeWithdrawsResultsOnceOrIsNamed) {
  ASSERT_TRUE(add());
  cut_off_ = "b";
  EXPECT_THAT(a_.announce(), ::testing::ElementsAre("b"));
  cut_off_.clear();
  EXPECT_TRUE(a_.announce().empty());
  EXPECT_THAT(withdrawn_, ::testing::ElementsAre("a web", "b web"));
}

TEST_F(DeleteServiceTest, UndoForgetsTheFilterAndIsRefusedOnceErasureHasBegun) {
  const std::string undone = add().value().id;
  EXPECT_TRUE(b_.undo(undone).value().was_needed);
  EXPECT_FALSE(b_.undo(undone).value().was_needed);
  EXPECT_EQ(a_.find(undone).value().filter.text, "");
  EXPECT_EQ(a_.erase_now(undone).error().code, ErrorCode::kConflict);

  metadata::Delete begun = a_.find(add().value().id).value();
  begun.phase = metadata::DeletePhase::kRewriting;
  ASSERT_TRUE(change_records(*metadata_, {put_delete(begun)}));
  EXPECT_EQ(a_.undo(begun.id).error().code, ErrorCode::kConflict);
  EXPECT_FALSE(a_.erase_now(begun.id).value().was_needed);
  EXPECT_EQ(a_.undo("del_unknown").error().code, ErrorCode::kNotFound);
}

TEST_F(DeleteServiceTest, AnUnreadableRecordIsNotTakenForAMissingOne) {
  const metadata::Record record{
      .kind = std::string(metadata::kDeletesKind), .name = "del_1", .body = "\xff"};
  ASSERT_TRUE(change_records(*metadata_, {{.record = record}}));
  EXPECT_FALSE(a_.list());
  EXPECT_NE(a_.find("del_1").error().code, ErrorCode::kNotFound);
}

TEST_F(DeleteServiceTest, LimitsThePendingDeletes) {
  for (std::size_t i = 0; i < metadata::kPendingDeletesMax; ++i)
    ASSERT_TRUE(a_.check_allowed() && add());
  EXPECT_EQ(a_.check_allowed().error().code, ErrorCode::kConflict);
}

TEST_F(DeleteServiceTest, RefusesAnImmutableIndex) {
  const metadata::Record mark{.kind = std::string(metadata::kImmutableKind), .name = "w*"};
  ASSERT_TRUE(change_records(*metadata_, {{.record = mark}}));
  EXPECT_EQ(add().error().message, "the index 'web' is immutable");
  EXPECT_TRUE(a_.list().value().empty());
}

}  // namespace
}  // namespace lynxdb::deletes
