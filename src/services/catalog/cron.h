// The times that a cron expression names in a time zone.
//
// A time that the clocks skip is read as if they had not changed, so 02:30 becomes 03:30. One that
// they repeat counts once, unless the expression matches every hour.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>

#include "data/event/time/time_zone.h"
#include "platform/base/result.h"

namespace lynxdb::catalog {

// An immutable value.
class Cron {
 public:
  // Five fields, or a word such as @daily. Any bytes. An empty `zone` is UTC. Errors:
  // kInvalidArgument, also for a date that never comes.
  static Result<Cron> parse(std::string_view text, std::string_view zone);

  // The first tick later than `after_ns`, or INT64_MAX if 64 bits hold none.
  std::int64_t next(std::int64_t after_ns) const;
  const event::TimeZone& zone() const { return zone_; }

 private:
  bool matches_day(std::int64_t days) const;

  std::array<std::bitset<60>, 5> fields_;
  bool takes_either_day_ = false;  // Both the day of the month and that of the week are given.
  event::TimeZone zone_;
};

}  // namespace lynxdb::catalog
