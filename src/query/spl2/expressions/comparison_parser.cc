#include "query/spl2/expressions/comparison_parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "data/event/value.h"
#include "platform/base/text.h"
#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/expressions/level_conditions.h"
#include "query/spl2/expressions/splunk_expressions.h"
#include "query/spl2/hints/habit_hints.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/measures.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::array<std::string_view, 8> kOperatorWords{"and",  "or",    "not",     "in",
                                                         "like", "ilike", "between", "is"};

// `[NOT] word` of a comparison at the cursor; reads both words.
bool accept_negatable(Cursor& cursor, std::string_view keyword, bool* negated) {
  const std::size_t start = cursor.position();
  *negated = cursor.accept_keyword("not");
  if (cursor.accept_keyword(keyword)) return true;
  cursor.seek(start);
  return false;
}

// An integer beyond 64 bits is a name where it is asked for: a float would equal its neighbours.
ExprPtr with_all_digits(const Context& context, ExprPtr operand) {
  if (!std::holds_alternative<double>(operand->literal)) return operand;
  const std::string_view text =
      context.cursor.text().substr(operand->span.offset, operand->span.length);
  if (text.empty() || text.find_first_not_of("-0123456789") != std::string_view::npos)
    return operand;
  Expr digits = *operand;
  digits.literal = std::string(text);
  digits.name.clear();
  return std::make_shared<const Expr>(std::move(digits));
}

// In `toseconds(f) > "10ms"` the text is converted too: as text it would never match.
bool convert_measures(Context& context, Expr& node) {
  const auto call = std::ranges::find_if(node.args, [](const ExprPtr& arg) {
    return arg->kind == ExprKind::kCall && (arg->name == "toseconds" || arg->name == "tobytes");
  });
  if (call == node.args.end()) return true;
  const bool is_duration = (*call)->name == "toseconds";
  for (ExprPtr& arg : node.args) {
    const auto* text = std::get_if<std::string>(&arg->literal);
    if (text == nullptr || event::parse_number(*text)) continue;
    const std::optional<double> number = is_duration ? read_seconds(*text) : read_size_bytes(*text);
    if (!number)
      return context.fail(arg->span, is_duration ? R"(expected a duration, such as "10ms")"
                                                 : R"(expected a size, such as "10MB")");
    arg = std::make_shared<const Expr>(Expr{.literal = *number, .span = arg->span});
  }
  return true;
}

ExprPtr parse_in(Context& context, ExprPtr left, bool negated, std::size_t start) {
  Cursor& cursor = context.cursor;
  if (cursor.peek() == '[') {
    ExprPtr sub = parse_primary(context);
    if (!sub) return nullptr;
    return finish(
        context,
        {.kind = ExprKind::kIn, .negated = negated, .args = {std::move(left), std::move(sub)}},
        start);
  }
  if (!cursor.accept('(')) return context.fail_here("expected '(' after IN");
  const NestingGuard guard(context);
  if (!guard.allowed()) return nullptr;
  Expr node{.kind = ExprKind::kIn, .negated = negated};
  node.args.push_back(std::move(left));
  do {
    ExprPtr item = parse_expression(context);
    if (!item) return nullptr;
    node.args.push_back(with_all_digits(context, std::move(item)));
    if (node.args.size() > context.options.in_list_max + 1)
      return context.fail(
          node.args.back()->span,
          fmt::format("an IN list can have at most {} values", context.options.in_list_max));
  } while (cursor.accept(','));
  if (!cursor.accept(')')) return context.fail_here("expected ',' or ')'");
  if (!convert_measures(context, node)) return nullptr;
  spell_out_levels(context, node);
  return finish(context, std::move(node), start);
}

ExprPtr parse_between(Context& context, ExprPtr left, bool negated, std::size_t start) {
  ExprPtr low = parse_coalesce(context);
  if (!low) return nullptr;
  if (!context.cursor.accept_keyword("and"))
    return context.fail_here("expected AND", "BETWEEN low AND high");
  ExprPtr high = parse_coalesce(context);
  if (!high) return nullptr;
  Expr node{.kind = ExprKind::kBetween, .negated = negated};
  node.args = {std::move(left), std::move(low), std::move(high)};
  if (!convert_measures(context, node)) return nullptr;
  spell_out_levels(context, node);
  return finish(context, std::move(node), start);
}

ExprPtr parse_is_null(Context& context, ExprPtr left, std::size_t start) {
  const bool negated = context.cursor.accept_keyword("not");
  if (!context.cursor.accept_keyword("null"))
    return context.fail_here("expected NULL after IS", "IS NULL or IS NOT NULL");
  return finish(context, {.kind = ExprKind::kIsNull, .negated = negated, .args = {std::move(left)}},
                start);
}

std::string as_like_pattern(std::string_view text) {
  std::string pattern = base::backslashed(text, "%_\\");
  std::ranges::replace(pattern, '*', '%');
  return pattern;
}

// `f="*.com"` compares the star itself: right as it stands, but seldom what was meant.
void hint_at_wildcard(Context& context, const Expr& left, Op op, const Expr& right) {
  const auto* text = std::get_if<std::string>(&right.literal);
  if (left.kind != ExprKind::kField || right.kind != ExprKind::kLiteral || text == nullptr) return;
  if (text->size() < 2 || (text->front() != '*' && text->back() != '*')) return;
  const bool is_negated = op == Op::kNe;
  context.hint(
      right.span,
      fmt::format(
          "'*' is matched literally here: for a wildcard, write {} {}LIKE {}, or search {}{}{}",
          expression_name(left.name), is_negated ? "NOT " : "", in_quotes(as_like_pattern(*text)),
          list_name(left.name), is_negated ? "!=" : "=", in_quotes(*text)));
}

ExprPtr parse_two_sided(Context& context, Expr node, ExprPtr left, std::size_t start) {
  ExprPtr right = parse_coalesce(context);
  if (!right) return nullptr;
  if (node.kind == ExprKind::kRegex) {
    const auto* regex = std::get_if<std::string>(&right->literal);
    if (regex != nullptr && !check_regex(context, *regex, right->span)) return nullptr;
  }
  if (node.kind == ExprKind::kCompare && (node.op == Op::kEq || node.op == Op::kNe))
    right = with_all_digits(context, std::move(right));
  if (node.op == Op::kEq || node.op == Op::kNe) hint_at_wildcard(context, *left, node.op, *right);
  node.args = {std::move(left), std::move(right)};
  if (node.kind == ExprKind::kCompare) {
    if (!convert_measures(context, node)) return nullptr;
    hint_at_habits(context, *node.args[0], node.op, *node.args[1]);
    spell_out_levels(context, node);
  }
  return finish(context, std::move(node), start);
}

ExprPtr parse_symbol(Context& context, ExprPtr left, std::size_t start) {
  Cursor& cursor = context.cursor;
  const std::size_t position = cursor.position();
  const char c = cursor.at(position);
  if ((c == '=' || c == '!') && cursor.at(position + 1) == '~') {
    cursor.seek(position + 2);
    // `f !~ x` is `NOT match(f, x)`, which holds for a row without f.
    const bool is_decided =
        c == '!' && context.rules().negates_missing_match() && !context.options.is_from_node;
    Expr node{.kind = ExprKind::kRegex, .negated = c == '!' && !is_decided};
    ExprPtr test = parse_two_sided(context, std::move(node), std::move(left), start);
    if (!test || !is_decided) return test;
    test = false_if_null(context, std::move(test));
    return test ? finish(context, {.kind = ExprKind::kNot, .args = {test}}, start) : nullptr;
  }
  const Cursor::Operator found = cursor.comparison_at(position);
  if (found.length == 0) return left;
  if (c == '<' && cursor.at(position + 1) == '>')
    return context.fail(cursor.span(position, position + 2), "unknown operator '<>'", "!=");
  cursor.seek(position + found.length);
  return parse_two_sided(context, {.kind = ExprKind::kCompare, .op = found.op}, std::move(left),
                         start);
}

ExprPtr parse_words(Context& context, ExprPtr left, std::size_t start) {
  Cursor& cursor = context.cursor;
  bool negated = false;
  if (accept_negatable(cursor, "in", &negated))
    return parse_in(context, std::move(left), negated, start);
  if (accept_negatable(cursor, "between", &negated))
    return parse_between(context, std::move(left), negated, start);
  if (accept_negatable(cursor, "like", &negated))
    return parse_two_sided(context, {.kind = ExprKind::kLike, .negated = negated}, std::move(left),
                           start);
  if (accept_negatable(cursor, "ilike", &negated))
    return parse_two_sided(context, {.kind = ExprKind::kILike, .negated = negated}, std::move(left),
                           start);
  if (cursor.accept_keyword("is")) return parse_is_null(context, std::move(left), start);
  return left;
}

// `host=web-*`: a star where an operand should be, or the last thing before it.
bool at_wildcard(const Cursor& cursor, std::size_t position) {
  if (cursor.at(position) == '*') return true;
  while (position > 0 && is_space(cursor.at(position - 1))) --position;
  return position > 0 && cursor.at(position - 1) == '*';
}

Failure fail_wildcard(Context& context) {
  Cursor& cursor = context.cursor;
  std::size_t star = cursor.position();
  while (cursor.at(star) != '*') --star;
  const auto belongs = [&](std::size_t i) {
    return is_name_char(cursor.at(i)) || cursor.at(i) == '-' || cursor.at(i) == '.' ||
           cursor.at(i) == '*' || cursor.at(i) == '/' || cursor.at(i) == ':';
  };
  std::size_t start = star;
  while (start > 0 && belongs(start - 1)) --start;
  std::size_t end = star;
  while (end < cursor.text().size() && belongs(end)) ++end;
  std::string pattern(cursor.text().substr(start, end - start));
  return context.fail(
      cursor.span(start, end),
      fmt::format("'{}' is not an expression: wildcards work in search", pattern),
      fmt::format("search field={} or field LIKE \"{}\"", pattern, as_like_pattern(pattern)));
}

}  // namespace

bool is_operator_word(std::string_view word) {
  return std::ranges::contains(kOperatorWords, to_lower(word));
}

bool names_a_field(Cursor& cursor) {
  const std::size_t next = cursor.after_space(cursor.position() + cursor.peek_word().size());
  constexpr std::string_view kAfterField = "=!<>+*/%?,).";
  return next < cursor.text().size() && kAfterField.find(cursor.at(next)) != std::string_view::npos;
}

bool starts_operand(Cursor& cursor) {
  const char c = cursor.peek();
  return is_name_start(c) || is_digit(c) || c == '"' || c == '\'' || c == '`' || c == '(';
}

Failure fail_operand(Context& context) {
  Cursor& cursor = context.cursor;
  const char c = cursor.peek();
  if (at_wildcard(cursor, cursor.position())) return fail_wildcard(context);
  if (c == '.' && is_name_start(cursor.at(cursor.position() + 1))) return fail_leading_dot(context);
  if (c == '!') return context.fail_here("expected a value", "NOT");
  if (c == '|' && cursor.at(cursor.position() + 1) == '|')
    return context.fail(cursor.span(cursor.position(), cursor.position() + 2),
                        "expected a value before '||'", "OR");
  return context.fail_here("expected a value");
}

ExprPtr parse_comparison(Context& context) {
  Cursor& cursor = context.cursor;
  cursor.skip_space();
  const std::size_t start = cursor.position();
  ExprPtr left = parse_coalesce(context);
  if (!left) return nullptr;
  cursor.skip_space();
  const std::size_t operator_start = cursor.position();
  ExprPtr result = is_name_start(cursor.peek()) ? parse_words(context, std::move(left), start)
                                                : parse_symbol(context, std::move(left), start);
  if (!result || cursor.position() == operator_start) return result;
  cursor.skip_space();
  const char c = cursor.at(cursor.position());
  if (cursor.comparison_at(cursor.position()).length > 0 ||
      (c == '!' && cursor.at(cursor.position() + 1) == '~'))
    return context.fail_here("comparisons do not chain: unexpected operator", "join them with AND");
  return result;
}

}  // namespace lynxdb::spl2
