#include "query/spl2/expansion/rewriter.h"

#include <algorithm>
#include <utility>

#include "platform/base/text.h"
#include "query/spl2/descriptor.h"

namespace lynxdb::spl2 {
namespace {

struct ColumnsAfter {
  std::optional<Names> columns;
  const Command* current = nullptr;

  void add(const std::string& name) {
    if (columns && std::ranges::find(*columns, name) == columns->end()) columns->push_back(name);
  }
  void add_declared() {
    const FieldUse use = field_use(*current);
    if (use.output == FieldUse::Output::kFixed)
      columns.emplace();
    else if (!use.only_adds())
      columns.reset();
    for (const std::string& name : use.writes) add(name);
  }

  void operator()(const auto& /*node*/) { add_declared(); }
  void operator()(const DescriptorCommand& command) {
    const Descriptor::Visible visible = command.descriptor->visible_to_parser();
    if (visible == Descriptor::Visible::kNothing) return columns.reset();
    if (visible != Descriptor::Visible::kInput) add_declared();
  }
  // Knowing more of these would change the meaning of released queries.
  void operator()(const PatternsCommand& /*unused*/) { columns.reset(); }
  void operator()(const FacetsCommand& /*unused*/) { columns.reset(); }
  void operator()(const TopCommand& command) {
    columns = command.by;
    columns->insert(columns->end(), {command.field, "count", "percent"});
  }
  void operator()(const FieldsCommand& command) {
    if (std::ranges::any_of(command.fields, &FieldName::glob)) return columns.reset();
    if (!command.remove) columns.emplace();
    for (const FieldName& field : command.fields) {
      if (!command.remove) add(field.name);
      if (command.remove && columns) std::erase(*columns, field.name);
    }
  }
  void operator()(const RenameCommand& command) {
    if (!columns) return;
    const auto& pairs = command.pairs;
    for (const std::string& name : std::exchange(*columns, {})) {
      const auto pair = std::ranges::find(pairs, name, &RenameCommand::Pair::from);
      if (pair != pairs.end())
        add(pair->to);
      else if (std::ranges::count(pairs, name, &RenameCommand::Pair::to) == 0)
        add(name);
    }
    for (const RenameCommand::Pair& pair : pairs) add(pair.to);
  }
};

}  // namespace

std::optional<Names> known_columns(const std::vector<Command>& commands) {
  ColumnsAfter after;
  for (const Command& command : commands) {
    after.current = &command;
    std::visit(after, command.node);
  }
  return std::move(after.columns);
}

std::string regex_of_text(std::string_view text) {
  return base::backslashed(text, R"(\.+*?()|[]{}^$)");
}

std::string replacement_of_text(std::string_view text) {
  std::string replacement;
  for (const char c : text) replacement.append(c == '$' || c == '\\' ? 2 : 1, c);
  return replacement;
}

ExprPtr Rewriter::node(Expr expr) const {
  expr.span = span_;
  expr.rules = context_.rules();
  for (const ExprPtr& arg : expr.args) expr.height = std::max(expr.height, arg->height + 1);
  return std::make_shared<const Expr>(std::move(expr));
}

ExprPtr Rewriter::field(std::string name) const {
  return node({.kind = ExprKind::kField, .name = std::move(name)});
}

ExprPtr Rewriter::value(Literal literal) const { return node({.literal = std::move(literal)}); }

ExprPtr Rewriter::call(std::string name, std::vector<ExprPtr> args) const {
  return node({.kind = ExprKind::kCall, .name = std::move(name), .args = std::move(args)});
}

ExprPtr Rewriter::binary(ExprPtr left, Op op, ExprPtr right) const {
  return node({.kind = op <= Op::kGe ? ExprKind::kCompare : ExprKind::kArithmetic,
               .op = op,
               .args = {std::move(left), std::move(right)}});
}

ExprPtr Rewriter::all(std::vector<ExprPtr> conditions) const {
  return node({.kind = ExprKind::kAnd, .args = std::move(conditions)});
}

ExprPtr Rewriter::replaced(ExprPtr text, std::string regex, std::string replacement) const {
  return call("replace", {std::move(text), value(std::move(regex)), value(std::move(replacement))});
}

ExprPtr Rewriter::is_spelled_like(const ExprPtr& text, const std::string& name) const {
  return call("match",
              {call("tostring", {text}), value("^" + regex_of_text(name) + R"(( \(value\))*$)")});
}

Aggregate Rewriter::aggregate(std::string function, ExprPtr argument, std::string output) const {
  return {.function = std::move(function),
          .argument = std::move(argument),
          .output = std::move(output),
          .span = span_};
}

std::vector<ByKey> Rewriter::keys(const Names& names) const {
  std::vector<ByKey> keys;
  for (const std::string& name : names) keys.push_back({field(name), name, span_});
  return keys;
}

std::vector<FieldName> Rewriter::field_names(const Names& names) const {
  std::vector<FieldName> fields;
  for (const std::string& name : names) fields.push_back({name, false, span_});
  return fields;
}

void Rewriter::eval(std::string name, ExprPtr expr) {
  if (commands_.empty() || !std::holds_alternative<EvalCommand>(commands_.back().node) ||
      commands_.back().span.length > 0)  // It was written as such.
    add("eval", EvalCommand{});
  std::get<EvalCommand>(commands_.back().node)
      .assignments.push_back({std::move(name), std::move(expr), span_});
}

void Rewriter::set_text(const std::string& name, ExprPtr expr) {
  if (name != "_time") return eval(name, std::move(expr));
  const std::optional<Names> columns = known_columns(commands_);
  eval("_time_text", std::move(expr));
  add("rename", RenameCommand{{{"_time_text", name, span_}}});
  if (columns && std::ranges::count(*columns, name) > 0) table(*columns);
}

void Rewriter::where(ExprPtr condition) { add("where", WhereCommand{std::move(condition)}); }

void Rewriter::sort(const Names& names) {
  SortCommand command;
  for (const std::string& name : names) command.keys.push_back({name, false, span_});
  add("sort", std::move(command));
}

void Rewriter::running(Aggregate aggregate, const Names& by) {
  add("streamstats", StreamstatsCommand{.aggregates = {std::move(aggregate)}, .by = keys(by)});
}

void Rewriter::number_rows(std::string output, const Names& by) {
  running(aggregate("count", nullptr, std::move(output)), by);
}

void Rewriter::table(const Names& names) {
  add("table", FieldsCommand{.table = true, .fields = field_names(names)});
}

void Rewriter::remove(const Names& names) {
  add("fields", FieldsCommand{.remove = true, .fields = field_names(names)});
}

void Rewriter::unpivot(const Names& columns) {
  std::vector<ExprPtr> names;
  std::vector<ExprPtr> cases;
  for (const std::string& name : columns) {
    names.push_back(value(name));
    cases.insert(cases.end(), {binary(field(kName), Op::kEq, value(name)), field(name)});
  }
  eval(kName, call("mvappend", std::move(names)));
  add("unroll", UnrollCommand{kName});
  eval(kValue, call("case", std::move(cases)));
}

}  // namespace lynxdb::spl2
