#include "query/spl2/hints/habit_hints.h"

#include <fmt/format.h>

#include <algorithm>

#include "data/event/event_batch.h"
#include "data/event/time/time_expression.h"
#include "platform/base/ascii.h"
#include "platform/base/ip_address.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/measures.h"
#include "query/spl2/syntax/time_bound.h"

namespace lynxdb::spl2 {
namespace {

// Not `10.0.*`, `com.example.*` and `C:\data`.
bool looks_like_regex(std::string_view text) {
  for (const std::string_view sign : {"\\d+", "\\d{", "\\w+", "\\s+", "\\S+", "[0-9]", "[a-z]"})
    if (text.find(sign) != std::string_view::npos) return true;
  const std::size_t any = text.find(".*");
  return (text.starts_with('^') && text.size() > 1) ||
         (any != std::string_view::npos && any + 2 < text.size() && text[any + 2] != '.' &&
          text.find('.') == any);
}

// `WARN,ERROR`
bool looks_like_list(const SearchPattern& value) {
  const std::string& text = value.text;
  return !value.quoted && text.find(',') != std::string::npos && !text.starts_with(',') &&
         !text.ends_with(',') &&
         std::ranges::all_of(text, [](char c) { return c == ',' || is_name_char(c); });
}

// `level:error`, as Lucene has it. Not `12:30`, `http://x` and `std::move`.
bool looks_like_lucene_term(std::string_view text) {
  const std::size_t colon = text.find(':');
  return colon != std::string_view::npos && colon > 1 && colon == text.rfind(':') &&
         colon + 1 < text.size() && text[colon + 1] != '/' && text[colon + 1] != '\\' &&
         std::ranges::all_of(text.substr(0, colon), is_name_start);
}

void hint_at_network(Context& context, const std::string& field, Op op, const std::string& text,
                     Span span) {
  if (looks_like_network(text))
    context.hint(span, fmt::format("{0} is compared as text; for the addresses {1} this network, "
                                   "write | where {2}cidrmatch(\"{0}\", {3})",
                                   text, op == Op::kNe ? "outside" : "in",
                                   op == Op::kNe ? "NOT " : "", expression_name(field)));
}

// `took>500ms`
void hint_at_units(Context& context, const std::string& field, Op op, std::string_view text,
                   Span span) {
  const std::size_t digits = text.find_first_not_of("0123456789.");
  if (op == Op::kEq || op == Op::kNe || field == event::kTime || digits == 0 ||
      digits == std::string_view::npos)
    return;
  MeasureVote vote;
  vote.add(text);
  const bool is_percent = text.substr(digits) == "%";
  if (!is_percent && (vote.result() == Measure::kNone || text[digits] == ':')) return;
  const std::string sign = fmt::format("{}{}", op == Op::kLt || op == Op::kLe ? '<' : '>',
                                       op == Op::kLe || op == Op::kGe ? "=" : "");
  const std::string name = expression_name(field);
  context.hint(
      span, fmt::format("{} is compared as text, in which 9 comes after 10; write | where {}", text,
                        is_percent ? fmt::format(R"(tonumber(rtrim({}, "%")) {} {})", name, sign,
                                                 text.substr(0, digits))
                                   : fmt::format(R"({0}({1}) {2} {0}("{3}"))",
                                                 conversion_of(vote.result()), name, sign, text)));
}

void hint_at_word(Context& context, const SearchPattern& word, Span span) {
  const std::string& text = word.text;
  const bool is_bare = !word.quoted && text.size() > 1 && base::is_alpha(text[1]);
  if (is_bare && (text[0] == '-' || text[0] == '!'))
    context.hint(
        span, fmt::format("'{}' is searched for literally; to exclude events, write NOT {}", text,
                          text.substr(1)));
  else if (is_bare && text[0] == '.' && text.find("==") != std::string::npos)
    context.hint(span, fmt::format("field names have no leading dot: write {}=VALUE",
                                   text.substr(1, text.find("==") - 1)));
  else if (const std::size_t colon = text.find(':'); !word.quoted && looks_like_lucene_term(text))
    context.hint(span, fmt::format("'{}' is searched for as text; to test a field, write {}{}{}",
                                   text, text.substr(0, colon),
                                   text[colon + 1] == '<' || text[colon + 1] == '>' ? "" : "=",
                                   text.substr(colon + 1)));
  else if (looks_like_regex(text))
    context.hint(
        span,
        fmt::format(
            "a search supports only the wildcard *; for a regular expression, write | regex {}",
            text.find('"') == std::string::npos && text.find(R"(\\)") == std::string::npos
                ? '"' + text + '"'
                : in_quotes(text)));
}

void hint_at_value(Context& context, const SearchExpr& term, const SearchPattern& value) {
  hint_at_network(context, term.field, term.op, value.text, term.span);
  if (looks_like_list(value))
    context.hint(term.span,
                 fmt::format("'{0}' is one value; for {1} of several, write {2} {3}IN ({0})",
                             value.text, term.op == Op::kNe ? "none" : "any", list_name(term.field),
                             term.op == Op::kNe ? "NOT " : ""));
  if (term.field == event::kTime && looks_like_date(value.text))
    context.hint(
        term.span,
        fmt::format("{0} means exactly midnight; for the whole day, write _time={0}*", value.text));
}

}  // namespace

bool looks_like_network(const std::string& text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string::npos || slash + 1 == text.size() ||
      text.find_first_not_of("0123456789", slash + 1) != std::string::npos)
    return false;
  return base::parse_ip_address(text.substr(0, slash)).has_value();
}

bool looks_like_date(std::string_view text) {
  return text.size() == 10 && text[4] == '-' && text[7] == '-' &&
         std::ranges::count_if(text, is_digit) == 8;
}

Failure fail_leading_dot(Context& context) {
  const Cursor& cursor = context.cursor;
  const std::size_t dot = cursor.position();
  const std::size_t end = cursor.expression_name_end(dot + 1);
  return context.fail(cursor.span(dot, end), "field names have no leading dot",
                      std::string(cursor.text().substr(dot + 1, end - dot - 1)));
}

void hint_at_habits(Context& context, const SearchExpr& term) {
  if (term.kind == SearchKind::kText) hint_at_word(context, term.values.front(), term.span);
  if (term.kind == SearchKind::kCompare)
    hint_at_units(context, term.field, term.op, term.values.front().text, term.span);
  if (term.kind == SearchKind::kIn || term.op == Op::kEq || term.op == Op::kNe)
    for (const SearchPattern& value : term.values) hint_at_value(context, term, value);
}

void hint_at_habits(Context& context, const Expr& left, Op op, const Expr& right) {
  const auto* name = std::get_if<std::string>(&left.literal);
  if (name != nullptr && right.kind == ExprKind::kLiteral)
    context.hint(left.span,
                 fmt::format("\"{0}\" is a string here; the field is `{0}`, in backticks", *name));
  if (left.kind != ExprKind::kField) return;
  const std::string_view written =
      context.cursor.text().substr(right.span.offset, right.span.length);
  if (right.kind == ExprKind::kArithmetic && looks_like_date(written))
    context.hint(right.span, fmt::format("{0} is read as a subtraction; a date needs quotes: "
                                         "\"{0}\"",
                                         written));
  if (const auto* time = std::get_if<std::string>(&right.literal);
      time != nullptr && left.name == event::kTime && op != Op::kEq && op != Op::kNe &&
      !event::try_time_expression(*time, 0) && !time_bound(*time, context.options.zone))
    context.hint(
        right.span,
        fmt::format(
            "\"{}\" is not a valid time; times are written as \"-1h\" or \"2026-01-15T10:00\"",
            *time));
  if (const auto* text = std::get_if<std::string>(&right.literal))
    hint_at_units(context, left.name, op, *text, right.span);
  if ((op != Op::kEq && op != Op::kNe) || right.kind != ExprKind::kLiteral || right.sub) return;
  if (const auto* text = std::get_if<std::string>(&right.literal))
    hint_at_network(context, left.name, op, *text, right.span);
  if (std::holds_alternative<std::monostate>(right.literal))
    context.hint(right.span, fmt::format("a comparison with null is never true; write {} IS {}NULL",
                                         expression_name(left.name), op == Op::kNe ? "NOT " : ""));
}

}  // namespace lynxdb::spl2
