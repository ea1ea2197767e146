// What this node writes for itself waits in bounded memory, without a thread, and not for ever.
#include "cluster/route/local_appends.h"

#include <gtest/gtest.h>

#include <deque>
#include <future>
#include <optional>

#include "storage/store/testing.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class LocalAppendsTest : public ::testing::Test {
 protected:
  using Answer = std::future<AppendOutcomes>;

  ~LocalAppendsTest() override {
    {
      const base::MutexLock lock(mutex_);
      is_over_ = true;
    }
    decide_all();
  }

  void start() {
    appends_.emplace(
        [this](const std::vector<storage::AppendRequest>& requests, const auto& decided) {
          {
            const base::MutexLock lock(mutex_);
            for (std::size_t i = 0; i < requests.size(); ++i)
              begun_.push_back([decided, i] { decided(i, storage::Appended{}); });
            changed_.notify_all();
            if (!is_over_) return;
          }
          decide_all();
        },
        options_);
  }

  Answer append(std::size_t requests = 1, milliseconds timeout = seconds(20)) {
    const auto answer = std::make_shared<std::promise<AppendOutcomes>>();
    appends_->append(std::vector<storage::AppendRequest>(requests), kBytes,
                     std::chrono::steady_clock::now() + timeout,
                     [answer](AppendOutcomes outcomes) { answer->set_value(std::move(outcomes)); });
    return answer->get_future();
  }

  // Of the requests that the store has: the oldest, once there are so many.
  void decide_one_of(std::size_t count) EXCLUDES(mutex_) {
    std::function<void()> decided;
    {
      const base::MutexLock lock(mutex_);
      while (begun_.size() < count) changed_.wait(mutex_);
      EXPECT_EQ(begun_.size(), count);
      decided = std::move(begun_.front());
      begun_.pop_front();
    }
    decided();
  }
  void decide_all() EXCLUDES(mutex_) {
    std::deque<std::function<void()>> begun;
    {
      const base::MutexLock lock(mutex_);
      begun.swap(begun_);
    }
    for (const auto& decided : begun) decided();
  }

  static bool is_answered(const Answer& answer) {
    return answer.wait_for(milliseconds(0)) == std::future_status::ready;
  }
  static bool is_unavailable(const Result<storage::Appended>& outcome) {
    return !outcome && outcome.error().code == ErrorCode::kUnavailable;
  }

  static constexpr std::size_t kBytes = 100;

  LocalAppendsOptions options_;
  base::Mutex mutex_;
  base::CondVar changed_;
  std::deque<std::function<void()>> begun_ GUARDED_BY(mutex_);
  bool is_over_ GUARDED_BY(mutex_) = false;
  std::optional<LocalAppends> appends_;
};

TEST_F(LocalAppendsTest, AnswersOnceAllOfACallIsDecided) {
  start();
  Answer answer = append(2);
  decide_one_of(2);
  EXPECT_FALSE(is_answered(answer));
  decide_one_of(1);
  for (const auto& outcome : answer.get()) EXPECT_TRUE(outcome);
}

TEST_F(LocalAppendsTest, WhatTheStoreShallNotHoldYetWaitsForItsTurn) {
  options_ = {.begun_max = 1, .begun_bytes_max = 2 * kBytes};
  start();
  std::vector<Answer> answers;
  for (int i = 0; i < 3; ++i) answers.push_back(append());
  decide_one_of(2);
  decide_one_of(2);
  decide_one_of(1);
  for (Answer& answer : answers) EXPECT_TRUE(answer.get().at(0));
}

TEST_F(LocalAppendsTest, MoreThanMayWaitIsRefusedAtOnce) {
  options_ = {.begun_max = 1, .begun_bytes_max = 0, .waiting_max = 1};
  start();
  const Answer begun = append();
  const Answer waiting = append();
  Answer refused = append();
  ASSERT_TRUE(is_answered(refused));
  EXPECT_TRUE(is_unavailable(refused.get().at(0)));
  EXPECT_FALSE(is_answered(waiting));
  appends_->stop();
  EXPECT_TRUE(is_answered(waiting));
  EXPECT_FALSE(is_answered(begun));
}

TEST_F(LocalAppendsTest, WhatIsNotDecidedInTimeIsAnsweredAndItsRoomIsFree) {
  options_ = {.begun_max = 1, .begun_bytes_max = 0};
  start();
  Answer late = append(2, milliseconds(0));
  decide_one_of(2);
  Answer next = append();
  EXPECT_FALSE(is_answered(late));
  appends_->end_late();
  const AppendOutcomes outcomes = late.get();
  EXPECT_TRUE(outcomes[0]);
  EXPECT_TRUE(is_unavailable(outcomes[1]));
  decide_one_of(2);  // Nobody waits for it any more.
  decide_one_of(1);
  EXPECT_TRUE(next.get().at(0));
}

}  // namespace
}  // namespace lynxdb::cluster
