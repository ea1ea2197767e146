#include "node/cluster/queries.h"

#include <string>

#include "platform/base/machine_limits.h"
#include "platform/config/memory_shares.h"
#include "query/lookups/table_object.h"

namespace lynxdb::node {
namespace {

distributed::ShareRunnerOptions share_runner_options(const config::ServerConfig& config,
                                                     io::ObjectStore& objects) {
  return {.threads = base::usable_cores(),
          .running_max = config.cluster.max_concurrent_shard_queries,
          .memory_bytes = config.query.global_query_pool_bytes,
          .spill_directory = config.query.spill_dir,
          .spill_bytes_max = config.query.max_temp_dir_bytes,
          .tables = lookups::tables_by_version(objects)};
}

}  // namespace

Queries::Queries(const config::ServerConfig& config, ObjectAccess& objects,
                 cluster::ClusterMetadata& metadata, Copies& copies)
    : segments_(
          [&objects](const metadata::SegmentEntry& entry) { return objects.open_bytes(entry); },
          [&objects](std::string_view object_key) { return objects.forget(object_key); },
          base::real_clock(), objects.remote(),
          config::memory_shares(config).segment_descriptions_bytes),
      shares_(segments_, share_runner_options(config, objects.store())),
      pictures_(metadata, copies.calls(), copies.leaders(), config.cluster.node_id),
      reader_(pictures_, copies.store(), segments_, config),
      sweeper_(metadata, segments_, config.storage.cache_ttl),
      damage_watch_(metadata, objects.store(), segments_) {
  damage_watch_.start();
  copies.leaders().set_share_runner(
      [this](const auto& tail, const std::string& request, cluster::Deadline deadline,
             const cluster::ShareOutput& out) { return shares_.run(tail, request, deadline, out); },
      // The runner has as many places for live tails as for queries.
      2 * config.cluster.max_concurrent_shard_queries);
}

}  // namespace lynxdb::node
