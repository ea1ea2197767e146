#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/expressions/regex_rewrites.h"
#include "query/spl2/expressions/regex_scan.h"
#include "query/spl2/functions.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/loose_names.h"
#include "query/spl2/syntax/name_patterns.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `eval count(x)`: a call where a field should be set.
bool fail_call_as_target(Context& context) {
  Cursor& cursor = context.cursor;
  const std::size_t end = call_name_end(cursor, cursor.position());
  const Span span = cursor.span(cursor.position(), end);
  const std::string name = to_lower(cursor.text().substr(span.offset, span.length));
  if (find_aggregate(name) && name != "min" && name != "max")
    return context.fail(span, fmt::format("{} is an aggregate, and eval works on one row", name),
                        fmt::format("stats {}(...)", name));
  return context.fail(span, "eval sets a field", fmt::format("eval result = {}(...)", name));
}

// `{a}_total`, which is not Splunk's `items{}.id` or `items{0}`. Empty if none is at the cursor.
std::string_view computed_name_at(Cursor& cursor) {
  cursor.skip_space();
  std::string_view text = cursor.text().substr(cursor.position());
  text = text.substr(0, text.find_first_of("= \t\r\n|,\"'`()[]"));
  const std::size_t open = text.find('{');
  const bool names_field = open != std::string_view::npos &&
                           text.find('}', open) != std::string::npos &&
                           is_name_start(text[open + 1]);
  return names_field ? text : std::string_view();
}

bool parse_computed_assignment(Context& context, std::string_view name, Rewriter& out) {
  ExprPtr joined = out.value("");
  std::size_t parts = 0;
  for (std::string_view rest = name; !rest.empty();) {
    const bool is_field = rest.front() == '{';
    const std::string_view part = rest.substr(0, rest.find(is_field ? '}' : '{'));
    rest.remove_prefix(std::min(part.size() + (is_field ? 1 : 0), rest.size()));
    joined = out.binary(joined, Op::kConcat,
                        is_field && part.size() > 1 ? out.field(std::string(part.substr(1)))
                                                    : out.value(std::string(part)));
    if (!context.allows_names(++parts)) return false;
  }
  context.cursor.seek(context.cursor.position() + name.size());
  if (!context.cursor.accept('=')) return context.fail_here("expected '='");
  ExprPtr value = parse_expression(context);
  if (!value) return false;
  out.add("eval", SetFieldCommand{std::string(name), std::move(joined), std::move(value)});
  return true;
}

// The `=` behind an unquoted name, or the cursor's position. Without the dialect, only behind words
// and names such as avg(x), so that mistakes are still reported.
std::size_t assigned_name_end(const Context& context) {
  const Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  std::size_t end = cursor.text().find_first_of("=,|\"'`[]<>!\n", start);
  if (!context.splunk()) {
    end = start;
    while (loose_name_end(cursor, end, false) > end) {
      end = loose_name_end(cursor, end, false);
      while (cursor.at(end) == ' ') ++end;
    }
  }
  return cursor.at(end) == '=' ? end : start;
}

// Splunk reads everything before the `=` as the name: `eval Total Count = ...`.
std::optional<FieldName> parse_assigned_name(Context& context) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  const std::size_t end = assigned_name_end(context);
  if (end == start) return parse_field_name(context, false);
  cursor.seek(end);
  const Span span = cursor.span_from(start);
  return FieldName{std::string(cursor.text().substr(span.offset, span.length)), false, span};
}

bool parse_assignment(Context& context, EvalCommand::Assignment& assignment) {
  Cursor& cursor = context.cursor;
  const std::size_t start = (cursor.skip_space(), cursor.position());
  if (!context.splunk() && !context.at_command_end() && call_name_end(cursor, start) > start &&
      assigned_name_end(context) == start)
    return fail_call_as_target(context);
  std::optional<FieldName> field = parse_assigned_name(context);
  if (!field) return false;
  if (cursor.peek() != '=' || cursor.at(cursor.position() + 1) == '=')
    return context.fail_here("expected '='", fmt::format("eval {} = ...", field->name));
  cursor.accept('=');
  assignment.field = std::move(field->name);
  assignment.expr = parse_expression(context);
  if (!assignment.expr) return false;
  assignment.span = cursor.span_from(start);
  return true;
}

bool set_regex(Context& context, RexCommand& command) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  std::optional<std::string> regex = parse_string(context);
  if (!regex) return false;
  command.regex = *std::move(regex);
  command.regex_span = cursor.span_from(start);
  return true;
}

// Splunk needs no quotes around a regex without spaces or pipes.
void set_bare_regex(Context& context, RexCommand& command) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  std::size_t end = start;
  for (std::size_t depth = 0; end < cursor.text().size(); ++end) {
    const char c = cursor.at(end);
    if (is_space(c) || c == '|' || (c == ']' && depth == 0 && context.brackets > 0)) break;
    if (c == '[') ++depth;
    if (c == ']' && depth > 0) --depth;
  }
  cursor.seek(end);
  command.regex = cursor.text().substr(start, end - start);
  command.regex_span = cursor.span_from(start);
}

// rex writes the named groups of its regex.
bool find_groups(Context& context, RexCommand& command) {
  if (context.splunk()) command.regex = pcre_as_re2(command.regex);
  if (context.splunk() && command.max_match == 1)
    command.regex = without_outer_lookaround(command.regex);
  RegexScan scan = scan_regex(command.regex);
  if (!check_regex(context, command.regex, command.regex_span)) return false;
  if (scan.groups.empty())
    return context.fail(command.regex_span, "rex needs a named group",
                        "(?P<name>...) in the regex; regex or match() to filter");
  command.groups = std::move(scan.groups);
  return true;
}

bool read_sed_mode(Context& context) {
  return context.cursor.accept_keyword("sed") ||
         (context.cursor.peek() == '"' && parse_string(context) == "sed") ||
         context.fail_here("expected sed");
}

// Splunk ignores stray commas and repeated signs, as in `fields - a, - b,`.
bool read_splunk_fields(Context& context, FieldsCommand& command) {
  Cursor& cursor = context.cursor;
  while (!context.at_command_end()) {
    if (cursor.accept(',') || (!command.table && cursor.accept(command.remove ? '-' : '+')))
      continue;
    std::optional<FieldName> field = read_name_pattern(context);
    if (!field) return false;
    command.fields.push_back(*std::move(field));
    if (!context.allows_names(command.fields.size())) return false;
  }
  return true;
}

// The bare value of fillnull: a number, true, false, or text.
Literal fill_value(const OptionValue& value) {
  if (!value.quoted) {
    if (std::optional<Literal> number = parse_number(value.text)) return *std::move(number);
    if (equal_ignoring_case(value.text, "true")) return true;
    if (equal_ignoring_case(value.text, "false")) return false;
  }
  return value.text;
}

}  // namespace

bool parse_eval_command(Context& context, std::string_view, std::vector<Command>& commands) {
  EvalCommand command;
  Rewriter out(context, commands);
  const auto flush = [&] {
    if (!command.assignments.empty()) out.add("eval", std::exchange(command, {}));
  };
  do {
    if (const std::string_view name = computed_name_at(context.cursor); !name.empty()) {
      flush();
      if (!parse_computed_assignment(context, name, out)) return false;
      continue;
    }
    EvalCommand::Assignment assignment;
    if (!parse_assignment(context, assignment)) return false;
    command.assignments.push_back(std::move(assignment));
    if (!context.allows_names(command.assignments.size())) return false;
  } while (context.cursor.accept(',') && !context.at_command_end());
  if (!context.at_command_end() && at_option(context))
    return context.fail_here("expected ','", "eval a = 1, b = 2");
  flush();
  return true;
}

bool parse_fields_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  FieldsCommand command;
  command.table = word == "table";
  command.remove = !command.table && cursor.accept('-');
  if (!command.table && !command.remove) cursor.accept('+');
  if (!(context.splunk() ? read_splunk_fields(context, command)
                         : parse_field_list(context, true, "", command.fields)))
    return false;
  if (command.fields.empty()) return context.fail_here(fmt::format("{} needs a field", word));
  std::string name = command.table ? "table" : "fields";
  commands.push_back({.node = std::move(command), .name = std::move(name)});
  return true;
}

bool parse_rex_command(Context& context, std::string_view, std::vector<Command>& commands) {
  RexCommand command{.rules = context.rules()};
  while (!context.at_command_end()) {
    if (at_option(context)) {
      if (!parse_option(context, "rex",
                        {{"field", into(command.field, read_field)},
                         {"max_match", &command.max_match},
                         {"mode", read_sed_mode}}))
        return false;
    } else if (command.regex_span.length == 0 && context.cursor.at_quote()) {
      if (!set_regex(context, command)) return false;
    } else if (command.regex_span.length == 0 && context.splunk()) {
      set_bare_regex(context, command);
    } else {
      return context.fail_here("expected a regex in quotes",
                               "rex field=message \"id=(?P<id>\\d+)\"");
    }
    if (context.splunk()) context.cursor.accept(',');
  }
  if (command.regex_span.length == 0) return context.fail_here("rex needs a regex in quotes");
  if (std::ranges::count(context.seen_options, "mode") > 0)
    return add_sed_command(context, command, commands);
  if (!find_groups(context, command)) return false;
  commands.push_back({.node = std::move(command), .name = "rex"});
  return true;
}

bool parse_fillnull_command(Context& context, std::string_view, std::vector<Command>& commands) {
  FillnullCommand command;
  command.fills_empty = !context.splunk();
  std::optional<OptionValue> value;
  std::vector<FieldName> fields;
  do {
    while (at_option(context))
      if (!parse_option(context, "fillnull",
                        {{"value", &value}, {"emptyfields", &command.fills_empty}}))
        return false;
    if (!parse_field_list(context, false, "", fields)) return false;
  } while (at_option(context));
  if (value) command.value = fill_value(*value);
  command.fills_empty = command.fills_empty || !fields.empty();
  for (FieldName& field : fields) command.fields.push_back(std::move(field.name));
  commands.push_back({.node = std::move(command), .name = "fillnull"});
  return true;
}

bool parse_unroll_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string name;
  std::uint64_t limit = 0;
  while (name.empty() || at_option(context))
    if (!(at_option(context)
              ? parse_option(context, word, {{"field", into(name, read_field)}, {"limit", &limit}})
              : read_field(context, name)))
      return false;
  if (const auto count = static_cast<std::int64_t>(limit); count > 0) {
    const ExprPtr list = out.field(name);
    const ExprPtr is_long = out.binary(out.call("mvcount", {list}), Op::kGt, out.value(count));
    const ExprPtr front = out.call("mvindex", {list, out.value(0), out.value(count - 1)});
    out.eval(name, out.call("if", {is_long, front, list}));
  }
  commands.push_back({.node = UnrollCommand{std::move(name)}, .name = "unroll"});
  return true;
}

}  // namespace lynxdb::spl2
