// Which thread a request runs on.
#include "ingest/core/ingester.h"

#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <thread>

#include "ingest/core/testing/memory_sink.h"

namespace lynxdb::ingest {
namespace {

class IngesterThreads : public ::testing::Test {
 protected:
  struct RoomySink : testing::MemorySink {
    bool has_ample_room() const override { return has_room; }
    bool has_room = true;
  };
  static constexpr Arrival kSmall{.sender = 1, .bytes = 5000};

  bool runs_here(const Arrival& arrival, std::chrono::milliseconds takes = {}) {
    const auto thread = std::make_shared<std::promise<std::thread::id>>();
    std::future<std::thread::id> ran_on = thread->get_future();
    const auto task = [this, thread, takes] {
      clock_.advance(takes);
      thread->set_value(std::this_thread::get_id());
    };
    EXPECT_FALSE(ingester_.submit("client", task, arrival));
    return ran_on.get() == std::this_thread::get_id();
  }

  RoomySink sink_;
  base::ManualClock clock_{testing::kNow};
  Ingester ingester_{sink_, clock_, {}, 1};
};

TEST_F(IngesterThreads, OnlyASmallWholeRequestStaysOnItsThread) {
  EXPECT_TRUE(runs_here(kSmall));
  EXPECT_FALSE(runs_here({.sender = 1, .bytes = 1'000'000}));
  EXPECT_FALSE(runs_here({}));
}

TEST_F(IngesterThreads, ARequestThatMayWaitForRoomGoesToAWorker) {
  sink_.has_room = false;
  EXPECT_FALSE(runs_here(kSmall));
}

TEST_F(IngesterThreads, ASlowRequestSendsTheNextOnesToTheWorkersForAWhile) {
  EXPECT_TRUE(runs_here(kSmall, std::chrono::milliseconds(50)));
  clock_.advance(std::chrono::seconds(4));
  EXPECT_FALSE(runs_here(kSmall));
  clock_.advance(std::chrono::seconds(1));
  EXPECT_TRUE(runs_here(kSmall));
}

TEST_F(IngesterThreads, NothingRunsAfterAStop) {
  ingester_.stop();
  EXPECT_TRUE(ingester_.submit("client", [] { ADD_FAILURE(); }, kSmall));
}

}  // namespace
}  // namespace lynxdb::ingest
