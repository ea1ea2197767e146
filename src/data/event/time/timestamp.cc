#include "data/event/time/timestamp.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>

#include "data/event/time/civil.h"
#include "data/event/time/clock_lines.h"
#include "data/event/time/rare_formats.h"
#include "data/event/time/time_scan.h"
#include "data/event/time/timestamp_formats.h"
#include "data/event/time/zone_scan.h"
#include "data/event/url_finder.h"
#include "platform/base/byte_set.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kSearchBytes = 256;
constexpr int kEpochWords = 3;  // Plain numbers are timestamps only as one of the first words.

constexpr base::ByteSet kDelimiters = base::byte_set("[(<>\"'|,;=*", base::is_space);

bool is_delimiter(char c) { return base::is_in(kDelimiters, c); }
bool may_precede_time(char c) { return is_delimiter(c) || c == ':'; }
bool opens_word(char c) { return c == '[' || c == '(' || c == '<' || c == '"' || c == '\''; }

std::size_t digit_run(const char* p, const char* end) {
  const char* after = p;
  while (after != end && is_digit(*after)) ++after;
  return static_cast<std::size_t>(after - p);
}

// An epoch number of `digits` digits with a fraction in its unit.
const char* scan_epoch(const char* p, const char* end, std::size_t digits, std::int64_t& ns) {
  if (digits == 0 || digits > 19) return nullptr;
  std::uint64_t number = 0;  // 19 digits fit.
  for (std::size_t i = 0; i < digits; ++i) number = number * 10 + static_cast<unsigned>(p[i] - '0');
  if (number > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) return nullptr;
  const std::optional<std::int64_t> whole = timestamp_of_epoch(static_cast<std::int64_t>(number));
  if (!whole) return nullptr;
  const char* after = p + digits;
  std::int32_t billionths = 0;
  if (after != end && *after == '.') after = scan_optional_fraction(after, end, billionths);
  const std::int64_t unit = number < 100'000'000'000U           ? kNsPerSecond
                            : number < 100'000'000'000'000U     ? 1'000'000
                            : number < 100'000'000'000'000'000U ? 1'000
                                                                : 1;
  ns = *whole + billionths / (kNsPerSecond / unit);
  return after;
}

bool is_epoch_length(std::size_t digits) {
  return digits == 10 || digits == 13 || digits == 16 || digits == 19;
}

// A whole word of the line, brackets and quotes aside.
const char* scan_epoch_word(const char* p, const char* end, std::int64_t& ns) {
  const std::size_t digits = digit_run(p, end);
  if (!is_epoch_length(digits)) return nullptr;
  const char* after = scan_epoch(p, end, digits, ns);
  if (after == nullptr || (digits != 10 && after != p + digits)) return nullptr;
  const bool ends = after == end || is_delimiter(*after) || *after == ']' || *after == ')' ||
                    (*after == ':' && (after + 1 == end || after[1] == ' '));
  return ends ? after : nullptr;
}

// Where a format is tried.
struct Place {
  bool is_whole_text = false;   // Nothing else is in it: short forms will do.
  bool is_line_start = false;   // Brackets aside.
  bool is_first_words = false;  // At the start of one of them.
};

const char* match_short_number(const char* p, std::size_t digits, const TimestampText& text,
                               const Place& place, std::int64_t& ns) {
  const char* next = p + digits;
  if (text.end - next < 3) return nullptr;
  if (*next == ':') return scan_time_first(p, text, ns);
  if (is_alpha(*next) || is_alpha(next[1]) || next[1] == ' ') return scan_day_first(p, text, ns);
  const DateForms forms = place.is_whole_text ? DateForms::kAlsoAlone : DateForms::kWithTime;
  if (const char* end = scan_numbers(p, text, forms, ns)) return end;
  // Behind a level, too: INFO [01-15|10:30:00.123]
  const bool has_bar = text.end - p > 5 && p[5] == '|';
  const bool may_lack_year = place.is_line_start || (place.is_first_words && has_bar);
  return may_lack_year ? scan_month_and_day(p, text, ns) : nullptr;
}

// Formats that start with a digit; the length of the first run of digits tells them apart.
const char* match_digits(const char* p, const TimestampText& text, const Place& place,
                         std::int64_t& ns) {
  const DateForms forms = place.is_whole_text ? DateForms::kAlsoAlone : DateForms::kWithTime;
  const std::size_t digits = digit_run(p, text.end);
  const char* end = nullptr;
  switch (digits) {
    case 1:
    case 2:
      end = match_short_number(p, digits, text, place, ns);
      break;
    case 4:
      end = text.end - p > 10 && p[10] == '-' ? scan_dashed(p, text, ns) : nullptr;
      if (end == nullptr) end = scan_iso(p, text, forms, ns);
      if (end == nullptr) end = scan_year_first(p, text, forms, ns);
      break;
    case 6:
      if (place.is_line_start) end = scan_packed(p, text, ns);
      if (end == nullptr && place.is_first_words) end = scan_short_compact(p, text, ns);
      break;
    case 8:
      end = scan_compact(p, text, forms, ns);
      break;
    case 14:
    case 17:
      if (place.is_first_words) end = scan_compact(p, text, forms, ns);
      break;
    default:
      break;
  }
  if (end != nullptr) return end;
  if (place.is_whole_text) end = scan_epoch(p, text.end, digits, ns);
  return end == nullptr && place.is_line_start ? scan_after_pid(p, text, ns) : end;
}

// 2026-01-15T10:30:00.123Z and nothing else, as most JSON has it, without the search for a format.
std::optional<std::int64_t> plain_utc_time(std::string_view text) {
  constexpr std::size_t kSecondsEnd = 19;
  constexpr std::size_t kFractionMax = 9;
  if (text.size() <= kSecondsEnd || text.size() > kSecondsEnd + kFractionMax + 2)
    return std::nullopt;
  const char* const p = text.data();
  if (text.back() != 'Z' || p[4] != '-' || p[7] != '-' || p[10] != 'T' || p[13] != ':' ||
      p[16] != ':')
    return std::nullopt;
  unsigned most = 0;  // Of the digits.
  const auto digit = [&](std::size_t at) {
    const unsigned value = static_cast<unsigned char>(p[at] - '0');
    most = std::max(most, value);
    return value;
  };
  const auto pair = [&](std::size_t at) {
    return static_cast<std::int32_t>(digit(at) * 10 + digit(at + 1));
  };
  CivilTime time{pair(0) * 100 + pair(2), pair(5), pair(8), pair(11), pair(14), pair(17)};
  if (text.size() > kSecondsEnd + 1) {
    static constexpr std::array<unsigned, kFractionMax + 1> kScale = {
        0, 100'000'000, 10'000'000, 1'000'000, 100'000, 10'000, 1'000, 100, 10, 1};
    const std::size_t digits = text.size() - kSecondsEnd - 2;
    if (p[kSecondsEnd] != '.' || digits == 0) return std::nullopt;
    unsigned fraction = 0;
    for (std::size_t i = 1; i <= digits; ++i) fraction = fraction * 10 + digit(kSecondsEnd + i);
    time.nanosecond = static_cast<std::int32_t>(fraction * kScale[digits]);
  }
  return most > 9 ? std::nullopt : ns_of(time, 0);
}

// Words are many: three letters rule out nearly all of them.
const char* match_letters(const char* p, const TimestampText& text, std::int64_t& ns) {
  if (text.end - p < 12) return nullptr;
  switch (letters({p, 3})) {
    case letters("sun"):
    case letters("mon"):
    case letters("tue"):
    case letters("wed"):
    case letters("thu"):
    case letters("fri"):
    case letters("sat"):
      return scan_weekday_first(p, text, ns);
    case letters("jan"):
    case letters("feb"):
    case letters("mar"):
    case letters("apr"):
    case letters("may"):
    case letters("jun"):
    case letters("jul"):
    case letters("aug"):
    case letters("sep"):
    case letters("oct"):
    case letters("nov"):
    case letters("dec"):
    case letters("j\xC3\xA4"):
    case letters("f\xC3\xA9"):
    case letters("m\xC3\xA4"):
    case letters("mrz"):
    case letters("avr"):
    case letters("mai"):
    case letters("jui"):
    case letters("ao\xC3"):
    case letters("okt"):
    case letters("dez"):
    case letters("d\xC3\xA9"):
      return scan_month_first(p, text, Hours::kAlso12, ns);
    default:
      return nullptr;
  }
}

// Of `grep -n`: 12:2026-01-15 10:30:00
bool is_behind_line_number(const char* p, const TimestampText& text) {
  return p[-1] == ':' && p - text.begin >= 2 && is_digit(p[-2]) && text.end - p > 10 &&
         (p[4] == '-' || p[4] == '/') && is_digit(*p);
}

// `MainThread::INFO::2026-01-15 10:30:00`, but not the end of the address in `::1 Jan 15 10:30:00`.
bool is_behind_double_colon(const char* p, const TimestampText& text) {
  return p - text.begin >= 2 && p[-2] == ':' && text.end - p > 10 && p[1] != ' ' && p[2] != ' ';
}

// auditd: msg=audit(1736848800.123:456)
const char* match_audit(const char* p, const TimestampText& text, std::int64_t& ns) {
  constexpr std::string_view kOpening = "audit(";
  const bool fits = p - text.begin >= static_cast<std::ptrdiff_t>(kOpening.size()) &&
                    std::string_view(p - kOpening.size(), kOpening.size()) == kOpening;
  return fits ? scan_epoch(p, text.end, digit_run(p, text.end), ns) : nullptr;
}

std::optional<FoundTimestamp> found_at_start(std::string_view text, const char* end,
                                             std::int64_t ns) {
  if (end == nullptr) return std::nullopt;
  return FoundTimestamp{ns, 0, static_cast<std::size_t>(end - text.data())};
}

TimestampText whole(std::string_view text, const TimestampDefaults& defaults) {
  return {text.data(), text.data() + text.size(), defaults};
}

// /Date(1736848800123)/, with an offset that changes nothing: JSON of .NET and PowerShell.
const char* scan_dotnet_date(const char* p, const char* end, std::int64_t& ns) {
  constexpr std::string_view kOpening = "/Date(";
  const std::string_view text(p, static_cast<std::size_t>(end - p));
  if (!text.starts_with(kOpening) || !text.ends_with(")/")) return nullptr;
  std::int64_t ms = 0;
  const auto [after, error] = std::from_chars(p + kOpening.size(), end, ms);
  constexpr std::int64_t kNsPerMs = 1'000'000;
  if (error != std::errc() || ms < 0 || ms > kEpochSecondsMax * 1'000) return nullptr;
  if (*after != ')' && *after != '+' && *after != '-') return nullptr;
  ns = ms * kNsPerMs;
  return end;
}

}  // namespace

std::optional<std::int64_t> timestamp_of_epoch(std::int64_t number) {
  if (number < 100'000'000) return std::nullopt;
  std::int64_t unit = 1;
  if (number < 100'000'000'000) {
    unit = kNsPerSecond;
  } else if (number < 100'000'000'000'000) {
    unit = 1'000'000;
  } else if (number < 100'000'000'000'000'000) {
    unit = 1'000;
  }
  if (number > std::numeric_limits<std::int64_t>::max() / unit - 1) return std::nullopt;
  return number * unit;
}

// Doubles of our time resolve about a quarter of a microsecond: what lies below is noise.
std::optional<std::int64_t> timestamp_of_epoch(double number) {
  if (!(number >= 1e8) || number >= 9.2e18) return std::nullopt;
  if (number >= 1e11) return timestamp_of_epoch(static_cast<std::int64_t>(number));
  const double seconds = std::floor(number);
  const std::optional<std::int64_t> base = timestamp_of_epoch(static_cast<std::int64_t>(seconds));
  if (!base) return std::nullopt;
  return *base + std::llround((number - seconds) * 1e6) * 1'000;
}

std::size_t comma_of_fraction(std::string_view line, const FoundTimestamp& found) {
  if (!line.substr(found.end).starts_with(',')) return 0;
  std::size_t begin = found.end;
  while (begin > found.begin && is_digit(line[begin - 1])) --begin;
  const bool is_fraction = begin > found.begin + 1 && begin < found.end && line[begin - 1] == ',' &&
                           is_digit(line[begin - 2]);
  return is_fraction ? begin - 1 : 0;
}

namespace {

// In one of the next two words. A number in front of it may be an id.
std::optional<FoundTimestamp> date_behind(const char* p, const TimestampText& text) {
  constexpr int kWordsMax = 2;
  const auto separates = [](char c) { return is_delimiter(c) || c == ']' || c == ')' || c == ':'; };
  for (int words = 0; words < kWordsMax; ++words) {
    while (p != text.end && separates(*p)) ++p;
    if (p == text.end) break;
    std::int64_t ns = 0;
    const char* end = is_digit(*p)   ? match_digits(p, text, {}, ns)
                      : is_alpha(*p) ? match_letters(p, text, ns)
                                     : nullptr;
    if (end != nullptr)
      return FoundTimestamp{ns, static_cast<std::size_t>(p - text.begin),
                            static_cast<std::size_t>(end - text.begin)};
    while (p != text.end && !separates(*p)) ++p;
  }
  return std::nullopt;
}

// Of the number and the date behind it, which may lack its zone.
bool is_same_time(std::int64_t number_ns, std::int64_t date_ns) {
  constexpr std::int64_t kQuarterHour = 900 * kNsPerSecond;
  const std::int64_t apart = std::abs(number_ns - date_ns);
  const std::int64_t rest = apart % kQuarterHour;
  return apart <= 57 * kQuarterHour && std::min(rest, kQuarterHour - rest) <= kNsPerSecond;
}

// Where commas separate cells, digits between two of them are no fraction.
void give_back_cell(std::string_view line, FoundTimestamp& found) {
  const std::size_t comma = comma_of_fraction(line, found);
  if (comma == 0) return;
  found.ns -= found.ns % kNsPerSecond;
  found.end = comma;
}

std::optional<FoundTimestamp> search(std::string_view line, const TimestampDefaults& defaults) {
  const TimestampText text = whole(line, defaults);
  const std::size_t limit = std::min(line.size(), kSearchBytes);
  const auto found = [&](const char* begin, const char* end, std::int64_t ns) {
    return FoundTimestamp{ns, static_cast<std::size_t>(begin - text.begin),
                          static_cast<std::size_t>(end - text.begin)};
  };
  const auto is_outside_urls = [&](std::size_t at) {
    return at == 0 || !UrlFinder(line).contains(at);
  };
  int words = 0;
  bool at_word_start = false;
  std::int64_t ns = 0;
  for (std::size_t i = 0; i < limit; ++i) {
    if (i > 0 && !may_precede_time(line[i - 1])) {
      at_word_start = false;
      do ++i;
      while (i < limit && !may_precede_time(line[i - 1]));
      if (i == limit) break;
    }
    const char* p = text.begin + i;
    const bool after_space = i == 0 || is_space(p[-1]);
    if (after_space && !is_space(*p)) ++words;
    at_word_start = after_space || (at_word_start && opens_word(p[-1]));
    if (!after_space && !is_delimiter(p[-1]) && !is_behind_line_number(p, text) &&
        !is_behind_double_colon(p, text))
      continue;

    const char* end = nullptr;
    if (is_digit(*p)) {
      const Place place{.is_line_start = words == 1 && at_word_start,
                        .is_first_words = words <= kEpochWords && at_word_start};
      end = match_digits(p, text, place, ns);
      if (end == nullptr && i > 0 && p[-1] == '(') end = match_audit(p, text, ns);
      if (end == nullptr && place.is_first_words) {
        end = scan_epoch_word(p, text.end, ns);
        const bool may_be_id = end != nullptr && std::find(p, end, '.') == end;
        if (const auto date = may_be_id ? date_behind(end, text) : std::nullopt) {
          if (!is_same_time(ns, date->ns) && is_outside_urls(date->begin)) return date;
        }
      }
    } else if (is_alpha(*p)) {
      end = match_letters(p, text, ns);
      if (end == nullptr && i == 0) end = scan_klog(p, text, ns);
    } else if (i == 0 && *p == '@') {
      end = scan_tai(p, text, ns);
    } else if (i == 0 && *p == '#') {
      const char* begin = nullptr;
      end = find_slow_query_time(text, ns, begin);
      if (end != nullptr) return found(begin, end, ns);
    }
    if (end != nullptr && is_outside_urls(i)) return found(p, end, ns);
  }
  if (line.starts_with('<') || line.starts_with("CEF:")) {
    const char* begin = nullptr;
    if (const char* end = find_marked_time(text, ns, begin)) return found(begin, end, ns);
  }
  return std::nullopt;
}

// Reads the time again in the zone that precedes it, if any. A zone that follows it still wins.
void apply_leading_zone(std::string_view line, const TimestampDefaults& defaults,
                        FoundTimestamp& found) {
  const std::optional<LeadingZone> leading =
      leading_zone(line.substr(0, found.begin - 1), line.substr(found.begin), defaults.zone);
  if (!leading) return;
  if (!leading->zone) {
    if (defaults.unknown_zones != nullptr) ++*defaults.unknown_zones;
    return;
  }
  TimestampDefaults zoned = defaults;
  zoned.zone = *leading->zone;
  zoned.undecided_dates = zoned.unknown_zones = nullptr;
  const std::optional<FoundTimestamp> again = search(line.substr(found.begin), zoned);
  if (!again || again->begin != 0) return;
  found.ns = again->ns;
  found.begin = leading->begin;
}

}  // namespace

std::optional<FoundTimestamp> find_timestamp(std::string_view line,
                                             const TimestampDefaults& defaults) {
  if (defaults.clock_before_ns != 0) [[unlikely]] {
    if (const auto found = clock_at_start(line, defaults)) return found;
    const auto found = search(line, defaults);
    return found && found->begin == clock_place(line) ? found : std::nullopt;
  }
  std::optional<FoundTimestamp> found = search(line, defaults);
  if (found && found->begin > 3 && line[found->begin - 1] == ' ')
    apply_leading_zone(line, defaults, *found);
  if (found && defaults.commas_end_times) [[unlikely]]
    give_back_cell(line, *found);
  return found;
}

std::optional<std::int64_t> parse_timestamp(std::string_view text,
                                            const TimestampDefaults& defaults) {
  if (const auto ns = plain_utc_time(text)) return ns;
  text = base::trim(text);
  if (text.empty()) return std::nullopt;
  const TimestampText source = whole(text, defaults);
  constexpr Place kWhole{.is_whole_text = true, .is_line_start = true, .is_first_words = true};
  std::int64_t ns = 0;
  const char* end = is_digit(text.front()) ? match_digits(source.begin, source, kWhole, ns)
                                           : match_letters(source.begin, source, ns);
  if (end == nullptr) end = scan_klog(source.begin, source, ns);
  if (end == nullptr) end = scan_tai(source.begin, source, ns);
  if (end == nullptr) end = scan_named_day(source.begin, source, ns);
  if (end == nullptr) end = scan_dotnet_date(source.begin, source.end, ns);
  if (end == nullptr) return std::nullopt;
  if (end == source.end || is_zone_comment(end, source.end)) return ns;
  if (defaults.unknown_zones == nullptr || skip_unknown_zone(end, source.end) != source.end)
    return std::nullopt;
  ++*defaults.unknown_zones;
  return ns;
}

std::optional<FoundTimestamp> iso_timestamp_at(std::string_view text,
                                               const TimestampDefaults& defaults) {
  std::int64_t ns = 0;
  const char* end = scan_iso(text.data(), whole(text, defaults), DateForms::kWithTime, ns);
  return found_at_start(text, end, ns);
}

std::optional<FoundTimestamp> bsd_timestamp_at(std::string_view text,
                                               const TimestampDefaults& defaults) {
  std::int64_t ns = 0;
  const char* end = scan_month_first(text.data(), whole(text, defaults), Hours::k24, ns);
  return found_at_start(text, end, ns);
}

std::optional<FoundTimestamp> clf_timestamp_at(std::string_view text,
                                               const TimestampDefaults& defaults) {
  std::int64_t ns = 0;
  const char* end = scan_day_first(text.data(), whole(text, defaults), ns);
  return found_at_start(text, end, ns);
}

}  // namespace lynxdb::event
