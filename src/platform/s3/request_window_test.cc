// The window narrows while most requests are refused, widens again, and holds nobody back from a
// service that serves nothing.
#include "platform/s3/request_window.h"

#include <gtest/gtest.h>

#include <thread>

#include "platform/base/stop_scope.h"

namespace lynxdb::s3 {
namespace {

class RequestWindowTest : public ::testing::Test {
 protected:
  bool enters_at_once() {
    const auto is_impatient = [] { return true; };
    const base::StopScope scope(is_impatient);
    return window_.enter();
  }
  void narrow_to_one() {
    window_.note_served();
    for (int i = 0; i < 100; ++i) window_.note_refused();
  }

  base::ManualClock clock_{0};
  RequestWindow window_{8, clock_};
};

TEST_F(RequestWindowTest, NarrowsAndWidens) {
  narrow_to_one();
  EXPECT_TRUE(enters_at_once());
  EXPECT_FALSE(enters_at_once());
  for (int i = 0; i < 4; ++i) window_.note_served();
  EXPECT_TRUE(enters_at_once());
  EXPECT_FALSE(enters_at_once());
  for (int i = 0; i < 20; ++i) window_.note_served();
  EXPECT_FALSE(window_.is_narrowed());
  EXPECT_EQ(window_.size(), 8U);
}

TEST_F(RequestWindowTest, StaysOpenWhenOneRequestInFiveIsRefused) {
  for (int i = 0; i < 1000; ++i) i % 5 == 0 ? window_.note_refused() : window_.note_served();
  EXPECT_EQ(window_.size(), 8U);
}

TEST_F(RequestWindowTest, HandsAFreePlaceToAWaiter) {
  narrow_to_one();
  ASSERT_TRUE(window_.enter());
  std::thread waiter([&] { EXPECT_TRUE(window_.enter()); });
  window_.leave();
  waiter.join();
  EXPECT_FALSE(enters_at_once());
}

TEST_F(RequestWindowTest, LetsAllPassWhileNothingIsServed) {
  narrow_to_one();
  ASSERT_TRUE(window_.enter());
  clock_.advance(2 * RequestWindow::kSilence);
  EXPECT_TRUE(enters_at_once());
  window_.note_served();
  EXPECT_FALSE(enters_at_once());
}

}  // namespace
}  // namespace lynxdb::s3
