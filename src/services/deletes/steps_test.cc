// Whatever fails or races with it, a delete ends with its text in no file and every other event
// stored once. It never ends while something may still hold the text.
#include "services/deletes/steps.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <utility>

#include "consensus/metadata/immutable.h"
#include "platform/base/sanitized_testing.h"
#include "platform/base/stop_scope.h"
#include "platform/base/utf8_encoding.h"
#include "query/scan/stored_testing.h"
#include "services/deletes/stored_labels.h"
#include "services/deletes/testing.h"
#include "storage/backup/manifest.h"
#include "storage/backup/restore.h"
#include "storage/backup/snapshots.h"
#include "storage/store/manifest/manifest.h"

namespace lynxdb::deletes {
namespace {

using namespace std::chrono_literals;
using Phase = metadata::DeletePhase;
using ::testing::ElementsAre;
using testing::ErasingNode;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Segments with some, only and no matches. The log also has an event that is not flushed.
struct NodeWithDelete : ErasingNode {
  explicit NodeWithDelete(std::chrono::seconds undo_time = {}) : ErasingNode(stored_events()) {
    request_delete(filter_for(), undo_time);
  }

  // Written once, because that takes longer than the delete.
  static const Files& stored_events() {
    static const Files files = [] {
      ErasingNode node;
      node.flush({"a", "b", "hunter2-1", "c", "hunter2-2"});
      node.flush({"hunter2-3"});
      node.flush({"d"});
      node.append({"e"});
      return node.files();
    }();
    return files;
  }

  void expect_erased() {
    ASSERT_TRUE(run_until(Phase::kDone)) << problems();
    EXPECT_THAT(files_with(), IsEmpty());
    EXPECT_THAT(ids(), ElementsAre("a", "b", "c", "d", "e"));
    EXPECT_EQ(entry().erased_events, 3U);
  }

  // What `lynxdb deletes` would say.
  std::string problems() const {
    return delete_note(*metadata->state(), "d").problem +
           delete_note(*metadata->state(), metadata::node_note_name("")).problem;
  }
  // What `lynxdb status` would say.
  std::string stalls() const {
    std::vector<base::Problem> found;
    driver->stalls().report(found);
    cleanup->stalls().report(found);
    return found.empty() ? "" : found.front().message;
  }
  std::vector<std::string> visible() {
    event::ScanCounters counters;
    const auto open = [&](const auto& names, const auto& request, query::Execution& execution) {
      return scan::open_store_source(store->read_view(), *segments, names, request, execution,
                                     counters);
    };
    return scan::stored_testing::ask("FROM main | stats count", open).rows;
  }
  void undo() {
    metadata::Delete undone = entry();
    undone.is_undone = true;
    undone.forget_filter();
    commit(put_delete(undone));
  }
};

TEST(DeleteSteps, HideTheEventsInEveryPhaseAndEndWithAReceipt) {
  NodeWithDelete node(1h);
  EXPECT_THAT(node.files_with(), ::testing::IsSupersetOf({HasSubstr("wal/"), HasSubstr("meta/"),
                                                          HasSubstr("segments/")}));
  node.pass(1h - 1s);
  EXPECT_EQ(node.driver->step(), Pace::kIdle);
  EXPECT_EQ(node.cleanup->step(), Pace::kIdle);
  node.pass(1s);
  for (const Phase phase :
       {Phase::kHidden, Phase::kRewriting, Phase::kPurging, Phase::kScrubbing, Phase::kDone}) {
    ASSERT_TRUE(node.run_until(phase)) << node.problems();
    EXPECT_THAT(node.visible(), ElementsAre("count=5 "));
    EXPECT_EQ(node.ids().size(), phase < Phase::kPurging ? 8U : 5U);
  }
  node.expect_erased();
  EXPECT_EQ(node.entry().rewritten_segments, 2U);
  EXPECT_THAT(node.finished, ElementsAre("d"));
  EXPECT_THAT(pending_deletes(*node.metadata->state()), IsEmpty());
  EXPECT_THAT(node.logged, IsEmpty());
}

TEST(DeleteSteps, LeaveADeleteUndoableWhosePatternIsRefused) {
  NodeWithDelete node;
  metadata::Delete entry = node.entry();
  entry.filter.text = R"(| regex "\\w{1000}\\w{1000}\\w{1000})";
  for (std::uint32_t code = 0x4e00; code < 0x4f80; ++code)
    base::append_utf8(code, entry.filter.text);
  entry.filter.text += '"';
  node.commit(put_delete(entry));
  EXPECT_FALSE(node.run_until(Phase::kRewriting));
  EXPECT_EQ(node.entry().phase, Phase::kHidden);
  EXPECT_THAT(node.problems(), HasSubstr("too many \\w"));
  EXPECT_THAT(node.problems(), HasSubstr("--undo"));
  node.undo();
  ASSERT_TRUE(node.run_until(Phase::kDone)) << node.problems();
  EXPECT_THAT(node.visible(), ElementsAre("count=8 "));
}

TEST(DeleteSteps, EraseAnImmediateDeleteAlthoughTheClockWasSetBack) {
  NodeWithDelete node(3h);
  metadata::Delete entry = node.entry();
  entry.is_immediate = true;
  node.commit(put_delete(entry));
  EXPECT_EQ(node.driver->step(), Pace::kAtOnce);
  EXPECT_EQ(node.entry().phase, Phase::kRewriting);
}

TEST(DeleteSteps, MakeNoMoreRequestsForASmallSegmentWithMoreRowGroups) {
  const auto requests_for = [](std::size_t events) {
    ErasingNode node;
    std::vector<std::string> ids(events, "a");
    ids.back() = "hunter2";
    node.flush(ids);
    node.request_delete(node.filter_for());
    const std::uint64_t before = node.objects->stats().requests;
    EXPECT_TRUE(node.run_until(Phase::kDone));
    return node.objects->stats().requests - before;
  };
  EXPECT_EQ(requests_for(60), requests_for(6));
}

TEST(DeleteSteps, EraseOnlyEarlierEventsOfTheIndexAndTimeRange) {
  ErasingNode node;
  node.flush({"hunter2-early", "hunter2-first", "hunter2-last", "hunter2-late"});
  node.flush({"hunter2-other-index"}, testing::kNow + testing::kSecond, "other");
  metadata::DeleteFilter filter = node.filter_for();
  filter.from_ns = testing::kNow + testing::kSecond;
  filter.to_ns = testing::kNow + (3 * testing::kSecond);
  node.request_delete(filter);
  node.flush({"hunter2-new"}, filter.from_ns);
  node.flush({"a"});
  ASSERT_TRUE(node.store->maintain_now());  // Puts old and new events into one segment.
  ASSERT_EQ(node.metadata->state()->segments.size(), 2U);
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_THAT(node.ids(), ElementsAre("a", "hunter2-early", "hunter2-late", "hunter2-new",
                                      "hunter2-other-index"));
}

TEST(DeleteSteps, AnUndoneDeleteKeepsItsEventsAndForgetsItsFilter) {
  NodeWithDelete node(1h);
  node.step();
  node.undo();
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_THAT(node.visible(), ElementsAre("count=8 "));
  EXPECT_EQ(node.entry().erased_events, 0U);
  EXPECT_THAT(node.files_with("search hunter2"), IsEmpty());
}

TEST(DeleteSteps, AnUndoAtTheLastMomentWinsOverTheDriver) {
  NodeWithDelete node;
  // The driver asks this after it has read the delete, and before it stores the next phase.
  bool is_undone = false;
  node.stop();
  node.options.keeps_house = [&] {
    if (node.driver && !std::exchange(is_undone, true)) node.undo();
    return true;
  };
  node.start();
  node.driver->step();
  EXPECT_EQ(node.problems(), "");
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_EQ(node.ids().size(), 8U);
}

TEST(DeleteSteps, OverlappingDeletesCountEachEventOnce) {
  NodeWithDelete node;
  node.request_delete(node.filter_for("hunter2-1 OR id=b"), {}, "second");
  ASSERT_TRUE(node.run_until(Phase::kDone));
  ASSERT_TRUE(node.run_until(Phase::kDone, "second"));
  EXPECT_EQ(node.entry().erased_events + node.entry("second").erased_events, 4U);
  EXPECT_THAT(node.ids(), ElementsAre("a", "c", "d", "e"));
  EXPECT_THAT(node.files_with(), IsEmpty());
}

TEST(DeleteSteps, SurviveACrashAtEveryWrite) {
  for (std::uint64_t at = 0;; at += base::testing::kIsSanitized ? 7 : 1) {
    SCOPED_TRACE(at);
    NodeWithDelete node;
    node.disk.stop_after(at);
    const std::uint64_t last = node.disk.changes() + at;
    for (int i = 0; i < 25 && node.disk.changes() < last; ++i) node.step();
    const bool was_done = node.entry().phase == Phase::kDone;
    node.step();
    node.stop();
    at % 2 == 0 ? node.disk.crash_torn(at) : node.disk.kill_process();
    node.start();
    EXPECT_THAT(node.visible(), ElementsAre("count=5 "));
    if (was_done) EXPECT_EQ(node.entry().phase, Phase::kDone);
    node.expect_erased();
    if (was_done || HasFailure()) break;
  }
}

TEST(DeleteSteps, APowerLossAfterTheReceiptBringsNothingBack) {
  for (std::uint64_t seed = 0; seed < 6; ++seed) {
    NodeWithDelete node;
    ASSERT_TRUE(node.run_until(Phase::kDone));
    node.stop();
    node.disk.crash_torn(seed);
    EXPECT_THAT(node.files_with(), IsEmpty()) << seed;
  }
}

TEST(DeleteSteps, SurviveAFailureOfEveryAppendSyncAndRemoval) {
  using Fault = void (*)(io::FaultFileSystem&, std::uint64_t);
  const std::pair<const char*, Fault> faults[] = {
      {"append", [](io::FaultFileSystem& disk, std::uint64_t at) { disk.fail_append(at, 3); }},
      {"sync", [](io::FaultFileSystem& disk, std::uint64_t at) { disk.fail_sync(at); }},
      {"removal", [](io::FaultFileSystem& disk, std::uint64_t at) { disk.fail_removal(at); }}};
  constexpr std::uint64_t kStride = base::testing::kIsSanitized ? 5 : 1;
  for (const auto& [name, fail] : faults) {
    for (std::uint64_t at = 0;; at += kStride) {
      SCOPED_TRACE(std::string(name) + " " + std::to_string(at));
      NodeWithDelete node;
      fail(node.disk, at);
      if (!node.run_until(Phase::kDone)) {
        // Only a store that asks for a restart may need one.
        EXPECT_FALSE(node.store->health()) << node.problems();
        node.stop();
        node.disk.kill_process();
        node.start();
      }
      node.expect_erased();
      // A fault that is still to come means that every operation has had its turn.
      bool is_pending = false;
      for (std::uint64_t i = 0; i < kStride && !is_pending; ++i) {
        const auto probe = node.disk.open("probe", io::OpenMode::kCreate);
        is_pending = !(*probe)->append("probe") || !(*probe)->sync() || !node.disk.remove("probe");
      }
      if (is_pending) break;
      if (HasFailure()) return;
    }
  }
}

TEST(DeleteSteps, WaitForWhateverMayStillHoldTheText) {
  struct Obstacle {
    std::string problem;
    Phase stops_in;
    bool ends_by_itself;  // Then it is not worth a problem in the status yet.
    std::function<void(NodeWithDelete&, bool is_there)> set;
  };
  const auto failing = [](bool fails, const char* why) {
    return [=] { return fails ? Result<>(Error{ErrorCode::kUnavailable, why}) : Result<>(); };
  };
  std::optional<storage::ReadView> query;
  const Obstacle obstacles[] = {
      {"restore is unfinished", Phase::kHidden, false,
       [](NodeWithDelete& node, bool is_there) {
         if (is_there) return node.commit({.record = {.kind = "_restore", .name = "paused"}});
         backup::resume_expiry(*node.metadata).value();
       }},
      {"503", Phase::kRewriting, false,
       [](NodeWithDelete& node, bool is_there) { node.outage.is_down = is_there; }},
      {"403", Phase::kPurging, false,
       [](NodeWithDelete& node, bool is_there) { node.outage.refuses_deletions = is_there; }},
      {"query or merge", Phase::kPurging, true,
       [&](NodeWithDelete& node, bool is_there) {
         query = is_there ? std::optional(node.store->read_view()) : std::nullopt;
       }},
      {"backup", Phase::kPurging, true,
       [](NodeWithDelete& node, bool is_there) {
         if (!is_there) return node.pass(backup::kPinLifetime);
         backup::pin_snapshot(*node.metadata, "b", node.clock.wall_ns()).value();
       }},
      {"alerts", Phase::kPurging, false,
       [&](NodeWithDelete& node, bool is_there) {
         node.hooks.check_alerts = failing(is_there, "alerts");
       }},
      {"salvage", Phase::kPurging, false,
       [&](NodeWithDelete& node, bool is_there) {
         node.parts->check_no_salvage = failing(is_there, "salvage");
       }},
      {"no flush", Phase::kPurging, false, [&](NodeWithDelete& node, bool is_there) {
         node.hooks.flush = failing(is_there, "no flush");
         if (!is_there) node.store->flush_now().value();
       }}};
  for (const Obstacle& obstacle : obstacles) {
    SCOPED_TRACE(obstacle.problem);
    NodeWithDelete node;
    obstacle.set(node, true);
    EXPECT_FALSE(node.run_until(Phase::kDone));
    EXPECT_EQ(node.entry().phase, obstacle.stops_in);
    EXPECT_THAT(node.problems(), HasSubstr(obstacle.problem));
    EXPECT_EQ(node.stalls().empty(), obstacle.ends_by_itself);
    EXPECT_LE(node.logged.size(), 1U);
    obstacle.set(node, false);
    node.expect_erased();
    EXPECT_EQ(node.problems() + node.stalls(), "");
  }
}

TEST(DeleteSteps, ADownNodeHoldsUpTheReceiptButNotTheObjectStore) {
  NodeWithDelete node;
  for (const char* name : {"up", "down"}) {
    metadata::RegisterNode command;
    command.name = command.cluster_address = name;
    command.roles = metadata::kAllRoles;
    ASSERT_TRUE(node.metadata->propose(command));
  }
  const auto unfence = [&](const char* name) {
    const metadata::NodeEntry entry = *find_node(*node.metadata->state(), name);
    node.metadata->propose(metadata::UnfenceNode{entry.id, entry.epoch}).value();
  };
  unfence("up");
  node.parts->node_name = "up";
  EXPECT_FALSE(node.run_until(Phase::kScrubbing));
  EXPECT_THAT(node.stalls(), HasSubstr("node down is down"));
  EXPECT_THAT(node.files_with(), ::testing::Not(::testing::Contains(HasSubstr("segments/"))));

  // It comes back and completes an upload that it had begun.
  ErasingNode old;
  old.flush({"hunter2-1"});
  const std::string key = old.metadata->state()->segments.begin()->second->object_key;
  ASSERT_TRUE(node.objects->put("segments/" + node.metadata->state()->cluster_id + "/main/late",
                                old.disk.contents("data/objects/" + key)));
  unfence("down");
  EXPECT_EQ(node.driver->step(), Pace::kWaiting);
  EraserParts parts = *node.parts;
  parts.node_name = "down";
  NodeCleanup returned(parts, node.hooks);
  for (int i = 0; i < 4; ++i) {
    returned.step();
    node.step();
  }
  node.expect_erased();
}

TEST(DeleteSteps, OnlyTheNodeInChargeAdvancesADelete) {
  NodeWithDelete node;
  node.is_in_charge = false;
  EXPECT_FALSE(node.run_until(Phase::kRewriting));
  node.is_in_charge = true;
  node.expect_erased();
}

TEST(DeleteSteps, AMergeAndARewriteMayOvertakeEachOther) {
  for (const bool merge_wins : {true, false}) {
    SCOPED_TRACE(merge_wins);
    NodeWithDelete node;
    ASSERT_TRUE(node.run_until(Phase::kRewriting));
    const auto merge = [&] { (void)node.store->maintain_now(); };
    const auto rewrite = [&] { node.driver->step(); };
    bool has_raced = false;
    node.outage.before_put = [&] {
      if (!std::exchange(has_raced, true)) merge_wins ? merge() : rewrite();
    };
    merge_wins ? rewrite() : merge();
    ASSERT_TRUE(has_raced);
    EXPECT_EQ(node.metadata->state()->segments.size(), merge_wins ? 1U : 2U);
    EXPECT_THAT(node.visible(), ElementsAre("count=5 "));
    node.expect_erased();
    EXPECT_THAT(node.logged, IsEmpty());
  }
}

TEST(DeleteSteps, RemoveAbandonedUploadsAndUnreadableOrphans) {
  NodeWithDelete node;
  node.disk.set_contents("data/objects/.uploads/dead", "event hunter2-1");
  ASSERT_TRUE(node.objects->put("segments/" + node.metadata->state()->cluster_id + "/main/torn",
                                "event hunter2-2"));
  EXPECT_FALSE(node.run_until(Phase::kScrubbing));
  EXPECT_THAT(node.problems(), HasSubstr("too new to remove"));
  node.pass(node.options.orphan_age);
  node.expect_erased();
}

// The upload of a flush that the node has not committed, with a match at its next offset.
std::string upload_unflushed_match(ErasingNode& node) {
  ErasingNode twin(NodeWithDelete::stored_events());
  twin.flush({"hunter2-4"});
  const metadata::StatePtr state = twin.metadata->state();
  std::string key;
  for (const auto& [id, segment] : state->segments) key = segment->object_key;
  node.objects->put(key, twin.disk.contents("data/objects/" + key)).value();
  return "data/objects/" + key;
}

TEST(DeleteSteps, WaitForTheCollectionOfAnUploadOfLostEvents) {
  ErasingNode node(NodeWithDelete::stored_events());
  const std::string upload = upload_unflushed_match(node);
  node.pass(2s);
  node.request_delete(node.filter_for());
  EXPECT_FALSE(node.run_until(Phase::kScrubbing));
  EXPECT_THAT(delete_note(*node.metadata->state(), "d").problem, HasSubstr("abandoned upload"));
  EXPECT_THAT(node.files_with(), ::testing::Contains(upload));
  node.pass(node.options.orphan_age);
  ASSERT_TRUE(node.store->maintain_now());
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_THAT(node.files_with(), IsEmpty());
  EXPECT_THAT(node.ids(), ElementsAre("a", "b", "c", "d", "e"));
}

TEST(DeleteSteps, SearchLessOftenDuringALongWait) {
  ErasingNode node(NodeWithDelete::stored_events());
  const std::string upload = upload_unflushed_match(node);
  node.pass(2s);
  node.request_delete(node.filter_for());
  EXPECT_FALSE(node.run_until(Phase::kScrubbing));
  node.pass(1h);
  node.step();
  ASSERT_TRUE(node.disk.remove(upload));
  EXPECT_FALSE(node.run_until(Phase::kScrubbing));
  node.pass(5s);
  EXPECT_TRUE(node.run_until(Phase::kDone));
}

// The store's clock may be ahead, and a node that was cut off may finish its upload late.
TEST(DeleteSteps, AwaitButDoNotRemoveAnUploadThatLooksLater) {
  ErasingNode node(NodeWithDelete::stored_events());
  node.request_delete(node.filter_for());
  node.pass(1min);
  const std::string upload = upload_unflushed_match(node);
  EXPECT_FALSE(node.run_until(Phase::kScrubbing));
  EXPECT_THAT(node.files_with(), ::testing::Contains(upload));
  node.pass(node.options.orphan_age);
  ASSERT_TRUE(node.store->maintain_now());
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_THAT(node.files_with(), IsEmpty());
}

TEST(DeleteSteps, OnlyAnErasureRemovesDamagedLogFiles) {
  for (const bool is_undone : {false, true}) {
    NodeWithDelete node(is_undone ? 1h : 0h);
    node.disk.set_contents("data/wal/wal-1.damaged", "hunter2-1");
    if (is_undone) node.undo();
    ASSERT_TRUE(node.run_until(Phase::kDone));
    EXPECT_EQ(node.disk.status("data/wal/wal-1.damaged").has_value(), is_undone);
  }
}

TEST(DeleteSteps, RedactTheServersOwnRecordsAndKeepThem) {
  ErasingNode node;
  const auto record = [&](const std::string& index, const std::string& line) {
    event::EventBatch batch = storage::testing::events({index}, testing::kNow, index);
    batch.set(event::kRaw, event::Column::constant(event::Value::string(line), 1));
    node.store->append_and_wait(storage::testing::request(batch)).value();
  };
  record("_audit", R"({"key":"root","query":"id=bob"})");
  record("_alerts", R"({"labels":"{\"id\":\"ann hunter2\"}"})");
  record("_alerts", R"({"labels":"{\"id\":\"bob\"}"})");
  node.flush({"ann hunter2", "bob"});
  node.request_delete(node.filter_for());
  record("_audit", R"({"key":"root","query":"search hunter2"})");
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_THAT(node.files_with(), IsEmpty());
  EXPECT_THAT(node.files_with("ann "), IsEmpty());
  for (const char* kept : {R"({"key":"root","query":"search [deleted]"})", R"("query":"id=bob")",
                           R"({\"id\":\"[deleted]\"})", R"({\"id\":\"bob\"})"})
    EXPECT_THAT(node.files_with(kept), ::testing::Contains(HasSubstr("segments/"))) << kept;
  EXPECT_THAT(node.ids(), ElementsAre("_alerts", "_alerts", "_audit", "_audit", "bob"));
}

TEST(DeleteSteps, LeaveAnImmutableAuditLogAsItIs) {
  ErasingNode node;
  node.commit({.record = {.kind = std::string(metadata::kImmutableKind), .name = "_audit"}});
  const std::string line = R"({"key":"root","query":"search hunter2"})";
  event::EventBatch batch = storage::testing::events({"record"}, testing::kNow, "_audit");
  batch.set(event::kRaw, event::Column::constant(event::Value::string(line), 1));
  node.store->append_and_wait(storage::testing::request(batch)).value();
  node.flush({"ann hunter2", "bob"});
  node.request_delete(node.filter_for());
  ASSERT_TRUE(node.run_until(Phase::kDone));
  EXPECT_THAT(node.files_with(line), ::testing::Contains(HasSubstr("segments/")));
  EXPECT_THAT(node.files_with("ann "), IsEmpty());
}

struct NodeWithAlert : ErasingNode {
  NodeWithAlert() {
    record_alert();
    flush({"ann hunter2", "bob"});
    request_delete(filter_for());
  }

  void record_alert() {
    event::EventBatch batch = storage::testing::events({"alert"}, testing::kNow, "_alerts");
    const std::string line = R"({"labels":"{\"id\":\"ann hunter2\"}"})";
    batch.set(event::kRaw, event::Column::constant(event::Value::string(line), 1));
    store->append_and_wait(storage::testing::request(batch)).value();
  }
  void expect_redaction_after_restart() {
    ASSERT_TRUE(run_until(Phase::kPurging));
    record_alert();
    stop();
    start();
    ASSERT_TRUE(run_until(Phase::kDone));
    EXPECT_THAT(files_with("ann"), IsEmpty());
  }
};

TEST(DeleteSteps, RedactLabelsAlthoughTheNodeRestartsAfterTheRewrite) {
  NodeWithAlert().expect_redaction_after_restart();
}

TEST(DeleteSteps, RedactLabelsThatDoNotFitTheMetadata) {
  NodeWithAlert node;
  metadata::RecordChange other{.record = {.kind = std::string(kDeleteLabelsKind)}};
  for (std::size_t bytes = metadata::kRecordBodyBytesMax; bytes > 0;) {
    other.record.name += 'x';
    other.record.body.assign(bytes, ' ');
    if (!change_records(*node.metadata, {other})) bytes /= 8;
  }
  ASSERT_TRUE(node.run_until(Phase::kPurging));
  EXPECT_THAT(node.files_with("ann"), ::testing::Contains(HasSubstr("delete-labels/d/")));
  const auto backed_up = [&] {
    std::vector<backup::Object> objects = backup::objects_of(*node.metadata->state());
    std::erase_if(objects,
                  [](const auto& each) { return !each.key.starts_with("delete-labels/"); });
    return objects;
  };
  ASSERT_EQ(backed_up().size(), 1U);
  const backup::Object labels = backed_up().front();
  EXPECT_TRUE(backup::is_data_key(labels.key));
  backup::Progress progress;
  EXPECT_EQ(check_object(labels, *node.objects, labels.key, progress).value(),
            backup::Fault::kNone);
  node.expect_redaction_after_restart();
  EXPECT_THAT(backed_up(), IsEmpty());
}

TEST(Eraser, ConfirmsADeleteOnlyOnceTheBucketHasIt) {
  NodeWithDelete node(1h);
  const Eraser eraser(*node.parts);
  node.outage.is_down = true;
  node.request_delete(node.filter_for("other"), 1h, "second");
  EXPECT_FALSE(eraser.await_in_bucket(node.entry("second")));
  node.outage.is_down = false;
  ASSERT_TRUE(eraser.await_in_bucket(node.entry("second")));
  const storage::ManifestInfo manifest = storage::list_manifests(*node.objects)->front();
  EXPECT_TRUE(find_delete(storage::read_manifest(*node.objects, manifest).value(), "second"));
  node.is_in_charge = false;
  EXPECT_TRUE(eraser.await_in_bucket(node.entry("second")));
}

TEST(DeleteSteps, ADamagedSegmentOrFilterStopsTheDeleteAndSaysWhy) {
  NodeWithDelete node;
  node.request_delete(node.filter_for("a | stats count"), {}, "invalid");
  const std::string key = node.metadata->state()->segments.begin()->second->object_key;
  const std::string intact = node.disk.contents("data/objects/" + key);
  node.disk.flip_bit("data/objects/" + key, (8 * intact.size()) - 1);
  EXPECT_FALSE(node.run_until(Phase::kPurging));
  EXPECT_THAT(node.problems(), HasSubstr(key));
  EXPECT_THAT(delete_note(*node.metadata->state(), "invalid").problem, HasSubstr("only search"));
  node.disk.set_contents("data/objects/" + key, intact);
  node.expect_erased();
  EXPECT_EQ(node.entry("invalid").phase, Phase::kHidden);
}

TEST(DeleteSteps, AStopInTheMiddleLosesNoEvent) {
  for (int checks = 0;; checks += base::testing::kIsSanitized ? 7 : 2) {
    SCOPED_TRACE(checks);
    NodeWithDelete node;
    int left = checks;
    {
      const auto must_stop = [&] { return --left < 0; };
      const base::StopScope scope(must_stop);
      for (int i = 0; i < 25 && left >= 0 && node.entry().phase != Phase::kDone; ++i) node.step();
    }
    EXPECT_EQ(node.problems(), "");
    node.expect_erased();
    if (left >= 0 || HasFailure()) break;
  }
}

TEST(Eraser, RunsBothLoopsOnItsOwnThreads) {
  NodeWithDelete node;
  ASSERT_TRUE(node.run_until(Phase::kScrubbing));
  Eraser eraser(*node.parts);
  eraser.start(node.hooks);
  for (auto state = node.metadata->state(); !pending_deletes(*state).empty();) {
    const metadata::Version seen = state->version;
    state = node.metadata->wait_beyond(seen, 60s);
    ASSERT_GT(state->version, seen);
  }
  eraser.stop();
  std::vector<base::Problem> problems;
  eraser.check(problems);
  EXPECT_THAT(problems, IsEmpty());
  EXPECT_THAT(node.finished, ElementsAre("d"));
  node.expect_erased();
}

}  // namespace
}  // namespace lynxdb::deletes
