// Writes a dashboard the way people do, so that edits in the browser give small diffs.
#include <fmt/format.h>

#include "platform/base/yaml_text.h"
#include "services/dashboards/dashboard.h"

namespace lynxdb::dashboards {
namespace {

using base::yaml_member;
using base::yaml_scalar;

std::string optional_member(std::string_view indent, std::string_view key, std::string_view text,
                            std::string_view usual = "") {
  return text == usual ? "" : yaml_member(indent, key, text);
}

std::string yaml_value(const spl2::Literal& value, bool in_list) {
  const auto* text = std::get_if<std::string>(&value);
  return text != nullptr ? yaml_scalar(*text, in_list) : value_json(value);
}

std::string variable_yaml(const Variable& variable) {
  const std::string key = "  " + yaml_scalar(variable.name);
  const std::string value = yaml_value(variable.value, false);
  if (variable.values.empty() && variable.label.empty()) return key + ": " + value + "\n";
  std::string yaml = key + ":\n    default: " + value + "\n";
  std::vector<std::string> choices;
  choices.reserve(variable.values.size());
  for (const spl2::Literal& choice : variable.values) choices.push_back(yaml_value(choice, true));
  if (!choices.empty()) yaml += fmt::format("    values: [{}]\n", fmt::join(choices, ", "));
  return yaml + optional_member("    ", "label", variable.label);
}

std::string thresholds_yaml(const Thresholds& thresholds) {
  std::vector<std::string> members;
  if (thresholds.warn) members.push_back(fmt::format("warn: {}", *thresholds.warn));
  if (thresholds.critical) members.push_back(fmt::format("critical: {}", *thresholds.critical));
  if (thresholds.below) members.emplace_back("below: true");
  return fmt::format("thresholds: {{{}}}\n", fmt::join(members, ", "));
}

std::string panel_yaml(const Panel& panel) {
  constexpr std::string_view kIndent = "    ";
  std::string yaml = optional_member(kIndent, "title", panel.title);
  yaml += optional_member(kIndent, "description", panel.description);
  yaml += panel.is_text() ? yaml_member(kIndent, "text", panel.text)
                          : yaml_member(kIndent, "query", panel.query) +
                                optional_member(kIndent, "type", panel.type);
  yaml += optional_member(kIndent, "unit", panel.unit);
  if (panel.thresholds.is_set()) yaml.append(kIndent).append(thresholds_yaml(panel.thresholds));
  if (panel.sparkline) yaml += yaml_member(kIndent, "sparkline", "true");
  if (panel.compare) yaml += yaml_member(kIndent, "compare", "true");
  if (panel.width != kColumns) yaml += fmt::format("{}width: {}\n", kIndent, panel.width);
  if (panel.height != kDefaultHeight) yaml += fmt::format("{}height: {}\n", kIndent, panel.height);
  yaml[2] = '-';
  return base::prefixed_lines(panel.comment, "  # ") + yaml;
}

}  // namespace

std::string to_yaml(const Dashboard& dashboard) {
  std::string yaml = base::prefixed_lines(dashboard.comment, "# ");
  yaml += yaml_member("", "dashboard", dashboard.name);
  yaml += optional_member("", "title", dashboard.title, dashboard.name);
  yaml += optional_member("", "description", dashboard.description);
  yaml += optional_member("", "since", dashboard.since, kDefaultSince);
  yaml += optional_member("", "refresh", dashboard.refresh, "off");
  if (dashboard.dialect != spl2::Dialect::kLynx)
    yaml.append("dialect: ").append(spl2::dialect_name(dashboard.dialect)).append("\n");
  std::vector<std::string> filters;
  filters.reserve(dashboard.filters.size());
  for (const std::string& field : dashboard.filters) filters.push_back(yaml_scalar(field, true));
  if (!filters.empty()) yaml += fmt::format("filters: [{}]\n", fmt::join(filters, ", "));
  if (!dashboard.variables.empty()) yaml += "variables:\n";
  for (const Variable& variable : dashboard.variables) yaml += variable_yaml(variable);
  if (!dashboard.panels.empty()) yaml += "panels:\n";
  for (const Panel& panel : dashboard.panels) yaml += panel_yaml(panel);
  return yaml;
}

}  // namespace lynxdb::dashboards
