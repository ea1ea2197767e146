#include "server/metrics/memory_report.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "platform/config/memory_shares.h"
#include "query/execution/allocation_meter.h"
#include "query/lookups/table_cache.h"
#include "query/scan/segment_opener.h"
#include "server/http/body_memory.h"
#include "services/host/services.h"

namespace lynxdb::server {
namespace {

struct MemoryUse {
  std::string_view name;
  std::uint64_t bytes = 0;
  std::optional<std::uint64_t> limit_bytes{};
};

std::vector<MemoryUse> memory_uses(services::Services& services, const BodyBudget& bodies,
                                   const config::ServerConfig& config, const StoreMemory& store) {
  const config::MemoryShares shares = config::memory_shares(config);
  query::QueryPools& pools = services.queries.pools();
  const base::MemoryGate& decoding = pools.queries.decoding();
  scan::SegmentOpener* const segments = services.parts.segments;
  return {
      {"process", query::allocated_by_process(), config.memory_bytes},
      {"queries", pools.queries.used_bytes(), pools.queries.limit_bytes()},
      {"decoding", decoding.used_bytes(), decoding.limit_bytes()},
      {"tails", pools.tails.used_bytes(), pools.tails.limit_bytes()},
      {"job_results", services.activities.kept_bytes(), shares.job_results_bytes},
      {"request_bodies", bodies.pool.used_bytes() + bodies.reserve.used_bytes(),
       bodies.pool.limit_bytes() + bodies.reserve.limit_bytes()},
      {"unflushed_events", store.unflushed_bytes, config.storage.flush_threshold_bytes},
      {"replication_buffer", store.replication_buffer_bytes, shares.buffer_bytes},
      {"retry_ids", store.retry_id_bytes, shares.retry_ids_bytes},
      {"retry_id_index", store.retry_id_index_bytes},
      {"block_cache", store.block_cache_bytes, config.storage.cache_max_bytes},
      {"disk_cache_index", store.disk_cache_index_bytes, shares.buffer_bytes},
      {"segment_descriptions", segments == nullptr ? 0 : segments->cached_bytes(),
       std::max<std::uint64_t>(shares.segment_descriptions_bytes, scan::SegmentOpener::kBytesMin)},
      {"result_cache", segments == nullptr ? 0 : segments->results().stats().bytes,
       config.query.result_cache_bytes},
      {"lookup_cache", lookups::TableCache::of_process().bytes(), config.lookups.cache_bytes}};
}

}  // namespace

void MemoryReport::configure(const config::ServerConfig& config) {
  if (!config.memory_warning.empty())
    services_.parts.log(base::Severity::kWarning, config.memory_warning);
  const base::MutexLock lock(mutex_);
  config_ = config;
}

void MemoryReport::write_status(event::JsonWriter& out) const {
  const base::MutexLock lock(mutex_);
  out.name("memory").begin_object().member("limit_bytes", config_.memory_bytes);
  if (!config_.memory_warning.empty()) out.member("warning", config_.memory_warning);
  out.end_object();
}

void MemoryReport::write_metrics(metrics::MetricsText& out, const StoreStatus& store) const {
  const base::MutexLock lock(mutex_);
  const std::vector<MemoryUse> uses = memory_uses(services_, bodies_, config_, store.memory);
  out.family("memory_bytes", "gauge", "Memory in use; `process` includes all other uses.");
  for (const MemoryUse& use : uses) out.sample(use.bytes, {{"use", use.name}});
  out.family("memory_limit_bytes", "gauge", "The most memory that each use may take.");
  for (const MemoryUse& use : uses)
    if (use.limit_bytes) out.sample(*use.limit_bytes, {{"use", use.name}});
}

}  // namespace lynxdb::server
