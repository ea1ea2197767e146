// Only a crowd of senders that pause is delayed, and every held request is dispatched once.
#include "ingest/core/linger.h"

#include <gtest/gtest.h>

#include <optional>

namespace lynxdb::ingest {
namespace {

using namespace std::chrono_literals;

class LingerTest : public ::testing::Test {
 protected:
  // By default, no group ends on time.
  void start(std::chrono::milliseconds interval = 1h) {
    options_.interval = interval;
    linger_.emplace(clock_, options_, [this](const std::vector<Linger::Task>& group) {
      group_sizes_.push_back(group.size());
      for (const Linger::Task& task : group) task();
    });
  }

  bool send(std::uint64_t sender, std::size_t bytes = 100) {
    Linger::Task task = [this, sender] { dispatched_.push_back(sender); };
    const bool is_held = linger_->try_hold({sender, bytes}, task);
    if (is_held) held_.push_back(sender);
    EXPECT_TRUE(is_held || task != nullptr);
    return is_held;
  }

  // Senders 1 to `count` send once each, spread over `period`. Returns how many were held.
  int send_round(int count, std::chrono::microseconds period, std::size_t bytes = 100) {
    int held = 0;
    for (int sender = 1; sender <= count; ++sender) {
      clock_.advance(period / count);
      held += send(sender, bytes) ? 1 : 0;
    }
    return held;
  }

  void TearDown() override {
    linger_.reset();
    EXPECT_EQ(dispatched_, held_);
  }

  base::ManualClock clock_{0};
  LingerOptions options_;
  std::vector<std::uint64_t> held_;
  std::vector<std::uint64_t> dispatched_;
  std::vector<std::size_t> group_sizes_;
  std::optional<Linger> linger_;
};

TEST_F(LingerTest, DoesNotDelayAFewSenders) {
  start();
  for (int round = 0; round < 30; ++round) EXPECT_EQ(send_round(5, 1s), 0);
}

TEST_F(LingerTest, DoesNotDelaySendersThatNeverPause) {
  start();
  for (int round = 0; round < 30; ++round) EXPECT_EQ(send_round(200, 50ms), 0);
}

TEST_F(LingerTest, HoldsAFleetButNotTheOthersBesideIt) {
  start();
  EXPECT_EQ(send_round(60, 1s), 0);
  EXPECT_EQ(send_round(60, 1s), 60 - 15);
  EXPECT_FALSE(send(60)) << "it has just sent";
  EXPECT_FALSE(send(61)) << "it is new";
  EXPECT_FALSE(send(0)) << "it is unknown";
  EXPECT_FALSE(send(1, options_.request_bytes_max + 1));
  EXPECT_TRUE(send(2, options_.request_bytes_max));
  clock_.advance(10s);
  EXPECT_FALSE(send(3)) << "the crowd has gone";
  linger_->stop();
  EXPECT_EQ(group_sizes_, std::vector<std::size_t>{46});
  EXPECT_EQ(send_round(60, 1s), 0);
}

TEST_F(LingerTest, EndsAGroupOnTime) {
  options_.crowd_size = 1;
  start(5ms);
  send_round(1, 1s);
  clock_.advance(1s);
  const base::Future<bool> ran;
  Linger::Task task = [ran] { ran.set_value(true); };
  ASSERT_TRUE(linger_->try_hold({.sender = 1}, task));
  EXPECT_TRUE(ran.wait_until(base::steady_now() + 60s));
}

TEST_F(LingerTest, EndsAFullGroupAndHoldsOnlyOneMoreBehindABlockedDispatch) {
  options_.crowd_size = 1;
  options_.group_bytes_max = 100'000;
  start();
  send_round(201, 1s);
  clock_.advance(1s);
  const base::Future<bool> started;
  const base::Future<bool> released;
  Linger::Task task = [=] {
    started.set_value(true);
    released.get();
  };
  ASSERT_TRUE(linger_->try_hold({201, 100'000}, task));
  started.get();
  EXPECT_EQ(send_round(200, 1s), 64);
  released.set_value(true);
  linger_->stop();
  EXPECT_EQ(group_sizes_, (std::vector<std::size_t>{1, 64}));
}

}  // namespace
}  // namespace lynxdb::ingest
