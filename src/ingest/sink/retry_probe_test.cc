// A request whose first attempt was cut short, or is still under way, when the feature level rises
// to 8 is stored once.
#include "ingest/sink/retry_probe.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <future>

#include "ingest/core/lines.h"
#include "ingest/core/store_once.h"
#include "storage/store/testing.h"

namespace lynxdb::ingest {
namespace {

class RetryProbeTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kEvents = 12;

  RetryProbeTest() {
    node_.options.partition_count = 16;
    EXPECT_TRUE(node_.open());
    // All parts but the first `delivered_` are held up on their way to the leaders.
    const auto append = [this](std::vector<storage::AppendRequest> parts, const auto& done) {
      for (; parts.size() > delivered_; parts.pop_back()) {
        delayed_.push_back(parts.back());
        done(parts.size() - 1, Error{ErrorCode::kUnavailable, "timeout"});
      }
      append_to (*node_.store)(std::move(parts), done);
    };
    sink_ = std::make_unique<StoreSink>(*node_.store, append, true);
    ingester_ = std::make_unique<Ingester>(*sink_, clock_, IngestLimits{}, 1);
  }

  void raise_level() {
    EXPECT_TRUE(node_.metadata->propose(
        metadata::RaiseFeatureLevel{base::FeatureLevel::kShipperEvents, clock_.wall_ns()}));
  }

  LinesOutcome send(std::size_t delivered = kEvents) {
    delivered_ = delivered;
    std::string body;
    for (std::size_t i = 0; i < kEvents; ++i)
      body += fmt::format(R"({{"host":"app-{0}","kubernetes":{{"host":"node-{0}"}}}})", i) + '\n';
    const auto told = std::make_shared<std::promise<LinesOutcome>>();
    auto outcome = told->get_future();
    store_once<LinesOutcome>(
        *ingester_, {.batch_id = "b"}, false,
        [this, body](Origin origin, LinesDone done) {
          store_lines(*ingester_, {.body = make_body(body), .origin = std::move(origin)},
                      std::move(done));
        },
        [told](const LinesOutcome& result) { told->set_value(result); });
    return outcome.get();
  }

  std::size_t stored() const {
    std::size_t events = 0;
    for (const auto& partition : node_.store->partitions()) events += partition.log_end;
    return events;
  }

  storage::testing::TestNode node_;
  base::ManualClock clock_{1'768'472'000'000'000'000};
  std::size_t delivered_ = 0;
  std::vector<storage::AppendRequest> delayed_;
  std::unique_ptr<StoreSink> sink_;
  std::unique_ptr<Ingester> ingester_;
};

TEST_F(RetryProbeTest, APartlyStoredRequestIsCompletedUnderTheLegacyRules) {
  EXPECT_TRUE(send(3).refusal);
  raise_level();
  EXPECT_EQ(send().stored, kEvents);
  EXPECT_TRUE(send().is_retry);
  EXPECT_EQ(stored(), kEvents);
}

TEST_F(RetryProbeTest, AFirstAttemptThatArrivesAfterItsRetryIsRefused) {
  EXPECT_TRUE(send(0).refusal);
  raise_level();
  EXPECT_EQ(send().stored, kEvents);
  std::size_t refused = 0;
  for (const storage::AppendRequest& part : delayed_)
    node_.store->append(part, [&](const Result<storage::Appended>& answer) {
      refused += !answer && answer.error().code == ErrorCode::kCancelled ? 1 : 0;
    });
  EXPECT_EQ(refused, delayed_.size());
  EXPECT_EQ(stored(), kEvents);
}

TEST_F(RetryProbeTest, NothingIsStoredUntilEveryProbeIsAnswered) {
  raise_level();
  EXPECT_TRUE(send(3).refusal);
  EXPECT_EQ(stored(), 0U);
}

TEST_F(RetryProbeTest, ProbesEndWithTheWindowAndRetriesAreStillRecognised) {
  raise_level();
  EXPECT_FALSE(send().is_retry);
  EXPECT_TRUE(send().is_retry);
  clock_.advance(std::chrono::hours(26));
  EXPECT_FALSE(ingester_->rules().needs_probe);
  EXPECT_TRUE(send().is_retry);
  EXPECT_EQ(stored(), kEvents);
  EXPECT_EQ(ingester_->counters().events, kEvents);
}

}  // namespace
}  // namespace lynxdb::ingest
