#include "query/shard.h"

#include <chrono>
#include <memory>
#include <utility>

#include "execution/spill.h"
#include "query/run/parallel.h"
#include "query/run/pipeline_builder.h"
#include "query/run/shard_text.h"

namespace lynxdb::query {
namespace {

// Everything that run_shard works with.
struct ShardRun {
  ShardRun(const QueryOptions& query_options, std::shared_ptr<const spl2::Query> query,
           OpenSource open)
      : options(query_options),
        spill(options.spill_directory, options.spill_bytes_max),
        execution(options.memory_limit_bytes, spill, options.cancellation, options.memory_pool),
        builder(std::move(query), options, std::move(open), execution) {
    execution.now_ns = options.now_ns;
    execution.threads = options.threads;
    execution.cpu = options.cpu;
    if (options.timeout)
      execution.cancellation.set_deadline(std::chrono::steady_clock::now() + *options.timeout);
  }

  const QueryOptions options;
  SpillSpace spill;
  Execution execution;
  PipelineBuilder builder;
};

}  // namespace

Result<std::vector<std::string>> run_shard(const ScanRequest& scan, const QueryOptions& options,
                                           OpenSource open,
                                           const std::function<bool(std::string)>& take) {
  auto query =
      std::make_shared<const spl2::Query>(TRY(read_shard_text(scan.shard_text, scan.level)));
  ShardRun run(options, std::move(query), std::move(open));
  const OpenShard shard = TRY(run.builder.open_main_shard());
  if (shard.stage == nullptr || shard.remote != nullptr)
    return Error{ErrorCode::kInvalidArgument, "not a part of a query that makes groups"};
  const auto spec = shard.stage->spec();
  auto parts = TRY(aggregate_rows(*shard.source, shard.transforms, spec, run.execution));
  TRY(encode_groups(spec, std::move(parts), run.execution, take));
  std::vector<std::string> hints = run.execution.hints.list();
  for (std::string& hint : run.builder.hints()) hints.push_back(std::move(hint));
  return hints;
}

}  // namespace lynxdb::query
