// /api/v1/definitions: the same routes, permission checks and audit records for every kind.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"
#include "server/http/router.h"
#include "services/catalog/edit.h"

namespace lynxdb::server {

// Thread-safe. The handlers block while they wait for the metadata.
class DefinitionRoutes {
 public:
  struct Parts {
    catalog::Kinds kinds;
    metadata::MetadataStore& metadata;
    const base::Clock& clock;
    std::function<bool()> catch_up;  // Empty on a single server.
    base::Log log;
    catalog::ReadLogEnd log_end{};
  };

  DefinitionRoutes(Parts parts, const config::ServerConfig& config);

  // The handlers run on `work`, which must stop before this is destroyed.
  void add_to(Router& router, base::ThreadPool& work);
  void reload(const config::ServerConfig& config) EXCLUDES(mutex_);
  // `settle` runs before a change of that kind is answered, and returns warnings. It may block. Set
  // before the first request.
  using Settle = std::function<std::vector<std::string>()>;
  void after_changing(std::string_view kind, Settle settle) { settlers_[kind] = std::move(settle); }

  Result<Response> list(const Request& request);
  Result<Response> get(const Request& request);
  Result<Response> put(const Request& request);
  Result<Response> remove(const Request& request);
  Result<Response> apply(const Request& request);

 private:
  Result<> catch_up() const;
  Result<const catalog::Kind*> addressed_kind(const Request& request, bool writes) const;
  Result<Response> commit(const Request& request, catalog::Edit edit) EXCLUDES(mutex_);
  void audit(const Request& request, const catalog::Edit& edit, const catalog::Plan& plan) const;

  const Parts parts_;
  std::map<std::string_view, Settle> settlers_;
  base::Mutex mutex_;
  std::shared_ptr<const config::ServerConfig> config_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::server
