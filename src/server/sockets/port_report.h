// What a port tells of itself: counters for /metrics, and warnings for the log.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "platform/base/log.h"
#include "platform/base/result.h"
#include "server/sockets/event_loop.h"
#include "services/shippers/batch_senders.h"

namespace lynxdb::server::sockets {

// Thread-safe.
struct PortCounters {
  std::atomic<std::uint64_t> received{0};
  std::atomic<std::uint64_t> stored{0};
  std::atomic<std::uint64_t> refused{0};  // Can never be stored.
  std::atomic<std::uint64_t> dropped{0};  // Lost, though nothing was wrong with them.
  std::atomic<std::uint64_t> senders_refused{0};
  std::atomic<std::uint64_t> connections{0};
  std::atomic<std::uint64_t> waiting_bytes{0};
};

// Belongs to the thread of its port, but for counters().
class PortReport {
 public:
  enum class Topic : std::uint8_t { kStore, kEvent, kLoss, kSender, kStop };

  PortReport(std::string name, base::Log log, shippers::Registry* registry);

  PortCounters& counters() { return counters_; }
  const PortCounters& counters() const { return counters_; }

  // At most one of a topic in a minute: senders decide how often there is cause.
  void warn(Topic topic, const Error& error);
  void refuse_sender(const shippers::Sender& sender, shippers::Cause cause, Error why);
  void track(const shippers::BatchSenders& senders, std::string_view index,
             const ingest::RecordsOutcome& outcome);
  void drop(std::uint64_t events, const Error& why);

 private:
  const std::string name_;
  const base::Log log_;
  shippers::Registry* const registry_;  // May be null.
  std::string protocol_;
  PortCounters counters_;
  std::map<Topic, Instant> quiet_until_;
};

}  // namespace lynxdb::server::sockets
