#include "services/catalog/kinds/receiver.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/config/receiver_settings.h"
#include "platform/config/server_config.h"
#include "platform/curl/url.h"
#include "services/alerts/state.h"
#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/auth/reads.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/allowlist.h"
#include "services/catalog/kinds/receiver_secrets.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/search_schedule.h"
#include "services/notify/body_template.h"
#include "services/notify/receiver_names.h"

namespace lynxdb::catalog {
namespace {

// Each has a thread on every node.
constexpr std::ptrdiff_t kReceiversPerTeamMax = 25;
constexpr std::size_t kDefinedReceiversMax = 500;
constexpr std::size_t kReceiverUrlsMax = 10;  // A test waits for each in turn.

Result<config::ReceiverConfig> read_receiver(const Node& document) {
  config::ReceiverValues values = {{"type", {.line = document.line}}};
  const auto has_comma = [](const Node& node) { return node.text.contains(','); };
  for (const Node& node : document.children) {
    // Secrets are found by their top-level keys.
    if (node.key.contains('.'))
      return node.error("a key cannot have a dot", "write NAME: {KEY: VALUE}");
    if (node.key == "urls" && (has_comma(node) || std::ranges::any_of(node.children, has_comma)))
      return node.error("one of the urls has a comma", "write a list, as in urls: [URL, URL]");
    if (node.key == "urls" && node.children.size() > kReceiverUrlsMax)
      return node.error("there are more than 10 urls", "list the members of one cluster");
    if (node.type == Node::Type::kMap && !node.children.empty())
      for (const Node& member : node.children)
        values[node.key + "." + member.key] = {TRY(member.scalar()), member.line};
    else if (node.key != kReceiverKind.name)
      values[node.key] = {TRY(joined_text(node)), node.line};
  }
  const Node* const name = document.find(kReceiverKind.name);
  config::ReceiverConfig receiver =
      TRY(config::read_defined_receiver(name == nullptr ? "" : name->text, values));
  for (const std::string& text : receiver.urls)
    if (!curl::split_url(text) || url_origin(text).contains('@'))
      return document.error("a URL must have a valid host, and no login",
                            "sign in with username and password");
  return receiver;
}

Result<> check_receiver(const Node& document, Warnings& /*warnings*/) {
  Result<> checked = notify::check_body(TRY(read_receiver(document)));
  return checked ? checked : std::move(checked).error().at_line(document.find("body")->line);
}

Result<> load_receiver(const metadata::Record& record, const std::vector<Allowlist>& lists,
                       const config::AlertsConfig& configured, config::ReceiverConfig& receiver) {
  const auto read = [&]() -> Result<config::ReceiverConfig> {
    return read_receiver(TRY(parse_document(record.attributes)));
  }();
  if (read) receiver = *read;
  receiver.name = notify::qualified_receiver_name(record.audience, record.name);
  receiver.audience = record.audience;
  if (!read) return without_line(read.error());
  Result<> allowed = apply_allowlists(lists, configured.receivers, receiver);
  for (const Allowlist& list : lists)
    if (!allowed && !list.problem.empty()) allowed.error().suggestion = list.problem;
  return allowed;
}

// Rules can have a receiver by default, which their text does not name. Unreadable ones count.
bool sends_to(const metadata::Records& records, const metadata::Record& sender,
              const std::string& name) {
  if (sender.kind != kAlertsKind.name)
    return std::ranges::contains(schedule_of(sender.body).notify, name);
  const auto rules = read_rules(sender.body, query_definitions(records, sender.audience));
  return !rules || std::ranges::any_of(*rules, [&](const alerts::Rule& rule) {
    return rule.write_to == name || std::ranges::contains(rule.notify, name);
  });
}

// A rule that was taken over or deleted still owes messages about what it read before.
Result<> check_waiting_messages(const Proposal& proposal, const metadata::Record& receiver) {
  const auto is_hidden = [&](const std::string& reads) {
    return !proposal.editor->sees_results(reads);
  };
  for (const metadata::RecordPtr& record : proposal.state.records.list(alerts::kStateKind)) {
    if (record->audience != receiver.audience) continue;
    const Result<alerts::State> state = alerts::decode_state(record->body);
    if (!state) continue;
    const bool is_waiting =
        std::ranges::contains(state->outbox, receiver.name, &alerts::Notice::receiver);
    if (is_hidden(state->reads)
            ? is_waiting || std::ranges::contains(state->receivers, receiver.name)
            : is_waiting && std::ranges::any_of(state->earlier_reads, is_hidden))
      return Error{
          ErrorCode::kForbidden,
          fmt::format("receiver '{}' is still to get messages of rule '{}' that your roles hide",
                      receiver.name, record->name),
          "wait until they are delivered, or use another name"};
  }
  return {};
}

// Or a member with narrow roles could send a colleague's results to a place of their own. Senders
// count as they are before the change, which makes its editor the author of those that it replaces.
Result<> check_receiver_senders(const Proposal& proposal, const metadata::Record& receiver) {
  if (proposal.editor == nullptr || !auth::is_role_audience(receiver.audience)) return {};
  const auth::RoleSet roles = auth::read_roles(proposal.after, read_role);
  for (const std::string_view kind : {kAlertsKind.name, std::string_view("savedsearch")})
    for (const metadata::RecordPtr& sender : proposal.state.records.list(kind)) {
      if (sender->audience != receiver.audience) continue;
      const auto reads =
          auth::rule_reads(sender->audience, auth::decode_ownership(sender->ownership), roles);
      if (!reads || proposal.editor->sees_results(*reads)) continue;
      if (sends_to(proposal.state.records, *sender, receiver.name))
        return Error{ErrorCode::kForbidden,
                     fmt::format("receiver '{}' gets results of {} '{}' that your roles hide",
                                 receiver.name, kind, sender->name),
                     "use another name, or ask that definition's author"};
    }
  return check_waiting_messages(proposal, receiver);
}

// Says what becomes of the rules and reports for which `name` meant a receiver that is deleted.
void warn_of_senders(const Proposal& proposal, const std::string& name, Effects& effects) {
  const auto before = all_receivers(proposal.state.records, proposal.config.alerts);
  const auto after = all_receivers(proposal.after, proposal.config.alerts);
  for (const std::string_view kind : {kAlertsKind.name, std::string_view("savedsearch")})
    for (const metadata::RecordPtr& sender : proposal.after.list(kind)) {
      if (proposal.editor != nullptr && !proposal.editor->sees(sender->audience)) continue;
      const auto was = notify::find_receiver(before, sender->audience, name);
      const auto next = notify::find_receiver(after, sender->audience, name);
      if (!was || (next && (*next)->name == (*was)->name)) continue;
      if (!sends_to(proposal.after, *sender, name)) continue;
      const std::string_view team = auth::team_of(sender->audience);
      effects.warnings.push_back(
          fmt::format("{} '{}'{}{} uses receiver '{}', and {}", kind, sender->name,
                      team.empty() ? "" : " of the team ", team, name,
                      next                       ? "will send to the server's receiver of that name"
                      : kind == kAlertsKind.name ? "its messages will not be sent"
                                                 : "its schedule will stop"));
    }
}

Result<> check_receiver_change(const Proposal& proposal, const metadata::Record& record,
                               const config::ReceiverConfig& receiver) {
  const auto all = proposal.after.list(kReceiverKind.name);
  const auto own = std::ranges::count(all, record.audience, &metadata::Record::audience);
  if (all.size() > kDefinedReceiversMax || (!record.audience.empty() && own > kReceiversPerTeamMax))
    return Error{ErrorCode::kConflict,
                 fmt::format("a team can define {} receivers, and a server {}",
                             kReceiversPerTeamMax, kDefinedReceiversMax),
                 "delete one first"};
  if (!record.audience.empty() && !receiver.teams.empty())
    return Error{ErrorCode::kInvalidArgument, "a team's receiver is only for that team",
                 "remove `teams`"};
  return {};
}

}  // namespace

const Kind kReceiverKind = {.name = "receiver",
                            .read = auth::Permission::kQuery,
                            .write = auth::Permission::kAlerts,
                            .check = check_receiver,
                            .preview = preview_receivers,
                            .seal = seal_receiver};

std::vector<config::ReceiverConfig> all_receivers(const metadata::Records& records,
                                                  const config::AlertsConfig& configured) {
  std::vector<config::ReceiverConfig> all = configured.receivers;
  for (config::ReceiverConfig& receiver : all)
    if (const Result<> checked = notify::check_body(receiver); !checked)
      receiver.error = checked.error().message;
  const std::vector<Allowlist> lists = stored_allowlists(records);
  for (const metadata::RecordPtr& record : records.list(kReceiverKind.name)) {
    config::ReceiverConfig receiver;
    if (const Result<> loaded = load_receiver(*record, lists, configured, receiver); !loaded)
      receiver.error = loaded.error().message + "; " + loaded.error().suggestion;
    if (!std::ranges::contains(all, receiver.name, &config::ReceiverConfig::name))
      all.push_back(std::move(receiver));
  }
  return all;
}

Result<Effects> preview_receivers(const Proposal& proposal) {
  if (proposal.state.feature_level < base::FeatureLevel::kLevel11)
    return Error{ErrorCode::kConflict,
                 "receivers and allowlists as definitions need feature level 11",
                 "finish the upgrade of all nodes"};
  Effects effects;
  for (const metadata::RecordPtr& record : proposal.state.records.list(kReceiverKind.name)) {
    if (proposal.after.find(kReceiverKind.name, record->name, record->audience)) continue;
    // Messages would wait for whoever defines a deleted one again.
    TRY(check_receiver_senders(proposal, *record));
    warn_of_senders(proposal, record->name, effects);
  }
  const config::AlertsConfig& configured = proposal.config.alerts;
  const std::vector<Allowlist> lists = stored_allowlists(proposal.after);
  const bool has_new_lists = proposal.after.revision(kAllowlistKind.name) !=
                             proposal.state.records.revision(kAllowlistKind.name);
  for (const metadata::RecordPtr& record : proposal.after.list(kReceiverKind.name)) {
    const bool is_changed = record->revision > proposal.state.records.revision();
    if (!is_changed && !has_new_lists) continue;
    if (is_changed) TRY(check_receiver_senders(proposal, *record));
    config::ReceiverConfig receiver;
    Result<> checked = load_receiver(*record, lists, configured, receiver);
    if (checked && is_changed) checked = check_receiver_change(proposal, *record, receiver);
    if (!checked && is_changed)
      return std::move(checked).error().in("receiver '" + record->name + "'");
    if (!checked)
      effects.warnings.push_back(
          fmt::format("receiver '{}' cannot send: {}", receiver.name, checked.error().message));
    else if (std::ranges::contains(configured.receivers, receiver.name,
                                   &config::ReceiverConfig::name))
      effects.warnings.push_back(fmt::format(
          "receiver '{}' is unused until the one in the server's configuration is removed",
          receiver.name));
  }
  return effects;
}

Result<std::string> joined_text(const Node& node) {
  if (node.type != Node::Type::kList) return node.scalar();
  std::string text;
  for (const Node& item : node.children) text += (text.empty() ? "" : ",") + TRY(item.scalar());
  return text;
}

}  // namespace lynxdb::catalog
