#include "query/engine/run/series_first.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/rows/lists.h"
#include "query/expression/compile.h"
#include "query/groups/keys/group_table_interner.h"

namespace lynxdb::query {
namespace {

using spl2::ExprKind;
using spl2::ExprPtr;
using spl2::field_node;
using spl2::literal_node;
using spl2::node_of;

// In one batch. So many also tell that the filters keep enough to be worth running twice.
constexpr std::size_t kManySeries = 4096;
constexpr std::size_t kWatchedBatches = 8;
constexpr std::uint64_t kShownSeriesMax = 100;
constexpr const char* kSeriesColumn = "_timechart_series";
constexpr const char* kTotalColumn = "_timechart_total";

class ManySeriesWatch final : public SeriesWatch {
 public:
  explicit ManySeriesWatch(ExpressionPtr series) : series_(std::move(series)) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    if (batch.rows() < many_ || batches_++ >= kWatchedBatches ||
        !has_many(series_->evaluate(batch)))
      return batch;
    gave_up_ = true;
    return Error{ErrorCode::kCancelled, "timechart: too many series for one reading"};
  }
  std::string_view command() const override { return "timechart"; }
  bool gave_up() const override { return gave_up_; }

 private:
  bool has_many(const event::ColumnPtr& column) const {
    if (may_have_lists(column)) return false;
    const event::Column& values = *column;
    if (values.kind() == event::Kind::kDictionary && values.dictionary()->size() < many_)
      return false;
    KeyInterner seen;
    std::vector<std::uint32_t> codes(std::min(values.size(), 4 * many_));
    seen.encode(values, 0, codes.size(), codes.data());
    return seen.size() >= many_;
  }

  const ExpressionPtr series_;
  const std::size_t many_ = base::threshold_of(base::Shortcut::kSeriesFirst, kManySeries);
  mutable std::atomic<std::size_t> batches_{0};
  mutable std::atomic<bool> gave_up_{false};
};

spl2::Command eval_command(std::string field, ExprPtr value) {
  return {spl2::EvalCommand{{{std::move(field), std::move(value), {}}}}, "eval"};
}

// The series in the order in which timechart would keep them; one may be null.
Reading totals_reading(const spl2::TimechartCommand& timechart, Reading reading) {
  spl2::Aggregate total = timechart.aggregates.front();
  total.output = kTotalColumn;
  if (total.function.starts_with("per_")) total.function = "sum";
  const spl2::ByKey series{timechart.by->expr, kSeriesColumn, timechart.by->span};
  reading.commands.push_back({spl2::StatsCommand{{total}, {series}}, "stats"});
  if (total.function == "sum")
    reading.commands.push_back(
        eval_command(kTotalColumn,
                     node_of({.kind = ExprKind::kCoalesce,
                              .args = {field_node(kTotalColumn), literal_node(std::int64_t{0})}})));
  reading.commands.push_back({spl2::SortCommand{{{kTotalColumn, true, {}}}}, "sort"});
  reading.commands.push_back({spl2::HeadCommand{timechart.limit + 1}, "head"});
  return reading;
}

Result<std::vector<event::Value>> largest_series(const spl2::TimechartCommand& timechart,
                                                 const Rereading& parts) {
  const OperatorPtr rows = TRY(parts.open(totals_reading(timechart, parts.before)));
  std::vector<event::Value> series;
  while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
    const event::Column& values = **batch->find(kSeriesColumn);
    for (std::size_t row = 0; row < batch->rows() && series.size() < timechart.limit; ++row)
      if (!values.is_null(row)) series.push_back(values.value(row));
  }
  return series;
}

// In plain SPL2, so that other nodes do the same. A list stays: each of its elements counts.
ExprPtr rest_as_one(const ExprPtr& value, std::span<const event::Value> kept,
                    std::span<const std::string> names) {
  spl2::Expr is_rest{.kind = ExprKind::kIn, .negated = true, .args = {value}};
  for (std::size_t i = 0; i < kept.size(); ++i) {
    is_rest.args.push_back(literal_node(names[i]));
    if (kept[i].type() == event::Type::kInt)
      is_rest.args.push_back(literal_node(event::ValueView(kept[i]).as_int()));
  }
  std::string rest = "rest";
  while (std::ranges::find(names, rest) != names.end()) rest += '_';
  const ExprPtr is_single =
      node_of({.kind = ExprKind::kCompare,
               .op = spl2::Op::kEq,
               .args = {node_of({.kind = ExprKind::kCall, .name = "mvcount", .args = {value}}),
                        literal_node(std::int64_t{1})}});
  const ExprPtr both =
      node_of({.kind = ExprKind::kAnd, .args = {is_single, node_of(std::move(is_rest))}});
  return node_of(
      {.kind = ExprKind::kCall, .name = "if", .args = {both, literal_node(rest), value}});
}

Result<OperatorPtr> open_twice(spl2::Command command, const Rereading& parts) {
  auto& timechart = std::get<spl2::TimechartCommand>(command.node);
  const std::vector<event::Value> kept = TRY(largest_series(timechart, parts));
  Reading reading = parts.before;
  reading.series.emplace();
  // Values of other types sort otherwise than their texts, and IN does not find all that print
  // alike.
  const auto is_plain = [](const event::Value& value) {
    return value.type() == event::Type::kString || value.type() == event::Type::kInt;
  };
  if (!kept.empty() && std::ranges::all_of(kept, is_plain)) {
    base::note_taken(base::Shortcut::kSeriesFirst);
    for (const event::Value& value : kept) reading.series->push_back(event::text(value));
    reading.commands.push_back(
        eval_command(kSeriesColumn, rest_as_one(timechart.by->expr, kept, *reading.series)));
    timechart.by = {field_node(kSeriesColumn), kSeriesColumn, timechart.by->span};
  }
  reading.commands.push_back(std::move(command));
  return parts.open(reading);
}

// Functions and patterns may cost more for a row than its group would.
bool is_cheap(const spl2::Expr& expr) {
  return expr.kind != ExprKind::kCall && expr.kind != ExprKind::kRegex &&
         std::ranges::all_of(expr.args, [](const ExprPtr& arg) { return is_cheap(*arg); });
}

bool is_cheap(const spl2::Command& command) {
  if (const auto* where = std::get_if<spl2::WhereCommand>(&command.node))
    return is_cheap(*where->expr);
  if (const auto* eval = std::get_if<spl2::EvalCommand>(&command.node))
    return std::ranges::all_of(eval->assignments,
                               [](const auto& each) { return is_cheap(*each.expr); });
  if (const CommandDescriptor* descriptor = find_descriptor(command))
    return !descriptor->is_costly();
  return !spl2::is_any_of<spl2::RexCommand, spl2::RegexCommand>(command);
}

}  // namespace

std::shared_ptr<const SeriesWatch> watch_series(const Plan& plan, std::int64_t now_ns) {
  if (!base::is_enabled(base::Shortcut::kSeriesFirst)) return nullptr;
  if (!plan.partial_aggregation || std::ranges::any_of(plan.sources, &spl2::SourceName::cte))
    return nullptr;
  const auto* timechart =
      std::get_if<spl2::TimechartCommand>(&plan.commands[plan.transforms].command.node);
  if (timechart == nullptr || !timechart->by || timechart->long_format || timechart->limit == 0 ||
      timechart->limit > kShownSeriesMax)
    return nullptr;
  // A total is the sum of the first aggregate's cells. Only these need no buckets for it.
  const std::string& function = timechart->aggregates.front().function;
  if (function != "count" && function != "sum") return nullptr;
  // Rows that have lost their time count for no series.
  for (const PlannedCommand& before : std::span(plan.commands).first(plan.transforms))
    if (!is_cheap(before.command) ||
        (!is_filter(before.command) && !commutes_with_time(before.command)))
      return nullptr;
  if (!is_cheap(*timechart->by->expr)) return nullptr;
  Result<ExpressionPtr> series =
      compile(*timechart->by->expr, now_ns, plan.shapes[plan.transforms].made);
  return series ? std::make_shared<ManySeriesWatch>(*std::move(series)) : nullptr;
}

OperatorPtr with_series_first(OperatorPtr ordinary, std::shared_ptr<const SeriesWatch> watch,
                              spl2::Command timechart, Rereading parts) {
  return make_operator([rows = std::move(ordinary), watch = std::move(watch),
                        timechart = std::move(timechart),
                        parts = std::move(parts)]() mutable -> NextBatch {
    Result<std::optional<event::EventBatch>> batch = rows->next();
    if (batch || watch == nullptr || !std::exchange(watch, nullptr)->gave_up()) return batch;
    rows.reset();
    TRY(parts.execution.cancellation.check());
    rows = TRY(open_twice(timechart, parts));
    return rows->next();
  });
}

}  // namespace lynxdb::query
