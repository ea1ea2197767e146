// A team that reaches a limit is told which, `status` shows it, and other teams still get served.
#include <future>
#include <latch>
#include <list>
#include <string>

#include "platform/base/machine_limits.h"
#include "query/execution/spare_core.h"
#include "server/routes/route_queue.h"
#include "server/testing/keys_fixture.h"
#include "services/auth/caller.h"
#include "services/auth/tenant.h"

namespace lynxdb::server {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class FairShareRoutesTest : public testing::KeysTest {
 protected:
  std::string team_key(const std::string& name) {
    return make_key(name, R"("indexes":[")" + name + R"("])");
  }
  std::string server_status() { return call(root_, "GET", "/api/v1/status").body; }
  testing::RawResponse apply_file(const std::string& key, const std::string& text,
                                  const std::string& options = "") {
    return call(key, "PUT", "/api/v1/definitions" + options,
                R"({"files":{"f.yaml":)" + json(text) + "}}");
  }
  static std::string rule_group(const std::string& name, int rules, const std::string& expr) {
    std::string text = "---\nalerts: " + name + "\ninterval: 24h\nrules:\n";
    for (int i = 0; i < rules; ++i)
      text += " - {alert: r" + std::to_string(i) + ", expr: '" + expr + "'}\n";
    return text;
  }
  // It stays open until the test ends.
  std::string open_tail(const std::string& key, const std::string& index) {
    testing::RawClient& tail = tails_.emplace_back(server().port());
    tail.send(testing::get("/api/v1/tail?count=0&q=FROM+" + index, bearer(key)));
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (tail.rest().find("\r\n") == std::string::npos && tail.read_more(deadline)) {
    }
    return std::string(tail.rest());
  }

  std::list<testing::RawClient> tails_;
};

TEST_F(FairShareRoutesTest, OneTeamsTailsLeaveRoomForOthers) {
  config_.tail.max_concurrent_sessions = 3;
  restart();
  const std::string a = team_key("a");
  for (int i = 0; i < 3; ++i) EXPECT_THAT(open_tail(a, "a"), HasSubstr(" 200 "));
  const testing::RawResponse refused = call(a, "GET", "/api/v1/tail?q=FROM+a");
  EXPECT_EQ(refused.status, 429);
  EXPECT_THAT(refused.body, HasSubstr("tail.max_concurrent_sessions"));
  EXPECT_THAT(open_tail(team_key("b"), "b"), HasSubstr(" 200 "));
  EXPECT_THAT(open_tail(root_, "b"), HasSubstr(" 200 "));
  EXPECT_THAT(server_status(), AllOf(HasSubstr(R"("limit":"tails","team":")"),
                                     HasSubstr("reached the limit tails once")));
}

TEST_F(FairShareRoutesTest, OneTeamsQueriesLeaveRoomForOthers) {
  config_.query.max_concurrent = 2;
  config_.query.max_queued = 2;
  reload();
  const std::string a = team_key("a");
  const std::string endless =
      R"({"wait":0,"q":)" +
      json("| makeresults count=100000000000 | eval x=random() | stats max(x)") + "}";
  for (int i = 0; i < 4; ++i) ASSERT_EQ(call(a, "POST", "/api/v1/query", endless).status, 202);
  const testing::RawResponse refused = query_with(a, "| makeresults");
  EXPECT_EQ(refused.status, 429);
  EXPECT_THAT(refused.body, HasSubstr("query.max_queued is 2"));
  EXPECT_EQ(query_with(team_key("b"), "| makeresults").status, 200);
  EXPECT_THAT(server_status(), HasSubstr(R"("limit":"query_slots")"));
}

TEST_F(FairShareRoutesTest, AFullRouteQueueRefusesOnlyTheTeamThatFilledIt) {
  BodyBudget bodies(1, 1);
  const auto exchange_of = [&](const std::string& index) {
    auth::Caller::Request origin;
    origin.key = std::make_shared<const metadata::ApiKey>(metadata::ApiKey{.indexes = {index}});
    Request request;
    request.caller = std::make_shared<auth::Caller>(origin, services_->authority.audit());
    return std::make_shared<Exchange>(std::move(request), BodyMemory(bodies),
                                      [](const auto&, auto&) {});
  };
  std::latch runs(1);
  std::latch release(1);
  std::promise<void> other_ran;
  RouteQueue queue({"note_requests", "notes", 1, 1}, services_->limit_hits);
  queue.submit(exchange_of("a"), [&] {
    runs.count_down();
    release.wait();
  });
  runs.wait();
  const ExchangePtr abandoned = exchange_of("a");
  queue.submit(abandoned, [] { ADD_FAILURE() << "its client has left"; });
  abandoned->cancel();
  const ExchangePtr refused = exchange_of("a");
  queue.submit(refused, [] { ADD_FAILURE() << "the queue was full"; });
  EXPECT_THAT(refused->take_response().value_or(Response()).body,
              HasSubstr("about notes are waiting: the limit is 1"));
  queue.submit(exchange_of("b"), [&] { other_ran.set_value(); });
  EXPECT_EQ(other_ran.get_future().wait_for(std::chrono::minutes(1)), std::future_status::ready);
  EXPECT_THAT(server_status(), HasSubstr(R"("limit":"note_requests")"));
  EXPECT_EQ(query_with(root_, "| makeresults").status, 200);
  EXPECT_EQ(query::SpareCore::of_process().is_kept_from(
                auth::tenant_of({.caller = refused->request().caller.get()})),
            base::usable_cores() > 1);
  release.count_down();
}

TEST_F(FairShareRoutesTest, ADryRunRefusesMoreRulesThanATeamMayHave) {
  const std::string a = team_key("a");
  const std::string at_limit = rule_group("g", 250, "FROM a") + rule_group("h", 250, "FROM a");
  const std::string beyond = at_limit + rule_group("i", 1, "FROM a");
  EXPECT_EQ(apply_file(a, at_limit, "?dry_run=true").status, 200);
  EXPECT_EQ(apply_file(root_, beyond, "?dry_run=true").status, 200);
  for (const char* options : {"?dry_run=true", ""}) {
    const testing::RawResponse refused = apply_file(a, beyond, options);
    EXPECT_EQ(refused.status, 409);
    EXPECT_THAT(refused.body, AllOf(HasSubstr("501 alert rules"), HasSubstr("the limit is 500")));
  }
}

TEST_F(FairShareRoutesTest, ATeamsRulesCannotExpandWithoutBound) {
  const std::string a = team_key("a");
  const std::string rules = rule_group("g", 20, "FROM a | where `m()`");
  const auto macro = [](std::size_t bytes) {
    return "---\nmacro: m\ndefinition: x=\"" + std::string(bytes, 'v') + "\"\n";
  };
  EXPECT_THAT(apply_file(a, macro(30'000) + rules).body, HasSubstr("would exceed 512 KB"));
  EXPECT_EQ(apply_file(root_, macro(30'000) + rules, "?dry_run=true").status, 200);
  ASSERT_EQ(apply_file(a, macro(10) + rules).status, 200);
  EXPECT_THAT(apply_file(a, macro(30'000)).body, HasSubstr("would exceed 512 KB"));
  // Only this team's macros can break its rules.
  const std::string broken = "macro: m\ndefinition: '(('";
  EXPECT_THAT(apply_file(a, broken).body, HasSubstr("would break the alert rules"));
  EXPECT_EQ(apply_file(team_key("b"), broken).status, 200);
}

TEST_F(FairShareRoutesTest, AnUploadThatIsMostlyPaddingIsRefused) {
  std::string table = "c0";
  for (int i = 1; i < 1000; ++i) table += ",c" + std::to_string(i);
  for (int i = 0; i < 5000; ++i) table += "\n1";
  const testing::RawResponse refused =
      call(team_key("a"), "PUT", "/api/v1/lookups/t", table + "\n");
  EXPECT_EQ(refused.status, 400);
  EXPECT_THAT(refused.body, HasSubstr("16 cells per byte"));
}

TEST_F(FairShareRoutesTest, ANewStoresMetricsNameNothingWithoutAKeyThatMayMonitor) {
  const std::string payroll = team_key("payroll");
  ASSERT_EQ(call(payroll, "POST", "/api/v1/ingest?index=payroll", "one").status, 200);
  EXPECT_THAT(call(root_, "GET", "/metrics").body, HasSubstr("payroll"));
  for (const std::string& key : {std::string(), payroll})
    EXPECT_THAT(call(key, "GET", "/metrics").body,
                AllOf(HasSubstr("lynxdb_ingest_events_total"), Not(HasSubstr("payroll"))));
  for (const std::string setting : {"show", "hide", "auto"}) {
    config_.auth.public_metric_names = setting;
    reload();
    EXPECT_EQ(call("", "GET", "/metrics").body.contains("payroll"), setting == "show") << setting;
  }
}

}  // namespace
}  // namespace lynxdb::server
