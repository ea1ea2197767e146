#include "data/event/time/date_order.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <limits>
#include <vector>

#include "data/event/time/timestamp_parts.h"
#include "data/event/url_finder.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kLineBytesMax = 1024;  // Searched for its first date.

// A slash or a dash behind a digit, and no letter behind it. Without branches, so that it
// vectorises.
bool has_date_separator(std::string_view line) {
  std::uint8_t found = 0;
  for (std::size_t i = 2; i < line.size(); ++i) {
    const auto digit = static_cast<std::uint8_t>(static_cast<std::uint8_t>(line[i - 2] - '0') < 10);
    const auto separator = static_cast<std::uint8_t>((line[i - 1] | 2) == '/');  // Or '-'.
    found |= digit & separator & static_cast<std::uint8_t>(line[i] <= '9');
  }
  return found != 0;
}

constexpr std::array kReadings = {DateOrder::kYearFirst, DateOrder::kMonthFirst,
                                  DateOrder::kDayFirst};

CivilDate read_as(DateOrder order, const NumericDate& date) {
  if (order == DateOrder::kYearFirst)
    return {.year = year_of_two_digits(date.first), .month = date.second, .day = date.last};
  const std::int32_t year = date.has_long_year ? date.last : year_of_two_digits(date.last % 100);
  if (order == DateOrder::kDayFirst) return {.year = year, .month = date.second, .day = date.first};
  return {.year = year, .month = date.first, .day = date.second};
}

bool is_possible(const CivilDate& date) {
  return date.month >= 1 && date.month <= 12 && date.day >= 1 &&
         date.day <= days_in_month(date.year, date.month);
}

// Where a year of two digits stands.
enum class ShortYear : std::uint8_t { kUnknown, kFirst, kLast };

// The readings of a date that are left, by their number.
class Readings {
 public:
  Readings(const NumericDate& date, std::int64_t receipt_ns, ShortYear year = ShortYear::kUnknown) {
    std::array<std::int64_t, 3> days{};
    const bool may_begin_with_year = !date.has_long_year && year != ShortYear::kLast;
    for (std::size_t i = may_begin_with_year ? 0 : 1; i < kReadings.size(); ++i) {
      const CivilDate civil = read_as(kReadings[i], date);
      possible_[i] = is_possible(civil);
      if (possible_[i]) days[i] = days_from_civil(civil.year, civil.month, civil.day);
    }
    // Nobody logs tomorrow; but for clocks, and zones that are a day ahead.
    const std::int64_t today = days_of(receipt_ns);
    keep([&](std::size_t i) { return days[i] <= today + 1; });
    if (possible_[0]) {  // The year may come first.
      const auto age = [&](std::size_t i) {
        return possible_[i] ? std::abs(today - days[i]) : std::numeric_limits<std::int64_t>::max();
      };
      const bool is_newest = age(0) <= std::min(age(1), age(2));
      keep([&](std::size_t i) { return (i == 0) == is_newest; });
    }
    is_certain_ = count() == 1;
    keep([&](std::size_t i) { return days[i] >= today - 1; });
  }

  std::ptrdiff_t count() const { return std::ranges::count(possible_, true); }
  DateOrder first() const {
    return kReadings[static_cast<std::size_t>(std::ranges::find(possible_, true) -
                                              possible_.begin())];
  }
  bool is_certain() const { return is_certain_; }  // And not because it would be today.

 private:
  // Drops those that `is_good` does not like, if there are better ones.
  template <typename IsGood>
  void keep(const IsGood& is_good) {
    std::array<bool, 3> good{};
    for (std::size_t i = 0; i < good.size(); ++i) good[i] = possible_[i] && is_good(i);
    if (std::find(good.begin(), good.end(), true) != good.end()) possible_ = good;
  }

  std::array<bool, 3> possible_{};
  bool is_certain_ = false;
};

// Of several dates the number that changes most is no year; of one it may be either.
ShortYear short_year_in(const std::vector<NumericDate>& dates) {
  std::size_t first = 0;
  std::size_t second = 0;
  std::size_t last = 0;
  for (std::size_t i = 1; i < dates.size(); ++i) {
    first += dates[i].first == dates[i - 1].first ? 0 : 1;
    second += dates[i].second == dates[i - 1].second ? 0 : 1;
    last += dates[i].last == dates[i - 1].last ? 0 : 1;
  }
  if (std::max(first, second) > last) return ShortYear::kLast;
  const bool all_can_begin_so = std::ranges::all_of(dates, [](const NumericDate& date) {
    return is_possible(read_as(DateOrder::kYearFirst, date));
  });
  return last > first && all_can_begin_so ? ShortYear::kFirst : ShortYear::kUnknown;
}

// Where one number changes and the other does not, that is the month. Ones may be the first days of
// months instead.
class Progress {
 public:
  void add(const NumericDate& date) {
    if (!begin_) begin_ = date;
    first_changes_ = first_changes_ || date.first != begin_->first;
    second_changes_ = second_changes_ || date.second != begin_->second;
  }
  DateOrder order() const {
    if (first_changes_ == second_changes_) return DateOrder::kUnknown;
    if ((first_changes_ ? begin_->second : begin_->first) == 1) return DateOrder::kUnknown;
    return first_changes_ ? DateOrder::kDayFirst : DateOrder::kMonthFirst;
  }

 private:
  std::optional<NumericDate> begin_;
  bool first_changes_ = false;
  bool second_changes_ = false;
};

// Of dates whose year has two digits.
DateOrder order_of_short(const std::vector<NumericDate>& dates, std::int64_t receipt_ns) {
  const ShortYear year = short_year_in(dates);
  if (year == ShortYear::kFirst) return DateOrder::kYearFirst;
  DateOrder order = DateOrder::kUnknown;
  Progress progress;
  for (const NumericDate& date : dates) {
    progress.add(date);
    const Readings readings(date, receipt_ns, year);
    if (readings.is_certain()) return readings.first();
    if (order == DateOrder::kUnknown && readings.count() == 1) order = readings.first();
  }
  return order == DateOrder::kUnknown ? progress.order() : order;
}

bool may_open_date(char c) {
  return !is_digit(c) && !is_alpha(c) && c != '.' && c != '/' && c != '-';
}

// False when the line has no such date before its first one that begins with a year.
bool find_date(std::string_view line, NumericDate& date) {
  const char* end = line.data() + std::min(line.size(), kLineBytesMax);
  if (!has_date_separator(line.substr(0, kLineBytesMax))) return false;
  for (const char* p = line.data(); p < end; ++p) {
    if (!is_digit(*p)) continue;
    const char* after = p;
    while (after != end && is_digit(*after)) ++after;
    const bool opens = p == line.data() || may_open_date(p[-1]);
    if (opens && after - p <= 2 && scan_numeric_date(p, end, date) != nullptr &&
        date.separator != '.' && !is_in_url(line, {p, 1})) {
      return true;
    }
    if (after - p == 4 && end - after > 3 && (*after == '-' || *after == '/') &&
        is_digit(after[1]) && after[3] == *after) {
      return false;
    }
    p = after - 1;
  }
  return false;
}

}  // namespace

const char* scan_numeric_date(const char* p, const char* end, NumericDate& date) {
  const char* begin = p;
  p = scan_day(p, end, date.first);
  if (p == nullptr || p == end || (*p != '/' && *p != '.' && *p != '-')) return nullptr;
  date.separator = *p++;
  p = scan_day(p, end, date.second);
  if (p == nullptr || end - p < 3 || *p != date.separator) return nullptr;
  // Versions and ranges have short numbers, too.
  const bool is_full = p - begin == 5 || date.separator == '/';
  date.last = two_digits(++p);
  if (date.last < 0) return nullptr;
  date.has_long_year = end - p >= 4 && is_digit(p[2]);
  if (!date.has_long_year) return is_full ? p + 2 : nullptr;
  p = scan_year(p, end, date.last);
  return p != nullptr && (p == end || !is_digit(*p)) ? p : nullptr;
}

std::optional<CivilDate> civil_date_of(const NumericDate& date, DateOrder order,
                                       std::int64_t receipt_ns) {
  if (date.separator == '.') order = DateOrder::kDayFirst;
  const bool is_known =
      order != DateOrder::kUnknown && (order != DateOrder::kYearFirst || !date.has_long_year);
  if (is_known) {
    const CivilDate known = read_as(order, date);
    if (is_possible(known)) return known;
  }
  const Readings readings(date, receipt_ns);
  if (readings.count() == 0) return std::nullopt;
  CivilDate civil = read_as(readings.first(), date);
  civil.is_undecided = date.first != date.second && !is_known && readings.count() > 1;
  return civil;
}

std::optional<DateOrder> date_order_of(std::string_view sample, std::int64_t receipt_ns) {
  std::optional<DateOrder> order;
  std::vector<NumericDate> short_dates;
  Progress progress;
  while (!sample.empty()) {
    NumericDate date;
    const bool has_date = find_date(base::take_until(sample, '\n'), date);
    if (has_date && !date.has_long_year) short_dates.push_back(date);
    if (has_date && date.has_long_year) {
      progress.add(date);
      const Readings readings(date, receipt_ns);
      if (readings.is_certain()) return readings.first();
      if (order.value_or(DateOrder::kUnknown) == DateOrder::kUnknown)
        order = readings.count() == 1 ? readings.first() : DateOrder::kUnknown;
    }
  }
  if (!order && !short_dates.empty()) return order_of_short(short_dates, receipt_ns);
  return order == DateOrder::kUnknown ? progress.order() : order;
}

}  // namespace lynxdb::event
