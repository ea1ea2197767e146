#include "platform/config/setting_members.h"

#include <string_view>

#include "platform/base/check.h"
#include "platform/base/units.h"
#include "platform/retention/period.h"

namespace lynxdb::config {

void store_setting(const SettingKey& /*key*/, const std::string& text, std::string& member) {
  member = text;
}

void store_setting(const SettingKey& key, const std::string& text, bool& member) {
  LYNXDB_CHECK(key.type == KeyType::kBool);
  member = parse_bool(text).value_or(false);
}

void store_setting(const SettingKey& key, const std::string& text, std::uint64_t& member) {
  LYNXDB_CHECK(key.type == KeyType::kInteger || key.type == KeyType::kBytes);
  member = base::parse_size_bytes(text).value();  // An integer is a size without a unit.
}

void store_setting(const SettingKey& key, const std::string& text,
                   std::chrono::nanoseconds& member) {
  LYNXDB_CHECK(key.type == KeyType::kDuration);
  member = base::parse_duration_setting(text).value();
}

void store_setting(const SettingKey& key, const std::string& text, std::chrono::seconds& member) {
  LYNXDB_CHECK(key.type == KeyType::kPeriod);
  member = retention::parse_period(text).value();
}

void store_setting(const SettingKey& key, const std::string& text, Address& member) {
  LYNXDB_CHECK(key.type == KeyType::kAddress);
  member = parse_address(text, default_port(key)).value();
}

void store_setting(const SettingKey& key, const std::string& text, std::optional<Address>& member) {
  LYNXDB_CHECK(key.type == KeyType::kAddress);
  if (!text.empty()) member = parse_address(text, default_port(key));
}

void store_setting(const SettingKey& key, const std::string& text,
                   std::vector<std::string>& member) {
  LYNXDB_CHECK(key.type == KeyType::kList);
  member = split_list(text);
}

void store_setting(const SettingKey& key, const std::string& text, std::vector<Address>& member) {
  LYNXDB_CHECK(key.type == KeyType::kList);
  for (const std::string& item : split_list(text))
    if (const auto address = parse_address(item, default_port(key))) member.push_back(*address);
}

void store_setting(const SettingKey& key, const std::string& text,
                   std::vector<base::IpNetwork>& member) {
  LYNXDB_CHECK(key.type == KeyType::kList);
  for (const std::string& item : split_list(text))
    if (const auto network = base::parse_ip_network(item)) member.push_back(*network);
}

std::size_t choice_index(const SettingKey& key, const std::string& text) {
  std::string_view choices = key.choices;
  std::size_t index = 0;
  for (; choices.substr(0, choices.find('|')) != text; ++index) {
    const std::size_t bar = choices.find('|');
    LYNXDB_CHECK(bar != std::string_view::npos);
    choices.remove_prefix(bar + 1);
  }
  return index;
}

}  // namespace lynxdb::config
