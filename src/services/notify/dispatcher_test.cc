// Messages arrive in order and at least once, whatever a receiver does, and each has one outcome.
#include "services/notify/dispatcher.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <optional>

#include "services/notify/testing.h"

namespace lynxdb::notify {
namespace {

using namespace std::chrono_literals;
using config::ReceiverType;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class DispatcherTest : public testing::Test {
 protected:
  void start(ReceiverType type = ReceiverType::kWebhook) {
    config_.receivers.push_back({.name = "ops", .type = type, .urls = {server_.url()}});
    dispatcher_.emplace(options_);
    dispatcher_->configure(config_);
  }

  static Message message(const std::string& id, Kind kind = Kind::kFiring) {
    return {.id = id,
            .rule = "Errors",
            .kind = kind,
            .alerts = {{.labels = {{"host", "a"}}, .samples = {"disk full"}}}};
  }

  Result<> send(const Message& sent, const std::string& receiver = "ops") {
    return dispatcher_->send(receiver, sent, [this, id = sent.id](const Outcome& outcome) {
      const base::MutexLock lock(mutex_);
      outcomes_.push_back(id + ": " + (outcome.is_delivered ? "delivered" : outcome.error));
    });
  }
  void queue(const std::vector<std::string>& ids) {
    for (const std::string& id : ids) EXPECT_TRUE(send(message(id)).has_value()) << id;
  }

  std::vector<std::string> outcomes(std::size_t count) {
    std::vector<std::string> seen;
    EXPECT_TRUE(eventually([&] {
      const base::MutexLock lock(mutex_);
      seen = outcomes_;
      return seen.size() >= count;
    }));
    return seen;
  }

  std::vector<std::string> sent_ids() const {
    std::vector<std::string> ids;
    for (const auto& request : server_.requests())
      ids.push_back(request.head.substr(request.head.find("Idempotency-Key: ") + 17, 1));
    return ids;
  }
  ReceiverStatus status() const { return dispatcher_->status().back(); }

  base::ManualClock clock_{1'700'000'000'000'000'000};  // 2023-11-14T22:13:20Z
  ScriptedServer server_;
  ScriptedServer other_;
  std::atomic<bool> may_send_{true};
  std::atomic<int> asked_{0};
  DispatcherOptions options_{.may_send = [this] { return ++asked_ > 0 && may_send_; },
                             .timeout = 10min,
                             .backoff_min = 2ms,
                             .backoff_max = 20ms};
  config::AlertsConfig config_;
  base::Mutex mutex_;
  std::vector<std::string> outcomes_ GUARDED_BY(mutex_);
  std::optional<Dispatcher> dispatcher_;
};

TEST_F(DispatcherTest, RetriesInOrderWithTheSameIdAndHonoursRetryAfter) {
  server_.answer({"503 Busy", "429 Slow\r\nRetry-After: 0.3", "200 OK"});
  start();
  queue({"a", "b", "c"});
  EXPECT_THAT(outcomes(3), ElementsAre("a: delivered", "b: delivered", "c: delivered"));
  ASSERT_THAT(sent_ids(), ElementsAre("a", "a", "a", "b", "c"));
  EXPECT_GE(server_.requests()[2].at - server_.requests()[1].at, 300ms);
  EXPECT_EQ(status().failed_attempts, 2U);
  EXPECT_EQ(status().error, "");
}

TEST_F(DispatcherTest, AWithdrawnReportIsNeitherSentNorCounted) {
  start();
  const auto report = std::make_shared<Report>();
  report->is_withdrawn = true;
  ASSERT_TRUE(send({.id = "a", .kind = Kind::kReport, .report = report}));
  queue({"b"});
  EXPECT_THAT(outcomes(1), ElementsAre("b: delivered"));
  ASSERT_TRUE(eventually([&] { return status().queued == 0; }));
  EXPECT_THAT(sent_ids(), ElementsAre("b"));
  EXPECT_EQ(status().delivered, 1U);
  EXPECT_EQ(status().failed, 0U);
}

TEST_F(DispatcherTest, RetriesAfterATimeout) {
  options_.timeout = 200ms;
  server_.answer({ScriptedServer::kHang});
  start();
  queue({"a"});
  EXPECT_TRUE(eventually([&] { return status().error == "timed out"; }));
  server_.answer({"200 OK"});
  EXPECT_THAT(outcomes(1), ElementsAre("a: delivered"));
}

TEST_F(DispatcherTest, WaitsLongerAfterEachTimeout) {
  options_.timeout = 50ms;
  server_.answer({ScriptedServer::kHang});
  start();
  const auto began = std::chrono::steady_clock::now();
  queue({"a"});
  ASSERT_TRUE(eventually([&] { return status().failed_attempts >= 3; }));
  EXPECT_GE(std::chrono::steady_clock::now() - began, 340ms);  // 50, 100 and 200, less rounding.
}

TEST_F(DispatcherTest, DropsALinkThatTheReceiverKeepsRefusing) {
  server_.answer({"400 Bad", "400 Bad", "200 OK"});
  start();
  Message linked = message("a");
  linked.link = "http://logs/search";
  ASSERT_TRUE(send(linked).has_value());
  EXPECT_THAT(outcomes(1), ElementsAre("a: delivered"));
  EXPECT_THAT(server_.requests().at(1).body, HasSubstr(linked.link));
  EXPECT_THAT(server_.requests().at(2).body, Not(HasSubstr(linked.link)));
}

TEST_F(DispatcherTest, SendsTeamsNoMoreThanItsWorkflowMayPost) {
  std::atomic<bool> is_waiting{false};
  options_.clock = &clock_;
  options_.log = [&](base::Severity, const auto& text) {
    is_waiting = std::string_view(text).find("25 in five minutes") != std::string_view::npos;
  };
  server_.answer({"202 Accepted"});
  start(ReceiverType::kTeams);
  for (int post = 0; post < 25; ++post) EXPECT_TRUE(dispatcher_->test("ops")->is_delivered);
  clock_.advance(300s);
  queue({"a"});
  EXPECT_TRUE(eventually([&] { return is_waiting.load(); }));
  EXPECT_EQ(server_.requests().size(), 25U);
  clock_.advance(15s);
  EXPECT_THAT(outcomes(1), ElementsAre("a: delivered"));
  dispatcher_->stop();
}

TEST_F(DispatcherTest, AnEventAlertOutlastsAlertmanagersGroupIntervalAndIsRepeated) {
  options_.clock = &clock_;
  options_.resend_interval = 10ms;
  server_.answer({R"(200 OK|{"config":{"original":"route:\n  group_interval: 20m\n"}})", "200 OK"});
  start(ReceiverType::kAlertmanager);
  config_.receivers[0].token = "key";
  dispatcher_->configure(config_);
  ASSERT_TRUE(send(message("a", Kind::kEvent)).has_value());
  outcomes(1);
  clock_.advance(10min);
  dispatcher_->set_firing({"ops"}, {.rule = "Errors"});
  ASSERT_TRUE(server_.await_requests(server_.requests().size() + 2));
  const auto requests = server_.requests();
  EXPECT_THAT(requests[0].head, HasSubstr("GET /api/v2/status "));
  EXPECT_THAT(requests[0].head, HasSubstr("Bearer key"));
  for (std::size_t at = 1; at < requests.size(); ++at)
    EXPECT_THAT(requests[at].body, HasSubstr(R"("endsAt":"2023-11-14T22:34:20Z")"));
}

TEST_F(DispatcherTest, ALateAlertLastsAnHourIfAlertmanagerHidesItsConfiguration) {
  options_.clock = &clock_;
  server_.answer({"403 Forbidden", "200 OK"});
  start(ReceiverType::kAlertmanager);
  ASSERT_TRUE(send(message("a", Kind::kLate)).has_value());
  EXPECT_THAT(outcomes(1), ElementsAre("a: delivered"));
  EXPECT_THAT(server_.requests().at(1).body, HasSubstr(R"("endsAt":"2023-11-14T23:14:20Z")"));
}

TEST_F(DispatcherTest, TriesOnceWithoutSamplesWhenTheContentIsRefused) {
  server_.answer({"413 Large", "200 OK", "400 Bad"});
  start();
  queue({"a", "b"});
  EXPECT_THAT(outcomes(2), ElementsAre("a: delivered", "b: HTTP 400"));
  ASSERT_THAT(sent_ids(), ElementsAre("a", "a", "b", "b"));
  EXPECT_THAT(server_.requests()[0].body, HasSubstr("disk full"));
  EXPECT_THAT(server_.requests()[1].body, Not(HasSubstr("disk full")));
}

TEST_F(DispatcherTest, FollowsNoRedirectAndGivesUpOnOldMessages) {
  server_.answer({"307 Moved\r\nLocation: " + other_.url(), "500 Broken"});
  start();
  queue({"a"});
  Message old = message("b");
  old.created_ns = base::real_clock().wall_ns() - std::chrono::nanoseconds(25h).count();
  ASSERT_TRUE(send(old).has_value());
  EXPECT_THAT(outcomes(2), ElementsAre(HasSubstr("redirects are not followed"),
                                       "b: gave up retrying: HTTP 500"));
  EXPECT_TRUE(other_.requests().empty());
}

TEST_F(DispatcherTest, AJumpOfTheClockExpiresNoQueuedMessage) {
  options_.clock = &clock_;
  may_send_ = false;
  server_.answer({"500 Broken", "200 OK"});
  start();
  queue({"a"});
  clock_.set_wall_ns(clock_.wall_ns() + std::chrono::nanoseconds(48h).count());
  may_send_ = true;
  EXPECT_THAT(outcomes(1), ElementsAre("a: delivered"));
}

TEST_F(DispatcherTest, GivesUpAfterADayEvenIfTheClockWasSetBack) {
  options_.clock = &clock_;
  may_send_ = false;
  server_.answer({"500 Broken"});
  start();
  queue({"a"});
  clock_.advance(24h);
  clock_.set_wall_ns(clock_.wall_ns() - std::chrono::nanoseconds(48h).count());
  may_send_ = true;
  EXPECT_THAT(outcomes(1), ElementsAre("a: gave up retrying: HTTP 500"));
}

TEST_F(DispatcherTest, AHangingReceiverDelaysNoOtherAndDoesNotBlockStopping) {
  config_.receivers.push_back({.name = "hung", .urls = {other_.url()}});
  other_.answer({ScriptedServer::kHang});
  start();
  ASSERT_TRUE(send(message("a"), "hung").has_value());
  ASSERT_TRUE(other_.await_requests(1));
  queue({"b"});
  outcomes(1);
  dispatcher_->stop();
  EXPECT_THAT(outcomes(1), ElementsAre("b: delivered"));
  EXPECT_EQ(send(message("c")).error().code, ErrorCode::kCancelled);
}

TEST_F(DispatcherTest, BoundsTheQueueAndWaitsForPermission) {
  options_.queue_messages_max = 2;
  may_send_ = false;
  start();
  queue({"a", "a", "b"});
  EXPECT_EQ(send(message("c")).error().code, ErrorCode::kOverloaded);
  EXPECT_EQ(send(message("c"), "opps").error().code, ErrorCode::kNotFound);
  ASSERT_TRUE(eventually([&] { return asked_ >= 2; }));
  EXPECT_TRUE(server_.requests().empty());
  may_send_ = true;
  EXPECT_THAT(outcomes(2), ElementsAre("a: delivered", "b: delivered"));
}

TEST_F(DispatcherTest, AFullQueueGivesUpSamplesBeforeMessages) {
  options_.queue_bytes_max = 6000;
  may_send_ = false;
  start();
  for (const char* id : {"a", "b"}) {
    Message large = message(id);
    large.alerts[0].samples = {std::string(4000, 'x')};
    ASSERT_TRUE(send(large).has_value());
  }
  may_send_ = true;
  EXPECT_THAT(outcomes(2), ElementsAre("a: delivered", "b: delivered"));
  EXPECT_THAT(server_.requests().at(0).body, HasSubstr("xxxx"));
  EXPECT_THAT(server_.requests().at(1).body, Not(HasSubstr("xxxx")));
}

TEST_F(DispatcherTest, DroppingInterruptsTheRequestAndReportsNothing) {
  server_.answer({ScriptedServer::kHang, "200 OK"});
  start();
  queue({"a", "b"});
  ASSERT_TRUE(server_.await_requests(1));
  dispatcher_->drop_all();
  queue({"c", "a"});
  EXPECT_THAT(outcomes(2), ElementsAre("c: delivered", "a: delivered"));
  EXPECT_THAT(sent_ids(), ElementsAre("a", "c", "a"));
}

TEST_F(DispatcherTest, DroppingIsFinishedOnlyWhenTheCurrentWorkHasEnded) {
  std::atomic<bool> is_held{false};
  std::atomic<bool> is_released{false};
  options_.may_send = [&] {
    is_held = true;
    return eventually([&] { return is_released.load(); });
  };
  start();
  dispatcher_->drop_all();
  EXPECT_TRUE(eventually([&] { return !dispatcher_->is_dropping(); }));
  queue({"a"});
  ASSERT_TRUE(eventually([&] { return is_held.load(); }));
  dispatcher_->drop_all();
  EXPECT_TRUE(dispatcher_->is_dropping());
  is_released = true;
  EXPECT_TRUE(eventually([&] { return !dispatcher_->is_dropping(); }));
  dispatcher_->stop();
}

TEST_F(DispatcherTest, AReloadKeepsTheQueueOfARepairedReceiverAndFailsThatOfARemovedOne) {
  options_.backoff_min = options_.backoff_max = 10min;
  server_.answer({"500 Broken"});
  other_.answer({"200 OK", "500 Broken"});
  start();
  queue({"a", "b"});
  ASSERT_TRUE(eventually([&] { return status().error == "HTTP 500"; }));
  const std::string before = dispatcher_->fingerprint();
  config_.receivers[0].urls = {other_.url()};
  dispatcher_->configure(config_);
  EXPECT_NE(dispatcher_->fingerprint(), before);
  ASSERT_TRUE(other_.await_requests(2));
  dispatcher_->configure({});
  EXPECT_THAT(outcomes(2), ElementsAre("a: delivered", HasSubstr("b: receiver ops was removed")));
}

TEST_F(DispatcherTest, StopsUsingADeletedDiscordWebhookUntilATestSucceeds) {
  server_.answer({"404 Unknown", "200 OK"});
  start(ReceiverType::kDiscord);
  queue({"a", "b"});
  EXPECT_THAT(outcomes(2), ElementsAre("a: HTTP 404", "b: HTTP 404"));
  EXPECT_EQ(server_.requests().size(), 1U);
  EXPECT_TRUE(dispatcher_->test("ops")->is_delivered);
  queue({"c"});
  EXPECT_EQ(outcomes(3).back(), "c: delivered");
}

TEST_F(DispatcherTest, RepeatsOnlyThePagerDutyEventThatFailed) {
  server_.answer({"202 OK", "429 Slow", "202 OK"});
  start(ReceiverType::kPagerDuty);
  Message two = message("a");
  two.alerts.push_back({.labels = {{"host", "b"}}});
  ASSERT_TRUE(send(two).has_value());
  EXPECT_THAT(outcomes(1), ElementsAre("a: delivered"));
  const auto requests = server_.requests();
  ASSERT_EQ(requests.size(), 3U);
  EXPECT_NE(requests[0].body, requests[1].body);
  EXPECT_EQ(requests[1].body, requests[2].body);
}

TEST_F(DispatcherTest, ResendsEachTenantsAlertsInItsOwnRequest) {
  options_.resend_interval = 10ms;
  start(ReceiverType::kAlertmanager);
  for (const char* tenant : {"team-a", "team-b"})
    dispatcher_->set_firing({"ops"}, {.rule = tenant, .alerts = {{.tenant = tenant}}});
  ASSERT_TRUE(server_.await_requests(server_.requests().size() + 4));
  for (const auto& request : server_.requests())
    for (const std::string tenant : {"team-a", "team-b"})
      EXPECT_EQ(request.head.find("X-Scope-OrgID: " + tenant) == std::string::npos,
                request.body.find(tenant) == std::string::npos);
}

TEST_F(DispatcherTest, OneTenantsFailureIsReportedAndDoesNotDelayTheOthers) {
  options_.resend_interval = 10ms;
  server_.answer({"429 Slow\r\nRetry-After: 600", "200 OK", ScriptedServer::kHang});
  start(ReceiverType::kAlertmanager);
  dispatcher_->set_firing({"ops"}, {.rule = "r",
                                    .alerts = {{.labels = {{"n", "1"}}, .tenant = "a"},
                                               {.labels = {{"n", "2"}}, .tenant = "b"}}});
  ASSERT_TRUE(server_.await_requests(3));
  EXPECT_THAT(status().error, testing::HasSubstr("429"));
  EXPECT_GT(status().last_success_ns, 0);
}

TEST_F(DispatcherTest, ResendsFiringAlertsWithTheirSamplesUntilTheyResolve) {
  options_.resend_interval = 10ms;
  start(ReceiverType::kAlertmanager);
  queue({"a"});
  Message firing = message("");
  firing.alerts[0].samples.clear();
  dispatcher_->set_firing({"ops"}, firing);
  ASSERT_TRUE(server_.await_requests(4));
  EXPECT_THAT(server_.requests()[3].head, HasSubstr("POST /api/v2/alerts "));
  EXPECT_THAT(server_.requests()[3].body, HasSubstr("disk full"));

  ASSERT_TRUE(send(message("b", Kind::kResolved)).has_value());
  outcomes(2);
  const std::size_t before = server_.requests().size();
  firing.rule = "Other";
  dispatcher_->set_firing({"ops"}, firing);
  ASSERT_TRUE(server_.await_requests(before + 2));
  EXPECT_THAT(server_.requests()[before + 1].body, Not(HasSubstr("Errors")));
}

TEST_F(DispatcherTest, OneMemberOfAnAlertmanagerClusterIsEnough) {
  options_.resend_interval = 10min;
  other_.answer({"500 Broken"});
  start(ReceiverType::kAlertmanager);
  config_.receivers[0].urls.push_back(other_.url());
  dispatcher_->configure(config_);
  queue({"a", "b"});
  EXPECT_THAT(outcomes(2), ElementsAre("a: delivered", "b: delivered"));
  EXPECT_EQ(status().error, "URL 2: HTTP 500");
  EXPECT_EQ(other_.requests().size(), 1U);
  server_.answer({"500 Broken"});
  other_.answer({"200 OK"});
  queue({"c"});
  EXPECT_EQ(outcomes(3).back(), "c: delivered");
  EXPECT_EQ(status().error, "URL 1: HTTP 500");
}

TEST_F(DispatcherTest, ReportsAFailingHeartbeat) {
  config_.heartbeat_url = other_.url() + "/ping";
  other_.answer({"404 Unknown"});
  start();
  dispatcher_->heartbeat();
  ASSERT_TRUE(eventually([&] { return dispatcher_->heartbeat_error() == "HTTP 404"; }));
  EXPECT_THAT(other_.requests().at(0).head, HasSubstr("GET /ping "));
  dispatcher_->drop_all();
  EXPECT_EQ(dispatcher_->heartbeat_error(), "");
}

}  // namespace
}  // namespace lynxdb::notify
