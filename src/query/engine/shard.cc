#include "query/engine/shard.h"

#include <memory>
#include <utility>

#include "query/engine/plan/rewrite.h"
#include "query/engine/run/lookup_session.h"
#include "query/engine/run/misread_values.h"
#include "query/engine/run/parallel.h"
#include "query/engine/run/pipeline_builder.h"
#include "query/engine/run/query_execution.h"
#include "query/engine/run/shard_text.h"
#include "query/execution/allocation_meter.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::query {
namespace {

// Everything that run_shard works with.
struct ShardRun : QueryExecution {
  ShardRun(const QueryOptions& query_options, std::shared_ptr<const spl2::Query> query,
           OpenSource open)
      : QueryExecution(query_options),
        lookups(options.tables, nullptr, execution),
        builder(std::move(query), options, std::move(open), execution) {}

  LookupSession lookups;
  PipelineBuilder builder;
};

Result<std::vector<std::string>> encode_shard(const PipelineBuilder& builder,
                                              const OpenShard& shard, Execution& execution,
                                              const std::function<bool(std::string)>& take) {
  if (shard.stage == nullptr)
    return Error{ErrorCode::kInvalidArgument, "not a part of a query that makes groups"};
  const auto spec = shard.stage->spec();
  const auto aggregate = [&](Source& rows) {
    AllocationMeter meter(execution);
    const MeterScope metered(&meter);
    return aggregate_rows(rows, shard.transforms, spec, execution);
  };
  AggregationParts parts = TRY(aggregate(*shard.source));
  if (shard.remote != nullptr)
    for (auto& part : TRY(shard.remote->collect(spec, aggregate))) parts.push_back(std::move(part));
  TRY(execution.cancellation.check());
  TRY(encode_groups(spec, std::move(parts), execution, take));
  std::vector<std::string> hints = execution.hints.list();
  for (std::string& hint : builder.hints()) hints.push_back(std::move(hint));
  return hints;
}

}  // namespace

Result<std::vector<std::string>> run_shard(const ScanRequest& scan, const QueryOptions& options,
                                           OpenSource open,
                                           const std::function<bool(std::string)>& take,
                                           std::vector<StepRows>* steps) {
  auto query =
      std::make_shared<const spl2::Query>(TRY(read_shard_text(scan.shard_text, scan.level)));
  ShardRun run(options, std::move(query), std::move(open));
  auto hints = encode_shard(run.builder, TRY(run.builder.open_main_shard()), run.execution, take);
  if (steps != nullptr)
    for (const StepProfile& step : run.builder.profile())
      steps->push_back({step.rows_in, step.rows_out});
  return hints;
}

Result<std::vector<std::string>> run_subshard(const std::string& text, base::FeatureLevel level,
                                              Execution& parent, std::size_t threads,
                                              OpenSource open,
                                              const std::function<bool(std::string)>& take) {
  const auto query = std::make_shared<const spl2::Query>(TRY(read_shard_text(text, level)));
  Execution execution(parent.memory.own_limit_bytes(), parent.spill, &parent.cancellation,
                      &parent.memory);
  execution.cancellation.set_deadline(parent.cancellation.deadline());
  execution.threads = threads;
  execution.cpu = parent.cpu;
  QueryOptions options;
  options.threads = threads;
  options.newest_first = true;
  PipelineBuilder builder(query, options, std::move(open), execution);
  OpenShard shard = TRY(builder.open_main_shard());
  // Behind the first filter, which may be the one that hides other callers' events.
  const bool is_filtered = !shard.transforms.empty() && is_filter(query->main->commands.front());
  if (TransformPtr watch = watch_misread_values(*query->main, execution.hints))
    shard.transforms.insert(shard.transforms.begin() + (is_filtered ? 1 : 0), std::move(watch));
  return encode_shard(builder, shard, execution, take);
}

}  // namespace lynxdb::query
