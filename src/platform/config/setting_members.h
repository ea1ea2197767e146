// Parses the text of a setting into a member of ServerConfig, with one overload for each type of
// member. The text must have passed check_setting(). If the key's type does not suit the member, a
// check fails as soon as any configuration is made, because defaults are stored too.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "platform/base/ip_address.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"

namespace lynxdb::config {

// Any key can be kept as text.
void store_setting(const SettingKey& key, const std::string& text, std::string& member);
void store_setting(const SettingKey& key, const std::string& text, bool& member);
// An integer, or a size in bytes.
void store_setting(const SettingKey& key, const std::string& text, std::uint64_t& member);
// A duration.
void store_setting(const SettingKey& key, const std::string& text,
                   std::chrono::nanoseconds& member);
// A period, which may have months and years.
void store_setting(const SettingKey& key, const std::string& text, std::chrono::seconds& member);
void store_setting(const SettingKey& key, const std::string& text, Address& member);
// Empty text means none.
void store_setting(const SettingKey& key, const std::string& text, std::optional<Address>& member);
void store_setting(const SettingKey& key, const std::string& text,
                   std::vector<std::string>& member);
// These two skip invalid items, which check_consistent() then reports.
void store_setting(const SettingKey& key, const std::string& text, std::vector<Address>& member);
void store_setting(const SettingKey& key, const std::string& text,
                   std::vector<base::IpNetwork>& member);

// The position of `text` among the key's choices.
std::size_t choice_index(const SettingKey& key, const std::string& text);

// The enumerators must be in the order of the key's choices.
template <typename Enum>
  requires std::is_enum_v<Enum>
void store_setting(const SettingKey& key, const std::string& text, Enum& member) {
  member = static_cast<Enum>(choice_index(key, text));
}

}  // namespace lynxdb::config
