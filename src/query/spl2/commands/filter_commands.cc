#include <fmt/format.h>

#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/expressions/regex_rewrites.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `where a=1 b=2` and `where a=1 NOT b=2`, as in a search.
bool at_next_condition(Context& context) {
  Cursor& cursor = context.cursor;
  if (context.at_command_end()) return false;
  const std::size_t end = cursor.expression_name_end(cursor.position());
  if (end == cursor.position()) return false;
  if (cursor.peek_word() != "NOT" && cursor.comparison_at(cursor.after_space(end)).length == 0)
    return false;
  context.hint(context.token_span(), "join the conditions of where with AND");
  return true;
}

// mvmap makes one element of a list meet all the conditions.
bool add_negative_lookahead(Context& context, const RegexCommand& command,
                            const NegativeLookahead& parts, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  const ExprPtr field = out.field(command.field);
  std::vector<ExprPtr> cases;
  for (const std::string& regex : parts.excluded) {
    if (!check_regex(context, regex, command.regex_span)) return false;
    cases.insert(cases.end(), {out.call("match", {field, out.value(regex)}), out.value({})});
  }
  if (!check_regex(context, parts.required, command.regex_span)) return false;
  cases.insert(cases.end(),
               {out.call("match", {field, out.value(parts.required)}), out.value(true)});
  const ExprPtr matches = out.call("mvmap", {field, out.call("case", std::move(cases))});
  out.where(out.call(command.negated ? "isnull" : "isnotnull", {matches}));
  return true;
}

}  // namespace

bool parse_search_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return parse_search_with_joins(context, commands);
}

bool parse_where_command(Context& context, std::string_view, std::vector<Command>& commands) {
  std::vector<ExprPtr> conditions;
  do {
    ExprPtr condition = parse_expression(context);
    if (!condition) return false;
    append_flat(conditions, ExprKind::kAnd, std::move(condition));
  } while (at_next_condition(context));
  ExprPtr expr = make_list(context, ExprKind::kAnd, std::move(conditions));
  if (!expr) return false;
  commands.push_back({.node = WhereCommand{std::move(expr)}, .name = "where"});
  return true;
}

// regex "RE", regex f="RE", regex f!="RE".
bool parse_regex_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  RegexCommand command{.rules = context.rules()};
  if (!cursor.at_quote()) {
    std::optional<FieldName> field = parse_field_name(context, false);
    if (!field) return false;
    if (context.at_command_end())
      return context.fail(field->span, "a regex needs quotes",
                          fmt::format("regex \"{}\"", field->name));
    command.field = std::move(field->name);
    const Cursor::Operator op = cursor.comparison_at((cursor.skip_space(), cursor.position()));
    if (op.op != Op::kEq && op.op != Op::kNe)
      return context.fail_here("expected = or !=", "regex field=\"...\"");
    command.negated = op.op == Op::kNe;
    cursor.seek(cursor.position() + op.length);
    if (!cursor.at_quote() && !context.splunk())
      return context.fail_here("expected a regex in quotes");
  }
  const std::size_t start = cursor.position();
  if (!read_text(context, command.regex)) return false;
  command.regex_span = cursor.span_from(start);
  if (context.splunk()) {
    command.regex = pcre_as_re2(command.regex);
    if (const std::optional<NegativeLookahead> parts = split_negative_lookahead(command.regex))
      return add_negative_lookahead(context, command, *parts, commands);
  }
  if (!check_regex(context, command.regex, command.regex_span)) return false;
  commands.push_back({.node = std::move(command), .name = "regex"});
  return true;
}

}  // namespace lynxdb::spl2
