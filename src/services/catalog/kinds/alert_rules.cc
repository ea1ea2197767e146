// Reads a group of alert rules from its document.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "platform/base/numbers.h"
#include "platform/base/stop_scope.h"
#include "platform/base/units.h"
#include "query/spl2/expansion/expansion.h"
#include "services/alerts/logql_rule.h"
#include "services/alerts/message_template.h"
#include "services/alerts/recording.h"
#include "services/alerts/rule_hints.h"
#include "services/alerts/rule_labels.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/loki_groups.h"

namespace lynxdb::catalog {
namespace {

using alerts::kSecondNs;
using alerts::Rule;
using Templates = std::map<std::string, alerts::Template>;

constexpr std::int64_t kRuleDurationMaxNs = alerts::kHourNs * 24 * 366;
constexpr std::size_t kRuleNameBytesMax = 200;
constexpr std::size_t kRuleListItemsMax = 20;
constexpr std::size_t kSamplesMax = 20;
// Loki's files name no receiver, because its ruler sends everything to one Alertmanager.
constexpr const char* kDefaultLogqlReceiver = "alertmanager";
constexpr const char* kDefaultRecordingReceiver = "prometheus";

Result<> read_rule_duration(const Node* node, std::int64_t min_ns, std::int64_t& ns) {
  if (node == nullptr) return {};
  const std::string text = TRY(node->scalar());
  const std::optional<std::int64_t> parsed = text == "0" ? 0 : base::parse_duration_ns(text);
  if (!parsed || *parsed % kSecondNs != 0 || *parsed < min_ns || *parsed > kRuleDurationMaxNs)
    return node->error(fmt::format("invalid {} '{}'", node->key, text),
                       fmt::format("write whole seconds from {} to 366d, such as 30s, 5m or 1h30m",
                                   base::duration_text(min_ns)));
  ns = *parsed;
  return {};
}

Result<> read_rule_count(const Node* node, std::size_t max, std::size_t& count) {
  if (node == nullptr) return {};
  const std::string text = TRY(node->scalar());
  if (base::read_number(text, count) && count <= max) return {};
  return node->error(fmt::format("invalid {} '{}'", node->key, text),
                     fmt::format("write a whole number up to {}", max));
}

// A list, or a single name.
Result<std::vector<std::string>> read_rule_names(const Node* node) {
  std::vector<std::string> names;
  if (node == nullptr || node->type == Node::Type::kNull) return names;
  for (const Node& item :
       node->type == Node::Type::kList ? std::span(node->children) : std::span(node, 1)) {
    std::string name = TRY(item.scalar());
    if (name.empty() || name.find(',') != std::string::npos)
      return item.error(fmt::format("invalid name '{}' in {}", name, node->key),
                        fmt::format("write a list such as {}: [a, b]", node->key));
    if (std::ranges::find(names, name) == names.end()) names.push_back(std::move(name));
    if (names.size() > kRuleListItemsMax)
      return node->error(fmt::format("{} has more than {} names", node->key, kRuleListItemsMax),
                         "split the rule");
  }
  return names;
}

Result<std::span<const Node>> rule_map_members(const Node* node) {
  if (node == nullptr || node->type == Node::Type::kNull) return std::span<const Node>();
  if (node->type != Node::Type::kMap || node->children.size() > kRuleListItemsMax)
    return node->error(fmt::format("invalid {}", node->key),
                       fmt::format("write up to {} `name: text` lines", kRuleListItemsMax));
  return std::span<const Node>(node->children);
}

Result<> read_rule_templates(const Node* node, const Rule& rule, Templates& templates) {
  for (const Node& member : TRY(rule_map_members(node))) {
    const std::string text = TRY(member.scalar());
    const auto data =
        rule.query.logql == nullptr ? alerts::TemplateData::kRow : alerts::TemplateData::kSeries;
    alerts::Template parsed = TRY(member.located(alerts::parse_template(text, data)));
    templates[member.key] = std::move(parsed);
  }
  return {};
}

Result<std::string> read_rule_name(const Node& node) {
  const std::string_view key = node.find("record") != nullptr ? "record" : "alert";
  const Node* const alert = node.find(key);
  if (alert == nullptr || node.find("expr") == nullptr)
    return node.error(fmt::format("a rule needs `{}` and `expr`", key),
                      "give it a name and a query");
  std::string name = TRY(alert->scalar());
  if (key == "record" && !alerts::is_metric_name(name))
    return alert->error("invalid metric name",
                        "use letters, digits, _ and :, and no leading digit");
  if (name.empty() || name.size() > kRuleNameBytesMax ||
      std::ranges::any_of(name, [](unsigned char c) { return c < ' ' || c == '*'; }))
    return alert->error("invalid rule name", "use 1 to 200 bytes, without * or control characters");
  return name;
}

// A rule's own key, or else its group's.
struct RuleKeys {
  const Node& rule;
  const Node& group;

  const Node* operator[](std::string_view key) const {
    const Node* const own = rule.find(key);
    return own != nullptr ? own : group.find(key);
  }
};

Result<> read_rule_timing(const RuleKeys& keys, Rule& rule) {
  const bool is_logql = rule.query.logql != nullptr;
  TRY(read_rule_duration(keys["interval"], is_logql ? 0 : kSecondNs, rule.interval_ns));
  if (rule.interval_ns == 0) rule.interval_ns = alerts::kMinuteNs;  // As in Prometheus.
  TRY(read_rule_duration(keys["query_offset"], 0, rule.offset_ns));
  rule.window_ns = rule.interval_ns;
  rule.repeat_ns = rule.is_event_rule() ? 5 * alerts::kMinuteNs : 4 * alerts::kHourNs;
  TRY(read_rule_duration(keys["window"], kSecondNs, rule.window_ns));
  TRY(read_rule_duration(keys["repeat"], 0, rule.repeat_ns));
  TRY(read_rule_duration(keys["late"], 0, rule.late_ns));
  TRY(read_rule_duration(keys["for"], 0, rule.for_ns));
  TRY(read_rule_duration(keys["keep_firing_for"], 0, rule.keep_firing_ns));
  if (is_logql) alerts::fit_window_to_ranges(rule);
  if (!rule.is_event_rule()) return {};
  rule.window_ns = rule.offset_ns = 0;
  for (const std::string_view key : {"window", "late", "for", "keep_firing_for"})
    if (const Node* const node = keys.rule.find(key))
      return node->error(
          fmt::format("'{}' does not apply to an event rule, which reports every match", key),
          "remove it, or add a threshold such as `| stats count | where count > 0`");
  return {};
}

void warn_about_rule(const Node& node, const Rule& rule, Warnings& warnings) {
  const auto warn = [&](const std::string& text) {
    warnings.push_back({fmt::format("rule {}: {}", rule.name, text), node.line});
  };
  for (const std::string& hint : alerts::rule_warnings(rule)) warn(hint);
  if (rule.notify.empty() && !rule.is_recording()) warn("no `notify`, so it will send no messages");
  if (!rule.is_event_rule() && rule.window_ns < rule.interval_ns)
    warn(fmt::format("{} is shorter than `interval`, so some events are never examined",
                     rule.query.logql == nullptr ? "`window`" : "its range"));
  if (rule.query.logql != nullptr) return;  // Its labels are not known in advance.
  if (rule.query.text.empty()) return;      // Its macros are not known here.
  std::set<std::string> labels(rule.query.keys.begin(), rule.query.keys.end());
  for (const auto& [key, label] : alerts::displaced_keys(rule)) labels.insert(label);
  for (const auto& [name, text] : rule.annotations)
    for (const alerts::Template::Read& read : text.reads)
      if (read.source == alerts::Template::Read::Source::kLabel && !read.name.empty() &&
          read.name != "alertname" && !rule.labels.contains(read.name) &&
          !labels.contains(read.name))
        warn(fmt::format("there is no label '{0}'; add it to `by`, or use $row.{0}", read.name));
}

Result<alerts::RuleQuery> read_logql_query(const RuleKeys& keys,
                                           const std::optional<LokiPlace>& place) {
  for (const std::string_view key : {"window", "by"})
    if (const Node* const node = place ? keys[key] : keys.rule.find(key))
      return node->error(fmt::format("'{}' does not apply to a LogQL rule", key),
                         "its query has the ranges, as in [5m], and the grouping");
  const Node& expr = *keys.rule.find("expr");
  return expr.located(
      alerts::analyze_logql(TRY(expr.scalar()), place ? place->tenant : std::nullopt));
}

Result<alerts::RuleQuery> read_rule_query(const RuleKeys& keys,
                                          const std::optional<LokiPlace>& place,
                                          const QueryDefinitionsPtr& definitions) {
  const spl2::ParseOptions options{.dialect = TRY(read_dialect_key(keys["dialect"])),
                                   .definitions = definitions};
  if (options.dialect == spl2::Dialect::kLogql) return read_logql_query(keys, place);
  if (place && place->tenant)
    return keys["dialect"]->error("a tenant's rules must be LogQL", "remove this `dialect`");
  const Node& expr = *keys.rule.find("expr");
  const std::string text = TRY(expr.scalar());
  Result<alerts::RuleQuery> query =
      alerts::analyze_query(text, TRY(read_rule_names(keys["by"])), options);
  // The server checks it when the rule is stored.
  if (!query && definitions == nullptr && spl2::calls_undefined(text, options))
    query = alerts::RuleQuery{};
  return expr.located(std::move(query));
}

// Prometheus lets rules share a name, typically one for each severity. `names` has the last
// number that was given to each.
Result<> claim_rule_name(const Node& node, Rule& rule, std::map<std::string, int>& names) {
  while (!names.try_emplace(rule.name, 1).second) {
    if (rule.query.logql == nullptr && !rule.is_recording())
      return node.error(fmt::format("this group already has a rule named {}", rule.name),
                        "rename it, or move it to another group");
    if (rule.shared_name.empty()) rule.shared_name = rule.name;
    rule.name = fmt::format("{} ({})", rule.shared_name, ++names[rule.shared_name]);
  }
  return {};
}

// As in Prometheus, they are not templates.
Result<> read_recorded_labels(const Node* node, Templates& labels) {
  for (const Node& member : TRY(rule_map_members(node))) {
    if (!alerts::is_free_label_name(member.key))
      return member.error(
          fmt::format("a recording rule cannot set the label '{}'", member.key),
          "use letters, digits and _; lynxdb_team, lynxdb_tenant and __* are reserved");
    labels[member.key].text = TRY(member.scalar());
  }
  return {};
}

Result<> read_recording_keys(const RuleKeys& keys, Rule& rule) {
  if (const Result<> checked = alerts::check_recording_query(rule.query); !checked)
    return keys["expr"]->located(checked);
  rule.write_to = kDefaultRecordingReceiver;
  if (const Node* const node = keys["write_to"]) {
    const std::vector<std::string> names = TRY(read_rule_names(node));
    if (names.size() != 1 || names.front().find('/') != std::string::npos)
      return node->error("invalid write_to", "name a receiver of type prometheus");
    rule.write_to = names.front();
  }
  TRY(read_recorded_labels(keys.group.find("labels"), rule.labels));
  return read_recorded_labels(keys.rule.find("labels"), rule.labels);
}

Result<Rule> read_rule(const Node& node, const Node& group, const std::optional<LokiPlace>& place,
                       const QueryDefinitionsPtr& definitions) {
  const bool records = node.find("record") != nullptr;
  if (records)
    TRY(node.allow_keys({"record", "expr", "window", "late", "by", "notify", "limit", "labels",
                         "dialect", "write_to"}));
  else
    TRY(node.allow_keys({"alert", "expr", "window", "for", "keep_firing_for", "late", "by",
                         "repeat", "samples", "notify", "limit", "labels", "annotations",
                         "dialect"}));
  const RuleKeys keys{node, group};
  Rule rule{.group = TRY(group.find("alerts")->scalar()), .name = TRY(read_rule_name(node))};
  if (place) rule.group = place->definition_name();
  rule.query = TRY(read_rule_query(keys, place, definitions));
  if (rule.query.logql != nullptr || records) rule.limit = 0;
  TRY(read_rule_timing(keys, rule));
  TRY(read_rule_count(keys["samples"], kSamplesMax, rule.samples));
  TRY(read_rule_count(keys["limit"], alerts::kAlertsPerRuleMax, rule.limit));
  // Prometheus' "no limit".
  if (rule.limit == 0)
    rule.limit = records ? alerts::kRecordedSeriesMax : alerts::kAlertsPerRuleMax;
  rule.notify = TRY(read_rule_names(keys["notify"]));
  if (records) {
    TRY(read_recording_keys(keys, rule));
    return rule;
  }
  if (rule.query.logql != nullptr && keys["notify"] == nullptr)
    rule.notify = {kDefaultLogqlReceiver};
  TRY(read_rule_templates(group.find("labels"), rule, rule.labels));
  TRY(read_rule_templates(node.find("labels"), rule, rule.labels));
  TRY(read_rule_templates(node.find("annotations"), rule, rule.annotations));
  return rule;
}

}  // namespace

Result<Node> group_of(const Node& document) {
  const Node* const groups = document.find("groups");
  if (document.find("alerts") != nullptr) return document;
  TRY(document.allow_keys({"groups", "dialect", "namespace", "tenant"}));
  if (groups == nullptr || groups->children.size() != 1 ||
      groups->children.front().find("name") == nullptr)
    return document.error("expected one group with a name");
  Node group = groups->children.front();
  std::ranges::find(group.children, "name", &Node::key)->key = "alerts";
  for (const Node& member : document.children)
    if (&member != groups && group.find(member.key) == nullptr) group.children.push_back(member);
  return group;
}

Result<std::vector<Rule>> read_rules(const Node& document, Warnings& warnings,
                                     const QueryDefinitionsPtr& definitions,
                                     std::size_t query_bytes_max) {
  const Node group = TRY(group_of(document));
  TRY(group.allow_keys({"alerts", "rules", "interval", "query_offset", "window", "late", "by",
                        "repeat", "samples", "notify", "limit", "labels", "dialect", "namespace",
                        "tenant", "write_to"}));
  const std::optional<LokiPlace> place = TRY(read_loki_place(group));
  const Node* const list = group.find("rules");
  if (list == nullptr || list->type != Node::Type::kList)
    return group.error("a group needs a list of `rules`", "start each rule with `- alert: NAME`");
  std::vector<Rule> rules;
  std::map<std::string, int> names;
  std::size_t query_bytes = 0;
  for (const Node& node : list->children) {
    if (base::must_stop()) return abandoned_request();
    Rule& rule = rules.emplace_back(TRY(read_rule(node, group, place, definitions)));
    rule.position = static_cast<std::size_t>(&node - list->children.data());
    query_bytes += rule.query.text.size();
    if (query_bytes > query_bytes_max)
      return Error{ErrorCode::kOutOfBudget, "the queries of the rules are too long"};
    TRY(claim_rule_name(node, rule, names));
    warn_about_rule(node, rule, warnings);
  }
  return rules;
}

Result<std::vector<Rule>> read_rules(std::string_view text, const QueryDefinitionsPtr& definitions,
                                     std::size_t query_bytes_max) {
  Warnings warnings;
  return read_rules(TRY(parse_document(text)), warnings, definitions, query_bytes_max);
}

}  // namespace lynxdb::catalog
