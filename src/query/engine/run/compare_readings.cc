// The same commands over the query's time range and over an earlier one.
#include <algorithm>
#include <utility>

#include "query/engine/operators/compare.h"
#include "query/engine/operators/pattern_rows.h"
#include "query/engine/plan/plan.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/run/rereading.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/spl2/commands/series_cut.h"
#include "query/spl2/descriptor.h"

namespace lynxdb::query {
namespace {

// The search without `earliest=` and the like, which narrow `range` instead. Null: nothing is left.
spl2::SearchPtr take_time_bounds(const spl2::SearchPtr& search, std::int64_t now_ns,
                                 Stretch& range) {
  if (search->kind == spl2::SearchKind::kAnd) {
    spl2::SearchExpr rest{.kind = search->kind};
    for (const spl2::SearchPtr& arg : search->args)
      if (spl2::SearchPtr kept = take_time_bounds(arg, now_ns, range))
        rest.args.push_back(std::move(kept));
    if (rest.args.size() < 2) return rest.args.empty() ? nullptr : rest.args.front();
    return std::make_shared<const spl2::SearchExpr>(std::move(rest));
  }
  return take_time_bound(*search, now_ns, range.from_ns, range.to_ns) ? nullptr : search;
}

// The current one, then the earlier one.
Result<std::vector<OpenPipeline>> both_times(const Rereading& parts, const TimeShift& shift) {
  Reading now{{}, parts.before.range};
  bool is_leading = true;
  for (spl2::Command command : parts.before.commands) {
    is_leading = is_leading && is_filter(command);
    auto* search = is_leading ? std::get_if<spl2::SearchCommand>(&command.node) : nullptr;
    if (search != nullptr)
      search->expr = take_time_bounds(search->expr, parts.options.now_ns, now.range);
    if (search == nullptr || search->expr != nullptr) now.commands.push_back(std::move(command));
  }
  if (now.range.from_ns == INT64_MIN)
    return Error{ErrorCode::kInvalidArgument, "a comparison needs a time range with a start",
                 "--since 1h, or earliest=-1h at the start of the query"};
  if (now.range.to_ns == INT64_MAX) now.range.to_ns = parts.options.now_ns;
  now.series = parts.before.series;
  now.shared_series = parts.before.shared_series;
  Reading earlier = now;
  earlier.range = {shift.earlier(now.range.from_ns), shift.earlier(now.range.to_ns)};
  return std::vector<OpenPipeline>{std::bind_front(parts.open, now),
                                   std::bind_front(parts.open, earlier)};
}

bool chooses_series(const spl2::Command& command) {
  const auto* chart = std::get_if<spl2::TimechartCommand>(&command.node);
  return chart != nullptr && chart->by && !chart->long_format && chart->limit != 0;
}

// Makes the timechart at `place` keep, in both periods, the series that it keeps in either.
Result<> share_series(Rereading& parts, std::size_t place, const TimeShift& shift) {
  Rereading probe = parts;
  probe.before.commands.resize(place + 1);
  // Then its columns are named as their series, but for the series `_time`.
  auto& plain = std::get<spl2::TimechartCommand>(probe.before.commands.back().node);
  plain.aggregates.resize(1);
  plain.use_other = plain.use_null = false;
  std::set<std::string> series;
  const std::vector<OpenPipeline> periods = TRY(both_times(probe, shift));
  for (const OpenPipeline& open : periods) {
    const OperatorPtr rows = TRY(open());
    while (const std::optional<event::EventBatch> batch = TRY(rows->next()))
      for (const event::Field& field : batch->fields())
        if (field.name != event::kTime) series.insert(field.name);
  }
  if (series.contains(plain.aggregates.front().output + ": _time")) series.emplace(event::kTime);
  std::get<spl2::TimechartCommand>(parts.before.commands[place].node).limit = 0;
  parts.before.shared_series[plain.by->span.offset].assign_range(series);
  return {};
}

struct PairingAfter {
  Pairing& pairing;
  const spl2::FieldUse use;

  void operator()(const auto& /*node*/) const {
    if (!use.keys.empty() || (use.output == spl2::FieldUse::Output::kFixed && !use.keeps_keys))
      pairing = {use.keys, std::set<std::string>(use.counts.begin(), use.counts.end())};
  }
  void operator()(const spl2::StatsCommand& command) const {
    pairing = {};
    for (const spl2::ByKey& key : command.by) pairing.keys.push_back(key.output);
    for (const spl2::Aggregate& each : command.aggregates)
      if (each.function == "count" || each.function == "dc" || each.function == "estdc" ||
          each.function == "sum")
        pairing.counts.insert(each.output);
  }
  void operator()(const spl2::TimechartCommand& command) const {
    (*this)(spl2::StatsCommand{command.aggregates, {}});
    pairing.keys.emplace_back(event::kTime);
    if (command.by && command.long_format) pairing.keys.push_back(command.by->output);
    pairing.all_are_counts = command.by && pairing.counts.size() == command.aggregates.size();
  }
  void operator()(const spl2::RenameCommand& command) const {
    for (const auto& pair : command.pairs) {
      std::ranges::replace(pairing.keys, pair.from, pair.to);
      if (pairing.counts.erase(pair.from) > 0) pairing.counts.insert(pair.to);
    }
  }
};

// The expression with which chart or top applies its limit (series_cut.h), or null.
auto cut_in(auto& command)
    -> decltype(&std::get<spl2::EvalCommand>(command.node).assignments[0].expr) {
  if (auto* eval = std::get_if<spl2::EvalCommand>(&command.node))
    for (auto& each : eval->assignments)
      if (each.field == spl2::kGroupState && each.expr->name == "if" && each.expr->args.size() == 3)
        return &each.expr;
  return nullptr;
}

// As share_series(), for the chart or top whose cut is at `place`.
Result<> share_cut(Rereading& parts, std::size_t place, const TimeShift& shift) {
  constexpr std::size_t kSharedMax = 100'000;
  spl2::ExprPtr& cut = *cut_in(parts.before.commands[place]);
  Rereading probe = parts;
  probe.before.commands.resize(place + 1);
  probe.before.commands.push_back({spl2::EvalCommand{{{"_key", cut->args[2], cut->span}}}, "eval"});
  std::set<std::string> kept;
  bool is_any_cut = false;
  const std::vector<OpenPipeline> periods = TRY(both_times(probe, shift));
  for (const OpenPipeline& open : periods) {
    const OperatorPtr rows = TRY(open());
    while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
      const auto states = batch->column_or_nulls(spl2::kGroupState);
      const auto keys = batch->column_or_nulls("_key");
      for (std::size_t row = 0; row < batch->rows(); ++row)
        if (event::sort_compare(states->view(row), event::ValueView::integer(spl2::kGroupCut)) == 0)
          is_any_cut = true;
        else if (kept.size() <= kSharedMax)
          kept.insert(event::text(keys->view(row)));
    }
  }
  if (!is_any_cut || kept.empty()) return {};
  if (kept.size() > kSharedMax)
    return Error{ErrorCode::kInvalidArgument, "chart or top keeps over 100,000 values to compare",
                 "give it limit=0, or a lower limit"};
  spl2::Expr is_kept{.kind = spl2::ExprKind::kIn, .args = {cut->args[2]}};
  for (const std::string& key : kept) is_kept.args.push_back(spl2::literal_node(key));
  spl2::Expr state = *cut;
  state.args = {spl2::node_of(std::move(is_kept)), spl2::literal_node(spl2::kGroupKeptInBoth),
                spl2::literal_node(spl2::kGroupCut)};
  spl2::Expr shared = *cut;
  shared.args[1] = spl2::node_of(std::move(state));
  cut = spl2::node_of(std::move(shared));
  return {};
}

void hint_at_false_pairs(const std::vector<spl2::Command>& commands, bool has_keys, Hints& hints) {
  const auto groups = std::ranges::find_if(commands, is_aggregating);
  if (groups == commands.end() && !has_keys)
    hints.add("compare pairs events only by their position; put stats or patterns before it");
  const auto drops_groups = [](const spl2::Command& command) {
    const auto* top = std::get_if<spl2::TopCommand>(&command.node);
    const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node);
    return (top != nullptr && top->limit != 0 && top->limit != spl2::kTopAll) ||
           (facets != nullptr && facets->limit != 0) || is_filter(command) ||
           command.name == "head" || command.name == "tail";
  };
  if (const auto found = std::find_if(groups, commands.end(), drops_groups);
      found != commands.end())
    hints.add(
        "a row that " + found->name +
        " leaves out on one side counts as new or gone; to avoid that, compare right after stats");
}

}  // namespace

Result<OperatorPtr> open_rereading(const spl2::CompareCommand& command, const Rereading& parts) {
  const std::vector<spl2::Command>& commands = parts.before.commands;
  Pairing pairing;
  for (const spl2::Command& before : commands)
    std::visit(PairingAfter{pairing, spl2::field_use(before)}, before.node);
  if (!command.by.empty()) pairing.keys = command.by;
  hint_at_false_pairs(commands, !pairing.keys.empty(), parts.execution.hints);
  pairing.shift = {command.shift_ns, TRY(zone_named(command.zone))};
  const auto compare = [&](const Rereading& each) -> Result<OperatorPtr> {
    const auto answers = TRY(both_times(each, pairing.shift));
    return compare_answers(answers[0], answers[1], pairing, parts.execution);
  };
  const auto chooses = [](const spl2::Command& each) {
    return chooses_series(each) || cut_in(each) != nullptr;
  };
  // Right behind a lone timechart its columns tell whether both periods chose alike, as most do.
  if (std::ranges::count_if(commands, chooses) == 1 && chooses_series(commands.back())) {
    pairing.series_max = std::get<spl2::TimechartCommand>(commands.back().node).limit;
    if (OperatorPtr rows = TRY(compare(parts))) return rows;
    pairing.series_max = 0;
  }
  Rereading shared = parts;
  for (std::size_t i = 0; i < commands.size(); ++i)
    if (chooses(commands[i]))
      TRY((chooses_series(commands[i]) ? share_series : share_cut)(shared, i, pairing.shift));
  return compare(shared);
}

Result<OperatorPtr> open_rereading(const spl2::PatternsCommand& command, const Rereading& parts) {
  Rereading templates = parts;
  spl2::PatternsCommand each_time = command;
  each_time.similar = 0;
  each_time.previous_ns = 0;
  templates.before.commands.push_back({std::move(each_time), "patterns"});
  const TimeShift shift{command.previous_ns, TRY(zone_named(command.zone))};
  auto answers = TRY(join_templates(TRY(both_times(templates, shift)), command, parts.execution));
  Pairing pairing{
      .keys = command.by, .all_are_counts = true, .shift = shift, .is_of_patterns = true};
  pairing.keys.emplace_back("pattern");
  return compare_answers([&] { return std::move(answers[0]); },
                         [&] { return std::move(answers[1]); }, pairing, parts.execution);
}

}  // namespace lynxdb::query
