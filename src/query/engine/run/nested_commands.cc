// The part of PipelineBuilder for commands that run other commands: see operators/nested.h.
#include <fmt/format.h>

#include "query/engine/operators/nested.h"
#include "query/engine/plan/late_decoding.h"
#include "query/engine/run/pipeline_builder.h"
#include "query/execution/error_place.h"

namespace lynxdb::query {
namespace {

// The query's range, narrowed by the search's earliest= and latest=.
spl2::TimeBounds searched_range(const Plan& plan) {
  spl2::TimeBounds range;
  if (plan.scan.from_ns != INT64_MIN) range.from_ns = plan.scan.from_ns;
  if (plan.scan.to_ns != INT64_MAX) range.to_ns = plan.scan.to_ns;
  return range;
}

}  // namespace

bool runs_nested_commands(const spl2::Command& command) {
  return spl2::is_any_of<spl2::DeferredCommand, spl2::AppendpipeCommand, spl2::MapCommand>(command);
}

Result<const spl2::Pipeline*> PipelineBuilder::with_wildcards_expanded(
    const spl2::Pipeline& pipeline, const Sources& default_sources) {
  const std::optional<std::size_t> place =
      command_to_survey(pipeline, sources_of(pipeline, default_sources));
  if (!place || !options_.newest_first) return &pipeline;
  const spl2::Command& command = pipeline.commands[*place];
  spl2::Pipeline before = pipeline;
  before.commands.resize(*place);
  // A builder of its own keeps this scan out of the hints and the profile.
  PipelineBuilder survey(query_, options_, open_, execution_);
  survey.is_reading_ = true;
  const Reader reader{surveyed_fields(std::get<spl2::DeferredCommand>(command.node)), true};
  const OperatorPtr rows = TRY(survey.open_pipeline(before, reader, default_sources));
  const std::vector<spl2::Command> expansion =
      TRY(placed(expand_for_rows(command, *rows), command.span));
  std::vector<spl2::Command>& commands = bound_.emplace_back(pipeline).commands;
  commands.insert(commands.erase(commands.begin() + static_cast<std::ptrdiff_t>(*place)),
                  expansion.begin(), expansion.end());
  return &bound_.back();
}

OperatorPtr PipelineBuilder::add_nested(const Plan& plan, std::size_t place, OperatorPtr input,
                                        const FieldSet& needed) {
  const spl2::Command& command = plan.commands[place].command;
  if (std::holds_alternative<spl2::MapCommand>(command.node)) {
    const auto open = [this, needed, sources = plan.sources](const spl2::PipelinePtr& search) {
      return open_pipeline(*search, {needed}, sources);
    };
    return make_map(std::move(input), command, open, execution_);
  }
  ContinuePipeline run = [this, plan, place, needed](OperatorPtr rows, const auto& commands) {
    return continue_pipeline(plan, place, std::move(rows), commands, needed);
  };
  if (const auto* appendpipe = std::get_if<spl2::AppendpipeCommand>(&command.node))
    return make_appendpipe(std::move(input), *appendpipe, std::move(run), execution_);
  return make_deferred_command(std::move(input), command, searched_range(plan), std::move(run),
                               execution_);
}

Result<OperatorPtr> PipelineBuilder::continue_pipeline(Plan plan, std::size_t place,
                                                       OperatorPtr rows,
                                                       const std::vector<spl2::Command>& commands,
                                                       const FieldSet& needed) {
  spl2::Pipeline written;
  written.commands = commands;
  PlannedCommands added;
  const spl2::Pipeline* bound = TRY(with_subsearch_results(written, plan.sources));
  for (const spl2::Command& command : bound->commands) {
    if (rereads(command))
      return placed(Error{ErrorCode::kInvalidArgument,
                          fmt::format("{} cannot run inside appendpipe or foreach", command.name)},
                    command.span);
    added.push_back({.command = command});
  }
  TRY(bind_tables(added, needed));
  plan.commands.resize(place);
  plan.shapes.resize(place + 1);
  for (PlannedCommand& planned : added) {
    plan.shapes.push_back(shape_after(planned.command, plan.shapes.back(), ctes_.lookup()));
    plan.commands.push_back(std::move(planned));
  }
  plan.needed = needed_along(plan.commands, needed);
  for (std::size_t i = place; i < plan.commands.size(); ++i)
    rows = TRY(add_operator(plan, i, std::move(rows), nullptr));
  return rows;
}

}  // namespace lynxdb::query
