// The driver runs each seed once, and a failed seed fails the test with the command to replay it.
#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "platform/base/simulation_testing.h"

namespace lynxdb::base::testing {
namespace {

struct SeedSum {
  std::uint64_t sum = 0;
  void add(const SeedSum& other) { sum += other.sum; }
};

struct SummedRun {
  std::string failure;
  SeedSum counts;
  std::vector<std::string> tail;
};

constexpr SimulationDriver<SummedRun> kSummingDriver{
    .program = "sums",
    .run = [](std::uint64_t seed, bool) -> SummedRun {
      return {seed == 500 ? "unlucky" : "", {seed}, {"last step"}};
    },
    .print = [](const SeedSum&) {}};

TEST(SimulationDriver, RunsEachSeedOnce) {
  EXPECT_EQ(kSummingDriver.run_all({11, 100}).sum, (11U + 110) * 100 / 2);
  EXPECT_EQ(kSummingDriver.run_all({0, 0}).sum, 0U);
}

TEST(SimulationDriver, ReportsAFailedSeed) {
  EXPECT_NONFATAL_FAILURE_ON_ALL_THREADS(
      kSummingDriver.run_all({498, 5}),
      "seed 500: unlucky\n  last step\n  replay: sums --seed=500 --trace");
}

}  // namespace
}  // namespace lynxdb::base::testing
