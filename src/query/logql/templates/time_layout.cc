#include "query/logql/templates/time_layout.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdlib>

#include "data/event/time/civil.h"
#include "query/logql/templates/layout_chunk.h"

namespace lynxdb::logql::templates {
namespace {

// Of two that start alike, the longer comes first.
constexpr auto kLayoutChunks = std::to_array<LayoutChunk>({
    {"January", Part::kMonthName},
    {"Jan", Part::kMonthName},
    {"Monday", Part::kWeekday},
    {"Mon", Part::kWeekday},
    {"MST", Part::kZoneName},
    {"2006", Part::kYear},
    {"002", Part::kYearDay},
    {"__2", Part::kYearDay},
    {"01", Part::kMonth},
    {"02", Part::kDay},
    {"03", Part::kHour12},
    {"04", Part::kMinute},
    {"05", Part::kSecond},
    {"06", Part::kShortYear},
    {"15", Part::kHour},
    {"1", Part::kMonth},
    {"2", Part::kDay},
    {"_2", Part::kDay},
    {"3", Part::kHour12},
    {"4", Part::kMinute},
    {"5", Part::kSecond},
    {"PM", Part::kHalfOfDay},
    {"pm", Part::kHalfOfDay},
    {"-07:00:00", Part::kOffset},
    {"-070000", Part::kOffset},
    {"-07:00", Part::kOffset},
    {"-0700", Part::kOffset},
    {"-07", Part::kOffset},
    {"Z07:00:00", Part::kOffset},
    {"Z070000", Part::kOffset},
    {"Z07:00", Part::kOffset},
    {"Z0700", Part::kOffset},
    {"Z07", Part::kOffset},
});

std::string offset_text(std::string_view layout, std::int32_t offset_s) {
  if (offset_s == 0 && layout[0] == 'Z') return "Z";
  const std::int32_t seconds = std::abs(offset_s);
  const std::string_view colon = layout.find(':') == std::string_view::npos ? "" : ":";
  std::string text = fmt::format("{}{:02}", offset_s < 0 ? '-' : '+', seconds / 3600);
  if (text.size() < layout.size()) text += fmt::format("{}{:02}", colon, seconds / 60 % 60);
  if (text.size() < layout.size()) text += fmt::format("{}{:02}", colon, seconds % 60);
  return text;
}

std::string fraction_text(std::string_view layout, std::int32_t nanos) {
  std::string text = fmt::format("{}{:09}", layout[0], nanos).substr(0, layout.size());
  if (layout[1] == '9') text.resize(text.find_last_not_of("0.,") + 1);  // npos + 1 is 0.
  return text;
}

std::string chunk_text(const LayoutChunk& chunk, const Time& time) {
  if (chunk.part == Part::kLiteral) return std::string(chunk.text);
  const std::int64_t local = time.seconds + time.offset_s;
  const std::int64_t days = event::floor_to(local, event::kSecondsPerDay) / event::kSecondsPerDay;
  const std::int64_t second = local - days * event::kSecondsPerDay;
  const event::CivilTime date = event::date_of_days(days);
  const auto number = [&](std::int64_t value) {
    if (chunk.text[0] == '_') return fmt::format("{:{}}", value, chunk.text.size());
    return fmt::format("{}{:0{}}", value < 0 ? "-" : "", std::abs(value), chunk.text.size());
  };
  const auto name = [&](std::string_view full) {
    return std::string(chunk.text.size() == 3 ? full.substr(0, 3) : full);
  };
  switch (chunk.part) {
    case Part::kYear:
      return number(date.year);
    case Part::kShortYear:
      return number(std::max(date.year, 0) % 100);
    case Part::kMonth:
      return number(date.month);
    case Part::kMonthName:
      return name(event::month_name(date.month));
    case Part::kDay:
      return number(date.day);
    case Part::kWeekday:
      return name(event::weekday_name(event::day_of_week(days)));
    case Part::kYearDay:
      return number(event::day_of_year(date));
    case Part::kHour:
      return number(second / 3600);
    case Part::kHour12:
      return number((second / 3600 + 11) % 12 + 1);
    case Part::kMinute:
      return number(second / 60 % 60);
    case Part::kSecond:
      return number(second % 60);
    case Part::kFraction:
      return fraction_text(chunk.text, time.nanos);
    case Part::kHalfOfDay:
      return second >= 43'200 ? std::string(chunk.text) : chunk.text == "PM" ? "AM" : "am";
    case Part::kZoneName:
      return time.zone.empty() ? offset_text("-0700", time.offset_s) : std::string(time.zone);
    default:
      return offset_text(chunk.text, time.offset_s);
  }
}

}  // namespace

LayoutChunk first_chunk(std::string_view layout) {
  if (starts_fraction(layout) && (layout[1] == '0' || layout[1] == '9')) {
    const std::size_t end = layout.find_first_not_of(layout[1], 1);
    if (!has_digit_at(layout, end)) return {layout.substr(0, end), Part::kFraction};
  }
  const bool continues_word = layout.size() > 3 && layout[3] >= 'a' && layout[3] <= 'z';
  for (const LayoutChunk& chunk : kLayoutChunks) {
    if (chunk.text[0] != layout[0] || !layout.starts_with(chunk.text) ||
        layout.starts_with("_2006"))
      continue;
    if (!continues_word || (chunk.text != "Jan" && chunk.text != "Mon")) return chunk;
  }
  return {layout.substr(0, 1)};
}

std::string format_time(std::string_view layout, const Time& time) {
  std::string out;
  while (!layout.empty()) {
    const LayoutChunk chunk = first_chunk(layout);
    out += chunk_text(chunk, time);
    layout.remove_prefix(chunk.text.size());
  }
  return out;
}

}  // namespace lynxdb::logql::templates
