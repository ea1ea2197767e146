// Decides when a slow read is sent a second time: after several times the usual latency for its
// size, and for at most one read in twenty, so that a service that is slow for all gets little
// more.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>

#include "platform/base/mutex.h"

namespace lynxdb::s3 {

// Thread-safe.
class Hedging {
 public:
  std::chrono::milliseconds delay(std::size_t bytes) const EXCLUDES(mutex_);
  void note_answer(std::size_t bytes, std::chrono::nanoseconds latency) EXCLUDES(mutex_);
  // Whether the budget has one more request, which it then loses.
  bool take() EXCLUDES(mutex_);

 private:
  static constexpr int kAnswersPerHedge = 20;
  static constexpr int kCreditMax = 10 * kAnswersPerHedge;

  mutable base::Mutex mutex_;
  // Moving averages for reads below 128 KB, 512 KB and 2 MB, and for larger ones.
  std::array<double, 4> usual_ms_ GUARDED_BY(mutex_){250, 250, 500, 1000};
  int credit_ GUARDED_BY(mutex_) = kCreditMax;
};

}  // namespace lynxdb::s3
