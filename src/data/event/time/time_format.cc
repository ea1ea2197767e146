#include "data/event/time/time_format.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

#include "data/event/time/civil.h"
#include "data/event/time/time_scan.h"
#include "platform/base/check.h"

namespace lynxdb::event {
namespace {

void append_padded(std::int64_t value, int width, char pad, std::string& out) {
  std::array<char, 24> digits{};
  std::size_t n = 0;
  std::uint64_t rest =
      value < 0 ? 0U - static_cast<std::uint64_t>(value) : static_cast<std::uint64_t>(value);
  do {
    digits[n++] = static_cast<char>('0' + rest % 10);
    rest /= 10;
  } while (rest != 0);
  if (value < 0) out.push_back('-');
  for (std::size_t i = n; i < static_cast<std::size_t>(width); ++i) out.push_back(pad);
  while (n > 0) out.push_back(digits[--n]);
}

std::int32_t hour_of_12(std::int32_t hour) { return hour % 12 == 0 ? 12 : hour % 12; }

// Empty for other codes than these shorthands.
std::string_view format_of_shorthand(char code) {
  static constexpr std::pair<char, std::string_view> kShorthands[] = {
      {'F', "%Y-%m-%d"},
      {'T', "%H:%M:%S"},
      {'D', "%m/%d/%y"},
      {'R', "%H:%M"},
      {'x', "%m/%d/%Y"},
      {'X', "%H:%M:%S"},
      {'h', "%b"},
      {'r', "%I:%M:%S %p"},
      {'Q', "%L"},
      {'n', "\n"},
      {'t', "\t"},
      {'c', "%a %b %e %H:%M:%S %Y"},
      {'+', "%a %b %e %H:%M:%S %Z %Y"},
  };
  for (const auto& [shorthand, format] : kShorthands)
    if (shorthand == code) return format;
  return {};
}

// Of `3N` or `6Q` at the start of `code`, or 0.
int fraction_width(std::string_view code) {
  const bool is_fraction =
      code.size() > 1 && code[0] >= '1' && code[0] <= '9' && (code[1] == 'N' || code[1] == 'Q');
  return is_fraction ? code[0] - '0' : 0;
}

bool is_unpadded_number(std::string_view code) {
  return code.size() > 1 && code[0] == '-' &&
         std::string_view("demHIMSjykl").find(code[1]) != std::string_view::npos;
}

// What clocks in the zone show, as if it were UTC.
std::int64_t local_ns(std::int64_t ns, const TimeZone& zone) {
  std::int64_t local = 0;
  const bool is_beyond =
      !zone.is_utc() && __builtin_add_overflow(ns, zone.offset_at(ns) * kNsPerSecond, &local);
  return zone.is_utc() || is_beyond ? ns : local;
}

// Formats of one moment; `days` is shared by the codes that need a weekday.
class Writer {
 public:
  Writer(std::int64_t ns, std::string& out, const TimeZone& zone)
      : Writer(ns, local_ns(ns, zone), out, zone) {}

  void write(std::string_view format);

 private:
  Writer(std::int64_t ns, std::int64_t local, std::string& out, const TimeZone& zone)
      : ns_(ns), civil_(civil_of(local)), days_(days_of(local)), out_(out), zone_(zone) {}

  // These return how many characters of the code they have used; 0 if it is unknown.
  std::size_t put(std::int64_t value, int width, char pad = '0') {
    append_padded(value, width, pad, out_);
    return 1;
  }
  std::size_t put(std::string_view text) {
    out_ += text;
    return 1;
  }
  std::size_t simple_code(char code);
  std::size_t extended_code(std::string_view code);
  std::size_t week_code(char code);
  std::size_t write_offset();

  std::int64_t ns_;
  CivilTime civil_;
  std::int64_t days_;
  std::string& out_;
  const TimeZone& zone_;
};

std::size_t Writer::simple_code(char code) {
  switch (code) {
    case 'Y':
      return put(civil_.year, 4);
    case 'y':
      return put(civil_.year % 100, 2);
    case 'C':
      return put(civil_.year / 100, 2);
    case 'm':
      return put(civil_.month, 2);
    case 'd':
    case 'e':
      return put(civil_.day, 2, code == 'd' ? '0' : ' ');
    case 'j':
      return put(day_of_year(civil_), 3);
    case 'u':
      return put(day_of_week(days_) == 0 ? 7 : day_of_week(days_), 1);
    case 'w':
      return put(day_of_week(days_), 1);
    case 'V':
      return put(iso_week(days_), 2);
    case 'H':
    case 'k':
      return put(civil_.hour, 2, code == 'H' ? '0' : ' ');
    case 'I':
    case 'l':
      return put(hour_of_12(civil_.hour), 2, code == 'I' ? '0' : ' ');
    case 'M':
      return put(civil_.minute, 2);
    case 'S':
      return put(civil_.second, 2);
    case 'f':
      return put(civil_.nanosecond / 1000, 6);
    case 'L':
      return put(civil_.nanosecond / 1'000'000, 3);
    case 'N':
      return put(civil_.nanosecond, 9);
    case 's':
      return put(ns_ / kNsPerSecond - (ns_ % kNsPerSecond < 0 ? 1 : 0), 1);
    case 'p':
      return put(civil_.hour < 12 ? "AM" : "PM");
    case 'a':
      return put(weekday_name(day_of_week(days_)).substr(0, 3));
    case 'A':
      return put(weekday_name(day_of_week(days_)));
    case 'b':
      return put(month_name(civil_.month).substr(0, 3));
    case 'B':
      return put(month_name(civil_.month));
    case 'Z':
      return put(zone_.abbreviation_at(ns_));
    case 'z':
      return write_offset();
    case '%':
      return put("%");
    default:
      return 0;
  }
}

std::size_t Writer::write_offset() {
  const std::int32_t minutes = zone_.offset_at(ns_) / 60;
  out_.push_back(minutes < 0 ? '-' : '+');
  return put(std::abs(minutes) / 60 * 100 + std::abs(minutes) % 60, 4);
}

std::size_t Writer::week_code(char code) {
  const std::int32_t weekday = day_of_week(days_);
  const std::int32_t since_monday = (weekday + 6) % 7;
  // A week belongs to the year of its Thursday.
  const std::int32_t week_year = date_of_days(days_ - since_monday + 3).year;
  if (code == 'U' || code == 'W')
    return put((day_of_year(civil_) + 6 - (code == 'U' ? weekday : since_monday)) / 7, 2);
  if (code == 'G') return put(week_year, 4);
  return code == 'g' ? put(week_year % 100, 2) : 0;
}

std::size_t Writer::extended_code(std::string_view code) {
  if (const int width = fraction_width(code)) {
    put(civil_.nanosecond, 9);
    out_.resize(out_.size() - static_cast<std::size_t>(9 - width));
    return 2;
  }
  if (is_unpadded_number(code)) {
    const std::size_t begin = out_.size();
    write(std::string{'%', code[1]});
    out_.erase(begin, std::min(out_.find_first_not_of("0 ", begin), out_.size() - 1) - begin);
    return 2;
  }
  if (code.starts_with(":z") || code.starts_with("::z")) {
    write_offset();
    out_.insert(out_.size() - 2, ":");
    if (code[1] == ':') out_ += ":00";
    return code.find('z') + 1;
  }
  const std::string_view format = format_of_shorthand(code[0]);
  if (format.empty()) return week_code(code[0]);
  write(format);
  return 1;
}

void Writer::write(std::string_view format) {
  for (std::size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%' || i + 1 == format.size()) {
      out_.push_back(format[i]);
      continue;
    }
    std::size_t size = simple_code(format[i + 1]);
    if (size == 0) size = extended_code(format.substr(i + 1));
    if (size == 0) out_.push_back('%');  // Unknown codes stay as they are.
    i += size;
  }
}

// Reads a text by a format. Each code consumes what it needs or fails.
class Reader {
 public:
  Reader(std::string_view text, const TimeZone& zone)
      : at_(text.data()), end_(text.data() + text.size()), zone_(zone) {}

  bool read(std::string_view format);
  bool ends() {
    skip_spaces();
    return at_ == end_;
  }
  std::optional<std::int64_t> result() const;

 private:
  void skip_spaces() {
    while (at_ != end_ && is_space(*at_)) ++at_;
  }
  bool take(char c) {
    if (at_ == end_ || *at_ != c) return false;
    ++at_;
    return true;
  }
  int take_digits(int digits_max, std::int64_t& value);  // Returns how many.
  bool number(int digits_max, std::int32_t min, std::int32_t max, std::int32_t& out);
  bool fraction(int digits_max);
  bool epoch(int digits_max = 11);
  bool word(bool is_month);
  bool meridiem();
  bool zone_offset();
  bool zone_name();
  bool code(char c);

  const char* at_;
  const char* end_;
  CivilTime civil_;
  TimeZone zone_;
  std::int32_t day_of_year_ = 0;
  std::int32_t ignored_ = 0;
  std::optional<std::int64_t> epoch_s_;
  std::optional<bool> is_pm_;
};

int Reader::take_digits(int digits_max, std::int64_t& value) {
  int digits = 0;
  for (value = 0; at_ != end_ && is_digit(*at_) && digits < digits_max; ++digits)
    value = value * 10 + (*at_++ - '0');
  return digits;
}

bool Reader::number(int digits_max, std::int32_t min, std::int32_t max, std::int32_t& out) {
  skip_spaces();
  std::int64_t value = 0;
  if (take_digits(digits_max, value) == 0 || value < min || value > max) return false;
  out = static_cast<std::int32_t>(value);
  return true;
}

bool Reader::fraction(int digits_max) {
  std::int64_t value = 0;
  const int digits = take_digits(digits_max, value);
  if (digits == 0) return false;
  // They are digits after a point: "7" is seven tenths, whatever the code's width.
  for (int i = digits; i < 9; ++i) value *= 10;
  civil_.nanosecond = static_cast<std::int32_t>(value);
  return true;
}

bool Reader::epoch(int digits_max) {
  skip_spaces();
  return take_digits(digits_max, epoch_s_.emplace()) > 0;
}

bool Reader::word(bool is_month) {
  skip_spaces();
  const char* begin = at_;
  while (at_ != end_ && is_alpha(*at_)) ++at_;
  const std::string_view name(begin, static_cast<std::size_t>(at_ - begin));
  if (!is_month) return weekday_of_name(name) >= 0;
  civil_.month = month_of_name(name);
  return civil_.month > 0;
}

bool Reader::meridiem() {
  skip_spaces();
  if (end_ - at_ < 2 || (at_[1] | 0x20) != 'm') return false;
  const int first = at_[0] | 0x20;
  if (first != 'a' && first != 'p') return false;
  is_pm_ = first == 'p';
  at_ += 2;
  return true;
}

bool Reader::zone_offset() {
  skip_spaces();
  std::int32_t offset_s = 0;
  const char* after = scan_zone_offset(at_, end_, offset_s);
  if (after == nullptr) return false;
  zone_ = TimeZone::of_offset(offset_s);
  at_ = after;
  return true;
}

bool Reader::zone_name() {
  skip_spaces();
  const char* after = scan_zone_name(at_, end_);
  if (after == nullptr) return false;
  at_ = after;
  zone_ = TimeZone();
  return true;
}

bool Reader::code(char c) {
  switch (c) {
    case 'Y':
      return number(4, 0, 9999, civil_.year);
    case 'y':
      if (!number(2, 0, 99, civil_.year)) return false;
      civil_.year = year_of_two_digits(civil_.year);
      return true;
    case 'm':
      return number(2, 1, 12, civil_.month);
    case 'd':
    case 'e':
      return number(2, 1, 31, civil_.day);
    case 'j':
      return number(3, 1, 366, day_of_year_);
    case 'u':
      return number(1, 1, 7, ignored_);
    case 'w':
      return number(1, 0, 6, ignored_);
    case 'V':
      return number(2, 1, 53, ignored_);
    case 'U':
    case 'W':
      return number(2, 0, 53, ignored_);
    case 'a':
    case 'A':
      return word(false);
    case 'b':
    case 'B':
      return word(true);
    case 'H':
    case 'k':
      return number(2, 0, 23, civil_.hour);
    case 'I':
    case 'l':
      return number(2, 1, 12, civil_.hour);
    case 'M':
      return number(2, 0, 59, civil_.minute);
    case 'S':
      return number(2, 0, 60, civil_.second);
    case 'L':
      return fraction(3);
    case 'f':
    case 'N':
    case 'Q':
      return fraction(9);
    case '*':
      at_ = end_;
      return true;
    case 'p':
      return meridiem();
    case 's':
      return epoch();
    case 'z':
      return zone_offset();
    case 'Z':
      return zone_name();
    default:
      break;
  }
  // Shorthands hold simple codes only.
  if (const std::string_view format = format_of_shorthand(c); !format.empty()) return read(format);
  // %% and unknown codes stand for themselves.
  return take('%') && (c == '%' || take(c));
}

bool Reader::read(std::string_view format) {
  for (std::size_t i = 0; i < format.size(); ++i) {
    const char c = format[i];
    if (is_space(c)) {
      skip_spaces();
      continue;
    }
    if (c != '%' || i + 1 == format.size()) {
      if (!take(c)) return false;
      continue;
    }
    const std::string_view rest = format.substr(++i);
    bool fits = true;
    if (const int width = fraction_width(rest)) {
      fits = fraction(width);
      ++i;
    } else if (is_unpadded_number(rest) || rest.starts_with(":z")) {
      fits = code(format[++i]);
    } else if (rest.starts_with("s%") && !rest.starts_with("s%*")) {
      fits = epoch(10);  // The digits after these are the fraction: %s%3N.
    } else {
      fits = code(rest[0]);
    }
    if (!fits) return false;
  }
  return true;
}

std::optional<std::int64_t> Reader::result() const {
  if (epoch_s_) {
    if (*epoch_s_ > kEpochSecondsMax) return std::nullopt;
    return *epoch_s_ * kNsPerSecond + civil_.nanosecond;
  }
  CivilTime civil = civil_;
  if (is_pm_) {
    if (civil.hour > 12) return std::nullopt;
    civil.hour = civil.hour % 12 + (*is_pm_ ? 12 : 0);
  }
  if (day_of_year_ == 0) return ns_of(civil, zone_);
  if (day_of_year_ == 366 && !is_leap_year(civil.year)) return std::nullopt;
  const std::int64_t days = days_from_civil(civil.year, 1, 1) + day_of_year_ - 1;
  if (civil.year < 1969 || civil.year > 2263) return std::nullopt;
  const CivilTime date = date_of_days(days);
  civil.month = date.month;
  civil.day = date.day;
  return ns_of(civil, zone_);
}

}  // namespace

void append_time(std::int64_t ns, std::string_view format, std::string& out, const TimeZone& zone) {
  Writer(ns, out, zone).write(format);
}

std::string format_time(std::int64_t ns, std::string_view format, const TimeZone& zone) {
  std::string out;
  append_time(ns, format, out, zone);
  return out;
}

std::optional<std::int64_t> parse_time(std::string_view text, std::string_view format,
                                       const TimeZone& zone) {
  Reader reader(text, zone);
  if (!reader.read(format) || !reader.ends()) return std::nullopt;
  return reader.result();
}

}  // namespace lynxdb::event
