// Where the buckets of date_histogram and histogram begin.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "query/elastic/aggregations/aggregation.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

struct CalendarInterval {
  std::string_view short_name;
  std::string_view name;
  std::string_view span;
};
constexpr auto kCalendarIntervals = std::to_array<CalendarInterval>({{"1s", "second", "1s"},
                                                                     {"1m", "minute", "1m"},
                                                                     {"1h", "hour", "1h"},
                                                                     {"1d", "day", "1d"},
                                                                     {"1w", "week", "1w"},
                                                                     {"1M", "month", "1mon"},
                                                                     {"1q", "quarter", "3mon"},
                                                                     {"1y", "year", "12mon"}});

Result<std::string> read_span(const Json& body) {
  const Json* fixed = body.find("fixed_interval");
  const Json* calendar = body.find("calendar_interval");
  if ((fixed == nullptr) == (calendar == nullptr))
    return invalid("[date_histogram] needs either [fixed_interval] or [calendar_interval]");
  if (fixed != nullptr) {
    const std::int64_t ms = TRY(read_duration_ms(TRY(fixed->text())));
    if (ms <= 0) return invalid("[fixed_interval] must be above 0");
    return fmt::format("{}ms", ms);
  }
  const std::string name = TRY(calendar->text());
  for (const CalendarInterval& interval : kCalendarIntervals)
    if (name == interval.short_name || name == interval.name) return std::string(interval.span);
  return invalid(fmt::format("[{}] is not a valid calendar interval", name),
                 "write 1m, 1h, 1d, 1w, 1M, 1q or 1y, or use fixed_interval");
}

// Fixed intervals count from 1970 in local time. time_bucket() begins weeks on Mondays, and knows
// no zone for spans that do not fit into days: those are shifted by the zone's offset at `when_ns`.
void align_fixed_interval(Grouping& grouping, std::int64_t when_ns) {
  const std::int64_t span_ns = grouping.span.ns;
  const bool is_weeks = span_ns % (7 * event::kNsPerDay) == 0;
  const bool fits_days = event::kNsPerDay % span_ns == 0 || span_ns % event::kNsPerDay == 0;
  if (is_weeks) grouping.shift_ns -= 4 * event::kNsPerDay;
  if (fits_days && !is_weeks) return;
  grouping.shift_ns -= grouping.zone.offset_at(when_ns) * event::kNsPerSecond;
  grouping.zone = {};
}

Result<> expect_list(const Json& body) {
  if (TRY(body.flag("keyed", false))) return invalid("[keyed] buckets are not supported");
  return {};
}

Result<const Json*> extended_bound(const Json& body, std::string_view end) {
  const Json* bounds = body.find("extended_bounds");
  if (bounds == nullptr) return bounds;
  TRY(bounds->expect({"min", "max"}));
  return bounds->find(end);
}

}  // namespace

Result<> read_date_histogram(const Json& body, std::int64_t now_ns, Grouping& grouping) {
  TRY(body.expect({"field", "fixed_interval", "calendar_interval", "offset", "time_zone", "format",
                   "extended_bounds", "min_doc_count", "order", "keyed"}));
  TRY(expect_list(body));
  const std::string zone_name = TRY(body.text("time_zone", ""));
  const std::string span = TRY(read_span(body));
  grouping.format = TRY(DateFormat::named(TRY(body.text("format", "")), zone_name));
  grouping.zone = grouping.format.zone;
  grouping.span = TRY(query::parse_time_span(span));
  grouping.shift_ns = TRY(read_duration_ms(TRY(body.text("offset", "0")))) * kNsPerMs;
  grouping.min_count = TRY(body.count("min_doc_count", 0));
  if (const Json* min = TRY(extended_bound(body, "min")))
    grouping.first_place = TRY(grouping.format.read(TRY(min->text()), now_ns)).from_ns;
  if (const Json* max = TRY(extended_bound(body, "max")))
    grouping.last_place = TRY(grouping.format.read(TRY(max->text()), now_ns)).from_ns;
  if (body.find("fixed_interval") != nullptr)
    align_fixed_interval(grouping, grouping.first_place.value_or(now_ns));
  for (std::optional<std::int64_t>* place : {&grouping.first_place, &grouping.last_place})
    if (*place)
      *place = query::floor_time(**place - grouping.shift_ns, grouping.span, grouping.zone);

  std::string time = TRY(Field::named(TRY(body.text("field")))).as_time();
  grouping.is_of_event_time = time == "_time";
  if (const std::int64_t ms = std::abs(grouping.shift_ns / kNsPerMs); ms != 0)
    time += fmt::format(
        " {} {}", grouping.shift_ns > 0 ? '-' : '+',
        ms % 1000 == 0 ? std::to_string(ms / 1000) : fmt::format("{}.{:03}", ms / 1000, ms % 1000));
  grouping.key = {fmt::format(R"(time_bucket({}, "{}"{}))", time, span,
                              grouping.zone.is_utc() ? "" : ", " + spl2::in_quotes(zone_name))};
  return {};
}

Result<> read_histogram(const Json& body, Grouping& grouping) {
  TRY(body.expect({"field", "interval", "offset", "missing", "extended_bounds", "min_doc_count",
                   "order", "keyed"}));
  TRY(expect_list(body));
  grouping.interval = TRY(TRY(body.need("interval"))->number());
  if (grouping.interval < 1e-9 || grouping.interval > 1e15)
    return invalid("[interval] of [histogram] must be from 1e-9 to 1e15");
  grouping.offset = std::fmod(TRY(body.number("offset", 0)), grouping.interval);
  grouping.min_count = TRY(body.count("min_doc_count", 0));
  const auto place = [&](double number) {
    return static_cast<std::int64_t>(
        std::clamp(std::floor((number - grouping.offset) / grouping.interval), -1e18, 1e18));
  };
  if (const Json* min = TRY(extended_bound(body, "min")))
    grouping.first_place = place(TRY(min->number()));
  if (const Json* max = TRY(extended_bound(body, "max")))
    grouping.last_place = place(TRY(max->number()));

  const Field field = TRY(Field::named(TRY(body.text("field"))));
  if (field.kind == Field::Kind::kTime)
    return invalid(fmt::format("[{}] is a date", field.name), "use a date_histogram");
  std::string number = fmt::format("tonumber({})", field.expression);
  if (grouping.offset != 0) {
    number += fmt::format(" - ({})", spl2::number_text(grouping.offset));
    // Arithmetic on a whole list gives null.
    if (field.is_stored) number = fmt::format("mvmap({}, {})", field.expression, number);
  }
  if (const Json* missing = body.find("missing"))
    number = fmt::format("coalesce({}, {})", number,
                         spl2::number_text(TRY(missing->number()) - grouping.offset));
  grouping.key = {number, event::text(event::ValueView::floating(grouping.interval))};
  return {};
}

}  // namespace lynxdb::elastic
