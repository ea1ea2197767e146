#include "query/spl2/descriptor.h"

#include <algorithm>
#include <utility>

#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {
namespace {

// As with traits, a node without an entry does not compile.
struct DeclaredFields {
  using enum FieldUse::Output;
  using List = std::vector<std::string>;

  FieldUse operator()(const DescriptorCommand& c) const { return c.descriptor->fields(); }
  FieldUse operator()(const SearchCommand& /*unused*/) const { return {.output = kAdds}; }
  FieldUse operator()(const WhereCommand& /*unused*/) const { return {.output = kAdds}; }
  FieldUse operator()(const OutputLookupCommand& /*unused*/) const { return {.output = kAdds}; }
  FieldUse operator()(const CollectCommand& /*unused*/) const { return {.output = kAdds}; }
  FieldUse operator()(const HeadCommand& /*unused*/) const { return only_reads({}); }
  FieldUse operator()(const TailCommand& /*unused*/) const { return only_reads({}); }
  FieldUse operator()(const ReverseCommand& /*unused*/) const { return only_reads({}); }
  FieldUse operator()(const RegexCommand& c) const { return only_reads({c.field}); }
  FieldUse operator()(const DedupCommand& c) const { return only_reads(c.fields); }
  FieldUse operator()(const SortCommand& c) const {
    return only_reads(names(c.keys, &SortKey::field));
  }
  FieldUse operator()(const EvalCommand& c) const {
    return {.output = kAdds, .writes = names(c.assignments, &EvalCommand::Assignment::field)};
  }
  FieldUse operator()(const EventstatsCommand& c) const {
    return aggregates(kAdds, {}, c.aggregates);
  }
  FieldUse operator()(const StreamstatsCommand& c) const {
    return aggregates(kAdds, {}, c.aggregates);
  }
  FieldUse operator()(const StatsCommand& c) const {
    return aggregates(kFixed, names(c.by, &ByKey::output), c.aggregates);
  }
  FieldUse operator()(const TimechartCommand& c) const {
    if (c.by && !c.long_format) return {.is_timechart = true};
    FieldUse use =
        aggregates(kFixed, c.by ? List{"_time", c.by->output} : List{"_time"}, c.aggregates);
    use.is_timechart = true;
    return use;
  }
  FieldUse operator()(const BinCommand& c) const {
    return {.reads = List{c.field},
            .output = kMayAdd,
            .writes = {c.output.empty() ? c.field : c.output}};
  }
  FieldUse operator()(const RexCommand& c) const {
    return {.reads = List{c.field}, .output = kMayAdd, .writes = c.groups};
  }
  FieldUse operator()(const LookupCommand& c) const {
    return {.reads = names(c.keys, &LookupCommand::Key::field),
            .output = c.has_globs() ? kUnknown : kMayAdd,
            .writes = c.fields()};
  }
  FieldUse operator()(const TopCommand& c) const {
    const List keys = joined(c.by, {c.field});
    return {.reads = keys,
            .output = kFixed,
            .writes = joined(keys, {"count", "percent"}),
            .keys = keys,
            .counts = {"count"}};
  }
  FieldUse operator()(const PatternsCommand& c) const {
    const bool compares = c.previous_ns != 0;
    const List usual = joined(c.text_fields(), {"_time"});
    return {.reads = joined(usual, c.by),
            .optional_reads = c.field.empty() ? usual : List{"_time"},
            .output = compares ? kPivots : kFixed,
            .writes = compares ? List() : c.columns(),
            .keys = joined(c.by, {"pattern"}),
            .counts = {"count"},
            .keeps_hints = true};
  }
  FieldUse operator()(const FacetsCommand& c) const {
    return {.output = kFixed,
            .writes = c.columns(),
            .keys = List{"field", "value"},
            .counts = {"count"}};
  }
  FieldUse operator()(const FieldsCommand& /*unused*/) const { return {.keeps_hints = true}; }
  FieldUse operator()(const RenameCommand& /*unused*/) const { return {.keeps_hints = true}; }
  FieldUse operator()(const CompareCommand& /*unused*/) const { return {.keeps_hints = true}; }
  FieldUse operator()(const ContextCommand& /*unused*/) const { return {.keeps_hints = true}; }
  FieldUse operator()(const JoinCommand& c) const {
    return c.fields.empty() ? FieldUse() : FieldUse{.reads = c.fields};
  }
  FieldUse operator()(const MapCommand& c) const { return {.reads = c.fields, .output = kPivots}; }
  FieldUse operator()(const AppendCommand& /*unused*/) const { return {.reads = List()}; }
  FieldUse operator()(const MultisearchCommand& /*unused*/) const { return {.reads = List()}; }
  FieldUse operator()(const InputLookupCommand& /*unused*/) const { return {.reads = List()}; }
  FieldUse operator()(const AppendpipeCommand& /*unused*/) const { return {}; }
  FieldUse operator()(const DeferredCommand& /*unused*/) const { return {}; }

  template <typename Part>
  static List names(const std::vector<Part>& parts, std::string Part::* name) {
    List list;
    list.reserve(parts.size());
    for (const Part& part : parts) list.push_back(part.*name);
    return list;
  }
  static List joined(List list, const List& more) {
    list.insert(list.end(), more.begin(), more.end());
    return list;
  }
  static FieldUse only_reads(List list) { return {.reads = std::move(list), .output = kAdds}; }
  static FieldUse aggregates(FieldUse::Output output, List keys,
                             const std::vector<Aggregate>& all) {
    keys.reserve(keys.size() + all.size());
    for (const Aggregate& each : all) keys.push_back(each.output);
    return {.output = output, .writes = std::move(keys)};
  }
};

}  // namespace

FieldUse field_use(const Command& command) {
  return std::visit(DeclaredFields(), static_cast<const CommandNode::variant&>(command.node));
}

void append_descriptor(Context& context, std::vector<Command>& commands, std::string name,
                       std::shared_ptr<const Descriptor> descriptor) {
  context.needs = std::max(context.needs, descriptor->level());
  commands.push_back({.node = DescriptorCommand{std::move(descriptor)}, .name = std::move(name)});
}

}  // namespace lynxdb::spl2
