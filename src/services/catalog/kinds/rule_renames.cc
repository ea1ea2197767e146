#include "services/catalog/kinds/rule_renames.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/feature_level.h"
#include "platform/base/hash.h"
#include "services/alerts/former_names.h"
#include "services/alerts/silence.h"
#include "services/alerts/state.h"
#include "services/catalog/kinds/alerts.h"

namespace lynxdb::catalog {
namespace {

constexpr std::size_t kFormerNamesMax = 16;

struct RuleRename {
  const alerts::Rule& from;
  const alerts::Rule& to;
  const std::string& audience;
};

metadata::RecordChange removal_of(const metadata::Record& record) {
  return {.action = metadata::RecordChange::Action::kDelete,
          .record = {.kind = record.kind, .name = record.name, .audience = record.audience},
          .expected = record.revision};
}

// The evaluator's next commit under the old name fails, and it loads the state from the new one.
bool move_rule_state(const Proposal& proposal, const RuleRename& rename, Effects& effects) {
  const metadata::RecordPtr state =
      proposal.after.find(alerts::kStateKind, state_name(rename.from), rename.audience);
  if (state == nullptr) return false;
  effects.records.push_back(removal_of(*state));
  effects.records.push_back({.record = *state, .expected = 0});
  effects.records.back().record.name = state_name(rename.to);
  return true;
}

// A silence that may cover other rules too stays as it is, and gets a copy.
void move_rule_silences(const Proposal& proposal, const RuleRename& rename, Effects& effects) {
  for (const metadata::RecordPtr& record : proposal.after.list(alerts::kSilenceKind)) {
    Result<alerts::Silence> silence = alerts::decode_silence(record->body);
    if (!silence || silence->ends_ns <= proposal.now_ns ||
        !silence->covers(rename.audience, rename.from) ||
        silence->covers(rename.audience, rename.to))
      continue;
    // A copy would mute other teams' rules of the new name, or show its text to this team.
    if (silence->audience != rename.audience) {
      effects.warnings.push_back(
          fmt::format("a silence for all teams covers rule {}, but not {}; silence it again",
                      rename.from.name, rename.to.name));
      continue;
    }
    const bool is_own = silence->rule == rename.from.name && !silence->group.empty();
    if (!is_own) {
      const std::string seed =
          fmt::format("{}/{}/{}", silence->id, state_name(rename.to), proposal.after.revision());
      silence->id = fmt::format("sil_{:08x}{:04x}", base::crc32c(seed), base::fnv32a(seed) >> 16U);
    }
    silence->rule = rename.to.name;
    silence->group = rename.to.group;
    metadata::RecordChange change{.record = *record, .expected = is_own ? record->revision : 0};
    change.record.name = silence->id;
    change.record.body = encode_silence(*silence);
    effects.records.push_back(std::move(change));
  }
}

void note_former_name(const Proposal& proposal, const RuleRename& rename, Effects& effects) {
  const metadata::RecordPtr known =
      proposal.after.find(alerts::kFormerNamesKind, state_name(rename.from), rename.audience);
  std::vector<alerts::FormerName> names = alerts::decode_former_names(known ? known->body : "");
  if (names.size() >= kFormerNamesMax) names.erase(names.begin());
  names.push_back({rename.from.name, proposal.now_ns});
  effects.records.push_back({.record = {.kind = std::string(alerts::kFormerNamesKind),
                                        .name = state_name(rename.to),
                                        .audience = rename.audience,
                                        .body = encode_former_names(names)}});
}

// Why the rule must start anew; otherwise empty.
std::string_view rename_obstacle(const Proposal& proposal, const RuleRename& rename) {
  if (proposal.state.feature_level < base::FeatureLevel::kLevel11)
    return "the upgrade is not finished";
  if (proposal.after.find(alerts::kStateKind, state_name(rename.to), rename.audience))
    return "a deleted rule of that name still has messages to send";
  return {};
}

// A recording rule's name is its metric, and a number in a name only tells its position.
bool can_be_renamed(const alerts::Rule& rule) {
  return !rule.is_recording() && rule.shared_name.empty();
}

}  // namespace

std::set<std::string> follow_renames(const Proposal& proposal, const metadata::Record& group,
                                     const std::vector<alerts::Rule>& rules, Effects& effects) {
  std::set<std::string> moved;
  const metadata::RecordPtr stored =
      proposal.state.records.find(group.kind, group.name, group.audience);
  if (stored == nullptr) return moved;
  const auto before = read_rules(stored->body, query_definitions(proposal.after, group.audience));
  if (!before) return moved;
  std::set<std::string> taken;
  for (const alerts::Rule& gone : *before) {
    if (std::ranges::contains(rules, gone.name, &alerts::Rule::name)) continue;
    if (const metadata::RecordPtr names =
            proposal.after.find(alerts::kFormerNamesKind, state_name(gone), group.audience))
      effects.records.push_back(removal_of(*names));
    const auto heir = std::ranges::find_if(rules, [&](const alerts::Rule& rule) {
      return rule.query.text == gone.query.text && can_be_renamed(rule) &&
             !taken.contains(rule.name) &&
             !std::ranges::contains(*before, rule.name, &alerts::Rule::name);
    });
    if (heir == rules.end() || !can_be_renamed(gone)) continue;
    taken.insert(heir->name);
    const RuleRename rename{gone, *heir, group.audience};
    if (const std::string_view obstacle = rename_obstacle(proposal, rename); !obstacle.empty()) {
      effects.warnings.push_back(
          fmt::format("rule {} starts without the alerts, silences and history of {}, because {}",
                      heir->name, gone.name, obstacle));
      continue;
    }
    if (move_rule_state(proposal, rename, effects)) moved.insert(heir->name);
    move_rule_silences(proposal, rename, effects);
    note_former_name(proposal, rename, effects);
    effects.notes.push_back(
        fmt::format("rule {} is renamed to {}, and keeps its alerts, silences and history",
                    gone.name, heir->name));
  }
  return moved;
}

void forget_former_names(const metadata::Records& records, std::string_view group,
                         std::string_view audience, std::vector<metadata::RecordChange>& changes) {
  for (const metadata::RecordPtr& names : records.list(alerts::kFormerNamesKind))
    if (names->audience == audience && names->name.starts_with(fmt::format("{}/", group)))
      changes.push_back(removal_of(*names));
}

void forget_deleted_groups(const Proposal& proposal, Effects& effects) {
  for (const metadata::RecordPtr& names : proposal.after.list(alerts::kFormerNamesKind)) {
    const std::string group = names->name.substr(0, names->name.find('/'));
    if (!proposal.after.find(kAlertsKind.name, group, names->audience))
      effects.records.push_back(removal_of(*names));
  }
}

}  // namespace lynxdb::catalog
