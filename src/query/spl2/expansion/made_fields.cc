// What the parser remembers of the fields that commands make (Context::made_fields, level_fields).
#include <algorithm>
#include <array>

#include "query/spl2/descriptor.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {
namespace {

struct MadeFields {
  Context& context;
  // Noted when the whole command has been looked at: `rename a AS b, b AS a` swaps.
  std::vector<std::pair<std::string, bool>> made{};

  void operator()(const EvalCommand& command) {
    for (const auto& each : command.assignments)
      made.emplace_back(each.field, holds_levels(context, *each.expr));
  }
  void operator()(const RenameCommand& command) {
    for (const auto& pair : command.pairs)
      made.emplace_back(pair.to, context.level_fields.contains(pair.from));
  }
  void operator()(const LookupCommand& command) {
    for (const std::string& field : command.fields()) made.emplace_back(field, false);
  }
  void operator()(const RexCommand& command) {
    for (const std::string& group : command.groups) made.emplace_back(group, false);
  }
  void operator()(const DescriptorCommand& command) {
    if (command.descriptor->visible_to_parser() != Descriptor::Visible::kAll) return;
    const FieldUse use = command.descriptor->fields();
    for (const std::string& field : use.writes) made.emplace_back(field, false);
  }
  template <typename T>
  void operator()(const T& command) {
    if constexpr (requires { command.aggregates; }) {
      for (const Aggregate& each : command.aggregates) add(each);
      if constexpr (requires { command.by.front(); })
        for (const ByKey& key : command.by)
          made.emplace_back(key.output, holds_levels(context, *key.expr));
    }
  }

  void add(const Aggregate& aggregate) {
    constexpr std::array<std::string_view, 7> kPickOneValue = {
        "min", "max", "first", "last", "earliest", "latest", "mode"};
    made.emplace_back(aggregate.output, std::ranges::count(kPickOneValue, aggregate.function) > 0 &&
                                            holds_levels(context, *aggregate.argument));
  }
};

}  // namespace

void note_made_fields(Context& context, const Command& command) {
  MadeFields fields{context};
  std::visit(fields, command.node);
  for (auto& [name, is_level] : fields.made) {
    if (is_level)
      context.level_fields.insert(name);
    else if (name != kLevelField)
      context.level_fields.erase(name);
    context.made_fields.insert(std::move(name));
  }
}

bool holds_levels(const Context& context, const Expr& expr) {
  return context.level_fields.contains(expr.kind == ExprKind::kField ? expr.name : expr.call_text);
}

}  // namespace lynxdb::spl2
