#include "query/spl2/search/search_terms.h"

#include <fmt/format.h>

#include <utility>

#include "query/spl2/expansion/event_types.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/hints/habit_hints.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/search/search_pattern.h"

namespace lynxdb::spl2 {
namespace {

SearchPtr shared_term(SearchExpr node) {
  return std::make_shared<const SearchExpr>(std::move(node));
}

ExprPtr term_operand(Expr node, Span span) {
  node.span = span;
  return std::make_shared<const Expr>(std::move(node));
}

SearchPtr condition_term(Context& context, const std::string& field, const std::string& text,
                         Expr condition) {
  condition.height = 2;
  condition.rules = context.rules();
  const Span span = condition.span;
  SearchPattern value{{text}, text, true};
  return shared_term({.kind = SearchKind::kCondition,
                      .field = field,
                      .values = {std::move(value)},
                      .span = span,
                      .condition = std::make_shared<const Expr>(std::move(condition))});
}

// An unquoted part of a value. Brackets within it, as in sshd[24200], are no subsearch.
std::size_t splunk_run_end(const Context& context, std::size_t position, bool in_list) {
  const Cursor& cursor = context.cursor;
  for (const std::size_t start = position;; ++position) {
    position = search_run_end(context, position, in_list);
    const char c = cursor.at(position);
    if (position == start) return position;
    if ((c == '"' || c == '|') && cursor.at(position - 1) == '\\' &&
        (position < 2 || cursor.at(position - 2) != '\\'))
      continue;
    if (c != '[') return position;
    const std::size_t close = search_run_end(context, position + 1, false);
    if (cursor.at(close) != ']') return position;
    position = close;
  }
}

}  // namespace

SearchPtr search_list(SearchKind kind, std::vector<SearchPtr> parts, Span span) {
  if (parts.size() == 1) return std::move(parts.front());
  if (parts.empty()) {
    SearchPtr all = shared_term({.span = span});
    return kind == SearchKind::kAnd ? all : search_negation(all, span);
  }
  SearchExpr list{.kind = kind, .span = span};
  for (SearchPtr& part : parts) {
    if (part->kind == kind)
      list.args.insert(list.args.end(), part->args.begin(), part->args.end());
    else
      list.args.push_back(std::move(part));
  }
  return shared_term(std::move(list));
}

SearchPtr search_negation(SearchPtr part, Span span) {
  return shared_term({.kind = SearchKind::kNot, .args = {std::move(part)}, .span = span});
}

SearchPtr regex_term(Context& context, const std::string& field, const std::string& regex,
                     Span span) {
  if (!check_regex(context, regex, span)) return nullptr;
  return condition_term(context, field, regex,
                        {.kind = ExprKind::kRegex,
                         .args = {term_operand({.kind = ExprKind::kField, .name = field}, span),
                                  term_operand({.literal = regex}, span)},
                         .span = span});
}

SearchPtr network_term(Context& context, const std::string& field, const std::string& network,
                       Span span) {
  if (!looks_like_network(network))
    return context.fail(span, fmt::format("invalid network '{}'", network), "\"10.0.0.0/8\"");
  return condition_term(context, field, network,
                        {.kind = ExprKind::kCall,
                         .name = "cidrmatch",
                         .args = {term_operand({.literal = network}, span),
                                  term_operand({.kind = ExprKind::kField, .name = field}, span)},
                         .span = span});
}

std::string regex_of_pattern(const SearchPattern& pattern) {
  std::string regex;
  for (const std::string& piece : pattern.pieces)
    regex += regex_of_text(piece) + (&piece == &pattern.pieces.back() ? "" : ".*");
  return regex;
}

SearchPtr exact_case_term(Context& context, const std::string& field, const SearchPattern& value,
                          Span span) {
  return regex_term(
      context, field,
      fmt::format("{}^{}$", value.has_wildcard() ? "(?s)" : "", regex_of_pattern(value)), span);
}

SearchPtr other_value_term(const std::string& field, SearchPtr term) {
  const Span span = term->span;
  SearchPtr exists = shared_term({.kind = SearchKind::kCompare,
                                  .op = Op::kEq,
                                  .field = field,
                                  .values = {bare_pattern("*")},
                                  .span = span});
  return search_list(SearchKind::kAnd, {std::move(exists), search_negation(std::move(term), span)},
                     span);
}

SearchPtr with_splunk_values(Context& context, SearchPtr term) {
  if (term->kind != SearchKind::kIn && term->op != Op::kEq && term->op != Op::kNe) return term;
  const bool is_negated = term->negated || term->op == Op::kNe;
  const bool names_definitions = is_defined_field(term->field);
  std::vector<SearchPtr> parts;
  SearchExpr plain{.kind = SearchKind::kIn, .field = term->field, .span = term->span};
  for (const SearchPattern& value : term->values) {
    std::optional<SearchPtr> part;
    if (names_definitions)
      part = expand_defined_field(context, term->field, value, term->span);
    else if (term->field == "splunk_server" && (value.text == "local" || value.text == "*"))
      part = shared_term({.span = term->span});
    else if (looks_like_network(value.text))
      part = network_term(context, term->field, value.text, term->span);
    if (part && *part == nullptr) return nullptr;
    if (part)
      parts.push_back(*std::move(part));
    else
      plain.values.push_back(value);
  }
  if (parts.empty()) return term;
  if (!plain.values.empty()) parts.push_back(shared_term(std::move(plain)));
  SearchPtr any = search_list(SearchKind::kOr, std::move(parts), term->span);
  if (!is_negated) return any;
  return names_definitions ? search_negation(std::move(any), term->span)
                           : other_value_term(term->field, std::move(any));
}

std::optional<SearchPattern> read_splunk_value(Context& context, bool in_list) {
  Cursor& cursor = context.cursor;
  std::string text;
  bool is_quoted = false;
  for (bool goes_on = true; goes_on;) {
    const std::size_t start = cursor.position();
    if (cursor.at(start) == '"') {
      const std::optional<std::string_view> raw = cursor.read_quoted_raw();
      if (!raw) {
        parse_string(context);  // Reports the open quote.
        return std::nullopt;
      }
      text += splunk_unescape(*raw);
      is_quoted = true;
      goes_on = cursor.at(cursor.position()) == '*';
      continue;
    }
    cursor.seek(splunk_run_end(context, start, in_list));
    std::string_view run = cursor.text().substr(start, cursor.position() - start);
    // Commas separate terms as spaces do.
    if (run.size() > 1 && run.ends_with(',')) run.remove_suffix(1);
    text += splunk_unescape(run);
    goes_on = run.ends_with('*') && cursor.at(cursor.position()) == '"';
  }
  if (!is_quoted && text.find_first_of("\\'\"|[`~<>=") == std::string::npos)
    return bare_pattern(text);
  return wildcard_pattern(text);
}

std::size_t splunk_field_end(const Context& context, std::size_t start) {
  const Cursor& cursor = context.cursor;
  const std::size_t run_end = search_run_end(context, start, false);
  for (std::size_t end = start; end < run_end; ++end)
    if (cursor.comparison_at(end).length > 0) return end;
  if (cursor.at(run_end) != '(' || run_end == start)
    return condition_follows(cursor, run_end) ? run_end : start;
  // A column such as avg(ms).
  const std::size_t close = search_run_end(context, run_end + 1, false);
  return cursor.at(close) == ')' && cursor.comparison_at(cursor.after_space(close + 1)).length > 0
             ? close + 1
             : start;
}

}  // namespace lynxdb::spl2
