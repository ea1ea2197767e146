// Where PipelineBuilder meets lookup tables and the commands that write.
#include <fmt/format.h>

#include <ranges>

#include "query/engine/run/lookup_session.h"
#include "query/engine/run/pipeline_builder.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {

Result<> PipelineBuilder::check_single_writes(const spl2::Pipeline& pipeline) {
  for (auto at = pipeline.commands.begin(); at != pipeline.commands.end(); ++at) {
    if (!rereads(*at)) continue;
    spl2::Pipeline before;
    before.commands.assign(pipeline.commands.begin(), at);
    spl2::Query repeated;
    repeated.main = std::make_shared<const spl2::Pipeline>(std::move(before));
    if (const spl2::Command* write = spl2::first_write(repeated))
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("{} runs the commands before it twice, so {} must come after it",
                               at->name, write->name),
                   "", write->span};
  }
  return {};
}

Result<> PipelineBuilder::bind_tables(PlannedCommands& commands, FieldSet needed) {
  const auto add_cte = [&](const auto* command) -> Result<> {
    if (command == nullptr || !command->is_cte || execution_.lookups->has_table(command->table))
      return {};
    return execution_.lookups->add_table(command->table, *TRY(open_cte(command->table.substr(1))));
  };
  for (PlannedCommand& planned : std::views::reverse(commands)) {
    spl2::Command& command = planned.command;
    auto* const lookup = std::get_if<spl2::LookupCommand>(&command.node);
    TRY(add_cte(std::get_if<spl2::InputLookupCommand>(&command.node)));
    TRY(add_cte(lookup));
    if (lookup != nullptr) TRY(execution_.lookups->bind(*lookup, needed, command.span));
    needed = fields_before(command, std::move(needed));
  }
  return {};
}

}  // namespace lynxdb::query
