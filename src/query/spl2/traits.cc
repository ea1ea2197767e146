#include "query/spl2/traits.h"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "platform/base/check.h"
#include "query/spl2/command_table.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/expressions/call_rewrites.h"
#include "query/spl2/parser.h"

namespace lynxdb::spl2 {
namespace {

// What `commands` promise together, and at most `all`.
Traits weakest_traits(Traits all, const std::vector<Command>& commands) {
  for (const Command& command : commands) {
    const Traits each = traits_of(command);
    all = {std::max(all.input, each.input), std::max(all.count, each.count),
           std::max(all.order, each.order), std::max(all.output, each.output),
           std::max(all.effect, each.effect)};
  }
  return all;
}

// There is no fallback: a command without an entry does not compile.
struct DeclaredTraits : UsualTraits {
  Traits operator()(const DescriptorCommand& command) const { return command.descriptor->traits(); }
  Traits operator()(const SearchCommand& /*unused*/) const { return kFilter; }
  // The planner moves filters and may apply them twice, which would change a random sample, and
  // the rows that an assertion sees.
  Traits operator()(const WhereCommand& where) const {
    const bool must_stay = is_random(*where.expr) || has_call(*where.expr, "assert");
    return must_stay ? Traits{kOneRow, kAny, kKept, kEvents, kNone} : kFilter;
  }
  Traits operator()(const RegexCommand& /*unused*/) const { return kFilter; }
  Traits operator()(const EvalCommand& /*unused*/) const { return kSetsFields; }
  Traits operator()(const RenameCommand& /*unused*/) const { return kSetsFields; }
  Traits operator()(const AppendpipeCommand& /*unused*/) const { return kReshapes; }
  Traits operator()(const MapCommand& /*unused*/) const { return kReshapes; }
  // It waits for facts about its input, so it neither streams nor aggregates beside the source.
  Traits operator()(const DeferredCommand& deferred) const {
    Traits all = weakest_traits(kAnnotates, deferred.sample->commands);
    all.input = kManyRows;
    return all;
  }
  Traits operator()(const RexCommand& /*unused*/) const { return kSetsFields; }
  Traits operator()(const BinCommand& /*unused*/) const { return kSetsFields; }
  Traits operator()(const FieldsCommand& fields) const {
    return {kOneRow, kSame, kKept, fields.remove ? kEvents : kTable, kNone};
  }
  Traits operator()(const EventstatsCommand& /*unused*/) const { return kAnnotates; }
  Traits operator()(const StreamstatsCommand& /*unused*/) const { return kAnnotates; }
  Traits operator()(const HeadCommand& /*unused*/) const { return kPicksRows; }
  Traits operator()(const TailCommand& /*unused*/) const { return kPicksRows; }
  Traits operator()(const DedupCommand& /*unused*/) const { return kPicksRows; }
  Traits operator()(const SortCommand& /*unused*/) const { return kReorders; }
  Traits operator()(const ReverseCommand& /*unused*/) const { return kReorders; }
  Traits operator()(const JoinCommand& /*unused*/) const { return kAddsEvents; }
  Traits operator()(const LookupCommand& /*unused*/) const { return kSetsFields; }
  Traits operator()(const InputLookupCommand& /*unused*/) const { return kReshapes; }
  Traits operator()(const OutputLookupCommand& /*unused*/) const { return kStoresRows; }
  Traits operator()(const CollectCommand& /*unused*/) const { return kStoresRows; }
  Traits operator()(const ContextCommand& /*unused*/) const { return kAddsEvents; }
  Traits operator()(const AppendCommand& /*unused*/) const { return kReshapes; }
  Traits operator()(const MultisearchCommand& /*unused*/) const { return kReshapes; }
  Traits operator()(const CompareCommand& /*unused*/) const { return kReshapes; }
  Traits operator()(const StatsCommand& /*unused*/) const { return kAggregates; }
  Traits operator()(const TimechartCommand& /*unused*/) const { return kAggregates; }
  Traits operator()(const TopCommand& /*unused*/) const { return kAggregates; }
  Traits operator()(const PatternsCommand& /*unused*/) const { return kAggregates; }
  Traits operator()(const FacetsCommand& /*unused*/) const { return kAggregates; }
};

const Command* first_write_in(const Pipeline& pipeline) {
  for (const Command& command : pipeline.commands) {
    if (traits_of(command).writes()) return &command;
    for (const PipelinePtr& sub : subsearches_of(command))
      if (const Command* found = first_write_in(*sub)) return found;
  }
  return nullptr;
}

}  // namespace

Traits traits_of(const Command& command) {
  return std::visit(DeclaredTraits(), static_cast<const CommandNode::variant&>(command.node));
}

bool makes_rows(const Command& command) {
  if (const auto* node = std::get_if<DescriptorCommand>(&command.node))
    return node->descriptor->makes_rows();
  return is_any_of<MultisearchCommand, InputLookupCommand>(command);
}

bool looks_up_rows(const Command& command) {
  return std::holds_alternative<LookupCommand>(command.node) ||
         arguments_of<IplocationCommand>(command) != nullptr;
}

// Many words expand to several commands, so the word promises what all of them do.
Traits traits_of_word(std::string_view word) {
  const auto entries = command_entries();
  const auto entry = std::ranges::find(entries, word, &CommandEntry::word);
  LYNXDB_CHECK(entry != entries.end());
  const std::string text = "| " + std::string(word) + " " + std::string(entry->example);
  auto parsed = parse(text, {.allows_undefined = true});
  // Some commands need known columns.
  if (!std::holds_alternative<Query>(parsed)) parsed = parse("| table a, b " + text);
  return weakest_traits(UsualTraits::kSetsFields, std::get<Query>(parsed).main->commands);
}

std::span<const PipelinePtr> subsearches_of(const Command& command) {
  if (const auto* join = std::get_if<JoinCommand>(&command.node)) return {&join->sub, 1};
  if (const auto* append = std::get_if<AppendCommand>(&command.node)) return {&append->sub, 1};
  if (const auto* pipe = std::get_if<AppendpipeCommand>(&command.node)) return {&pipe->sub, 1};
  if (const auto* map = std::get_if<MapCommand>(&command.node)) return {&map->sample, 1};
  if (const auto* later = std::get_if<DeferredCommand>(&command.node)) return {&later->sample, 1};
  if (const auto* multi = std::get_if<MultisearchCommand>(&command.node)) return multi->subs;
  return command.inner;
}

const Command* first_write(const Query& query) {
  for (const Cte& cte : query.ctes)
    if (const Command* found = first_write_in(*cte.pipeline)) return found;
  return first_write_in(*query.main);
}

}  // namespace lynxdb::spl2
