// What the store says about itself: /stats, /status and /metrics.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/metrics/metrics_text.h"
#include "server/metrics/cluster_status.h"

namespace lynxdb::server {

struct IndexStatus {
  std::string name;
  std::uint64_t events = 0;
  std::uint64_t storage_bytes = 0;
  std::optional<std::int64_t> first_ns;
  std::optional<std::int64_t> last_ns;
  std::string retention;  // When it has its own.
  std::uint64_t max_size_bytes = 0;
  bool is_immutable = false;
};

// Segments that are complete here and not yet in the object store.
struct PendingUploads {
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;
  double oldest_seconds = 0;  // How long it has waited.
  std::string problem;        // Why the last upload failed; "" when it did not.
};

// Of this node.
struct StoreMemory {
  std::uint64_t unflushed_bytes = 0;
  std::uint64_t replication_buffer_bytes = 0;
  std::uint64_t retry_id_bytes = 0;
  std::uint64_t retry_id_index_bytes = 0;
  std::uint64_t block_cache_bytes = 0;
  std::uint64_t disk_cache_index_bytes = 0;
};

struct StoreStatus {
  std::uint64_t events = 0;
  std::uint64_t storage_bytes = 0;  // Segments.
  std::uint64_t wal_bytes = 0;
  std::uint64_t segments = 0;
  std::uint64_t memtable_events = 0;
  std::uint64_t disk_total_bytes = 0;  // Of the file system; 0 = unknown.
  std::uint64_t disk_used_bytes = 0;
  PendingUploads pending_uploads;
  std::string retention = "0";  // "7d"; "0" = for ever.
  std::vector<IndexStatus> indexes;
  FeatureLevelStatus feature_level{};
  std::vector<IndexStatus> unflushed{};  // The part of `indexes` that is in no committed segment.
  StoreMemory memory{};
};

// Degraded: events are taken and found, but not for ever (uploads or flushes fail), or their
// senders are asked to wait (429). Unhealthy: events are refused with 503.
enum class HealthState : std::uint8_t { kHealthy, kDegraded, kUnhealthy };
std::string_view to_string(HealthState state);

// The gauge `health`; `state`: as above, or "starting".
void write_health(metrics::MetricsText& out, std::string_view state);

struct Health {
  HealthState state = HealthState::kHealthy;
  std::string reason;  // Of one that is not healthy.
};

// Thread-safe. Answers at once: nothing is scanned.
class StoreMonitor {
 public:
  virtual ~StoreMonitor() = default;
  virtual StoreStatus status() const = 0;
  virtual Health health() const = 0;
  // Worst first; in a cluster, those of all nodes.
  virtual std::vector<ClusterProblem> problems() const { return {}; }
  // Where this node is one of a cluster.
  virtual std::optional<ClusterStatus> cluster() const { return std::nullopt; }
  // Further metrics of its own.
  virtual void write_metrics(metrics::MetricsText& out) const = 0;
};

}  // namespace lynxdb::server
