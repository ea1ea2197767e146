#include "storage/store/flush_pace.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <thread>

namespace lynxdb::storage {
namespace {

using namespace std::chrono_literals;

// An append that comes while `used_bytes` of the memory are in use.
class WaitingSender {
 public:
  WaitingSender(FlushPace& pace, std::size_t used_bytes)
      : done_(std::async(std::launch::async, [this, &pace, used_bytes] {
          pace.await_room([&] {
            ++looks_;
            return used_bytes;
          });
        })) {}

  // Whether it looks for room that often. If it had found any, it would not look again.
  bool looks(int times) {
    while (looks_ < times)
      if (done_.wait_for(1ms) == std::future_status::ready) return looks_ >= times;
    return true;
  }
  void join() { done_.get(); }

 private:
  std::atomic<int> looks_{0};
  std::future<void> done_;
};

TEST(FlushPace, NobodyWaitsWithoutAFlushOrWithRoom) {
  FlushPace pace(800, 1h);
  WaitingSender(pace, 900).join();
  pace.begin();
  WaitingSender(pace, 599).join();
  EXPECT_TRUE(pace.is_ample(599));
  EXPECT_FALSE(pace.is_ample(600));
}

TEST(FlushPace, GivesOutTheLastQuarterAsTheFlushGoesOn) {
  FlushPace pace(800, 1h);
  pace.begin();
  WaitingSender early(pace, 640);
  WaitingSender late(pace, 799);
  WaitingSender full(pace, 800);
  for (WaitingSender* sender : {&early, &late, &full}) ASSERT_TRUE(sender->looks(1));
  pace.advance(5, 10);
  for (WaitingSender* sender : {&early, &late, &full}) ASSERT_TRUE(sender->looks(2));
  early.join();
  pace.advance(10, 10);
  EXPECT_TRUE(late.looks(3));
  late.join();
  EXPECT_TRUE(full.looks(3));
  pace.advance(10, 10);
  EXPECT_TRUE(full.looks(4));
  pace.end();
  full.join();
}

TEST(FlushPace, NobodyWaitsForTheNextFlushOrForOneThatIsOverdue) {
  FlushPace pace(800, 1h);
  pace.begin();
  WaitingSender sender(pace, 800);
  ASSERT_TRUE(sender.looks(1));
  pace.end();
  pace.begin();
  sender.join();

  FlushPace impatient(800, 1ms);
  impatient.begin();
  WaitingSender(impatient, 800).join();
}

}  // namespace
}  // namespace lynxdb::storage
