#include "services/catalog/edit.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/stop_scope.h"
#include "platform/config/server_config.h"
#include "services/auth/access.h"
#include "services/auth/rights.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/role_changes.h"
#include "services/catalog/rule_authors.h"
#include "services/catalog/search_queries.h"
#include "services/catalog/search_table.h"
#include "services/catalog/sharing.h"
#include "services/catalog/versions.h"

namespace lynxdb::catalog {
namespace {

using metadata::RecordChange;

// Makes the editor the author. `before`: what the definition was, if anything.
Result<> sign_change(const Edit& request, const metadata::Record* before, std::int64_t now_ns,
                     Change& change) {
  const auth::Access without_keys(nullptr);
  const auth::Access& editor = request.editor == nullptr ? without_keys : *request.editor;
  auth::Ownership owner = auth::decode_ownership(before != nullptr ? before->ownership : "");
  if (!request.restored_ownership.empty())
    owner.roles = auth::decode_ownership(request.restored_ownership).roles;
  change.ownership = encode_ownership(
      editor.sign(change.kind->audience_for(request.audience), std::move(owner), now_ns));
  if (change.kind->name != kSearchKind.name) return {};
  change.attributes = TRY(stamp_search(before, now_ns));
  return {};
}

Result<> check_shareable(const metadata::State& state, const Kind& kind,
                         const metadata::Record& record) {
  if (!kind.is_shareable)
    return Error{ErrorCode::kInvalidArgument, fmt::format("'{}' cannot be shared", kind.name),
                 "dashboards, alert rules, macros and saved searches can"};
  const auto has_the_name = [&](const metadata::RecordPtr& other) {
    return other->name == record.name && other->audience != record.audience && is_shared(*other);
  };
  return check_sharing(record.audience,
                       std::ranges::any_of(stored_definitions(state, kind.name), has_the_name));
}

Result<Change> plan_handover(const metadata::State& state, const Edit& request,
                             const Definition& target, std::int64_t now_ns) {
  const metadata::RecordPtr before = find_definition(state, target.kind->name, target.name,
                                                     target.kind->audience_for(request.audience));
  if (!before) return missing_definition(*target.kind, target.name);
  Change change{Change::Action::kUpdate, target.kind, target.name, before, before->body};
  change.attributes = before->attributes;
  if (request.handover == Edit::Handover::kAdopt) {
    TRY(sign_change(request, before.get(), now_ns, change));
    change.reason = "you become its author";
    return change;
  }
  auth::Ownership owner = auth::decode_ownership(before->ownership);
  const bool shares = request.handover == Edit::Handover::kShare;
  if (shares) TRY(check_shareable(state, *target.kind, *before));
  if (std::exchange(owner.is_shared, shares) == shares) change.action = Change::Action::kUnchanged;
  change.ownership = encode_ownership(owner);
  change.reason = shares ? "everyone can read it" : "it is no longer shared";
  return change;
}

// What the put was under its earlier name.
Result<metadata::RecordPtr> find_renamed(const metadata::State& state, const Edit& request,
                                         const Definition& put) {
  const std::string& name = request.deletes.front().name;
  const metadata::RecordPtr record =
      find_definition(state, put.kind->name, name, put.kind->audience_for(request.audience));
  if (!record) return missing_definition(*put.kind, name);
  if (is_shared(*record))
    TRY(check_shareable(state, *put.kind, {.name = put.name, .audience = record->audience}));
  return record;
}

Result<> plan_put(const metadata::State& state, const Edit& request, const Definition& put,
                  const config::ServerConfig& config, std::int64_t now_ns, Plan& plan) {
  const metadata::RecordPtr before =
      find_definition(state, put.kind->name, put.name, put.kind->audience_for(request.audience));
  Result<Sealed> sealed = put.kind->seal == nullptr
                              ? Sealed{put.text}
                              : put.kind->seal(put.text, before ? before->attributes : "");
  if (!sealed)
    return std::move(sealed).error().in(fmt::format("{} '{}'", put.kind->name, put.name));
  const bool has_same_text = before && before->body == sealed->text;
  // "Unchanged" confirms a guess, so it is only for those who could read the secret in a backup.
  const bool has_new_secrets =
      has_same_text && sealed->writes_secrets &&
      ((request.rights != nullptr && !request.rights->check(auth::Permission::kBackup)) ||
       before->attributes != sealed->secrets);
  const bool resumes =
      before && is_paused_by_author(state.records, *before, config.auth.sign_in.groups);
  // An export holds colleagues' searches, which applying it must not sign or make prunable.
  const bool takes_over =
      before && request.from_apply && !before->from_apply && put.kind->name != kSearchKind.name;
  const bool is_same =
      has_same_text && !has_new_secrets && !resumes && !request.undrops && !takes_over;
  const Change::Action action = is_same  ? Change::Action::kUnchanged
                                : before ? Change::Action::kUpdate
                                         : Change::Action::kCreate;
  Change& change =
      plan.changes.emplace_back(Change{action, put.kind, put.name, before, sealed->text});
  change.attributes = sealed->secrets;
  if (has_new_secrets) change.reason = "its secrets are replaced";
  const metadata::RecordPtr origin =
      request.renames ? TRY(find_renamed(state, request, put)) : before;
  if (!is_same) TRY(sign_change(request, origin.get(), now_ns, change));
  if (resumes) change.reason = "its paused rules run again, with you as their author";
  if (before && request.undrops) change.reason = "the dropped one takes its place";
  plan.warnings.insert(plan.warnings.end(), put.warnings.begin(), put.warnings.end());
  if (before && !has_same_text && before->from_apply != request.from_apply)
    plan.warnings.push_back(fmt::format(
        "{} '{}' {}", put.kind->name, put.name,
        request.from_apply ? "was last changed outside `lynxdb apply`; this replaces that change"
                           : "came from `lynxdb apply`, whose next run will replace this change"));
  return {};
}

Result<> check_within_rights(const Change& change, const Edit& request) {
  const auth::Rights* const rights = request.rights;
  const Kind& kind = *change.kind;
  if ((!change.before || kind.is_open_to(rights, change.before->body)) &&
      (change.action == Change::Action::kDelete || kind.is_open_to(rights, change.text)))
    return {};
  // The remedy is about the caller's own text. It must not describe a stored one that is hidden.
  const bool is_own_text =
      change.action != Change::Action::kDelete && request.handover == Edit::Handover::kNone;
  const std::string remedy = kind.name == auth::kRoleKindName && is_own_text
                                 ? role_limit_remedy(*rights, change.text)
                                 : "";
  return Error{ErrorCode::kForbidden,
               fmt::format("{} '{}' goes beyond your own rights", kind.name, change.name),
               remedy.empty() ? std::string(kind.limits) : remedy};
}

// A team's administrator applies roles from the team's own files, which an unrestricted one lacks.
bool is_from_delegate(const Edit& request, const Kind& kind, const metadata::Record& record) {
  return kind.is_within != nullptr && request.editor != nullptr &&
         request.editor->manages_all_roles() &&
         request.editor->trust(auth::decode_ownership(record.ownership)) == auth::Trust::kOther;
}

void plan_prune(const metadata::State& state, const Edit& request, const Kind& kind,
                const std::set<std::pair<const Kind*, std::string_view>>& kept, Plan& plan) {
  std::vector<std::string> spared;
  for (const metadata::RecordPtr& record : stored_definitions(state, kind.name)) {
    if (!record->from_apply || record->audience != kind.audience_for(request.audience) ||
        !kind.is_open_to(request.rights, record->body) || kept.contains({&kind, record->name}))
      continue;
    if (is_from_delegate(request, kind, *record))
      spared.push_back(record->name);
    else
      plan.changes.push_back({Change::Action::kDelete, &kind, record->name, record});
  }
  if (spared.empty()) return;
  plan.notes.push_back(fmt::format(
      "--prune keeps what teams applied for themselves: {0} '{1}'{2}; to delete one, run `lynxdb "
      "definitions delete {0} NAME`",
      kind.name, spared.front(),
      spared.size() == 1 ? "" : fmt::format(" and {} more", spared.size() - 1)));
}

Result<Plan> plan_changes(const metadata::State& state, const Edit& request,
                          const config::ServerConfig& config, std::int64_t now_ns) {
  Plan plan;
  std::set<std::pair<const Kind*, std::string_view>> kept;
  for (const Definition& put : request.puts) {
    if (request.handover == Edit::Handover::kNone)
      TRY(plan_put(state, request, put, config, now_ns, plan));
    else
      plan.changes.push_back(TRY(plan_handover(state, request, put, now_ns)));
    kept.emplace(put.kind, put.name);
  }
  for (const Definition& gone : request.deletes) {
    const metadata::RecordPtr before = find_definition(state, gone.kind->name, gone.name,
                                                       gone.kind->audience_for(request.audience));
    if (!before) return missing_definition(*gone.kind, gone.name);
    plan.changes.push_back({Change::Action::kDelete, gone.kind, gone.name, before});
  }
  for (const Kind* kind : request.pruned) plan_prune(state, request, *kind, kept, plan);
  for (const Change& change : plan.changes) TRY(check_within_rights(change, request));
  return plan;
}

RecordChange record_change(const Edit& request, const Change& change) {
  const bool deletes = change.action == Change::Action::kDelete;
  const bool is_handover = request.handover != Edit::Handover::kNone;
  return {.action = deletes ? RecordChange::Action::kDelete : RecordChange::Action::kPut,
          .record = {.kind = std::string(change.kind->name),
                     .name = change.name,
                     .audience = std::string(change.kind->audience_for(request.audience)),
                     .body = change.text,
                     .from_apply = is_handover ? change.before->from_apply : request.from_apply,
                     .ownership = change.ownership,
                     .attributes = change.attributes},
          .expected = change.before ? change.before->revision : 0};
}

// Adds each kind's preview to the plan, and returns the records to change.
Result<std::vector<RecordChange>> prepare(const metadata::State& state, const Edit& request,
                                          const config::ServerConfig& config, std::int64_t now_ns,
                                          Plan& plan) {
  const auto is_abandoned = [&request] { return request.is_abandoned && request.is_abandoned(); };
  const base::StopScope stop(is_abandoned);
  std::vector<RecordChange> records;
  std::set<const Kind*> kinds;
  for (const Change& change : plan.changes) {
    if (change.action == Change::Action::kUnchanged) continue;
    records.push_back(record_change(request, change));
    kinds.insert(change.kind);
    if (change.action == Change::Action::kDelete) plan.is_destructive = true;
  }
  records = TRY(in_stored_form(state, std::move(records)));
  const metadata::Records after = TRY(state.records.with(records));
  const std::string undropped = request.undrops ? request.puts.front().name : "";
  for (const Kind* kind : kinds) {
    if (kind->preview == nullptr) continue;
    const Proposal proposal{
        state, after, config, now_ns, request.log_end, request.audience, request.editor, undropped};
    const Effects effects = TRY(kind->name == kIndexKind.name && request.unflushed
                                    ? preview_index(proposal, request.unflushed(), request.flush)
                                    : kind->preview(proposal));
    plan.notes.insert(plan.notes.end(), effects.notes.begin(), effects.notes.end());
    plan.warnings.insert(plan.warnings.end(), effects.warnings.begin(), effects.warnings.end());
    records.insert(records.end(), effects.records.begin(), effects.records.end());
    if (effects.is_destructive) plan.is_destructive = true;
  }
  TRY(check_search_queries(state, request, records, config.alerts, plan));
  if (is_abandoned()) return abandoned_request();
  return records;
}

// So that a dry run fails where the change would.
Result<> check_command(const metadata::MetadataStore& store,
                       std::span<const RecordChange> records) {
  std::string bytes;
  put_record_changes(records, bytes);
  if (bytes.size() < store.command_bytes_max()) return {};
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("the changes exceed {} KB", store.command_bytes_max() / 1024),
               "apply some of the files first; unchanged definitions do not count"};
}

void add_versions(const metadata::MetadataStore& store, const metadata::State& state, Plan& plan,
                  std::vector<RecordChange>& records) {
  std::vector<metadata::RecordPtr> replaced;
  for (const Change& change : plan.changes)
    if (change.before && change.before->body != change.text) replaced.push_back(change.before);
  if (replaced.empty()) return;
  VersionChanges versions = keep_versions(state.records, replaced);
  const std::size_t required = records.size();
  std::ranges::move(versions.changes, std::back_inserter(records));
  if (!check_command(store, records)) {
    records.resize(required);
    versions.left_out = replaced.size();
  }
  if (versions.left_out > 0)
    plan.warnings.push_back(
        fmt::format("there is no room to keep {} of the replaced texts, so those changes cannot be "
                    "undone",
                    versions.left_out));
}

void read_revisions(const metadata::State& state, std::string_view audience, Plan& plan) {
  for (Change& change : plan.changes) {
    const metadata::RecordPtr stored =
        find_definition(state, change.kind->name, change.name, change.kind->audience_for(audience));
    // The state may already hold a later writer's text, whose revision this caller must not get.
    change.revision = stored && stored->body == change.text ? stored->revision : 0;
  }
}

Error commit_failure(Error error) {
  if (error.code == ErrorCode::kConflict || error.code == ErrorCode::kInvalidArgument) return error;
  return Error{ErrorCode::kUnavailable, "the change was not confirmed: " + error.message,
               "it may still take effect; repeating the request is safe"};
}

}  // namespace

std::string_view to_string(Change::Action action) {
  constexpr std::array<std::string_view, 4> kNames = {"create", "update", "delete", "unchanged"};
  return kNames[static_cast<std::size_t>(action)];
}

std::string Plan::fingerprint() const {
  std::string text = is_destructive ? "!" : "";
  for (const Change& change : changes)
    text += fmt::format("{}/{}/{}/{}/", to_string(change.action), change.kind->name, change.name,
                        change.before ? change.before->revision : 0);
  return fmt::format("{:08x}{:08x}", base::fnv32a(text), base::crc32c(text));
}

Result<Plan> edit(metadata::MetadataStore& store, const std::function<Result<>()>& catch_up,
                  const Edit& request, const config::ServerConfig& config, std::int64_t now_ns) {
  constexpr int kAttemptsMax = 16;
  for (int attempt = 1;; ++attempt) {
    TRY(catch_up());
    const metadata::StatePtr state = store.state();
    Plan plan = TRY(plan_changes(*state, request, config, now_ns));
    std::vector<RecordChange> records = TRY(prepare(*state, request, config, now_ns, plan));
    TRY(check_command(store, records));
    add_versions(store, *state, plan, records);
    for (Change& change : plan.changes)
      change.revision = change.before ? change.before->revision : 0;
    plan.is_stale = request.precondition && !request.precondition(plan);
    if (plan.is_stale || request.dry_run || records.empty()) return plan;
    const Result<metadata::StatePtr> after = metadata::change_records(store, std::move(records));
    if (after) {
      read_revisions(**after, request.audience, plan);
      return plan;
    }
    if (after.error().code != ErrorCode::kConflict || attempt == kAttemptsMax)
      return commit_failure(after.error());
  }
}

Error missing_definition(const Kind& kind, std::string_view name) {
  return Error{ErrorCode::kNotFound, fmt::format("{} '{}' is not defined", kind.name, name),
               "see `lynxdb definitions list`"};
}

}  // namespace lynxdb::catalog
