#include "data/patterns/times.h"

#include "data/patterns/characters.h"

namespace lynxdb::patterns {
namespace {

// Each from_x() reads x and all that may follow it, and gives the end of the longest time, or 0.
class TimeReader {
 public:
  explicit TimeReader(std::string_view text) : text_(text) {}

  std::size_t from_weekday(std::size_t at) const {
    if (!is_at(text_, at, kDigit) &&
        is_among(text_.substr(at, 3), {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}))
      at = behind_gap(at + 3);
    if (at == kNowhere) return 0;
    if (!is_at(text_, at, kDigit)) return from_month(at);
    const std::size_t date_end = end_of_date(at);
    return date_end != 0 ? behind_date(date_end) : from_clock(at);
  }

 private:
  static constexpr Classes kDateSign = kMinus | kSlash | kDot;

  std::size_t digits(std::size_t at) const { return run_length(text_, at, kDigit); }
  static bool is_short(std::size_t digits) { return digits == 1 || digits == 2; }
  bool is_month(std::size_t at) const {
    return is_among(text_.substr(at, 3), {"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug",
                                          "Sep", "Oct", "Nov", "Dec"});
  }
  bool is_month_sign(std::size_t at) const {
    return is_at(text_, at, kMinus | kSlash) || is_at(text_, at, ' ');
  }
  // Behind " " or ", ".
  std::size_t behind_gap(std::size_t at) const {
    if (is_at(text_, at, ',')) ++at;
    return is_at(text_, at, ' ') ? at + 1 : kNowhere;
  }

  std::size_t end_of_date(std::size_t at) const {
    const std::size_t first = digits(at);
    at += first;
    if (is_short(first) && is_month_sign(at) && is_month_sign(at + 4) && digits(at + 5) == 4 &&
        is_month(at + 1))
      return at + 9;
    if (!is_at(text_, at, kDateSign)) return 0;
    const std::size_t second = digits(at + 1);
    at += 1 + second;
    if (!is_short(second) || !is_at(text_, at, kDateSign)) return 0;
    const std::size_t third = digits(at + 1);
    return (first == 4 && is_short(third)) || (is_short(first) && third == 4) ? at + 1 + third : 0;
  }

  std::size_t from_month(std::size_t at) const {
    if (!is_at(text_, at + 3, ' ') || !is_short(digits(at + 4)) || !is_month(at)) return 0;
    at += 4 + digits(at + 4);
    const std::size_t year = behind_gap(at);
    if (digits(year) == 4 && !is_at(text_, year + 4, ':'))
      if (const std::size_t end = behind_date(year + 4)) return end;
    return behind_date(at);
  }

  std::size_t behind_date(std::size_t at) const {
    const std::size_t end =
        from_clock(is_at(text_, at, 'T') || is_at(text_, at, ':') ? at + 1 : behind_gap(at));
    return end != 0 ? end : from_zone(at);
  }

  bool has_clock_part(std::size_t at) const { return is_at(text_, at, ':') && digits(at + 1) == 2; }

  std::size_t from_clock(std::size_t at) const {
    const std::size_t hours = digits(at);
    if (!is_short(hours) || !has_clock_part(at + hours)) return 0;
    at += hours + 3;
    if (!has_clock_part(at)) return from_zone(at);
    at += 3;
    if ((is_at(text_, at, '.') || is_at(text_, at, ',')) && digits(at + 1) > 0)
      if (const std::size_t end = from_zone(at + 1 + digits(at + 1))) return end;
    return from_zone(at);
  }

  std::size_t end_of_zone(std::size_t at) const {
    const bool has_space = is_at(text_, at, ' ');
    if (has_space) ++at;
    if (is_at(text_, at, kPlus | kMinus)) {
      if (digits(at + 1) == 4) return at + 5;
      return digits(at + 1) == 2 && has_clock_part(at + 3) ? at + 6 : 0;
    }
    const std::string_view word = text_.substr(at, run_length(text_, at, kWord));
    const bool is_name =
        has_space && is_among(word, {"UTC", "GMT", "AM", "PM", "EST", "EDT", "CST", "CDT", "MST",
                                     "MDT", "PST", "PDT", "CET", "CEST", "BST"});
    return is_name || word == "Z" ? at + word.size() : 0;
  }

  std::size_t from_zone(std::size_t at) const {
    if (const std::size_t zone_end = end_of_zone(at))
      if (const std::size_t end = from_year(zone_end)) return end;
    return from_year(at);
  }

  std::size_t from_year(std::size_t at) const {
    if (digits(at + 1) == 4 && is_among(text_.substr(at, 3), {" 19", " 20"}) && may_end(at + 5))
      return at + 5;
    return may_end(at) ? at : 0;
  }

  bool may_end(std::size_t at) const {
    return !is_at(text_, at, kWord | kColon) &&
           !(is_at(text_, at, kDateSign) && is_at(text_, at + 1, kWord));
  }

  const std::string_view text_;
};

// Every time has something like `0:00`, `-0-0`, `-00-` or `Jan 0`. No branches, so that it is
// vectorised.
bool may_hold_time(std::string_view text) {
  const auto within = [](char c, char first, char last) -> std::uint8_t {
    return static_cast<std::uint8_t>(c - first) <= last - first ? 1 : 0;
  };
  const auto digit = [&](char c) { return within(c, '0', '9'); };
  const auto sign = [&](char c) { return within(c, '-', '/'); };
  std::uint8_t found = 0;
  for (std::size_t i = 3; i < text.size(); ++i) {
    const char* c = text.data() + i - 3;
    found |= digit(c[0]) & within(c[1], ':', ':') & digit(c[2]) & digit(c[3]);
    found |= sign(c[0]) & digit(c[1]) & ((sign(c[2]) & digit(c[3])) | (digit(c[2]) & sign(c[3])));
    found |= within(c[0], 'A', 'S') & within(c[1], 'a', 'u') & within(c[3], ' ', '/');
  }
  return found != 0;
}

}  // namespace

std::string_view mask_times(std::string_view text, std::string& buffer) {
  constexpr Classes kNotBefore = kWord | kDot | kColon | kSlash | kPlus | kMinus;
  if (!may_hold_time(text)) return text;
  const TimeReader reader(text);
  buffer.clear();
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size(); at += run_length(text, at, kNotBefore) + 1) {
    const std::size_t end = text[at] >= '0' && text[at] <= 'W' ? reader.from_weekday(at) : 0;
    if (end == 0) continue;
    buffer.append(text.substr(copied, at - copied)).append("<time>");
    at = copied = end;
  }
  if (copied == 0) return text;
  return buffer.append(text.substr(copied));
}

}  // namespace lynxdb::patterns
