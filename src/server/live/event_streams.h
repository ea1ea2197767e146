// Answers that last for hours, as server-sent events or over a WebSocket. Each has a thread of its
// own, so none takes a query's place or waits for another.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "platform/base/clock.h"
#include "platform/base/fair_share.h"
#include "platform/base/limit_hits.h"
#include "platform/base/periodic_thread.h"
#include "query/execution/execution.h"
#include "server/http/body_stream.h"
#include "server/http/errors.h"
#include "server/http/exchange.h"
#include "services/auth/authority.h"

namespace lynxdb::server {

// `data` may have several lines; without `id` the client keeps the one it has.
void append_event(std::string_view name, std::string_view data, std::string_view id,
                  std::string& out);

// How a stream reaches its client.
struct StreamProtocol {
  // Then write() takes the records of http/websocket_messages.h, and the connection sends pings:
  // send() and beat() are only for server-sent events.
  bool is_websocket = false;
  RefusalWords refusal = nullptr;  // For errors before open().
};

// Its own thread writes; any may stop() it.
class EventStream {
 public:
  static constexpr std::chrono::seconds kHeartbeat{15};

  EventStream(ExchangePtr exchange, const auth::Authority& authority,
              std::function<bool()> is_allowed, StreamProtocol protocol)
      : exchange_(std::move(exchange)),
        authority_(authority),
        clock_(authority.clock()),
        is_allowed_(std::move(is_allowed)),
        protocol_(protocol),
        last_beat_(clock_.monotonic()) {}

  const Request& request() const { return exchange_->request(); }
  const query::Cancellation& cancellation() const { return cancellation_; }

  // Answers 200 or 101; until then a failure is an answer of its own. Idempotent.
  void open();
  // Whole events. Blocks while the client is behind or the node doubts its keys.
  // Errors: kCancelled, nobody reads or may read any more.
  Result<> write(std::string events);
  Result<> send(std::string_view name, std::string_view data, std::string_view id = "");
  // If one is due. `waits_for`: why nothing can be sent now.
  Result<> beat(std::string_view id, std::string_view waits_for = "");
  // Errors: kCancelled, at once when it is stopped.
  Result<> pause(std::chrono::milliseconds time) EXCLUDES(mutex_);

  // Without `why` the client is meant to come back, perhaps to another node. The first call counts.
  void stop(std::optional<ApiError> why = std::nullopt) EXCLUDES(mutex_);

 private:
  friend class EventStreams;
  std::string heartbeat(std::string_view id, std::string_view waits_for);
  void look_after();
  void finish() EXCLUDES(mutex_);

  const ExchangePtr exchange_;
  const auth::Authority& authority_;
  const base::Clock& clock_;
  const std::function<bool()> is_allowed_;
  const StreamProtocol protocol_;
  const std::shared_ptr<BodyStream> body_ = std::make_shared<BodyStream>();
  query::Cancellation cancellation_;
  std::atomic<base::Clock::Monotonic> last_beat_;
  std::atomic<bool> is_open_{false};
  std::atomic<bool> is_finished_{false};
  bool was_seen_stopped_ = false;  // By look_after().
  base::Mutex mutex_;
  base::CondVar stopped_;
  std::optional<ApiError> failure_ GUARDED_BY(mutex_);
};

using EventStreamPtr = std::shared_ptr<EventStream>;

// Thread-safe.
class EventStreams {
 public:
  // Tenants share `streams_max` (base/fair_share.h). `limit` is its name in `hits`. The references
  // must outlive it.
  EventStreams(const auth::Authority& authority, std::size_t streams_max,
               std::chrono::nanoseconds duration_max, std::string_view limit,
               base::LimitHits& hits);
  ~EventStreams() { join(); }

  // Runs `work`, or answers 429 or 503. The stream is stopped once `is_allowed` says no.
  void start(const ExchangePtr& exchange, std::function<bool()> is_allowed,
             std::function<void(const EventStreamPtr&)> work, StreamProtocol protocol = {})
      EXCLUDES(mutex_);
  std::size_t active() EXCLUDES(mutex_);

  // Stops all and takes no more; join() also waits for them. Idempotent.
  void stop() EXCLUDES(mutex_);
  void join() EXCLUDES(mutex_);

 private:
  struct Running {
    EventStreamPtr stream;
    std::string tenant;
    base::Clock::Monotonic began;
    std::jthread thread;
  };

  void forget_finished() REQUIRES(mutex_);
  void look_after() EXCLUDES(mutex_);

  const auth::Authority& authority_;
  const std::size_t streams_max_;
  const std::string limit_;
  base::LimitHits& hits_;
  const std::chrono::nanoseconds duration_max_;
  base::Mutex mutex_;
  base::FairShare share_ GUARDED_BY(mutex_);
  std::list<Running> running_ GUARDED_BY(mutex_);
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  base::PeriodicThread keeper_;
};

}  // namespace lynxdb::server
