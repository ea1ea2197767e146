#include "query/logql/series/evaluate.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "platform/base/check.h"
#include "query/logql/series/frame.h"
#include "query/logql/series/operators.h"
#include "query/logql/series/windows.h"
#include "query/logql/syntax/printer.h"

namespace lynxdb::logql {
namespace {

// The labels that a selector pins to one value.
std::string absent_series_of(std::span<const Matcher> selector) {
  Labels labels;
  for (const Matcher& matcher : selector)
    if (matcher.op == MatchOp::kEqual &&
        std::ranges::count(selector, matcher.name, &Matcher::name) == 1)
      set_series_label(labels, matcher.name, matcher.value);
  return series_of_labels(std::move(labels));
}

// Walks the tree in the order of plan_scans(). Its depth is bounded by the parser.
class Evaluator {
 public:
  Evaluator(const Steps& steps, std::size_t step_count, std::vector<ScanSlices> scans,
            const EvaluationLimits& limits)
      : steps_(steps), step_count_(step_count), scans_(std::move(scans)), limits_(limits) {}

  Result<Frame> frame_of(const Expr& expr) { return std::visit(*this, expr.node); }
  bool has_sorted() const { return has_sorted_; }

  Result<Frame> operator()(const LogQuery& /*query*/) const {
    return Error{ErrorCode::kInvalidArgument, "a log query has no series"};
  }
  Result<Frame> operator()(const NumberLiteral& number) const { return constant(number.value); }
  Result<Frame> operator()(const VectorLiteral& vector) const { return constant(vector.value); }
  Result<Frame> operator()(const LabelReplace& replace) {
    return replace_label(replace, TRY(frame_of(*replace.argument)));
  }
  Result<Frame> operator()(const VectorAggregation& aggregation) {
    has_sorted_ = has_sorted_ || is_sorting(aggregation.function);
    return aggregate_series(aggregation, TRY(frame_of(*aggregation.argument)));
  }

  Result<Frame> operator()(const BinaryOperation& operation) {
    if (const auto* number = std::get_if<NumberLiteral>(&operation.right->node))
      return combine_with_number(operation, TRY(frame_of(*operation.left)), number->value, false);
    if (const auto* number = std::get_if<NumberLiteral>(&operation.left->node))
      return combine_with_number(operation, TRY(frame_of(*operation.right)), number->value, true);
    const Frame left = TRY(frame_of(*operation.left));
    return combine_series(operation, left, TRY(frame_of(*operation.right)));
  }

  Result<Frame> operator()(const RangeAggregation& aggregation) {
    LYNXDB_CHECK(next_scan_ < scans_.size());
    Frame present = TRY(windows_of(aggregation, std::move(scans_[next_scan_++])));
    if (aggregation.function != RangeFunction::kAbsent) return present;
    Frame out = present.empty_like();
    const std::uint32_t series =
        out.series().number_of(absent_series_of(aggregation.logs.selector));
    for (std::size_t step = 0; step < step_count_; ++step)
      if (present.at(step).empty()) out.add(step, series, 1);
    TRY(out.settle());
    return out;
  }

 private:
  Result<Frame> constant(double value) const {
    Frame out(step_count_, limits_);
    const std::uint32_t series = out.series().number_of("");
    for (std::size_t step = 0; step < step_count_; ++step) out.add(step, series, value);
    TRY(out.settle());
    return out;
  }

  Result<Frame> windows_of(const RangeAggregation& aggregation, ScanSlices scan) const {
    Frame out(step_count_, limits_);
    for (auto& [labels, slices] : scan) {
      TRY(out.settle(slices.size() * kWindowBytesPerSlice));
      const std::uint32_t series = out.series().number_of(labels);
      evaluate_windows(aggregation, steps_, step_count_, std::move(slices),
                       [&](std::size_t step, double value) { out.add(step, series, value); });
    }
    TRY(out.settle());
    return out;
  }

  const Steps steps_;
  const std::size_t step_count_;
  std::vector<ScanSlices> scans_;
  const EvaluationLimits& limits_;
  std::size_t next_scan_ = 0;
  bool has_sorted_ = false;
};

// In the order in which they first appear.
Result<std::vector<Series>> series_of_frame(const Frame& frame, const Steps& steps,
                                            const EvaluationLimits& limits) {
  std::vector<Series> all;
  std::vector<std::size_t> places(frame.series().size(), SIZE_MAX);
  for (std::size_t step = 0; step < frame.step_count(); ++step) {
    const std::int64_t time_ns = saturated(steps.start_ns + WideNs{steps.step_ns} * WideNs{step});
    for (const auto& [series, value] : frame.at(step)) {
      if (places[series] == SIZE_MAX) {
        if (all.size() == limits.series_max) return too_many_series(limits.series_max);
        places[series] = all.size();
        all.push_back({.labels = frame.series()[series]});
      }
      std::vector<Point>& points = all[places[series]].points;
      if (!points.empty() && points.back().time_ns == time_ns)
        return Error{ErrorCode::kConflict,
                     "several series have the labels " + series_name(frame.series()[series]),
                     "aggregate the result of label_replace"};
      points.push_back({time_ns, value});
    }
    TRY(limits.check_cancelled());
  }
  return all;
}

}  // namespace

Result<std::vector<Series>> evaluate(const Expr& expr, const Steps& steps,
                                     std::vector<ScanSlices> scans,
                                     const EvaluationLimits& limits) {
  const std::size_t step_count = TRY(count_steps(steps));
  Evaluator evaluator(steps, step_count, std::move(scans), limits);
  std::vector<Series> all = TRY(series_of_frame(TRY(evaluator.frame_of(expr)), steps, limits));
  if (!steps.is_instant() || !evaluator.has_sorted())
    std::ranges::sort(all, precedes_by_labels,
                      [](const Series& series) { return labels_of_series(series.labels); });
  return all;
}

Error too_many_series(std::size_t series_max) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("the query has more than {} series (loki.max_series)", series_max),
          "aggregate with sum by (...), or limit the labels with | keep"};
}

std::string series_name(std::string_view labels) {
  std::string name = "{";
  for (const Label& label : labels_of_series(labels))
    name +=
        fmt::format("{}{}={}", name.size() > 1 ? ", " : "", label.name, logql::quoted(label.value));
  return name + "}";
}

}  // namespace lynxdb::logql
