#include "services/catalog/switches.h"

#include <fmt/format.h>

#include <optional>

#include "platform/config/setting_keys.h"

namespace lynxdb::catalog {

Result<bool> read_switch(const Node& parent, std::string_view key) {
  const Node* const node = parent.find(key);
  if (node == nullptr) return false;
  if (const std::optional<bool> value = config::parse_bool(node->text)) return *value;
  return node->error(fmt::format("invalid {} '{}'", key, node->text), "use true or false");
}

}  // namespace lynxdb::catalog
