// Runs the subsearches in a pipeline's searches and expressions, before the pipeline is planned.
// Their results are then constants, which indexes and other nodes can use.
#include <algorithm>
#include <utility>

#include "query/engine/operators/format.h"
#include "query/engine/run/pipeline_builder.h"
#include "query/execution/error_place.h"
#include "query/spl2/expansion/subsearches.h"

namespace lynxdb::query {

Result<const spl2::Pipeline*> PipelineBuilder::with_subsearch_results(
    const spl2::Pipeline& pipeline, const Sources& default_sources) {
  const auto has_none = [](const spl2::Command& command) { return command.inner.empty(); };
  if (std::ranges::all_of(pipeline.commands, has_none)) return &pipeline;
  const Sources sources = sources_of(pipeline, default_sources);
  const auto run = [&](const spl2::Pipeline& sub,
                       const spl2::FormatCommand& format) -> Result<spl2::SubsearchRows> {
    spl2::Pipeline& kept = bound_.emplace_back(sub);
    if (format.rows_max > 0)
      kept.commands.push_back({.node = spl2::HeadCommand{format.rows_max}, .name = "head"});
    const FieldSet needed = fields_before({format, "format"}, FieldSet());
    const OperatorPtr rows = TRY(open_pipeline(kept, {needed}, sources));
    return placed(read_subsearch_rows(*rows, format, execution_), sub.span);
  };
  spl2::Pipeline& bound = bound_.emplace_back(pipeline);
  for (spl2::Command& command : bound.commands)
    command = TRY(spl2::bind_subsearches(std::move(command), query_->level, run));
  return &bound;
}

}  // namespace lynxdb::query
