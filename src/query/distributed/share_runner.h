// Runs parts of other nodes' queries on this one: over rows that this node keeps for them, and over
// segments, which every node can read.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/rpc/data_handlers.h"
#include "platform/base/result.h"
#include "query/distributed/share_codec.h"
#include "query/engine/run/query_options.h"
#include "query/execution/scan_memory.h"
#include "query/scan/segment_opener.h"
#include "query/scan/store_source.h"

namespace lynxdb::distributed {

struct ShareRunnerOptions {
  std::size_t threads = 1;  // Of one share.
  // Of all shares of queries together. Live tails have as many places of their own.
  std::size_t running_max = SIZE_MAX;
  std::uint64_t memory_bytes = 0;  // Of pools().
  std::string spill_directory;
  std::uint64_t spill_bytes_max = 0;
  std::shared_ptr<lookups::Tables> tables{};  // Opens the versions that fragments name.
};

// Thread-safe. `segments` must outlive it.
class ShareRunner {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  ShareRunner(scan::SegmentOpener& segments, ShareRunnerOptions options)
      : segments_(segments),
        options_(std::move(options)),
        pools_(std::make_shared<query::QueryPools>(options_.memory_bytes)) {}

  // For the node's own queries too.
  const std::shared_ptr<query::QueryPools>& pools() const { return pools_; }

  // Frames: rows or groups, then one kEnd. Errors: those of the query; kCancelled, kTimeout,
  // kCorruption; kOverloaded when too many run.
  Result<> run(const std::vector<storage::TailBatchPtr>& tail, std::string_view request,
               Deadline deadline, const cluster::ShareOutput& out);

 private:
  struct Running;

  Result<> send_rows(Running& running, const cluster::ShareOutput& out);
  Result<> send_groups(Running& running, const cluster::ShareOutput& out);

  scan::SegmentOpener& segments_;
  const ShareRunnerOptions options_;
  const std::shared_ptr<query::QueryPools> pools_;
  std::atomic<std::size_t> queries_running_{0};
  std::atomic<std::size_t> tails_running_{0};
};

}  // namespace lynxdb::distributed
