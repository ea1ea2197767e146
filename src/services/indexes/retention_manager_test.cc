// Grace periods survive restarts and clock jumps, drops hide exactly the earlier segments, and size
// limits delete those that arrived first.
#include "services/indexes/retention_manager.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/snapshot_pins.h"
#include "services/indexes/changes.h"

namespace lynxdb::indexes {
namespace {

using namespace std::chrono_literals;
using metadata::SegmentId;
using Ids = std::set<std::uint64_t>;

constexpr std::int64_t kStartNs = 1'800'000'000'000'000'000;

class ScriptedMetadata final : public metadata::MetadataStore {
 public:
  Result<metadata::StatePtr> propose(const metadata::Command& command) override {
    if (const auto first = std::exchange(overtaking, std::nullopt)) TRY(propose(*first));
    metadata::State next = TRY(apply_command(*state_, command));
    return state_ = std::make_shared<metadata::State>(std::move(next));
  }
  Result<> health() const override { return {}; }
  metadata::StatePtr state() const override { return state_; }
  metadata::StatePtr wait_beyond(metadata::Version /*version*/,
                                 std::chrono::milliseconds /*timeout*/) const override {
    return state_;
  }

  std::optional<metadata::Command> overtaking;  // Commits just before the next proposal.

 private:
  metadata::StatePtr state_ = std::make_shared<metadata::State>();
};

class RetentionManagerTest : public ::testing::Test {
 protected:
  RetentionManagerTest() {
    metadata::CreateCluster create;
    create.cluster_id = "test";
    create.partition_count = 1;
    EXPECT_TRUE(metadata_.propose(create));
    EXPECT_TRUE(metadata_.propose(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel}));
  }

  void restart(std::string_view rules, bool is_new = false, bool has_period = true) {
    manager_.emplace(RetentionManager::Options{.metadata = metadata_,
                                               .clock = clock_,
                                               .rules = retention::parse_rules(rules).value(),
                                               .has_period = has_period,
                                               .grace = 24h,
                                               .last_run_ns = last_run_ns_});
    if (is_new) manager_->mark_new_store();
    manager_->record();
  }

  std::string enforced_after(std::chrono::nanoseconds time) {
    clock_.advance(time);
    manager_->record();
    return rules_text(manager_->policy()->enforced);
  }

  void flush_event(const std::string& index, std::int64_t ns = kStartNs, std::uint64_t bytes = 1) {
    const metadata::PartitionId partition(0);
    const metadata::Offset at = metadata_.state()->partitions.at(partition).flushed_offset;
    metadata::CommitFlush flush;
    flush.partitions.push_back({partition, 1, at, at + 1});
    flush.segments.push_back(
        {{}, std::to_string(at), bytes, 0, 1, index, 0, ns, ns, {{partition, {at, at + 1}, 1}}});
    ASSERT_TRUE(metadata_.propose(flush));
  }

  metadata::ReplaceSegments rewrite(std::uint64_t id) const {
    metadata::SegmentEntry merged = *metadata_.state()->segments.at(SegmentId(id));
    merged.level = 1;
    return {{std::exchange(merged.id, {})}, {merged}};
  }

  Ids visible() {
    Ids ids;
    const Snapshot snapshot = manager_->snapshot();
    for (const auto& [id, segment] : snapshot.visible->segments) ids.insert(id.value());
    return ids;
  }

  void shift_clock(std::chrono::nanoseconds by) {
    clock_.set_wall_ns(clock_.wall_ns() + by.count());
  }
  // How far the time that expiry goes by is from the start of the test.
  std::chrono::hours expiry_time() {
    return std::chrono::round<std::chrono::hours>(
        std::chrono::nanoseconds(manager_->now().earliest_ns() - kStartNs));
  }
  void put_record(const std::string& kind, const std::string& name, const std::string& body) {
    ASSERT_TRUE(
        change_records(metadata_, {{.record = {.kind = kind, .name = name, .body = body}}}));
  }

  base::ManualClock clock_{kStartNs};
  std::optional<std::int64_t> last_run_ns_;
  ScriptedMetadata metadata_;
  std::optional<RetentionManager> manager_;
};

TEST_F(RetentionManagerTest, KeepsTheDeadlineAcrossRestarts) {
  restart("30d", true);
  restart("1d");
  EXPECT_EQ(enforced_after(23h), "30d");
  const std::uint64_t revision = metadata_.state()->records.revision("_retention");
  restart("1d");
  EXPECT_EQ(enforced_after(59min), "30d");
  EXPECT_EQ(metadata_.state()->records.revision("_retention"), revision);
  EXPECT_EQ(enforced_after(1min), "1d");
}

TEST_F(RetentionManagerTest, KeepsEverythingForADayWithoutAHistory) {
  restart("1d");
  EXPECT_EQ(enforced_after(23h), "0");
  EXPECT_EQ(enforced_after(1h), "1d");
}

TEST_F(RetentionManagerTest, EndsNoGracePeriodWhenTheClockJumps) {
  restart("30d", true);
  flush_event("web");
  ASSERT_TRUE(drop(*manager_, {.pattern = "web"}));
  manager_->configure({.all = 24h}, 24h);
  clock_.set_wall_ns(kStartNs + std::chrono::nanoseconds(1000h).count());
  EXPECT_EQ(enforced_after(1s), "30d");
  EXPECT_TRUE(undrop(*manager_, {.pattern = "web"}));
}

TEST_F(RetentionManagerTest, CountsOnlyRunningTimeAcrossRestartsWithAWrongClock) {
  restart("7d", true);
  flush_event("web");
  shift_clock(720h);
  for (int hours = 1; hours < 24; ++hours) {
    restart("7d");
    enforced_after(1h);
    EXPECT_EQ(expiry_time().count(), hours);
    EXPECT_TRUE(manager_->clock_jump().value().needs_attention);
  }
  EXPECT_EQ(pending_losses(manager_->snapshot(), {}).at(0).events, 1U);
  shift_clock(-720h);
  restart("7d");
  EXPECT_FALSE(manager_->clock_jump());
  // The next jump gets a whole grace period, and is then accepted.
  shift_clock(720h);
  restart("7d");
  enforced_after(23h);
  EXPECT_EQ(expiry_time(), 46h);
  enforced_after(1h);
  EXPECT_EQ(expiry_time(), 47h + 720h);
  EXPECT_FALSE(manager_->clock_jump());
}

TEST_F(RetentionManagerTest, AcceptsAJumpOnRequest) {
  restart("7d", true);
  flush_event("web");
  shift_clock(720h);
  restart("7d");
  EXPECT_EQ(skip_grace(*manager_, {.is_dry_run = true}).value().deletions.at(0).events, 1U);
  EXPECT_FALSE(skip_grace(*manager_, {.pattern = "web"}).value().warnings.empty());
  EXPECT_EQ(expiry_time(), 0h);
  ASSERT_TRUE(skip_grace(*manager_, {}));
  EXPECT_EQ(expiry_time(), 720h);
}

TEST_F(RetentionManagerTest, NeedsNoAttentionAfterAShortStop) {
  restart("7d", true);
  flush_event("web");
  shift_clock(3h);
  restart("7d");
  EXPECT_FALSE(manager_->clock_jump().value().needs_attention);
}

TEST_F(RetentionManagerTest, StartsFromTheLastRunOrTheNewestEventsWithoutARecord) {
  for (const std::int64_t ns : {kStartNs, kStartNs, kStartNs + 26 * 3'600'000'000'000})
    flush_event("web", ns);
  shift_clock(720h);
  RetentionManager::Options options{.metadata = metadata_, .clock = clock_, .grace = 24h};
  EXPECT_EQ(RetentionManager(options).now().earliest_ns(), kStartNs);
  last_run_ns_ = kStartNs + std::chrono::nanoseconds(5h).count();
  restart("7d");
  last_run_ns_ = clock_.wall_ns();  // The files have now been written under the wrong clock.
  restart("7d");
  EXPECT_EQ(expiry_time(), 5h);
}

TEST_F(RetentionManagerTest, NoticesAJumpBetweenTheFirstAgreedTimeAndItsRecord) {
  bool is_agreed = false;
  manager_.emplace(RetentionManager::Options{
      .metadata = metadata_, .clock = clock_, .grace = 24h, .knows_time = [&] {
        return is_agreed;
      }});
  shift_clock(-9000h);  // This machine's own clock, which the others outvote.
  EXPECT_FALSE(manager_->now().is_known);
  shift_clock(9000h);
  is_agreed = true;
  EXPECT_EQ(expiry_time(), 0h);
  EXPECT_EQ(manager_->snapshot().time.ahead_ns, 0);
  shift_clock(720h);
  manager_->record();
  EXPECT_EQ(expiry_time(), 0h);
  restart("7d");
  EXPECT_EQ(expiry_time(), 0h);
}

TEST_F(RetentionManagerTest, GivesWholeUndoPeriodsToWhatBeganUnderAWrongClock) {
  restart("0", true);
  for (const std::chrono::hours error : {720h, 3h, -3h, -720h}) {
    SCOPED_TRACE(error.count());
    flush_event("web");
    shift_clock(error);
    ASSERT_TRUE(drop(*manager_, {.pattern = "web"}));
    metadata::Delete entry{.id = "del_" + std::to_string(error.count())};
    entry.erase_at_ns = manager_->now().latest_ns() + std::chrono::nanoseconds(1h).count();
    ASSERT_TRUE(change_records(metadata_, {put_delete(entry)}));
    shift_clock(-error);
    restart("0");
    const auto is_erasing = [&] {
      return find_delete(*metadata_.state(), entry.id)->erase_at_ns <=
             manager_->now().earliest_ns();
    };
    enforced_after(59min);
    EXPECT_FALSE(is_erasing());
    enforced_after(1min);
    EXPECT_TRUE(is_erasing());
    enforced_after(22h + 59min);
    EXPECT_FALSE(manager_->snapshot().drops.back().is_final);
    enforced_after(1min);
    EXPECT_TRUE(manager_->snapshot().drops.back().is_final);
  }
}

TEST_F(RetentionManagerTest, ShortensABackupPinThatWasWrittenUnderAWrongClock) {
  restart("0", true);
  const auto at = [](std::chrono::nanoseconds time) { return kStartNs + time.count(); };
  ASSERT_TRUE(change_records(metadata_, {metadata::put_snapshot_pin({"right", 1, at(12min)}),
                                         metadata::put_snapshot_pin({"wrong", 1, at(3h)})}));
  enforced_after(2min);
  const auto pins = metadata::snapshot_pins(*metadata_.state()).value();
  ASSERT_EQ(pins.size(), 2U);
  for (const metadata::SnapshotPin& pin : pins) EXPECT_EQ(pin.expires_ns, at(12min)) << pin.id;
}

TEST_F(RetentionManagerTest, RecoversFromAWrongTimeThatWasAccepted) {
  shift_clock(720h);
  restart("7d", true);
  flush_event("web");
  ASSERT_TRUE(drop(*manager_, {.pattern = "web"}));
  put_record("_snapshot", "backup", "1 " + std::to_string(clock_.wall_ns()));
  shift_clock(-720h);
  restart("7d");
  EXPECT_EQ(expiry_time(), 0h);
  ASSERT_TRUE(manager_->clock_jump());
  enforced_after(24h);
  EXPECT_FALSE(manager_->clock_jump());
  EXPECT_EQ(metadata::snapshot_pins(*metadata_.state())->at(0).expires_ns, kStartNs);
  enforced_after(24h);
  EXPECT_TRUE(manager_->snapshot().drops.back().is_final);
}

TEST_F(RetentionManagerTest, ForgetsAWrongStartIfNothingWasStored) {
  shift_clock(720h);
  restart("7d", true);
  manager_->watch_store([] { return false; });
  shift_clock(-720h);
  manager_->record();
  EXPECT_EQ(manager_->now().latest_ns(), kStartNs);
}

TEST_F(RetentionManagerTest, NeitherIgnoresNorOverwritesAnUnreadableRecord) {
  restart("1d", true);
  flush_event("web");
  ASSERT_TRUE(drop(*manager_, {.pattern = "web"}));
  flush_event("web");
  using Name = std::pair<std::string, std::string>;
  for (const auto& [kind, name] : {Name("_retention", "history"), Name("_index_drops", "pending"),
                                   Name("_clock", "running")}) {
    const std::string intact = metadata_.state()->records.find(kind, name)->body;
    put_record(kind, name, "\x7f");
    const std::string enforced = enforced_after(1min);
    if (kind == "_retention") EXPECT_EQ(enforced, "0");
    if (kind == "_clock") EXPECT_EQ(manager_->now().earliest_ns(), 0);
    EXPECT_NE(manager_->unreadable_records().at(0).message.find(kind), std::string::npos);
    EXPECT_EQ(drop(*manager_, {.pattern = "web"}).error().code, ErrorCode::kCorruption);
    EXPECT_FALSE(skip_grace(*manager_, {.is_dry_run = true}));
    EXPECT_EQ(metadata_.state()->records.find(kind, name)->body, "\x7f");
    put_record(kind, name, intact);
    EXPECT_TRUE(manager_->unreadable_records().empty());
  }
}

TEST_F(RetentionManagerTest, WaitsUntilARestoreIsFinished) {
  restart("1d", true);
  metadata::RecordChange pause{.record = {.kind = "_restore", .name = "paused"}};
  ASSERT_TRUE(change_records(metadata_, {pause}));
  EXPECT_EQ(enforced_after(100h), "0");
  EXPECT_FALSE(skip_grace(*manager_, {}));
  pause.action = metadata::RecordChange::Action::kDelete;
  ASSERT_TRUE(change_records(metadata_, {pause}));
  EXPECT_EQ(enforced_after(0h), "0");
  EXPECT_EQ(enforced_after(24h), "1d");
}

TEST_F(RetentionManagerTest, ARestoredServerLogsThatItsRetentionWaits) {
  restart("30d", true);
  put_record("_restore", "paused", "");
  std::vector<std::string> lines;
  RetentionManager::Options options{.metadata = metadata_,
                                    .clock = clock_,
                                    .rules = retention::parse_rules("7d").value(),
                                    .has_period = false,
                                    .grace = 24h};
  options.log = [&](base::Severity, std::string_view line) { lines.emplace_back(line); };
  manager_.emplace(std::move(options));
  manager_->start();
  manager_.reset();
  EXPECT_THAT(lines, ::testing::ElementsAre(
                         "nothing expires until `lynxdb restore --finish`",
                         ::testing::EndsWith("retention is 30d once the restore is finished")));
}

TEST_F(RetentionManagerTest, UndoesDropsNewestFirstUntilTheirTimeIsUp) {
  restart("0", true);
  flush_event("web");
  flush_event("other");
  ASSERT_TRUE(drop(*manager_, {.pattern = "w*"}));
  EXPECT_EQ(visible(), (Ids{2}));
  flush_event("web");
  ASSERT_TRUE(metadata_.propose(rewrite(3)));
  EXPECT_EQ(visible(), (Ids{2, 4}));
  clock_.advance(12h);
  EXPECT_EQ(drop(*manager_, {.pattern = "web"}).value().deletions.at(0).events, 1U);
  clock_.advance(12h);
  EXPECT_TRUE(undrop(*manager_, {.pattern = "web"}));
  EXPECT_FALSE(undrop(*manager_, {.pattern = "web"}));
  EXPECT_EQ(visible(), (Ids{2, 4}));
}

TEST_F(RetentionManagerTest, LetsNoMergeReviveDroppedEvents) {
  restart("0", true);
  flush_event("web");
  flush_event("web");
  metadata_.overtaking = rewrite(1);
  EXPECT_EQ(drop(*manager_, {.pattern = "web"}).value().deletions.at(0).events, 2U);
  EXPECT_FALSE(metadata_.propose(rewrite(2)));
  EXPECT_EQ(visible(), Ids{});
  EXPECT_TRUE(undrop(*manager_, {.pattern = "web"}));
  EXPECT_EQ(visible(), (Ids{2, 3}));
}

TEST_F(RetentionManagerTest, KeepsTheNewestSegmentsThatFitTheSizeLimits) {
  std::mt19937 random(3);
  const std::vector<std::string> names{"web-1", "web-2", "other", "_audit"};
  std::vector<std::pair<std::string, std::uint64_t>> flushed;
  for (int i = 0; i < 100; ++i) {
    flushed.emplace_back(names[random() % names.size()], 1 + random() % 20);
    // Timestamps have no say.
    flush_event(flushed.back().first, kStartNs + static_cast<std::int64_t>(random() % 1000),
                flushed.back().second);
  }
  // Newest first, so that running sums tell what fits.
  std::map<std::string, std::uint64_t> used;
  std::uint64_t total = 0;
  Ids expected;
  for (std::int64_t id = 100; id > 0; --id) {
    const auto& [index, bytes] = flushed[id - 1];
    if (index == "_audit") continue;
    used[index] += bytes;
    const bool fits = index == "other" || used[index] <= 60;
    if (fits) total += bytes;
    if (!fits || total > 250) expected.insert(static_cast<std::uint64_t>(id));
  }
  const metadata::Segments& segments = metadata_.state()->segments;
  const auto rules = retention::parse_rules("0, size 250, size of web-* 60").value();
  Ids planned;
  for (const auto& group : plan_expiry(segments, rules, kStartNs).expired)
    for (const auto& segment : group.segments) planned.insert(segment->id.value());
  EXPECT_EQ(planned, expected);
  std::uint64_t forecast = 0;
  for (const auto& loss : forecast_losses(segments, {}, {}, rules, kStartNs))
    forecast += loss.events;
  EXPECT_EQ(forecast, expected.size());
}

TEST_F(RetentionManagerTest, WarnsInsteadOfDeletingTheLastSegment) {
  flush_event("web", kStartNs, 100);
  const auto rules = retention::parse_rules("0, size 9, size of web 9").value();
  const auto plan = plan_expiry(metadata_.state()->segments, rules, kStartNs);
  EXPECT_TRUE(plan.expired.empty());
  EXPECT_EQ(plan.warnings.size(), 2U);
}

TEST_F(RetentionManagerTest, WhatAConfigurationOmitsDeletesNothing) {
  const auto rules_with = [&](std::string_view rules, bool has_period) {
    restart(rules, true, has_period);
    clock_.advance(25h);
    manager_->record();
    return rules_text(manager_->policy()->enforced);
  };
  EXPECT_EQ(rules_with("7d", false), "7d");
  EXPECT_EQ(rules_with("0", true), "0");
  EXPECT_EQ(rules_with("7d", false), "0");
  rules_with("3d, of _audit 90d, of debug 1d, size of w* 1gb, size of web 9gb", true);
  EXPECT_EQ(rules_with("7d, size of w* 1gb", false),
            "3d, of _audit 90d, size of w* 1gb, size of web 9gb");
  EXPECT_EQ(rules_with("3d, of _audit 3d", true), "3d");
  manager_->configure({.all = 24h}, 24h);
  manager_->configure({.all = 7 * 24h}, 24h, false);
  EXPECT_EQ(rules_with("7d", false), "3d");
}

TEST_F(RetentionManagerTest, AStoreWithoutRecordedRulesKeepsEverythingUntilTheyAreSet) {
  restart("7d", false, false);
  clock_.advance(25h);
  manager_->record();
  EXPECT_EQ(rules_text(manager_->policy()->enforced), "0");
}

class ImmutableIndexTest : public RetentionManagerTest {
 protected:
  ImmutableIndexTest() {
    EXPECT_TRUE(metadata_.propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}));
    restart("7d", true);
  }

  // "ok", or why not.
  std::string set(const std::string& pattern, std::string_view settings) {
    return said(set_limits(*manager_, {.pattern = pattern, .skips_grace = true, .flush = flush_},
                           settings));
  }
  std::string lock(const std::string& pattern) {
    return set(pattern, "{retention: 30d, immutable: true}");
  }
  static std::string said(const Result<Outcome>& outcome) {
    return outcome ? "ok" : outcome.error().message;
  }
  static auto has(const char* text) { return ::testing::HasSubstr(text); }
  std::set<std::string> expired_indexes() {
    const metadata::StatePtr state = metadata_.state();
    std::set<std::string> names;
    for (const auto& group : plan_expiry(state->segments, manager_->policy()->enforced,
                                         clock_.wall_ns(), state->records)
                                 .expired)
      names.insert(group.segments.front()->index);
    return names;
  }
  metadata::ChangeRecords new_delete(const std::string& index) const {
    return {
        {metadata::put_delete({.id = "del_1", .filter = {.index = index, .text = "| search *"}}),
         put_immutable_guard(metadata_.state()->records)}};
  }

  catalog::FlushEvents flush_;
};

TEST_F(RetentionManagerTest, NothingIsImmutableWhileOlderNodesMayRun) {
  restart("7d", true);
  const auto outcome =
      set_limits(*manager_, {.pattern = "pay"}, "{retention: 30d, immutable: true}");
  EXPECT_THAT(outcome.error().message, ::testing::HasSubstr("feature level 11"));
}

TEST_F(ImmutableIndexTest, RefusesEveryChangeThatKeepsLess) {
  EXPECT_THAT(set("pay-*", "immutable: true"), has("retention of its own"));
  ASSERT_EQ(lock("pay-*"), "ok");
  ASSERT_EQ(set("pay-eu", "retention: 90d"), "ok");
  flush_event("pay-eu");
  flush_event("pay-us");
  const std::pair<const char*, const char*> changes[] = {
      {"pay-*", "retention: 29d"},
      {"pay-*", "immutable: false"},
      {"pay-*", "{immutable: default, retention: default}"},
      {"pay-*", "max_size: 1gb"},
      {"pay-eu", "retention: 89d"},
      {"pay-eu", "retention: default"},
      {"pay-u*", "retention: 1d"},
      {"pay-us", "max_size: 1gb"},
      {"pay-us", "immutable: false"},
      {"pay-new", "retention: 1d"}};
  for (const auto& [pattern, settings] : changes)
    EXPECT_THAT(set(pattern, settings), has("is immutable")) << pattern << " " << settings;
  for (const char* pattern : {"pay-us", "pay-*", "*"})
    EXPECT_THAT(said(drop(*manager_, {.pattern = pattern})), has("is immutable")) << pattern;
  EXPECT_EQ(visible(), (Ids{1, 2}));
  EXPECT_EQ(set("pay-*", "retention: 60d"), "ok");
  EXPECT_EQ(set("pay-us", "daily_bytes: 1gb"), "ok");
}

TEST_F(ImmutableIndexTest, OutlastsOtherLimitsAndExpiresOnTime) {
  ASSERT_EQ(lock("pay-*"), "ok");
  for (int i = 0; i < 3; ++i)
    for (const char* index : {"pay-eu", "web"}) flush_event(index, kStartNs, 100);
  ASSERT_EQ(set("p*", "{retention: 1s, max_size: 1}"), "ok");
  restart("1h, of pay-eu 1h, size 1, size of pay-eu 1");
  ASSERT_TRUE(skip_grace(*manager_, {}));
  EXPECT_EQ(expired_indexes(), std::set<std::string>{"web"});
  enforced_after(719h);
  EXPECT_EQ(expired_indexes(), std::set<std::string>{"web"});
  enforced_after(2h);
  EXPECT_EQ(expired_indexes(), (std::set<std::string>{"pay-eu", "web"}));
  ASSERT_TRUE(metadata_.propose(metadata::DropSegments{
      {SegmentId(1), SegmentId(3), SegmentId(5)}, immutable_revision(metadata_.state()->records)}));
  EXPECT_EQ(set("pay-*", "immutable: false"), "ok");
  EXPECT_FALSE(is_immutable(metadata_.state()->records, "pay-eu"));
}

TEST_F(ImmutableIndexTest, CountsEventsThatAreNotFlushedYet) {
  ASSERT_EQ(lock("pay"), "ok");
  flush_ = [](auto) -> Result<metadata::StatePtr> {
    return Error{ErrorCode::kUnavailable, "no quorum"};
  };
  EXPECT_EQ(set("pay", "immutable: false"), "no quorum");
  EXPECT_EQ(set("pay", "retention: 31d"), "ok");
  flush_ = [this](auto) -> Result<metadata::StatePtr> {
    flush_event("pay");
    return metadata_.state();
  };
  EXPECT_THAT(set("pay", "immutable: false"), has("has events"));
}

TEST_F(ImmutableIndexTest, NeverShortensTheAuditLog) {
  EXPECT_THAT(set("_audit", "retention: 30d"), has("audit log"));
  EXPECT_THAT(lock("_a*"), has("audit log"));
  ASSERT_EQ(set("_audit", "{retention: 1s, immutable: true}"), "ok");
  EXPECT_EQ(enforced_after(48h), "7d");
  ASSERT_EQ(lock("_audit"), "ok");
  EXPECT_EQ(enforced_after(1s), "7d, of _audit 30d");
}

TEST_F(ImmutableIndexTest, WaitsForPendingDropsAndDeletes) {
  flush_event("pay");
  ASSERT_TRUE(drop(*manager_, {.pattern = "pay"}));
  EXPECT_THAT(lock("p*"), has("being dropped"));
  ASSERT_TRUE(undrop(*manager_, {.pattern = "pay"}));
  ASSERT_TRUE(metadata_.propose(new_delete("web")));
  for (const char* pattern : {"web", "*", "_audit"})
    EXPECT_THAT(lock(pattern), has("del_1")) << pattern;
  EXPECT_EQ(lock("p*"), "ok");
}

TEST_F(ImmutableIndexTest, LosesToADeleteThatCommitsFirst) {
  metadata_.overtaking = new_delete("pay");
  EXPECT_THAT(lock("pay"), has("del_1"));
  EXPECT_FALSE(is_immutable(metadata_.state()->records, "pay"));
}

TEST_F(ImmutableIndexTest, WinsOverADeleteOrDropThatDidNotSeeIt) {
  flush_event("web");
  const metadata::ChangeRecords late = new_delete("pay");
  ASSERT_EQ(lock("pay"), "ok");
  EXPECT_EQ(metadata_.propose(late).error().code, ErrorCode::kConflict);
  metadata_.overtaking = metadata::ChangeRecords{
      {{.record = {.kind = std::string(metadata::kImmutableKind), .name = "web"}},
       put_immutable_guard(metadata_.state()->records)}};
  EXPECT_THAT(said(drop(*manager_, {.pattern = "web"})), has("is immutable"));
  const auto erased = metadata_.propose(metadata::EraseRows{SegmentId(1), "0"});
  EXPECT_THAT(erased.error().message, has("is immutable"));
}

TEST_F(ImmutableIndexTest, NoKeyAcceptsAClockThatWouldExpireIt) {
  ASSERT_EQ(lock("pay"), "ok");
  flush_event("pay");
  shift_clock(1000h);
  manager_->record();
  EXPECT_THAT(said(skip_grace(*manager_, {})), has("is immutable"));
  EXPECT_EQ(expiry_time().count(), 0);
}

}  // namespace
}  // namespace lynxdb::indexes
