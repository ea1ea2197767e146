#include "query/spl2/flow/flow_syntax.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "query/spl2/expansion/variables.h"
#include "query/spl2/expressions/comparison_parser.h"
#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/time_bound.h"

namespace lynxdb::spl2 {
namespace {

// Null if an argument is, or if the tree gets too high.
ExprPtr flow_node(Context& context, Expr node, std::size_t start) {
  if (std::ranges::count(node.args, nullptr) > 0) return nullptr;
  return finish(context, std::move(node), start);
}

// Conditions may stand side by side after FROM ... WHERE, where xor can still be a field.
bool at_xor_operator(Context& context) {
  Cursor& cursor = context.cursor;
  if (!cursor.next_is("xor") || names_a_field(cursor)) return false;
  const std::size_t start = cursor.position();
  cursor.accept_keyword("xor");
  const bool has_operand = !context.at_command_end() &&
                           (cursor.next_is("not") || !is_operator_word(cursor.peek_word()) ||
                            cursor.at(cursor.position() + cursor.peek_word().size()) == '(');
  cursor.seek(start);
  return has_operand;
}

Failure fail_ternary(Context& context, std::size_t question_mark) {
  return context.fail(context.cursor.span(question_mark, question_mark + 1),
                      "the operator ? : is not supported", "if(condition, a, b)");
}

// `c? x : y`. The colon is looked for nearby only, which keeps parsing linear.
bool continues_as_ternary(Cursor cursor) {
  constexpr std::size_t kReachBytes = 200;
  if (!starts_operand(cursor) || is_operator_word(cursor.peek_word())) return false;
  const std::string_view rest = cursor.text().substr(cursor.position(), kReachBytes);
  return rest.substr(0, rest.find_first_of("|,=")).find(" : ") != std::string_view::npos;
}

// The text of an f-string up to the next hole or its end, unescaped.
std::optional<std::string> read_format_text(Context& context, std::size_t start) {
  Cursor& cursor = context.cursor;
  std::string raw;
  for (std::size_t i = cursor.position(); i < cursor.text().size(); ++i) {
    const char c = cursor.at(i);
    const bool is_brace = c == '{' || c == '}';
    if (is_brace && cursor.at(i + 1) == c) {
      ++i;
    } else if (c == '"' || c == '{') {
      cursor.seek(i);
      return unescape(raw);
    } else if (is_brace) {
      return context.fail(cursor.span(i, i + 1), "unmatched } in an f-string", "}}");
    }
    raw += c;
    if (c == '\\' && cursor.at(i + 1) != '{' && cursor.at(i + 1) != '}') raw += cursor.at(++i);
  }
  return context.fail(cursor.span(start + 1, start + 2), "the \" is never closed");
}

// tostring(EXPRESSION) ?? "", with the cursor on the brace.
ExprPtr parse_format_hole(Context& context) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  cursor.seek(start + 1);
  const ExprPtr value = parse_expression(context);
  if (!value) return nullptr;
  if (!cursor.accept('}')) return context.fail_here("expected '}'", "{{ for a literal brace");
  const ExprPtr text =
      flow_node(context, {.kind = ExprKind::kCall, .name = "tostring", .args = {value}}, start);
  const ExprPtr empty = flow_node(context, {.literal = std::string()}, start);
  return flow_node(context, {.kind = ExprKind::kCoalesce, .args = {text, empty}}, start);
}

ExprPtr parse_format_parts(Context& context, std::size_t start) {
  Cursor& cursor = context.cursor;
  ExprPtr result;
  const auto append = [&](const ExprPtr& part) {
    result =
        result
            ? flow_node(context,
                        {.kind = ExprKind::kArithmetic, .op = Op::kConcat, .args = {result, part}},
                        start)
            : part;
    return result != nullptr;
  };
  while (const std::optional<std::string> text = read_format_text(context, start)) {
    const bool is_last = cursor.accept('"');
    if ((!text->empty() || (is_last && !result)) &&
        !append(flow_node(context, {.literal = *text}, start)))
      break;
    if (is_last) return result;
    if (!append(parse_format_hole(context))) break;
  }
  return nullptr;
}

// One end of a range, in [start, end) of the text. An open end adds nothing.
bool add_range_bound(Context& context, std::size_t start, std::size_t end, Op op,
                     std::vector<SearchPtr>& bounds) {
  const Cursor& cursor = context.cursor;
  while (start < end && is_space(cursor.at(start))) ++start;
  while (start < end && is_space(cursor.at(end - 1))) --end;
  if (start == end) return true;
  std::string written(cursor.text().substr(start, end - start));
  if (written.size() > 1 && written.starts_with('"') && written.ends_with('"'))
    written = written.substr(1, written.size() - 2);
  else if (const Literal* value = variable_at(context, start, end))
    written = variable_text(*value);
  const std::optional<std::string> time = time_bound(written, context.options.zone);
  if (!time)
    return context.fail(cursor.span(start, end), fmt::format("invalid time '{}'", written),
                        "[-1h], [-7d..-1d] or [2026-01-15..2026-01-16]");
  SearchExpr bound{
      .kind = SearchKind::kCompare, .op = op, .field = "_time", .span = cursor.span(start, end)};
  bound.values = {time->find(' ') == std::string::npos ? bare_pattern(*time)
                                                       : quoted_pattern(*time)};
  bounds.push_back(std::make_shared<const SearchExpr>(std::move(bound)));
  return true;
}

}  // namespace

ExprPtr parse_xor_chain(Context& context, ExprPtr left, ExprPtr (*parse_operand)(Context&)) {
  while (left && at_xor_operator(context)) {
    const std::size_t start = left->span.offset;
    context.cursor.accept_keyword("xor");
    const ExprPtr right = parse_operand(context);
    // NOT turns each side into true, false or null, and != keeps a null.
    const auto negated = [&](const ExprPtr& side) {
      return flow_node(context, {.kind = ExprKind::kNot, .args = {side}}, start);
    };
    left = flow_node(
        context,
        {.kind = ExprKind::kCompare, .op = Op::kNe, .args = {negated(left), negated(right)}},
        start);
  }
  if (left && context.cursor.peek() == '?') return fail_ternary(context, context.cursor.position());
  return left;
}

ExprPtr parse_field_suffix(Context& context, ExprPtr operand) {
  Cursor& cursor = context.cursor;
  if (!operand || operand->kind != ExprKind::kField || cursor.at(cursor.position()) != '?')
    return operand;
  const std::size_t start = operand->span.offset;
  Expr field = *operand;
  std::size_t end = cursor.position();
  while (cursor.at(end) == '?' && cursor.at(end + 1) == '.' && is_name_start(cursor.at(end + 2))) {
    const std::size_t name_end = cursor.expression_name_end(end + 2);
    field.name += cursor.text().substr(end + 1, name_end - end - 1);
    end = name_end;
  }
  cursor.seek(end);
  operand = finish(context, std::move(field), start);
  if (cursor.at(end) != '?' || cursor.at(end + 1) == '?') return operand;
  cursor.seek(end + 1);
  if (continues_as_ternary(cursor)) return fail_ternary(context, end);
  return flow_node(context, {.kind = ExprKind::kIsNull, .negated = true, .args = {operand}}, start);
}

ExprPtr parse_format_string(Context& context) {
  Cursor& cursor = context.cursor;
  const NestingGuard guard(context);
  if (!guard.allowed()) return nullptr;
  const std::size_t start = cursor.position();
  cursor.seek(start + 2);
  ExprPtr result = parse_format_parts(context, start);
  // After an error inside the quotes, no later `|` is known to begin a command.
  if (!result) cursor.seek(cursor.text().size());
  return result;
}

bool parse_source_range(Context& context, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  const std::size_t open = cursor.position();
  const std::size_t close = cursor.text().find_first_of("]|", open);
  if (cursor.at(close) != ']')
    return context.fail(cursor.span(open, open + 1), "the [ is never closed");
  const std::size_t dots = std::min(cursor.text().substr(0, close).find("..", open), close);
  cursor.seek(close + 1);
  SearchExpr range{.kind = SearchKind::kAnd, .span = cursor.span_from(open)};
  if (!add_range_bound(context, open + 1, dots, Op::kGe, range.args) ||
      !add_range_bound(context, std::min(dots + 2, close), close, Op::kLt, range.args))
    return false;
  if (range.args.empty())
    return context.fail(range.span, "the time range is empty", "[-1h] or [-7d..-1d]");
  if (cursor.peek() == ',')
    return context.fail(range.span, "a time range applies to all indexes and follows the last one",
                        "from a, b[-1h]");
  const Span span = range.span;
  SearchPtr search = range.args.size() == 1 ? range.args.front()
                                            : std::make_shared<const SearchExpr>(std::move(range));
  commands.push_back({.node = SearchCommand{std::move(search)}, .name = "search", .span = span});
  return true;
}

bool at_bare_condition(const Cursor& cursor) {
  const std::size_t start = cursor.position();
  const std::size_t end = cursor.expression_name_end(start);
  const std::string_view name = cursor.text().substr(start, end - start);
  // The arguments of these can begin with such a character: `| search <html>`.
  if (name.empty() || equal_ignoring_case(name, "search") || equal_ignoring_case(name, "replace"))
    return false;
  const std::size_t next = cursor.after_space(end);
  return cursor.comparison_at(next).length > 0 ||
         (cursor.at(next) == '!' && cursor.at(next + 1) == '~');
}

}  // namespace lynxdb::spl2
