#include "query/engine/run/pipeline_builder.h"

#include <algorithm>

#include "platform/base/shortcuts.h"
#include "query/engine/logql/collapse.h"
#include "query/engine/operators/eventstats.h"
#include "query/engine/operators/join_ahead.h"
#include "query/engine/operators/natural_join.h"
#include "query/engine/operators/operators.h"
#include "query/engine/operators/whole_events.h"
#include "query/engine/plan/attached_values.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/plan/dedup_ahead.h"
#include "query/engine/plan/store_shortcuts.h"
#include "query/engine/plan/view_states.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/run/command_compiler.h"
#include "query/engine/run/lookup_session.h"
#include "query/engine/run/onset_window.h"
#include "query/engine/run/parallel.h"
#include "query/engine/run/pattern_samples.h"
#include "query/engine/run/rows_behind.h"
#include "query/engine/run/series_first.h"
#include "query/engine/stages/timechart_span.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/error_place.h"
#include "query/execution/operator_turns.h"
#include "query/spl2/printer.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

// A stored source narrowed to the query's time range.
class TimeRangeSource final : public Source {
 public:
  // `keeps_mark`: the pipeline understands kFilteredField.
  TimeRangeSource(SourcePtr source, TransformPtr range, bool keeps_mark)
      : source_(std::move(source)), range_(std::move(range)), keeps_mark_(keeps_mark) {}

  Result<std::optional<EventBatch>> next() override {
    std::optional<EventBatch> batch = TRY(source_->next());
    if (!batch) return batch;
    const bool is_narrowed =
        batch->find(kFilteredField) != nullptr && batch->find(event::kTime) == nullptr;
    if (!keeps_mark_) batch->remove(kFilteredField);
    if (is_narrowed) return batch;
    const std::uint64_t sequence = batch->sequence();
    const std::uint64_t next_sequence = batch->next_sequence();
    EventBatch rows = TRY(range_->apply(std::move(*batch)));
    rows.set_sequence(sequence, next_sequence);
    return std::optional<EventBatch>(std::move(rows));
  }
  void stop() override { source_->stop(); }
  Progress progress() const override { return source_->progress(); }
  std::vector<std::string> known_fields() const override { return source_->known_fields(); }

 private:
  SourcePtr source_;
  TransformPtr range_;
  bool keeps_mark_;
};

// Workers stop where whole events are built.
std::size_t end_of_parallel(const Plan& plan) {
  return plan.scan.late ? plan.late_end : plan.commands.size();
}

// No operator holds the rows of the workers back.
bool streams_rows(const Plan& plan) {
  return plan.transforms == plan.commands.size() ||
         std::holds_alternative<spl2::HeadCommand>(plan.commands[plan.transforms].command.node);
}

// The others only pass rows on, run pipelines of their own, or wait for the object store.
bool computes_in_turns(const spl2::Command& command) {
  if (std::holds_alternative<spl2::JoinCommand>(command.node)) return true;
  return !std::holds_alternative<spl2::HeadCommand>(command.node) &&
         spl2::subsearches_of(command).empty() && !runs_nested_commands(command) &&
         !is_logql_collapse(command) && !spl2::traits_of(command).writes();
}

// Counts the rows that workers feed to an aggregation.
TransformPtr input_counter(const StepCountersPtr& counters) {
  return make_transform([counters](EventBatch batch) {
    counters->rows_in += batch.rows();
    return batch;
  });
}

}  // namespace

PipelineBuilder::PipelineBuilder(std::shared_ptr<const spl2::Query> query,
                                 const QueryOptions& options, OpenSource open, Execution& execution)
    : query_(std::move(query)),
      ctes_(*query_),
      searches_other_scans_(searches_other_scans(*query_)),
      options_(options),
      open_(std::move(open)),
      execution_(execution),
      profile_(options.newest_first),
      hints_(*query_, options_, profile_, execution) {}

Shape PipelineBuilder::main_shape() const {
  Shape shape = shape_of(*query_->main, ctes_.lookup());
  if (main_view_ != nullptr && shape.type == ResultType::kEvents)
    shape.type = ResultType::kAggregate;
  return shape;
}

CompileContext PipelineBuilder::context(const spl2::Command& command, const Shape& before) const {
  // Files end where their events end, not now. Readings that are compared need the same span.
  const bool fits_events = std::holds_alternative<spl2::TimechartCommand>(command.node) &&
                           !options_.newest_first && !options_.to_ns && !is_reading_;
  return {.now_ns = options_.now_ns,
          .upstream_columns = before.made,
          .from_ns = fits_events ? std::nullopt : options_.from_ns,
          .to_ns = options_.to_ns,
          .newest_first = options_.newest_first,
          .reads_store = options_.newest_first,
          .command_span = command.span,
          .lookups = execution_.lookups};
}

CompileContext PipelineBuilder::context(const Plan& plan, std::size_t place) const {
  CompileContext result = context(plan.commands[place].command, plan.shapes[place]);
  result.newest_first = has_later_ties_first(plan, place, options_.newest_first);
  result.any_order = plan.commands[place].any_order;
  if (const auto* chart = std::get_if<spl2::TimechartCommand>(&plan.commands[place].command.node)) {
    if (chart->by && shared_series_.contains(chart->by->span.offset))
      result.series = shared_series_.at(chart->by->span.offset);
    else if (chart->by && series_ && !series_->empty())
      result.series = series_;
    const ScanRequest all;
    result.searched_from_ns = options_.from_ns;
    result.searched_to_ns = options_.to_ns;
    if (plan.scan.from_ns > std::max(all.from_ns, options_.from_ns.value_or(all.from_ns)))
      result.searched_from_ns = plan.scan.from_ns;
    if (plan.scan.to_ns < std::min(all.to_ns, options_.to_ns.value_or(all.to_ns)))
      result.searched_to_ns = plan.scan.to_ns;
  }
  result.first_rows = first_rows_behind(plan, place, [&](std::size_t i) {
    const spl2::Command& command = plan.commands[i].command;
    return compile_transform(command, context(command, plan.shapes[i]));
  });
  return result;
}

StepCountersPtr PipelineBuilder::step(const spl2::Command& command, std::string where) {
  return profile_.add_step(spl2::to_text(command), std::move(where));
}

Result<OperatorPtr> PipelineBuilder::open_main() {
  if (options_.find_view) main_view_ = TRY(options_.find_view(query_->main->sources));
  return open_pipeline(*query_->main, {printed_fields(main_shape())}, {});
}

// --- Checking
// ------------------------------------------------------------------------------------------

Result<> PipelineBuilder::check() {
  for (const spl2::Cte& cte : query_->ctes) TRY(check_pipeline(*cte.pipeline, {}));
  return check_pipeline(*query_->main, {});
}

Result<> PipelineBuilder::check_pipeline(const spl2::Pipeline& pipeline,
                                         const Sources& default_sources, const Shape& input) {
  TRY(check_single_writes(pipeline));
  const Sources sources = sources_of(pipeline, default_sources);
  std::vector<Shape> shapes = shapes_along(pipeline, sources, ctes_.lookup());
  for (std::size_t i = 0; pipeline.continues && i < shapes.size(); ++i)
    shapes[i] =
        i == 0 ? input : shape_after(pipeline.commands[i - 1], shapes[i - 1], ctes_.lookup());
  for (std::size_t i = 0; i < pipeline.commands.size(); ++i) {
    const spl2::Command& command = pipeline.commands[i];
    const Shape& shape = shapes[i];
    TRY(check_command(command, context(command, shape), execution_));
    hints_.check(command, shape, i + 1 == pipeline.commands.size());
    // The placeholder columns of a deferred command must not cause hints.
    Shape passed = shape;
    if (std::holds_alternative<spl2::DeferredCommand>(command.node)) passed.columns.reset();
    for (const spl2::PipelinePtr& sub : spl2::subsearches_of(command))
      TRY(check_pipeline(*sub, sources, passed));
  }
  return {};
}

// --- Sources
// -------------------------------------------------------------------------------------------

Result<SourcePtr> PipelineBuilder::open_stored(const Sources& names, const Plan& plan) {
  ScanRequest request = plan.scan;
  if (request.late) request.late->rows = std::make_shared<std::shared_ptr<LateRows>>();
  SourcePtr source = TRY(unmetered([&] { return open_(names, request, execution_); }));
  late_ = std::move(request.late);
  remote_groups_ = source->remote_groups();
  profile_.add_source(source);
  std::string text = "scan";
  for (const spl2::SourceName& name : names) text += ' ' + name.name;
  source = profiled(std::move(source), profile_.add_step(std::move(text), "scan"));
  if (!options_.from_ns && !options_.to_ns) return source;
  const TransformPtr range =
      make_time_range(options_.from_ns.value_or(std::numeric_limits<std::int64_t>::min()),
                      options_.to_ns.value_or(std::numeric_limits<std::int64_t>::max()));
  return SourcePtr(
      std::make_shared<TimeRangeSource>(std::move(source), range, plan.whole_filters > 0));
}

Result<SourcePtr> PipelineBuilder::open_cte(const std::string& name) {
  if (const auto known = stores_.find(name); known != stores_.end())
    return BatchStore::open(known->second);
  for (const spl2::Cte& cte : query_->ctes) {
    if (cte.name != name) continue;
    const OperatorPtr rows = TRY(open_pipeline(*cte.pipeline, {}, {}));
    auto store = std::make_shared<BatchStore>(execution_);
    TRY(store->fill(*rows));
    stores_.emplace(name, store);
    return BatchStore::open(store);
  }
  // The parser knows the names, so this is no text of a user.
  return Error{ErrorCode::kInvalidArgument, "unknown $" + name};
}

Result<SourcePtr> PipelineBuilder::open_source(const Plan& plan) {
  std::vector<SourcePtr> sources;
  Sources stored;  // Neighbours are opened together: one index set, one order.
  for (const spl2::SourceName& name : plan.sources) {
    if (!name.cte) {
      stored.push_back(name);
      continue;
    }
    if (!stored.empty()) sources.push_back(TRY(open_stored(stored, plan)));
    stored.clear();
    sources.push_back(TRY(open_cte(name.name)));
  }
  if (!stored.empty()) sources.push_back(TRY(open_stored(stored, plan)));
  return concat_sources(std::move(sources));
}

// --- Operators
// -----------------------------------------------------------------------------------------

Result<OpenShard> PipelineBuilder::open_shard(const Plan& plan) {
  OpenShard shard;
  remote_groups_ = nullptr;
  shard.source = TRY(open_source(plan));
  // With CTEs among the sources nothing was told to them (describe_shard).
  shard.remote = std::exchange(remote_groups_, nullptr);
  if (shard.remote != nullptr) shard.steps.push_back(profile_.last_step());
  for (std::size_t i = 0; i < plan.transforms; ++i) {
    const spl2::Command& command = plan.commands[i].command;
    TransformPtr transform = hints_.watch_quotes(
        command, TRY(compile_transform(command, context(command, plan.shapes[i]))));
    if (i < plan.whole_filters)
      transform = unless_filtered(std::move(transform), i + 1 == plan.whole_filters);
    shard.transforms.push_back(
        profiled(std::move(transform), shard.steps.emplace_back(step(command, "shard"))));
    hints_.watch_extracted(plan, i, shard.transforms);
  }
  if (TransformPtr drop = searches_other_scans_ ? nullptr : drop_attached_values(plan))
    shard.transforms.push_back(std::move(drop));
  if (plan.scan.late && !streams_rows(plan))
    shard.transforms.push_back(make_packing(*plan.scan.late, Packs::kSparse));
  if (!plan.partial_aggregation) return shard;
  shard.stage =
      TRY(compile_stage(plan.commands[plan.transforms].command, context(plan, plan.transforms)));
  return shard;
}

Result<OpenShard> PipelineBuilder::open_main_shard() {
  QueryOptions options = options_;
  options.describes_shards = false;
  OpenShard shard = TRY(open_shard(
      TRY(make_plan(*query_->main, options, {.level = query_->level, .is_fragment = true}))));
  shard.transforms.push_back(input_counter(profile_.add_step("groups", "shard")));
  return shard;
}

Result<const spl2::Pipeline*> PipelineBuilder::with_view_states(const spl2::Pipeline& pipeline,
                                                                const Sources& default_sources) {
  if (!options_.find_view) return &pipeline;
  const auto view = TRY(options_.find_view(sources_of(pipeline, default_sources)));
  if (view == nullptr) return &pipeline;
  spl2::Pipeline& bound = bound_.emplace_back(pipeline);
  TRY(bind_view_states(*view, bound, execution_.hints));
  for (std::string& hint : missing_view_column_hints(bound, view->columns, ctes_.lookup()))
    execution_.hints.add(std::move(hint));
  // The view's buckets may have widened a span that the time range would otherwise decide.
  for (const spl2::Command& command : bound.commands)
    if (const auto* chart = std::get_if<spl2::TimechartCommand>(&command.node);
        chart && !chart->span && options_.from_ns)
      execution_.fitted_span_ns =
          timechart_span(*chart, options_.from_ns, options_.to_ns.value_or(options_.now_ns))->ns;
  return &bound;
}

Result<OperatorPtr> PipelineBuilder::open_pipeline(const spl2::Pipeline& written,
                                                   const Reader& reader,
                                                   const Sources& default_sources) {
  const spl2::Pipeline& searched = *TRY(with_subsearch_results(written, default_sources));
  const spl2::Pipeline& viewed = *TRY(with_view_states(searched, default_sources));
  const bool reads_view = &viewed != &searched;
  const spl2::Pipeline& pipeline =
      reads_view ? viewed : *TRY(with_wildcards_expanded(viewed, default_sources));
  const Plan plan =
      TRY(make_plan(pipeline, options_,
                    {.needed = reader.needed,
                     .any_order = reader.any_order,
                     .default_sources = default_sources,
                     .cte = ctes_.lookup(),
                     .level = query_->level,
                     .searches_other_scans = searches_other_scans_,
                     .reads_view = reads_view,
                     .has_private_filter = is_reading_,
                     .bind_tables = std::bind_front(&PipelineBuilder::bind_tables, this)}));

  OperatorPtr rows;
  std::shared_ptr<JoinAhead> join;
  std::size_t next = plan.commands.size();
  while (next > 0 && !rereads(plan.commands[next - 1].command)) --next;
  if (next > 0) {
    rows = TRY(add_rereading(plan, next - 1));
  } else if (!plan.sources.empty()) {
    OpenShard shard = TRY(open_shard(plan));
    std::optional<LateFields> late = std::exchange(late_, std::nullopt);
    // A view's columns are known, so with_view_states() has reported the missing ones.
    if (!reads_view) {
      if (&written == query_->main.get())
        hints_.watch_found_events(plan, main_shape(), ctes_.lookup(), shard);
      hints_.watch_fields(pipeline, plan, ctes_.lookup(), is_reading_, shard);
    } else {
      hints_.watch_values(pipeline, shard.transforms);
    }
    Opened opened =
        TRY(open_parallel(plan, plan.transforms, std::move(shard), late ? nullptr : reader.filter));
    if (late) opened = {TRY(add_late_operators(plan, std::move(opened), *late)), plan.late_end};
    rows = std::move(opened.rows);
    next = opened.commands;
    join = std::move(opened.join);
  }
  for (; next < plan.commands.size(); ++next)
    rows = TRY(add_operator(plan, next, std::move(rows), std::exchange(join, nullptr)));
  return rows;
}

Result<OperatorPtr> PipelineBuilder::add_late_operators(const Plan& plan, Opened opened,
                                                        LateFields late) {
  // The first hits of a search are shown at once.
  WholeEventsOptions options{.gathers = !streams_rows(plan)};
  OperatorPtr rows = std::move(opened.rows);
  for (std::size_t i = opened.commands; i < plan.late_end; ++i) {
    if (const auto* transaction =
            spl2::arguments_of<spl2::TransactionCommand>(plan.commands[i].command)) {
      options.transaction = *transaction;
      rows =
          make_transform_operator(std::move(rows), {make_packing(late, Packs::kAll)}, execution_);
    }
    rows = TRY(add_operator(plan, i, std::move(rows), std::exchange(opened.join, nullptr)));
  }
  options.late = std::move(late);
  return make_whole_events(std::move(rows), std::move(options), execution_);
}

Result<PipelineBuilder::Opened> PipelineBuilder::open_parallel(const Plan& plan, std::size_t next,
                                                               OpenShard shard,
                                                               const TransformPtr& filter) {
  if (shard.stage != nullptr) return Opened{aggregate(plan, next, std::move(shard)), next + 1};
  const bool is_all = next == end_of_parallel(plan);
  if (!is_all && std::holds_alternative<spl2::EventstatsCommand>(plan.commands[next].command.node))
    return open_parallel_eventstats(plan, next, std::move(shard), filter);
  if (is_all && filter != nullptr) shard.transforms.push_back(filter);
  std::shared_ptr<JoinAhead> join;
  if (!is_all && std::holds_alternative<spl2::JoinCommand>(plan.commands[next].command.node) &&
      !std::get<spl2::JoinCommand>(plan.commands[next].command.node).fields.empty() &&
      base::is_enabled(base::Shortcut::kJoinAhead))
    shard.transforms.push_back(join = std::make_shared<JoinAhead>());
  if (const auto thinning =
          dedup_ahead(plan, next, options_.newest_first, base::Shortcut::kDedupAhead))
    shard.transforms.push_back(thinning->keep);
  // The filter of a join learns its keys behind the first rows, and workers should not run ahead.
  const bool wants_few =
      (is_all && filter != nullptr) || (plan.scan.limit && plan.scan.limit->order.empty());
  return Opened{make_parallel_scan(std::move(shard.source), std::move(shard.transforms), execution_,
                                   wants_few),
                next, std::move(join)};
}

// Its completed rows are the source of the commands behind it.
Result<PipelineBuilder::Opened> PipelineBuilder::open_parallel_eventstats(
    const Plan& plan, std::size_t place, OpenShard shard, const TransformPtr& filter) {
  const PlannedCommand& planned = plan.commands[place];
  const EventstatsSteps steps = TRY(make_eventstats_steps(
      std::get<spl2::EventstatsCommand>(planned.command.node), context(plan, place), execution_));
  const StepCountersPtr counters = step(planned.command, "coordinator");
  std::vector<TransformPtr> in_order;
  (planned.any_order ? shard.transforms : in_order).push_back(profiled(steps.keep, counters));
  OperatorPtr keeping = make_transform_operator(
      make_parallel_scan(std::move(shard.source), std::move(shard.transforms), execution_),
      std::move(in_order), execution_);

  OpenShard behind;
  behind.source = profiled(steps.rows, counters);
  std::size_t next = place + 1;
  const std::size_t end = end_of_parallel(plan);
  for (; next < end && is_transform(plan.commands[next].command); ++next) {
    const spl2::Command& command = plan.commands[next].command;
    TransformPtr transform = TRY(compile_transform(command, context(command, plan.shapes[next])));
    behind.transforms.push_back(
        profiled(hints_.watch_quotes(command, std::move(transform)), step(command, "coordinator")));
  }
  if (next < end && is_aggregating(plan.commands[next].command))
    behind.stage = TRY(compile_stage(plan.commands[next].command, context(plan, next)));
  Opened opened = TRY(open_parallel(plan, next, std::move(behind), filter));
  opened.rows = make_after(std::move(keeping), std::move(opened.rows));
  return opened;
}

OperatorPtr PipelineBuilder::aggregate(const Plan& plan, std::size_t place, OpenShard shard) {
  const spl2::Command& command = plan.commands[place].command;
  const auto watch = options_.newest_first && !series_ && shared_series_.empty()
                         ? watch_series(plan, options_.now_ns)
                         : nullptr;
  if (watch != nullptr) shard.transforms.push_back(watch);
  const StepCountersPtr counters =
      step(command, place == plan.transforms ? "shard + coordinator" : "coordinator");
  shard.transforms.push_back(input_counter(counters));
  shard.steps.push_back(counters);
  if (shard.remote != nullptr)
    shard.remote->count_steps_with(std::bind_front(add_step_rows, shard.steps));
  OperatorPtr rows = make_parallel_aggregation(std::move(shard.source), std::move(shard.transforms),
                                               std::move(shard.stage), execution_, shard.remote);
  if (watch != nullptr)
    rows = with_series_first(std::move(rows), watch, command,
                             rereading(plan, place, FieldSet::everything()));
  if (plan.patterns && place == plan.transforms)
    rows = with_samples(std::move(rows), *plan.patterns,
                        rereading(plan, place, FieldSet::everything()));
  return profiled(std::move(rows), counters);
}

Rereading PipelineBuilder::rereading(const Plan& plan, std::size_t place, const FieldSet& needed) {
  Rereading parts{
      {{}, {options_.from_ns.value_or(INT64_MIN), options_.to_ns.value_or(INT64_MAX)}, needed},
      std::bind_front(&PipelineBuilder::open_reading, this, plan.sources),
      options_,
      execution_,
      plan.sources};
  parts.before.series = series_;
  parts.before.shared_series = shared_series_;
  for (std::size_t before = 0; before < place; ++before)
    parts.before.commands.push_back(plan.commands[before].command);
  return parts;
}

Result<OperatorPtr> PipelineBuilder::add_rereading(const Plan& plan, std::size_t i) {
  const spl2::Command& command = plan.commands[i].command;
  if (std::holds_alternative<spl2::ContextCommand>(command.node) &&
      std::ranges::any_of(plan.sources, &spl2::SourceName::cte))
    return placed(Error{ErrorCode::kInvalidArgument,
                        "context reads an index, not the rows of another pipeline"},
                  command.span);
  const auto open = [command, parts = rereading(plan, i, plan.needed[i])] {
    if (const auto* context = std::get_if<spl2::ContextCommand>(&command.node))
      return open_rereading(*context, parts);
    if (const auto* spotlight = std::get_if<spl2::FacetsCommand>(&command.node))
      return placed(open_onset(*spotlight, parts), command.span);
    const auto* compare = std::get_if<spl2::CompareCommand>(&command.node);
    return placed(compare != nullptr
                      ? open_rereading(*compare, parts)
                      : open_rereading(std::get<spl2::PatternsCommand>(command.node), parts),
                  command.span);
  };
  return profiled(make_deferred(open, execution_), step(command, "coordinator"));
}

Result<OperatorPtr> PipelineBuilder::open_reading(const Sources& sources, const Reading& reading) {
  QueryOptions options = options_;
  options.from_ns =
      reading.range.from_ns == INT64_MIN ? std::nullopt : std::optional(reading.range.from_ns);
  options.to_ns =
      reading.range.to_ns == INT64_MAX ? std::nullopt : std::optional(reading.range.to_ns);
  const auto open = [this, reading](const Sources& names, ScanRequest request,
                                    Execution& execution) {
    if (reading.only_unflushed) request.segments.emplace();
    if (reading.filter) request.filters.push_back(*reading.filter);
    request.is_unread = reading.is_unread;
    if (!reading.instead_of_raw.empty()) request.instead_of_raw = reading.instead_of_raw;
    Result<SourcePtr> source = unmetered([&] { return open_(names, request, execution); });
    if (source) profile_.add_source(*source);
    return source;
  };
  readings_.push_back(std::make_unique<PipelineBuilder>(query_, options, open, execution_));
  readings_.back()->is_reading_ = true;
  readings_.back()->series_ = reading.series;
  readings_.back()->shared_series_ = reading.shared_series;
  return readings_.back()->open_pipeline({sources, true, reading.commands, {}},
                                         {reading.needed, reading.any_order}, {});
}

Result<OperatorPtr> PipelineBuilder::add_operator(const Plan& plan, std::size_t i,
                                                  OperatorPtr input,
                                                  std::shared_ptr<JoinAhead> ahead) {
  const FieldSet& needed_behind = plan.needed[i + 1];
  const Sources& sources = plan.sources;
  const PlannedCommand& planned = plan.commands[i];
  const spl2::Command& command = planned.command;
  const CompileContext compile_context = context(plan, i);
  const StepCountersPtr counters = step(command, "coordinator");
  const OperatorTurns turns =
      input != nullptr && computes_in_turns(command) ? OperatorTurns(execution_) : OperatorTurns();
  if (input != nullptr) {
    // Rows that go in are counted at the input.
    auto below = std::make_shared<StepCounters>();
    counters->input = below;
    input = turns.input(profiled(std::move(input), std::move(below)));
  }
  const FieldSet needed = fields_of_sub(command, needed_behind);
  const auto open_sub = [&](const spl2::PipelinePtr& sub) {
    return OpenPipeline([this, sources, needed, sub, turns]() -> Result<OperatorPtr> {
      // Opening runs CTEs and subsearches, and may wait for other nodes.
      TurnScope::leave();
      const TurnScope no_turn(nullptr);
      return turns.input(TRY(open_pipeline(*sub, {needed}, sources)));
    });
  };

  OperatorPtr made;
  if (is_transform(command)) {
    TransformPtr transform = TRY(compile_transform(command, compile_context));
    made = make_transform_operator(
        std::move(input), {hints_.watch_quotes(command, std::move(transform))}, execution_);
  } else if (is_aggregating(command)) {
    made = make_aggregation(std::move(input), TRY(compile_stage(command, compile_context)),
                            execution_);
  } else if (is_logql_collapse(command)) {
    made = make_logql_collapse(std::move(input), rereading(plan, i, FieldSet::everything()));
  } else if (const CommandDescriptor* descriptor = find_descriptor(command)) {
    made = TRY(descriptor->build_operator(std::move(input), compile_context, execution_));
  } else if (const auto* head = std::get_if<spl2::HeadCommand>(&command.node)) {
    made = make_head(std::move(input), head->count);
  } else if (const auto* tail = std::get_if<spl2::TailCommand>(&command.node)) {
    made = make_tail(std::move(input), tail->count, execution_);
  } else if (const auto* sort = std::get_if<spl2::SortCommand>(&command.node)) {
    made = make_sort(
        std::move(input), sort->keys, planned.row_limit, execution_,
        reverses_ties(plan, i, options_.newest_first) ? Ties::kReversed : Ties::kAsTheyCame);
  } else if (const auto* dedup = std::get_if<spl2::DedupCommand>(&command.node)) {
    made = make_dedup(std::move(input), *dedup, execution_);
  } else if (std::holds_alternative<spl2::ReverseCommand>(command.node)) {
    if (planned.row_limit) input = make_tail(std::move(input), *planned.row_limit, execution_);
    made = make_reverse(std::move(input), execution_);
  } else if (const auto* eventstats = std::get_if<spl2::EventstatsCommand>(&command.node)) {
    made = TRY(make_eventstats(std::move(input), *eventstats, compile_context, execution_));
  } else if (const auto* streamstats = std::get_if<spl2::StreamstatsCommand>(&command.node)) {
    made = TRY(make_streamstats(std::move(input), *streamstats, compile_context, execution_));
  } else if (const auto* join = std::get_if<spl2::JoinCommand>(&command.node)) {
    const auto open_right = [&](TransformPtr filter) -> Result<OperatorPtr> {
      const Reader reader{needed, planned.any_order, std::move(filter)};
      return turns.input(TRY(open_pipeline(*join->sub, reader, sources)));
    };
    if (join->fields.empty())
      made = make_natural_join(std::move(input), open_sub(join->sub), *join, execution_);
    else
      made = TRY(make_join(std::move(input), open_right, *join, execution_,
                           {std::move(ahead), planned.any_order}));
  } else if (const auto* append = std::get_if<spl2::AppendCommand>(&command.node)) {
    made = make_append(std::move(input), open_sub(append->sub), execution_);
  } else if (const auto* multi = std::get_if<spl2::MultisearchCommand>(&command.node)) {
    std::vector<OpenPipeline> subs;
    for (const spl2::PipelinePtr& sub : multi->subs) subs.push_back(open_sub(sub));
    made = make_multisearch(std::move(subs), execution_);
  } else if (runs_nested_commands(command)) {
    made = add_nested(plan, i, std::move(input), needed_behind);
  } else if (const auto* table = std::get_if<spl2::InputLookupCommand>(&command.node)) {
    made = TRY(execution_.lookups->read(*table, needed_behind, command.span));
  } else if (spl2::traits_of(command).writes()) {
    made = TRY(execution_.lookups->write(command, std::move(input), plan.shapes[i].columns));
  }
  LYNXDB_CHECK(made != nullptr);
  return profiled(turns.output(std::move(made)), counters);
}

std::vector<std::string> PipelineBuilder::hints() const {
  if (readings_.empty()) return hints_.all({});
  // A reading that was begun and given up has seen less than the last one.
  const bool was_given_up = readings_.back()->series_.has_value();
  return hints_.all((was_given_up ? readings_.back() : readings_.front())->hints());
}

std::vector<StepProfile> PipelineBuilder::profile() const {
  std::vector<StepProfile> profiles;
  for (const auto& reading : readings_)
    std::ranges::move(reading->profile(), std::back_inserter(profiles));
  std::ranges::move(profile_.steps(), std::back_inserter(profiles));
  return profiles;
}

}  // namespace lynxdb::query
