#include "services/catalog/kinds/dashboard.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "data/event/time/time_expression.h"
#include "platform/base/ascii.h"
#include "platform/base/numbers.h"
#include "platform/base/suggest.h"
#include "platform/base/text.h"
#include "platform/base/units.h"
#include "platform/base/utf8.h"
#include "query/engine/engine.h"
#include "query/engine/parse_query.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/traits.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/switches.h"
#include "services/dashboards/filters.h"

namespace lynxdb::catalog {
namespace {

using dashboards::Dashboard;
using dashboards::Panel;

constexpr std::size_t kPanelsMax = 50;
constexpr std::size_t kVariablesMax = 20;
constexpr std::size_t kChoicesMax = 1000;
constexpr std::size_t kPanelHeightMax = 4;
constexpr std::int64_t kRefreshMinNs = 5'000'000'000;

// Escapes in YAML can produce any bytes.
Result<std::string> dashboard_text(const Node& node) {
  std::string text = TRY(node.scalar());
  if (!base::is_utf8(text) || text.find('\0') != std::string::npos)
    return node.error("invalid character", "write it as UTF-8, without an escape");
  return text;
}

// Leaves `text` alone if the key is absent or has no value.
Result<> read_text_member(const Node& parent, std::string_view key, std::string& text) {
  const Node* const node = parent.find(key);
  if (node != nullptr && node->type != Node::Type::kNull) text = TRY(dashboard_text(*node));
  return {};
}

Result<> read_comment_member(const Node& parent, std::string& comment) {
  TRY(read_text_member(parent, "comment", comment));
  std::ranges::replace_if(comment, [](char c) { return c > 0 && c < ' ' && c != '\n'; }, ' ');
  return {};
}

Result<> read_size_member(const Node& parent, std::string_view key, std::size_t max,
                          std::size_t& size) {
  const Node* const node = parent.find(key);
  if (node == nullptr) return {};
  if (base::read_number(node->text, size) && size >= 1 && size <= max) return {};
  return node->error(fmt::format("invalid {} '{}'", key, node->text),
                     fmt::format("use a whole number from 1 to {}", max));
}

// The children of an optional list or map.
Result<std::span<const Node>> read_entries(const Node& parent, std::string_view key,
                                           Node::Type type, std::size_t max,
                                           std::string_view example) {
  const Node* const node = parent.find(key);
  if (node == nullptr || node->type == Node::Type::kNull) return std::span<const Node>();
  if (node->type != type)
    return node->error(
        fmt::format("'{}' must be a {}", key, type == Node::Type::kList ? "list" : "map"),
        fmt::format("for example, {}: {}", key, example));
  if (node->children.size() > max)
    return node->children[max].error(fmt::format("too many {}", key),
                                     fmt::format("use at most {}", max));
  return std::span<const Node>(node->children);
}

Result<dashboards::Variable> read_dashboard_variable(const Node& node) {
  const auto is_word = [](char c) { return base::is_alpha(c) || base::is_digit(c) || c == '_'; };
  if (node.key.empty() || !std::ranges::all_of(node.key, is_word))
    return node.error("invalid variable name '" + node.key + "'",
                      "use letters, digits and underscores, without the $");
  dashboards::Variable variable{.name = node.key};
  const Node* value = &node;
  if (node.type == Node::Type::kMap) {
    TRY(node.allow_keys({"default", "values", "label"}));
    TRY(read_text_member(node, "label", variable.label));
    const auto choices =
        TRY(read_entries(node, "values", Node::Type::kList, kChoicesMax, "[a, b]"));
    for (const Node& choice : choices)
      variable.values.push_back(dashboards::typed_value(TRY(dashboard_text(choice))));
    value = node.find("default");
    if (value == nullptr && !choices.empty()) value = &choices.front();
  }
  if (value == nullptr || value->type != Node::Type::kScalar)
    return node.error("variable '" + node.key + "' needs a default value",
                      fmt::format("write {0}: VALUE, or {0}: {{values: [a, b]}}", node.key));
  variable.value = dashboards::typed_value(TRY(dashboard_text(*value)));
  if (!variable.values.empty() && std::ranges::count(variable.values, variable.value) == 0)
    return value->error("the default is not one of the values", "add it to `values`");
  return variable;
}

Result<> read_panel_type(const Node& node, Panel& panel) {
  const bool has_text = node.find("text") != nullptr;
  if (has_text == (node.find("query") != nullptr))
    return node.error("a panel needs either `query` or `text`",
                      "for example, query: level=error | stats count");
  TRY(read_text_member(node, "type", panel.type));
  if (panel.type.empty() && has_text) panel.type = "text";
  if (panel.type.empty()) return {};
  if (std::ranges::count(dashboards::kPanelTypes, panel.type) == 0) {
    const auto nearest = base::suggest(panel.type, dashboards::kPanelTypes);
    return node.find("type")->error(
        "unknown panel type '" + panel.type + "'",
        nearest ? "did you mean " + *nearest + "?"
                : fmt::format("valid types: {}", fmt::join(dashboards::kPanelTypes, ", ")));
  }
  if (panel.is_text() == has_text) return {};
  return node.find("type")->error(
      fmt::format("a {} panel needs `{}`", panel.type, has_text ? "query" : "text"),
      "remove `type`");
}

Result<std::optional<double>> read_panel_threshold(const Node& parent, std::string_view key) {
  const Node* const node = parent.find(key);
  if (node == nullptr) return std::optional<double>();
  double value = 0;
  if (base::read_number(node->text, value) && std::isfinite(value)) return std::optional(value);
  return node->error("invalid threshold '" + node->text + "'", "use a number without a unit");
}

Result<dashboards::Thresholds> read_panel_thresholds(const Node& node) {
  if (node.find("warn") == nullptr && node.find("critical") == nullptr)
    return node.error("thresholds need `warn` or `critical`",
                      "for example, thresholds: {warn: 100, critical: 500}");
  TRY(node.allow_keys({"warn", "critical", "below"}));
  const auto warn = TRY(read_panel_threshold(node, "warn"));
  const auto critical = TRY(read_panel_threshold(node, "critical"));
  const bool below = TRY(read_switch(node, "below"));
  if (warn && critical && (below ? *critical > *warn : *critical < *warn))
    return node.error("the critical threshold is reached before the warning",
                      below ? "swap them" : "swap them, or set `below: true` if lower is worse");
  return dashboards::Thresholds{warn, critical, below};
}

Result<> read_panel_signals(const Node& node, Panel& panel) {
  if (const Node* const thresholds = node.find("thresholds"))
    panel.thresholds = TRY(read_panel_thresholds(*thresholds));
  panel.sparkline = TRY(read_switch(node, "sparkline"));
  panel.compare = TRY(read_switch(node, "compare"));
  if ((panel.sparkline || panel.compare) && !panel.type.empty() && panel.type != "stat")
    return node.error("`sparkline` and `compare` are for stat panels",
                      "remove them, or use type: stat");
  if (panel.thresholds.is_set() &&
      (panel.is_text() || panel.type == "table" || panel.type == "events"))
    return node.error("thresholds are for stat panels and charts", "remove them, or change `type`");
  return {};
}

Result<Panel> read_panel(const Node& node) {
  TRY(node.allow_keys({"title", "description", "query", "text", "type", "unit", "width", "height",
                       "comment", "thresholds", "sparkline", "compare"}));
  Panel panel;
  TRY(read_panel_type(node, panel));
  TRY(read_panel_signals(node, panel));
  TRY(read_text_member(node, "title", panel.title));
  TRY(read_text_member(node, "description", panel.description));
  TRY(read_text_member(node, "query", panel.query));
  TRY(read_text_member(node, "text", panel.text));
  TRY(read_text_member(node, "unit", panel.unit));
  TRY(read_comment_member(node, panel.comment));
  TRY(read_size_member(node, "width", dashboards::kColumns, panel.width));
  TRY(read_size_member(node, "height", kPanelHeightMax, panel.height));
  // In YAML, an unquoted `| stats count` starts a block of text.
  if (!panel.is_text() && panel.query.empty())
    return node.find("query")->error("the query is empty", "quote a query that begins with |");
  return panel;
}

Result<> read_dashboard_times(const Node& root, Dashboard& dashboard) {
  TRY(read_text_member(root, "since", dashboard.since));
  TRY(read_text_member(root, "refresh", dashboard.refresh));
  if (dashboard.since != "all" && (base::parse_duration_ns(dashboard.since).value_or(0) == 0 ||
                                   !event::try_time_expression("-" + dashboard.since, 0)))
    return root.find("since")->error("invalid time range '" + dashboard.since + "'",
                                     "use a duration such as 15m, 6h or 7d, or `all`");
  if (dashboard.refresh != "off" &&
      base::parse_duration_ns(dashboard.refresh).value_or(0) < kRefreshMinNs)
    return root.find("refresh")->error("invalid refresh interval '" + dashboard.refresh + "'",
                                       "use a duration of at least 5s, or `off`");
  return {};
}

Result<Dashboard> read_dashboard_tree(const Node& root) {
  TRY(root.allow_keys({"dashboard", "title", "description", "since", "refresh", "filters",
                       "variables", "panels", "comment", "dialect"}));
  Dashboard dashboard;
  TRY(read_text_member(root, "dashboard", dashboard.name));
  if (dashboard.name.empty()) return root.error("the name is missing", "add `dashboard: NAME`");
  TRY(read_text_member(root, "title", dashboard.title));
  if (dashboard.title.empty()) dashboard.title = dashboard.name;
  TRY(read_text_member(root, "description", dashboard.description));
  TRY(read_comment_member(root, dashboard.comment));
  TRY(read_dashboard_times(root, dashboard));
  dashboard.dialect = TRY(read_dialect_key(root.find("dialect")));
  for (const Node& node : TRY(read_entries(root, "filters", Node::Type::kList,
                                           dashboards::kFiltersMax, "[service, host]"))) {
    std::string field = TRY(dashboard_text(node));
    if (field.empty() || std::ranges::count(dashboard.filters, field) > 0)
      return node.error("empty or repeated filter '" + field + "'", "name each field once");
    dashboard.filters.push_back(std::move(field));
  }
  for (const Node& node :
       TRY(read_entries(root, "variables", Node::Type::kMap, kVariablesMax, "{slow: 500}")))
    dashboard.variables.push_back(TRY(read_dashboard_variable(node)));
  for (const Node& node :
       TRY(read_entries(root, "panels", Node::Type::kList, kPanelsMax, "[{query: error}]")))
    dashboard.panels.push_back(TRY(read_panel(node)));
  return dashboard;
}

// The query's own messages suggest either a replacement or an example.
Error panel_query_error(const Node& node, const std::string& message, const std::string& hint) {
  return node.error("invalid query: " + message,
                    hint.empty() ? "try the query with `lynxdb explain`" : "try: " + hint);
}

Result<> check_panel_query(const Node& node, const spl2::ParseOptions& options,
                           Warnings& warnings) {
  auto parsed = query::parse_query(node.text, options);
  // With macros, it is checked each time that it runs.
  if (!std::holds_alternative<spl2::Query>(parsed) && spl2::calls_undefined(node.text, options))
    return {};
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return panel_query_error(node, errors->front().message, errors->front().suggestion);
  const auto query = std::make_shared<const spl2::Query>(std::get<spl2::Query>(std::move(parsed)));
  if (const spl2::Command* write = spl2::first_write(*query))
    return node.error("a panel cannot run '" + write->name + "', which writes data", "remove it");
  if (const Result<> checked = query::check(query, {}); !checked)
    return panel_query_error(node, checked.error().message, checked.error().suggestion);
  for (const spl2::Hint& hint : query->hints) warnings.push_back({hint.message, node.line});
  return {};
}

Result<> check_dashboard(const Node& document, Warnings& warnings) {
  const Dashboard dashboard = TRY(read_dashboard_tree(document));
  const spl2::ParseOptions options{.variables = dashboard.default_variables(),
                                   .dialect = dashboard.dialect};
  for (std::size_t i = 0; i < dashboard.panels.size(); ++i)
    if (const Node* query = document.find("panels")->children[i].find("query"))
      TRY(check_panel_query(*query, options, warnings));
  return {};
}

// The comment lines above lines[index]. Deeper ones may be part of the text before.
std::string comment_above(std::span<const std::string_view> lines, std::size_t index) {
  if (index >= lines.size()) return "";
  const std::size_t depth = lines[index].find_first_not_of(' ');
  std::string comment;
  while (index-- > 0) {
    std::string_view line = lines[index];
    const std::size_t start = line.find_first_not_of(' ');
    if (start == std::string_view::npos || (index == 0 && line == "---")) continue;
    if (start > depth || line[start] != '#') break;
    line.remove_prefix(start + (line.substr(start).starts_with("# ") ? 2 : 1));
    comment.insert(0, std::string(line) + (comment.empty() ? "" : "\n"));
  }
  std::ranges::replace_if(comment, [](char c) { return c > 0 && c < ' ' && c != '\n'; }, ' ');
  return comment;
}

}  // namespace

const Kind kDashboardKind = {.name = "dashboard",
                             .read = auth::Permission::kQuery,
                             .write = auth::Permission::kEdit,
                             .check = check_dashboard,
                             .is_shareable = true};

Result<Dashboard> read_dashboard(std::string_view text) {
  const Node root = TRY(parse_document(text));
  Dashboard dashboard = TRY(read_dashboard_tree(root));
  base::take_prefix(text, base::kByteOrderMark);
  std::vector<std::string_view> lines;
  while (!text.empty()) lines.push_back(base::take_line(text));
  std::size_t previous_line = root.children.front().line;
  if (dashboard.comment.empty()) dashboard.comment = comment_above(lines, previous_line - 1);
  for (std::size_t i = 0; i < dashboard.panels.size(); ++i) {
    const std::size_t line = root.find("panels")->children[i].line;
    if (std::exchange(previous_line, line) != line && dashboard.panels[i].comment.empty())
      dashboard.panels[i].comment = comment_above(lines, line - 1);
  }
  return dashboard;
}

}  // namespace lynxdb::catalog
