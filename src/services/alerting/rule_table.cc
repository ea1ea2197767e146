#include "services/alerting/rule_table.h"

#include <algorithm>

#include "services/alerts/outbox.h"
#include "services/auth/reads.h"
#include "services/auth/rights.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/role.h"

namespace lynxdb::alerting {
namespace {

using metadata::RecordChange;

std::set<std::string> sendable_ids(const alerts::State& state) {
  std::set<std::string> ids;
  for (const alerts::Notice* notice : alerts::sendable(state)) ids.insert(notice->id);
  return ids;
}

void withdraw_offers(RuleSlot& slot) {
  ++slot.offer_epoch;
  slot.offered.clear();
  slot.samples.clear();
  slot.written_series.reset();
  slot.has_new_firing_set = true;
}

// An unreadable state counts as none: the rule starts again rather than staying silent.
void load_state(const metadata::Record* record, RuleSlot& slot) {
  slot.state.reset();
  if (record != nullptr)
    if (Result<alerts::State> state = alerts::decode_state(record->body))
      slot.state = *std::move(state);
  slot.revision = record == nullptr ? 0 : record->revision;
  ++slot.generation;
  slot.history.clear();
  slot.must_commit = false;
  slot.committed_tick_ns = slot.state ? slot.state->tick_ns : 0;
  slot.commit_error.clear();
  slot.sendable = slot.state ? sendable_ids(*slot.state) : std::set<std::string>();
  withdraw_offers(slot);
}

bool is_finished(const RuleSlot& slot) {
  const bool owes_stale_markers =
      slot.written_series || (slot.rule->is_recording() && slot.is_evaluating);
  return slot.is_deleted && !owes_stale_markers &&
         (!slot.state ||
          (slot.state->outbox.empty() && slot.state->alerts.empty() && slot.state->failures == 0));
}

bool is_commit_due(const RuleSlot& slot) {
  if (slot.redaction == RedactionStep::kDue) return false;
  if (is_finished(slot)) return slot.revision != 0;
  return slot.state && (slot.must_commit || !slot.history.empty() ||
                        slot.state->tick_ns - slot.committed_tick_ns >= slot.checkpoint_ns());
}

RecordChange state_change(const RuleTable::Key& key, const RuleSlot& slot) {
  const bool deletes = is_finished(slot);
  return {.action = deletes ? RecordChange::Action::kDelete : RecordChange::Action::kPut,
          .record = {.kind = std::string(alerts::kStateKind),
                     .name = key.first,
                     .audience = key.second,
                     .body = deletes ? "" : encode_state(*slot.state),
                     .is_transient = true},
          .expected = slot.revision};
}

// One oversized state must not hold back the others.
RuleTable::Commit without_refused(RuleTable::Commit all, metadata::Records records) {
  if (all.changes.empty() || records.with(all.changes)) return all;
  RuleTable::Commit accepted;
  for (std::size_t at = 0; at < all.changes.size(); ++at) {
    Result<metadata::Records> after = records.with({&all.changes[at], 1});
    if (!after) {
      all.parts[at].slot->commit_error = after.error().message;
      continue;
    }
    records = *std::move(after);
    accepted.changes.push_back(std::move(all.changes[at]));
    accepted.parts.push_back(std::move(all.parts[at]));
  }
  return accepted;
}

}  // namespace

RuleSlot undefined_slot(const RuleTable::Key& key) {
  const std::size_t slash = key.first.find('/');
  alerts::Rule names{.group = key.first.substr(0, slash), .name = key.first.substr(slash + 1)};
  return {.audience = key.second,
          .rule = std::make_shared<alerts::Rule>(std::move(names)),
          .is_deleted = true};
}

std::int64_t RuleSlot::checkpoint_ns() const {
  constexpr std::int64_t kTicksMax = 30;
  return std::min(5 * alerts::kMinuteNs, kTicksMax * rule->interval_ns);
}

bool RuleSlot::is_backlogged(std::int64_t now_ns) const {
  constexpr std::int64_t kPatienceNs = 5 * alerts::kSecondNs;
  return queued_ns != 0 && now_ns - queued_ns > std::max(rule->interval_ns, kPatienceNs);
}

void RuleTable::sync(const metadata::Records& records) {
  if (records.revision() < records_.revision()) return;
  const metadata::Records before = std::exchange(records_, records);
  const auto has_changed = [&](std::string_view kind) {
    return records.revision(kind) != before.revision(kind);
  };
  const bool has_new_macros =
      catalog::query_definitions_revision(records) != catalog::query_definitions_revision(before);
  if (has_new_macros) forget_groups_with_other_queries(before);
  if (has_new_macros || has_changed(catalog::kAlertsKind.name)) sync_rules();
  if (has_changed(auth::kRoleKindName))
    roles_ = auth::read_roles(records, catalog::read_role, roles_);
  if (has_new_macros || has_changed(catalog::kAlertsKind.name) || has_changed(auth::kRoleKindName))
    sync_owners();
  if (std::exchange(must_reload_, false) || has_new_macros || has_changed(alerts::kStateKind) ||
      has_changed(catalog::kAlertsKind.name))
    sync_states();
  if (!has_changed(alerts::kSilenceKind)) return;
  silences_.clear();
  for (const metadata::RecordPtr& record : records.list(alerts::kSilenceKind)) {
    Result<alerts::Silence> silence = alerts::decode_silence(record->body);
    if (!silence) continue;
    silence->reads = auth::decode_ownership(record->ownership).reads;
    silences_.push_back(*std::move(silence));
  }
}

void RuleTable::follow_keys(const metadata::State& state, const auth::GroupRulesPtr& group_rules) {
  if (std::exchange(group_rules_, group_rules) != group_rules) sync_owners();
  if (slots_.empty() || std::exchange(keys_version_, state.version) == state.version) return;
  std::set<std::string> revoked;
  for (const auto& [hash, key] : state.keys)
    if (key->is_revoked() && !auth::is_person(*key))
      revoked.insert(auth::Rights(key, nullptr).identity());
  if (revoked == revoked_) return;
  revoked_ = std::move(revoked);
  sync_owners();
}

void RuleTable::sync_owners() {
  const auto is_same = [](const Result<std::string>& a, const Result<std::string>& b) {
    return a && b ? *a == *b : a.has_value() == b.has_value();
  };
  for (const auto& [key, slot] : slots_) {
    const metadata::RecordPtr group =
        records_.find(catalog::kAlertsKind.name, slot->rule->group, slot->audience);
    if (slot->is_deleted || group == nullptr) continue;
    const auth::Ownership owner = auth::decode_ownership(group->ownership);
    const bool is_paused = owner.is_paused || revoked_.contains(owner.author_id) ||
                           (owner.person && group_rules_ != nullptr &&
                            !auth::present_author(owner, slot->audience, *group_rules_, roles_));
    Result<std::string> reads = auth::rule_reads(slot->audience, owner, roles_);
    if (is_paused != slot->is_paused || !is_same(reads, slot->reads)) {
      ++slot->generation;
      slot->has_new_firing_set = true;
      slot->retry_at = {};
    }
    slot->author = owner.author;
    slot->is_by_person = owner.author_id.starts_with("person:");
    slot->is_paused = is_paused;
    slot->reads = std::move(reads);
  }
}

void RuleTable::follow_roles(RuleSlot& slot, std::int64_t now_ns) const {
  if (slot.is_deleted || !slot.state) return;
  // Roles that allow no reading are the narrowest of all.
  static const std::string reads_nothing = auth::encode_reads({});
  const std::string& reads = slot.reads ? *slot.reads : reads_nothing;
  alerts::State& state = *slot.state;
  if (state.outbox.empty()) state.earlier_reads.clear();
  if (reads == state.reads) return;
  const auto grants = auth::decode_reads(reads);
  if (!grants || !auth::includes_reads(*grants, state.reads)) {
    alerts::retire(step(slot, now_ns));
    if (!state.outbox.empty() && !std::ranges::contains(state.earlier_reads, state.reads))
      state.earlier_reads.push_back(state.reads);
    state.reported.clear();
    state.last_fired_ns = 0;
    state.late_events = 0;
    slot.samples.clear();
    slot.written_series.reset();
    slot.has_new_firing_set = true;
  }
  for (alerts::HistoryEntry& entry : slot.history)
    if (entry.reads.empty()) entry.reads = state.reads;
  state.reads = reads;
  slot.must_commit = true;
}

bool RuleTable::has_rules_of(const metadata::Records& records) const {
  const std::string_view kind = catalog::kAlertsKind.name;
  return records.revision(kind) == records_.revision(kind) &&
         catalog::query_definitions_revision(records) ==
             catalog::query_definitions_revision(records_);
}

bool RuleTable::has_uncommitted_changes() const {
  return std::ranges::any_of(slots_, [](const auto& entry) {
    const RuleSlot& slot = *entry.second;
    return slot.is_committing || slot.must_commit || !slot.history.empty();
  });
}

void RuleTable::reset() {
  for (const auto& [key, slot] : slots_) {
    load_state(nullptr, *slot);
    slot->redaction = RedactionStep::kNone;
  }
  must_reload_ = true;
  end_redaction();
}

void RuleTable::begin_redaction(alerts::Redaction redaction) {
  redaction_ = std::max(redaction_, redaction);
  for (const auto& [key, slot] : slots_) {
    ++slot->generation;  // A running query may still see the events.
    slot->redaction = RedactionStep::kDue;
    withdraw_offers(*slot);
  }
}

const RuleSlot* RuleTable::unredacted_slot() const {
  for (const auto& [key, slot] : slots_)
    if (slot->redaction != RedactionStep::kNone) return slot.get();
  return nullptr;
}

bool RuleTable::withdraw_superseded_offers() {
  if (!std::exchange(has_superseded_offers_, false)) return false;
  for (const auto& [key, slot] : slots_) {
    slot->offered.clear();
    slot->has_new_firing_set = true;
  }
  return true;
}

RuleSlot& RuleTable::slot_for(const Key& key) {
  RuleSlotPtr& slot = slots_[key];
  if (slot == nullptr) slot = std::make_shared<RuleSlot>(undefined_slot(key));
  return *slot;
}

// So that sync_rules() reads them again.
void RuleTable::forget_groups_with_other_queries(const metadata::Records& before) {
  definitions_.clear();
  const std::set<std::string> changed = catalog::audiences_with_new_macros(before, records_);
  for (const metadata::RecordPtr& group : records_.list(catalog::kAlertsKind.name)) {
    if (!changed.contains(group->audience)) continue;
    const auto rules = catalog::read_rules(group->body, definitions_of(group->audience));
    const auto is_same = [&](const alerts::Rule& rule) {
      const auto slot = slots_.find({state_name(rule), group->audience});
      return slot != slots_.end() && slot->second->rule->query.text == rule.query.text;
    };
    if (!rules || !std::ranges::all_of(*rules, is_same))
      group_revisions_.erase({group->name, group->audience});
  }
}

const std::shared_ptr<const spl2::Definitions>& RuleTable::definitions_of(
    const std::string& audience) {
  auto& definitions = definitions_[audience];
  if (definitions == nullptr) definitions = catalog::query_definitions(records_, audience);
  return definitions;
}

void RuleTable::sync_rules() {
  std::map<Key, std::uint64_t> revisions;
  for (const metadata::RecordPtr& group : records_.list(catalog::kAlertsKind.name))
    revisions[{group->name, group->audience}] = group->revision;
  const auto is_unchanged = [&](const Key& group) {
    const auto found = revisions.find(group);
    return found != revisions.end() && found->second == group_revisions_[group];
  };
  std::erase_if(unreadable_groups_, [&](const auto& entry) { return !is_unchanged(entry.first); });
  for (const auto& [key, slot] : slots_) {
    if (is_unchanged({slot->rule->group, slot->audience})) continue;
    slot->is_deleted = true;
    slot->has_new_firing_set = true;
    ++slot->generation;
  }
  for (const metadata::RecordPtr& group : records_.list(catalog::kAlertsKind.name))
    if (!is_unchanged({group->name, group->audience})) sync_group(*group);
  group_revisions_ = std::move(revisions);
}

void RuleTable::sync_group(const metadata::Record& group) {
  Result<std::vector<alerts::Rule>> rules =
      catalog::read_rules(group.body, definitions_of(group.audience));
  if (!rules) {
    unreadable_groups_[{group.name, group.audience}] = rules.error().message;
    return;
  }
  for (alerts::Rule& rule : *rules) {
    RuleSlot& slot = slot_for({state_name(rule), group.audience});
    if (rule.write_to != slot.rule->write_to) slot.written_series.reset();
    slot.rule = std::make_shared<const alerts::Rule>(std::move(rule));
    slot.is_deleted = slot.is_slow = false;
    slot.from_apply = group.from_apply;
    slot.retry_at = {};
  }
}

void RuleTable::sync_states() {
  for (const metadata::RecordPtr& record : records_.list(alerts::kStateKind))
    slot_for({record->name, record->audience});
  for (const auto& [key, slot] : slots_) {
    const metadata::RecordPtr record = records_.find(alerts::kStateKind, key.first, key.second);
    // Its alerts have moved to a renamed rule, which sends their reminders from now on.
    if (slot->is_deleted && record == nullptr && slot->state && !slot->state->alerts.empty())
      has_superseded_offers_ = true;
    if (slot->is_committing || slot->revision == (record ? record->revision : 0)) continue;
    if (!slot->offered.empty()) has_superseded_offers_ = true;
    load_state(record.get(), *slot);
    if (redaction_ == alerts::Redaction::kEverything) slot->redaction = RedactionStep::kDue;
  }
  std::erase_if(slots_, [&](const auto& entry) {
    const RuleSlot& slot = *entry.second;
    return (slot.is_deleted && slot.revision == 0 && !slot.is_committing) ||
           unreadable_groups_.contains({slot.rule->group, slot.audience});
  });
}

RuleTable::Commit RuleTable::begin_commit(std::size_t bytes_max) {
  Commit commit;
  std::size_t bytes = 0;
  for (const auto& [key, slot] : slots_) {
    if (!is_commit_due(*slot)) continue;
    RecordChange change = state_change(key, *slot);
    const std::size_t size = change.record.body.size() + key.first.size() + key.second.size();
    if (slot->commit_error.empty()) bytes += size;
    if (bytes > bytes_max && !commit.changes.empty()) break;
    commit.changes.push_back(std::move(change));
    const alerts::State none;
    const alerts::State& state = slot->state ? *slot->state : none;
    commit.parts.push_back({slot, slot->history.size(), sendable_ids(state), state.tick_ns});
  }
  commit = without_refused(std::move(commit), records_);
  for (const Commit::Part& part : commit.parts) {
    part.slot->is_committing = true;
    part.slot->must_commit = false;
  }
  return commit;
}

std::vector<std::pair<RuleSlotPtr, alerts::HistoryEntry>> RuleTable::end_commit(
    Commit commit, const metadata::Records* stored) {
  std::vector<std::pair<RuleSlotPtr, alerts::HistoryEntry>> history;
  must_reload_ = true;
  for (std::size_t at = 0; at < commit.parts.size(); ++at) {
    Commit::Part& part = commit.parts[at];
    RuleSlot& slot = *part.slot;
    slot.is_committing = false;
    if (stored == nullptr) {
      slot.must_commit = true;
      continue;
    }
    const auto end = slot.history.begin() + static_cast<std::ptrdiff_t>(part.history_entries);
    for (auto entry = slot.history.begin(); entry != end; ++entry)
      history.emplace_back(part.slot, std::move(*entry));
    slot.history.erase(slot.history.begin(), end);
    const metadata::Record& written = commit.changes[at].record;
    const metadata::RecordPtr record = stored->find(written.kind, written.name, written.audience);
    // If another node has written since, the revision stays stale and sync() reloads the state.
    if (record == nullptr || record->body == written.body)
      slot.revision = record ? record->revision : 0;
    slot.redaction = RedactionStep::kNone;
    slot.committed_tick_ns = part.tick_ns;
    slot.commit_error.clear();
    slot.sendable = std::move(part.sendable);
    std::erase_if(slot.offered, [&](const std::string& id) { return !slot.sendable.contains(id); });
  }
  return history;
}

alerts::Step RuleTable::step(RuleSlot& slot, std::int64_t now_ns) const {
  LYNXDB_CHECK(slot.state.has_value());
  return {*slot.rule, *slot.state, slot.history, now_ns, silences_of(slot, now_ns)};
}

std::vector<alerts::Silence> RuleTable::silences_of(const RuleSlot& slot,
                                                    std::int64_t now_ns) const {
  std::vector<alerts::Silence> active;
  for (const alerts::Silence& silence : silences_)
    if (silence.starts_ns <= now_ns && now_ns < silence.ends_ns &&
        silence.covers(slot.audience, *slot.rule))
      active.push_back(silence);
  return active;
}

}  // namespace lynxdb::alerting
