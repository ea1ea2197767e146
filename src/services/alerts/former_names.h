// The names that a rule had before, under which its older history is filed. They are stored in a
// record that is named like the rule's state (docs/formats/alerts.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::alerts {

inline constexpr std::string_view kFormerNamesKind = "_alert_names";

struct FormerName {
  std::string name{};
  std::int64_t until_ns = 0;
};

std::string encode_former_names(const std::vector<FormerName>& names);
// Oldest first. Any bytes: damaged ones give no names.
std::vector<FormerName> decode_former_names(std::string_view bytes);

}  // namespace lynxdb::alerts
