// The core Flow commands: let, omit, select, group, every and order.
#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/flow/flow_parsers.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `let a = b, b = a` does not swap. `existing`: fields known to exist before the command.
void hint_at_overwritten_fields(Context& context, const EvalCommand& let,
                                std::set<std::string> existing) {
  std::map<std::string, std::set<std::string>> inputs;  // Of each field that was set so far.
  for (const EvalCommand::Assignment& assignment : let.assignments) {
    std::set<std::string> read;
    collect_field_names(*assignment.expr, read);
    for (const std::string& name : read) {
      const auto set = inputs.find(name);
      if (set == inputs.end())
        existing.insert(name);
      else if (existing.contains(name) || set->second.contains(assignment.field))
        context.hint(
            assignment.span,
            fmt::format("let works from left to right, so {} is computed from the new value of {}",
                        assignment.field, name));
    }
    inputs[assignment.field] = std::move(read);
  }
}

struct SelectedColumn {
  FieldName source;
  std::string name;
};

bool read_selected_column(Context& context, FlowClauses& out, SelectedColumn& column) {
  Cursor& cursor = context.cursor;
  cursor.skip_space();
  if (at_scalar_call(context)) {
    const ExprPtr call = parse_call(context, call_name_end(cursor, cursor.position()));
    if (!call) return false;
    column.source = {call->call_text, false, call->span};
    out.eval(call->call_text, call);
  } else {
    std::optional<FieldName> field = parse_field_name(context, true);
    if (!field) return false;
    column.source = *std::move(field);
  }
  column.name = column.source.name;
  if (!parse_alias(context, column.name)) return false;
  return !column.source.glob || column.name == column.source.name ||
         context.fail(column.source.span, "select cannot rename a wildcard", "name each field");
}

void add_selection(FlowClauses& out, const std::vector<SelectedColumn>& columns) {
  std::map<std::string, int> uses;
  std::vector<FieldName> sources;
  for (const SelectedColumn& column : columns)
    if (++uses[column.source.name] == 1) sources.push_back(column.source);
  RenameCommand rename;
  std::vector<FieldName> results;
  for (const auto& [source, name] : columns) {
    results.push_back({name, source.glob, source.span});
    if (name != source.name || uses[name] > 1)
      rename.pairs.push_back({source.name, name, source.span});
  }
  const bool repeats_a_source = sources.size() < columns.size();
  out.add("table", FieldsCommand{.table = true, .fields = std::move(sources)});
  if (!rename.pairs.empty()) out.add("rename", std::move(rename));
  // Copies of a column stand side by side after rename.
  if (repeats_a_source)
    out.add("table", FieldsCommand{.table = true, .fields = std::move(results)});
}

}  // namespace

bool parse_let_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  const Names columns = known_columns(commands).value_or(Names());
  std::set<std::string> existing = context.made_fields;
  existing.insert(columns.begin(), columns.end());
  if (!parse_eval_command(context, word, commands)) return false;
  if (const auto* let = std::get_if<EvalCommand>(&commands.back().node))
    hint_at_overwritten_fields(context, *let, std::move(existing));
  return true;
}

bool parse_omit_command(Context& context, std::string_view /*word*/,
                        std::vector<Command>& commands) {
  FieldsCommand command;
  command.remove = true;
  if (!parse_field_list(context, true, "", command.fields)) return false;
  if (command.fields.empty()) return context.fail_here("omit needs a field");
  commands.push_back({.node = std::move(command), .name = "fields"});
  return true;
}

bool parse_select_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  std::vector<SelectedColumn> columns;
  std::set<std::string> names;
  do {
    SelectedColumn& column = columns.emplace_back();
    if (!read_selected_column(context, out, column) || !context.allows_names(columns.size()))
      return false;
    if (!names.insert(column.name).second)
      return context.fail(column.source.span,
                          fmt::format("two columns are named '{}'", column.name),
                          "AS another_name");
  } while (context.cursor.accept(','));
  if (!context.at_command_end() && context.cursor.next_is("from"))
    return context.fail(context.token_span(), "SQL's SELECT ... FROM is not supported",
                        "from NAME | select a, b");
  add_selection(out, columns);
  return true;
}

bool parse_group_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  FlowGrouping grouping;
  if (word == "every") {
    if (context.at_command_end())
      return context.fail_here("expected a time span", "every 5m compute count()");
    grouping.span = read_time_span(context);
    if (!grouping.span) return false;
  }
  if (!out.read_by(grouping.by) || !out.read_compute(grouping)) return false;
  if (grouping.aggregates.empty())
    return context.fail_here("expected 'compute'", grouping.by.empty() && !context.at_command_end()
                                                       ? "by field compute count()"
                                                       : "compute count()");
  return out.add_grouping(std::move(grouping));
}

bool parse_order_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  SortCommand sort;
  out.accept("by");
  do {
    SortKey& key = sort.keys.emplace_back();
    if (!out.read_sort_key(key) || !context.allows_names(sort.keys.size())) return false;
    if (out.accept("desc"))
      key.descending = !key.descending;
    else
      out.accept("asc");
  } while (context.cursor.accept(','));
  out.add("sort", std::move(sort));
  out.drop_sort_keys();
  return true;
}

}  // namespace lynxdb::spl2
