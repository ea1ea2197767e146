#include "query/engine/stages/timechart_long_rows.h"

#include <set>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/stages/timechart_span.h"
#include "query/execution/expression_memory.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/groups/aggregation_impl.h"

namespace lynxdb::query {
namespace {

using event::ColumnPtr;
using event::EventBatch;

std::vector<ColumnPtr> keys_in_span(const GroupTable& table, const spl2::TimeSpan& span,
                                    const event::TimeZone& zone) {
  std::vector<ColumnPtr> keys;
  std::string scratch;
  for (std::size_t key = 0; key < table.keys(); ++key) {
    event::ColumnBuilder column;
    for (std::uint32_t group = 0; group < table.size(); ++group) {
      const event::ValueView value = table.value(key, group, scratch);
      if (key == 0 && !value.is_null())
        column.append_timestamp(floor_time(value.as_int(), span, zone));
      else
        column.append(value);
    }
    keys.push_back(column.finish());
  }
  return keys;
}

// Where the events decide on the span. Two passes over the groups: the first finds it, the second
// merges into its buckets.
Result<OperatorPtr> fitted_rows(std::unique_ptr<MergedGroups> groups, TimechartOptions options) {
  Execution& execution = groups->execution();
  TRY(groups->prepare());
  std::set<std::int64_t> starts;
  std::string scratch;
  for (std::size_t p = 0; p < groups->partitions(); ++p) {
    const GroupTable& table = TRY(groups->load(p))->table();
    for (std::uint32_t g = 0; g < table.size(); ++g)
      if (const event::ValueView start = table.value(0, g, scratch); !start.is_null())
        starts.insert(start.as_int());
    TRY(execution.cancellation.check());
  }
  if (options.command.fills_range && options.from_ns && options.to_ns)
    starts.insert({*options.from_ns, *options.to_ns - 1});
  const spl2::TimeSpan span =
      fitting_span(starts, options.zone, options.command.bins, options.command.span_min_ns);
  execution.fitted_span_ns = span.ns;

  const auto spec = std::make_shared<const AggregationSpec>(groups->spec());
  std::vector<std::unique_ptr<PartialAggregation>> parts;
  parts.push_back(std::make_unique<PartialAggregation>(spec, execution));
  for (std::size_t p = 0; p < groups->partitions(); ++p) {
    const GroupSet& loaded = *TRY(groups->load(p));
    ExpressionMemory scope(execution);  // For interrupted().
    parts.front()->impl().groups->merge_as(keys_in_span(loaded.table(), span, options.zone),
                                           loaded);
    TRY(execution.cancellation.check());
    TRY(parts.front()->impl().settle());
  }
  groups.reset();
  options.span = span;
  options.span_fitted = true;
  return options.command.long_format
             ? timechart_long_rows(spec, std::move(parts), execution)
             : timechart_rows(std::make_unique<MergedGroups>(spec, std::move(parts), execution),
                              options);
}

}  // namespace

// The groups as merged; those without a time are left out.
OperatorPtr timechart_long_rows(const std::shared_ptr<const AggregationSpec>& spec,
                                std::vector<std::unique_ptr<PartialAggregation>> parts,
                                Execution& execution) {
  return make_operator(
      [rows = merge_aggregation(spec, std::move(parts), execution), &execution]() -> NextBatch {
        while (std::optional<EventBatch> batch = TRY(rows->next())) {
          const event::ColumnPtr& time = batch->fields()[0].column;
          std::vector<std::uint32_t> timed;
          for (std::uint32_t row = 0; row < batch->rows(); ++row)
            if (!time->is_null(row)) timed.push_back(row);
          if (timed.size() == batch->rows()) return batch;
          execution.hints.add(std::string(kUntimedHint));
          if (!timed.empty()) return std::optional(batch->take(timed));
        }
        return std::nullopt;
      });
}

OperatorPtr timechart_fitted_rows(const std::shared_ptr<const AggregationSpec>& spec,
                                  std::vector<std::unique_ptr<PartialAggregation>> parts,
                                  const TimechartOptions& options, Execution& execution) {
  auto groups = std::make_unique<MergedGroups>(spec, std::move(parts), execution);
  return make_lazy(execution, [groups = std::move(groups), options]() mutable {
    return fitted_rows(std::move(groups), options);
  });
}

}  // namespace lynxdb::query
