#include "query/engine/stages/timechart_long_rows.h"

#include <set>
#include <utility>

#include "query/engine/stages/timechart_span.h"
#include "query/execution/expression_memory.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/groups/aggregation_impl.h"

namespace lynxdb::query {
namespace {

using event::ColumnPtr;
using event::EventBatch;

// The groups as merged; those without a time are left out.
class LongRows final : public Operator {
 public:
  LongRows(OperatorPtr rows, Execution& execution)
      : rows_(std::move(rows)), execution_(execution) {}

  Result<std::optional<EventBatch>> next() override {
    while (std::optional<EventBatch> batch = TRY(rows_->next())) {
      const event::ColumnPtr& time = batch->fields()[0].column;
      std::vector<std::uint32_t> timed;
      for (std::uint32_t row = 0; row < batch->rows(); ++row)
        if (!time->is_null(row)) timed.push_back(row);
      if (timed.size() == batch->rows()) return batch;
      execution_.hints.add(std::string(kUntimedHint));
      if (!timed.empty()) return std::optional(batch->take(timed));
    }
    return std::optional<EventBatch>();
  }

 private:
  OperatorPtr rows_;
  Execution& execution_;
};

// Where the events decide on the span. Two passes over the groups: the first finds it, the second
// merges into its buckets.
class FittedRows final : public Operator {
 public:
  FittedRows(std::unique_ptr<MergedGroups> groups, TimechartOptions options)
      : groups_(std::move(groups)), options_(std::move(options)) {}

  Result<std::optional<EventBatch>> next() override {
    if (groups_ != nullptr) TRY(merge());
    return rows_->next();
  }

 private:
  Result<> merge() {
    Execution& execution = groups_->execution();
    TRY(groups_->prepare());
    std::set<std::int64_t> starts;
    std::string scratch;
    for (std::size_t p = 0; p < groups_->partitions(); ++p) {
      const GroupTable& table = TRY(groups_->load(p))->table();
      for (std::uint32_t g = 0; g < table.size(); ++g)
        if (const event::ValueView start = table.value(0, g, scratch); !start.is_null())
          starts.insert(start.as_int());
      TRY(execution.cancellation.check());
    }
    if (options_.fills_range && options_.from_ns && options_.to_ns)
      starts.insert({*options_.from_ns, *options_.to_ns - 1});
    const spl2::TimeSpan span =
        fitting_span(starts, options_.zone, options_.bins, options_.span_min_ns);
    execution.fitted_span_ns = span.ns;

    const auto spec = std::make_shared<const AggregationSpec>(groups_->spec());
    std::vector<std::unique_ptr<PartialAggregation>> parts;
    parts.push_back(std::make_unique<PartialAggregation>(spec, execution));
    for (std::size_t p = 0; p < groups_->partitions(); ++p) {
      const GroupSet& groups = *TRY(groups_->load(p));
      ExpressionMemory scope(execution);  // For interrupted().
      parts.front()->impl().groups->merge_as(keys_of(groups.table(), span), groups);
      TRY(execution.cancellation.check());
      TRY(parts.front()->impl().settle());
    }
    groups_.reset();
    options_.span = span;
    options_.span_fitted = true;
    rows_ = options_.long_format
                ? timechart_long_rows(spec, std::move(parts), execution)
                : timechart_rows(std::make_unique<MergedGroups>(spec, std::move(parts), execution),
                                 options_);
    return {};
  }

  std::vector<ColumnPtr> keys_of(const GroupTable& table, const spl2::TimeSpan& span) const {
    std::vector<ColumnPtr> keys;
    std::string scratch;
    for (std::size_t key = 0; key < table.keys(); ++key) {
      event::ColumnBuilder column;
      for (std::uint32_t group = 0; group < table.size(); ++group) {
        const event::ValueView value = table.value(key, group, scratch);
        if (key == 0 && !value.is_null())
          column.append_timestamp(floor_time(value.as_int(), span, options_.zone));
        else
          column.append(value);
      }
      keys.push_back(column.finish());
    }
    return keys;
  }

  std::unique_ptr<MergedGroups> groups_;  // Until there are rows.
  TimechartOptions options_;
  OperatorPtr rows_;
};

}  // namespace

OperatorPtr timechart_long_rows(const std::shared_ptr<const AggregationSpec>& spec,
                                std::vector<std::unique_ptr<PartialAggregation>> parts,
                                Execution& execution) {
  return std::make_unique<LongRows>(merge_aggregation(spec, std::move(parts), execution),
                                    execution);
}

OperatorPtr timechart_fitted_rows(const std::shared_ptr<const AggregationSpec>& spec,
                                  std::vector<std::unique_ptr<PartialAggregation>> parts,
                                  const TimechartOptions& options, Execution& execution) {
  return std::make_unique<FittedRows>(
      std::make_unique<MergedGroups>(spec, std::move(parts), execution), options);
}

}  // namespace lynxdb::query
