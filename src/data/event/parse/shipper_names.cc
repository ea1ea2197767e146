#include "data/event/parse/shipper_names.h"

#include <algorithm>
#include <array>

#include "platform/base/ascii.h"

namespace lynxdb::event {
namespace {

// In any letter case and with any punctuation: `log.level`, `LogLevel`, `@level`.
bool is_name_of_level(std::string_view name) {
  constexpr std::size_t kBytesMax = 15;
  constexpr std::array<std::string_view, 9> kNames = {
      "level",    "lvl",          "levelname",      "levelno",      "loglevel",
      "severity", "severitytext", "severitynumber", "errorseverity"};
  if (name == "@l") return true;
  if (name.size() > kBytesMax) return false;
  std::string letters;
  for (const char c : name)
    if (base::is_alphanumeric(c)) letters += static_cast<char>(c | 0x20);
  return std::ranges::find(kNames, letters) != kNames.end();
}

void prefer_at_timestamp(TimeName& name) {
  static const TimeName kShippers = time_name("@timestamp", {});
  static const TimeName kApplications = time_name("timestamp", {});
  if (name == kShippers)
    name = kApplications;
  else if (name == kApplications)
    name = kShippers;
}

}  // namespace

bool describes_origin(std::string_view name, const NameRole& role,
                      const std::vector<std::string>& time_fields) {
  using Holder = NameRole::Holder;
  return !role.may_hold_event() && role.holder != Holder::kMsg && role.holder != Holder::kLevel &&
         !is_name_of_level(name) && time_name(name, time_fields).rank == 0;
}

void add_shipper_role(std::string_view name, ShippedLine shipped, NameRole& role) {
  role.is_level = is_name_of_level(name);
  if (name == "source_type") role.holder = NameRole::Holder::kVectorMark;
  if (shipped != ShippedLine::kLogOrMessage) return;
  if (name == "body.text") role.holder = NameRole::Holder::kMessage;
  prefer_at_timestamp(role.time);
}

}  // namespace lynxdb::event
