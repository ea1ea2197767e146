// format and return, and what is left of `use` and `savedsearch` when their names are undefined.
#include <fmt/format.h>

#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/macro_call.h"
#include "query/spl2/search/search_terms.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `f`, `name=f` or `$f`.
bool read_returned_field(Context& context, FormatCommand::Returned& returned) {
  const bool is_bare = context.cursor.accept('$');
  if (!read_field(context, returned.field)) return false;
  if (is_bare) {
    if (returned.field.ends_with('$')) returned.field.pop_back();
    return !returned.field.empty() || context.fail_here("expected a field name");
  }
  returned.name = returned.field;
  if (!context.cursor.accept('=')) return true;
  context.cursor.accept('$');
  return read_field(context, returned.field);
}

// Lets the rest of the query be checked.
bool add_undefined_call(Context& context, Span span, const std::string& label,
                        std::vector<Command>& commands) {
  context.hint(span, label + " is not defined here, so the plan leaves it out");
  commands.push_back(
      {.node = SearchCommand{search_list(SearchKind::kAnd, {}, span)}, .name = "search"});
  return true;
}

}  // namespace

bool parse_format_command(Context& context, std::string_view, std::vector<Command>& commands) {
  FormatCommand command;
  std::size_t marks = 0;
  while (!context.at_command_end()) {
    if (at_option(context)) {
      if (!parse_option(context, "format",
                        {{"mvsep", &command.list_separator},
                         {"maxresults", &command.rows_max},
                         {"emptystr", &command.if_empty}}))
        return false;
    } else if (marks == command.marks.size()) {
      break;
    } else if (const char c = context.cursor.peek(); c == '(' || c == ')') {
      context.cursor.accept(c);
      command.marks.at(marks++) = std::string(1, c);
    } else if (!read_text(context, command.marks.at(marks++))) {
      return false;
    }
  }
  if (marks != 0 && marks != command.marks.size())
    return context.fail_here("format needs all six strings or none",
                             R"x(format "(" "(" "AND" ")" "OR" ")")x");
  commands.push_back({.node = std::move(command), .name = "format"});
  return true;
}

bool parse_return_command(Context& context, std::string_view, std::vector<Command>& commands) {
  FormatCommand command{.rows_max = 1};
  if (is_digit(context.cursor.peek())) {
    if (!read_count_into(context, command.rows_max, 1, "the number of rows")) return false;
    context.cursor.accept(',');
  }
  do {
    if (!read_returned_field(context, command.returned.emplace_back())) return false;
    if (!context.allows_names(command.returned.size())) return false;
    context.cursor.accept(',');
  } while (!context.at_command_end());
  commands.push_back({.node = std::move(command), .name = "return"});
  return true;
}

bool parse_use_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  cursor.skip_space();
  const std::size_t start = cursor.position();
  cursor.seek(macro_call_end(cursor.text(), start));
  const std::string_view call = cursor.text().substr(start, cursor.position() - start);
  if (call.empty()) return context.fail_here("use needs the name of a macro", "use errors");
  const Span span = cursor.span_from(start);
  if (!context.options.allows_undefined) return fail_undefined_macro(context, call, span);
  return add_undefined_call(context, span, fmt::format("macro '{}'", call), commands);
}

bool parse_savedsearch_command(Context& context, std::string_view, std::vector<Command>& commands) {
  if (!commands.empty())
    return context.fail_here("savedsearch must be the first command",
                             "append [| savedsearch NAME]");
  const std::optional<OptionValue> name = read_value(context);
  if (!name) return false;
  while (!context.at_command_end()) {
    std::string ignored;
    if (!read_field(context, ignored)) return false;
    if (!context.cursor.accept('='))
      return context.fail_here("expected '='", "savedsearch \"a name\" key=value");
    if (!read_text(context, ignored)) return false;
  }
  const std::string label = fmt::format("saved search '{}'", name->text);
  if (context.options.allows_undefined)
    return add_undefined_call(context, name->span, label, commands);
  if (!context.options.saved_search)
    return context.fail(name->span, "saved searches are not available here; use a macro");
  if (context.options.saved_search(name->text))
    return context.fail(name->span, "savedsearch must be the first command; remove the FROM");
  return context.fail(name->span, "there is no " + label + "; lynxdb saved lists them");
}

}  // namespace lynxdb::spl2
