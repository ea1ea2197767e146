#include "services/catalog/switches.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "platform/config/setting_keys.h"

namespace lynxdb::catalog {
namespace {

Result<> check_plain_switches(const Node& node, std::initializer_list<std::string_view> keys) {
  if (std::ranges::count(keys, node.key) > 0 && node.text != "true" && node.text != "false")
    return node.error(fmt::format("`{}: {}` needs feature level 10", node.key, node.text),
                      "write true or false until all nodes are upgraded");
  // The members of `variables` have names of the user's choice.
  if (node.key != "variables")
    for (const Node& child : node.children) TRY(check_plain_switches(child, keys));
  return {};
}

}  // namespace

Result<bool> read_switch(const Node& parent, std::string_view key) {
  const Node* const node = parent.find(key);
  if (node == nullptr) return false;
  if (const std::optional<bool> value = config::parse_bool(node->text)) return *value;
  return node->error(fmt::format("invalid {} '{}'", key, node->text), "use true or false");
}

Result<> check_switch_spellings(const Proposal& proposal, const Kind& kind,
                                std::initializer_list<std::string_view> keys) {
  if (proposal.state.feature_level >= base::FeatureLevel::kLevel10) return {};
  for (const metadata::RecordPtr& record : proposal.after.list(kind.name))
    if (const Result<Node> document = parse_document(record->body))
      TRY(check_plain_switches(*document, keys));
  return {};
}

}  // namespace lynxdb::catalog
