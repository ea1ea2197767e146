// The end of a metric query, which evaluates it from the groups of its scans (scan_rows.h):
//   logql_series QUERY start= end= step=   a row for each point
//   logql_chart QUERY step=                a timechart over the query's time range
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "platform/base/units.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/logql/dialect.h"
#include "query/engine/logql/samples.h"
#include "query/engine/logql/scan_rows.h"
#include "query/engine/logql/translate.h"
#include "query/execution/budget_error.h"
#include "query/execution/expression_memory.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::query {
namespace {

// Keeps a chart's batch within the cells of a parsed one, if it has the default number of series.
constexpr std::size_t kChartBatchRows = 512;

struct MetricQuery {
  logql::ExprPtr expr;
  std::vector<logql::RangeScan> scans;
  logql::Steps steps;
  std::size_t series_max = 0;
};

Result<std::vector<logql::Series>> evaluate_metric(const MetricQuery& query,
                                                   std::vector<logql::ScanSlices> slices,
                                                   Execution& execution,
                                                   base::MemoryReservation& memory) {
  const logql::EvaluationLimits limits{
      execution.memory, [&] { return execution.cancellation.check(); }, query.series_max};
  const ExpressionMemory scope(execution);  // For interrupted().
  auto series = logql::evaluate(*query.expr, query.steps, std::move(slices), limits);
  if (!series && series.error().code != ErrorCode::kOutOfBudget) return series;
  if (!series) return out_of_memory(execution.memory, "LogQL");
  std::size_t bytes = 0;
  for (const logql::Series& one : *series)
    bytes += one.labels.size() + one.points.capacity() * sizeof(logql::Point);
  if (!memory.resize(bytes)) return out_of_memory(execution.memory, "LogQL");
  return series;
}

// --- logql_series

std::vector<std::string> point_columns() {
  return {std::string(kLogqlLabels), std::string(event::kTime), std::string(kLogqlValue)};
}

class PointRows final : public Operator {
 public:
  PointRows(OperatorPtr input, MetricQuery query, Execution& execution)
      : input_(std::move(input)),
        query_(std::move(query)),
        execution_(execution),
        memory_(execution.memory) {}

  Result<std::optional<event::EventBatch>> next() override {
    TRY(execution_.cancellation.check());
    if (input_ != nullptr) TRY(evaluate_all());
    if (next_ == series_.size()) return std::optional<event::EventBatch>();
    std::vector<event::ColumnBuilder> columns(3);
    const auto labels = std::make_shared<event::Arena>();
    columns[0].add_owner(labels);
    for (; next_ < series_.size() && columns[0].size() < kBatchRows; ++next_) {
      const std::string_view text = labels->copy(series_[next_].labels);
      for (const logql::Point& point : series_[next_].points) {
        columns[0].append_borrowed_string(text);
        columns[1].append_timestamp(point.time_ns);
        columns[2].append_string(logql::number_text(point.value));
      }
    }
    event::EventBatch batch(columns[0].size());
    for (std::size_t i = 0; const std::string& name : point_columns())
      batch.set(name, columns[i++].finish(), true);
    batch.set_ordered(true);
    batch.set_sequence(sequence_++);
    return std::optional(std::move(batch));
  }

 private:
  Result<> evaluate_all() {
    auto slices =
        TRY(read_scan_groups(*input_, query_.scans, query_.steps.start_ns, execution_, memory_));
    input_.reset();
    series_ = TRY(evaluate_metric(query_, std::move(slices), execution_, memory_));
    return {};
  }

  OperatorPtr input_;
  const MetricQuery query_;
  Execution& execution_;
  base::MemoryReservation memory_;
  std::vector<logql::Series> series_;
  std::size_t next_ = 0;
  std::uint64_t sequence_ = 0;
};

// --- logql_chart

struct ChartRange {
  std::optional<std::int64_t> first_ns;
  std::optional<std::int64_t> last_ns;
};

// Ends that the query leaves open are those of the samples.
logql::Steps chart_steps(const MetricQuery& query, const ChartRange& given,
                         const std::vector<logql::ScanSlices>& scans, std::int64_t now_ns) {
  ChartRange seen;
  for (std::size_t i = 0; i < scans.size(); ++i)
    for (const auto& [labels, slices] : scans[i])
      for (const logql::Slice& slice : slices) {
        const std::int64_t ns =
            logql::saturated(logql::WideNs{slice.end_ns} + query.scans[i].aggregation->offset_ns);
        seen = {std::min(ns, seen.first_ns.value_or(ns)), std::max(ns, seen.last_ns.value_or(ns))};
      }
  const std::int64_t last_ns =
      given.last_ns.value_or(seen.last_ns.value_or(given.first_ns.value_or(now_ns)));
  const std::int64_t first_ns =
      std::min(given.first_ns.value_or(seen.first_ns.value_or(last_ns)), last_ns);
  const std::int64_t step_ns = fitted_logql_step(query.steps.step_ns, first_ns, last_ns);
  const auto rounded_up = [&](logql::WideNs ns) {
    const logql::WideNs up = ns + logql::phase_of(-ns, step_ns);
    return logql::saturated(up > INT64_MAX ? up - step_ns : up);
  };
  return {rounded_up(first_ns), rounded_up(last_ns), step_ns};
}

class ChartRows final : public Operator {
 public:
  ChartRows(OperatorPtr input, MetricQuery query, ChartRange range, Execution& execution)
      : input_(std::move(input)),
        query_(std::move(query)),
        range_(range),
        execution_(execution),
        memory_(execution.memory) {}

  Result<std::optional<event::EventBatch>> next() override {
    TRY(execution_.cancellation.check());
    if (input_ != nullptr) TRY(evaluate_all());
    std::vector<std::int64_t> times;
    for (; step_ < step_count_ && times.size() < kChartBatchRows; ++step_)
      times.push_back(logql::saturated(query_.steps.start_ns +
                                       logql::WideNs{query_.steps.step_ns} * logql::WideNs{step_}));
    if (times.empty() || series_.empty()) return std::optional<event::EventBatch>();
    event::EventBatch batch(times.size());
    std::vector<event::Field> fields{
        {std::string(event::kTime), event::Column::timestamps(times), true}};
    for (const logql::Series& series : series_)
      fields.push_back({logql::series_name(series.labels), column_of(series, times), true});
    batch.replace_fields(std::move(fields));
    batch.set_ordered(true);
    batch.set_sequence(sequence_++);
    return std::optional(std::move(batch));
  }

 private:
  Result<> evaluate_all() {
    auto slices = TRY(read_scan_groups(*input_, query_.scans, 0, execution_, memory_));
    input_.reset();
    query_.steps = chart_steps(query_, range_, slices, execution_.now_ns);
    step_count_ = TRY(logql::count_steps(query_.steps));
    execution_.fitted_span_ns = query_.steps.step_ns;
    if (!query_.scans.empty() && query_.steps.step_ns > smallest_logql_range(query_.scans))
      execution_.hints.add(fmt::format(
          "this time range needs a step of {0}, so shorter ranges skip events; [{0}] covers all",
          base::duration_text(query_.steps.step_ns)));
    series_ = TRY(evaluate_metric(query_, std::move(slices), execution_, memory_));
    const std::size_t cells = series_.size() * std::min(step_count_, kChartBatchRows);
    if (!memory_.resize(memory_.bytes() + cells * sizeof(double)))
      return out_of_memory(execution_.memory, "LogQL");
    return {};
  }

  // Counts are ints, as in other timecharts.
  event::ColumnPtr column_of(const logql::Series& series, const std::vector<std::int64_t>& times) {
    const bool is_whole = std::ranges::all_of(series.points, [](const logql::Point& point) {
      return std::abs(point.value) < 1e15 && point.value == std::trunc(point.value);
    });
    event::ColumnBuilder values;
    auto point = std::ranges::lower_bound(series.points, times.front(), {}, &logql::Point::time_ns);
    for (const std::int64_t time_ns : times) {
      if (point == series.points.end() || point->time_ns != time_ns) {
        values.append_null();
        continue;
      }
      const double value = (point++)->value;
      if (!std::isfinite(value)) execution_.hints.add("NaN and infinite values are shown as null");
      if (is_whole)
        values.append_int(static_cast<std::int64_t>(value));
      else
        values.append_float(value);
    }
    return values.finish();
  }

  OperatorPtr input_;
  MetricQuery query_;
  const ChartRange range_;
  Execution& execution_;
  base::MemoryReservation memory_;
  std::vector<logql::Series> series_;
  std::size_t step_count_ = 0;
  std::size_t step_ = 0;
  std::uint64_t sequence_ = 0;
};

// --- Both

class LogqlSeriesCommand final : public LogqlCommand {
 public:
  LogqlSeriesCommand(LogqlArguments given, MetricQuery query)
      : LogqlCommand(std::move(given)), query_(std::move(query)) {}

  static Result<LogqlCommandPtr> make(LogqlArguments given) {
    const logql::ExprPtr expr = TRY(logql::parse(given.texts.front()));
    const auto series_max =
        given.value_or("series_max", static_cast<std::int64_t>(spl2::LogqlOptions().series_max));
    const logql::Steps steps{given.number("start"), given.number("end"),
                             given.value_or<std::int64_t>("step", 1)};
    if (std::holds_alternative<logql::LogQuery>(expr->node) || series_max < 0 || steps.step_ns <= 0)
      return Error{ErrorCode::kInvalidArgument,
                   given.word + " needs a metric query, and a positive step and limit"};
    TRY(logql::count_steps(steps));
    return LogqlCommandPtr(std::make_shared<LogqlSeriesCommand>(
        std::move(given),
        MetricQuery{expr, logql::plan_scans(*expr), steps, static_cast<std::size_t>(series_max)}));
  }

  spl2::Traits traits() const override { return spl2::UsualTraits::kReshapes; }

  spl2::FieldUse fields() const override {
    spl2::FieldUse use{.reads = scan_group_columns(), .optional_reads = scan_group_columns()};
    use.is_timechart = is_chart();
    if (is_chart()) return use;
    use.output = spl2::FieldUse::Output::kFixed;
    use.writes = point_columns();
    return use;
  }

  LogqlCommandPtr for_time_range(std::int64_t from_ns, std::int64_t to_ns) const override {
    if (!is_chart()) return nullptr;
    MetricQuery query = query_;
    query.steps.step_ns = fitted_logql_step(query.steps.step_ns, from_ns, to_ns);
    LogqlArguments fitted = arguments();
    fitted.options["step"] = query.steps.step_ns;
    return std::make_shared<LogqlSeriesCommand>(std::move(fitted), std::move(query));
  }

  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& context,
                                     Execution& execution) const override {
    if (!is_chart())
      return OperatorPtr(std::make_unique<PointRows>(std::move(input), query_, execution));
    // The engine has moved the start back by the lookback.
    ChartRange range;
    if (context.from_ns)
      range.first_ns =
          logql::saturated(logql::WideNs{*context.from_ns} + logql_lookback(query_.scans));
    if (context.to_ns)
      range.last_ns = logql::saturated(logql::WideNs{*context.to_ns} - 1);
    else if (context.from_ns && context.reads_store)
      range.last_ns = context.now_ns;
    return OperatorPtr(std::make_unique<ChartRows>(std::move(input), query_, range, execution));
  }

 private:
  bool is_chart() const { return arguments().word == "logql_chart"; }

  const MetricQuery query_;
};

bool parse_logql_series(spl2::Context& context, std::string_view word,
                        std::vector<spl2::Command>& commands) {
  if (word == "logql_chart")
    return parse_logql_command(context, word, 1, {"step", "series_max"}, LogqlSeriesCommand::make,
                               commands);
  return parse_logql_command(context, word, 1, {"start", "end", "step", "series_max"},
                             LogqlSeriesCommand::make, commands);
}

}  // namespace

extern constexpr CommandWords kLogqlSeriesWords = {
    {"logql_series", parse_logql_series, false, "QUERY start=NS end=NS step=NS",
     R"q("vector(1)" start=0 end=2 step=1)q", "returns the points of a LogQL metric query"},
    {"logql_chart", parse_logql_series, false, "QUERY step=NS", R"q("vector(1)" step=1000)q",
     "returns a LogQL metric query as a timechart"},
};

}  // namespace lynxdb::query
