#include "query/engine/stages/time_key.h"

#include <algorithm>
#include <set>
#include <vector>

#include "platform/base/mutex.h"
#include "query/engine/stages/timechart_span.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {
namespace {

class TimeKey final : public Expression {
 public:
  TimeKey(spl2::TimeSpan span, const event::TimeZone& zone) : span_(std::move(span)), zone_(zone) {}

  ColumnPtr evaluate(const event::EventBatch& batch) const override {
    const ColumnPtr times = timestamps_of(resolve_field(batch, event::kTime));
    std::vector<std::int64_t> starts(times->int_values().begin(), times->int_values().end());
    floor_times(starts, span_, zone_);
    return Column::timestamps(std::move(starts), times->null_bitmap());
  }

  void collect_fields(std::set<std::string>& fields) const override {
    fields.emplace(event::kTime);
  }

 private:
  const spl2::TimeSpan span_;
  const event::TimeZone zone_;
};

class FittingTimeKey final : public Expression {
 public:
  FittingTimeKey(const event::TimeZone& zone, std::uint64_t bins)
      : zone_(zone), buckets_max_(std::max<std::uint64_t>(kBucketsMax, 10 * bins)) {}

  ColumnPtr evaluate(const event::EventBatch& batch) const override {
    const ColumnPtr times = timestamps_of(resolve_field(batch, event::kTime));
    std::vector<std::int64_t> starts(times->int_values().begin(), times->int_values().end());
    const std::size_t step = current_step();
    floor_times(starts, timechart_spans()[step], zone_);
    std::vector<std::int64_t> buckets;
    for (std::size_t row = 0; row < starts.size(); ++row)
      if (!times->is_null(row) && (buckets.empty() || buckets.back() != starts[row]))
        buckets.push_back(starts[row]);
    const std::size_t fitting = add(buckets);
    if (fitting != step) floor_times(starts, timechart_spans()[fitting], zone_);
    return Column::timestamps(std::move(starts), times->null_bitmap());
  }

  void collect_fields(std::set<std::string>& fields) const override {
    fields.emplace(event::kTime);
  }

 private:
  // More than fitting_span() allows, by more than neighbouring spans differ: no bucket here is
  // larger than those of the result, or as large without being one of them.
  static constexpr std::size_t kBucketsMax = 1000;

  std::size_t current_step() const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return step_;
  }

  // The step that fits all rows so far.
  std::size_t add(std::span<const std::int64_t> buckets) const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    for (const std::int64_t start : buckets)
      starts_.insert(floor_time(start, timechart_spans()[step_], zone_));
    while (starts_.size() > buckets_max_ && step_ + 1 < timechart_spans().size()) {
      ++step_;
      std::set<std::int64_t> larger;
      for (const std::int64_t start : starts_)
        larger.insert(floor_time(start, timechart_spans()[step_], zone_));
      starts_ = std::move(larger);
    }
    return step_;
  }

  const event::TimeZone zone_;
  const std::uint64_t buckets_max_;
  mutable base::Mutex mutex_;
  mutable std::size_t step_ GUARDED_BY(mutex_) = 0;
  mutable std::set<std::int64_t> starts_ GUARDED_BY(mutex_);
};

}  // namespace

ExpressionPtr time_key(const spl2::TimeSpan& span, const event::TimeZone& zone) {
  return std::make_shared<TimeKey>(span, zone);
}

ExpressionPtr fitting_time_key(const event::TimeZone& zone, std::uint64_t bins) {
  return std::make_shared<FittingTimeKey>(zone, bins);
}

}  // namespace lynxdb::query
