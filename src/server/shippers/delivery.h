// Follows one HTTP or gRPC request of a shipper, and records how it ends.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "ingest/core/observer.h"
#include "platform/base/mutex.h"
#include "server/http/front.h"
#include "services/shippers/registry.h"

namespace lynxdb::server {

// Thread-safe. Outcomes are recorded as they come, because a journal upload can last for days.
class Delivery final : public ingest::Observer {
 public:
  Delivery(std::shared_ptr<shippers::Registry> registry, shippers::Identity shipper);
  // A request that had neither an outcome nor a response counts as interrupted.
  ~Delivery() override;
  Delivery(const Delivery&) = delete;
  Delivery& operator=(const Delivery&) = delete;

  void on_parsed(const event::EventBatch& batch) override EXCLUDES(mutex_);
  void on_processed(const event::EventBatch& batch) override EXCLUDES(mutex_);
  void on_accepted(std::uint64_t events) override EXCLUDES(mutex_);
  void on_events_refused(ingest::Reason reason, std::uint64_t events,
                         std::string_view example) override EXCLUDES(mutex_);
  void on_request_refused(const ingest::Refusal& refusal) override EXCLUDES(mutex_);
  // Records an error response, unless it only repeats a refusal that is already recorded.
  void on_response(const Request& request, const Response& response) EXCLUDES(mutex_);

  void warn(std::string_view message) { registry_->warn(shipper_, message); }
  // The request defines or names an Elasticsearch ingest pipeline.
  void warn_of_ignored_pipeline();

 private:
  const std::shared_ptr<shippers::Registry> registry_;
  const shippers::Identity shipper_;
  base::Mutex mutex_;
  std::string index_ GUARDED_BY(mutex_);
  std::string source_ GUARDED_BY(mutex_);
  std::uint64_t pending_events_ GUARDED_BY(mutex_) = 0;
  bool has_outcome_ GUARDED_BY(mutex_) = false;
  bool has_refused_events_ GUARDED_BY(mutex_) = false;
  bool is_refused_ GUARDED_BY(mutex_) = false;
};

// "" for a route that shippers do not use.
std::string_view protocol_of(const Route& route);

// Gives each request of a shipper its Request::delivery.
Front::Tracker track_deliveries(const std::shared_ptr<shippers::Registry>& registry);

}  // namespace lynxdb::server
