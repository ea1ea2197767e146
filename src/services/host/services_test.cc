// Nothing runs before start() or after stop(), and messages keep the bytes of release 0.9.0.
#include "services/host/services.h"

#include "services/metering/usage_messages.h"
#include "services/queries/testing/service_fixture.h"
#include "services/shippers/cluster_reports.h"

namespace lynxdb::services {
namespace {

class ServicesTest : public queries::testing::ServiceTest {
 protected:
  ServicesTest() { config_.data_dir.clear(); }

  ServiceParts parts() {
    return {.sink = events_,
            .reader = events_,
            .metadata = *metadata_,
            .clock = clock_,
            .node_name = "a",
            .log = log_};
  }
  bool is_evaluated_within(std::chrono::milliseconds time) const {
    const auto deadline = std::chrono::steady_clock::now() + time;
    metadata::StatePtr state = metadata_->state();
    while (state->records.list(alerts::kStateKind).empty()) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      state = metadata_->wait_beyond(state->version, std::chrono::milliseconds(50));
    }
    return true;
  }
};

TEST_F(ServicesTest, StoredRulesAreNotEvaluatedUntilTheNodeHasStarted) {
  define("alerts", "g", "alerts: g\nrules:\n- alert: A\n  expr: refused\n");
  Services services(config_, parts());
  services.start(config_);
  EXPECT_FALSE(is_evaluated_within(std::chrono::milliseconds(500)));
  services.start_duties();
  EXPECT_TRUE(is_evaluated_within(std::chrono::seconds(30)));
}

TEST_F(ServicesTest, PipelinesQuotasAndMacrosAreWiredIn) {
  define("pipeline", "p", "pipeline: p\nsteps:\n  - drop: n=2\n");
  define("macro", "kept", "macro: kept\ndefinition: n=1\n");
  Services services(config_, parts());
  services.start(config_);
  EXPECT_FALSE(store(services.ingester, "{\"n\":1}\n{\"n\":2}").refusal);
  for (const char* text : {"| stats count", "| search `kept` | stats count",
                           "FROM _usage | stats sum(events) AS count"})
    EXPECT_EQ(run(services.queries, services.activities, text), "{\"count\":1}\n") << text;
}

TEST_F(ServicesTest, StopRefusesQueriesAndStoresTheAuditLog) {
  config_.auth.enabled = true;
  Services services(config_, parts());
  services.start(config_);
  services.authority.audit()->add({.fields = {{"action", "last"}}});
  services.stop(std::chrono::minutes(1));
  EXPECT_THAT(events_.values("action"), ::testing::Contains("last"));
  EXPECT_EQ(run(services.queries, services.activities, "*"), "refused: SHUTTING_DOWN");
}

template <typename Message>
std::string bytes_of(const Message& message) {
  std::string sent;
  const messages::Messenger messenger([&](const std::string& bytes, const messages::IsOwner&) {
    sent = bytes;
    return std::vector<messages::NodeReply<std::string>>();
  });
  messenger.ask_others(message);
  return sent;
}

std::string bytes(std::initializer_list<char> values) { return values; }

// The expected bytes follow docs/formats/live.md: type, flag, two strings, two numbers.
TEST_F(ServicesTest, SendsAndUnderstandsTheMessagesOfTheLastRelease) {
  const auth::Viewer viewer{true, "k"};
  const std::string report = usage::QuotaReport{"b"}.encode();
  const std::vector<std::pair<std::string, std::string>> messages = {
      {bytes_of(queries::ListRunning{viewer}), bytes({1, 1, 1, 'k', 0, 0, 0})},
      {bytes_of(queries::ListJobs{viewer}), bytes({2, 1, 1, 'k', 0, 0, 0})},
      {bytes_of(queries::GetActivity{viewer, "q", 8, 9}), bytes({3, 1, 1, 'k', 1, 'q', 8, 9})},
      {bytes_of(queries::CancelActivity{viewer, "q"}), bytes({4, 1, 1, 'k', 1, 'q', 0, 0})},
      {bytes_of(queries::ListSlowQueries{}), bytes({5, 0, 0, 0, 0, 0})},
      {bytes_of(metering::GetRates()), bytes({6, 0, 0, 0, 0, 0})},
      {bytes_of(shippers::ListShippers{viewer}), bytes({7, 1, 1, 'k', 0, 0, 0})},
      {bytes_of(deletes::ApplyDeletes()), bytes({8, 0, 0, 0, 0, 0})},
      {bytes_of(alerting::ListRules{"a"}), bytes({12, 0, 1, 'a', 0, 0, 0})},
      {bytes_of(alerting::GetReceivers()), bytes({13, 0, 0, 0, 0, 0})},
      {bytes_of(rollout::LoadPipelines{1}), bytes({20, 0, 0, 0, 1, 0})},
      {bytes_of(metering::GetUsage{8, 9}), bytes({21, 0, 0, 0, 8, 9})},
      {bytes_of(metering::QuotaNews{{"b"}}),
       bytes({22, 0, static_cast<char>(report.size())}) + report + bytes({0, 0, 0})},
      {bytes_of(queries::CountKeyQueries{"k"}), bytes({23, 0, 1, 'k', 0, 0, 0})}};
  define("pipeline", "p", "pipeline: p\nsteps:\n  - drop: n=2\n");
  const Services services(config_, parts());
  for (const auto& [sent, expected] : messages) {
    EXPECT_EQ(sent, expected);
    EXPECT_TRUE(services.messenger.receive(expected)) << int{expected.front()};
    EXPECT_FALSE(services.messenger.receive(expected + "x")) << int{expected.front()};
  }
}

}  // namespace
}  // namespace lynxdb::services
