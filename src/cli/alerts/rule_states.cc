// lynxdb alerts [list [RULE]] and lynxdb alerts history [RULE].
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/alerts/alert_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "platform/base/wildcard.h"
#include "platform/client/address.h"
#include "services/auth/permission.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kListedAlertsMax = 10;  // Of each rule, unless rules are named.

std::string rule_table_row(const std::string& rule) {
  event::JsonObject out;
  out.member("rule", json_string_member(rule, "name"));
  for (const char* name : {"group", "type", "state"})
    out.member(name, json_string_member(rule, name));
  if (const auto team = json_member(rule, "team")) out.name("team").raw(*team);
  out.member("alerts", json_items(rule, "alerts").size());
  out.member("notify", fmt::format("{}", fmt::join(alert_strings(rule, "notify"), ", ")));
  const std::string evaluated = alert_time_text(rule, "last_evaluation");
  out.member("evaluated", evaluated.empty() ? "not yet" : evaluated);
  return out.finish();
}

std::string active_alert_text(const std::string& alert) {
  std::string text =
      json_string_member(alert, "state") + " since " + alert_time_text(alert, "since");
  if (json_member(alert, "silenced") == "true") text += ", silenced";
  if (const std::string labels = alert_labels_text(alert, "alertname"); !labels.empty())
    text += "  " + labels;
  if (const std::string value = json_string_member(alert, "value"); !value.empty())
    text += "  value " + value;
  const std::string summary =
      json_string_member(json_member(alert, "annotations").value_or("{}"), "summary");
  return "  " + visible_text(text) + "\n" +
         (summary.empty() ? "" : "    " + visible_text(summary) + "\n");
}

std::string rule_details(const std::string& rule, bool is_complete) {
  const std::string name = visible_text(json_string_member(rule, "name"));
  const std::vector<std::string> alerts = json_items(rule, "alerts");
  const std::size_t shown = is_complete ? alerts.size() : std::min(alerts.size(), kListedAlertsMax);
  std::string text;
  if (is_complete) text += "  query: " + visible_text(json_string_member(rule, "expr")) + "\n";
  for (const auto& [label, member] : {std::pair("error", "error"), {"delivery", "delivery_error"}})
    if (const std::string error = json_string_member(rule, member); !error.empty())
      text += fmt::format("  {}: {}\n", label, visible_text(error));
  for (std::size_t i = 0; i < shown; ++i) text += active_alert_text(alerts[i]);
  if (shown < alerts.size())
    text += fmt::format("  {} more: lynxdb alerts list {}\n", alerts.size() - shown, name);
  if (text.empty()) return text;
  return fmt::format("\n{}/{}\n{}", visible_text(json_string_member(rule, "group")), name, text);
}

std::string history_table_row(const std::string& entry) {
  std::string detail = json_string_member(entry, "receiver");
  const std::string more = json_string_member(entry, "detail");
  detail += (detail.empty() || more.empty() ? "" : ": ") + more;
  event::JsonObject out;
  out.member("time", alert_time_text(entry, "time"));
  for (const char* name : {"rule", "event"}) out.member(name, json_string_member(entry, name));
  out.member("labels", alert_labels_text(entry, "alertname"))
      .member("value", json_string_member(entry, "value"));
  out.member("detail", detail);
  return out.finish();
}

}  // namespace

int list_alert_rules(const Session& session, AlertOperands operands) {
  const ServerReply answer = TRY(get_from_server(session, "/api/v1/alerts"));
  warn_of_alert_problems(session, answer.data);
  std::vector<std::string> rules = json_items(answer.data, "rules");
  if (rules.empty())
    session.console.hint("there are no alert rules; add some with lynxdb apply FILE");
  const std::optional<std::string>& group = session.arguments.own<AlertsFlags>().group;
  std::erase_if(rules, [&](const std::string& rule) {
    return (group && json_string_member(rule, "group") != *group) ||
           (!operands.empty() &&
            !base::matches_wildcards(operands[0], json_string_member(rule, "name")));
  });
  if (rules.empty() && (group || !operands.empty()))
    return command_error(session, "no alert rule matches", "lynxdb alerts lists them all");
  const int code = print_alert_items(session, rules, rule_table_row);
  if (code != kExitOk || !shows_table(session)) return code;
  std::string details;
  for (const std::string& rule : rules) details += rule_details(rule, !operands.empty());
  return print_text(session, details);
}

int show_alert_history(const Session& session, AlertOperands operands) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<AlertsFlags>();
  if (arguments.since && arguments.from)
    return usage_error(session, "--since and --from cannot be combined", "use one of them");
  const std::string limit = own.history_limit.value_or("100");
  std::vector<std::pair<std::string, std::string>> parameters = {{"limit", limit}};
  if (!operands.empty()) parameters.emplace_back("rule", operands[0]);
  if (own.group) parameters.emplace_back("group", *own.group);
  if (const auto& since = arguments.since)
    parameters.emplace_back("from", since->starts_with('-') ? *since : "-" + *since);
  if (arguments.from) parameters.emplace_back("from", *arguments.from);
  if (arguments.to) parameters.emplace_back("to", *arguments.to);
  const ServerReply answer = TRY(get_from_server(
      session, for_team(session, client::with_parameters("/api/v1/alerts/history", parameters))));
  const std::vector<std::string> entries = json_items(answer.data, "history");
  if (entries.empty())
    session.console.hint("no history in this time range; --since 30d looks further back");
  if (std::to_string(entries.size()) == limit)
    session.console.hint("showing the newest " + limit +
                         "; use --limit or --to to see older entries");
  return print_alert_items(session, entries, history_table_row);
}

}  // namespace lynxdb::cli
