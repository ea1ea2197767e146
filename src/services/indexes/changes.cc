#include "services/indexes/changes.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "consensus/metadata/immutable.h"
#include "data/event/value.h"
#include "services/auth/audit_log.h"
#include "services/catalog/kinds/index.h"
#include "services/indexes/clock_jump.h"

namespace lynxdb::indexes {
namespace {

using Edit = std::function<Result<Outcome>(Snapshot&)>;

Result<Outcome> run_edit(RetentionManager& manager, const ChangeRequest& request,
                         const Edit& edit) {
  Outcome outcome;
  const auto attempt = [&](Snapshot& snapshot) -> Result<> {
    if (snapshot.fault) return *snapshot.fault;
    if (request.skips_grace && snapshot.wanted.is_paused)
      return Error{ErrorCode::kConflict, "nothing is deleted while a restore is unfinished",
                   "run `lynxdb restore --finish` first"};
    outcome = TRY(edit(snapshot));
    if (request.skips_grace && snapshot.time.ahead_ns > 0)
      outcome.warnings.emplace_back(
          "expiry is held after a clock jump, so some events may stay longer; see `lynxdb status`");
    return {};
  };
  if (request.is_dry_run) {
    Snapshot snapshot = manager.snapshot();
    TRY(attempt(snapshot));
  } else {
    TRY(manager.change(attempt));
  }
  return outcome;
}

Outcome compare_rules(const Snapshot& snapshot, Unflushed unflushed, const retention::Rules& before,
                      const retention::Rules& after, std::int64_t at_ns) {
  if (covers(after, before)) return {.effective_ns = snapshot.now_ns};
  const metadata::Segments& segments = snapshot.visible->segments;
  return {.deletions =
              forecast_losses(segments, unflushed, before, after, at_ns, snapshot.state->records),
          .is_destructive = true,
          .effective_ns = at_ns,
          .warnings = plan_expiry(segments, after, at_ns, snapshot.state->records).warnings};
}

// Whether the index has since received events that are as old as the dropped ones.
bool was_refilled(const Snapshot& snapshot, Unflushed unflushed,
                  const metadata::SegmentEntry& dropped) {
  const auto& visible = snapshot.visible->segments.indexes();
  const auto index = visible.find(dropped.index);
  if (index != visible.end() && index->second.time_min_ns() <= dropped.time_max_ns) return true;
  return std::ranges::any_of(unflushed, [&](const metadata::SegmentEntry& events) {
    return events.index == dropped.index && events.time_min_ns <= dropped.time_max_ns;
  });
}

std::string yaml_line(const std::string& key, std::string_view value) {
  std::string line = key + ": ";
  event::append_json_string(value, line);
  return line + "\n";
}

// Empty for the default.
Result<std::string> group_by_line(const catalog::Node& value) {
  if (value.type == catalog::Node::Type::kNull || value.text == "default") return std::string();
  if (value.type != catalog::Node::Type::kList) return yaml_line("group_by", TRY(value.scalar()));
  std::string fields;
  for (const catalog::Node& field : value.children) {
    if (!fields.empty()) fields += ", ";
    event::append_json_string(TRY(field.scalar()), fields);
  }
  return "group_by: [" + fields + "]\n";
}

Result<metadata::RecordChange> edit_definition(const metadata::Records& records,
                                               const std::string& name,
                                               const catalog::Node& settings,
                                               std::vector<std::string>& warnings) {
  const metadata::RecordPtr stored = records.find(catalog::kIndexKind.name, name);
  catalog::Node before;
  if (stored != nullptr) before = TRY(catalog::parse_document(stored->body));
  std::string lines;
  for (const char* key :
       {"retention", "max_size", "immutable", "ingest_rate", "daily_bytes", "over_limit"}) {
    const catalog::Node* value = settings.find(key) ? settings.find(key) : before.find(key);
    if (value != nullptr && value->type != catalog::Node::Type::kNull && value->text != "default")
      lines += yaml_line(key, TRY(value->scalar()));
  }
  const catalog::Node* group_by = (settings.find("group_by") ? settings : before).find("group_by");
  if (group_by != nullptr) lines += TRY(group_by_line(*group_by));
  metadata::RecordChange change{
      .record = {.kind = std::string(catalog::kIndexKind.name), .name = name},
      .expected = stored == nullptr ? 0 : stored->revision};
  if (lines.empty()) {
    if (stored == nullptr)
      return Error{ErrorCode::kNotFound, "no settings are stored for '" + name + "'",
                   "settings in the configuration file are changed there"};
    change.action = metadata::RecordChange::Action::kDelete;
    return change;
  }
  change.record.body = yaml_line("index", name) + lines;
  const catalog::Node document = TRY(catalog::parse_document(change.record.body));
  // Line numbers refer to text that the user never saw.
  catalog::Warnings noted;
  if (auto checked = catalog::kIndexKind.check(document, noted); !checked)
    return catalog::without_line(checked.error());
  for (catalog::Warning& warning : noted) warnings.push_back(std::move(warning.text));
  if (stored != nullptr && stored->from_apply)
    warnings.emplace_back("these settings came from `lynxdb apply`, which will overwrite them");
  return change;
}

// Drops of one index are nested, so they become final together.
void finalize_drops(Snapshot& snapshot, std::string_view pattern, Outcome& outcome) {
  for (std::size_t i = 0; i < snapshot.drops.size(); ++i) {
    metadata::IndexDrop& drop = snapshot.drops[i];
    if (drop.is_final || (!pattern.empty() && !retention::matches(pattern, drop.index))) continue;
    drop.is_final = outcome.is_destructive = true;
    drop.until_ns = snapshot.now_ns;
    if (metadata::Loss loss = snapshot.loss_of_drop(i); loss.events > 0)
      outcome.deletions.push_back(std::move(loss));
  }
}

Result<> accept_clock(Snapshot& snapshot, Unflushed unflushed, Outcome& outcome) {
  outcome.is_destructive = true;
  outcome.warnings.push_back("this accepts the clock's time, " + time_text(snapshot.now_ns) +
                             ", in place of " + time_text(snapshot.time.trusted_ns) +
                             "; deletes that are due by then can no longer be undone");
  for (metadata::Loss& loss : held_losses(snapshot, unflushed)) {
    TRY(metadata::check_mutable(snapshot.state->records, loss.index));
    loss.at_ns = snapshot.now_ns;
    outcome.deletions.push_back(std::move(loss));
  }
  snapshot.set_time({.trusted_ns = snapshot.now_ns});
  return {};
}

bool is_droppable(std::string_view pattern, std::string_view index) {
  return index != auth::kAuditIndex && retention::matches(pattern, index);
}

Result<Outcome> add_drops(Snapshot& snapshot, const ChangeRequest& request) {
  Outcome outcome{.is_destructive = true,
                  .effective_ns = request.skips_grace ? snapshot.now_ns : snapshot.grace_end_ns};
  if (request.skips_grace) finalize_drops(snapshot, request.pattern, outcome);
  std::map<std::string, metadata::Loss> losses;
  for (const auto& [name, index] : snapshot.state->segments.indexes()) {
    if (!is_droppable(request.pattern, name)) continue;
    std::int64_t until_ns = outcome.effective_ns;
    for (const metadata::IndexDrop& earlier : snapshot.drops)
      if (earlier.index == name) until_ns = std::max(until_ns, earlier.until_ns);
    snapshot.drops.push_back(
        {name, snapshot.state->next_segment_id, until_ns, request.skips_grace});
    if (metadata::Loss loss = snapshot.loss_of_drop(snapshot.drops.size() - 1); loss.events > 0)
      losses.emplace(name, std::move(loss));
    else
      snapshot.drops.pop_back();
  }
  for (const metadata::SegmentEntry& events :
       request.is_dry_run ? request.unflushed : Unflushed()) {
    if (!is_droppable(request.pattern, events.index)) continue;
    const metadata::Loss none{events.index, metadata::kByDrop, outcome.effective_ns};
    losses.try_emplace(events.index, none).first->second.add(events);
  }
  for (auto& [name, loss] : losses) {
    TRY(metadata::check_mutable(snapshot.state->records, name));
    outcome.deletions.push_back(std::move(loss));
  }
  snapshot.definitions.push_back(metadata::put_immutable_guard(snapshot.state->records));
  if (outcome.deletions.empty())
    return Error{ErrorCode::kNotFound, "no index matches '" + request.pattern + "'",
                 "list them with `lynxdb indexes`"};
  if (snapshot.drops.size() > metadata::kIndexDropsMax)
    return Error{ErrorCode::kConflict,
                 "at most " + std::to_string(metadata::kIndexDropsMax) + " drops can be pending",
                 "wait for their grace period, or end it with `lynxdb indexes skip-grace`"};
  return outcome;
}

bool was_merged_since(const metadata::State& state, metadata::SegmentId first,
                      std::string_view pattern) {
  return std::any_of(state.segments.lower_bound(first), state.segments.end(),
                     [&](const auto& entry) {
                       return entry.second->level > 0 && is_droppable(pattern, entry.second->index);
                     });
}

}  // namespace

Result<Outcome> set_limits(RetentionManager& manager, const ChangeRequest& request,
                           std::string_view settings) {
  TRY(retention::check_index_pattern(request.pattern));
  const catalog::Node given = TRY(catalog::parse_document(settings));
  TRY(given.allow_keys({"retention", "max_size", "immutable", "group_by", "ingest_rate",
                        "daily_bytes", "over_limit"}));
  if (given.children.empty()) return given.error("give `retention`, `max_size` or `group_by`");
  return run_edit(manager, request, [&](Snapshot& snapshot) -> Result<Outcome> {
    const metadata::Records& records = snapshot.state->records;
    const retention::Policy before = snapshot.policy();
    std::vector<std::string> warnings;
    snapshot.definitions.push_back(TRY(edit_definition(records, request.pattern, given, warnings)));
    const metadata::Records changed = TRY(records.with(snapshot.definitions));
    const catalog::Effects promise =
        TRY(catalog::plan_immutability(*snapshot.state, changed, request.flush));
    std::ranges::copy(promise.records, std::back_inserter(snapshot.definitions));
    std::ranges::copy(promise.notes, std::back_inserter(warnings));
    snapshot.wanted.definitions = catalog::index_rules(changed);
    snapshot.wanted.minimums = catalog::immutable_periods(changed);
    snapshot.advance();
    if (request.skips_grace)
      snapshot.history = retention::skip_grace(std::move(snapshot.history), request.pattern);
    const retention::Policy after = snapshot.policy();
    Outcome outcome = request.skips_grace
                          ? compare_rules(snapshot, request.unflushed, before.enforced,
                                          after.enforced, snapshot.now_ns)
                          : compare_rules(snapshot, request.unflushed, before.configured,
                                          after.configured, snapshot.grace_end_ns);
    if (!request.skips_grace)
      std::ranges::move(catalog::still_lowered_warnings(
                            snapshot.visible->segments, request.unflushed, before.enforced,
                            before.configured, after.configured, snapshot.grace_end_ns),
                        std::back_inserter(warnings));
    // Or repeating a command would seem to say that its first run deletes nothing either.
    if (before.configured == after.configured && !snapshot.history.holds.empty())
      warnings.push_back(grace_text(snapshot.history));
    outcome.warnings.insert(outcome.warnings.begin(), warnings.begin(), warnings.end());
    outcome.is_irreversible = promise.is_destructive;
    return outcome;
  });
}

Result<Outcome> drop(RetentionManager& manager, const ChangeRequest& request) {
  TRY(retention::check_index_pattern(request.pattern));
  if (request.pattern == auth::kAuditIndex)
    return Error{ErrorCode::kInvalidArgument, "the audit log cannot be dropped",
                 "set indexes._audit.retention in the configuration file"};
  // A merge that commits just before the drop moves old events above its id. The drop is then
  // extended to cover them.
  constexpr int kRoundsMax = 10;
  metadata::SegmentId below;
  for (int round = 0; round < kRoundsMax; ++round) {
    const metadata::SegmentId outdated = below;
    Result<Outcome> outcome = run_edit(manager, request, [&](Snapshot& snapshot) {
      std::erase_if(snapshot.drops, [&](const metadata::IndexDrop& drop) {
        return drop.below == outdated && is_droppable(request.pattern, drop.index);
      });
      below = snapshot.state->next_segment_id;
      return add_drops(snapshot, request);
    });
    if (!outcome || request.is_dry_run ||
        !was_merged_since(*manager.state(), below, request.pattern))
      return outcome;
  }
  return Error{ErrorCode::kUnavailable, "compaction kept overtaking the drop, which is incomplete",
               "run the command again"};
}

Result<Outcome> undrop(RetentionManager& manager, const ChangeRequest& request) {
  TRY(retention::check_index_pattern(request.pattern));
  return run_edit(manager, request, [&](Snapshot& snapshot) -> Result<Outcome> {
    Outcome outcome{.effective_ns = snapshot.now_ns};
    metadata::Segments restored = snapshot.visible->segments;
    std::set<std::string> seen;
    for (std::size_t i = snapshot.drops.size(); i-- > 0;) {
      const metadata::IndexDrop& drop = snapshot.drops[i];
      if (!retention::matches(request.pattern, drop.index)) continue;
      if (!seen.insert(drop.index).second || drop.is_final) continue;
      outcome.restored.insert(outcome.restored.begin(), snapshot.loss_of_drop(i));
      metadata::SegmentPtr newest;
      for (const metadata::SegmentPtr& segment :
           dropped_segments(*snapshot.state, snapshot.drops, i)) {
        restored.put(segment);
        if (newest == nullptr || segment->time_max_ns > newest->time_max_ns) newest = segment;
      }
      if (newest != nullptr && was_refilled(snapshot, request.unflushed, *newest))
        outcome.warnings.push_back("since the drop, '" + drop.index +
                                   "' has received events from the same period; any that were sent "
                                   "or imported again will appear twice");
      snapshot.drops.erase(snapshot.drops.begin() + static_cast<std::ptrdiff_t>(i));
    }
    if (outcome.restored.empty())
      return Error{ErrorCode::kNotFound, "no drop of '" + request.pattern + "' can be undone",
                   "its grace period may be over; see `lynxdb indexes pending`"};
    // The restored segments count towards size limits again.
    const retention::Rules rules = snapshot.policy().enforced;
    outcome.deletions = forecast_losses(restored, {}, {rules.all, rules.by_index}, rules,
                                        snapshot.now_ns, snapshot.state->records);
    outcome.is_destructive = !outcome.deletions.empty() || !outcome.warnings.empty();
    return outcome;
  });
}

Result<Outcome> skip_grace(RetentionManager& manager, const ChangeRequest& request) {
  if (!request.pattern.empty()) TRY(retention::check_index_pattern(request.pattern));
  ChangeRequest skipping = request;
  skipping.skips_grace = true;
  return run_edit(manager, skipping, [&](Snapshot& snapshot) -> Result<Outcome> {
    const retention::Rules before = snapshot.policy().enforced;
    retention::History history = retention::skip_grace(snapshot.history, request.pattern);
    Outcome outcome = compare_rules(snapshot, request.unflushed, before,
                                    policy_of(history, snapshot.wanted).enforced, snapshot.now_ns);
    if (request.pattern.empty() && snapshot.time.has_jump())
      TRY(accept_clock(snapshot, request.unflushed, outcome));
    snapshot.history = std::move(history);
    finalize_drops(snapshot, request.pattern, outcome);
    if (std::string text = disagreement_text(snapshot.wanted); !text.empty())
      outcome.warnings.push_back(std::move(text));
    return outcome;
  });
}

}  // namespace lynxdb::indexes
