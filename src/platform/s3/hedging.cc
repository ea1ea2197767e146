#include "platform/s3/hedging.h"

#include <algorithm>
#include <bit>
#include <cstdint>

namespace lynxdb::s3 {
namespace {

std::size_t size_class(std::size_t bytes) {
  return std::min<std::size_t>(3, (std::bit_width(bytes >> 17U) + 1) / 2);
}

}  // namespace

std::chrono::milliseconds Hedging::delay(std::size_t bytes) const {
  constexpr double kTimesUsual = 4;
  // The second request opens a connection, so it cannot overtake a shorter wait.
  constexpr double kDelayMinMs = 250;
  const base::MutexLock lock(mutex_);
  return std::chrono::milliseconds(
      static_cast<std::int64_t>(std::max(kDelayMinMs, kTimesUsual * usual_ms_[size_class(bytes)])));
}

void Hedging::note_answer(std::size_t bytes, std::chrono::nanoseconds latency) {
  constexpr double kWeight = 1.0 / 16;
  const base::MutexLock lock(mutex_);
  double& usual_ms = usual_ms_[size_class(bytes)];
  usual_ms += kWeight * (std::chrono::duration<double, std::milli>(latency).count() - usual_ms);
  credit_ = std::min(kCreditMax, credit_ + 1);
}

bool Hedging::take() {
  const base::MutexLock lock(mutex_);
  if (credit_ < kAnswersPerHedge) return false;
  credit_ -= kAnswersPerHedge;
  return true;
}

}  // namespace lynxdb::s3
