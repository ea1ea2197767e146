#include "services/catalog/rule_authors.h"

#include <fmt/format.h>

#include <cstddef>
#include <functional>
#include <utility>

#include "consensus/metadata/key_mode.h"
#include "services/auth/access.h"
#include "services/auth/person.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/search_schedule.h"

namespace lynxdb::catalog {
namespace {

// In as many commands as the groups need. `revise` must be idempotent.
Result<> revise_rule_owners(metadata::MetadataStore& store, std::string_view author_id,
                            const std::function<void(auth::Ownership&)>& revise) {
  constexpr int kRoundsMax = 64;
  for (int round = 0; round < kRoundsMax; ++round) {
    std::vector<metadata::RecordChange> changes;
    std::size_t bytes = 0;
    for (const metadata::RecordPtr& group : rule_groups_by(store.state()->records, author_id)) {
      auth::Ownership owner = auth::decode_ownership(group->ownership);
      revise(owner);
      metadata::Record next = *group;
      next.ownership = encode_ownership(owner);
      if (next.ownership == group->ownership) continue;
      bytes += next.name.size() + next.audience.size() + next.body.size() + next.ownership.size();
      changes.push_back({.record = std::move(next), .expected = group->revision});
      if (bytes > store.command_bytes_max() / 2) break;
    }
    if (changes.empty()) return {};
    const Result<metadata::StatePtr> done = metadata::change_records(store, std::move(changes));
    if (!done && done.error().code != ErrorCode::kConflict)
      return Error{ErrorCode::kUnavailable, "the rules were not changed: " + done.error().message,
                   "repeat the request"};
  }
  return Error{ErrorCode::kConflict, "the rules keep being changed", "repeat the request"};
}

// A proxy's every request asks, so documents are parsed last.
std::vector<metadata::RecordPtr> unattended_of(
    const metadata::Records& records, std::string_view author_id,
    const std::function<bool(const auth::Ownership&)>& is_wanted) {
  std::vector<metadata::RecordPtr> found;
  for (const std::string_view kind : {kAlertsKind.name, metadata::kSavedSearchKind})
    for (const metadata::RecordPtr& record : records.list(kind)) {
      if (author_id.empty() || !record->ownership.contains(author_id)) continue;
      const auth::Ownership owner = auth::decode_ownership(record->ownership);
      if (owner.author_id == author_id && is_wanted(owner) &&
          (kind == kAlertsKind.name || !schedule_of(record->body).cron.empty()))
        found.push_back(record);
    }
  return found;
}

}  // namespace

std::vector<metadata::RecordPtr> rule_groups_by(const metadata::Records& records,
                                                std::string_view author_id) {
  return unattended_of(records, author_id, [](const auth::Ownership&) { return true; });
}

bool is_paused_by_author(const metadata::Records& records, const metadata::Record& record,
                         std::span<const std::string> group_entries) {
  const auth::Ownership owner = auth::decode_ownership(record.ownership);
  if (owner.is_paused || !owner.person) return owner.is_paused;
  const bool follows_rights =
      record.kind == kAlertsKind.name
          ? metadata::key_mode(records) == metadata::KeyMode::kEnforce
          : record.kind == metadata::kSavedSearchKind && !schedule_of(record.body).cron.empty();
  if (!follows_rights) return false;
  std::vector<config::GroupRule> rules;
  for (const std::string& text : group_entries)
    if (auto rule = config::parse_group_rule(text)) rules.push_back(*std::move(rule));
  return !auth::present_author(owner, record.audience, rules, auth::read_roles(records, read_role));
}

Result<> pause_rules(metadata::MetadataStore& store, std::string_view author_id) {
  return revise_rule_owners(store, author_id,
                            [](auth::Ownership& owner) { owner.is_paused = true; });
}

bool has_outdated_author(const metadata::Records& records, const std::string& person,
                         std::span<const std::string> groups) {
  const auto is_outdated = [&](const auth::Ownership& owner) {
    return owner.person && auth::has_left_group(*owner.person, groups);
  };
  return !unattended_of(records, "person:" + person, is_outdated).empty();
}

Result<> follow_groups(auth::Authority& authority, const std::string& person,
                       std::span<const std::string> groups) {
  TRY(authority.follow_groups(person, groups));
  return revise_rule_owners(authority.store(), "person:" + person, [&](auth::Ownership& owner) {
    if (owner.person) auth::leave_groups(*owner.person, groups);
  });
}

Result<> reassign_rules(metadata::MetadataStore& store, std::string_view author_id,
                        const auth::Rights& successor) {
  const auth::Access access(successor);
  for (const metadata::RecordPtr& group : rule_groups_by(store.state()->records, author_id))
    if (!access.may_change(group->audience, kAlertsKind.write))
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("the key '{}' may not change the {} '{}'", successor.name(),
                               group->kind == kAlertsKind.name ? "rule group" : "scheduled search",
                               group->name),
                   "name a key that may change the alert rules of the same team or bindings"};
  return revise_rule_owners(store, author_id, [&successor](auth::Ownership& owner) {
    owner.author_id = successor.identity();
    owner.author = successor.name();
    owner.is_paused = false;
  });
}

}  // namespace lynxdb::catalog
