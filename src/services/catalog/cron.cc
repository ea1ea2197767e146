#include "services/catalog/cron.h"

#include <absl/strings/str_split.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "platform/base/numbers.h"

namespace lynxdb::catalog {
namespace {

enum CronField : std::uint8_t { kCronMinute, kCronHour, kCronDay, kCronMonth, kCronWeekday };

struct CronRange {
  std::string_view name;
  int low;
  int high;
  std::int32_t (*of_name)(std::string_view) = nullptr;
};

constexpr std::array<CronRange, 5> kCronRanges = {{{"minute", 0, 59},
                                                   {"hour", 0, 23},
                                                   {"day of the month", 1, 31},
                                                   {"month", 1, 12, event::month_of_name},
                                                   {"weekday", 0, 7, event::weekday_of_name}}};

// `*`, N or N-M, each with an optional /STEP. False if it is none of these.
bool add_cron_item(std::string_view item, const CronRange& range, std::bitset<60>& values) {
  const auto value_of = [&](std::string_view word) {
    return base::to_number<int>(word).value_or(range.of_name != nullptr ? range.of_name(word) : -1);
  };
  const std::size_t slash = item.find('/');
  const bool has_step = slash != std::string_view::npos;
  const int step = has_step ? base::to_number<int>(item.substr(slash + 1)).value_or(0) : 1;
  const std::string_view span = item.substr(0, slash);
  const std::size_t dash = span.find('-');
  const int first = span == "*" ? range.low : value_of(span.substr(0, dash));
  int last = span == "*" || has_step ? range.high : first;
  if (dash != std::string_view::npos) last = value_of(span.substr(dash + 1));
  if (range.high == 7 && first > 0 && last == 0) last = 7;  // As in SAT-SUN.
  if (first < range.low || last < first || last > range.high || step < 1 || step > range.high)
    return false;
  for (int value = first; value <= last; value += step) values.set(static_cast<std::size_t>(value));
  return true;
}

}  // namespace

Result<Cron> Cron::parse(std::string_view text, std::string_view zone) {
  static const std::map<std::string_view, std::string_view> kWords = {{"@hourly", "0 * * * *"},
                                                                      {"@daily", "0 0 * * *"},
                                                                      {"@weekly", "0 0 * * 0"},
                                                                      {"@monthly", "0 0 1 * *"},
                                                                      {"@yearly", "0 0 1 1 *"}};
  const auto refuse = [&](const std::string& why) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("the schedule '{}' {}", text, why),
                 "write MINUTE HOUR DAY MONTH WEEKDAY, as in '0 8 * * MON', or @hourly or @daily"};
  };
  const std::vector<std::string> words =
      absl::StrSplit(std::string(kWords.contains(text) ? kWords.at(text) : text),
                     absl::ByAnyChar(" \t"), absl::SkipEmpty());
  if (words.size() != kCronRanges.size()) return refuse("does not have five fields");
  Cron cron;
  for (std::size_t at = 0; at < words.size(); ++at) {
    const CronRange& range = kCronRanges[at];
    for (const std::string& item : std::vector<std::string>(absl::StrSplit(words[at], ',')))
      if (!add_cron_item(item, range, cron.fields_[at]))
        return refuse(fmt::format("has '{}' as its {}, which goes from {} to {}", item, range.name,
                                  range.low, range.high));
  }
  if (cron.fields_[kCronWeekday][7]) cron.fields_[kCronWeekday].set(0);
  cron.takes_either_day_ = words[kCronDay][0] != '*' && words[kCronWeekday][0] != '*';
  if (cron.next(0) == INT64_MAX) return refuse("names a date that never comes");
  if (!zone.empty()) cron.zone_ = TRY(event::TimeZone::named(zone));
  return cron;
}

bool Cron::matches_day(std::int64_t days) const {
  const event::CivilTime date = event::date_of_days(days);
  const bool is_day = fields_[kCronDay][static_cast<std::size_t>(date.day)];
  const bool is_weekday = fields_[kCronWeekday][static_cast<std::size_t>(event::day_of_week(days))];
  return fields_[kCronMonth][static_cast<std::size_t>(date.month)] &&
         (takes_either_day_ ? is_day || is_weekday : is_day && is_weekday);
}

// Near a change of the clocks, a later local time can be an earlier instant. So this looks at the
// local times up to kShiftS before `after_ns` and after the first match.
std::int64_t Cron::next(std::int64_t after_ns) const {
  constexpr std::int64_t kShiftS = std::int64_t{3} * 3600;
  const std::int64_t after_s = after_ns / event::kNsPerSecond;
  const std::int64_t from_s = after_s + zone_.offset_at(after_ns) - kShiftS;
  const bool is_hourly = fields_[kCronHour].count() == 24;
  std::int64_t best_s = event::kEpochSecondsMax;
  std::int64_t until_s = event::kEpochSecondsMax;
  for (std::int64_t day = from_s / event::kSecondsPerDay; day * event::kSecondsPerDay < until_s;
       ++day) {
    if (!matches_day(day)) continue;
    for (std::size_t minute = 0; minute < 1440; ++minute) {
      if (!fields_[kCronHour][minute / 60] || !fields_[kCronMinute][minute % 60]) continue;
      const auto local_s = (day * event::kSecondsPerDay) + static_cast<std::int64_t>(minute * 60);
      if (local_s < from_s || local_s >= until_s) continue;
      std::int64_t repeat_s = 0;
      std::int64_t tick_s = zone_.utc_of_local(local_s, &repeat_s);
      if (tick_s <= after_s && is_hourly) tick_s += repeat_s;
      if (tick_s <= after_s) continue;
      best_s = std::min(best_s, tick_s);
      until_s = std::min(until_s, local_s + kShiftS);
    }
  }
  return best_s == event::kEpochSecondsMax ? INT64_MAX : best_s * event::kNsPerSecond;
}

}  // namespace lynxdb::catalog
