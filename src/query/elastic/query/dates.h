// Dates as requests write them and answers show them. Errors: kInvalidArgument.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/time/time_zone.h"
#include "platform/base/result.h"
#include "query/elastic/events.h"

namespace lynxdb::elastic {

inline constexpr std::int64_t kNsPerMs = 1'000'000;
// Dates outside 1970 to 2200 are moved to these ends, so that sums of them fit 64 bits.
inline constexpr std::int64_t kLatestMs = 7'258'118'400'000;

struct DateFormat {
  enum class Kind : std::uint8_t { kIso, kIsoNanos, kDay, kEpochMillis, kEpochSeconds };

  Kind kind = Kind::kIso;
  bool counts_seconds = false;  // Numbers that are read are seconds.
  event::TimeZone zone{};

  // `names`: "strict_date_optional_time||epoch_millis". Both may be empty.
  static Result<DateFormat> named(std::string_view names, std::string_view zone_name = "");

  // All of the time that a date stands for: a millisecond, the day of `2026-01-15`, the hour of
  // `now-1d/h`.
  Result<TimeRange> read(std::string_view text, std::int64_t now_ns) const;
  std::string write(std::int64_t ns) const;
};

// Whether a value is meant as a date, though nothing says so: `2026-01-15`, `now-1h`.
bool looks_like_date(std::string_view text);

// "30s", "-6h", up to 50 years; in ms.
Result<std::int64_t> read_duration_ms(std::string_view text);

}  // namespace lynxdb::elastic
