// Waves hand on every batch with unbroken sequence numbers, also when a slice has several. Only one
// wave lives at a time, and a failure to plan one never looks like the end.
#include "query/scan/waves.h"

#include <gtest/gtest.h>

namespace lynxdb::scan {
namespace {

class TwoBatchesPerSlice final : public Wave {
 public:
  TwoBatchesPerSlice(std::uint64_t slices, int& alive) : slices_(slices), alive_(++alive) {}
  ~TwoBatchesPerSlice() override { --alive_; }

  std::uint64_t slices() const override { return slices_; }
  Result<std::optional<event::EventBatch>> next() override {
    const auto sequence = [](std::uint64_t n) { return n / 2 * kSequencesPerSlice + n % 2; };
    event::EventBatch batch(1);
    batch.set_sequence(sequence(given_), sequence(given_ + 1));
    ++given_;
    return std::optional(batch);
  }

 private:
  const std::uint64_t slices_;
  int& alive_;
  std::uint64_t given_ = 0;
};

// Waves of three, no and three slices.
struct ThreeWaves final : WaveSupplier {
  Result<Supplied> next_wave() override {
    EXPECT_EQ(alive, 0);
    if (++made == failing) return Error{ErrorCode::kUnavailable, "no store"};
    return Supplied{std::make_unique<TwoBatchesPerSlice>(made == 2 ? 0 : 3, alive), made == 3};
  }
  void prepare_next_wave() override { ++prepared; }

  int failing = 0;
  int made = 0;
  int alive = 0;
  int prepared = 0;
};

TEST(Waves, PassOnAllBatchesOfEachSlice) {
  ThreeWaves supplier;
  Waves waves(supplier);
  ASSERT_TRUE(waves.begin());
  std::uint64_t expected = 0;
  while (const auto batch = waves.next().value()) {
    ASSERT_EQ(batch->sequence(), expected);
    expected = batch->next_sequence();
  }
  EXPECT_EQ(expected, 6 * kSequencesPerSlice);
  EXPECT_EQ(supplier.prepared, 1);
}

TEST(Waves, TellEveryWorkerThatPlanningFailed) {
  ThreeWaves supplier;
  supplier.failing = 2;
  Waves waves(supplier);
  ASSERT_TRUE(waves.begin());
  for (int batch = 0; batch < 6; ++batch) ASSERT_TRUE(waves.next().value());
  EXPECT_FALSE(waves.next());
  EXPECT_FALSE(waves.next());
  EXPECT_EQ(supplier.made, 2);
}

}  // namespace
}  // namespace lynxdb::scan
