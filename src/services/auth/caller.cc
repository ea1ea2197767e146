#include "services/auth/caller.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "services/auth/person.h"

namespace lynxdb::auth {
namespace {

// Of texts that anybody can choose.
constexpr std::size_t kShownBytesMax = 200;

// The patterns come from the caller's own roles, so they reveal no index of anyone else.
std::string role_index_hint(const Rights& rights, Ability ability, std::string_view refused) {
  constexpr std::size_t kPatternsMax = 8;
  std::set<std::string> patterns;
  for (const RolePtr& grant : rights.grants())
    if (grant->can(ability)) patterns.insert(grant->indexes.begin(), grant->indexes.end());
  if (patterns.empty()) return "`lynxdb keys explain` lists the indexes of its roles";
  std::vector<std::string> shown(patterns.begin(), patterns.end());
  shown.resize(std::min(shown.size(), kPatternsMax));
  std::string hint = fmt::format("its roles cover {}{}", fmt::join(shown, ", "),
                                 patterns.size() > shown.size() ? " and more" : "");
  if (ability == Ability::kRead && refused == "main")
    hint += fmt::format("; a query without FROM reads main, so begin with FROM {} or FROM *",
                        shown.front());
  if (ability == Ability::kIngest && refused == "main")
    hint += "; events go to main unless the request names an index, as with ?index=NAME";
  return hint;
}

std::string title_of(const Caller::Request& request) {
  if (!request.title.empty()) return request.title;
  return fmt::format("the {} '{}'", kind_of(*request.key), request.key->name);
}

}  // namespace

AuditRecord Caller::record(std::string_view action) const {
  const metadata::ApiKeyPtr& key = request_.key;
  std::string roles;
  for (const RolePtr& grant : rights_.grants())
    if (!grant->name.empty()) roles += (roles.empty() ? "" : ",") + grant->name;
  return {.fields = {{"action", std::string(action)},
                     {"key", key == nullptr ? "" : key->name},
                     {"key_id", key == nullptr ? "" : key->id},
                     {"person", key != nullptr && is_person(*key) ? key->name : ""},
                     {"roles", std::move(roles)},
                     {"client", request_.client},
                     {"user_agent", request_.user_agent.substr(0, kShownBytesMax)},
                     {"claimed_user", request_.claimed_user.substr(0, kShownBytesMax)},
                     {"route", request_.route},
                     {"target", target_}}};
}

AuditRecord Caller::read_record(std::string_view action, bool has_size) const {
  AuditRecord all = record(action);
  all.fields.emplace_back("request_id", request_.id);
  const base::MutexLock lock(mutex_);
  all.fields.emplace_back("indexes", fmt::to_string(fmt::join(indexes_read_, ",")));
  if (has_size && rows_) all.numbers.emplace_back("rows", *rows_);
  if (has_size && bytes_) all.numbers.emplace_back("bytes", *bytes_);
  return all;
}

Result<> Caller::refuse(Error why, bool is_enforced) const {
  if (!has_refusal_.exchange(true)) {
    AuditRecord refusal = record("refused");
    refusal.fields.emplace_back("wanted", to_string(request_.needs));
    refusal.fields.emplace_back("reason", why.message);
    refusal.fields.emplace_back("mode", is_enforced ? "enforce" : "observe");
    audit_->add_refusal(std::move(refusal));
  }
  if (is_enforced) return why;
  return {};
}

Result<> Caller::deny(Error why) {
  is_denied_ = true;
  is_let_in_ = request_.only_observes && request_.needs < Permission::kAudit;
  Result<> refused = refuse(std::move(why), !is_let_in_);
  rights_ = Rights();
  return refused;
}

bool Caller::may(Permission permission) const {
  return (request_.only_observes && permission < Permission::kAudit) ||
         rights_.check(permission).has_value();
}

Result<> Caller::require(Permission permission) const {
  const Result<> allowed = rights_.check(permission);
  return allowed ? allowed : refuse(allowed.error(), !may(permission));
}

void Caller::audit_change(std::string_view action, AuditRecord details) const {
  AuditRecord all = record(action);
  std::ranges::move(details.fields, std::back_inserter(all.fields));
  has_changes_ = true;
  audit_->add_change(all);
}

void Caller::await_changes() const {
  if (has_changes_) audit_->drain(AuditLog::kChangePatience);
}

Result<> Caller::check_bound(std::string_view what, std::string_view name,
                             std::span<const std::string> patterns, std::string_view remedy) const {
  if (covers(patterns, name)) return {};
  return refuse(
      {ErrorCode::kForbidden,
       fmt::format("{} may not {} '{}'", title_of(request_), what, name.substr(0, kShownBytesMax)),
       fmt::format("it is bound to {}; {}", fmt::join(patterns, ", "), remedy)},
      !request_.only_observes);
}

Result<> Caller::refuse_by_roles(std::string_view what, std::string_view index) const {
  return refuse(
      {ErrorCode::kForbidden,
       fmt::format("{} may not {} the index '{}'", title_of(request_), what,
                   index.substr(0, kShownBytesMax)),
       role_index_hint(rights_, what == "read" ? Ability::kRead : Ability::kIngest, index)},
      !request_.only_observes);
}

Result<> Caller::check_write(std::string_view index, std::string_view source) const {
  if (index == kAuditIndex || index == kAlertsIndex || index == kUsageIndex)
    return refuse(
        {ErrorCode::kForbidden, fmt::format("only the server writes to the index '{}'", index),
         "use another index"},
        true);
  if (key() == nullptr) return {};
  if (rights_.uses_roles())
    return rights_.can_ingest(index, source) ? Result<>() : refuse_by_roles("write to", index);
  TRY(check_bound("write to the index", index, key()->indexes,
                  "name the index with --index or the header X-Index"));
  return check_bound("write events of the source", source, key()->sources,
                     "name the source with --source or the header X-Source");
}

Result<> Caller::check_read(std::string_view index) const {
  if (index == kAuditIndex) {
    if (key() == nullptr)
      return refuse({ErrorCode::kForbidden, "the audit log cannot be read without a key",
                     "use a key with the scope admin, or a role with `can: [audit]`"},
                    true);
    if (!request_.title.empty())
      return refuse({ErrorCode::kForbidden, request_.title + " may not read the audit log"}, true);
    const Result<> allowed = rights_.check(Permission::kAudit);
    return allowed ? allowed : refuse(allowed.error(), true);
  }
  if (key() == nullptr) return {};
  if (index == kAlertsIndex && is_bound())
    return refuse({ErrorCode::kForbidden, "a restricted key cannot read the index '_alerts'",
                   "use `lynxdb alerts history`"},
                  true);
  if (index == kUsageIndex && is_bound())
    return refuse({ErrorCode::kForbidden, "a restricted key cannot read the index '_usage'",
                   "use an unrestricted key"},
                  true);
  if (rights_.uses_roles())
    return rights_.reads(index) ? Result<>() : refuse_by_roles("read", index);
  return check_bound("read the index", index, key()->indexes,
                     "begin the query with FROM * to read these");
}

bool Caller::sees(std::string_view index) const {
  if (index == kAuditIndex || index == kAlertsIndex) return false;
  if (!is_bound()) return true;
  if (index == kUsageIndex) return false;
  return rights_.uses_roles() ? rights_.reads(index) : covers(key()->indexes, index);
}

bool Caller::sees_whole(std::string_view index) const {
  return !is_bound() || rights_.reads_whole(index) ||
         (index == kAuditIndex && may(Permission::kAudit));
}

bool Caller::only_audits() const {
  return rights_.can(Ability::kAudit) && !may(Permission::kQuery);
}

bool Caller::may_delete(std::string_view index) const {
  if (request_.only_observes) return true;
  return rights_.can(Ability::kDelete, index) && (!is_bound() || sees(index));
}

bool Caller::is_bound() const {
  if (request_.only_observes || key() == nullptr) return false;
  return rights_.uses_roles() ? !rights_.reads_everything() : key()->is_bound();
}

std::span<const std::string> Caller::sources() const {
  return is_bound() ? key()->sources : std::span<const std::string>();
}

bool Caller::is_audited() const {
  return is_let_in_ &&
         (request_.needs == Permission::kQuery || request_.needs == Permission::kAlerts ||
          request_.needs >= Permission::kCluster);
}

void Caller::audit(AuditRecord details, bool is_change, bool is_complete) const {
  AuditRecord all = read_record(to_string(request_.needs), is_complete);
  std::ranges::move(details.fields, std::back_inserter(all.fields));
  all.status = details.status;
  if (!is_change || request_.needs == Permission::kQuery)
    return audit_->add(std::move(all), erasures_.get());
  has_changes_ = true;
  audit_->add_change(all);
}

void Caller::audit_result(AuditRecord details) const {
  AuditRecord all = read_record("result", true);
  std::ranges::move(details.fields, std::back_inserter(all.fields));
  audit_->add(std::move(all), erasures_.get());
}

void Caller::note_read(std::string_view index) const {
  const base::MutexLock lock(mutex_);
  indexes_read_.emplace(index);
}

void Caller::count_rows(std::uint64_t rows) const {
  const base::MutexLock lock(mutex_);
  rows_ = rows_.value_or(0) + rows;
}

void Caller::count_bytes(std::uint64_t bytes) const {
  const base::MutexLock lock(mutex_);
  bytes_ = bytes_.value_or(0) + bytes;
}

}  // namespace lynxdb::auth
