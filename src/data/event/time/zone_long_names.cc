#include "data/event/time/zone_long_names.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "data/event/time/time_scan.h"

namespace lynxdb::event {
namespace {

struct LongName {
  std::string_view name;    // Before `Standard Time`.
  std::string_view region;  // Windows has one name for summer and winter: rules say which it is.
  std::int32_t minutes;     // East of UTC, in winter.
};

constexpr std::array kLongNames = {
    LongName{"Eastern", "America/New_York", -300},
    LongName{"Central", "America/Chicago", -360},
    LongName{"Mountain", "America/Denver", -420},
    LongName{"Pacific", "America/Los_Angeles", -480},
    LongName{"US Eastern", "America/Indiana/Indianapolis", -300},
    LongName{"US Mountain", "America/Phoenix", -420},
    LongName{"Alaskan", "America/Anchorage", -540},
    LongName{"Alaska", "America/Anchorage", -540},
    LongName{"Hawaiian", "Pacific/Honolulu", -600},
    LongName{"Hawaii-Aleutian", "Pacific/Honolulu", -600},
    LongName{"Atlantic", "America/Halifax", -240},
    LongName{"Newfoundland", "America/St_Johns", -210},
    LongName{"SA Pacific", "America/Bogota", -300},
    LongName{"Argentina", "America/Argentina/Buenos_Aires", -180},
    LongName{"E. South America", "America/Sao_Paulo", -180},
    LongName{"Brasilia", "America/Sao_Paulo", -180},
    LongName{"GMT", "Europe/London", 0},
    LongName{"British", "Europe/London", 0},
    LongName{"Greenwich", "Atlantic/Reykjavik", 0},
    LongName{"W. Europe", "Europe/Berlin", 60},
    LongName{"Central Europe", "Europe/Budapest", 60},
    LongName{"Central European", "Europe/Berlin", 60},
    LongName{"Romance", "Europe/Paris", 60},
    LongName{"E. Europe", "Europe/Chisinau", 120},
    LongName{"Eastern European", "Europe/Helsinki", 120},
    LongName{"FLE", "Europe/Helsinki", 120},
    LongName{"GTB", "Europe/Bucharest", 120},
    LongName{"South Africa", "Africa/Johannesburg", 120},
    LongName{"Israel", "Asia/Jerusalem", 120},
    LongName{"Russian", "Europe/Moscow", 180},
    LongName{"Moscow", "Europe/Moscow", 180},
    LongName{"Turkey", "Europe/Istanbul", 180},
    LongName{"Arab", "Asia/Riyadh", 180},
    LongName{"Arabian", "Asia/Dubai", 240},
    LongName{"Pakistan", "Asia/Karachi", 300},
    LongName{"India", "Asia/Kolkata", 330},
    LongName{"SE Asia", "Asia/Bangkok", 420},
    LongName{"China", "Asia/Shanghai", 480},
    LongName{"Taipei", "Asia/Taipei", 480},
    LongName{"Singapore", "Asia/Singapore", 480},
    LongName{"W. Australia", "Australia/Perth", 480},
    LongName{"Tokyo", "Asia/Tokyo", 540},
    LongName{"Japan", "Asia/Tokyo", 540},
    LongName{"Korea", "Asia/Seoul", 540},
    LongName{"Korean", "Asia/Seoul", 540},
    LongName{"AUS Eastern", "Australia/Sydney", 600},
    LongName{"E. Australia", "Australia/Brisbane", 600},
    LongName{"New Zealand", "Pacific/Auckland", 720},
};

TimeZone standard_zone(const LongName& name) {
  const Result<TimeZone> zone = TimeZone::named(name.region);
  return zone.has_value() ? *zone : TimeZone::of_offset(name.minutes * 60);
}

}  // namespace

const char* scan_long_zone(const char* p, const char* end, TimeZone& zone) {
  constexpr std::size_t kBytesMax = 40;
  constexpr std::string_view kLastWord = " Time";
  const std::string_view text(p, std::min(static_cast<std::size_t>(end - p), kBytesMax));
  // A search stops at every occurrence of its first byte, and spaces are frequent.
  if (text.find(kLastWord.substr(1)) == std::string_view::npos) return nullptr;
  const std::size_t time_at = text.find(kLastWord);
  if (time_at == std::string_view::npos) return nullptr;
  const char* const after = p + time_at + kLastWord.size();
  const std::string_view words = text.substr(0, time_at);
  const std::size_t space = words.rfind(' ');
  if (space == std::string_view::npos || !ends_item(after, end)) return nullptr;
  const std::string_view name = words.substr(0, space);
  const std::string_view season = words.substr(space + 1);
  if (words == "Coordinated Universal" || words == "Greenwich Mean") {
    zone = TimeZone();
    return after;
  }
  const auto* const known =
      std::ranges::find_if(kLongNames, [&](const LongName& one) { return one.name == name; });
  if (known == kLongNames.end()) return nullptr;
  if (season == "Standard") {
    zone = standard_zone(*known);
    return after;
  }
  if (season != "Daylight" && season != "Summer") return nullptr;
  zone = TimeZone::of_offset((known->minutes + 60) * 60);
  return after;
}

}  // namespace lynxdb::event
