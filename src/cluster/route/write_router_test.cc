// Events whose partition nobody can write to wait, or are refused, without being in the way of
// others.
#include "cluster/route/write_router.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <optional>

#include "cluster/route/testing.h"
#include "cluster/scripted_metadata.h"
#include "storage/store/testing.h"

namespace lynxdb::cluster {
namespace {

using metadata::PartitionId;
using std::chrono::milliseconds;
using std::chrono::seconds;

// The store of this node, which leads all that is led: does what the test says.
class LocalStore {
 public:
  std::function<Result<storage::Appended>(const storage::AppendRequest&)> answer =
      [](const storage::AppendRequest&) { return storage::Appended{}; };

  AppendHere append() {
    return [this](std::vector<storage::AppendRequest> requests, const auto& decided) {
      for (std::size_t i = 0; i < requests.size(); ++i) {
        if (requests[i].partition == lacks_copies_) {
          const base::MutexLock lock(mutex_);
          waiting_.push_back([decided, i] { decided(i, storage::Appended{}); });
        } else {
          decided(i, answer(requests[i]));
        }
      }
    };
  }

  // To be called before the first append.
  void lack_copies(PartitionId partition) { lacks_copies_ = partition; }
  void get_copies() EXCLUDES(mutex_) {
    std::vector<std::function<void()>> waiting;
    {
      const base::MutexLock lock(mutex_);
      waiting.swap(waiting_);
    }
    for (const auto& committed : waiting) committed();
  }

 private:
  std::optional<PartitionId> lacks_copies_;
  base::Mutex mutex_;
  std::vector<std::function<void()>> waiting_ GUARDED_BY(mutex_);
};

// Takes its time, whatever it was given.
class SilentNode final : public testing::QuietNode {
 public:
  AppendOutcomes append(std::vector<storage::AppendRequest> requests, Deadline) override {
    woken_.wait();
    return AppendOutcomes(requests.size(), storage::Appended{});
  }
  void wake() { wakes_.set_value(); }

 private:
  std::promise<void> wakes_;
  const std::shared_future<void> woken_ = wakes_.get_future().share();
};

class TakingNode final : public testing::QuietNode {
 public:
  AppendOutcomes append(std::vector<storage::AppendRequest> requests, Deadline) override {
    return AppendOutcomes(requests.size(), storage::Appended{});
  }
};

class WriteRouterTest : public ::testing::Test {
 protected:
  using Answer = std::future<Result<storage::Appended>>;
  static constexpr std::uint32_t kHealthy = 0;
  static constexpr std::uint32_t kLeaderless = 1;

  WriteRouterTest() {
    metadata_.assign(kHealthy);
    options_.own_name = "n1";
    options_.calls_max = 2;
  }

  void start() { router_.emplace(metadata_, calls_, store_.append(), options_); }

  // One event.
  Answer send(std::uint32_t partition) {
    storage::AppendRequest request = storage::testing::request(
        storage::testing::events({"a"}), "batch " + std::to_string(++batches_));
    request.partition = PartitionId(partition);
    const auto answer = std::make_shared<std::promise<Result<storage::Appended>>>();
    router_->append({std::move(request)}, [answer](AppendOutcomes outcomes) {
      answer->set_value(std::move(outcomes.at(0)));
    });
    return answer->get_future();
  }
  // One request with a part for each partition.
  AppendOutcomes send_both() {
    std::vector<storage::AppendRequest> parts;
    for (const std::uint32_t partition : {kHealthy, kLeaderless}) {
      parts.push_back(storage::testing::request(storage::testing::events({"a"}), "both"));
      parts.back().partition = PartitionId(partition);
    }
    std::promise<AppendOutcomes> answer;
    router_->append(std::move(parts),
                    [&](AppendOutcomes outcomes) { answer.set_value(std::move(outcomes)); });
    return answer.get_future().get();
  }
  static bool is_answered(const Answer& answer, milliseconds within = milliseconds(0)) {
    return answer.wait_for(within) == std::future_status::ready;
  }
  // Another node leads, and does what `handlers` say, as long as the server lives.
  std::unique_ptr<ClusterServer> lead_elsewhere(DataHandlers& handlers) {
    std::unique_ptr<ClusterServer> server =
        ClusterServer::start("127.0.0.1:0", door_, nullptr).value();
    server->set_data_handlers(&handlers);
    metadata::State places = *metadata_.state();
    places.nodes.at(metadata::NodeId(1)).cluster_address =
        "127.0.0.1:" + std::to_string(server->port());
    calls_.update(places);
    options_.own_name = "n2";
    return server;
  }
  static void expect_unavailable(Answer& answer) {
    ASSERT_TRUE(is_answered(answer, seconds(20)));
    const auto outcome = answer.get();
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().code, ErrorCode::kUnavailable);
  }

  testing::OpenDoor door_;
  testing::ScriptedMetadata metadata_{2};
  DataCalls calls_{DataCallsOptions{}};
  LocalStore store_;
  WriteRouterOptions options_;
  std::optional<WriteRouter> router_;
  int batches_ = 0;
};

TEST_F(WriteRouterTest, WhatWaitsForALeaderKeepsNothingElseFromItsOwn) {
  start();
  std::vector<Answer> waiting;
  for (int i = 0; i < 50; ++i) waiting.push_back(send(kLeaderless));
  for (int i = 0; i < 50; ++i) {
    Answer healthy = send(kHealthy);
    ASSERT_TRUE(is_answered(healthy, seconds(5)));
    EXPECT_TRUE(healthy.get());
  }
  for (const Answer& one : waiting) EXPECT_FALSE(is_answered(one));
  metadata_.assign(kLeaderless);
  for (Answer& one : waiting) {
    ASSERT_TRUE(is_answered(one, seconds(5)));
    EXPECT_TRUE(one.get());
  }
}

TEST_F(WriteRouterTest, MoreThanMayWaitIsRefusedAtOnce) {
  options_.waiting_max = 3;
  start();
  std::vector<Answer> waiting;
  for (int i = 0; i < 3; ++i) waiting.push_back(send(kLeaderless));
  Answer refused = send(kLeaderless);
  ASSERT_TRUE(is_answered(refused));
  expect_unavailable(refused);
  for (const Answer& one : waiting) EXPECT_FALSE(is_answered(one));
  EXPECT_TRUE(send(kHealthy).get());
}

TEST_F(WriteRouterTest, WhatWaitsTakesABoundedAmountOfMemory) {
  options_.waiting_bytes_max = 1;
  start();
  const Answer first = send(kLeaderless);
  Answer refused = send(kLeaderless);
  ASSERT_TRUE(is_answered(refused));
  expect_unavailable(refused);
  EXPECT_FALSE(is_answered(first));
}

TEST_F(WriteRouterTest, TriesAgainWithTheSameBatchId) {
  std::vector<std::string> ids;
  store_.answer = [&](const storage::AppendRequest& request) -> Result<storage::Appended> {
    ids.push_back(request.batch_id);
    if (ids.size() < 3) return Error{ErrorCode::kUnavailable, "leads not yet"};
    return storage::Appended{};
  };
  start();
  EXPECT_TRUE(send(kHealthy).get());
  EXPECT_THAT(ids, ::testing::ElementsAre("batch 1", "batch 1", "batch 1"));
}

// Whoever is told that there is no room may send all of it again without a batch id: then nothing
// may be stored.
TEST_F(WriteRouterTest, WhatIsPartlyStoredOrMayBeWaitsForRoomInsteadOfBeingRefused) {
  const Error no_room{ErrorCode::kOverloaded, "no room"};
  const Error not_yet{ErrorCode::kUnavailable, "leads not yet"};
  int full = 0;        // So often there is no room for the second part...
  int leaderless = 0;  // ...and so often nobody leads the first.
  store_.answer = [&](const storage::AppendRequest& request) -> Result<storage::Appended> {
    if (request.partition == PartitionId(kHealthy)) {
      if (leaderless-- > 0) return not_yet;
    } else if (full-- > 0) {
      return no_room;
    }
    return storage::Appended{};
  };
  metadata_.assign(kLeaderless);
  options_.timeout = seconds(30);
  start();
  for (const int rounds_without_leader : {0, 1, 3}) {
    leaderless = rounds_without_leader;
    full = 2;
    for (const auto& outcome : send_both()) EXPECT_TRUE(outcome) << rounds_without_leader;
  }
  options_.timeout = seconds(3);
  start();
  full = 1 << 20;
  const AppendOutcomes partly = send_both();
  EXPECT_TRUE(partly[0]);
  ASSERT_FALSE(partly[1]);
  EXPECT_EQ(partly[1].error().code, ErrorCode::kUnavailable);
  EXPECT_THAT(partly[1].error().message, ::testing::HasSubstr("a part of the request is stored"));
}

TEST_F(WriteRouterTest, TellsOfTheStoredPartWhenTheDeadlineFallsIntoAnAttempt) {
  std::promise<void> answered;
  const std::shared_future<void> answer = answered.get_future().share();
  store_.answer = [answer, attempts = 0](
                      const storage::AppendRequest& request) mutable -> Result<storage::Appended> {
    if (request.partition == PartitionId(kHealthy)) return storage::Appended{};
    if (++attempts > 1) answer.wait();
    return Error{ErrorCode::kOverloaded, "no room"};
  };
  metadata_.assign(kLeaderless);
  options_.timeout = seconds(2);
  start();
  const AppendOutcomes partly = send_both();
  answered.set_value();
  EXPECT_TRUE(partly[0]);
  ASSERT_FALSE(partly[1]);
  EXPECT_EQ(partly[1].error().code, ErrorCode::kUnavailable);
  EXPECT_THAT(partly[1].error().message, ::testing::HasSubstr("a part of the request is stored"));
}

TEST_F(WriteRouterTest, WhatWaitsForCopiesHereHoldsNothingElseUp) {
  metadata_.assign(kLeaderless);
  store_.lack_copies(PartitionId(kLeaderless));
  start();
  std::vector<Answer> waiting;
  for (int i = 0; i < 50; ++i) waiting.push_back(send(kLeaderless));
  for (int i = 0; i < 50; ++i) {
    Answer healthy = send(kHealthy);
    ASSERT_TRUE(is_answered(healthy, seconds(5)));
    EXPECT_TRUE(healthy.get());
  }
  for (const Answer& one : waiting) EXPECT_FALSE(is_answered(one));
  store_.get_copies();
  for (Answer& one : waiting) {
    ASSERT_TRUE(is_answered(one, seconds(5)));
    EXPECT_TRUE(one.get());
  }
}

TEST_F(WriteRouterTest, EveryRequestEndsWithItsTimeEvenBehindANodeThatIsSilent) {
  SilentNode silent;
  const auto server = lead_elsewhere(silent);
  options_.timeout = milliseconds(300);
  start();
  std::vector<Answer> held;
  for (std::size_t i = 0; i < options_.calls_max; ++i) held.push_back(send(kHealthy));
  Answer behind = send(kHealthy);
  Answer leaderless = send(kLeaderless);
  for (Answer& one : held) expect_unavailable(one);
  expect_unavailable(behind);
  expect_unavailable(leaderless);
  silent.wake();
}

TEST_F(WriteRouterTest, ARequestMayBeLargerThanAMessage) {
  TakingNode taking;
  const auto server = lead_elsewhere(taking);
  start();
  constexpr std::size_t kTextBytes = std::size_t{13} << 20U;  // Each part has it twice.
  std::vector<storage::AppendRequest> parts;
  for (int i = 0; i < 4; ++i) {
    parts.push_back(storage::testing::request(
        storage::testing::events({std::string(kTextBytes, 'x')}), "large"));
    parts.back().partition = PartitionId(kHealthy);
  }
  std::promise<AppendOutcomes> answer;
  router_->append(std::move(parts),
                  [&](AppendOutcomes outcomes) { answer.set_value(std::move(outcomes)); });
  for (const auto& outcome : answer.get_future().get()) EXPECT_TRUE(outcome);
}

TEST_F(WriteRouterTest, StoppingAnswersWhatWaits) {
  start();
  Answer waiting = send(kLeaderless);
  router_->stop();
  ASSERT_TRUE(is_answered(waiting));
  expect_unavailable(waiting);
  Answer late = send(kHealthy);
  expect_unavailable(late);
}

}  // namespace
}  // namespace lynxdb::cluster
