// /api/v1/definitions: the same routes, permission checks and audit records for every kind.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "server/http/router.h"
#include "services/auth/access.h"
#include "services/catalog/edit.h"

namespace lynxdb::server {

class RouteQueue;  // server/routes/route_queue.h

// The request's If-Match and If-None-Match, for the first change, and its `plan` parameter. The
// request must outlive the result.
std::function<bool(const catalog::Plan&)> definition_conditions(const Request& request);
Response stale_plan_response();
// Sets what `edit` needs to store the caller's searches. The request must outlive it.
void set_search_editor(const Request& request, catalog::Edit& edit);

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
    catalog::ReadUnflushed unflushed{};
    catalog::FlushEvents flush{};
  };

  DefinitionRoutes(Parts parts, const config::ServerConfig& config);

  // The handlers run on `work`, which must stop before this is destroyed.
  void add_to(Router& router, RouteQueue& work);
  void reload(const config::ServerConfig& config) EXCLUDES(mutex_);
  // `settle` runs before a change is answered, and returns warnings. It may block. Set before the
  // first request.
  using Settle = std::function<std::vector<std::string>(const catalog::Plan&)>;
  void after_changing(Settle settle) { settle_ = std::move(settle); }
  // `review` runs before any change or dry run is answered, and adds notes and warnings. It may
  // block. Set before the first request.
  using Review = std::function<void(const Request&, catalog::Plan&)>;
  void review_with(Review review) { review_ = std::move(review); }

  Result<Response> list(const Request& request);
  Result<Response> get(const Request& request);
  Result<Response> put(const Request& request);
  Result<Response> remove(const Request& request);
  // Changes nothing if the client of `exchange` leaves before the commit begins.
  Result<Response> apply(const Request& request, Exchange* exchange = nullptr);
  Result<Response> adopt(const Request& request);
  Result<Response> share(const Request& request);  // DELETE ends it.

  // version_routes.cc
  Result<Response> list_versions(const Request& request);
  Result<Response> forget_versions(const Request& request);
  Result<Response> undo(const Request& request);

  // The audience in which a request would change the definition that it addresses.
  // Errors: kForbidden, kNotFound, kInvalidArgument.
  Result<std::string> audience_to_change(const Request& request, const catalog::Kind& kind,
                                         bool may_create) const;
  Result<std::string> audience_to_change(const Request& request, const catalog::Kind& kind,
                                         std::string_view name, bool may_create) const;
  // Makes and audits a change whose audience and permissions were checked, with the caller as its
  // author. Errors: those of catalog::edit().
  Result<catalog::Plan> change(const Request& request, catalog::Edit edit) EXCLUDES(mutex_);

 private:
  Result<Response> hand_over(const Request& request, catalog::Edit::Handover handover);
  Result<std::string> audience_to_apply(const Request& request, const catalog::Edit& edit) const;
  Result<std::string> audience_of_versions(const Request& request, const catalog::Kind& kind,
                                           bool writes) const;
  // For a definition that is not where the request looked. Errors: those of point_to_team().
  Result<> point_to_owner(const Request& request, const catalog::Kind& kind,
                          bool with_versions) const;
  Result<> catch_up() const;
  Result<const catalog::Kind*> addressed_kind(const Request& request, bool writes) const;
  Result<Response> commit(const Request& request, catalog::Edit edit) EXCLUDES(mutex_);
  void audit(const Request& request, const catalog::Edit& edit, const catalog::Plan& plan) const;

  const Parts parts_;
  Settle settle_;
  Review review_;
  base::Mutex mutex_;
  std::shared_ptr<const config::ServerConfig> config_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::server
