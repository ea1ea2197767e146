#include "query/engine/plan/plan.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/cache/cacheable_shard.h"
#include "query/engine/cache/summary_shard.h"
#include "query/engine/plan/attached_values.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/plan/fragment_text.h"
#include "query/engine/plan/late_decoding.h"
#include "query/engine/plan/like_case.h"
#include "query/engine/plan/store_shortcuts.h"
#include "query/engine/plan/view_states.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {

bool is_aggregating(const spl2::Command& command) { return spl2::traits_of(command).aggregates(); }

bool rereads(const spl2::Command& command) {
  if (const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node))
    return facets->mode == spl2::SpotlightMode::kOnset;
  const auto* patterns = std::get_if<spl2::PatternsCommand>(&command.node);
  return (patterns != nullptr && patterns->previous_ns != 0) ||
         spl2::is_any_of<spl2::CompareCommand, spl2::ContextCommand>(command);
}

bool reverses_ties(const Plan& plan, std::size_t sort, bool newest_first) {
  if (plan.sources.empty() || std::ranges::any_of(plan.sources, &spl2::SourceName::cte))
    return false;
  for (std::size_t i = 0; i < sort; ++i) {
    const spl2::Command& command = plan.commands[i].command;
    const spl2::Traits traits = spl2::traits_of(command);
    const bool picks_rows = traits.keeps_order() && traits.count == spl2::Traits::Count::kFewer;
    if (std::holds_alternative<spl2::ContextCommand>(command.node))
      newest_first = true;
    else if (!picks_rows && !keeps_row_count(command))
      return false;
  }
  const spl2::SortKey& last =
      std::get<spl2::SortCommand>(plan.commands[sort].command.node).keys.back();
  return last.field == event::kTime && last.descending != newest_first;
}

bool has_later_ties_first(const Plan& plan, std::size_t place, bool newest_first) {
  bool is_later_first = newest_first;
  for (std::size_t i = 0; i < place; ++i) {
    const spl2::Command& command = plan.commands[i].command;
    if (std::holds_alternative<spl2::ReverseCommand>(command.node) ||
        (std::holds_alternative<spl2::SortCommand>(command.node) &&
         reverses_ties(plan, i, newest_first)))
      is_later_first = !is_later_first;
    else if (std::holds_alternative<spl2::ContextCommand>(command.node))
      is_later_first = true;
    else if (is_aggregating(command))  // Groups have the same order from every source.
      is_later_first = false;
  }
  return is_later_first;
}

namespace {

// Aggregates whose result says nothing about the order of rows.
bool ignores_order(const spl2::Aggregate& aggregate) {
  static constexpr std::array<std::string_view, 16> kNames{
      "avg",   "count", "dc",     "estdc", "max",   "min",    "mode", "perc",
      "range", "stdev", "stdevp", "sum",   "sumsq", "values", "var",  "varp"};
  return aggregate.function.starts_with("per_") ||
         std::ranges::count(kNames, aggregate.function) > 0;
}

bool all_ignore_order(const std::vector<spl2::Aggregate>& aggregates) {
  return std::ranges::all_of(aggregates, ignores_order);
}

// Whether the command may get its rows in any order. `behind`: those behind it may.
bool takes_any_order(const spl2::Command& command, bool behind) {
  if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
    return all_ignore_order(stats->aggregates);
  if (const auto* timechart = std::get_if<spl2::TimechartCommand>(&command.node))
    return all_ignore_order(timechart->aggregates);
  if (const auto* eventstats = std::get_if<spl2::EventstatsCommand>(&command.node))
    return behind && all_ignore_order(eventstats->aggregates);
  if (is_transform(command) || std::holds_alternative<spl2::JoinCommand>(command.node) ||
      spl2::arguments_of<spl2::FillnullCommand>(command) != nullptr)
    return behind;
  if (const CommandDescriptor* descriptor = find_descriptor(command))
    return is_aggregating(command) && descriptor->ignores_row_order();
  // Counts, ordered by their values.
  return is_aggregating(command);
}

// Gives whether the source's rows may come in any order.
bool allow_any_order(PlannedCommands& commands, bool any_order) {
  for (std::size_t i = commands.size(); i-- > 0;) {
    const spl2::Command& command = commands[i].command;
    const bool of_input = takes_any_order(command, any_order);
    if (std::holds_alternative<spl2::StatsCommand>(command.node))
      commands[i].any_order = any_order;
    else if (!is_transform(command) && !is_aggregating(command))
      commands[i].any_order = of_input;
    any_order = of_input;
  }
  return any_order;
}

// Rewrites that change the cost of the commands, and never their answer.
void rewrite_commands(Plan& plan, const FieldSet& needed, std::int64_t now_ns) {
  if (base::is_enabled(base::Shortcut::kFoldConditions)) fold_conditions(plan.commands, now_ns);
  if (base::is_enabled(base::Shortcut::kFilterPushdown)) push_down_filters(plan.commands);
  if (base::is_enabled(base::Shortcut::kLikeCase) &&
      std::ranges::none_of(plan.sources, &spl2::SourceName::cte))
    ignore_case_instead_of_changing_it(plan.commands);
  if (base::is_enabled(base::Shortcut::kSortLimit)) limit_sorts(plan.commands);
  if (base::is_enabled(base::Shortcut::kDeadEvals)) drop_dead_evals(plan.commands, needed);
  narrow_descriptors(plan.commands, needed);
}

// Counting templates needs few of the stored values, but a sample needs all of its own.
void defer_samples(Plan& plan, const QueryOptions& options, const PlanContext& context) {
  if (!options.newest_first || context.is_fragment || context.reads_view ||
      context.level < base::FeatureLevel::kLevel11 || plan.sources.empty() ||
      std::ranges::any_of(plan.sources, &spl2::SourceName::cte) ||
      !base::is_enabled(base::Shortcut::kTextWindows))
    return;
  const auto is_repeatable_filter = [](const PlannedCommand& planned) {
    return std::holds_alternative<spl2::SearchCommand>(planned.command.node) ||
           (is_filter(planned.command) && depends_only_on_events(planned.command));
  };
  const auto at = std::ranges::find_if_not(plan.commands, is_repeatable_filter);
  if (at == plan.commands.end()) return;
  auto* patterns = std::get_if<spl2::PatternsCommand>(&at->command.node);
  if (patterns == nullptr || !patterns->has_samples || patterns->previous_ns != 0) return;
  const FieldSet behind = needed_along({at + 1, plan.commands.end()}, context.needed).front();
  if (behind.may_read("sample")) {
    // A word search has built the lines already.
    const auto reads_lines = [](const PlannedCommand& planned) {
      return fields_before(planned.command, {}).may_read(event::kRaw);
    };
    if (context.has_private_filter || std::any_of(plan.commands.begin(), at, reads_lines)) return;
    plan.patterns = *patterns;
    patterns->similar = 0;
  }
  patterns->has_samples = false;
}

// Files end where their events end, not now.
void fit_to_time_range(PlannedCommands& commands, const QueryOptions& options) {
  if (!options.from_ns || (!options.to_ns && !options.newest_first)) return;
  for (PlannedCommand& planned : commands)
    if (const CommandDescriptor* descriptor = find_descriptor(planned.command))
      if (auto fitted =
              descriptor->for_time_range(*options.from_ns, options.to_ns.value_or(options.now_ns)))
        planned.command.node = spl2::DescriptorCommand{std::move(fitted)};
}

void find_shapes(Plan& plan, spl2::Pipeline start, const ShapeOfCte& cte) {
  start.commands.clear();
  start.sources = plan.sources;
  plan.shapes.push_back(shape_of(start, cte));
  for (const PlannedCommand& planned : plan.commands)
    plan.shapes.push_back(shape_after(planned.command, plan.shapes.back(), cte));
}

void find_shard_part(Plan& plan) {
  if (plan.sources.empty()) return;
  while (plan.transforms < plan.commands.size() &&
         is_transform(plan.commands[plan.transforms].command))
    ++plan.transforms;
  plan.partial_aggregation = plan.transforms < plan.commands.size() &&
                             is_aggregating(plan.commands[plan.transforms].command);
}

// The range counts as one more whole filter, so a store that applies it need not deliver `_time`.
void narrow_to_time_range(ScanRequest& scan, const QueryOptions& options) {
  if (!options.from_ns && !options.to_ns) return;
  scan.from_ns = std::max(scan.from_ns, options.from_ns.value_or(scan.from_ns));
  scan.to_ns = std::min(scan.to_ns, options.to_ns.value_or(scan.to_ns));
  scan.rows_wanted = 0;  // Rows outside the range do not count.
  if (!scan.add_field(std::string(event::kTime))) return;
  if (!options.newest_first || !base::is_enabled(base::Shortcut::kScanFilters) ||
      !base::is_enabled(base::Shortcut::kWholeFilters))
    return;
  ++scan.whole_filters;
  scan.only_filtered_by.emplace_back(event::kTime);
}

// What the source is asked. The commands are final by now.
void plan_scan(Plan& plan, const QueryOptions& options, const PlanContext& context) {
  if (options.newest_first) plan_store_shortcuts(plan, context.needed, options.now_ns);
  plan.whole_filters = plan.scan.whole_filters;
  request_attached_values(plan, context.searches_other_scans);
  request_view_states(plan);
  if (options.describes_shards) describe_shard(plan, options);
  if (options.describes_shards && !context.has_private_filter) describe_limit(plan);
  plan_late_fields(plan, options, context);
  narrow_to_time_range(plan.scan, options);
  if (!options.newest_first || !plan.partial_aggregation || context.reads_view) return;
  std::vector<spl2::Command> shard;
  for (std::size_t i = plan.whole_filters; i <= plan.transforms; ++i)
    shard.push_back(plan.commands[i].command);
  request_rounded_times(shard, plan.scan);
}

}  // namespace

FieldSet fields_of_sub(const spl2::Command& command, const FieldSet& needed) {
  return std::holds_alternative<spl2::JoinCommand>(command.node) ? fields_before(command, needed)
                                                                 : needed;
}

std::vector<spl2::SourceName> sources_of(const spl2::Pipeline& pipeline,
                                         const std::vector<spl2::SourceName>& default_sources) {
  if (!pipeline.commands.empty() && spl2::makes_rows(pipeline.commands.front())) return {};
  if (!pipeline.sources.empty()) return pipeline.sources;
  if (!default_sources.empty()) return default_sources;
  return {{"main", false, false, {}}};
}

FieldSet printed_fields(const Shape& shape) {
  return shape.columns ? FieldSet::of(*shape.columns) : FieldSet::everything();
}

std::vector<FieldSet> needed_along(const PlannedCommands& commands, const FieldSet& needed) {
  std::vector<FieldSet> along(commands.size() + 1, needed);
  for (std::size_t i = commands.size(); i-- > 0;)
    along[i] = fields_before(commands[i].command, along[i + 1]);
  return along;
}

Result<Plan> make_plan(const spl2::Pipeline& pipeline, const QueryOptions& options,
                       const PlanContext& context) {
  Plan plan;
  for (const spl2::Command& command : pipeline.commands)
    plan.commands.push_back({.command = command});
  plan.sources = sources_of(pipeline, context.default_sources);

  rewrite_commands(plan, context.needed, options.now_ns);
  defer_samples(plan, options, context);
  const bool any_order = base::is_enabled(base::Shortcut::kAnyOrder) &&
                         allow_any_order(plan.commands, context.any_order);
  if (any_order) base::note_taken(base::Shortcut::kAnyOrder);
  plan.scan = scan_request(plan.commands, context.needed, options.now_ns);
  plan.scan.any_order = any_order && !plan.sources.empty();
  plan.scan.level = context.level;
  plan.scan.sums_view_rows = context.reads_view && sums_view_rows(pipeline);
  find_shapes(plan, pipeline, context.cte);
  find_shard_part(plan);

  fit_to_time_range(plan.commands, options);
  if (context.bind_tables) TRY(context.bind_tables(plan.commands, context.needed));
  plan.needed = needed_along(plan.commands, context.needed);
  plan_scan(plan, options, context);
  return plan;
}

}  // namespace lynxdb::query
