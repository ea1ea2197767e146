#include "services/catalog/kinds/alerts.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "consensus/metadata/views.h"
#include "platform/config/server_config.h"
#include "query/engine/parse_query.h"
#include "query/views/layout.h"
#include "services/alerts/state.h"
#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/auth/reads.h"
#include "services/catalog/kinds/loki_groups.h"
#include "services/catalog/kinds/receiver.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/kinds/rule_renames.h"
#include "services/catalog/search_queries.h"
#include "services/notify/receiver_names.h"

namespace lynxdb::catalog {
namespace {

Result<> check_alerts(const Node& document, Warnings& warnings) {
  TRY(read_rules(document, warnings));
  return {};
}

// Each rule has one state record.
constexpr std::size_t kRulesPerAudienceMax = metadata::kRecordsPerKindMax / 10;
constexpr std::size_t kQueryBytesPerAudienceMax = std::size_t{512} << 10U;

// Of one audience, or else of all.
std::size_t count_rules(const metadata::Records& records,
                        std::optional<std::string_view> audience) {
  std::size_t count = 0;
  for (const metadata::RecordPtr& record : records.list(kAlertsKind.name)) {
    if (audience && record->audience != *audience) continue;
    const Result<Node> document = parse_document(record->body);
    const Result<Node> group = document ? group_of(*document) : document;
    if (const Node* rules = group ? group->find("rules") : nullptr) count += rules->children.size();
  }
  return count;
}

// Other audiences' rules are only read if this one's have become more.
Result<> check_rule_count(const Proposal& proposal) {
  const std::size_t own = count_rules(proposal.after, proposal.audience);
  if (own <= count_rules(proposal.state.records, proposal.audience)) return {};
  const auto too_many = [](std::size_t count, std::string_view whose, std::size_t limit) {
    return Error{
        ErrorCode::kConflict,
        fmt::format("there would be {} alert rules{}; the limit is {}", count, whose, limit),
        "combine similar rules with `by`"};
  };
  if (!proposal.audience.empty() && own > kRulesPerAudienceMax)
    return too_many(own, " of keys with these restrictions", kRulesPerAudienceMax);
  const std::size_t all = count_rules(proposal.after, std::nullopt);
  if (all > alerts::kRulesMax) return too_many(all, "", alerts::kRulesMax);
  return {};
}

bool has_oversized_rules(const metadata::Records& records, std::string_view audience) {
  const QueryDefinitionsPtr definitions = query_definitions(records, audience);
  std::size_t bytes_left = kQueryBytesPerAudienceMax;
  for (const metadata::RecordPtr& group : records.list(kAlertsKind.name)) {
    if (group->audience != audience) continue;
    const auto rules = read_rules(group->body, definitions, bytes_left);
    if (!rules && rules.error().code == ErrorCode::kOutOfBudget) return true;
    if (!rules) continue;
    for (const alerts::Rule& rule : *rules) bytes_left -= rule.query.text.size();
  }
  return false;
}

// A window selects the buckets that start in it, so one that does not fit misses or repeats events.
void warn_about_view_buckets(const std::vector<metadata::View>& stored, const alerts::Rule& rule,
                             Effects& effects) {
  if (stored.empty() || rule.query.logql != nullptr || rule.is_event_rule()) return;
  const auto parsed = query::parse_query(rule.query.text);
  const auto* const tree = std::get_if<spl2::Query>(&parsed);
  if (tree == nullptr || tree->main->sources.size() != 1) return;
  const auto view =
      std::ranges::find(stored, metadata::unqualified_view_name(tree->main->sources.front().name),
                        &metadata::View::name);
  if (view == stored.end()) return;
  const Result<views::LayoutPtr> layout = views::make_layout(view->newest().queries);
  if (!layout) return;
  const spl2::TimeSpan& span = (*layout)->buckets.span;
  if (span.months == 0 && rule.window_ns % span.ns == 0 && rule.interval_ns % span.ns == 0) return;
  effects.warnings.push_back(fmt::format(
      "rule {}: view '{}' has buckets of {}; make `window` and `interval` multiples of that",
      rule.name, view->name, span.text));
}

// Those that may be described to the proposal's author.
std::vector<metadata::View> views_for_warnings(const Proposal& proposal) {
  Result<std::vector<metadata::View>> stored = metadata::stored_views(proposal.after);
  if (!stored) return {};  // A damaged view must not block rules.
  if (!proposal.audience.empty()) std::erase_if(*stored, std::not_fn(&metadata::View::is_shared));
  return *std::move(stored);
}

// Adds those that do not exist yet to `missing`.
Result<> check_receivers(std::span<const config::ReceiverConfig> all, std::string_view audience,
                         const alerts::Rule& rule, std::set<std::string>& missing) {
  std::vector<std::string> names = rule.notify;
  if (rule.is_recording()) names.push_back(rule.write_to);
  for (const std::string& name : names) {
    auto found = notify::find_receiver(all, audience, name);
    if (!found && found.error().code != ErrorCode::kNotFound)
      return std::move(found).error().in("rule " + state_name(rule));
    if (!found) missing.insert(name);
    if (found && ((*found)->type == config::ReceiverType::kPrometheus
                      ? std::ranges::contains(rule.notify, name)
                      : name == rule.write_to))
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("rule {} cannot use the receiver '{}', whose type is {}",
                               state_name(rule), name, to_string((*found)->type)),
                   "`write_to` takes the type prometheus, and `notify` all others"};
  }
  return {};
}

Result<> check_rule_roles(const Proposal& proposal, const auth::RoleSet& roles,
                          const metadata::Record& group, std::span<const alerts::Rule> rules,
                          Effects& effects) {
  const std::string reads =
      TRY(auth::rule_reads(group.audience, auth::decode_ownership(group.ownership), roles));
  const metadata::RecordPtr before =
      proposal.state.records.find(group.kind, group.name, group.audience);
  // One rule that cannot read must not keep its group from being adopted or unshared.
  const bool has_new_text = before == nullptr || before->body != group.body;
  for (const alerts::Rule& rule : rules) {
    if (!has_new_text || group.audience.empty() || rule.query.logql != nullptr) continue;
    const auto parsed = query::parse_query(rule.query.text);
    if (const auto* tree = std::get_if<spl2::Query>(&parsed))
      if (Result<> read = check_indexes_read(*tree, proposal.after, group.audience, reads); !read)
        return std::move(read).error().in("rule " + state_name(rule));
  }
  if (before == nullptr) return {};
  const Result<std::string> earlier =
      auth::rule_reads(group.audience, auth::decode_ownership(before->ownership), roles);
  if (earlier && *earlier != reads)
    effects.notes.push_back(fmt::format(
        "the rules '{}' will read with your roles, which differ from those they had", group.name));
  return {};
}

// A new rule gets its cursor in the command that stores it, so it sees every event that is
// acknowledged afterwards. If the log cannot be reached now, the evaluator sets it later.
Result<Effects> preview_alerts(const Proposal& proposal) {
  TRY(check_rule_count(proposal));
  TRY(check_expanded_rules(proposal));
  Effects effects;
  std::optional<Result<query::LogPosition>> log_end;
  const auto receivers = all_receivers(proposal.after, proposal.config.alerts);
  std::set<std::string> missing;
  std::vector<metadata::RecordChange> new_states;
  forget_deleted_groups(proposal, effects);
  const auth::RoleSet roles = auth::is_role_audience(proposal.audience)
                                  ? auth::read_roles(proposal.after, read_role)
                                  : auth::RoleSet();
  const QueryDefinitionsPtr definitions = query_definitions(proposal.after, proposal.audience);
  const std::vector<metadata::View> stored_views = views_for_warnings(proposal);
  for (const metadata::RecordPtr& record : proposal.after.list(kAlertsKind.name)) {
    if (record->revision <= proposal.state.records.revision()) continue;
    const std::vector<alerts::Rule> rules = TRY(read_rules(record->body, definitions));
    TRY(check_rule_roles(proposal, roles, *record, rules, effects));
    const std::set<std::string> renamed = follow_renames(proposal, *record, rules, effects);
    for (const alerts::Rule& rule : rules) {
      TRY(check_receivers(receivers, proposal.audience, rule, missing));
      warn_about_view_buckets(stored_views, rule, effects);
      const std::string name = state_name(rule);
      if (!proposal.log_end || renamed.contains(rule.name) ||
          proposal.after.find(alerts::kStateKind, name, record->audience))
        continue;
      if (!log_end) log_end = proposal.log_end();
      if (!*log_end) continue;
      new_states.push_back(
          {.record = {.kind = std::string(alerts::kStateKind),
                      .name = name,
                      .audience = record->audience,
                      .body = encode_state(initial_state(rule, proposal.now_ns, **log_end)),
                      .is_transient = true},
           .expected = 0});
    }
  }
  // The states of deleted rules take up room until the evaluator has removed them.
  effects.records.insert(effects.records.end(), new_states.begin(), new_states.end());
  if (!new_states.empty() && !proposal.after.with(effects.records)) {
    effects.records.resize(effects.records.size() - new_states.size());
    effects.warnings.emplace_back(
        "there is no room yet for the states of the new rules, so they start at their first "
        "evaluation and can miss events until then; `lynxdb alerts` shows if room stays short");
  }
  if (log_end && !*log_end)
    effects.warnings.push_back(
        "the new rules start at their first evaluation and can miss events until then: " +
        log_end->error().message);
  for (const std::string& name : missing)
    effects.notes.push_back(fmt::format(
        "receiver '{}' is not configured; its messages wait until it is defined", name));
  return effects;
}

}  // namespace

const Kind kAlertsKind = {.name = "alerts",
                          .read = auth::Permission::kQuery,
                          .write = auth::Permission::kAlerts,
                          .check = check_alerts,
                          .preview = preview_alerts,
                          .list_key = "groups",
                          .file_keys = kRuleFileKeys,
                          .qualified_name = qualified_group_name,
                          .is_shareable = true};

// An audience that an earlier release let exceed the limit can still change its rules.
Result<> check_expanded_rules(const Proposal& proposal) {
  if (proposal.audience.empty() || !has_oversized_rules(proposal.after, proposal.audience) ||
      has_oversized_rules(proposal.state.records, proposal.audience))
    return {};
  return Error{ErrorCode::kConflict,
               fmt::format("with aliases and macros expanded, the queries of the alert rules would "
                           "exceed {} KB, the limit for keys with these restrictions",
                           kQueryBytesPerAudienceMax / 1024),
               "combine similar rules with `by`, or keep long lists in a lookup table"};
}

Result<std::vector<alerts::Rule>> read_rule_files(std::span<const SourceFile> files,
                                                  const QueryDefinitionsPtr& definitions) {
  const CheckedFiles checked = check_files(builtin_kinds(), files);
  if (!checked.errors.empty()) return checked.errors.front();
  const QueryDefinitionsPtr all = query_definitions(checked.definitions, definitions);
  std::vector<alerts::Rule> rules;
  for (const Definition& definition : checked.definitions)
    if (definition.kind->name == kAlertsKind.name)
      for (alerts::Rule& rule : TRY(read_rules(definition.text, all)))
        if (!rule.is_recording()) rules.push_back(std::move(rule));
  if (rules.empty())
    return Error{ErrorCode::kInvalidArgument, "no alert rules were found",
                 "start a file with `groups:` or `alerts: NAME`"};
  return rules;
}

}  // namespace lynxdb::catalog
