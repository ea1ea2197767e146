#include "query/spl2/syntax/measures.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "platform/base/ascii.h"
#include "platform/base/duration_units.h"
#include "platform/base/size_units.h"
#include "platform/base/text.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::size_t kMeasureBytesMax = 64;
constexpr double kSecondInNs = 1e9;

// Dividing last keeps 1.1 s exactly 1,100,000,000 ns.
struct Amount {
  double digits = 0;
  double scale = 1;

  double times(double unit) const { return digits * unit / scale; }
};

// `may_group`: a comma before three digits may separate thousands.
std::optional<Amount> take_amount(std::string_view& text, bool may_group) {
  const std::string_view number = text.substr(0, text.find_first_not_of("0123456789.,"));
  text.remove_prefix(number.size());
  const std::size_t point = number.find_first_of(".,");
  if (number.empty() || point != number.find_last_of(".,") || point == number.size() - 1)
    return std::nullopt;
  if (may_group && number.size() > 4 && number[number.size() - 4] == ',' && number[0] != '0')
    return std::nullopt;
  Amount amount;
  for (std::size_t i = 0; i < number.size(); ++i) {
    if (i != point) amount.digits = amount.digits * 10 + (number[i] - '0');
    if (i > point) amount.scale *= 10;
  }
  return amount;
}

// Removes outer spaces and a sign, which it returns as a factor.
double take_factor(std::string_view& text) {
  text = base::trim(text);
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative ? -1 : 1;
}

// 0 if there is no such unit. A lone capital is none: `5M` and `5W` are no times.
double ns_of_unit(std::string_view written) {
  std::string name = to_lower(written);
  if (name.size() == 1 && name != written) return 0;
  for (const std::string_view tail : {"seconds", "second", "secs", "sec"})
    if (name.ends_with(tail)) name.replace(name.size() - tail.size(), tail.size(), "s");
  name = name == "millis" ? "ms" : name == "micros" ? "us" : name == "nanos" ? "ns" : name;
  for (const auto syntax : {base::DurationSyntax::kGo, base::DurationSyntax::kPlain})
    if (const base::DurationUnit* unit = base::duration_unit(name, syntax))
      return static_cast<double>(unit->ns);
  return 0;
}

// Amounts with their units, the largest first.
std::optional<double> ns_of_parts(std::string_view text, bool is_iso) {
  double total = 0;
  double larger = HUGE_VAL;
  while (!text.empty()) {
    const std::optional<Amount> amount = take_amount(text, !is_iso);
    const std::string_view name = text.substr(0, text.find_first_of("0123456789.,"));
    text.remove_prefix(name.size());
    const double unit = is_iso ? ns_of_unit(to_lower(name)) : ns_of_unit(base::trim(name));
    if (!amount || unit == 0 || unit >= larger) return std::nullopt;
    total += amount->times(unit);
    larger = unit;
  }
  return total;
}

// What follows the `P`. Months and years have no length.
std::optional<double> ns_of_iso(std::string_view text) {
  const std::string_view days = text.substr(0, text.find('T'));
  const std::string_view time = text.substr(std::min(days.size() + 1, text.size()));
  if (text.empty() || text.ends_with('T') ||
      days.find_first_not_of("0123456789.,WD") != std::string_view::npos)
    return std::nullopt;
  const auto first = ns_of_parts(days, true);
  const auto second = ns_of_parts(time, true);
  return first && second ? std::optional(*first + *second) : std::nullopt;
}

std::optional<double> ns_of_clock(std::string_view text) {
  const std::size_t colons = static_cast<std::size_t>(std::ranges::count(text, ':'));
  std::string_view marks = text.find('+') != std::string_view::npos ? "+::" : "::";
  if (marks == "::" && colons == 1) marks = ":";
  double whole = 0;
  for (const char mark : marks) {
    const std::optional<Amount> part = take_amount(text, false);
    if (!part || part->scale != 1 || !text.starts_with(mark)) return std::nullopt;
    text.remove_prefix(1);
    whole = (whole + part->digits) * (mark == '+' ? 24 : 60);
  }
  const std::optional<Amount> seconds = take_amount(text, false);
  if (!seconds || !text.empty() || seconds->times(1) >= 60) return std::nullopt;
  return whole * kSecondInNs + seconds->times(kSecondInNs);
}

}  // namespace

std::optional<double> read_seconds(std::string_view text) {
  const double sign = take_factor(text);
  if (text.empty() || text.size() > kMeasureBytesMax) return std::nullopt;
  const auto ns = text.starts_with('P')                      ? ns_of_iso(text.substr(1))
                  : text.find(':') != std::string_view::npos ? ns_of_clock(text)
                                                             : ns_of_parts(text, false);
  return ns ? std::optional(sign * *ns / kSecondInNs) : std::nullopt;
}

std::optional<double> read_size_bytes(std::string_view text) {
  const double sign = take_factor(text);
  if (text.size() > kMeasureBytesMax) return std::nullopt;
  const std::optional<Amount> amount = take_amount(text, true);
  if (!amount || text.empty()) return std::nullopt;
  const std::string name = to_lower(base::trim(text));
  const auto unit = base::size_unit_bytes(name == "byte" || name == "bytes" ? "b" : name);
  return unit ? std::optional(sign * std::round(amount->times(*unit))) : std::nullopt;
}

void MeasureVote::add(std::string_view text) {
  if (is_full()) return;
  ++texts_;
  const bool may_be_time = text.find(':') != std::string_view::npos && !text.starts_with("00:") &&
                           !text.starts_with("0:");
  if (!may_be_time && read_seconds(text)) ++durations_;
  if (read_size_bytes(text)) ++sizes_;
}

Measure MeasureVote::result() const {
  if (2 * std::max(durations_, sizes_) <= texts_) return Measure::kNone;
  return durations_ >= sizes_ ? Measure::kDuration : Measure::kSize;
}

}  // namespace lynxdb::spl2
