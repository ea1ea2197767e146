// Follows one HTTP or gRPC request of a shipper, and records how it ends.
#pragma once

#include <atomic>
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
  Delivery(std::shared_ptr<shippers::Registry> registry, shippers::Identity shipper,
           const Request& head);
  // A request that had neither an outcome nor a response counts as interrupted.
  ~Delivery() override;

  void on_parsed(const event::EventBatch& batch) override EXCLUDES(mutex_);
  void on_processed(const event::EventBatch& batch) override EXCLUDES(mutex_);
  void on_accepted(std::uint64_t events) override EXCLUDES(mutex_);
  void on_events_refused(ingest::Reason reason, std::uint64_t events, std::string_view example,
                         std::string_view index) override EXCLUDES(mutex_);
  void on_request_refused(const ingest::Refusal& refusal) override EXCLUDES(mutex_);
  // Records an error response, unless it only repeats a refusal that is already recorded.
  void on_response(const Request& request, const Response& response) EXCLUDES(mutex_);

  // Whether the sender gets a success although some events are rejected, because an error would
  // make it repeat or drop the others. Such rejections become a problem of the node.
  bool hides_rejections() const { return hides_rejections_; }
  void hide_rejections() { hides_rejections_ = true; }

  // The request defines or names an Elasticsearch ingest pipeline.
  void warn_of_ignored_pipeline();

 private:
  const std::shared_ptr<shippers::Registry> registry_;
  const shippers::Identity shipper_;
  std::atomic<bool> hides_rejections_;
  base::Mutex mutex_;
  std::string index_ GUARDED_BY(mutex_);
  std::string source_ GUARDED_BY(mutex_);
  std::uint64_t pending_events_ GUARDED_BY(mutex_) = 0;
  bool has_outcome_ GUARDED_BY(mutex_) = false;
  bool has_refused_events_ GUARDED_BY(mutex_) = false;
  bool is_refused_ GUARDED_BY(mutex_) = false;
};

inline constexpr std::string_view kFluentBit = "Fluent-Bit";
// Whether its User-Agent begins with `agent`, in any case.
bool is_from(const Request& request, std::string_view agent);
// See Delivery::hides_rejections().
bool hides_rejections(const Request& request);

// "" for a route that shippers do not use.
std::string_view protocol_of(const Route& route);

// Gives each request of a shipper its Request::delivery.
Front::Tracker track_deliveries(const std::shared_ptr<shippers::Registry>& registry);

}  // namespace lynxdb::server
