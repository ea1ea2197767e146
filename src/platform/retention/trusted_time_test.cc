// Trusted time never gets much further than running time explains, until a grace period has passed.
#include "platform/retention/trusted_time.h"

#include <gtest/gtest.h>

#include <random>

namespace lynxdb::retention {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t kTrustedStartNs = 1'800'000'000'000'000'000;

constexpr std::int64_t after_start(std::chrono::nanoseconds time) {
  return kTrustedStartNs + time.count();
}

TrustedTime run_for(TrustedTime time, std::chrono::nanoseconds elapsed, std::int64_t wall_ns) {
  return accept_due_jump(follow_clock(add_running_time(time, elapsed), wall_ns), 24h);
}

TEST(TrustedTime, FollowsDriftAndSmallCorrections) {
  TrustedTime time{.trusted_ns = kTrustedStartNs};
  for (int i = 1; i <= 100; ++i) {
    time = run_for(time, 1h, after_start(i * 61min));
    EXPECT_EQ(time.trusted_ns, after_start(i * 61min));
  }
  EXPECT_FALSE(run_for(time, 0s, time.trusted_ns - kStepBackMaxNs).has_jump());
}

TEST(TrustedTime, StaysNearRunningTimeForAGracePeriodWhateverTheClockDoes) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    std::mt19937 random(seed);
    TrustedTime time{.trusted_ns = kTrustedStartNs};
    std::chrono::minutes error{0};
    for (auto running = 1min; running < 24h; ++running) {
      const std::chrono::minutes jump(random() % (seed % 2 == 0 ? 10 : 5000));
      error += random() % 3 == 0 ? -jump : jump;
      time = run_for(time, 1min, after_start(running + error));
      ASSERT_LE(time.trusted_ns, after_start(running + running / 10 + 16min)) << seed;
      ASSERT_EQ(decode_trusted_time(encode_trusted_time(time)).value(), time);
    }
  }
}

TEST(TrustedTime, GivesALaterJumpItsOwnGracePeriod) {
  TrustedTime time = run_for({.trusted_ns = kTrustedStartNs}, 0s, after_start(2h));
  time = run_for(time, 23h, after_start(1025h));
  time = run_for(time, 1h, after_start(1026h));
  EXPECT_EQ(time.trusted_ns, after_start(26h));
  EXPECT_EQ(grace_left(time, 24h), 24h);
  EXPECT_EQ(run_for(time, 24h, after_start(1050h)), TrustedTime{after_start(1050h)});
}

TEST(TrustedTime, RejectsMalformedRecords) {
  const std::string bytes = encode_trusted_time({.trusted_ns = kTrustedStartNs});
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_trusted_time(bytes.substr(0, size)));
  EXPECT_FALSE(decode_trusted_time(bytes + "x"));
  EXPECT_FALSE(decode_trusted_time(encode_trusted_time({.trusted_ns = 5, .jump_ns = -6})));
}

}  // namespace
}  // namespace lynxdb::retention
