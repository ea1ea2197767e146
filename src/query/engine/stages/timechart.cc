// timechart: what is computed (bucket, value, aggregates), and the choice of its output.

#include "query/engine/stages/stage.h"
#include "query/engine/stages/time_key.h"
#include "query/engine/stages/timechart_long_rows.h"
#include "query/engine/stages/timechart_rows.h"
#include "query/engine/stages/timechart_span.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {

Result<StagePtr> make_stage(const spl2::TimechartCommand& command, const CompileContext& context) {
  TimechartOptions options;
  options.command = command;
  options.span = timechart_span(command, context.from_ns, context.to_ns.value_or(context.now_ns));
  options.zone = TRY(zone_named(command.zone));
  options.series = context.series;
  options.from_ns = context.searched_from_ns;
  options.to_ns = context.searched_to_ns;
  // Files end where their events end.
  if (options.from_ns && !options.to_ns && context.reads_store) options.to_ns = context.now_ns;
  // The page and dashboards pass a range with every query, and draw its ends themselves.
  options.hints_at_ends = !context.reads_store || options.from_ns != context.from_ns;

  std::vector<spl2::ByKey> by;
  options.command_span = context.command_span;
  if (command.by) by.push_back(*command.by);
  AggregationSpec spec = TRY(compile_spec(command.aggregates, by, "timechart", context));
  spec.keys.insert(spec.keys.begin(),
                   {options.span ? time_key(*options.span, options.zone)
                                 : fitting_time_key(options.zone, options.command.bins),
                    std::string(event::kTime),
                    {}});
  TRY(check_outputs(spec));
  const auto finish = [options](const AggregatingStage::Spec& groups, AggregationParts parts,
                                Execution& execution) {
    if (!options.span) return timechart_fitted_rows(groups, std::move(parts), options, execution);
    if (options.command.long_format)
      return timechart_long_rows(groups, std::move(parts), execution);
    return timechart_rows(std::make_unique<MergedGroups>(groups, std::move(parts), execution),
                          options);
  };
  return std::make_shared<AggregatingStage>(std::move(spec), finish);
}

}  // namespace lynxdb::query
