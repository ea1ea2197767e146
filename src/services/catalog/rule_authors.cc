#include "services/catalog/rule_authors.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>

#include "services/auth/access.h"
#include "services/auth/person.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/search_schedule.h"

namespace lynxdb::catalog {
namespace {

// In as many commands as the groups need. `revise` must be idempotent.
Result<> revise_rule_owners(
    metadata::MetadataStore& store, std::string_view author_id,
    const std::function<void(const metadata::Record&, auth::Ownership&)>& revise) {
  constexpr int kRoundsMax = 64;
  for (int round = 0; round < kRoundsMax; ++round) {
    std::vector<metadata::RecordChange> changes;
    std::size_t bytes = 0;
    for (const metadata::RecordPtr& group : rule_groups_by(store.state()->records, author_id)) {
      auth::Ownership owner = auth::decode_ownership(group->ownership);
      revise(*group, owner);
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

bool is_outdated_schedule(const metadata::Record& search, const std::string& person,
                          std::span<const std::string> groups) {
  const metadata::ApiKeyPtr saved_as = person_of(search);
  if (saved_as == nullptr || saved_as->name != person) return false;
  const auth::Ownership owner = auth::decode_ownership(search.ownership);
  return !owner.is_paused && owner.author_id == "person:" + person &&
         auth::has_left_group(*saved_as, groups);
}

}  // namespace

std::vector<metadata::RecordPtr> rule_groups_by(const metadata::Records& records,
                                                std::string_view author_id) {
  const auto is_theirs = [&](const metadata::Record& record) {
    return !author_id.empty() && auth::decode_ownership(record.ownership).author_id == author_id;
  };
  std::vector<metadata::RecordPtr> groups;
  for (const metadata::RecordPtr& group : records.list(kAlertsKind.name))
    if (is_theirs(*group)) groups.push_back(group);
  for (const metadata::RecordPtr& search : records.list(metadata::kSavedSearchKind))
    if (is_theirs(*search) && !schedule_of(search->body).cron.empty()) groups.push_back(search);
  return groups;
}

Result<> pause_rules(metadata::MetadataStore& store, std::string_view author_id) {
  return revise_rule_owners(store, author_id,
                            [](const auto&, auth::Ownership& owner) { owner.is_paused = true; });
}

bool has_outdated_schedules(const metadata::Records& records, const std::string& person,
                            std::span<const std::string> groups) {
  return std::ranges::any_of(records.list(metadata::kSavedSearchKind), [&](const auto& search) {
    return is_outdated_schedule(*search, person, groups);
  });
}

Result<> follow_groups(auth::Authority& authority, const std::string& person,
                       std::span<const std::string> groups) {
  TRY(authority.follow_groups(person, groups));
  return revise_rule_owners(authority.store(), "person:" + person,
                            [&](const auto& record, auth::Ownership& owner) {
                              owner.is_paused |= is_outdated_schedule(record, person, groups);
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
  return revise_rule_owners(store, author_id, [&successor](const auto&, auth::Ownership& owner) {
    owner.author_id = successor.identity();
    owner.author = successor.name();
    owner.is_paused = false;
  });
}

}  // namespace lynxdb::catalog
