// A disk counts as slow only after many slow seconds that neither load nor a busy CPU explains, and
// it recovers by itself, with or without traffic.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <thread>

#include "platform/base/clock.h"
#include "platform/io/fault_file.h"
#include "storage/store/slow_disk/disk_timer.h"
#include "storage/store/slow_disk/disk_watch.h"
#include "storage/store/slow_disk/slow_disk_detector.h"

namespace lynxdb::storage {
namespace {

constexpr DiskSample kQuickSecond{std::chrono::milliseconds(1), std::chrono::milliseconds(20)};
constexpr DiskSample kSlowWriteSecond{.write = std::chrono::milliseconds(300)};
constexpr int kNoChange = -1;

// How many such seconds change the verdict.
int seconds_until_change(SlowDiskDetector& detector, const DiskSample& sample) {
  const bool was_slow = detector.is_slow();
  for (int seconds = 1; seconds <= 1000; ++seconds) {
    detector.add(sample);
    if (detector.is_slow() != was_slow) return seconds;
  }
  return kNoChange;
}

TEST(SlowDiskDetector, IgnoresStallsOfAFewSeconds) {
  SlowDiskDetector detector(SyncMode::kFsync);
  for (int second = 0; second < 300; ++second) {
    detector.add(second % 12 < 8 ? kSlowWriteSecond : kQuickSecond);
    ASSERT_FALSE(detector.is_slow());
  }
}

TEST(SlowDiskDetector, WaitsLongerAfterEachRelapseUntilTheDiskHasProvedItself) {
  SlowDiskDetector detector(SyncMode::kWrite);
  for (const int recovery : {15, 30, 60, 120, 240, 480, 480}) {
    EXPECT_EQ(seconds_until_change(detector, kSlowWriteSecond), 10);
    EXPECT_EQ(seconds_until_change(detector, kQuickSecond), recovery);
  }
  EXPECT_EQ(seconds_until_change(detector, kQuickSecond), kNoChange);
  EXPECT_EQ(seconds_until_change(detector, kSlowWriteSecond), 10);
  EXPECT_EQ(seconds_until_change(detector, kQuickSecond), 15);
}

TEST(SlowDiskDetector, RecoversDespiteSingleStallsButNotWhileTheDiskComesAndGoes) {
  SlowDiskDetector detector(SyncMode::kWrite);
  seconds_until_change(detector, kSlowWriteSecond);
  for (int second = 0; second < 300; ++second) {
    detector.add(second % 15 < 10 ? kQuickSecond : kSlowWriteSecond);
    ASSERT_TRUE(detector.is_slow());
  }
  for (int second = 0; second < 20; ++second)
    detector.add(second % 6 == 5 ? kSlowWriteSecond : kQuickSecond);
  EXPECT_FALSE(detector.is_slow());
}

TEST(SlowDiskDetector, AllowsSyncsMoreTimeWhenNoAcknowledgementWaitsForThem) {
  SlowDiskDetector foreground(SyncMode::kFsync);
  EXPECT_EQ(seconds_until_change(foreground, {.sync = std::chrono::milliseconds(300)}), 10);
  SlowDiskDetector background(SyncMode::kWrite);
  EXPECT_EQ(seconds_until_change(background, {.sync = std::chrono::milliseconds(300)}), kNoChange);
  EXPECT_EQ(seconds_until_change(background, {.sync = std::chrono::milliseconds(500)}), 10);
}

TEST(SlowDiskDetector, ExcusesSlowSyncsUnderHeavyLoadButNotHungOnes) {
  constexpr std::uint64_t kLoadBytes = std::uint64_t{50} << 20U;
  SlowDiskDetector detector(SyncMode::kFsync);
  EXPECT_EQ(seconds_until_change(detector, {{}, std::chrono::seconds(2), kLoadBytes}), kNoChange);
  EXPECT_EQ(seconds_until_change(detector, {{}, std::chrono::seconds(6), kLoadBytes}), 10);
}

TEST(DiskTimer, ShowsTheRunningOperationAndDeductsTimeSpentOnTheCpu) {
  base::ManualClock clock(0);
  std::chrono::nanoseconds runnable = std::chrono::hours(1);
  DiskTimer timer(clock, [&] { return runnable; });
  EXPECT_FALSE(timer.take_longest());
  const auto running = timer.time([&] {
    clock.advance(std::chrono::seconds(3));
    runnable += std::chrono::seconds(2);
    return timer.running_for();
  });
  EXPECT_EQ(running, std::chrono::seconds(3));
  EXPECT_EQ(timer.running_for(), std::chrono::seconds(0));
  timer.time([] { return 0; });
  EXPECT_EQ(timer.take_longest(), std::chrono::seconds(1));
  EXPECT_FALSE(timer.take_longest());
}

class WatchedDisk : public ::testing::Test {
 protected:
  WatchedDisk() { EXPECT_TRUE(files_.create_directories("wal")); }

  void pass(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      clock_.advance(std::chrono::seconds(1));
      watch_.sample();
    }
  }
  void pass_probing(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      watch_.probe_if_due();
      pass(1);
    }
  }

  base::ManualClock clock_{0};
  io::FaultFileSystem files_;
  DiskTimer writes_{clock_};
  DiskTimer syncs_{clock_};
  DiskWatch watch_{
      files_, clock_, writes_, syncs_, {.directory = "wal", .written_bytes = [] { return 0U; }}};
};

TEST_F(WatchedDisk, NamesASyncOfTheLogThatHangs) {
  const DiskHealth health = syncs_.time([this] {
    pass(12);
    return watch_.health();
  });
  EXPECT_TRUE(health.is_stalling && health.is_slow && health.is_hung);
  EXPECT_EQ(health.symptom, "a sync in wal has been hanging for 12 s");
}

TEST_F(WatchedDisk, IsJudgedByTheProbeWhileTheLogIsIdle) {
  pass(3);
  files_.hang(true);
  std::thread probing([this] { watch_.probe_if_due(); });
  files_.await_hanging();
  pass(11);
  EXPECT_EQ(watch_.health().symptom, "a write in wal has been hanging for 11 s");
  files_.hang(false);
  probing.join();
  pass_probing(10);
  EXPECT_EQ(watch_.health().symptom, "a write in wal took 11.0 s, but it is recovering");
  pass_probing(6);
  EXPECT_FALSE(watch_.health().is_slow);
  EXPECT_THAT(*files_.list("wal"), ::testing::IsEmpty());
}

TEST_F(WatchedDisk, IsNotProbedWhileTheLogIsWrittenQuickly) {
  const std::uint64_t changes = files_.changes();
  for (int second = 0; second < 10; ++second) {
    writes_.time([] { return 0; });
    pass_probing(1);
  }
  EXPECT_EQ(files_.changes(), changes);
}

TEST_F(WatchedDisk, IsProbedAgainAfterAFailedProbe) {
  files_.fail_sync(0);
  pass_probing(4);
  const std::uint64_t changes = files_.changes();
  pass_probing(3);
  EXPECT_GT(files_.changes(), changes);
  EXPECT_FALSE(watch_.health().is_slow);
}

}  // namespace
}  // namespace lynxdb::storage
