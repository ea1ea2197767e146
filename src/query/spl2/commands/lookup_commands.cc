// lookup and inputlookup.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/lookup_syntax.h"
#include "query/spl2/expansion/variables.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

using LookupMode = LookupCommand::Mode;

// Columns of CSV files have names such as `2fa` and `cs(User-Agent)`.
std::size_t column_name_end(const Context& context, std::size_t at) {
  const Cursor& cursor = context.cursor;
  for (std::size_t depth = 0; at < cursor.text().size(); ++at) {
    const char c = cursor.at(at);
    if (is_space(c) || std::string_view(",|[]\"=").find(c) != std::string_view::npos ||
        (c == ')' && depth == 0) || (c == ';' && context.at_statement_end(at)))
      break;
    if (c == '(') ++depth;
    if (c == ')') --depth;
  }
  return at;
}

// `keyword` as a whole name, not the start of one such as `output.size`.
bool at_lookup_keyword(Context& context, std::string_view keyword) {
  Cursor& cursor = context.cursor;
  return !context.at_command_end() && cursor.next_is(keyword) &&
         column_name_end(context, cursor.position()) == cursor.position() + keyword.size();
}

bool accept_lookup_keyword(Context& context, std::string_view keyword) {
  return at_lookup_keyword(context, keyword) && context.cursor.accept_keyword(keyword);
}

bool at_output_keyword(Context& context) {
  return at_lookup_keyword(context, "output") || at_lookup_keyword(context, "outputnew");
}

bool read_column_name(Context& context, std::string& name) {
  Cursor& cursor = context.cursor;
  const char first = cursor.peek();
  const std::size_t start = cursor.position();
  const std::size_t end = column_name_end(context, start);
  if (context.at_command_end() || first == '\'' || first == '`' || end == start ||
      cursor.list_name_end(start, false) == end)
    return read_field(context, name);
  const Literal* variable = variable_at(context, start, end);
  name = variable != nullptr ? variable_text(*variable) : cursor.text().substr(start, end - start);
  cursor.seek(end);
  return true;
}

// `AS field`, or else the column's own name.
bool read_event_field(Context& context, const std::string& column, std::string& field) {
  field = column;
  return !accept_lookup_keyword(context, "as") || read_column_name(context, field);
}

bool read_lookup_key(Context& context, LookupCommand& command) {
  Cursor& cursor = context.cursor;
  LookupCommand::Key key;
  const std::string word = to_lower(cursor.peek_word());
  for (const LookupMode mode : {LookupMode::kNoCase, LookupMode::kWildcard, LookupMode::kCidr})
    if (word == to_lower(to_string(mode)) && cursor.at(cursor.position() + word.size()) == '(')
      key.mode = mode;
  const bool has_mode = key.mode != LookupMode::kExact;
  if (has_mode) cursor.seek(cursor.position() + word.size() + 1);
  if (!read_column_name(context, key.column)) return false;
  if (has_mode && !cursor.accept(')')) return context.fail_here("expected )");
  if (!read_event_field(context, key.column, key.field)) return false;
  command.keys.push_back(std::move(key));
  return context.allows_names(command.keys.size());
}

// `$name` is a CTE if there is one of that name, as in FROM.
bool read_table_or_cte(Context& context, std::string& table, bool& is_cte) {
  const bool has_dollar = context.cursor.peek() == '$';
  if (!read_table_name(context, table)) return false;
  is_cte = has_dollar && table.starts_with('$') &&
           std::ranges::count(context.cte_names, table.substr(1)) > 0;
  return true;
}

bool read_lookup_option(Context& context, LookupCommand& command) {
  if (context.options.is_from_node && context.cursor.accept_keyword("version"))
    return context.cursor.accept('=') && read_text(context, command.version);
  const auto read_max = [&](Context&) { return read_count_into(context, command.max, 1, "max"); };
  return parse_option(context, "lookup",
                      {{"max", read_max}, {"local"}, {"update"}, {"event_time_field"}});
}

// Flow's `on` is the keyword only if a name follows.
bool accept_on(Context& context) {
  const std::size_t start = context.cursor.position();
  if (accept_lookup_keyword(context, "on") && !context.at_command_end() &&
      context.cursor.peek() != ',' && !at_output_keyword(context) &&
      !at_lookup_keyword(context, "as"))
    return true;
  context.cursor.seek(start);
  return false;
}

// After OUTPUT or OUTPUTNEW. Without a name it stands for `*`.
bool read_lookup_outputs(Context& context, LookupCommand& command) {
  const bool only_new = accept_lookup_keyword(context, "outputnew");
  if (!only_new) context.cursor.accept_keyword("output");
  const std::size_t before = command.outputs.size();
  while (context.cursor.accept(',') ||
         !(context.at_command_end() || at_option(context) || at_output_keyword(context))) {
    if (context.at_command_end() || context.cursor.peek() == ',' || at_output_keyword(context))
      continue;
    LookupCommand::Output output{.only_new = only_new};
    const char first = context.cursor.peek();
    if (!read_column_name(context, output.column) ||
        !read_event_field(context, output.column, output.field))
      return false;
    output.glob = first != '"' && first != '`' && output.column == output.field &&
                  output.column.find('*') != std::string::npos;
    command.outputs.push_back(std::move(output));
    if (!context.allows_names(command.outputs.size())) return false;
  }
  if (command.outputs.size() == before) command.outputs.push_back({"*", "*", only_new, true});
  return true;
}

}  // namespace

bool parse_lookup_command(Context& context, std::string_view, std::vector<Command>& commands) {
  LookupCommand command;
  bool is_flow = false;
  while (!context.at_command_end()) {
    bool is_read = true;
    if (at_option(context)) {
      is_read = read_lookup_option(context, command);
    } else if (command.table.empty()) {
      is_read = read_table_or_cte(context, command.table, command.is_cte);
      is_flow = is_read && accept_on(context);
    } else if (at_output_keyword(context)) {
      if (command.keys.empty()) break;
      is_read = read_lookup_outputs(context, command);
    } else if (!context.cursor.accept(',')) {
      is_read = read_lookup_key(context, command);
    }
    if (!is_read) return false;
  }
  if (command.keys.empty())
    return context.fail_here(
        command.table.empty() ? "lookup needs a table" : "lookup needs a column to match",
        "lookup TABLE column AS field OUTPUT other_column");
  if (command.outputs.empty()) command.outputs.push_back({"*", "*", is_flow, true});
  // Other nodes can run it only once the coordinator has chosen a stored version.
  if (command.version.empty()) context.needs = std::max(context.needs, kOnlyOnCoordinator);
  commands.push_back({.node = std::move(command), .name = "lookup"});
  return true;
}

bool parse_inputlookup_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  const bool is_first = context.starts_pipeline;
  const Span start = context.token_span();
  InputLookupCommand command{.strict = !context.splunk()};
  bool appends = false;
  std::uint64_t max = 0;
  const std::initializer_list<Option> known = {{"append", into(appends, read_splunk_bool)},
                                               {"strict", into(command.strict, read_splunk_bool)},
                                               {"start", &command.start},
                                               {"max", &max},
                                               {"dispatch"},
                                               {"events"},
                                               {"local"}};
  while (!context.at_command_end() && (at_option(context) || command.table.empty()))
    if (!(at_option(context) ? parse_option(context, word, known)
                             : read_table_or_cte(context, command.table, command.is_cte)))
      return false;
  if (command.table.empty()) return context.fail_here(fmt::format("{} needs a table", word));
  if (!is_first && !appends)
    return context.fail(start, fmt::format("{} must be the first command, unless it appends", word),
                        fmt::format("{} append=true {}", word, command.table));
  context.needs = std::max(context.needs, kOnlyOnCoordinator);
  Pipeline rows{.sources = {}, .commands = {{std::move(command), "inputlookup"}}, .span = start};
  if (!context.at_command_end() && context.cursor.accept_keyword("where") &&
      !parse_search_command(context, "search", rows.commands))
    return false;
  if (max > 0) rows.commands.push_back({HeadCommand{max}, "head"});
  for (Command& each : rows.commands) each.span = context.cursor.span_from(start.offset);
  if (is_first)
    std::ranges::move(rows.commands, std::back_inserter(commands));
  else
    commands.push_back(
        {AppendCommand{std::make_shared<const Pipeline>(std::move(rows))}, "append"});
  return true;
}

}  // namespace lynxdb::spl2
