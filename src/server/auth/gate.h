// Lets HTTP requests in by their keys, and tells the audit log of them.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/config/server_config.h"
#include "server/http/errors.h"
#include "server/http/router.h"
#include "services/auth/authority.h"

namespace lynxdb::server {

class People;  // people.h

// Thread-safe, but configure() is for one thread at a time.
class Gate {
 public:
  // `authority` must outlive it.
  Gate(auth::Authority& authority, base::Log log, const config::HttpConfig& http);
  ~Gate();

  // `urls`: where the server listens. Logs the warnings that are new.
  void configure(const config::ServerConfig& config, const std::vector<std::string>& urls)
      EXCLUDES(mutex_);

  // Whether a request for this route should be checked only later, with newer keys.
  bool defers(const Route& route) const;
  // The refusal, if any, of a request whose head was read. Sets its caller unless keys are off or
  // the route is open to all.
  std::optional<Response> admit(Request& head, const Route& route);
  // For a request that was let in and lasts: whether mode, key and roles are still as they were.
  std::function<bool()> watch(const Request& request);
  // Before the answer to a request that has a caller is sent. Blocks if that confirms a change.
  static void audit(const Request& request, const Response& response);
  // When its stream or job has ended. Does nothing without a caller.
  static void audit_result(const Request& request, const std::string& query_id = "");

  // Whether /metrics gives it the series that name indexes, sources, keys and pipelines.
  bool shows_metric_names(const Request& request);
  // For routes that are open to all, but not to other pages. Errors: kForbidden.
  Result<> check_own_site(const Request& request) const;
  // Once no more requests come. Idempotent.
  void stop();

  // auth::present_rights(), under this node's settings and roles.
  Result<metadata::ApiKeyPtr> present_rights(const metadata::ApiKey& token) const;

  auth::Authority& authority() { return authority_; }
  People& people() { return *people_; }
  // How strangers can get in (exposure.h), and whether sign-in admits nobody.
  std::vector<std::string> warnings() const EXCLUDES(mutex_);
  // Requests that admit() refused, or would have.
  std::uint64_t refused() const { return refused_; }

 private:
  struct Claim {
    metadata::ApiKeyPtr key{};  // Null: none that is known.
    bool is_ambient = false;    // A browser makes it by itself, whichever page asks.
    std::optional<ApiError> refusal{};
  };
  // As last configured.
  struct Setup {
    config::ServerConfig config{};
    std::vector<std::string> urls{};
    bool is_on_loopback = false;
    std::vector<std::string> host_names{};  // http.allowed_hosts, and that of `listen`.
  };

  std::shared_ptr<const Setup> setup() const EXCLUDES(mutex_);
  std::vector<std::string> setting_warnings() const EXCLUDES(mutex_);
  // Keeps other sites' pages out.
  Result<> check_web_page(const Request& head, const Route& route, auth::Mode mode) const;
  // Sets the caller.
  std::optional<Response> check_caller(Request& head, const Route& route, auth::Mode mode);
  // Who the request says it is from, and whether that holds.
  Claim claim_of(const Request& head);
  void follow_proxy_groups(const Request& head);
  auth::RoleSetPtr roles_for(const metadata::ApiKey* key) const;
  std::optional<ApiError> check_key(const metadata::ApiKey* key);

  const base::Log log_;
  const std::vector<std::string> cors_origins_;
  std::atomic<bool> has_public_metrics_{false};
  std::atomic<bool> trusts_everyone_{false};
  std::atomic<std::uint64_t> refused_{0};
  mutable base::Mutex mutex_;
  std::shared_ptr<const Setup> setup_ GUARDED_BY(mutex_) = std::make_shared<const Setup>();
  auth::Authority& authority_;
  const std::unique_ptr<People> people_;  // Last: its threads use the authority.
};

}  // namespace lynxdb::server
