// A gate admits what fits, in order, and nobody waits for ever.
#include "platform/base/memory_gate.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <vector>

#include "platform/base/stop_scope.h"

namespace lynxdb::base {
namespace {

TEST(MemoryGate, AdmitsOneStepOfAnySize) {
  MemoryGate gate(100);
  auto step = gate.reserve(1000);
  EXPECT_EQ(gate.used_bytes(), 1000U);
  step.reset();
  EXPECT_EQ(gate.used_bytes(), 0U);
}

TEST(MemoryGate, StepsThatRunTogetherStayWithinTheLimit) {
  MemoryGate gate(100);
  std::atomic<std::uint64_t> held{0};
  std::vector<std::thread> threads;
  for (const std::uint64_t bytes : {10U, 40U, 50U, 60U, 100U})
    threads.emplace_back([&, bytes] {
      for (int i = 0; i < 100; ++i) {
        const auto step = gate.reserve(bytes);
        EXPECT_LE(held += bytes, 100U);
        std::this_thread::yield();
        held -= bytes;
      }
    });
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(gate.used_bytes(), 0U);
}

TEST(MemoryGate, AStuckStepOnlyDelaysOthers) {
  MemoryGate gate(100, std::chrono::milliseconds(1));
  const auto stuck = gate.reserve(100);
  const auto next = gate.reserve(30);
  EXPECT_NE(next, nullptr);
  EXPECT_EQ(gate.used_bytes(), 130U);
}

TEST(MemoryGate, AStepThatMustStopLeavesTheQueue) {
  MemoryGate gate(100, std::chrono::hours(1));
  const auto first = gate.reserve(90);
  {
    const auto always = [] { return true; };
    const StopScope scope(always);
    EXPECT_EQ(gate.reserve(50), nullptr);
  }
  EXPECT_NE(gate.reserve(10), nullptr);
}

}  // namespace
}  // namespace lynxdb::base
