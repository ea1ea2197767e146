// The current time, for code that destroys data on a deadline.
#pragma once

#include <algorithm>
#include <cstdint>

namespace lynxdb::retention {

// The two times are equal unless the wall clock has jumped (trusted_time.h). Then either may be
// right, so callers take whichever keeps data longer.
struct Now {
  std::int64_t wall_ns = 0;
  std::int64_t trusted_ns = 0;
  bool is_known = true;

  // Compare deadlines and ages with this. At 0, nothing has expired.
  std::int64_t earliest_ns() const { return is_known ? std::min(wall_ns, trusted_ns) : 0; }
  // Start grace and undo periods from this.
  std::int64_t latest_ns() const { return std::max(wall_ns, trusted_ns); }
};

// For a clock that nothing checks.
inline Now trust(std::int64_t wall_ns) { return {wall_ns, wall_ns}; }

}  // namespace lynxdb::retention
