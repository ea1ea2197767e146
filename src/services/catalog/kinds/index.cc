#include "services/catalog/kinds/index.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/expiry_plan.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/safety_records.h"
#include "platform/base/text.h"
#include "platform/base/units.h"
#include "platform/config/server_config.h"
#include "platform/config/setting_keys.h"
#include "platform/retention/history.h"
#include "platform/retention/lowerings.h"
#include "platform/retention/period.h"
#include "services/catalog/kinds/quota.h"
#include "services/catalog/kinds/view.h"
#include "services/catalog/switches.h"

namespace lynxdb::catalog {
namespace {

using GroupBy = std::optional<std::vector<std::string>>;

// What `off`, `true` and the like were meant to be; empty for other words.
std::string_view group_by_keyword(std::string_view word) {
  for (const char* off : {"none", "off", "false", "no", "0", "disable", "disabled", "never"})
    if (word == off) return "none";
  for (const char* on : {"auto", "on", "true", "yes", "1", "enable", "enabled"})
    if (word == on) return "auto";
  return {};
}

Result<GroupBy> read_group_by(const Node& node) {
  constexpr std::size_t kFieldsMax = 4;
  const Error invalid = node.error("group_by must be `auto`, `none`, a field or a list of 1 to 4",
                                   "for example, group_by: [service, host]");
  if (node.type == Node::Type::kScalar && node.text == "auto") return GroupBy();
  if (node.type == Node::Type::kScalar && node.text == "none") return GroupBy(std::in_place);
  if (const std::string_view meant = group_by_keyword(base::lower_case(node.text));
      node.type == Node::Type::kScalar && !meant.empty())
    return node.error("invalid group_by '" + node.text + "'",
                      std::string(meant == "none" ? "use `none` to turn grouping off"
                                                  : "use `auto` to turn grouping on") +
                          "; for a field of that name, define group_by: [" + node.text + "]");
  if (node.type == Node::Type::kMap || node.children.size() > kFieldsMax) return invalid;
  std::vector<std::string> fields;
  for (const Node& field : node.children.empty() ? std::span(&node, 1) : node.children) {
    if (field.type != Node::Type::kScalar || field.text.empty()) return invalid;
    if (field.text.find(',') != std::string::npos) return invalid;
    fields.push_back(field.text);
  }
  return GroupBy(std::move(fields));
}

Result<> read_index(const Node& document, retention::Rules& rules) {
  TRY(document.allow_keys({"index", "retention", "max_size", "immutable", "group_by", "ingest_rate",
                           "daily_bytes", "over_limit"}));
  const Node* const index = document.find("index");
  const Node* const period = document.find("retention");
  const Node* const size = document.find("max_size");
  const Node* const group_by = document.find("group_by");
  const bool has_quota = !TRY(read_limit_settings(document)).is_empty();
  const bool is_immutable = TRY(read_switch(document, "immutable"));
  if (is_immutable && period == nullptr)
    return document.error("an immutable index needs a retention of its own",
                          "add `retention` or --retention, such as 400d");
  if (index == nullptr || (period == nullptr && document.find("immutable") == nullptr &&
                           size == nullptr && group_by == nullptr && !has_quota))
    return document.error(
        "an index definition needs a name, and `retention`, `max_size`, `group_by` or a quota");
  if (group_by != nullptr) TRY(read_group_by(*group_by));
  const std::string name = TRY(index->scalar());
  TRY(index->located(retention::check_index_pattern(name)));
  const bool is_only_minimum = is_immutable && size == nullptr && group_by == nullptr && !has_quota;
  if (retention::matches(name, "_audit") && (name != "_audit" || !is_only_minimum))
    return index->error("the audit log's limits cannot be changed through the API",
                        "make it immutable, or set indexes._audit.retention in the config file");
  if (period != nullptr)
    rules.by_index[name] = TRY(period->located(retention::parse_period(period->text)));
  if (size != nullptr)
    rules.bytes_by_index[name] = TRY(size->located(base::parse_size_bytes(size->text)));
  return {};
}

Result<> check_index(const Node& document, Warnings& warnings) {
  retention::Rules rules;
  TRY(read_index(document, rules));
  if (const Node* const period = document.find("retention"))
    if (const std::string warning = retention::period_warning(period->text); !warning.empty())
      warnings.push_back({"retention " + warning});
  return {};
}

std::optional<retention::History> stored_history(const metadata::Records& records) {
  const metadata::RecordPtr record = records.find(retention::kHistoryKind, retention::kHistoryName);
  if (record == nullptr) return std::nullopt;
  Result<retention::History> history = retention::decode_history(record->body);
  return history ? std::optional(*std::move(history)) : std::nullopt;
}

retention::Rules rules_in_grace(const metadata::Records& records, const retention::Rules& current) {
  const auto history = stored_history(records);
  return history ? longest(current, held_rules(*history)) : current;
}

retention::Rules defined_rules(const metadata::Records& records) {
  retention::Rules rules;
  for (const metadata::RecordPtr& record : records.list(kIndexKind.name)) {
    const auto document = parse_document(record->body);
    if (document && read_index(*document, rules)) continue;
    // A definition that this version cannot read may ask for more than the configuration does.
    if (!retention::is_index_pattern(record->name)) continue;
    rules.by_index[record->name] = {};
    rules.bytes_by_index[record->name] = 0;
  }
  return rules;
}

using ImmutablePeriods = retention::ByIndex<std::chrono::seconds>;

// Of the definitions that have the setting. Any unknown value counts as true.
retention::ByIndex<bool> immutable_switches(const metadata::Records& records) {
  retention::ByIndex<bool> switches;
  for (const metadata::RecordPtr& record : records.list(kIndexKind.name))
    if (const auto document = parse_document(record->body);
        document && document->find("immutable") != nullptr)
      switches[record->name] = config::parse_bool(document->find("immutable")->text) != false;
  return switches;
}

bool promises_less(const ImmutablePeriods& after, const ImmutablePeriods& before,
                   std::string_view index) {
  constexpr std::chrono::seconds kNothing{-1};
  const std::chrono::seconds period = retention::best_match(after, index, kNothing);
  return retention::more_generous(period, retention::best_match(before, index, kNothing)) != period;
}

// Such settings would have no effect.
Result<> check_no_lower_limits(const metadata::Records& records, const retention::Rules& rules,
                               const retention::ByIndex<bool>& switches,
                               const std::string& pattern) {
  for (const metadata::RecordPtr& record : records.list(kIndexKind.name)) {
    const std::string& name = record->name;
    if (!retention::matches(pattern, name)) continue;
    const std::chrono::seconds period = rules.period_of(name);
    const bool has_size = rules.bytes_by_index.contains(name) && rules.bytes_of(name) > 0;
    if (has_size || !retention::best_match(switches, name, true) ||
        retention::more_generous(period, rules.period_of(pattern)) != period)
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("'{}' is immutable, so '{}' cannot have a max_size, a shorter "
                               "retention or `immutable: false`",
                               pattern, name),
                   "remove that setting"};
  }
  return {};
}

Result<> check_may_become_immutable(const metadata::State& state, const metadata::Records& after,
                                    const std::string& pattern) {
  if (state.feature_level < base::FeatureLevel::kLevel11)
    return Error{ErrorCode::kConflict, "immutable indexes need feature level 11",
                 "upgrade all nodes first"};
  TRY(metadata::check_pending_deletes(state));
  for (const metadata::Delete& entry : pending_deletes(state)) {
    // A delete in any index redacts the server's own indexes.
    const bool redacts = pattern.starts_with('_') && entry.phase <= metadata::DeletePhase::kPurging;
    if (redacts || (entry.hides_events() && retention::matches(pattern, entry.filter.index)))
      return Error{ErrorCode::kConflict,
                   fmt::format("'{}' cannot become immutable during delete {}", pattern, entry.id),
                   fmt::format("run `lynxdb deletes {}` with --undo or --wait", entry.id)};
  }
  for (const metadata::IndexDrop& drop : TRY(metadata::index_drops(state)))
    if (retention::matches(pattern, drop.index))
      return Error{ErrorCode::kConflict, fmt::format("the index '{}' is being dropped", drop.index),
                   "run `lynxdb indexes undrop`, or wait until its events are deleted"};
  for (const metadata::RecordPtr& view : after.list(kViewKind.name))
    if (!view->name.starts_with("mv_") && retention::matches(pattern, view->name))
      return Error{ErrorCode::kConflict, fmt::format("view '{}' would hide the index", view->name),
                   "give the view another name, which starts with mv_"};
  return {};
}

Result<> check_promises_kept(const metadata::State& state, const ImmutablePeriods& after,
                             const ImmutablePeriods& before) {
  for (const auto& [name, index] : state.segments.indexes())
    if (promises_less(after, before, name))
      return Error{ErrorCode::kConflict,
                   fmt::format("the index '{}' is immutable and has events", name),
                   "it stays immutable, with at least its retention, until they have all expired"};
  return {};
}

Result<Effects> preview_flushed(const Proposal& proposal) { return preview_index(proposal, {}); }

}  // namespace

const Kind kIndexKind = {.name = "index", .check = check_index, .preview = preview_flushed};

std::vector<std::string> still_lowered_warnings(const metadata::Segments& segments,
                                                std::span<const metadata::SegmentEntry> unflushed,
                                                const retention::Rules& held,
                                                const retention::Rules& before,
                                                const retention::Rules& after, std::int64_t at_ns) {
  std::vector<std::string> warnings;
  if (covers(before, held)) return warnings;
  for (const metadata::Loss& loss : forecast_losses(segments, unflushed, held, after, at_ns)) {
    const auto limit = [&](const retention::Rules& rules) {
      return limit_text(rules, loss.index, loss.reason != metadata::kByAge);
    };
    if (limit(before) == limit(after) || limit(before) == limit(held)) continue;
    warnings.push_back(fmt::format("{} of {} still deletes {}; to keep them, set `{}` back to {}",
                                   loss.reason != metadata::kByAge ? "the size limit"
                                   : after.period_of(loss.index) == after.all
                                       ? "the default retention"
                                       : "the retention",
                                   limit(after), loss_text(loss), loss.reason, limit(held)));
  }
  return warnings;
}

retention::Rules proposed_rules(const Proposal& proposal, const metadata::Records& records) {
  const config::ServerConfig& config = proposal.config;
  const auto history = stored_history(proposal.state.records);
  const retention::Rules configured =
      history ? with_stored(config.retention, config.retention_is_set, *history) : config.retention;
  return with_minimums(with_overrides(configured, index_rules(records)),
                       immutable_periods(records));
}

Result<Effects> preview_index(const Proposal& proposal,
                              std::span<const metadata::SegmentEntry> unflushed,
                              const FlushEvents& flush) {
  Effects effects = TRY(plan_immutability(proposal.state, proposal.after, flush));
  const retention::Rules before = proposed_rules(proposal, proposal.state.records);
  const retention::Rules after = proposed_rules(proposal, proposal.after);
  const config::Duration grace = proposal.config.storage.deletion_grace;
  const std::int64_t at_ns = retention::grace_end_ns(proposal.now_ns, grace);
  const metadata::StatePtr visible = metadata::VisibleStates().filter(proposal.state);
  const metadata::Segments& segments = visible ? visible->segments : proposal.state.segments;
  const retention::Rules held = rules_in_grace(proposal.state.records, before);
  effects.warnings = still_lowered_warnings(segments, unflushed, held, before, after, at_ns);
  if (covers(after, before)) return effects;
  effects.is_destructive = true;
  effects.notes.push_back("lower limits take effect after a grace period of " +
                          base::duration_text(grace.count()));
  for (const metadata::Loss& loss :
       forecast_losses(segments, unflushed, before, after, at_ns, proposal.after))
    effects.notes.push_back(loss_text(loss) + " will then be deleted (" + std::string(loss.reason) +
                            ")");
  if (!unflushed.empty() && after.bytes_by_index != before.bytes_by_index)
    effects.notes.emplace_back("size limits count events only once they are flushed");
  return effects;
}

retention::Rules index_rules(const metadata::Records& records) {
  retention::Rules rules = defined_rules(records);
  rules.by_index.erase("_audit");
  return rules;
}

ImmutablePeriods immutable_periods(const metadata::Records& records) {
  const retention::ByIndex<bool> switches = immutable_switches(records);
  ImmutablePeriods periods = defined_rules(records).by_index;
  std::erase_if(periods, [&](const auto& entry) {
    return !retention::best_match(switches, entry.first, false);
  });
  return periods;
}

Result<Effects> plan_immutability(const metadata::State& state, const metadata::Records& after,
                                  const FlushEvents& flush) {
  constexpr std::chrono::seconds kFlushTimeout{25};
  const ImmutablePeriods was = immutable_periods(state.records);
  const ImmutablePeriods now = immutable_periods(after);
  const auto is_weakened = [&](const auto& entry) { return promises_less(now, was, entry.first); };
  TRY(check_promises_kept(state, now, was));
  if (flush && (std::ranges::any_of(was, is_weakened) || std::ranges::any_of(now, is_weakened)))
    TRY(check_promises_kept(*TRY(flush(kFlushTimeout)), now, was));

  // Even if nothing is immutable yet: another node may be changing that.
  Effects effects{.records = {metadata::put_immutable_guard(state.records)}};
  const retention::ByIndex<bool> switches = immutable_switches(after);
  const retention::Rules rules = defined_rules(after);
  for (const metadata::RecordPtr& mark : state.records.list(metadata::kImmutableKind))
    if (!switches.contains(mark->name) || !switches.at(mark->name))
      effects.records.push_back({metadata::RecordChange::Action::kDelete, *mark});
  for (const auto& [pattern, is_on] : switches) {
    if (!is_on) continue;
    TRY(check_no_lower_limits(after, rules, switches, pattern));
    if (state.records.find(metadata::kImmutableKind, pattern) != nullptr) continue;
    TRY(check_may_become_immutable(state, after, pattern));
    effects.records.push_back(
        {.record = {.kind = std::string(metadata::kImmutableKind), .name = pattern}});
  }
  for (const auto& [pattern, period] : now)
    if (promises_less(was, now, pattern))
      effects.notes.push_back(fmt::format(
          "nobody can delete the events of '{}' {}, and this cannot be undone while it has any",
          pattern, period.count() == 0 ? "ever" : "for " + retention::period_text(period)));
  effects.is_destructive = !effects.notes.empty();
  return effects;
}

GroupBy index_group_by(const metadata::Records& records, std::string_view index) {
  retention::ByIndex<GroupBy> settings;
  for (const metadata::RecordPtr& record : records.list(kIndexKind.name)) {
    if (!retention::matches(record->name, index)) continue;
    const auto document = parse_document(record->body);
    const Node* const node = document ? document->find("group_by") : nullptr;
    if (node == nullptr) continue;
    if (auto fields = read_group_by(*node)) settings.emplace(record->name, *std::move(fields));
  }
  return retention::best_match(settings, index, GroupBy());
}

}  // namespace lynxdb::catalog
