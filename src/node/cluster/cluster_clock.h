// The time that a cluster goes by: one node whose clock is wrong must neither hide nor drop events,
// nor forget batch ids.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "platform/base/clock.h"

namespace lynxdb::node {

// The time on which most nodes agreed when they were last compared, and goes on from there by
// itself: that somebody sets the machine's clock changes nothing until most others say the same.
// Thread-safe.
class ClusterClock final : public base::Clock {
 public:
  // Clocks within so much of each other agree: retention counts days.
  static constexpr std::int64_t kCloseNs = std::int64_t{5} * 60 * 1'000'000'000;

  // The machine's until the time is known.
  std::int64_t wall_ns() const override;
  Monotonic monotonic() const override { return base::real_clock().monotonic(); }

  // Wall time of the machine, less the time since it was switched on: clocks are compared by that,
  // whenever they were looked at.
  static std::int64_t machine_offset_ns();
  // `offsets_ns`: the same of other nodes' wall time, as far as known, less the time since this
  // machine was switched on; `nodes`: how many there are, with this one.
  void compare(std::vector<std::int64_t> offsets_ns, std::size_t nodes);
  // Whether most nodes agree on the time now.
  bool is_agreed() const { return is_agreed_.load(); }
  // Whether they ever did since this node was started.
  bool is_known() const { return is_known_.load(); }

 private:
  std::atomic<std::int64_t> offset_ns_{0};
  std::atomic<bool> is_agreed_{false};
  std::atomic<bool> is_known_{false};
};

}  // namespace lynxdb::node
