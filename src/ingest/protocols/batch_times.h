// For protocols without batch ids: whether the same content again can only be a retry.
#pragma once

#include <cstdint>
#include <optional>

namespace lynxdb::protocols {

// A program may well log the same line twice in a millisecond, but not twice across the same two
// instants, nor twice at one tick of a finer clock.
class BatchTimes {
 public:
  void add(std::optional<std::int64_t> time_ns) {
    all_present_ = all_present_ && time_ns.has_value();
    if (!first_ns_) first_ns_ = time_ns;
    differ_ = differ_ || time_ns != first_ns_;
  }

  bool all_present() const { return all_present_; }
  bool identify_batch() const {
    constexpr std::int64_t kMillisecondNs = 1'000'000;
    return all_present_ && (differ_ || first_ns_.value_or(0) % kMillisecondNs != 0);
  }

 private:
  std::optional<std::int64_t> first_ns_;
  bool all_present_ = true;
  bool differ_ = false;
};

}  // namespace lynxdb::protocols
