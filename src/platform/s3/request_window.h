// Limits the requests under way while the service asks for fewer. Each refusal narrows the window
// by one request and each success widens it by a fraction, so it settles where about a quarter are
// refused. Refusals that are rarer than that leave it open.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"

namespace lynxdb::s3 {

// Thread-safe.
class RequestWindow {
 public:
  // A service that has served nothing for this long is down, not busy. Requests then skip the
  // queue, so that they fail side by side instead of one after another.
  static constexpr std::chrono::seconds kSilence{1};

  // `clock` outlives it.
  RequestWindow(std::size_t size_max, const base::Clock& clock)
      : size_max_(static_cast<double>(size_max)), clock_(clock), size_(size_max_) {}

  // Waits for a place, in order of arrival. False, without a place, if base::must_stop().
  bool enter() EXCLUDES(mutex_);
  void leave() EXCLUDES(mutex_);

  void note_refused() EXCLUDES(mutex_);
  void note_served() EXCLUDES(mutex_);

  std::uint64_t served() const EXCLUDES(mutex_);
  std::size_t size() const EXCLUDES(mutex_);
  bool is_narrowed() const EXCLUDES(mutex_);

 private:
  const double size_max_;
  const base::Clock& clock_;
  mutable base::Mutex mutex_;
  std::list<base::CondVar> waiting_ GUARDED_BY(mutex_);
  double size_ GUARDED_BY(mutex_);
  double inside_ GUARDED_BY(mutex_) = 0;
  std::uint64_t served_ GUARDED_BY(mutex_) = 0;
  base::Clock::Monotonic served_at_ GUARDED_BY(mutex_){};
};

}  // namespace lynxdb::s3
