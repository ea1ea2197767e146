// Each recipient gets each mail once and in order, however slow or picky the mail server is.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <optional>
#include <string_view>

#include "services/notify/dispatcher.h"
#include "services/notify/mail_testing.h"

namespace lynxdb::notify {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

// Counts its readings, so that a test can tell when a transfer has seen the new time.
class WatchedClock final : public base::Clock {
 public:
  std::int64_t wall_ns() const override { return time_.wall_ns(); }
  Monotonic monotonic() const override {
    ++readings_;
    return time_.monotonic();
  }
  void advance(std::chrono::nanoseconds by) { time_.advance(by); }
  bool await_reading() const {
    const int before = readings_;
    return eventually([&] { return readings_ > before; });
  }

 private:
  base::ManualClock time_{1'700'000'000'000'000'000};
  mutable std::atomic<int> readings_{0};
};

class MailTest : public testing::Test {
 protected:
  void start() {
    dispatcher_.emplace(options_);
    dispatcher_->configure({.receivers = {receiver_}});
  }

  void send(const std::string& id, Message message = {}) {
    message.id = message.rule = id;
    message.alerts = {{.annotations = {{"summary", "down"}}}};
    const auto done = [this, id](const Outcome& outcome) {
      const base::MutexLock lock(mutex_);
      outcomes_.push_back(id + (outcome.is_delivered ? " delivered" : " failed") +
                          (outcome.error.empty() ? "" : ": " + outcome.error));
      for (const std::string& address : outcome.deferred) outcomes_.back() += " for " + address;
    };
    ASSERT_TRUE(dispatcher_->send("mail", message, done).has_value());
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
  bool await_command(const std::string& start, std::size_t count = 1) const {
    return eventually([&] { return server_.commands(start).size() >= count; });
  }
  ReceiverStatus status() const { return dispatcher_->status().front(); }

  ScriptedMailServer server_;
  WatchedClock clock_;
  DispatcherOptions options_{.clock = &clock_, .backoff_min = 2ms, .backoff_max = 20ms};
  config::ReceiverConfig receiver_{.name = "mail",
                                   .type = config::ReceiverType::kEmail,
                                   .urls = {server_.url()},
                                   .from = "lynxdb@example.com",
                                   .to = {"ann@example.com", "Bo <bo@example.com>"},
                                   .requires_tls = false};
  base::Mutex mutex_;
  std::vector<std::string> outcomes_ GUARDED_BY(mutex_);
  std::optional<Dispatcher> dispatcher_;
};

TEST_F(MailTest, ASlowServerGetsOneCopy) {
  for (const char* step : {"CONNECT", ".", "QUIT"}) server_.answer(step, ScriptedMailServer::kHold);
  start();
  send("A");
  for (const auto& [step, delay] : {std::pair("CONNECT", 4min), std::pair(".", 9min)}) {
    ASSERT_TRUE(await_command(step));
    clock_.advance(delay);
    ASSERT_TRUE(clock_.await_reading());
    server_.answer(step, "");
  }
  ASSERT_TRUE(await_command("QUIT"));
  EXPECT_TRUE(eventually([&] {
    clock_.advance(1s);
    return status().queued == 0;
  }));
  EXPECT_THAT(outcomes(1), ElementsAre("A delivered"));
  EXPECT_THAT(server_.commands("CONNECT"), SizeIs(1));
  EXPECT_THAT(server_.inbox("ann@example.com"), ElementsAre("[FIRING] A: down"));
}

TEST_F(MailTest, AMailWithoutConfirmationIsSentAgainAfterTenMinutes) {
  server_.answer(".", ScriptedMailServer::kHold);
  start();
  send("A");
  ASSERT_TRUE(await_command("."));
  clock_.advance(10min);
  ASSERT_TRUE(eventually([&] { return !status().error.empty(); }));
  EXPECT_THAT(status().error, HasSubstr("timed out; the mail server has not confirmed"));
  server_.answer(".", "");
  EXPECT_THAT(outcomes(1), ElementsAre("A delivered"));
}

TEST_F(MailTest, WaitingForTheServerDoesNotBlockDropping) {
  for (const char* step : {"RCPT", "."}) {
    server_.answer(step, ScriptedMailServer::kHold);
    start();
    send("A");
    ASSERT_TRUE(await_command(step));
    dispatcher_->drop_all();
    EXPECT_TRUE(eventually([&] { return !dispatcher_->is_dropping(); })) << step;
    server_.answer(step, "");
  }
  EXPECT_THAT(server_.commands("."), SizeIs(1));
  EXPECT_THAT(outcomes(0), IsEmpty());
}

TEST_F(MailTest, ADeferredRecipientCatchesUpWithoutDelayingOrRepeatingForTheOthers) {
  server_.answer("RCPT TO:<bo@", "450-4.2.0 greylisted\r\n450 4.2.0 come back later");
  start();
  send("A");
  send("B");
  ASSERT_TRUE(eventually([&] { return server_.inbox("ann@example.com").size() == 2; }));
  ASSERT_TRUE(await_command("RCPT TO:<bo@", 3));
  EXPECT_THAT(outcomes(0), IsEmpty());
  EXPECT_THAT(status().error, HasSubstr("SMTP 450 4.2.0"));
  server_.answer("RCPT TO:<bo@", "");
  EXPECT_THAT(outcomes(2), ElementsAre("A delivered", "B delivered"));
  for (const char* address : {"ann@example.com", "bo@example.com"})
    EXPECT_THAT(server_.inbox(address), ElementsAre("[FIRING] A: down", "[FIRING] B: down"));
  EXPECT_EQ(status().error, "");
}

TEST_F(MailTest, ARefusedRecipientIsReportedAndOneDeferredForADayFailsTheMail) {
  receiver_.to.emplace_back("gone@example.com");
  server_.answer("RCPT TO:<gone@", "550 no such user");
  start();
  send("A");
  outcomes(1);
  server_.answer("RCPT TO:<bo@", "452 mailbox full");
  send("B");
  ASSERT_TRUE(await_command("RCPT TO:<bo@", 3));
  clock_.advance(25h);
  EXPECT_THAT(outcomes(2),
              ElementsAre("A delivered: a recipient was refused: SMTP 550 no such user",
                          HasSubstr("B failed: gave up retrying for some recipients")));
  EXPECT_THAT(server_.commands("RCPT TO:<gone@"), SizeIs(2));
}

TEST_F(MailTest, MailForADeferredRecipientGivesWayBeforeTheQueueIsFull) {
  options_.queue_messages_max = 4;
  server_.answer("RCPT TO:<bo@", "452 mailbox full");
  start();
  for (const char* id : {"A", "B", "C"}) send(id);
  EXPECT_THAT(outcomes(1), ElementsAre(HasSubstr("A failed: gave up retrying for some")));
  EXPECT_TRUE(eventually([&] { return server_.inbox("ann@example.com").size() == 3; }));
}

TEST_F(MailTest, DroppingAReportThatWasReportedEarlyIsLogged) {
  std::atomic<bool> is_logged{false};
  options_.log = [&](base::Severity, const auto& text) {
    if (std::string_view(text).find("A: stopped retrying") != std::string_view::npos)
      is_logged = true;
  };
  server_.answer("RCPT TO:<bo@", "450 greylisted");
  start();
  send("A", {.kind = Kind::kReport, .report = std::make_shared<const Report>()});
  EXPECT_TRUE(await_command("RCPT TO:<bo@", 2));
  dispatcher_->hurry("mail", "A");
  EXPECT_THAT(outcomes(1), ElementsAre(HasSubstr("A delivered: still retrying")));
  dispatcher_->drop_all();
  EXPECT_TRUE(is_logged.load());
  dispatcher_->stop();
}

TEST_F(MailTest, AMailThatWasReportedEarlyDoesNotFollowARedirect) {
  receiver_.audience = "ops";
  server_.answer("RCPT TO:<bo@", "450 greylisted");
  start();
  send("A");
  EXPECT_TRUE(await_command("RCPT TO:<bo@", 2));
  dispatcher_->hurry("mail", "A");
  EXPECT_THAT(outcomes(1), ElementsAre(HasSubstr("A delivered: still retrying")));
  receiver_.to = {"new@example.com"};
  dispatcher_->configure({.receivers = {receiver_}});
  send("B");  // Would arrive after A.
  EXPECT_EQ(outcomes(3).size(), 3U);
  EXPECT_EQ(server_.inbox("new@example.com").size(), 1U);
}

TEST_F(MailTest, AMailThatWasReportedEarlyCanBeOfferedAgainForItsDeferredRecipients) {
  server_.answer("RCPT TO:<bo@", "450 greylisted");
  start();
  send("A");
  EXPECT_TRUE(await_command("RCPT TO:<bo@", 2));
  dispatcher_->hurry("mail", "A");
  EXPECT_THAT(outcomes(1), ElementsAre(testing::EndsWith(" for bo@example.com")));
  start();
  server_.answer("RCPT TO:<bo@", "");
  send("A", {.deferred = {"bo@example.com", "removed@example.com"}});
  EXPECT_EQ(outcomes(2).back(), "A delivered");
  for (const char* address : {"ann@example.com", "bo@example.com"})
    EXPECT_THAT(server_.inbox(address), ElementsAre("[FIRING] A: down"));
  EXPECT_THAT(server_.commands("RCPT TO:<removed@"), IsEmpty());
}

TEST_F(MailTest, AMailThatWasReportedEarlyIsReportedAgainWhenFewerRecipientsWait) {
  receiver_.to.emplace_back("cy@example.com");
  for (const char* step : {"RCPT TO:<bo@", "RCPT TO:<cy@"}) server_.answer(step, "450 greylisted");
  start();
  send("A");
  EXPECT_TRUE(await_command("RCPT TO:<bo@", 2));
  dispatcher_->hurry("mail", "A");
  EXPECT_THAT(outcomes(1), ElementsAre(HasSubstr(" for bo@example.com for cy@example.com")));
  server_.answer("RCPT TO:<bo@", "");
  EXPECT_THAT(outcomes(2).back(), testing::AllOf(testing::EndsWith(" for cy@example.com"),
                                                 testing::Not(HasSubstr(" for bo@"))));
  server_.answer("RCPT TO:<cy@", "");
  EXPECT_EQ(outcomes(3).back(), "A delivered");
  dispatcher_->stop();
}

TEST_F(MailTest, TriesOtherLoginMechanismsAndRemembersTheOneThatWorks) {
  receiver_.username = "lynxdb@example.com";
  receiver_.password = "password";
  server_.answer("EHLO", "250-hello\r\n250 AUTH GSSAPI NTLM LOGIN");
  server_.answer("AUTH NTLM", "504 not for you");
  server_.answer("AUTH LOGIN", "334 VXNlcm5hbWU6");
  server_.answer("bHlueGRiQGV4YW1wbGUuY29t", "334 UGFzc3dvcmQ6");
  server_.answer("cGFzc3dvcmQ=", "235 welcome");
  start();
  send("A");
  send("B");
  EXPECT_THAT(outcomes(2), ElementsAre("A delivered", "B delivered"));
  EXPECT_THAT(server_.commands("AUTH"), ElementsAre("AUTH NTLM", "AUTH LOGIN", "AUTH LOGIN"));
  EXPECT_THAT(server_.commands("EHLO"), testing::Each(HasSubstr(".")));
}

TEST_F(MailTest, NamesTheOfferedLoginMechanismsIfNoneFits) {
  receiver_.username = "lynxdb";
  receiver_.password = "password";
  server_.answer("EHLO", "250-hello\r\n250 AUTH XOAUTH2");
  start();
  EXPECT_THAT(dispatcher_->test("mail")->error, testing::EndsWith("offers: XOAUTH2"));
}

}  // namespace
}  // namespace lynxdb::notify
