// How people get in: by an OpenID Connect provider, or by the header of a trusted proxy.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"
#include "platform/config/group_rule.h"
#include "platform/config/server_config.h"
#include "server/http/message.h"
#include "services/auth/role.h"
#include "services/signin/provider.h"

namespace lynxdb::server {

// One version of the settings.
struct SignInSetup {
  config::SignInConfig config;
  std::vector<config::GroupRule> rules;
  std::unique_ptr<signin::Provider> provider;  // Null: there is none.

  // Whether the session or personal token comes from this provider or proxy.
  bool has_issued(const metadata::ApiKey& key) const;
  // Whom a proxy has named, if the request's peer is a trusted one; else "".
  std::string_view named_by_proxy(const Request& head) const;
  // The groups and the key of that person. Errors of both: kForbidden.
  Result<std::vector<std::string>> groups_by_proxy(const Request& head) const;
  Result<metadata::ApiKeyPtr> key_by_proxy(const Request& head, const auth::RoleSet& roles) const;
};

// Thread-safe, but configure() and stop() are for one thread at a time.
class People {
 public:
  // `clock` must outlive it.
  People(const base::Clock& clock, base::Log log) : clock_(clock), log_(std::move(log)) {}
  ~People() { stop(); }

  // Does not wait for the provider: one that does not answer gets a warning in the log.
  void configure(const config::SignInConfig& config) EXCLUDES(mutex_);
  // Never null. Must not outlive this.
  std::shared_ptr<const SignInSetup> setup() const EXCLUDES(mutex_);

  // Runs what waits for the provider, on threads that do nothing else. False when too many wait.
  bool submit(std::function<void()> work) EXCLUDES(mutex_);
  // Breaks off the calls that are under way. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  const base::Clock& clock_;
  const base::Log log_;
  signin::HttpTransport transport_;
  mutable base::Mutex mutex_;
  std::shared_ptr<const SignInSetup> setup_ GUARDED_BY(mutex_) = std::make_shared<SignInSetup>();
  std::unique_ptr<base::ThreadPool> work_ GUARDED_BY(mutex_);  // From the first provider on.
};

}  // namespace lynxdb::server
