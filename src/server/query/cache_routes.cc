#include "server/query/cache_routes.h"

#include "data/event/json_writer.h"
#include "platform/metrics/metrics_text.h"
#include "query/engine/cache/result_cache.h"
#include "server/routes/route_queue.h"

namespace lynxdb::server {
namespace {

using ResultCacheStats = query::ResultCache::Stats;

ResultCacheStats result_cache_stats(const Api& api) {
  const query::ResultCache* const cache = api.queries.reader().result_cache();
  return cache != nullptr ? cache->stats() : ResultCacheStats();
}

Response cache_stats_response(const Api& api) {
  const ResultCacheStats stats = result_cache_stats(api);
  event::JsonObject out;
  out.member("node", api.node_name).member("entries", stats.entries);
  out.member("bytes", stats.bytes).member("capacity_bytes", stats.capacity_bytes);
  out.member("hits", stats.hits).member("misses", stats.misses);
  out.member("evictions", stats.evictions);
  return data_response(out.finish());
}

Response clear_cache_response(const Api& api) {
  query::ResultCache* const cache = api.queries.reader().result_cache();
  const ResultCacheStats before = cache != nullptr ? cache->clear() : ResultCacheStats();
  event::JsonObject out;
  out.member("node", api.node_name).member("removed_entries", before.entries);
  out.member("removed_bytes", before.bytes);
  return data_response(out.finish());
}

}  // namespace

void add_cache_routes(Router& router, Api& api) {
  const auto add = [&](Method method, std::string pattern, auth::Permission needs,
                       Response (*answer)(const Api&)) {
    router.add(
        {.method = method,
         .pattern = std::move(pattern),
         .needs = needs,
         // Queued, because the answer to a change waits for its audit record.
         .handler = api.inquiries.answering([&api, answer](Exchange&) { return answer(api); }),
         .parameters = std::vector<std::string_view>(),
         .is_harmless = true});
  };
  add(Method::kGet, "/api/v1/cache/stats", auth::Permission::kMonitor, cache_stats_response);
  add(Method::kDelete, "/api/v1/cache", auth::Permission::kCluster, clear_cache_response);
}

void write_cache_metrics(metrics::MetricsText& out, const Api& api) {
  const ResultCacheStats stats = result_cache_stats(api);
  out.gauge("result_cache_bytes", "Memory used by the result cache.", stats.bytes);
  out.gauge("result_cache_entries", "Segment results in the cache.", stats.entries);
  out.counter("result_cache_hits_total", "Segments answered from the result cache.", stats.hits);
  out.counter("result_cache_misses_total", "Cacheable segments that had to be scanned.",
              stats.misses);
  out.counter("result_cache_evictions_total", "Segment results evicted to make room.",
              stats.evictions);
}

}  // namespace lynxdb::server
