#include "query/elastic/query/dates.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "data/event/time/timestamp.h"
#include "platform/base/ascii.h"
#include "platform/base/duration_units.h"
#include "query/elastic/json.h"
#include "query/expression/buckets/time_bucket.h"

namespace lynxdb::elastic {
namespace {

constexpr std::int64_t kMsPerDay = 86'400'000;

const base::DurationUnit* date_unit(std::string_view name) {
  return base::duration_unit(name, base::DurationSyntax::kElastic);
}

std::int64_t clamped_ns(std::int64_t ms) {
  return std::clamp<std::int64_t>(ms, 0, kLatestMs) * kNsPerMs;
}

// Takes the digits at the beginning; nullopt without any, or with too many.
std::optional<std::uint32_t> take_number(std::string_view& text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return number;
}

// Days and more keep the time that clocks show.
std::int64_t moved(std::int64_t ns, std::int64_t count, const base::DurationUnit& unit,
                   const event::TimeZone& zone) {
  const std::int64_t unit_ms = unit.ns / kNsPerMs;
  if (unit.months == 0 && unit_ms < kMsPerDay) return clamped_ns(ns / kNsPerMs + count * unit_ms);
  std::int64_t local_ms = ns / kNsPerMs + std::int64_t{zone.offset_at(ns)} * 1000;
  if (unit.months > 0) {
    const event::CivilTime date = event::civil_of(local_ms * kNsPerMs);
    const std::int64_t months = std::clamp<std::int64_t>(
        date.year * 12 + date.month - 1 + count * unit.months, 1900 * 12, 2300 * 12);
    const auto month = static_cast<std::int32_t>(months % 12 + 1);
    const std::int32_t day = std::min(date.day, event::days_in_month(months / 12, month));
    local_ms += kMsPerDay * (event::days_from_civil(months / 12, month, day) -
                             event::days_from_civil(date.year, date.month, date.day));
  }
  local_ms = clamped_ns(local_ms + count * unit_ms) / kNsPerMs;
  return clamped_ns(zone.utc_of_local(local_ms / 1000) * 1000 + local_ms % 1000);
}

TimeRange unit_around(std::int64_t ns, const base::DurationUnit& unit,
                      const event::TimeZone& zone) {
  const spl2::TimeSpan span{unit.ns, unit.months, ""};
  const std::int64_t start = query::floor_time(ns, span, zone);
  return {std::max<std::int64_t>(start, 0),
          query::next_bucket(start, span, zone).value_or(TimeRange::kNoEnd)};
}

// `steps`: "-1d+2h/h"
std::optional<TimeRange> calculated(std::int64_t ns, std::string_view steps,
                                    const event::TimeZone& zone) {
  TimeRange range{ns, ns + kNsPerMs};
  while (!steps.empty()) {
    const char sign = steps.front();
    steps.remove_prefix(1);
    const std::int64_t count = sign == '/' ? 1 : take_number(steps).value_or(1);
    const base::DurationUnit* unit = date_unit(steps.substr(0, 1));
    if (unit == nullptr || (sign != '/' && sign != '+' && sign != '-')) return std::nullopt;
    steps.remove_prefix(1);
    if (sign == '/') {
      range = unit_around(range.from_ns, *unit, zone);
      continue;
    }
    range = {moved(range.from_ns, sign == '-' ? -count : count, *unit, zone),
             moved(range.to_ns, sign == '-' ? -count : count, *unit, zone)};
  }
  return range;
}

bool begins_with_day(std::string_view text) {
  constexpr std::string_view kShape = "0000-00-00";
  return text.size() >= kShape.size() &&
         std::ranges::equal(kShape, text.substr(0, kShape.size()), [](char shape, char c) {
           return shape == '-' ? c == '-' : base::is_digit(c);
         });
}

std::optional<TimeRange> iso_range(std::string_view text, const event::TimeZone& zone) {
  if (!begins_with_day(text)) return std::nullopt;
  if (text < "1970") return TimeRange{0, 0};
  if (text >= "2200") return TimeRange{clamped_ns(kLatestMs), clamped_ns(kLatestMs)};
  const std::optional<std::int64_t> ns = event::parse_timestamp(text, {.zone = zone});
  if (!ns) return std::nullopt;
  // What is written ends where the zone begins.
  const std::size_t written = std::min(text.find_first_of("Zz+-", 10), text.size());
  if (written == 10) return unit_around(*ns, *date_unit("d"), zone);
  const std::int64_t length = written <= 16   ? 60'000 * kNsPerMs
                              : written <= 19 ? 1000 * kNsPerMs
                              : written <= 23 ? kNsPerMs
                                              : 1;
  return TimeRange{*ns, *ns + length};
}

std::optional<TimeRange> epoch_range(std::string_view text, bool counts_seconds) {
  const Result<double> number = Json{.scalar = std::string(text)}.number();
  if (!number) return std::nullopt;
  const double ms = std::clamp(*number * (counts_seconds ? 1000 : 1), -1e15, 1e15);
  const auto whole = static_cast<std::int64_t>(std::floor(ms));
  const bool is_second = counts_seconds && *number == std::floor(*number);
  return TimeRange{clamped_ns(whole), clamped_ns(whole + (is_second ? 1000 : 1))};
}

Result<DateFormat::Kind> format_kind(std::string_view name) {
  using Kind = DateFormat::Kind;
  if (name == "epoch_millis") return Kind::kEpochMillis;
  if (name == "epoch_second") return Kind::kEpochSeconds;
  const std::string_view plain = name.substr(name.starts_with("strict_") ? 7 : 0);
  if (plain == "date_optional_time_nanos") return Kind::kIsoNanos;
  if (plain == "date_optional_time" || plain == "date_time") return Kind::kIso;
  if (plain == "date" || plain == "yyyy-MM-dd") return Kind::kDay;
  return invalid(fmt::format("the date format [{}] is not supported", name),
                 "use epoch_millis, epoch_second, date, strict_date_optional_time or "
                 "strict_date_optional_time_nanos");
}

}  // namespace

Result<DateFormat> DateFormat::named(std::string_view names, std::string_view zone_name) {
  DateFormat format;
  for (bool is_first = true; !names.empty(); is_first = false) {
    const std::size_t end = std::min(names.find("||"), names.size());
    const Kind kind = TRY(format_kind(names.substr(0, end)));
    if (is_first) format.kind = kind;
    format.counts_seconds |= kind == Kind::kEpochSeconds;
    names.remove_prefix(std::min(end + 2, names.size()));
  }
  if (zone_name != "utc") format.zone = TRY(query::zone_named(zone_name));
  return format;
}

Result<TimeRange> DateFormat::read(std::string_view text, std::int64_t now_ns) const {
  std::optional<TimeRange> range;
  if (text.starts_with("now")) {
    range = calculated(clamped_ns(now_ns / kNsPerMs), text.substr(3), zone);
  } else {
    const std::size_t bars = text.find("||");
    range = epoch_range(text.substr(0, bars), counts_seconds);
    if (!range) range = iso_range(text.substr(0, bars), zone);
    if (range && bars != std::string_view::npos)
      range = calculated(range->from_ns, text.substr(bars + 2), zone);
  }
  if (range) return *range;
  return invalid(fmt::format("[{}] is not a valid date", text),
                 "write 2026-01-15T10:00:00Z, milliseconds since 1970, or now-1h");
}

std::string DateFormat::write(std::int64_t ns) const {
  if (kind == Kind::kEpochMillis) return std::to_string(event::floor_to(ns, kNsPerMs) / kNsPerMs);
  if (kind == Kind::kEpochSeconds) return std::to_string(ns / event::kNsPerSecond);
  const std::int32_t east_s = ns <= clamped_ns(kLatestMs) ? zone.offset_at(ns) : 0;
  const event::CivilTime time = event::civil_of(ns + east_s * event::kNsPerSecond);
  std::string text = fmt::format("{:04}-{:02}-{:02}", time.year, time.month, time.day);
  if (kind == Kind::kDay) return text;
  text += fmt::format("T{:02}:{:02}:{:02}.", time.hour, time.minute, time.second);
  const bool has_nanos = kind == Kind::kIsoNanos && time.nanosecond % kNsPerMs != 0;
  text += fmt::format("{:09}", time.nanosecond).substr(0, has_nanos ? 9 : 3);
  if (east_s == 0) return text + "Z";
  const std::int32_t minutes = std::abs(east_s) / 60;
  return text + fmt::format("{}{:02}:{:02}", east_s < 0 ? '-' : '+', minutes / 60, minutes % 60);
}

bool looks_like_date(std::string_view text) {
  return begins_with_day(text) || text == "now" ||
         (text.starts_with("now") && text.find_first_of("+-/") == 3);
}

Result<std::int64_t> read_duration_ms(std::string_view text) {
  constexpr std::int64_t kLongestMs = 50 * 366 * kMsPerDay;
  std::string_view rest = text.substr(text.starts_with('+') || text.starts_with('-') ? 1 : 0);
  const std::optional<std::uint32_t> count = take_number(rest);
  const base::DurationUnit* unit = date_unit(rest.empty() ? "ms" : rest);
  if (!count || unit == nullptr || unit->months > 0 || *count * (unit->ns / kNsPerMs) > kLongestMs)
    return invalid(fmt::format("[{}] is not a valid duration", text),
                   "write 500ms, 30s, 5m, 1h or 7d");
  return (text.starts_with('-') ? -unit->ns : unit->ns) / kNsPerMs * *count;
}

}  // namespace lynxdb::elastic
