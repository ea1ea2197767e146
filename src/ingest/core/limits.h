// What every way in keeps to.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/time/time_zone.h"
#include "platform/retention/now.h"
#include "platform/retention/rules.h"

namespace lynxdb::ingest {

// What names the source of an event from a container (ingest.source_names).
enum class SourceNames : std::uint8_t { kLegacy, kContainer };

struct IngestLimits {
  std::size_t body_bytes_max = 10U << 20U;  // Unpacked.
  std::size_t line_bytes_max = 1U << 20U;
  std::size_t fields_max = 10'000;
  event::TimeZone zone{};
  bool joins_lines = true;                 // Of text whose events begin with a time.
  std::vector<std::string> time_fields{};  // ParserOptions::time_fields
  std::uint64_t requests_per_second = 0;   // Per client; 0 = no limit.
  // Older events are refused (expiry.h). Never null.
  retention::PolicyPtr retention = retention::fixed_policy({});
  std::chrono::nanoseconds dedup_window{std::chrono::hours(24)};
  std::optional<bool> container_sources{};  // ingest.source_names; none: only in new stores.
  // If set, Ingester::limits() takes `retention` from it.
  std::function<retention::PolicyPtr()> current_retention{};
  // If set, Ingester::limits() takes the next two from it.
  std::function<retention::Now()> current_time{};
  // Ages are measured up to this time at most, so a clock that is ahead expires no new event.
  std::int64_t expiry_max_ns = std::numeric_limits<std::int64_t>::max();
  // The earliest time of receipt, so a clock that is behind dates no new event in the past.
  std::int64_t receipt_min_ns = 0;
  bool keeps_copies = true;  // Record::copied_fields. The roles of release 0.11 do not hide them.

  std::int64_t receipt_ns(std::int64_t wall_ns) const { return std::max(wall_ns, receipt_min_ns); }
  std::int64_t expiry_ns(std::int64_t now_ns) const { return std::min(now_ns, expiry_max_ns); }
};

}  // namespace lynxdb::ingest
