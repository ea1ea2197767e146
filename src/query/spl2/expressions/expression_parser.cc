#include "query/spl2/expressions/expression_parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "query/spl2/expansion/subsearches.h"
#include "query/spl2/expansion/variables.h"
#include "query/spl2/expressions/comparison_parser.h"
#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/expressions/splunk_expressions.h"
#include "query/spl2/flow/flow_syntax.h"
#include "query/spl2/printer.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

ExprPtr parse_and(Context& context);
ExprPtr parse_not(Context& context);
ExprPtr parse_unary(Context& context);

// OR and AND collect their operands in one node: long chains stay flat.
ExprPtr parse_list(Context& context, std::string_view keyword, ExprKind kind,
                   ExprPtr (*parse_operand)(Context&)) {
  std::vector<ExprPtr> operands;
  do {
    ExprPtr operand = parse_operand(context);
    if (!operand) return nullptr;
    append_flat(operands, kind, std::move(operand));
  } while (context.cursor.accept_keyword(keyword));
  return make_list(context, kind, std::move(operands));
}

ExprPtr parse_or(Context& context) { return parse_list(context, "or", ExprKind::kOr, parse_and); }
ExprPtr parse_and(Context& context) {
  return parse_list(context, "and", ExprKind::kAnd, parse_not);
}

// A missing field does not match, as in `regex f!=` and in a search.
ExprPtr with_decided_matches(Context& context, const ExprPtr& condition) {
  if ((condition->kind == ExprKind::kCall && condition->name == "match") ||
      condition->kind == ExprKind::kRegex)
    return false_if_null(context, condition);
  if (condition->kind != ExprKind::kAnd && condition->kind != ExprKind::kOr) return condition;
  Expr list = *condition;
  for (ExprPtr& part : list.args) {
    part = with_decided_matches(context, part);
    if (!part) return nullptr;
  }
  return finish(context, std::move(list), condition->span.offset);
}

ExprPtr parse_not(Context& context) {
  Cursor& cursor = context.cursor;
  const bool is_sign = cursor.peek() == '!' && cursor.comparison_at(cursor.position()).length == 0;
  if (!is_sign && (!cursor.next_is("not") || names_a_field(cursor)))
    return parse_comparison(context);
  const NestingGuard guard(context);
  if (!guard.allowed()) return nullptr;
  const std::size_t start = cursor.position();
  cursor.seek(start + (is_sign ? 1 : 3));
  ExprPtr operand = parse_not(context);
  if (operand && context.splunk())
    operand = false_if_null(context, std::move(operand));
  else if (operand && context.rules().negates_missing_match() && !context.options.is_from_node)
    operand = with_decided_matches(context, operand);
  if (!operand) return nullptr;
  return finish(context, {.kind = ExprKind::kNot, .args = {std::move(operand)}}, start);
}

ExprPtr parse_left_associative(Context& context, std::initializer_list<Op> ops,
                               ExprPtr (*parse_operand)(Context&)) {
  Cursor& cursor = context.cursor;
  cursor.skip_space();
  const std::size_t start = cursor.position();
  ExprPtr left = parse_operand(context);
  while (left) {
    const auto* const op =
        std::ranges::find(ops, cursor.peek(), [](Op each) { return op_text(each).front(); });
    if (op == ops.end()) break;
    cursor.seek(cursor.position() + 1);
    ExprPtr right = parse_operand(context);
    if (!right) return nullptr;
    Expr node{.kind = ExprKind::kArithmetic, .op = *op};
    node.args = {std::move(left), std::move(right)};
    left = context.splunk() ? finish_splunk_arithmetic(context, std::move(node), start)
                            : finish(context, std::move(node), start);
  }
  return left;
}

ExprPtr parse_multiplicative(Context& context) {
  return parse_left_associative(context, {Op::kMul, Op::kDiv, Op::kMod}, parse_unary);
}

ExprPtr parse_additive(Context& context) {
  return parse_left_associative(context, {Op::kAdd, Op::kSub, Op::kConcat}, parse_multiplicative);
}

ExprPtr parse_number_literal(Context& context, std::size_t start) {
  Cursor& cursor = context.cursor;
  const std::size_t end =
      cursor.position() + number_length(cursor.text().substr(cursor.position()));
  const std::string text =
      (start < cursor.position() ? "-" : "") +
      std::string(cursor.text().substr(cursor.position(), end - cursor.position()));
  if (is_name_start(cursor.at(end))) {
    const std::size_t word_end = end + cursor.word_at(end).size();
    const std::string word(cursor.text().substr(start, word_end - start));
    // What is compared with something is a field; in quotes it would be a text.
    cursor.seek(word_end);
    cursor.skip_space();
    const char quote = cursor.comparison_at(cursor.position()).length > 0 ? '`' : '"';
    return context.fail(cursor.span(start, word_end), fmt::format("invalid number '{}'", word),
                        fmt::format("{}{}{}", quote, word, quote));
  }
  std::optional<Literal> literal = parse_number(text);
  if (!literal) return context.fail(cursor.span(start, end), "the number is out of range");
  cursor.seek(end);
  Expr node{.kind = ExprKind::kLiteral};
  if (is_wide_integer(text)) node.name = text;
  node.literal = *std::move(literal);
  return finish(context, std::move(node), start);
}

ExprPtr parse_unary(Context& context) {
  Cursor& cursor = context.cursor;
  if (cursor.peek() == '+' && is_digit(cursor.at(cursor.position() + 1))) cursor.accept('+');
  if (cursor.peek() != '-') return parse_field_suffix(context, parse_primary(context));
  const NestingGuard guard(context);
  if (!guard.allowed()) return nullptr;
  const std::size_t start = cursor.position();
  cursor.seek(start + 1);
  if (is_digit(cursor.peek())) return parse_number_literal(context, start);
  ExprPtr operand = parse_unary(context);
  if (!operand) return nullptr;
  return finish(context, {.kind = ExprKind::kNegate, .args = {std::move(operand)}}, start);
}

ExprPtr parse_parentheses(Context& context) {
  const NestingGuard guard(context);
  if (!guard.allowed()) return nullptr;
  context.cursor.accept('(');
  ExprPtr inner = parse_expression(context);
  if (!inner) return nullptr;
  if (!context.cursor.accept(')')) return context.fail_here("expected ')'");
  return inner;
}

ExprPtr parse_string_literal(Context& context) {
  const std::size_t start = context.cursor.position();
  std::optional<std::string> value = parse_string(context);
  if (!value) return nullptr;
  // In Splunk, single quotes name a field.
  if (context.cursor.at(start) == '\'' &&
      (context.made_fields.contains(*value) || may_be_meant_as_field(context, start, *value)))
    context.hint(context.cursor.span_from(start),
                 fmt::format("\"{0}\" is a string here; the field is `{0}`, in backticks", *value));
  return finish(context, {.kind = ExprKind::kLiteral, .literal = *std::move(value)}, start);
}

ExprPtr parse_quoted_field(Context& context) {
  const std::size_t start = context.cursor.position();
  std::optional<std::string> name = parse_string(context);
  if (!name) return nullptr;
  if (name->empty())
    return context.fail(context.cursor.span_from(start), "a field name cannot be empty");
  return finish(context, {.kind = ExprKind::kField, .name = *std::move(name)}, start);
}

std::optional<Literal> literal_word(std::string_view word) {
  if (equal_ignoring_case(word, "true")) return Literal{true};
  if (equal_ignoring_case(word, "false")) return Literal{false};
  if (equal_ignoring_case(word, "null")) return Literal{};
  return std::nullopt;
}

ExprPtr parse_name(Context& context) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  const std::size_t call_end = call_name_end(cursor, start);
  const std::size_t end = cursor.expression_name_end(start);
  const std::string_view name = cursor.text().substr(start, end - start);
  const bool is_bool_call =
      cursor.text().substr(end, 2) == "()" &&
      (equal_ignoring_case(name, "true") || equal_ignoring_case(name, "false"));
  if (call_end > start && !is_bool_call) return parse_call(context, call_end);
  if (is_operator_word(name) && !names_a_field(cursor)) return fail_operand(context);
  cursor.seek(is_bool_call ? end + 2 : end);
  Expr node{.kind = ExprKind::kField};
  if (std::optional<Literal> literal = literal_word(name)) {
    node.kind = ExprKind::kLiteral;
    node.literal = *std::move(literal);
  } else {
    node.name = name;
  }
  return finish(context, std::move(node), start);
}

}  // namespace

ExprPtr parse_expression(Context& context) {
  return parse_xor_chain(context, parse_or(context), parse_or);
}

ExprPtr parse_adjacent_conditions(Context& context) {
  std::vector<ExprPtr> conditions;
  do {
    ExprPtr condition = parse_expression(context);
    if (!condition) return nullptr;
    append_flat(conditions, ExprKind::kAnd, std::move(condition));
  } while (!context.at_command_end() && starts_operand(context.cursor));
  return make_list(context, ExprKind::kAnd, std::move(conditions));
}

ExprPtr parse_coalesce(Context& context) {
  Cursor& cursor = context.cursor;
  cursor.skip_space();
  const std::size_t start = cursor.position();
  ExprPtr left = parse_additive(context);
  while (left && cursor.peek() == '?' && cursor.at(cursor.position() + 1) == '?') {
    cursor.seek(cursor.position() + 2);
    ExprPtr right = parse_additive(context);
    if (!right) return nullptr;
    left = finish(
        context, {.kind = ExprKind::kCoalesce, .args = {std::move(left), std::move(right)}}, start);
  }
  return left;
}

ExprPtr parse_primary(Context& context) {
  Cursor& cursor = context.cursor;
  const char c = cursor.peek();
  if (c == '(') return parse_parentheses(context);
  if (c == 'f' && cursor.at(cursor.position() + 1) == '"') return parse_format_string(context);
  if (ExprPtr operand = parse_splunk_operand(context)) return operand;
  if (at_inner_subsearch(context, cursor.position())) {
    const std::size_t start = cursor.position();
    PipelinePtr sub = parse_inner_subsearch(context, true);
    return sub ? finish(context, {.sub = std::move(sub)}, start) : nullptr;
  }
  if (cursor.at_quote()) return parse_string_literal(context);
  if (c == '`') return parse_quoted_field(context);
  if (is_digit(c)) return parse_number_literal(context, cursor.position());
  if (c == '$' && !cursor.word_at(cursor.position() + 1).empty() && !context.at_command_end())
    return parse_variable(context);
  if (is_name_start(c) && !context.at_command_end()) return parse_name(context);
  return fail_operand(context);
}

std::optional<std::string> parse_string(Context& context) {
  Cursor& cursor = context.cursor;
  cursor.skip_space();
  const std::size_t start = cursor.position();
  std::optional<std::string> value = cursor.read_quoted();
  if (value) return value;
  const char quote = cursor.at(start);
  cursor.seek(cursor.text().size());  // No `|` behind an open quote is known to be one.
  return context.fail(cursor.span(start, start + 1), fmt::format("the {} is never closed", quote));
}

}  // namespace lynxdb::spl2
