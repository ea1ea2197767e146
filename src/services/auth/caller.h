// Who one request comes from, and which events it may touch.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "consensus/metadata/api_key.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "services/auth/audit_log.h"
#include "services/auth/permission.h"
#include "services/auth/rights.h"

namespace lynxdb::auth {

// Thread-safe. While keys are only observed, what would be refused is recorded and allowed; but
// keys and the audit log are never open to all.
class Caller {
 public:
  struct Request {
    metadata::ApiKeyPtr key;  // Null: none that is known.
    Permission needs = Permission::kKeys;
    bool only_observes = false;
    std::string client;  // Its address.
    std::string user_agent;
    std::string route;            // "POST /api/v1/query"
    RoleSetPtr roles{};           // Null: the key's roles grant nothing.
    std::string rule_audience{};  // Of a rule that reads with roles. It belongs to no other.
    std::string id{};             // X-Request-ID
    std::string claimed_user{};   // Whom the client says it asks for. Recorded, never trusted.
    std::string title{};          // What refusals call it if its key is a stand-in: "the rule".
  };

  Caller(Request request, std::shared_ptr<AuditLog> audit)
      : request_(std::move(request)),
        audit_(std::move(audit)),
        rights_(request_.key, request_.roles.get()) {
    if (audit_ != nullptr && request_.needs == Permission::kQuery)
      erasures_ = audit_->watch_erasures();
  }

  // Null without a valid key.
  const metadata::ApiKey* key() const { return is_denied_ ? nullptr : request_.key.get(); }
  // Also one that was denied, to say who was refused. It grants nothing.
  const metadata::ApiKeyPtr& presented_key() const { return request_.key; }
  // Its identity, teams and grants; none once it is denied. Observe mode does not widen them.
  const Rights& rights() const { return rights_; }
  bool only_observes() const { return request_.only_observes; }
  const std::string& rule_audience() const { return request_.rule_audience; }

  // Before the request is handled: it must not come in. Gives `why` back unless that is only
  // observed.
  Result<> deny(Error why);

  // For routes whose permission depends on the request. require() records a refusal: kForbidden.
  bool may(Permission permission) const;
  Result<> require(Permission permission) const;
  // Records a refusal that the route decided on, which holds in observe mode too, and returns it.
  Error refuse_always(Error why) const { return refuse(std::move(why), true).error(); }
  // Records one of several changes that the request made.
  void audit_change(std::string_view action, AuditRecord details) const;

  // Errors of both: kForbidden.
  Result<> check_write(std::string_view index, std::string_view source) const;
  Result<> check_read(std::string_view index) const;
  // Whether its queries may read the audit log and nothing else.
  bool only_audits() const;
  bool may_delete(std::string_view index) const;
  // For patterns and lists of indexes, in which the audit log never is.
  bool sees(std::string_view index) const;
  // Patterns of the sources that it may read; none: all.
  std::span<const std::string> sources() const;
  // Whether events of others are hidden from it.
  bool is_bound() const;
  // Whether rows or fields are hidden in some index that it reads, and in none of this one. Stored
  // counts and sizes include what is hidden.
  bool is_filtered() const { return is_bound() && rights_.is_filtered(); }
  bool sees_whole(std::string_view index) const;

  // Whether audit() is wanted: of reads and changes that were let in.
  bool is_audited() const;
  // Has the indexes read so far, and with `is_complete` the size of the result.
  void audit(AuditRecord details, bool is_change, bool is_complete = false) const;
  // Blocks, if the request has recorded a change, until that is stored or kChangePatience is over.
  void await_changes() const;
  // The second record of a stream or job, when it ends.
  void audit_result(AuditRecord details) const;
  // For those two. Bytes are counted before any compression.
  void note_read(std::string_view index) const EXCLUDES(mutex_);
  void count_rows(std::uint64_t rows) const EXCLUDES(mutex_);
  void count_bytes(std::uint64_t bytes) const EXCLUDES(mutex_);
  // What the request was about, where its address does not say. Before audit(), on its thread.
  void set_target(std::string target) { target_ = std::move(target); }

 private:
  Result<> refuse(Error why, bool is_enforced) const;
  Result<> check_bound(std::string_view what, std::string_view name,
                       std::span<const std::string> patterns, std::string_view remedy) const;
  Result<> refuse_by_roles(std::string_view what, std::string_view index) const;
  AuditRecord record(std::string_view action) const;
  AuditRecord read_record(std::string_view action, bool has_size) const EXCLUDES(mutex_);

  const Request request_;
  const std::shared_ptr<AuditLog> audit_;
  Rights rights_;
  std::shared_ptr<const AuditLog::Erasures> erasures_;
  bool is_denied_ = false;
  bool is_let_in_ = true;
  std::string target_;
  mutable std::atomic<bool> has_refusal_{false};  // One is recorded for each request.
  mutable std::atomic<bool> has_changes_{false};
  mutable base::Mutex mutex_;
  mutable std::set<std::string, std::less<>> indexes_read_ GUARDED_BY(mutex_);
  mutable std::optional<std::uint64_t> rows_ GUARDED_BY(mutex_);
  mutable std::optional<std::uint64_t> bytes_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::auth
