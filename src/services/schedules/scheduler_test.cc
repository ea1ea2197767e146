// Each tick of a scheduled search runs once, whatever happens to the node or the clock.
#include "services/schedules/scheduler.h"

#include "platform/base/json.h"
#include "platform/io/local_object_store.h"
#include "services/catalog/rule_authors.h"
#include "services/catalog/search_shelf.h"
#include "services/notify/testing.h"
#include "services/queries/testing/service_fixture.h"

namespace lynxdb::schedules {
namespace {

using std::chrono::days;
using std::chrono::hours;
using std::chrono::minutes;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// The clock begins at 2026-01-15T10:30:00Z.
class SchedulerTest : public queries::testing::ServiceTest {
 protected:
  struct Node {
    explicit Node(SchedulerTest& test)
        : dispatcher({.clock = &test.clock_}),
          scheduler({{*test.metadata_, test.authority_, test.queries_, test.activities_,
                      test.tables_, test.ingester_},
                     dispatcher,
                     test.clock_,
                     [this] { return is_in_charge; }}) {
      dispatcher.configure(test.config_.alerts);
    }

    bool is_in_charge = true;
    notify::Dispatcher dispatcher;
    Scheduler scheduler;
  };

  SchedulerTest() {
    config_.alerts.receivers = {{.name = "ops", .urls = {webhook_.url()}}};
    a_.dispatcher.configure(config_.alerts);
    authority_.set_group_rules({"ops=admin", "dev=query"});
  }

  void save(const std::string& query, const catalog::Schedule& schedule,
            const metadata::ApiKeyPtr& key = nullptr) {
    search_.query = query;
    const auth::Access author =
        key ? auth::Access(auth::Rights(key, nullptr)) : auth::Access(nullptr);
    search_ = shelf_.save(search_, author, schedule, {}, config_.alerts).value();
  }
  // A session of someone in these groups, or their token with that scope.
  metadata::ApiKeyPtr ann(const std::vector<std::string>& groups,
                          metadata::KeyScope scope = metadata::KeyScope::kNone) const {
    const auth::GroupRulesPtr rules = authority_.group_rules();
    metadata::ApiKey key = auth::rights_of("ann", groups, *rules).value();
    key.id = scope == metadata::KeyScope::kNone ? "ses_1" : "tok_1";
    key.scope = scope;
    key.expires_ns = 1;
    return std::make_shared<const metadata::ApiKey>(auth::present_rights(key, *rules, {}).value());
  }
  // A member of `runs`, as JSON.
  std::string runs(const std::string& name) const {
    std::string text;
    event::JsonWriter out(text);
    a_.scheduler.describe(search_, auth::Access(nullptr), out.begin_object());
    out.end_object();
    const base::Json all(text);
    return std::string(all["runs"][name].text());
  }
  static void step_until(Node& node, const std::function<bool()>& condition) {
    ASSERT_TRUE(notify::eventually([&] {
      node.scheduler.step();
      return condition();
    }));
  }
  // Until a step finds nothing to do.
  void settle(Node& node) {
    std::uint64_t version = 0;
    step_until(node, [&] {
      const std::uint64_t now = metadata_->state()->version;
      return std::exchange(version, now) == now && runs("running").empty();
    });
  }
  void pass(std::chrono::nanoseconds time) {
    clock_.advance(time);
    settle(a_);
  }
  std::string ask(const std::string& text) { return run(queries_, activities_, text); }

  const std::string note_tick_ =
      R"(| makeresults | eval at=strftime(now(), "%d %R") | collect index=ticks)";
  notify::ScriptedServer webhook_;
  std::unique_ptr<io::LocalObjectStore> objects_ =
      io::LocalObjectStore::open(disk_, "/objects", clock_).value();
  tables::LookupStore tables_{{*metadata_, objects_.get(), clock_, {}, log_}, config_};
  auth::Authority authority_{{*metadata_, events_, clock_, "a", log_}};
  queries::QueryService queries_{
      {.reader = events_,
       .activities = activities_,
       .clock = clock_,
       .log = log_,
       .open_tables = std::bind_front(&tables::LookupStore::tables, &tables_)},
      {},
      std::size_t{1} << 30U};
  catalog::SearchShelf shelf_{*metadata_, clock_, {}};
  metadata::SavedSearch search_{.name = "s"};
  Node a_{*this};
};

TEST_F(SchedulerTest, MissedTicksRunLateAndInOrderOverTheirOwnRanges) {
  search_.from = "-1h";
  save("| stats count | collect index=hours", {"@hourly"});
  for (const int events : {1, 2, 3}) {
    for (int i = 0; i < events; ++i) add_events("line");
    clock_.advance(hours(1));
  }
  settle(a_);
  EXPECT_EQ(ask("FROM hours | sort _time | table count"),
            "{\"count\":1}\n{\"count\":2}\n{\"count\":3}\n");
  EXPECT_EQ(runs("last"), "2026-01-15T13:00:00Z");
  EXPECT_EQ(runs("next"), "2026-01-15T14:00:00Z");
  EXPECT_EQ(runs("problem"), "");
}

TEST_F(SchedulerTest, TicksBeyondTheLimitsAreSkippedAndReported) {
  save(note_tick_, {"0 0,12 * * *"});
  pass(days(3));
  EXPECT_THAT(events_.values("at"), ElementsAre("17 12:00", "18 00:00"));
  EXPECT_EQ(runs("problem"),
            "missed its runs from 2026-01-15T12:00:00Z until 2026-01-17T12:00:00Z");
  save(note_tick_, {"* * * * *"});
  pass(minutes(65));
  EXPECT_EQ(events_.values("at").size(), 62U);
  EXPECT_EQ(events_.values("at").at(2), "18 10:36");
}

TEST_F(SchedulerTest, AClockThatJumpsNeitherRepeatsATickNorStopsTheSchedule) {
  save(note_tick_, {"0 12 * * *"});
  pass(hours(2));
  const std::int64_t true_ns = clock_.wall_ns();
  const auto jump = [&](std::chrono::nanoseconds by) {
    clock_.set_wall_ns(true_ns + by.count());
    settle(a_);
  };
  jump(-days(5));
  EXPECT_THAT(runs("problem"), HasSubstr("clock has gone back"));
  jump(-hours(1));
  jump(hours(0));
  EXPECT_THAT(events_.values("at"), ElementsAre("15 12:00"));
  jump(days(10));
  jump(hours(0));
  pass(days(1));
  EXPECT_THAT(events_.values("at"), ElementsAre("15 12:00", "25 12:00", "16 12:00"));
}

TEST_F(SchedulerTest, ASuccessorRepeatsTheMessageButNoWrite) {
  webhook_.answer({notify::ScriptedServer::kHang, "200 OK"});
  save(note_tick_ + " | table at | outputlookup t append=true", {"@hourly", "", {"ops"}});
  clock_.advance(hours(1));
  step_until(a_, [&] { return webhook_.requests().size() == 1; });
  a_.is_in_charge = false;
  a_.scheduler.step();
  Node b(*this);
  settle(b);
  EXPECT_THAT(events_.values("at"), ElementsAre("15 11:00"));
  EXPECT_EQ(ask("| inputlookup t"), "{\"at\":\"15 11:00\"}\n");
  const auto requests = webhook_.requests();
  ASSERT_EQ(requests.size(), 2U);
  EXPECT_EQ(base::Json(requests[0].body)["id"].text(), base::Json(requests[1].body)["id"].text());
  EXPECT_THAT(requests[1].body, HasSubstr(R"("rows":[["15 11:00"]])"));
}

TEST_F(SchedulerTest, TwoNodesThatBothBelieveTheyAreInChargeWriteOnce) {
  save(note_tick_ + " | table at | outputlookup t append=true", {"* * * * *"});
  Node b(*this);
  for (int tick = 0; tick < 10; ++tick) {
    clock_.advance(minutes(1));
    step_until(b, [&] {
      a_.scheduler.step();
      // The attempt that loses a race waits before it tries again.
      const std::int64_t wall_ns = clock_.wall_ns();
      clock_.advance(std::chrono::milliseconds(100));
      clock_.set_wall_ns(wall_ns);
      return runs("running").empty();
    });
  }
  EXPECT_EQ(events_.values("at").size(), 10U);
  EXPECT_EQ(ask("| inputlookup t | stats count, dc(at) AS ticks"), "{\"count\":10,\"ticks\":10}\n");
}

TEST_F(SchedulerTest, AReportThatTheDispatcherDropsIsOfferedAgain) {
  webhook_.answer({notify::ScriptedServer::kHang, "200 OK"});
  save("| makeresults count=10001", {"@yearly", "", {"ops"}});
  ASSERT_TRUE(a_.scheduler.trigger(search_));
  EXPECT_EQ(a_.scheduler.trigger(search_).error().code, ErrorCode::kConflict);
  step_until(a_, [&] { return webhook_.requests().size() == 1; });
  a_.dispatcher.drop_all();
  settle(a_);
  EXPECT_THAT(webhook_.requests().at(1).body, HasSubstr("cut to the first 10,000 rows"));
  EXPECT_EQ(runs("next"), "2027-01-01T00:00:00Z");
}

TEST_F(SchedulerTest, AFailureIsAProblemUntilARunSucceeds) {
  save("| inputlookup missing", {"@hourly", "", {"ops"}});
  pass(hours(1));
  EXPECT_THAT(runs("problem"), ::testing::StartsWith("failed: "));
  EXPECT_THAT(runs("problem"), HasSubstr("missing"));
  webhook_.answer({"410 Gone"});
  save("| makeresults", {"@hourly", "", {"ops"}});
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("failed: receiver 'ops'"));
  save(note_tick_, {"@hourly"});
  pass(hours(1));
  EXPECT_EQ(runs("problem"), "");
}

TEST_F(SchedulerTest, APersonsSearchOutlastsTheSessionAndFollowsTheirPresentScope) {
  save(note_tick_, {"@hourly"}, ann({"ops"}));
  pass(hours(1));
  authority_.set_group_rules({"ops=alerts"});
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("may not do"));
  authority_.set_group_rules({"ops=query"});
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("is stopped: its author 'ann' has lost the rights"));
  EXPECT_THAT(events_.values("at"), ElementsAre("15 11:00"));
}

TEST_F(SchedulerTest, ItHasNoMoreRightsThanTheTokenOrKeyThatSavedIt) {
  save(note_tick_, {"@hourly"}, ann({"ops"}, metadata::KeyScope::kAlerts));
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("may not do"));
  save(note_tick_, {"@hourly"},
       std::make_shared<const metadata::ApiKey>(metadata::ApiKey{.id = "key_gone", .name = "ann"}));
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("is stopped: its author 'ann' no longer has a valid key"));
  EXPECT_TRUE(events_.values("at").empty());
}

TEST_F(SchedulerTest, ItStopsWhenItsAuthorLeavesAGroupThatItNeeds) {
  save(note_tick_, {"@hourly"}, ann({"ops", "dev"}));
  const std::vector<std::string> dev = {"dev"};
  const auto is_outdated = [&](const std::string& person) {
    return catalog::has_outdated_author(metadata_->state()->records, person, dev);
  };
  ASSERT_TRUE(catalog::follow_groups(authority_, "ann", std::vector<std::string>{"ops"}));
  pass(hours(1));
  EXPECT_FALSE(is_outdated("bob"));
  EXPECT_TRUE(is_outdated("ann"));
  ASSERT_TRUE(catalog::follow_groups(authority_, "ann", dev));
  EXPECT_FALSE(is_outdated("ann"));
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("has lost the rights"));
  EXPECT_THAT(events_.values("at"), ElementsAre("15 11:00"));
}

TEST_F(SchedulerTest, ItStopsWhenItsAuthorLacksARoleOfTheTokenThatSavedIt) {
  metadata::ApiKey token = *ann({"ops"}, metadata::KeyScope::kAdmin);
  token.roles = {"ops"};
  save(note_tick_, {"@hourly"}, std::make_shared<const metadata::ApiKey>(token));
  pass(hours(1));
  EXPECT_THAT(runs("problem"), HasSubstr("has lost the rights"));
  EXPECT_TRUE(events_.values("at").empty());
}

TEST_F(SchedulerTest, AnUnreadableProgressIsAFailureAndRepeatsNoTick) {
  save(note_tick_ + " | table at | outputlookup t append=true", {"@hourly"});
  pass(hours(1));
  metadata::Record record = *metadata_->state()->records.list("_schedule").front();
  record.body = "\xff";
  ASSERT_TRUE(
      metadata::change_records(*metadata_, {{.record = record, .expected = record.revision}}));
  pass(minutes(1));
  EXPECT_THAT(runs("problem"), HasSubstr("unreadable"));
  pass(hours(1));
  EXPECT_EQ(ask("| inputlookup t"), "{\"at\":\"15 11:00\"}\n{\"at\":\"15 12:00\"}\n");
  EXPECT_EQ(runs("problem"), "");
}

TEST_F(SchedulerTest, RemovingTheScheduleRemovesItsProgress) {
  save(note_tick_, {"@hourly"});
  pass(hours(1));
  save(note_tick_, {});
  pass(hours(1));
  EXPECT_EQ(events_.values("at").size(), 1U);
  EXPECT_TRUE(metadata_->state()->records.list("_schedule").empty());
}

}  // namespace
}  // namespace lynxdb::schedules
