#include "data/event/time/clock_lines.h"

#include <algorithm>
#include <cstdlib>

#include "data/event/time/rare_formats.h"
#include "data/event/time/repeated_hour.h"
#include "data/event/time/timestamp_parts.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

// Lines of several threads cross.
constexpr std::int64_t kCrossingMax = 5 * kNsPerSecond;
// Of no meaning but that there is one.
constexpr std::int64_t kSomeDay = 1'700'000'000 * kNsPerSecond;

std::size_t behind_colours(std::string_view line, std::size_t at) {
  while (line.substr(at).starts_with("\x1b[")) {
    const std::size_t end = line.find('m', at);
    if (end == std::string_view::npos) break;
    at = end + 1;
  }
  return at;
}

// `INFO  `, `[INFO] `, `WARN: `
std::size_t behind_level(std::string_view line, std::size_t at) {
  constexpr std::size_t kLevelBytesMax = 8;
  constexpr std::string_view kEnds = " ]:\t";
  std::size_t end = line.substr(at).starts_with('[') ? at + 1 : at;
  const std::size_t word = end;
  while (end < line.size() && base::is_upper(line[end])) ++end;
  if (end == word || end - word > kLevelBytesMax) return at;
  const std::size_t next = line.find_first_not_of(kEnds, end);
  return next == end || next == std::string_view::npos ? at : next;
}

// `[main] `, `(c) (34:F8) `: what stands in brackets and is no time.
std::size_t behind_groups(std::string_view line, std::size_t at) {
  constexpr int kGroupsMax = 3;
  constexpr std::size_t kGroupBytesMax = 40;
  constexpr std::size_t kClockBytes = 8;
  for (int groups = 0; groups < kGroupsMax && line.size() - at > 1; ++groups) {
    const bool is_square = line[at] == '[';
    if (!is_square && line[at] != '(') break;
    const std::size_t size = line.substr(at, kGroupBytesMax).find(is_square ? ']' : ')');
    if (size == std::string_view::npos) break;
    if (is_digit(line[at + 1]) && (is_square || size > kClockBytes)) break;
    const std::size_t next = line.find_first_not_of(' ', at + size + 1);
    if (next == at + size + 1 || next == std::string_view::npos) break;
    at = next;
  }
  return at;
}

// Not the beginning of an address, of a range, or of what subtitles show.
bool ends_clock(const char* p, const char* end) {
  if (p != end && *p == '\x1b') return true;  // A terminal's colours.
  if (!ends_item(p, end)) return false;
  if (p != end && *p == ':') return p + 1 == end || is_space(p[1]);
  return !std::string_view(p, static_cast<std::size_t>(end - p)).starts_with(" -->");
}

// `10:30` may be a score. With AM or PM, in square brackets, and before who says it in a chat it is
// a time.
bool is_clear_without_seconds(const char* begin, const char* after, const TimestampText& text) {
  if (is_alpha(after[-1])) return true;
  const std::string_view rest(after, static_cast<std::size_t>(text.end - after));
  if (begin != text.begin && begin[-1] == '[') return rest.starts_with(']');
  return rest.starts_with(" <") || rest.starts_with(" -!- ") || rest.starts_with(" * ");
}

// By how many days the date changes from one time of day to the next.
std::int64_t days_between(std::int64_t before, std::int64_t after) {
  constexpr std::int64_t kMinute = 60 * kNsPerSecond;
  constexpr std::int64_t kHour = 60 * kMinute;
  const std::int64_t back = before - after;
  if (back <= kCrossingMax) return back <= kCrossingMax - kNsPerDay ? -1 : 0;
  const bool ends_summer_time = after < 3 * kHour && std::abs(back - kHour) <= kMinute;
  return ends_summer_time ? 0 : 1;
}

// ` 0|api  | 2026-01-15T10:30:00: text`, after the time of day that `pm2 logs --timestamp` adds.
bool has_date_behind_name(std::string_view rest) {
  constexpr std::size_t kNameBytesMax = 64;
  const std::size_t bar = rest.substr(0, kNameBytesMax).find("| ");
  if (bar == std::string_view::npos) return false;
  const std::size_t id_end = rest.find_first_not_of(" 0123456789");
  const bool has_id = id_end > 1 && id_end < bar && rest[id_end] == '|';
  if (!has_id && !rest.starts_with(" PM2 ")) return false;
  const auto time = find_timestamp(rest.substr(bar + 2), {.receipt_ns = kSomeDay});
  return time && time->begin <= 1;
}

}  // namespace

std::size_t clock_place(std::string_view line) {
  if (line.empty() || is_digit(line.front()) || is_space(line.front())) return 0;
  constexpr std::string_view kTop = "top - ";  // The screens of top.
  if (line.starts_with(kTop)) return kTop.size();
  std::size_t at = behind_colours(line, 0);
  at = behind_colours(line, behind_groups(line, behind_level(line, at)));
  if (at < line.size() && (line[at] == '[' || line[at] == '(')) ++at;
  return behind_colours(line, at);
}

std::optional<FoundTimestamp> clock_at_start(std::string_view line,
                                             const TimestampDefaults& defaults) {
  const std::size_t begin = clock_place(line);
  const char* const p = line.data() + begin;
  const char* const end = line.data() + line.size();
  if (end - p < 6 || !is_digit(*p) || (p[1] != ':' && p[2] != ':')) return std::nullopt;
  const TimestampText text{line.data(), end, defaults};
  TimestampParts parts(text);
  const char* after = scan_time_of_day(p, text, parts);
  if (after == nullptr || !ends_clock(after, end)) return std::nullopt;
  const std::ptrdiff_t seconds_at = p[1] == ':' ? 4 : 5;
  const bool has_seconds = end - p > seconds_at && p[seconds_at] == ':';
  if (!has_seconds && !is_clear_without_seconds(p, after, text)) return std::nullopt;
  const CivilTime& clock = parts.civil;
  if (clock.hour > 23 || clock.minute > 59 || clock.second > 59) return std::nullopt;

  const std::int64_t before_ns = defaults.clock_before_ns;
  const std::int64_t before = before_ns + parts.zone.offset_at(before_ns) * kNsPerSecond;
  const std::int64_t day = days_of(before);
  const std::int64_t second = (clock.hour * 60 + clock.minute) * std::int64_t{60} + clock.second;
  const std::int64_t days =
      days_between(before - day * kNsPerDay, second * kNsPerSecond + clock.nanosecond);
  std::int64_t repeat_s = 0;
  const std::int64_t utc_s =
      parts.zone.utc_of_local((day + days) * kSecondsPerDay + second, &repeat_s);
  std::int64_t ns = utc_s * kNsPerSecond + clock.nanosecond;
  if (repeat_s != 0) ns = RepeatedTime{ns, ns + repeat_s * kNsPerSecond}.after(before_ns, false);
  if (defaults.dateless_times != nullptr) ++*defaults.dateless_times;
  return FoundTimestamp{ns, begin, static_cast<std::size_t>(after - line.data())};
}

std::optional<ClockSpan> clocks_of(std::string_view lines, TimestampDefaults defaults) {
  std::optional<ClockSpan> span;
  defaults.dateless_times = nullptr;
  defaults.undecided_dates = nullptr;
  while (!lines.empty()) {
    const auto clock = clock_at_start(base::take_until(lines, '\n'), defaults);
    if (!clock) continue;
    if (!span) span = ClockSpan{.first_ns = clock->ns};
    span->last_ns = clock->ns;
    defaults.clock_before_ns = clock->ns;
  }
  return span;
}

bool has_clocks_alone(std::string_view sample) {
  constexpr std::size_t kLinesMax = 1'000;
  constexpr TimestampDefaults kAnyYear{.receipt_ns = kSomeDay};
  std::uint64_t clocks = 0;
  constexpr TimestampDefaults kAnyDay{.receipt_ns = kSomeDay, .clock_before_ns = kSomeDay};
  const auto begins_with_clock = [&](std::string_view line) {
    const auto clock = clock_at_start(line, kAnyDay);
    if (!clock || has_date_behind_name(line.substr(clock->end))) return false;
    std::int64_t ns = 0;  // 10:30:00 15/01/2026 has a date.
    const TimestampText text{line.data(), line.data() + line.size(), kAnyYear};
    return scan_time_first(line.data() + clock->begin, text, ns) == nullptr;
  };
  const auto for_each_of_first = [&](const auto& visit) {
    std::size_t seen = 0;
    for (std::string_view rest = sample; !rest.empty() && seen < kLinesMax;) {
      const std::string_view line = base::take_until(rest, '\n');
      if (line.size() >= 2) visit(line, seen++ == 0);  // Else it is blank.
    }
  };
  bool begins_so = false;
  for_each_of_first([&](std::string_view line, bool is_first) {
    if (!begins_with_clock(line)) return;
    ++clocks;
    begins_so = begins_so || is_first;
  });
  if (clocks == 0 || (clocks == 1 && !begins_so)) return false;
  // Where more lines have dates, or are documents, the clocks are something within their events.
  std::uint64_t others = 0;
  for_each_of_first([&](std::string_view line, bool /*is_first*/) {
    if (begins_with_clock(line)) return;
    if (line.front() == '{' || find_timestamp(line, kAnyYear)) ++others;
  });
  return clocks > others;
}

}  // namespace lynxdb::event
