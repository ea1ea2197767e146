// Which segments retention deletes, and what a change of the rules would cost.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/retention/rules.h"

namespace lynxdb::metadata {

// Why events are deleted, as shown in logs and the API.
inline constexpr std::string_view kByAge = "retention";
inline constexpr std::string_view kByIndexSize = "max_size";
inline constexpr std::string_view kByTotalSize = "storage.max_size";
inline constexpr std::string_view kByDrop = "drop";

// Events before this time have expired.
std::int64_t expiry_border_ns(std::chrono::seconds period, std::int64_t now_ns);

// Of one index.
struct ExpiredSegments {
  std::string_view reason;
  std::vector<SegmentPtr> segments;
};

struct ExpiryPlan {
  std::vector<ExpiredSegments> expired;
  // A size limit never deletes the last segment it applies to, so it may stay exceeded.
  std::vector<std::string> warnings;
};

// Size limits evict in the order of arrival (arrival.h). The total size leaves out `_audit` and the
// indexes that are immutable in `records`.
// Takes time proportional to the number of indexes and of expired segments.
ExpiryPlan plan_expiry(const Segments& segments, const retention::Rules& rules, std::int64_t now_ns,
                       const Records& records = {});

// Events of one index that are deleted at `at_ns`.
struct Loss {
  std::string index;
  std::string_view reason;
  std::int64_t at_ns = 0;
  std::uint64_t events = 0;
  std::uint64_t bytes = 0;
  std::int64_t first_ns = std::numeric_limits<std::int64_t>::max();
  std::int64_t last_ns = std::numeric_limits<std::int64_t>::min();
  bool is_exact = true;  // Otherwise an upper bound, because a segment is only partly affected.

  void add(const SegmentEntry& segment);
};

// What `before` would keep at `at_ns` and `after` would not. `unflushed` describes the events that
// are in no segment yet, by their index, number and times.
std::vector<Loss> forecast_losses(const Segments& segments, std::span<const SegmentEntry> unflushed,
                                  const retention::Rules& before, const retention::Rules& after,
                                  std::int64_t at_ns, const Records& records = {});

// "up to 12 events of the index web"
std::string loss_text(const Loss& loss);

}  // namespace lynxdb::metadata
