// timechart: what is computed (bucket, value, aggregates), and the choice of its output.

#include "query/engine/stages/stage.h"
#include "query/engine/stages/time_key.h"
#include "query/engine/stages/timechart_long_rows.h"
#include "query/engine/stages/timechart_rows.h"
#include "query/engine/stages/timechart_span.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {
namespace {

class TimechartStage final : public AggregatingStage {
 public:
  TimechartStage(AggregationSpec spec, TimechartOptions options)
      : spec_(std::make_shared<const AggregationSpec>(std::move(spec))),
        options_(std::move(options)) {}

  std::shared_ptr<const AggregationSpec> spec() const override { return spec_; }

  OperatorPtr finish(std::vector<std::unique_ptr<PartialAggregation>> parts,
                     Execution& execution) const override {
    if (!options_.span) return timechart_fitted_rows(spec_, std::move(parts), options_, execution);
    if (options_.long_format) return timechart_long_rows(spec_, std::move(parts), execution);
    return timechart_rows(std::make_unique<MergedGroups>(spec_, std::move(parts), execution),
                          options_);
  }

 private:
  std::shared_ptr<const AggregationSpec> spec_;
  TimechartOptions options_;
};

}  // namespace

Result<StagePtr> make_stage(const spl2::TimechartCommand& command, const CompileContext& context) {
  TimechartOptions options;
  options.span = timechart_span(command, context.from_ns, context.to_ns.value_or(context.now_ns));
  options.span_given = command.span.has_value();
  options.zone = TRY(zone_named(command.zone));
  options.limit = command.limit;
  options.series = context.series;
  options.use_other = command.use_other;
  options.use_null = command.use_null;
  options.null_name = command.null_name;
  options.other_name = command.other_name;
  options.fill = command.fill;
  options.long_format = command.long_format;
  options.bins = command.bins;
  options.span_min_ns = command.span_min_ns;
  options.fills_range = command.fills_range;
  options.keeps_partial = command.keeps_partial;
  options.from_ns = context.searched_from_ns;
  options.to_ns = context.searched_to_ns;
  // Files end where their events end.
  if (options.from_ns && !options.to_ns && context.reads_store) options.to_ns = context.now_ns;
  // The page and dashboards pass a range with every query, and draw its ends themselves.
  options.hints_at_ends = !context.reads_store || options.from_ns != context.from_ns;

  std::vector<spl2::ByKey> by;
  options.command_span = context.command_span;
  if (command.by) by.push_back(*command.by);
  if (command.by) options.by_span = command.by->span;
  AggregationSpec spec = TRY(compile_spec(command.aggregates, by, "timechart", context));
  spec.keys.insert(spec.keys.begin(), {options.span ? time_key(*options.span, options.zone)
                                                    : fitting_time_key(options.zone, options.bins),
                                       std::string(event::kTime),
                                       {}});
  TRY(check_outputs(spec));
  return StagePtr(std::make_shared<TimechartStage>(std::move(spec), std::move(options)));
}

}  // namespace lynxdb::query
