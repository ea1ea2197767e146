#include "data/event/parse/time_fields.h"

#include <algorithm>
#include <limits>
#include <string>

namespace lynxdb::event {
namespace {

constexpr std::int64_t kYear2000 = 946'684'800'000'000'000;

// 20260115103000, which is no epoch number, as those end in 2262.
bool is_compact_time(std::int64_t number) {
  return number >= 19'690'101'000'000 && number < 22'630'101'000'000;
}

std::optional<std::int64_t> timestamp_of(ValueView value, const TimestampDefaults& defaults) {
  if (value.type() == Type::kInt && is_compact_time(value.as_int())) [[unlikely]]
    return parse_timestamp(std::to_string(value.as_int()), defaults);
  if (value.type() == Type::kInt) return timestamp_of_epoch(value.as_int());
  if (value.type() == Type::kFloat) return timestamp_of_epoch(value.as_float());
  if (value.type() != Type::kString) return std::nullopt;
  const std::string_view text = value.as_string();
  if (const auto ns = parse_timestamp(text, defaults)) return ns;
  // 1.7416e9
  if (text.find_first_not_of("0123456789.eE+") != std::string_view::npos) return std::nullopt;
  const std::optional<ValueView> number = parse_number(text);
  if (!number || number->type() != Type::kFloat) return std::nullopt;
  return timestamp_of_epoch(number->as_float());
}

TimestampDefaults in_zone(TimestampDefaults defaults, const TimeZone& zone) {
  defaults.zone = zone;
  return defaults;
}

std::optional<std::int64_t> timestamp_as_named(TimePart part, ValueView value,
                                               const TimestampDefaults& defaults) {
  if (part == TimePart::kUtc) return timestamp_of(value, in_zone(defaults, TimeZone()));
  const double least = part == TimePart::kEpochMs ? 1e11 : part == TimePart::kEpochUs ? 1e14 : 1e17;
  const ValueView number =
      value.type() == Type::kString ? parse_number(value.as_string()).value_or(value) : value;
  if ((number.type() == Type::kInt && static_cast<double>(number.as_int()) < least) ||
      (number.type() == Type::kFloat && number.as_float() < least))
    return std::nullopt;
  return timestamp_of(value, defaults);
}

// The others say more about a time.
bool may_stand_alone(TimeName name) {
  return name.part != TimePart::kNanoseconds && name.part != TimePart::kZone;
}

bool accept_time(TimeName name, std::int64_t ns, const TimestampDefaults& defaults,
                 EventTimes& times) {
  if (!is_less_known(name)) return true;
  // Such a number is more likely a duration.
  const bool is_early = ns < kYear2000;
  if (is_early && is_vague(name)) return false;
  if (ns >= defaults.oldest_guess_ns || (!is_early && !is_guess(name))) return true;
  times.pass_over(ns);
  return false;
}

}  // namespace

void TimeFields::replace(TimeName name, ValueView value) {
  const auto same = std::ranges::find(values_, name, &Entry::name);
  if (same == values_.end()) {
    values_.push_back({.name = name, .value = value});
  } else {
    same->value = value;
  }
}

bool TimeFields::has(TimeName name) const {
  return std::any_of(values_.begin(), values_.end(),
                     [&](const Entry& e) { return e.name == name && !e.value.is_null(); });
}

std::optional<std::int64_t> TimeFields::day_and_time(ValueView day,
                                                     const TimestampDefaults& defaults) const {
  constexpr std::size_t kBytesMax = 64;
  constexpr std::size_t kShortDayBytes = 8;
  if (day.type() != Type::kString || day.as_string().size() > kBytesMax) return std::nullopt;
  for (const Entry& entry : values_) {
    if (!may_be_time_of_day(entry.name) || entry.value.type() != Type::kString) continue;
    const std::string_view time = entry.value.as_string();
    if (time.size() > kBytesMax || time.find(':') == std::string_view::npos) continue;
    std::string both(day.as_string());
    both.append(" ").append(time);
    if (const auto ns = parse_timestamp(both, defaults)) return ns;
  }
  // 14/11/25 alone is a date only under such a name.
  if (day.as_string().size() == kShortDayBytes)
    return parse_timestamp(std::string(day.as_string()) + " 00:00", defaults);
  return std::nullopt;
}

std::int64_t TimeFields::nanoseconds_of(TimeName seconds) const {
  for (const Entry& entry : values_) {
    if (entry.name.rank != seconds.rank || entry.name.part != TimePart::kNanoseconds) continue;
    if (entry.value.type() != Type::kInt) continue;
    const std::int64_t ns = entry.value.as_int();
    if (ns >= 0 && ns < 1'000'000'000) return ns;
  }
  return 0;
}

std::optional<TimeZone> TimeFields::zone_of(TimeName time) const {
  for (const Entry& entry : values_) {
    if (entry.name.rank != time.rank || entry.name.part != TimePart::kZone) continue;
    if (entry.value.type() != Type::kString) continue;
    if (const Result<TimeZone> zone = TimeZone::named(entry.value.as_string()); zone.has_value())
      return *zone;
  }
  return std::nullopt;
}

std::optional<std::int64_t> TimeFields::time_of(const Entry& entry,
                                                const TimestampDefaults& defaults) const {
  if (!may_stand_alone(entry.name)) return std::nullopt;
  if (entry.name.part >= TimePart::kUtc) [[unlikely]]
    return timestamp_as_named(entry.name.part, entry.value, defaults);
  if (entry.name.part == TimePart::kDate) {
    if (const auto ns = day_and_time(entry.value, defaults)) return ns;
  }
  const std::optional<TimeZone> zone = values_.size() > 1 ? zone_of(entry.name) : std::nullopt;
  const std::optional<std::int64_t> ns = zone ? timestamp_of(entry.value, in_zone(defaults, *zone))
                                              : timestamp_of(entry.value, defaults);
  if (!ns) return std::nullopt;
  constexpr std::int64_t kMax = std::numeric_limits<std::int64_t>::max() - 1'000'000'000;
  if (entry.name.part == TimePart::kSeconds && *ns < kMax) return *ns + nanoseconds_of(entry.name);
  return ns;
}

std::optional<TimeFields::Found> TimeFields::find(const TimestampDefaults& defaults,
                                                  EventTimes& times) const {
  if (values_.size() == 1) {
    const TimeName name = values_.front().name;
    const auto ns = time_of(values_.front(), defaults);
    if (!ns || !accept_time(name, *ns, defaults, times)) return std::nullopt;
    return Found{*ns, is_chosen(name), name.part == TimePart::kDate};
  }
  for (int tried = 0;;) {  // The values in the order of their names, until one is a time.
    const Entry* next = nullptr;
    for (const Entry& entry : values_) {
      if (entry.name.rank <= tried || !may_stand_alone(entry.name)) continue;
      if (next == nullptr || entry.name.rank < next->name.rank) next = &entry;
    }
    if (next == nullptr) return std::nullopt;
    const auto ns = time_of(*next, defaults);
    if (ns && accept_time(next->name, *ns, defaults, times))
      return Found{*ns, is_chosen(next->name), next->name.part == TimePart::kDate};
    tried = next->name.rank;
  }
}

}  // namespace lynxdb::event
