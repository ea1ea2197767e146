// A server that has nothing behind its port yet says what it waits for; then it serves at the same
// port, also those who are connected.
#include "server/starting.h"

#include "server/testing/api_fixture.h"

namespace lynxdb::server {
namespace {

using ::testing::HasSubstr;

class Starting : public testing::ApiTest {
 protected:
  Starting() {
    auto listener = Listener::start(config_, progress_);
    LYNXDB_CHECK(listener.has_value());
    listener_ = *std::move(listener);
    port_ = listener_->port();
    progress_->set({.waits_for = "log", .reason = "reading its log, 1 of 4 MB", .done = 0.25});
  }

  testing::RawResponse ask_early(const std::string& request) const {
    testing::RawClient client(port_);
    return client.ask(request);
  }

  std::shared_ptr<StartProgress> progress_ = std::make_shared<StartProgress>();
  std::unique_ptr<Listener> listener_;
  std::uint16_t port_ = 0;
};

TEST_F(Starting, IsAliveButNotReady) {
  EXPECT_EQ(ask_early(testing::get("/health/live")).status, 200);
  EXPECT_EQ(ask_early(testing::get("/health/ready")).status, 503);
}

TEST_F(Starting, EverybodyIsToldWhatItWaitsFor) {
  const auto health = ask_early(testing::get("/health"));
  EXPECT_EQ(health.status, 503);
  EXPECT_EQ(health.body,
            "{\"status\":\"starting\",\"reason\":\"reading its log, 1 of 4 MB\","
            "\"waits_for\":\"log\",\"progress\":0.25}\n");
  for (const std::string& request : {testing::get("/api/v1/status"), testing::get("/no/such/route"),
                                     testing::post("/api/v1/ingest", R"({"a":1})")}) {
    const auto refused = ask_early(request);
    EXPECT_EQ(refused.status, 503);
    EXPECT_EQ(refused.header("Retry-After"), "1");
    EXPECT_THAT(refused.body, HasSubstr("the server is starting: reading its log, 1 of 4 MB"));
  }
}

TEST_F(Starting, WhoeverReadsItsMetricsDoesNotTakeItForDead) {
  const auto metrics = ask_early(testing::get("/metrics"));
  EXPECT_EQ(metrics.status, 200);
  EXPECT_THAT(metrics.body, HasSubstr("lynxdb_health{state=\"starting\"} 1\n"));
  EXPECT_THAT(metrics.body, HasSubstr("lynxdb_health{state=\"unhealthy\"} 0\n"));
  EXPECT_THAT(metrics.body, HasSubstr("\nlynxdb_start_progress{waits_for=\"log\"} 0.25\n"));
}

TEST_F(Starting, ClientsThatTakeAnyAnswerForASuccessGetNone) {
  EXPECT_EQ(ask_early(testing::post("/_bulk", "{}\n{}\n")).status, 0);
  EXPECT_EQ(ask_early(testing::post("/api/v1/es/web/_doc", "{}")).status, 0);
}

TEST_F(Starting, FirehoseIsToldInItsOwnFormat) {
  const auto refused = ask_early(
      testing::post("/api/v1/ingest/firehose", "{}", "X-Amz-Firehose-Request-Id: r-1\r\n"));
  EXPECT_EQ(refused.status, 503);
  EXPECT_THAT(refused.body, HasSubstr(R"({"requestId":"r-1","timestamp":)"));
  EXPECT_THAT(refused.body, HasSubstr(R"("errorMessage":"the server is starting)"));
}

TEST_F(Starting, ThenItServesAtTheSamePort) {
  testing::RawClient early(port_);
  EXPECT_EQ(early.ask(testing::get("/health")).status, 503);
  start(std::move(listener_));
  EXPECT_EQ(server().port(), port_);
  EXPECT_EQ(early.ask(testing::get("/health")).status, 200);
  EXPECT_EQ(ask_early(testing::get("/health")).status, 200);
}

}  // namespace
}  // namespace lynxdb::server
