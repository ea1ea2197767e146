#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/time/civil.h"
#include "platform/base/text.h"
#include "query/logql/templates/layout_chunk.h"
#include "query/logql/templates/time_layout.h"

namespace lynxdb::logql::templates {
namespace {

class TimeReader {
 public:
  explicit TimeReader(std::string_view text) : rest_(text) {}

  bool read(std::string_view layout) {
    while (!layout.empty()) {
      const LayoutChunk chunk = first_chunk(layout);
      layout.remove_prefix(chunk.text.size());
      if (chunk.text == " ") layout = base::trim_start(layout, " ");
      if (!read_chunk(chunk)) return false;
      // Seconds may have a fraction that the layout does not mention.
      if (chunk.part == Part::kSecond && !has_fraction_next(layout)) read_fraction(".9");
    }
    return rest_.empty();
  }

  // As if the zone were UTC. Nullopt if there is no such day.
  std::optional<std::int64_t> local_seconds() const {
    std::int64_t days = event::days_from_civil(year_, month_.value_or(1), day_.value_or(1));
    if (year_day_) {
      days = event::days_from_civil(year_, 1, 1) + *year_day_ - 1;
      const event::CivilTime date = event::date_of_days(days);
      if (date.year != year_ || month_.value_or(date.month) != date.month ||
          day_.value_or(date.day) != date.day)
        return std::nullopt;
    } else if (day_.value_or(1) > event::days_in_month(year_, month_.value_or(1))) {
      return std::nullopt;
    }
    std::int64_t hour = hour_;
    if (is_afternoon_) hour = *is_afternoon_ ? hour % 12 + 12 : (hour == 12 ? 0 : hour);
    return days * event::kSecondsPerDay + (hour * 60 + minute_) * 60 + second_;
  }

  std::int32_t nanos() const { return nanos_; }
  std::optional<std::int32_t> offset_s() const { return offset_s_; }
  std::string_view zone_name() const { return zone_name_; }

 private:
  static bool has_fraction_next(std::string_view layout) {
    while (!layout.empty() && first_chunk(layout).part == Part::kLiteral) layout.remove_prefix(1);
    return !layout.empty() && first_chunk(layout).part == Part::kFraction;
  }

  bool take(std::string_view text) { return base::take_prefix(rest_, text); }

  bool read_digits(std::size_t least, std::size_t most, std::int32_t& value) {
    std::size_t count = 0;
    for (value = 0; count < most && has_digit_at(rest_, count); ++count)
      value = value * 10 + rest_[count] - '0';
    rest_.remove_prefix(count);
    return count >= least;
  }

  bool read_field(std::string_view layout, std::int32_t low, std::int32_t high,
                  std::int32_t& value) {
    for (const char c : layout)
      if (c == '_') take(" ");
    const std::size_t most = std::max<std::size_t>(layout.size(), 2);
    return read_digits(layout[0] == '0' ? most : 1, most, value) && value >= low && value <= high;
  }

  bool read_name(const LayoutChunk& chunk) {
    const bool is_month = chunk.part == Part::kMonthName;
    for (std::int32_t i = 0; i < (is_month ? 12 : 7); ++i) {
      std::string_view name = is_month ? event::month_name(i + 1) : event::weekday_name(i);
      if (chunk.text.size() == 3) name = name.substr(0, 3);
      if (!base::equal_ignoring_case(rest_.substr(0, name.size()), name)) continue;
      rest_.remove_prefix(name.size());
      if (is_month) month_ = i + 1;
      return true;
    }
    return false;
  }

  bool read_fraction(std::string_view layout) {
    const bool is_fixed = layout[1] == '0';
    if (!starts_fraction(rest_)) return !is_fixed;
    std::size_t end = 1;
    while (has_digit_at(rest_, end) && (!is_fixed || end < layout.size())) ++end;
    nanos_ = 0;
    for (std::size_t i = 1; i <= 9; ++i) nanos_ = nanos_ * 10 + (i < end ? rest_[i] - '0' : 0);
    rest_.remove_prefix(end);
    return !is_fixed || end == layout.size();
  }

  bool read_offset(std::string_view layout) {
    if (layout[0] == 'Z' && take("Z")) {
      zone_name_ = "UTC";
      return true;
    }
    const bool is_west = take("-");
    if (!is_west && !take("+")) return false;
    std::int32_t total = 0;
    layout.remove_prefix(1);
    for (std::int32_t unit = 3600; !layout.empty(); unit /= 60) {
      const std::size_t colons = layout[0] == ':' ? 1 : 0;
      std::int32_t count = 0;
      if (!take(layout.substr(0, colons)) || !read_field("00", 0, unit == 3600 ? 24 : 60, count))
        return false;
      total += count * unit;
      layout.remove_prefix(colons + 2);
    }
    offset_s_ = is_west ? -total : total;
    return true;
  }

  // Three capitals, four or five that end in T, or an offset in hours.
  bool read_zone_name() {
    zone_name_ = "UTC";
    if (take(zone_name_)) return true;
    const bool is_offset = rest_.starts_with('+') || rest_.starts_with('-');
    const std::string_view name =
        rest_.substr(0, is_offset ? rest_.find_first_not_of("0123456789", 1)
                                  : rest_.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ"));
    rest_.remove_prefix(name.size());
    zone_name_ = name;
    return name.size() == 3 || (name.size() > 3 && name.size() <= 5 && name.ends_with('T'));
  }

  bool read_chunk(const LayoutChunk& chunk) {
    const std::string_view layout = chunk.text;
    switch (chunk.part) {
      case Part::kYear:
        return read_digits(4, 4, year_);
      case Part::kShortYear:
        if (!read_digits(2, 2, year_)) return false;
        year_ += year_ >= 69 ? 1900 : 2000;
        return true;
      case Part::kMonth:
        return read_field(layout, 1, 12, month_.emplace());
      case Part::kMonthName:
      case Part::kWeekday:
        return read_name(chunk);
      case Part::kDay:
        return read_field(layout, 1, 31, day_.emplace());
      case Part::kYearDay:
        return read_field(layout, 1, 366, year_day_.emplace());
      case Part::kHour:
        return read_field(layout, 0, 23, hour_);
      case Part::kHour12:
        return read_field(layout, 0, 12, hour_);
      case Part::kMinute:
        return read_field(layout, 0, 59, minute_);
      case Part::kSecond:
        return read_field(layout, 0, 59, second_);
      case Part::kFraction:
        return read_fraction(layout);
      case Part::kHalfOfDay:
        return is_afternoon_.emplace(take(layout)) || take(layout == "PM" ? "AM" : "am");
      case Part::kZoneName:
        return read_zone_name();
      case Part::kOffset:
        return read_offset(layout);
      case Part::kLiteral:
        break;
    }
    if (layout != " ") return take(layout);
    const bool has_space = rest_.empty() || rest_[0] == ' ';
    rest_ = base::trim_start(rest_, " ");
    return has_space;
  }

  std::string_view rest_;
  std::int32_t year_ = 0;
  std::optional<std::int32_t> month_;
  std::optional<std::int32_t> day_;
  std::optional<std::int32_t> year_day_;
  std::int32_t hour_ = 0;
  std::int32_t minute_ = 0;
  std::int32_t second_ = 0;
  std::int32_t nanos_ = 0;
  std::optional<bool> is_afternoon_;
  std::optional<std::int32_t> offset_s_;
  std::string_view zone_name_;
};

}  // namespace

std::optional<Time> parse_time(std::string_view layout, std::string_view text,
                               const event::TimeZone& zone, std::string& zone_name) {
  TimeReader reader(text);
  const auto local = reader.read(layout) ? reader.local_seconds() : std::nullopt;
  if (!local) return std::nullopt;
  Time time{*local, reader.nanos(), 0, reader.zone_name()};
  if (time.zone == "UTC") return time;
  auto offset_s = reader.offset_s();
  // Like Go, this takes an abbreviation that `zone` does not have for UTC.
  if (!offset_s && !time.zone.empty())
    offset_s = zone.offset_of_abbreviation(time.zone).value_or(0);
  time.seconds = offset_s ? *local - *offset_s : zone.utc_of_local(*local);
  const std::int64_t ns =
      std::clamp(time.seconds, -event::kEpochSecondsMax, event::kEpochSecondsMax) *
      event::kNsPerSecond;
  time.offset_s = offset_s.value_or(zone.offset_at(ns));
  if (time.zone.empty() && time.offset_s == zone.offset_at(ns)) {
    zone_name = zone.abbreviation_at(ns);
    time.zone = zone_name;
  }
  return time;
}

}  // namespace lynxdb::logql::templates
