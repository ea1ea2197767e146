// The length of pauses between retries. Nothing here sleeps or draws random numbers.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace lynxdb::base {

// `first` doubled so many times, but at most `longest`. No number of doublings overflows.
constexpr std::chrono::milliseconds exponential_pause(std::chrono::milliseconds first,
                                                      std::chrono::milliseconds longest,
                                                      std::uint32_t doublings) {
  const std::uint32_t shift = std::min(doublings, 63U);
  if (first.count() > longest.count() >> shift) return longest;
  return std::chrono::milliseconds(first.count() << shift);
}

// A pause from `shortest` to `longest`, inclusive, chosen by `random`.
constexpr std::chrono::milliseconds pause_between(std::chrono::milliseconds shortest,
                                                  std::chrono::milliseconds longest,
                                                  std::uint64_t random) {
  const auto choices = static_cast<std::uint64_t>((longest - shortest).count()) + 1;
  return shortest + std::chrono::milliseconds(random % choices);
}

// From half of `pause` to all of it, so that clients that failed together retry at different times.
constexpr std::chrono::milliseconds with_jitter(std::chrono::milliseconds pause,
                                                std::uint64_t random) {
  return pause_between(pause / 2, pause, random);
}

// Pauses that double from `first` up to `longest`. Not thread-safe.
class Backoff {
 public:
  constexpr Backoff(std::chrono::milliseconds first, std::chrono::milliseconds longest)
      : first_(first), longest_(longest), pause_(std::min(first, longest)) {}

  // Returns the pause to take now, and doubles the next.
  constexpr std::chrono::milliseconds next() {
    const std::chrono::milliseconds pause = pause_;
    pause_ = exponential_pause(pause, longest_, 1);
    return pause;
  }
  constexpr void reset() { *this = Backoff(first_, longest_); }

 private:
  std::chrono::milliseconds first_;
  std::chrono::milliseconds longest_;
  std::chrono::milliseconds pause_;
};

}  // namespace lynxdb::base
