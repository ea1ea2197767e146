#include "server/loki/rule_states.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "platform/base/units.h"
#include "query/logql/syntax/quantities.h"
#include "services/alerts/rule.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kNeverEvaluated = "0001-01-01T00:00:00Z";

// A rule or an alert of GET /api/v1/alerts.
using ListedState = base::Json;

class ListedStates {
 public:
  explicit ListedStates(std::string_view states) {
    for (const ListedState& rule : base::Json(states).items())
      rules_.try_emplace(
          {rule["audience"].text(), rule["group"].text(), rule["position"].compact()}, rule);
  }

  // Empty for a rule that the evaluator has not read.
  ListedState of(const RulerGroup& group, std::size_t position) const {
    const auto found =
        rules_.find({group.record->audience, group.record->name, std::to_string(position)});
    return found == rules_.end() ? ListedState() : found->second;
  }

 private:
  std::map<std::tuple<std::string, std::string, std::string>, ListedState> rules_;
};

// Grafana and Prometheus write `file[]`, and Loki's manual `file`.
struct RuleStateFilter {
  const LokiParameters& parameters;

  bool passes(const std::string& name, std::string_view value) const {
    std::vector<std::string_view> wanted = parameters.all(name);
    for (const std::string_view more : parameters.all(name + "[]")) wanted.push_back(more);
    return wanted.empty() || std::ranges::count(wanted, value) > 0;
  }
};

std::string_view member_text(const catalog::Node& map, std::string_view key) {
  const catalog::Node* const member = map.find(key);
  return member == nullptr ? std::string_view() : member->text;
}

std::span<const catalog::Node> rules_in(const RulerGroup& group) {
  const catalog::Node* const rules = group.tree.find("rules");
  return rules == nullptr ? std::span<const catalog::Node>() : rules->children;
}

std::int64_t whole_seconds(std::string_view duration) {
  return base::parse_duration_ns(duration).value_or(0) / alerts::kSecondNs;
}

std::string scientific_text(const std::string& value) {
  const std::optional<double> number = logql::read_number(value);
  if (!number || !std::isfinite(*number)) return value;
  std::array<char, 32> digits{};
  char* const first = digits.data();
  return {first,
          std::to_chars(first, first + digits.size(), *number, std::chars_format::scientific).ptr};
}

void write_prometheus_alerts(event::JsonWriter& out, const ListedState& rule) {
  for (const ListedState& alert : rule["alerts"].items()) {
    out.begin_object().name("labels").raw(alert["labels"].compact("{}"));
    out.name("annotations")
        .raw(alert["annotations"].compact("{}"))
        .member("state", alert["state"].text());
    out.member("activeAt", alert["active_since"].text());
    out.member("value", scientific_text(alert["value"].text())).end_object();
  }
}

void write_rule_health(event::JsonWriter& out, const ListedState& rule, std::string error) {
  if (rule["state"].text() == "paused") error = "paused: its author has lost access";
  const std::string tick = rule["last_evaluation"].text();
  const std::string_view without_error = tick.empty() ? "unknown" : "ok";
  out.member("health", error.empty() ? without_error : "err").member("lastError", error);
  out.member("lastEvaluation", tick.empty() ? kNeverEvaluated : tick).member("evaluationTime", 0);
}

void write_alerting_rule(event::JsonWriter& out, const ListedState& rule, bool has_alerts) {
  std::string_view state = "inactive";
  for (const ListedState& alert : rule["alerts"].items())
    if (state != "firing") state = alert["state"].text() == "firing" ? "firing" : "pending";
  out.member("type", "alerting").member("state", state);
  out.member("duration", whole_seconds(rule["for"].text()));
  out.member("keepFiringFor", whole_seconds(rule["keep_firing_for"].text()));
  out.name("labels")
      .raw(rule["labels"].compact("{}"))
      .name("annotations")
      .raw(rule["annotations"].compact("{}"));
  out.name("alerts").begin_array();
  if (has_alerts) write_prometheus_alerts(out, rule);
  out.end_array();
  write_rule_health(out, rule, rule["error"].text());
}

void write_recording_rule(event::JsonWriter& out, const ListedState& rule) {
  out.member("type", "recording").name("labels").raw(rule["labels"].compact("{}"));
  write_rule_health(out, rule,
                    rule[rule["error"].text().empty() ? "delivery_error" : "error"].text());
}

// Writes nothing if the filter leaves none of its rules.
void write_prometheus_group(event::JsonWriter& out, const RulerGroup& group,
                            const ListedStates& states, const RuleStateFilter& filter) {
  std::string rules;
  event::JsonWriter list(rules);
  std::string last_tick(kNeverEvaluated);
  std::size_t position = 0;
  for (const catalog::Node& rule : rules_in(group)) {
    const ListedState state = states.of(group, position++);
    const std::string kind = rule.find("record") != nullptr ? "record" : "alert";
    if (!filter.passes("type", kind) || !filter.passes("rule_name", member_text(rule, kind)))
      continue;
    list.begin_object().member("name", member_text(rule, kind));
    list.member("query", member_text(rule, "expr"));
    if (kind == "record")
      write_recording_rule(list, state);
    else
      write_alerting_rule(list, state, filter.parameters.get("exclude_alerts") != "true");
    list.end_object();
    last_tick = std::max(last_tick, state["last_evaluation"].text());
  }
  if (rules.empty()) return;
  const std::int64_t interval_s = whole_seconds(member_text(group.tree, "interval"));
  out.begin_object().member("name", group.place.group).member("file", group.place.space);
  out.name("rules").raw("[" + rules + "]").member("interval", interval_s == 0 ? 60 : interval_s);
  out.member("limit",
             std::llround(logql::read_number(member_text(group.tree, "limit")).value_or(0)));
  out.member("lastEvaluation", last_tick).member("evaluationTime", 0).end_object();
}

event::JsonWriter& begin_prometheus_list(event::JsonWriter& out, std::string_view name) {
  out.begin_object().member("status", "success").name("data").begin_object();
  return out.name(name).begin_array();
}

}  // namespace

Result<std::string> prometheus_rules_json(std::span<const RulerGroup> groups,
                                          std::string_view states,
                                          const LokiParameters& parameters) {
  if (const std::string_view type = parameters.get("type");
      !type.empty() && type != "alert" && type != "record")
    return Error{ErrorCode::kInvalidArgument, "type must be alert or record"};
  const ListedStates listed(states);
  const RuleStateFilter filter{parameters};
  std::string text;
  event::JsonWriter out(text);
  begin_prometheus_list(out, "groups");
  for (const RulerGroup& group : groups)
    if (filter.passes("file", group.place.space) && filter.passes("rule_group", group.place.group))
      write_prometheus_group(out, group, listed, filter);
  out.end_array().end_object().end_object();
  return text;
}

std::string prometheus_alerts_json(std::span<const RulerGroup> groups, std::string_view states) {
  const ListedStates listed(states);
  std::string text;
  event::JsonWriter out(text);
  begin_prometheus_list(out, "alerts");
  for (const RulerGroup& group : groups)
    for (std::size_t position = 0; position < rules_in(group).size(); ++position)
      write_prometheus_alerts(out, listed.of(group, position));
  out.end_array().end_object().end_object();
  return text;
}

}  // namespace lynxdb::server
