// How the bytes of a plain file come to the parser, and which way is the faster one here.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "platform/base/mutex.h"

namespace lynxdb::query {

enum class ReadMethod : std::uint8_t {
  kCopied,  // Read into a buffer that is used again and again.
  kMapped,  // Borrowed from the page cache.
};

// Finds the faster method for one query by trying both in turn on its first ranges, because
// machines differ by a factor of four either way: on bare metal a copy costs as much as a search,
// while some virtual machines take a microsecond for the first touch of every mapped page
// (docs/decisions/005-mapped-windows.md). Thread-safe. The answer depends on clocks; what is read
// does not.
class ReadMethodTrial {
 public:
  // For the next range. The first is copied: small inputs have no other.
  ReadMethod choose() EXCLUDES(mutex_);
  // What one range of `bytes` took from the first byte to the last one used.
  void took(ReadMethod method, std::uint64_t bytes, std::chrono::nanoseconds elapsed)
      EXCLUDES(mutex_);

 private:
  struct Tried {
    std::size_t ranges = 0;
    double least_ns_per_byte = 0;  // The least: others were disturbed.
  };

  base::Mutex mutex_;
  std::array<Tried, 2> tried_ GUARDED_BY(mutex_){};
  std::size_t chosen_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::query
