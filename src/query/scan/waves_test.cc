// Waves hand on every batch with unbroken sequence numbers, also when a slice has several.
#include "query/scan/waves.h"

#include <gtest/gtest.h>

namespace lynxdb::scan {
namespace {

class TwoBatchesPerSlice final : public query::Source {
 public:
  Result<std::optional<event::EventBatch>> next() override {
    const auto sequence = [](std::uint64_t n) { return n / 2 * kSequencesPerSlice + n % 2; };
    event::EventBatch batch(1);
    batch.set_sequence(sequence(given_), sequence(given_ + 1));
    ++given_;
    return std::optional(batch);
  }
  Progress progress() const override { return {.events = given_}; }

 private:
  std::uint64_t given_ = 0;
};

TEST(Waves, PassOnAllBatchesOfEachSlice) {
  const auto three_slices = [](const TimeRange&) {
    return Wave{std::make_shared<TwoBatchesPerSlice>(), [] { return Result<std::uint64_t>(3U); }};
  };
  const query::SourcePtr source = open_in_waves({{5, 9}, {0, 4}}, three_slices).value();
  std::uint64_t expected = 0;
  while (const auto batch = source->next().value()) {
    ASSERT_EQ(batch->sequence(), expected);
    expected = batch->next_sequence();
  }
  EXPECT_EQ(source->progress().events, 12U);
}

}  // namespace
}  // namespace lynxdb::scan
