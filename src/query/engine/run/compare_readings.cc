// The same commands over the query's time range and over an earlier one.
#include <algorithm>
#include <utility>

#include "data/event/time/time_expression.h"
#include "query/engine/operators/compare.h"
#include "query/engine/operators/pattern_rows.h"
#include "query/engine/plan/plan.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/run/rereading.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/spl2/descriptor.h"

namespace lynxdb::query {
namespace {

// The search without `earliest=` and the like, which narrow `range` instead. Null: nothing is left.
spl2::SearchPtr take_time_bounds(const spl2::SearchPtr& search, std::int64_t now_ns,
                                 Stretch& range) {
  using enum spl2::Op;
  if (search->kind == spl2::SearchKind::kAnd) {
    spl2::SearchExpr rest{.kind = search->kind};
    for (const spl2::SearchPtr& arg : search->args)
      if (spl2::SearchPtr kept = take_time_bounds(arg, now_ns, range))
        rest.args.push_back(std::move(kept));
    if (rest.args.size() < 2) return rest.args.empty() ? nullptr : rest.args.front();
    return std::make_shared<const spl2::SearchExpr>(std::move(rest));
  }
  const spl2::Op op = search->op;
  if (search->kind != spl2::SearchKind::kCompare || search->field != event::kTime || op == kEq ||
      op == kNe)
    return search;
  const std::optional<std::int64_t> ns =
      event::try_time_expression(search->values.front().text, now_ns);
  if (!ns) return search;
  const std::int64_t bound = shifted_time(*ns, op == kGt || op == kLe ? 1 : 0);
  if (op == kGt || op == kGe)
    range.from_ns = std::max(range.from_ns, bound);
  else
    range.to_ns = std::min(range.to_ns, bound);
  return nullptr;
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
  const Reading earlier{now.commands,
                        {shift.earlier(now.range.from_ns), shift.earlier(now.range.to_ns)}};
  return std::vector<OpenPipeline>{std::bind_front(parts.open, now),
                                   std::bind_front(parts.open, earlier)};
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
    if (command.by && !command.long_format) pairing.series_max = command.limit;
    pairing.all_are_counts = command.by && pairing.counts.size() == command.aggregates.size();
  }
  void operator()(const spl2::RenameCommand& command) const {
    for (const auto& pair : command.pairs) {
      std::ranges::replace(pairing.keys, pair.from, pair.to);
      if (pairing.counts.erase(pair.from) > 0) pairing.counts.insert(pair.to);
    }
  }
};

void hint_at_false_pairs(const std::vector<spl2::Command>& commands, bool has_keys, Hints& hints) {
  const auto groups = std::ranges::find_if(commands, is_aggregating);
  if (groups == commands.end() && !has_keys)
    hints.add("compare pairs events only by their position; put stats or patterns before it");
  const auto drops_groups = [](const spl2::Command& command) {
    const auto* top = std::get_if<spl2::TopCommand>(&command.node);
    const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node);
    return (top != nullptr && top->limit != 0) || (facets != nullptr && facets->limit != 0) ||
           is_filter(command) || command.name == "head" || command.name == "tail";
  };
  if (const auto found = std::find_if(groups, commands.end(), drops_groups);
      found != commands.end())
    hints.add(
        "a row that " + found->name +
        " leaves out on one side counts as new or gone; to avoid that, compare right after stats");
}

}  // namespace

Result<OperatorPtr> open_rereading(const spl2::CompareCommand& command, const Rereading& parts) {
  Pairing pairing;
  for (const spl2::Command& before : parts.before.commands)
    std::visit(PairingAfter{pairing, spl2::field_use(before)}, before.node);
  if (!command.by.empty()) pairing.keys = command.by;
  hint_at_false_pairs(parts.before.commands, !pairing.keys.empty(), parts.execution.hints);
  pairing.shift = {command.shift_ns, TRY(zone_named(command.zone))};
  const auto answers = TRY(both_times(parts, pairing.shift));
  return compare_answers(answers[0], answers[1], pairing, parts.execution);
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
