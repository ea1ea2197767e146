// The type of a member of ServerConfig decides how its setting is parsed.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "platform/base/check.h"
#include "platform/base/ip_address.h"
#include "platform/base/units.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"
#include "platform/retention/period.h"

namespace lynxdb::config {

// The type of a key that names none. Any key can be kept as text, and an integer can hold a size.
template <typename T>
constexpr KeyType key_type_of() {
  if (std::is_same_v<T, std::string>) return KeyType::kString;
  if (std::is_same_v<T, bool>) return KeyType::kBool;
  if (std::is_same_v<T, std::uint64_t>) return KeyType::kInteger;
  if (std::is_same_v<T, std::chrono::nanoseconds>) return KeyType::kDuration;
  if (std::is_same_v<T, std::chrono::seconds>) return KeyType::kPeriod;
  if (std::is_convertible_v<T, std::optional<Address>>) return KeyType::kAddress;
  return std::is_enum_v<T> ? KeyType::kChoice : KeyType::kList;
}

// `text` must have passed check_setting(). Enumerators must be in the order of the key's choices.
// Invalid items of a list are skipped, and check_consistent() then reports them.
template <typename T>
void store_setting(const SettingKey& key, const std::string& text, T& member) {
  constexpr KeyType kType = key_type_of<T>();
  if constexpr (kType == KeyType::kString) {
    member = text;
  } else if constexpr (kType == KeyType::kBool) {
    member = parse_bool(text).value_or(false);
  } else if constexpr (kType == KeyType::kInteger) {
    member = base::parse_size_bytes(text).value();  // An integer is a size without a unit.
  } else if constexpr (kType == KeyType::kDuration) {
    member = base::parse_duration_setting(text).value();
  } else if constexpr (kType == KeyType::kPeriod) {
    member = retention::parse_period(text).value();
  } else if constexpr (kType == KeyType::kAddress) {
    if (!text.empty()) member = parse_address(text, default_port(key)).value();
  } else if constexpr (kType == KeyType::kChoice) {
    const std::string choices = "|" + std::string(key.choices) + "|";
    const std::size_t at = choices.find("|" + text + "|");
    LYNXDB_CHECK(at != std::string::npos);
    member = static_cast<T>(std::ranges::count(choices.substr(0, at), '|'));
  } else if constexpr (std::is_same_v<T, std::vector<Address>>) {
    for (const std::string& item : split_list(text))
      if (const auto address = parse_address(item, default_port(key))) member.push_back(*address);
  } else if constexpr (std::is_same_v<T, std::vector<base::IpNetwork>>) {
    for (const std::string& item : split_list(text))
      if (const auto network = base::parse_ip_network(item)) member.push_back(*network);
  } else {
    member = split_list(text);
  }
}

}  // namespace lynxdb::config
