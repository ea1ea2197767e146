// Every record is stored once or logged, and strangers cannot make the audit log grow at will.
#include "services/auth/audit_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "ingest/core/testing/memory_sink.h"

namespace lynxdb::auth {
namespace {

using ::testing::ElementsAre;

class AuditLogTest : public ::testing::Test {
 protected:
  void stop() { audit_.stop(std::chrono::minutes(1)); }

  base::ManualClock clock_{ingest::testing::kNow};
  ingest::testing::MemorySink sink_;
  std::atomic<std::size_t> logged_{0};
  AuditLog audit_{sink_, clock_, "node", [this](base::Severity, std::string_view) { ++logged_; }};
};

TEST_F(AuditLogTest, StoresLaterWhatTheStoreRefusedForNow) {
  sink_.fail_appends(Error{ErrorCode::kUnavailable, "no quorum"});
  audit_.add({.fields = {{"query", "one\n\"\xff"}}});
  audit_.flush();
  audit_.add({.fields = {{"query", "two"}}});
  sink_.fail_appends(std::nullopt);
  stop();
  EXPECT_THAT(sink_.values("query"), ElementsAre("one\n\"\xef\xbf\xbd", "two"));
  EXPECT_EQ(logged_, 0U);
}

TEST_F(AuditLogTest, LogsWhatIsTooMuchAndWhatIsLeftAtTheEnd) {
  sink_.fail_appends(Error{ErrorCode::kUnavailable, "no quorum"});
  for (int i = 0; i < 5; ++i)
    audit_.add({.fields = {{"query", std::string(AuditLog::kWaitingBytesMax / 4, 'x')}}});
  EXPECT_EQ(logged_, 2U);
  stop();
  EXPECT_EQ(logged_, 5U);
}

TEST_F(AuditLogTest, RedactsOnlyWhatWasErasedWhileARequestLasted) {
  const auto erase = [this](char letter) {
    audit_.note_erasure([letter](std::string_view text) {
      std::string rest(text);
      std::erase(rest, letter);
      return rest;
    });
  };
  const auto early = audit_.watch_erasures();
  erase('a');
  const auto middle = audit_.watch_erasures();
  erase('b');
  for (const auto& since : {early, middle, audit_.watch_erasures()})
    audit_.add({.fields = {{"query", "abc"}, {"key", "ab"}}}, since.get());
  stop();
  EXPECT_THAT(sink_.values("query"), ElementsAre("c", "ac", "abc"));
  EXPECT_THAT(sink_.values("key"), ElementsAre("ab", "ab", "ab"));
}

TEST_F(AuditLogTest, CountsEqualRefusals) {
  for (int i = 0; i < 100; ++i) {
    audit_.add_refusal({.fields = {{"client", "a"}}});
    audit_.flush();
  }
  EXPECT_THAT(sink_.values("count"), ElementsAre("1"));
  clock_.advance(AuditLog::kTallyTime);
  audit_.flush();
  EXPECT_THAT(sink_.values("count"), ElementsAre("1", "99"));
}

TEST_F(AuditLogTest, AnErasureEndsTheCountingOfRefusalsButAChangeDoesNot) {
  for (int i = 0; i < 5; ++i) {
    audit_.add_refusal({.fields = {{"client", "a"}}});
    audit_.add_change({.fields = {{"action", "keys"}}});
    ASSERT_TRUE(audit_.drain(std::chrono::minutes(1)));
  }
  EXPECT_EQ(sink_.events(), 6U);  // The changes and the first refusal.
  audit_.note_erasure([](std::string_view text) { return std::string(text); });
  ASSERT_TRUE(audit_.drain(std::chrono::minutes(1)));
  EXPECT_EQ(sink_.values("count").back(), "4");
}

TEST_F(AuditLogTest, CountsTooManyKindsOfRefusalsTogether) {
  for (std::size_t i = 0; i < AuditLog::kTalliesMax + 7; ++i)
    audit_.add_refusal({.fields = {{"client", std::to_string(i)}}});
  stop();
  EXPECT_EQ(sink_.events(), AuditLog::kTalliesMax + 1);
  EXPECT_THAT(sink_.values("count"), ::testing::Contains("7"));
}

}  // namespace
}  // namespace lynxdb::auth
