#include "services/catalog/edit.h"

#include <fmt/format.h>

#include <array>
#include <set>
#include <utility>

#include "platform/base/hash.h"

namespace lynxdb::catalog {
namespace {

using metadata::RecordChange;

void plan_put(const metadata::Records& records, const Edit& request, const Definition& put,
              Plan& plan) {
  const metadata::RecordPtr before = records.find(put.kind->name, put.name, request.audience);
  const bool is_same =
      before && before->body == put.text && (before->from_apply || !request.from_apply);
  const Change::Action action = is_same  ? Change::Action::kUnchanged
                                : before ? Change::Action::kUpdate
                                         : Change::Action::kCreate;
  plan.changes.push_back({action, put.kind, put.name, before, put.text});
  plan.warnings.insert(plan.warnings.end(), put.warnings.begin(), put.warnings.end());
  if (before && before->body != put.text && before->from_apply != request.from_apply)
    plan.warnings.push_back(fmt::format(
        "{} '{}' {}", put.kind->name, put.name,
        request.from_apply ? "was last changed outside `lynxdb apply`; this replaces that change"
                           : "came from `lynxdb apply`, whose next run will replace this change"));
}

Result<Plan> plan_changes(const metadata::Records& records, const Edit& request) {
  Plan plan;
  std::set<std::pair<const Kind*, std::string_view>> kept;
  for (const Definition& put : request.puts) {
    plan_put(records, request, put, plan);
    kept.emplace(put.kind, put.name);
  }
  for (const Definition& gone : request.deletes) {
    const metadata::RecordPtr before = records.find(gone.kind->name, gone.name, request.audience);
    if (!before) return missing_definition(*gone.kind, gone.name);
    plan.changes.push_back({Change::Action::kDelete, gone.kind, gone.name, before});
  }
  for (const Kind* kind : request.pruned)
    for (const metadata::RecordPtr& record : records.list(kind->name))
      if (record->from_apply && record->audience == request.audience &&
          !kept.contains({kind, record->name}))
        plan.changes.push_back({Change::Action::kDelete, kind, record->name, record});
  return plan;
}

RecordChange record_change(const Edit& request, const Change& change) {
  const bool deletes = change.action == Change::Action::kDelete;
  return {.action = deletes ? RecordChange::Action::kDelete : RecordChange::Action::kPut,
          .record = {.kind = std::string(change.kind->name),
                     .name = change.name,
                     .audience = request.audience,
                     .body = change.text,
                     .from_apply = request.from_apply},
          .expected = change.before ? change.before->revision : 0};
}

// Adds each kind's preview to the plan, and returns the records to change.
Result<std::vector<RecordChange>> prepare(const metadata::State& state, const Edit& request,
                                          const config::ServerConfig& config, std::int64_t now_ns,
                                          Plan& plan) {
  std::vector<RecordChange> records;
  std::set<const Kind*> kinds;
  for (const Change& change : plan.changes) {
    if (change.action == Change::Action::kUnchanged) continue;
    records.push_back(record_change(request, change));
    kinds.insert(change.kind);
    if (change.action == Change::Action::kDelete) plan.is_destructive = true;
  }
  const metadata::Records after = TRY(state.records.with(records));
  for (const Kind* kind : kinds) {
    if (kind->preview == nullptr) continue;
    const Effects effects = TRY(kind->preview({state, after, config, now_ns, request.log_end}));
    plan.notes.insert(plan.notes.end(), effects.notes.begin(), effects.notes.end());
    records.insert(records.end(), effects.records.begin(), effects.records.end());
    if (effects.is_destructive) plan.is_destructive = true;
  }
  return records;
}

// So that a dry run fails where the change would.
Result<> check_command(const metadata::MetadataStore& store,
                       std::span<const RecordChange> records) {
  if (store.state()->feature_level < base::FeatureLevel::kShipperEvents)
    return Error{ErrorCode::kUnavailable, "definitions need feature level 8",
                 "upgrade all nodes; `lynxdb cluster status` shows what is blocking that level"};
  std::string bytes;
  put_record_changes(records, bytes);
  if (bytes.size() < store.command_bytes_max()) return {};
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("the changes exceed {} KB", store.command_bytes_max() / 1024),
               "apply some of the files first; unchanged definitions do not count"};
}

void read_revisions(const metadata::Records& records, std::string_view audience, Plan& plan) {
  for (Change& change : plan.changes) {
    const metadata::RecordPtr stored = records.find(change.kind->name, change.name, audience);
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
    Plan plan = TRY(plan_changes(state->records, request));
    std::vector<RecordChange> records = TRY(prepare(*state, request, config, now_ns, plan));
    TRY(check_command(store, records));
    for (Change& change : plan.changes)
      change.revision = change.before ? change.before->revision : 0;
    plan.is_stale = request.precondition && !request.precondition(plan);
    if (plan.is_stale || request.dry_run || records.empty()) return plan;
    const Result<metadata::StatePtr> after = metadata::change_records(store, std::move(records));
    if (after) {
      read_revisions((*after)->records, request.audience, plan);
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
