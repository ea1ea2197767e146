// A second request follows the latency of reads of the same size, and stays within its budget.
#include "platform/s3/hedging.h"

#include <gtest/gtest.h>

namespace lynxdb::s3 {
namespace {

using std::chrono::milliseconds;

TEST(Hedging, WaitsFourTimesTheUsualLatencyOfTheSize) {
  Hedging hedging;
  for (int i = 0; i < 300; ++i) {
    hedging.note_answer(4096, milliseconds(5));
    hedging.note_answer(8U << 20U, milliseconds(3000));
  }
  EXPECT_EQ(hedging.delay(100'000), milliseconds(250));
  EXPECT_NEAR(static_cast<double>(hedging.delay(4U << 20U).count()), 12'000, 10);
}

TEST(Hedging, AddsOneRequestInTwentyWhenAllAreSlow) {
  Hedging hedging;
  while (hedging.take()) {
  }
  int hedges = 0;
  for (int i = 0; i < 1000; ++i) {
    hedging.note_answer(4096, milliseconds(5));
    hedges += hedging.take() ? 1 : 0;
  }
  EXPECT_EQ(hedges, 50);
}

}  // namespace
}  // namespace lynxdb::s3
