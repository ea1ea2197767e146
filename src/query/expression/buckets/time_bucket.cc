#include "query/expression/buckets/time_bucket.h"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "data/event/time/civil.h"
#include "platform/base/check.h"
#include "query/spl2/syntax/duration.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kWeekNs = 7 * event::kNsPerDay;
// 1970-01-05, the first Monday.
constexpr std::int64_t kFirstMondayNs = 4 * event::kNsPerDay;
constexpr std::int64_t kTimeMin = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kTimeMax = std::numeric_limits<std::int64_t>::max();

// Whole weeks count from a Monday, everything else from 1970-01-01.
constexpr std::int64_t origin_of(std::int64_t span_ns) {
  return span_ns % kWeekNs == 0 ? kFirstMondayNs : 0;
}

// How far `value` is above the multiple of `step` below it.
constexpr std::int64_t rest_of(std::int64_t value, std::int64_t step) {
  const std::int64_t rest = value % step;
  return rest < 0 ? rest + step : rest;
}

std::int64_t floor_fixed(std::int64_t ns, std::int64_t span_ns) {
  const std::int64_t origin = origin_of(span_ns);
  std::int64_t since = 0;
  if (__builtin_sub_overflow(ns, origin, &since)) return kTimeMin;
  std::int64_t start = 0;
  if (__builtin_sub_overflow(since, rest_of(since, span_ns), &start)) return kTimeMin;
  return start + origin;  // At most ns: cannot overflow.
}

// The first instant of a month counted from January 1970; nullopt outside the clock.
std::optional<std::int64_t> start_of_month(std::int64_t month) {
  const std::int64_t year = event::floor_to(month, 12) / 12;
  const std::int64_t days =
      event::days_from_civil(1970 + year, static_cast<std::int32_t>(month - year * 12) + 1, 1);
  std::int64_t start = 0;
  if (__builtin_mul_overflow(days, event::kNsPerDay, &start)) return std::nullopt;
  return start;
}

// The first month of the bucket that holds `ns`.
std::int64_t bucket_month(std::int64_t ns, std::int32_t months) {
  const event::CivilTime date = event::date_of_days(event::days_of(ns));
  const std::int64_t month = (date.year - std::int64_t{1970}) * 12 + date.month - 1;
  return event::floor_to(month, months);
}

constexpr std::int64_t kHourNs = 3'600 * event::kNsPerSecond;

// Times so near the ends of the clock that a zone would lead beyond them are in UTC.
bool has_local_time(std::int64_t ns, const event::TimeZone& zone) {
  return !zone.is_utc() && ns >= 0 && ns < kTimeMax - 2 * event::kNsPerDay;
}

bool is_local(const spl2::TimeSpan& span) {
  return span.months > 0 || span.ns % event::kNsPerDay == 0 || event::kNsPerDay % span.ns == 0;
}

// Whether clocks are set by multiples of the span: then it can be counted through such a change.
bool divides_hour(const spl2::TimeSpan& span) { return span.months == 0 && kHourNs % span.ns == 0; }

std::int64_t local_of(std::int64_t ns, const event::TimeZone& zone) {
  return ns + zone.offset_at(ns) * event::kNsPerSecond;
}

std::int64_t utc_of(std::int64_t local_ns, const event::TimeZone& zone) {
  return zone.utc_of_local(local_ns / event::kNsPerSecond) * event::kNsPerSecond +
         local_ns % event::kNsPerSecond;
}

std::int64_t floor_local(std::int64_t ns, const spl2::TimeSpan& span, const event::TimeZone& zone) {
  const std::int64_t local = local_of(ns, zone);
  const std::int64_t start = floor_time(local, span);
  return divides_hour(span) ? ns - (local - start) : std::min(utc_of(start, zone), ns);
}

}  // namespace

std::int64_t floor_time(std::int64_t ns, const spl2::TimeSpan& span, const event::TimeZone& zone) {
  LYNXDB_CHECK(span.months > 0 || span.ns > 0);
  if (has_local_time(ns, zone) && is_local(span)) return floor_local(ns, span, zone);
  if (span.months == 0) return floor_fixed(ns, span.ns);
  return start_of_month(bucket_month(ns, span.months)).value_or(kTimeMin);
}

std::optional<std::int64_t> next_bucket(std::int64_t start_ns, const spl2::TimeSpan& span,
                                        const event::TimeZone& zone) {
  if (has_local_time(start_ns, zone) && is_local(span) && !divides_hour(span)) {
    const std::optional<std::int64_t> next = next_bucket(local_of(start_ns, zone), span);
    return next ? std::optional(utc_of(*next, zone)) : next;
  }
  if (has_local_time(start_ns, zone) && divides_hour(span)) return start_ns + span.ns;
  if (span.months > 0) return start_of_month(bucket_month(start_ns, span.months) + span.months);
  std::int64_t next = 0;
  if (__builtin_add_overflow(start_ns, span.ns, &next)) return std::nullopt;
  // The very first bucket may start before the clock does and be shorter.
  return floor_fixed(next, span.ns) > start_ns ? floor_fixed(next, span.ns) : next;
}

void floor_times(std::span<std::int64_t> ns, const spl2::TimeSpan& span,
                 const event::TimeZone& zone) {
  LYNXDB_CHECK(span.months > 0 || span.ns > 0);
  // Logs are nearly sorted: most times fall into the bucket of the one before, which saves a
  // division each.
  std::int64_t start = kTimeMax;
  std::int64_t end = kTimeMin;
  for (std::int64_t& time : ns) {
    if (time < start || time >= end) {
      start = floor_time(time, span, zone);
      end = next_bucket(start, span, zone).value_or(kTimeMin);
    }
    time = start;
  }
}

Result<spl2::TimeSpan> parse_time_span(std::string_view text) {
  if (std::optional<spl2::TimeSpan> span = spl2::parse_time_span(text)) return *std::move(span);
  return Error{ErrorCode::kInvalidArgument, "'" + std::string(text) + "' is not a time span",
               "30s, 5m, 1h, 1d, 1w or 1mon"};
}

Result<event::TimeZone> zone_named(std::string_view name) {
  return name.empty() ? Result<event::TimeZone>(event::TimeZone()) : event::TimeZone::named(name);
}

}  // namespace lynxdb::query
