// Functions and methods on times. The local zone is UTC, so that all nodes agree.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "data/event/time/civil.h"
#include "data/event/time/time_zone.h"
#include "platform/base/numbers.h"
#include "query/logql/templates/functions.h"
#include "query/logql/templates/time_layout.h"

namespace lynxdb::logql::templates {
namespace {

// Go's zero time, 0001-01-01, stands for text that is not a time.
constexpr std::int64_t kZeroTimeSeconds = -62'135'596'800;

Time time_of_ticks(std::int64_t ticks, std::int64_t per_second) {
  const std::int64_t borrow = ticks % per_second < 0 ? 1 : 0;
  const std::int64_t rest = ticks % per_second + borrow * per_second;
  return {ticks / per_second - borrow,
          static_cast<std::int32_t>(rest * (event::kNsPerSecond / per_second))};
}

// An overflow wraps around.
template <std::int64_t PerSecond>
std::int64_t ticks_of(const Time& time) {
  return static_cast<std::int64_t>(
      static_cast<std::uint64_t>(time.seconds) * PerSecond +
      static_cast<std::uint64_t>(time.nanos / (event::kNsPerSecond / PerSecond)));
}

template <std::int64_t PerSecond>
Returned epoch_text(const Call& call) {
  return call.keep(std::to_string(ticks_of<PerSecond>(call.time(0))));
}

template <std::int64_t PerSecond>
Returned epoch_number(const Call& call) {
  return Integer{ticks_of<PerSecond>(call.time(0)), Integer::Type::kInt64};
}

// The number of digits gives the unit.
Returned time_of_epoch(const Call& call) {
  const std::string_view text = call.text(0);
  const std::optional<std::int64_t> ticks = base::to_number<std::int64_t>(text);
  const std::size_t digits = ticks ? text.size() : 0;
  if (digits == 5) return Time{*ticks * event::kSecondsPerDay};
  if (digits == 10) return Time{*ticks};
  if (digits == 13) return time_of_ticks(*ticks, 1000);
  if (digits == 16) return time_of_ticks(*ticks, 1'000'000);
  if (digits == 19) return time_of_ticks(*ticks, event::kNsPerSecond);
  return render_error("expected an integer of 5, 10, 13, 16 or 19 digits");
}

Returned formatted_time(const Call& call, std::string_view layout, const Time& time) {
  TRY(call.scratch.spend(kStepWork * layout.size()));
  return call.keep(format_time(layout, time));
}

// As in Loki, anything but a time or an integer means now.
Returned date_text(const Call& call) {
  Time time = time_of_ticks(call.input.now_ns, event::kNsPerSecond);
  if (const auto* given = std::get_if<Time>(&call.arguments[1]))
    time = {given->seconds, given->nanos};
  if (const auto* seconds = std::get_if<Integer>(&call.arguments[1])) time = {seconds->value};
  if (time.seconds < -kTimeSecondsMax || time.seconds > kTimeSecondsMax)
    return render_error("the number of seconds is out of range");
  return formatted_time(call, call.text(0), time);
}

Returned parsed_time(const Call& call, std::string_view text, const event::TimeZone& zone) {
  TRY(call.scratch.spend(kStepWork * call.text(0).size()));
  std::string zone_name;
  Time time = parse_time(call.text(0), text, zone, zone_name).value_or(Time{kZeroTimeSeconds});
  if (!zone_name.empty()) time.zone = TRY(call.scratch.keep(std::move(zone_name)));
  return time;
}

// As in Loki, an unknown zone is UTC.
Returned parsed_time_in_zone(const Call& call) {
  TRY(call.scratch.spend(kStepWork * 64));
  const auto zone = event::TimeZone::named(call.text(1));
  return parsed_time(call, call.text(2), zone && !zone->is_fixed() ? *zone : event::TimeZone{});
}

constexpr auto kTimeFunctions = std::to_array<Function>({
    {"__timestamp__", "",
     [](const Call& call) -> Returned {
       return time_of_ticks(call.input.time_ns, event::kNsPerSecond);
     },
     true},
    {"now", "",
     [](const Call& call) -> Returned {
       return time_of_ticks(call.input.now_ns, event::kNsPerSecond);
     },
     true},
    {"toDate", "ss", [](const Call& call) { return parsed_time(call, call.text(1), {}); }, true},
    {"toDateInZone", "sss", parsed_time_in_zone, true},
    {"unixToTime", "s", time_of_epoch, true},
    {"date", "sa", date_text},
    {"unixEpoch", "t", epoch_text<1>},
    {"unixEpochMillis", "t", epoch_text<1000>},
    {"unixEpochNanos", "t", epoch_text<event::kNsPerSecond>},
    {".Unix", "t", epoch_number<1>},
    {".UnixMilli", "t", epoch_number<1000>},
    {".UnixMicro", "t", epoch_number<1'000'000>},
    {".UnixNano", "t", epoch_number<event::kNsPerSecond>},
    {".UTC", "t",
     [](const Call& call) -> Returned { return Time{call.time(0).seconds, call.time(0).nanos}; },
     true},
    {".Format", "ts",
     [](const Call& call) { return formatted_time(call, call.text(1), call.time(0)); }},
});

}  // namespace

std::span<const Function> time_functions() { return kTimeFunctions; }

}  // namespace lynxdb::logql::templates
