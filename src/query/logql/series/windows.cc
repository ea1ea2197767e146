#include "query/logql/series/windows.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <span>

namespace lynxdb::logql {
namespace {

bool is_below_with_nan_first(double a, double b) {
  return a < b || (std::isnan(a) && !std::isnan(b));
}

// Neighbouring slices as one.
struct SliceRun {
  double count = 0;
  double value = 0;    // As Slice::value. Of kSamples: the first one.
  double squares = 0;  // Of kMoments: the sum of the squared deviations.
  // Of kSamples.
  double last = 0;
  double lost = 0;  // The values that the counter had before it was reset.
  std::int64_t first_ns = 0;
  std::int64_t last_ns = 0;
};

SliceRun run_of(const Slice& slice) {
  const auto count = static_cast<double>(slice.count);
  return {count, slice.value, slice.variance * count, slice.value, 0, slice.end_ns, slice.end_ns};
}

SliceRun joined_runs(Summary summary, const SliceRun& early, const SliceRun& late) {
  if (early.count == 0) return late;
  if (late.count == 0) return early;
  SliceRun run = early;
  run.count += late.count;
  if (summary == Summary::kSum) run.value += late.value;
  if (summary == Summary::kMin) run.value = std::fmin(early.value, late.value);
  if (summary == Summary::kMax) run.value = std::fmax(early.value, late.value);
  if (summary == Summary::kLast) run.value = late.value;
  if (summary == Summary::kMoments) {
    const double distance = late.value - early.value;
    run.value += distance * (late.count / run.count);
    run.squares += late.squares + distance * distance * (early.count * late.count / run.count);
  }
  if (summary == Summary::kSamples) {
    run.lost += late.lost + (late.value < early.last ? early.last : 0);
    run.last = late.last;
    run.last_ns = late.last_ns;
  }
  return run;
}

// Extrapolates to the window's edges as Prometheus does. A counter that starts or ends well inside
// the window gets half an interval there, and it is never taken below zero.
double counter_increase(const SliceRun& run, std::int64_t range_ns, WideNs end_ns) {
  if (run.count < 2) return 0;
  const double increase = run.last - run.value + run.lost;
  const auto sampled = static_cast<double>(WideNs{run.last_ns} - run.first_ns);
  if (sampled == 0) return increase;
  const double interval = sampled / (run.count - 1);
  const auto extension = [interval](WideNs gap_ns) {
    const auto gap = static_cast<double>(gap_ns);
    return gap < 1.1 * interval ? gap : interval / 2;
  };
  double lead = extension(run.first_ns - (end_ns - range_ns));
  if (increase > 0 && run.value >= 0) lead = std::fmin(lead, sampled * (run.value / increase));
  return increase * ((lead + sampled + extension(end_ns - run.last_ns)) / sampled);
}

double value_of_run(const RangeAggregation& aggregation, const SliceRun& run, WideNs end_ns) {
  using enum RangeFunction;
  const double seconds = static_cast<double>(aggregation.range_ns) / 1e9;
  switch (aggregation.function) {
    case kCount:
    case kAbsent:
      return run.count;
    case kRate:
      return (aggregation.unwrap ? run.value : run.count) / seconds;
    case kBytesRate:
      return run.value / seconds;
    case kAvg:
      return run.value / run.count;
    case kStdvar:
      return run.squares / run.count;
    case kStddev:
      return std::sqrt(run.squares / run.count);
    case kRateCounter:
      return counter_increase(run, aggregation.range_ns, end_ns) / seconds;
    default:
      return run.value;
  }
}

// A queue of two stacks. It never subtracts, so a large or infinite value leaves no trace in later
// windows.
class SlidingRuns {
 public:
  SlidingRuns(const RangeAggregation& aggregation, std::span<const Slice> slices)
      : aggregation_(aggregation), summary_(summary_of(aggregation)), slices_(slices) {}

  // Of slices [begin, end). Neither bound goes back.
  double value_of(std::size_t begin, std::size_t end, WideNs end_ns) {
    if (begin >= middle_) {
      middle_ = end_ = end;
      newer_ = {};
      older_.assign(1, {});
      for (std::size_t i = end; i-- > begin;)
        older_.push_back(joined_runs(summary_, run_of(slices_[i]), older_.back()));
    }
    for (; end_ < end; ++end_) newer_ = joined_runs(summary_, newer_, run_of(slices_[end_]));
    return value_of_run(aggregation_, joined_runs(summary_, older_[middle_ - begin], newer_),
                        end_ns);
  }

 private:
  const RangeAggregation& aggregation_;
  const Summary summary_;
  const std::span<const Slice> slices_;
  std::vector<SliceRun> older_;  // Element n: the n slices before middle_.
  SliceRun newer_;               // Slices [middle_, end_).
  std::size_t middle_ = 0;
  std::size_t end_ = 0;
};

// A Fenwick tree counts how often each value is in the window. A window of one slice of time, as
// when the range is the step, needs none: its values are in order.
class SlidingQuantile {
 public:
  SlidingQuantile(double quantile, std::span<const Slice> slices)
      : quantile_(quantile), slices_(slices) {}

  double value_of(std::size_t begin, std::size_t end, WideNs /*end_ns*/) {
    if (std::isnan(quantile_)) return quantile_;
    if (quantile_ < 0 || quantile_ > 1) return quantile_ * std::numeric_limits<double>::infinity();
    if (begin >= seen_end_ && slices_[begin].end_ns == slices_[end - 1].end_ns) {
      seen_end_ = end;
      return of_ordered(slices_.subspan(begin, end - begin));
    }
    if (values_.empty()) make_tree();
    for (; end_ < end; ++end_) count(slices_[end_].value, slices_[end_].count);
    for (; begin_ < begin; ++begin_) count(slices_[begin_].value, -slices_[begin_].count);
    return between(total_, [this](std::int64_t rank) { return nth(rank); });
  }

 private:
  double between(std::int64_t total, const auto& value_at) const {
    const double rank = quantile_ * static_cast<double>(total - 1);
    const auto lower = static_cast<std::int64_t>(rank);
    const double weight = rank - std::floor(rank);
    return value_at(lower) * (1 - weight) + value_at(std::min(lower + 1, total - 1)) * weight;
  }

  double of_ordered(std::span<const Slice> slices) const {
    std::int64_t total = 0;
    for (const Slice& slice : slices) total += slice.count;
    return between(total, [slices](std::int64_t rank) {
      std::size_t place = 0;
      for (; place + 1 < slices.size() && rank >= slices[place].count; ++place)
        rank -= slices[place].count;
      return slices[place].value;
    });
  }

  void make_tree() {
    values_.reserve(slices_.size());
    for (const Slice& slice : slices_) values_.push_back(slice.value);
    std::ranges::sort(values_, is_below_with_nan_first);
    values_.erase(std::ranges::unique(values_).begin(), values_.end());
    counts_.resize(values_.size() + 1);
  }

  void count(double value, std::int64_t change) {
    total_ += change;
    const auto place = std::ranges::lower_bound(values_, value, is_below_with_nan_first);
    for (auto i = static_cast<std::size_t>(place - values_.begin()) + 1; i < counts_.size();
         i += i & (~i + 1))
      counts_[i] += change;
  }

  double nth(std::int64_t rank) const {
    std::size_t place = 0;
    for (std::size_t stride = std::bit_floor(values_.size()); stride > 0; stride /= 2) {
      if (place + stride >= values_.size() || counts_[place + stride] > rank) continue;
      place += stride;
      rank -= counts_[place];
    }
    return values_[place];
  }

  const double quantile_;
  const std::span<const Slice> slices_;
  std::vector<double> values_;
  std::vector<std::int64_t> counts_;
  std::int64_t total_ = 0;
  std::size_t seen_end_ = 0;  // No slice is walked twice by of_ordered().
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

template <typename Window>
void slide_window(Window window, const RangeAggregation& aggregation, const Steps& steps,
                  std::size_t step_count, std::span<const Slice> slices,
                  const std::function<void(std::size_t, double)>& emit) {
  const WideNs first_end_ns = WideNs{steps.start_ns} - aggregation.offset_ns;
  const WideNs step_ns = std::max<std::int64_t>(steps.step_ns, 1);
  std::size_t begin = 0;
  std::size_t end = 0;
  for (WideNs step = 0; step < WideNs{step_count};) {
    const WideNs end_ns = first_end_ns + step * step_ns;
    while (end < slices.size() && slices[end].end_ns <= end_ns) ++end;
    while (begin < end && slices[begin].end_ns <= end_ns - aggregation.range_ns) ++begin;
    if (begin == slices.size()) return;
    if (begin < end)
      emit(static_cast<std::size_t>(step++), window.value_of(begin, end, end_ns));
    else  // Skips to the first window that reaches the next slice.
      step = (slices[end].end_ns - first_end_ns + step_ns - 1) / step_ns;
  }
}

}  // namespace

void evaluate_windows(const RangeAggregation& aggregation, const Steps& steps,
                      std::size_t step_count, std::vector<Slice> slices,
                      const std::function<void(std::size_t step, double value)>& emit) {
  std::ranges::sort(slices, [](const Slice& a, const Slice& b) {
    return a.end_ns != b.end_ns ? a.end_ns < b.end_ns : is_below_with_nan_first(a.value, b.value);
  });
  if (aggregation.function == RangeFunction::kQuantile)
    slide_window(SlidingQuantile(aggregation.quantile, slices), aggregation, steps, step_count,
                 slices, emit);
  else
    slide_window(SlidingRuns(aggregation, slices), aggregation, steps, step_count, slices, emit);
}

}  // namespace lynxdb::logql
