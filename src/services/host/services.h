// All services of one node. This is the only place that constructs, starts and stops them.
//
// A constructor only stores references and registers message handlers. Background work begins in
// start(), when everything is wired, and ends in the reverse order.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "ingest/core/ingester.h"
#include "platform/base/limit_hits.h"
#include "platform/config/server_config.h"
#include "services/alerting/evaluator.h"
#include "services/alerting/receivers.h"
#include "services/alerting/rule_lists.h"
#include "services/auth/authority.h"
#include "services/catalog/search_shelf.h"
#include "services/deletes/delete_service.h"
#include "services/host/ingest_control.h"
#include "services/host/service_parts.h"
#include "services/indexes/segment_check.h"
#include "services/materializer/view_service.h"
#include "services/metering/capacity.h"
#include "services/metering/rate_history.h"
#include "services/queries/key_slots.h"
#include "services/queries/query_definitions.h"
#include "services/queries/query_service.h"
#include "services/schedules/scheduler.h"
#include "services/shippers/registry.h"
#include "services/tables/lookup_store.h"
#include "services/tails/shared_views.h"

namespace lynxdb::services {

// The services are thread-safe. start(), reload() and stop() are for one thread at a time.
class Services {
 public:
  Services(const config::ServerConfig& config, ServiceParts its_parts);
  ~Services() { stop(std::chrono::nanoseconds(0)); }
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  // Starts what requests rely on. Once, before the first one.
  void start(const config::ServerConfig& config);
  // Starts what sends messages and destroys data: once, when the node's start can no longer fail.
  void start_duties();
  void reload(const config::ServerConfig& config);
  // After the last request. The audit log gets up to `grace` to store its records. Other nodes may
  // go on sending messages. The ingester's workers are left to finish, since they may be waiting
  // for the object store until that is cancelled. Idempotent.
  void stop(std::chrono::nanoseconds grace);

  // In the order of construction.
  const ServiceParts parts;
  base::LimitHits limit_hits;
  messages::Messenger messenger;
  const messages::ChangeBarrier barrier;
  auth::Authority authority;
  tables::LookupStore lookups;
  rollout::PipelineService pipelines;
  metering::UsageService usage;
  const std::shared_ptr<shippers::Registry> shippers;  // Requests may outlive the services.
  IngestControl ingest_control;
  ingest::Ingester ingester;
  catalog::SearchShelf searches;
  queries::QueryDefinitions query_definitions;
  queries::KeySlots key_slots;
  queries::Activities activities;
  queries::QueryService queries;
  materializer::ViewService views;
  tails::SharedViews tail_views;
  metering::RateHistory rates;
  metering::LoadWatch load;
  alerting::Receivers receivers;
  alerting::Evaluator evaluator;
  alerting::RuleLists rule_lists;
  schedules::Scheduler scheduler;
  deletes::DeleteService deletes;
  indexes::SegmentCheck segment_check;

 private:
  template <typename Service>
  void run(Service& service);
  void audit(const auth::AuditRecord& record) const;

  std::vector<std::function<void()>> stops_;  // Of what has been started, in that order.
  std::chrono::nanoseconds audit_grace_{0};
};

}  // namespace lynxdb::services
