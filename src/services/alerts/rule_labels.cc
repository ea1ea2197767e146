#include "services/alerts/rule_labels.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

namespace lynxdb::alerts {
namespace {

bool is_hidden_by_label(const Rule& rule, const std::string& key) {
  if (key == "alertname") return true;
  const auto label = rule.labels.find(key);
  if (label == rule.labels.end()) return false;
  return std::ranges::none_of(label->second.reads, [&](const Template::Read& read) {
    return read.is_copied && read.name == key;
  });
}

}  // namespace

Labels displaced_keys(const Rule& rule, const Labels& keys) {
  Labels displaced;
  std::vector<std::string> names = rule.query.keys;
  if (rule.query.logql != nullptr)
    for (const auto& [name, value] : keys) names.push_back(name);
  std::set<std::string> taken(names.begin(), names.end());
  for (const std::string& key : names) {
    if (!is_hidden_by_label(rule, key)) continue;
    std::string label = "exported_" + key;
    while (rule.labels.contains(label) || !taken.insert(label).second) label.insert(0, "exported_");
    displaced[key] = label;
  }
  return displaced;
}

}  // namespace lynxdb::alerts
