#include "services/catalog/kinds/alerts.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "platform/config/server_config.h"
#include "services/alerts/state.h"

namespace lynxdb::catalog {
namespace {

Result<> check_alerts(const Node& document, std::vector<std::string>& warnings) {
  TRY(read_rules(document, warnings));
  return {};
}

std::size_t count_rules(const metadata::Records& records) {
  std::size_t count = 0;
  for (const metadata::RecordPtr& record : records.list(kAlertsKind.name)) {
    const Result<Node> document = parse_document(record->body);
    const Result<Node> group = document ? group_of(*document) : document;
    if (const Node* rules = group ? group->find("rules") : nullptr) count += rules->children.size();
  }
  return count;
}

// A new rule gets its cursor in the command that stores it, so it sees every event that is
// acknowledged afterwards. If the log cannot be reached now, the evaluator sets it later.
Result<Effects> preview_alerts(const Proposal& proposal) {
  if (const std::size_t count = count_rules(proposal.after);
      count > alerts::kRulesMax && count > count_rules(proposal.state.records))
    return Error{
        ErrorCode::kConflict,
        fmt::format("there would be {} alert rules; the limit is {}", count, alerts::kRulesMax),
        "combine similar rules with `by`"};
  Effects effects;
  std::optional<Result<query::LogPosition>> log_end;
  std::set<std::string> receivers;
  for (const metadata::RecordPtr& record : proposal.after.list(kAlertsKind.name)) {
    if (record->revision <= proposal.state.records.revision()) continue;
    const QueryDefinitionsPtr definitions = query_definitions(proposal.after, record->audience);
    for (const alerts::Rule& rule : TRY(read_rules(record->body, definitions))) {
      receivers.insert(rule.notify.begin(), rule.notify.end());
      const std::string name = state_name(rule);
      if (!proposal.log_end || proposal.after.find(alerts::kStateKind, name, record->audience))
        continue;
      if (!log_end) log_end = proposal.log_end();
      if (!*log_end) continue;
      effects.records.push_back(
          {.record = {.kind = std::string(alerts::kStateKind),
                      .name = name,
                      .audience = record->audience,
                      .body = encode_state(initial_state(rule, proposal.now_ns, **log_end)),
                      .is_transient = true},
           .expected = 0});
    }
  }
  for (const auto& configured : proposal.config.alerts.receivers) receivers.erase(configured.name);
  for (const std::string& name : receivers)
    effects.notes.push_back(fmt::format(
        "receiver '{}' is not configured; its messages wait until alerts.receivers has it", name));
  return effects;
}

}  // namespace

const Kind kAlertsKind = {.name = "alerts",
                          .read = auth::Permission::kQuery,
                          .write = auth::Permission::kAlerts,
                          .check = check_alerts,
                          .preview = preview_alerts,
                          .list_key = "groups"};

Result<std::vector<alerts::Rule>> read_rule_files(std::span<const SourceFile> files,
                                                  const QueryDefinitionsPtr& definitions) {
  const CheckedFiles checked = check_files(builtin_kinds(), files);
  if (!checked.errors.empty()) return checked.errors.front();
  const QueryDefinitionsPtr all = query_definitions(checked.definitions, definitions);
  std::vector<alerts::Rule> rules;
  for (const Definition& definition : checked.definitions)
    if (definition.kind->name == kAlertsKind.name)
      for (alerts::Rule& rule : TRY(read_rules(definition.text, all)))
        rules.push_back(std::move(rule));
  if (rules.empty())
    return Error{ErrorCode::kInvalidArgument, "no alert rules were found",
                 "start a file with `groups:` or `alerts: NAME`"};
  return rules;
}

}  // namespace lynxdb::catalog
