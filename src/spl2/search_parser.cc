#include "spl2/search_parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "event/time/time_expression.h"
#include "spl2/ascii_case.h"
#include "spl2/habit_hints.h"
#include "spl2/level_conditions.h"
#include "spl2/pipeline_parser.h"
#include "spl2/rewriter.h"
#include "spl2/search_pattern.h"
#include "spl2/time_bound.h"
#include "spl2/variables.h"

namespace lynxdb::spl2 {
namespace {

class SearchParser {
 public:
  // `joins`: gets the commands that subsearches stand for; null where none may stand.
  SearchParser(Context& context, bool leading, std::vector<Command>* joins = nullptr)
      : context_(context), cursor_(context.cursor), leading_(leading), joins_(joins) {}

  SearchPtr parse_or() { return parse_list(SearchKind::kOr); }

 private:
  SearchPtr parse_list(SearchKind kind);
  SearchPtr parse_not();
  SearchPtr parse_term();
  bool is_subsearch_at(std::size_t position) const;
  SearchPtr parse_subsearch_term(bool negated);
  SearchPtr parse_parentheses();
  SearchPtr parse_phrase();
  SearchPtr parse_word();
  SearchPattern read_bare(std::size_t start, std::size_t run_end);
  SearchPtr parse_breaker_call(SearchKind kind, std::size_t name_length);
  SearchPtr parse_condition(std::string field, std::size_t start);
  SearchPtr parse_symbol(std::string field, std::size_t start, Cursor::Operator op);
  SearchPtr parse_in(SearchExpr node, std::size_t start);
  SearchPtr parse_like(SearchExpr node, std::size_t start);
  SearchPtr parse_time_bound(std::string_view field, const SearchPattern& value, std::size_t start);
  bool is_time_bound(const std::string& field, const SearchPattern& value, std::size_t start);
  SearchPattern with_time_of_day(SearchPattern date);
  SearchPattern plain_time(SearchPattern value, std::size_t start);
  std::optional<SearchPattern> parse_value(bool in_list, bool like);
  std::optional<std::string_view> read_quoted();

  bool at_end() { return context_.at_command_end() || cursor_.peek() == ')'; }
  bool next_is_operator_word(std::string_view word);
  void hint_at_operator_word(std::string_view word);
  bool condition_follows(std::size_t position) const;
  SearchPtr finish(SearchExpr node, std::size_t start);
  SearchExpr text_term(SearchKind kind) const {
    return {.kind = kind, .finds_escaped = finds_escaped_text(context_)};
  }

  Context& context_;
  Cursor& cursor_;
  bool leading_;
  std::vector<Command>* joins_;
  bool has_bare_and_ = false;  // Outside of parentheses, in the OR that is being read.
};

// AND OR NOT count in upper case only, and not as the name of a field: `NOT=5`.
bool SearchParser::next_is_operator_word(std::string_view word) {
  if (cursor_.peek_word() != word) return false;
  const std::size_t end = cursor_.position() + word.size();
  if (cursor_.comparison_at(end).length > 0) return false;
  return search_run_end(context_, cursor_.position(), false) == end;
}

// Between two terms, `and`, `or` and `&&` are words to look for, but mostly not meant so; nor is
// `not` before a term.
void SearchParser::hint_at_operator_word(std::string_view word) {
  const std::size_t start = cursor_.after_space(cursor_.position());
  const std::size_t end = start + word.size();
  if (search_run_end(context_, start, false) != end || condition_follows(end)) return;
  if (cursor_.text().substr(start, word.size()) != word) return;
  const std::size_t next = cursor_.after_space(end);
  if (next == cursor_.text().size() || cursor_.at(next) == '|' || cursor_.at(next) == ')') return;
  context_.hint(
      cursor_.span(start, end),
      fmt::format(
          "'{}' is searched for as a word: the operators are AND, OR and NOT, in upper case",
          word));
}

SearchPtr SearchParser::finish(SearchExpr node, std::size_t start) {
  node.span = cursor_.span_from(start);
  hint_at_habits(context_, node);
  if (node.kind == SearchKind::kCompare || node.kind == SearchKind::kIn)
    spell_out_levels(context_, node);
  return std::make_shared<const SearchExpr>(std::move(node));
}

// OR of ANDs of terms. Operands of the same kind are taken in, so trees stay flat.
SearchPtr SearchParser::parse_list(SearchKind kind) {
  const bool is_or = kind == SearchKind::kOr;
  SearchExpr node{.kind = kind};
  cursor_.skip_space();
  const std::size_t start = cursor_.position();
  bool is_one_operand = true;
  for (;; is_one_operand = false) {
    if (!is_or && !node.args.empty())
      for (const std::string_view word : {"and", "or", "&&"}) hint_at_operator_word(word);
    SearchPtr operand = is_or ? parse_list(SearchKind::kAnd) : parse_not();
    if (!operand) return nullptr;
    if (operand->kind == kind)
      node.args.insert(node.args.end(), operand->args.begin(), operand->args.end());
    else
      node.args.push_back(std::move(operand));
    if (next_is_operator_word(is_or ? "OR" : "AND"))
      cursor_.seek(cursor_.position() + (is_or ? 2 : 3));
    else if (is_or || at_end() || next_is_operator_word("OR"))
      break;
  }
  if (node.args.size() == 1) return node.args.front();
  if (!is_or && !is_one_operand) has_bare_and_ = true;
  if (is_or && !is_one_operand && joins_ != nullptr && !joins_->empty())
    return context_.fail(cursor_.span_from(start), "a subsearch cannot be used with OR",
                         "(a OR b) [ ... ]");
  if (is_or && has_bare_and_)
    context_.hint(cursor_.span(cursor_.position(), cursor_.position()),
                  "AND binds tighter than OR: a OR b c is a OR (b c); for the other reading, write "
                  "(a OR b) c");
  return finish(std::move(node), start);
}

// Not `[17]`, which was meant as text.
bool SearchParser::is_subsearch_at(std::size_t position) const {
  return joins_ != nullptr && cursor_.at(position) == '[' &&
         cursor_.at(search_run_end(context_, position + 1, false)) != ']';
}

// The term itself lets all events pass.
SearchPtr SearchParser::parse_subsearch_term(bool negated) {
  const std::size_t start = cursor_.position();
  Rewriter out(context_, *joins_);
  const PipelinePtr written = parse_subsearch(context_);
  if (!written) return nullptr;
  Names keys = known_columns(written->commands).value_or(Names());
  std::erase_if(keys, [](const std::string& name) { return name.starts_with('_'); });
  if (keys.empty())
    return context_.fail(cursor_.span_from(start),
                         "a subsearch in a search must name the fields to match",
                         "[search ... | fields host], or quotes around text in brackets");
  Pipeline sub = *written;
  Rewriter inner(context_, sub.commands);
  inner.table(keys);
  inner.add("dedup", DedupCommand{1, keys});
  if (negated) inner.eval("_found", inner.value(true));
  out.add("join", JoinCommand{negated ? JoinCommand::Type::kLeft : JoinCommand::Type::kInner, keys,
                              std::make_shared<const Pipeline>(std::move(sub))});
  if (negated) {
    out.where(out.call("isnull", {out.field("_found")}));
    out.remove({"_found"});
  }
  return finish({.kind = SearchKind::kAll}, start);
}

SearchPtr SearchParser::parse_not() {
  if (is_subsearch_at(cursor_.after_space(cursor_.position()))) {
    cursor_.skip_space();
    return parse_subsearch_term(false);
  }
  if (!next_is_operator_word("NOT")) {
    hint_at_operator_word("not");
    return parse_term();
  }
  const NestingGuard guard(context_);
  if (!guard.allowed()) return nullptr;
  const std::size_t start = cursor_.position();
  cursor_.seek(start + 3);
  cursor_.skip_space();
  if (is_subsearch_at(cursor_.position())) return parse_subsearch_term(true);
  SearchPtr operand = SearchParser(context_, leading_).parse_not();
  if (!operand) return nullptr;
  SearchExpr node{.kind = SearchKind::kNot};
  node.args.push_back(std::move(operand));
  return finish(std::move(node), start);
}

SearchPtr SearchParser::parse_term() {
  if (at_end()) return context_.fail_here("expected a search term");
  for (const std::string_view word : {"AND", "OR"})
    if (next_is_operator_word(word))
      return context_.fail_here("expected a search term", fmt::format("\"{}\"", word));
  const char c = cursor_.peek();
  if (c == '(') return parse_parentheses();
  if (c == '"' || c == '\'') return parse_phrase();
  const std::size_t start = cursor_.position();
  if (const std::size_t close = search_run_end(context_, start + 1, false);
      c == '[' && cursor_.at(close) == ']')
    return context_.fail(cursor_.span(start, close + 1), "text in brackets needs quotes",
                         fmt::format("\"{}\"", cursor_.text().substr(start, close + 1 - start)));
  if (c == '[')
    return context_.fail(context_.token_span(), "a subsearch cannot be used here",
                         "a [ ... ] or a NOT [ ... ], outside of parentheses");
  if (c == ']') return context_.fail_here("expected a search term");
  return parse_word();
}

SearchPtr SearchParser::parse_parentheses() {
  const NestingGuard guard(context_);
  if (!guard.allowed()) return nullptr;
  cursor_.accept('(');
  SearchPtr inner = SearchParser(context_, leading_).parse_or();
  if (!inner) return nullptr;
  if (!cursor_.accept(')')) return context_.fail_here("expected ')'");
  return inner;
}

std::optional<std::string_view> SearchParser::read_quoted() {
  const std::size_t start = cursor_.position();
  std::optional<std::string_view> raw = cursor_.read_quoted_raw();
  if (raw) return raw;
  cursor_.seek(cursor_.text().size());
  return context_.fail(cursor_.span(start, start + 1),
                       fmt::format("the {} is never closed", cursor_.at(start)));
}

SearchPtr SearchParser::parse_phrase() {
  const std::size_t start = cursor_.position();
  const std::optional<std::string_view> raw = read_quoted();
  if (!raw) return nullptr;
  if (cursor_.comparison_at(cursor_.position()).length > 0)
    return context_.fail(cursor_.span_from(start), "a quoted string is not a field name",
                         fmt::format("`{}`", *raw));
  SearchExpr node = text_term(SearchKind::kText);
  node.values.push_back(quoted_pattern(*raw));
  if (is_all(node.values.front())) node = {.kind = SearchKind::kAll};
  return finish(std::move(node), start);
}

// Does a condition on a field go on behind its name: an operator, IN (, LIKE "?
bool SearchParser::condition_follows(std::size_t position) const {
  std::size_t next = cursor_.after_space(position);
  if (cursor_.comparison_at(next).length > 0) return true;
  if (next == position) return false;
  std::string_view word = cursor_.word_at(next);
  if (equal_ignoring_case(word, "not")) {
    next = cursor_.after_space(next + word.size());
    word = cursor_.word_at(next);
  }
  const std::size_t value = cursor_.after_space(next + word.size());
  if (equal_ignoring_case(word, "in")) return cursor_.at(value) == '(';
  const bool quoted = cursor_.at(value) == '"' || cursor_.at(value) == '\'';
  return word == "LIKE" || (quoted && equal_ignoring_case(word, "like"));
}

SearchPtr SearchParser::parse_word() {
  const std::size_t start = cursor_.position();
  if (cursor_.at(start) == '`') {
    std::optional<std::string_view> raw = read_quoted();
    if (!raw) return nullptr;
    if (raw->empty())
      return context_.fail(cursor_.span_from(start), "a field name cannot be empty");
    if (condition_follows(cursor_.position())) return parse_condition(unescape(*raw), start);
    return context_.fail(cursor_.span_from(start),
                         "a condition must follow a field name in backticks",
                         fmt::format("`{}`=*", *raw));
  }
  const std::size_t run_end = search_run_end(context_, start, false);
  const std::size_t name_end = cursor_.list_name_end(start, false);
  const std::string_view run = cursor_.text().substr(start, run_end - start);
  if (cursor_.at(run_end) == '(' && equal_ignoring_case(run, "term"))
    return parse_breaker_call(SearchKind::kTerm, 4);
  if (cursor_.at(run_end) == '(' && equal_ignoring_case(run, "case"))
    return parse_breaker_call(SearchKind::kCase, 4);
  const bool whole = name_end == run_end || cursor_.comparison_at(name_end).length > 0;
  if (name_end > start && whole && condition_follows(name_end)) {
    cursor_.seek(name_end);
    return parse_condition(std::string(cursor_.text().substr(start, name_end - start)), start);
  }
  SearchExpr node = text_term(SearchKind::kText);
  node.values.push_back(read_bare(start, run_end));
  if (is_all(node.values.front())) node = {.kind = SearchKind::kAll};
  return finish(std::move(node), start);
}

// Brackets within a word, as in sshd[24200], are no subsearch.
SearchPattern SearchParser::read_bare(std::size_t start, std::size_t run_end) {
  std::size_t end = run_end;
  while (cursor_.at(end) == '[') {
    const std::size_t close = search_run_end(context_, end + 1, false);
    if (cursor_.at(close) != ']') break;
    end = search_run_end(context_, close + 1, false);
  }
  cursor_.seek(end);
  if (const Literal* value = search_variable_at(context_, start, end))
    return variable_pattern(*value, false);
  const std::string_view word = cursor_.text().substr(start, end - start);
  SearchPattern pattern = bare_pattern(word);
  if (end != run_end) pattern.quoted = true;
  return pattern;
}

// TERM(x) and CASE(x): x up to the parenthesis, quotes optional.
SearchPtr SearchParser::parse_breaker_call(SearchKind kind, std::size_t name_length) {
  const std::size_t start = cursor_.position();
  cursor_.seek(start + name_length + 1);
  SearchExpr node = text_term(kind);
  std::optional<SearchPattern> value = parse_value(false, true);
  if (!value) return nullptr;
  node.values.push_back(*std::move(value));
  if (!cursor_.accept(')')) return context_.fail_here("expected ')'");
  return finish(std::move(node), start);
}

SearchPtr SearchParser::parse_condition(std::string field, std::size_t start) {
  cursor_.skip_space();
  const Cursor::Operator op = cursor_.comparison_at(cursor_.position());
  if (op.length > 0) return parse_symbol(std::move(field), start, op);
  SearchExpr node{.field = std::move(field)};
  node.negated = cursor_.accept_keyword("not");
  if (cursor_.accept_keyword("in")) return parse_in(std::move(node), start);
  cursor_.accept_keyword("like");
  return parse_like(std::move(node), start);
}

SearchPtr SearchParser::parse_symbol(std::string field, std::size_t start, Cursor::Operator op) {
  cursor_.seek(cursor_.position() + op.length);
  std::optional<SearchPattern> value = parse_value(false, false);
  if (!value) return nullptr;
  if (op.op == Op::kEq && is_time_bound(field, *value, start))
    return parse_time_bound(field, with_time_of_day(*std::move(value)), start);
  if (field == "_time" && op.op != Op::kEq && op.op != Op::kNe)
    value = plain_time(with_time_of_day(*std::move(value)), start);
  SearchExpr node{.kind = SearchKind::kCompare, .op = op.op, .field = std::move(field)};
  if (node.field == "_time" && names_zone(value->text))
    context_.needs = std::max(context_.needs, base::FeatureLevel::kKeys);
  if (node.field == "sourcetype" && op.op == Op::kEq)
    context_.hint(cursor_.span_from(start), "sourcetype= filters the label _sourcetype of events");
  node.values.push_back(*std::move(value));
  node.orders_numbers =
      op.op != Op::kEq && op.op != Op::kNe && context_.options.level >= base::FeatureLevel::kLevels;
  return finish(std::move(node), start);
}

// Behind the first search, `latest=x` is about a field if x is no time or the query made the field.
bool SearchParser::is_time_bound(const std::string& field, const SearchPattern& value,
                                 std::size_t start) {
  if (field != "earliest" && field != "latest") return false;
  if (leading_) return true;
  if (context_.options.is_from_node || context_.made_fields.contains(field)) return false;
  if (time_bound(value.text, context_.options.zone)) return true;
  context_.hint(
      cursor_.span_from(start),
      fmt::format("'{}' is not a valid time, so {} is read as a field", value.text, field));
  return false;
}

// In `earliest=2026-01-15 12:00`, the time of day is no word to look for.
SearchPattern SearchParser::with_time_of_day(SearchPattern date) {
  if (context_.options.is_from_node || date.quoted || !looks_like_date(date.text)) return date;
  const std::size_t start = cursor_.after_space(cursor_.position());
  const std::size_t end = search_run_end(context_, start, false);
  const std::string_view word = cursor_.text().substr(start, end - start);
  const std::size_t colon = word.find_first_not_of("0123456789");
  if ((colon != 1 && colon != 2) || word[colon] != ':') return date;
  const std::string time = fmt::format("{}T{}{}", date.text, colon == 1 ? "0" : "", word);
  if (!time_bound(time, context_.options.zone)) return date;
  cursor_.seek(end);
  return bare_pattern(time);
}

// `_time>12:30` takes the times that `earliest=` takes.
SearchPattern SearchParser::plain_time(SearchPattern value, std::size_t start) {
  if (context_.options.is_from_node || event::try_time_expression(value.text, 0)) return value;
  if (const std::optional<std::string> time = time_bound(value.text, context_.options.zone))
    return names_zone(*time) ? quoted_pattern(*time) : bare_pattern(*time);
  context_.hint(cursor_.span_from(start),
                fmt::format("'{}' is not a valid time, and is compared as text; times are written "
                            "as -1h, 12:30 or 2026-01-15T10:00",
                            value.text));
  return value;
}

// earliest=T latest=T are conditions on _time, which the planner turns into a time range.
SearchPtr SearchParser::parse_time_bound(std::string_view field, const SearchPattern& value,
                                         std::size_t start) {
  if (value.text == "now" && cursor_.text().substr(cursor_.position(), 2) == "()")
    cursor_.seek(cursor_.position() + 2);
  if (field == "earliest" && value.text == "0") return finish({.kind = SearchKind::kAll}, start);
  const std::optional<std::string> time = time_bound(value.text, context_.options.zone);
  if (!time)
    return context_.fail(
        cursor_.span_from(start), fmt::format("{}= expects a time", field),
        "-1h, @d, now, 12:30, 2026-01-15, 2026-01-15T10:00:00Z or 01/15/2026:10:00:00");
  context_.hint(cursor_.span_from(start),
                fmt::format("{}= narrows the time range of the query", field));
  SearchExpr node{.kind = SearchKind::kCompare,
                  .op = field == "earliest" ? Op::kGe : Op::kLt,
                  .field = "_time"};
  node.values.push_back(*time == value.text ? value
                        : names_zone(*time) ? quoted_pattern(*time)
                                            : bare_pattern(*time));
  return finish(std::move(node), start);
}

SearchPtr SearchParser::parse_in(SearchExpr node, std::size_t start) {
  node.kind = SearchKind::kIn;
  cursor_.accept('(');
  do {
    if (cursor_.peek() == '[')
      return context_.fail(context_.token_span(), "a subsearch cannot be used in a search",
                           "join or a CTE");
    std::optional<SearchPattern> value = parse_value(true, false);
    if (!value) return nullptr;
    node.values.push_back(*std::move(value));
    if (node.values.size() > context_.options.in_list_max)
      return context_.fail(
          cursor_.span_from(start),
          fmt::format("an IN list can have at most {} values", context_.options.in_list_max));
  } while (cursor_.accept(','));
  if (!cursor_.accept(')')) return context_.fail_here("expected ',' or ')'");
  return finish(std::move(node), start);
}

SearchPtr SearchParser::parse_like(SearchExpr node, std::size_t start) {
  node.kind = SearchKind::kLike;
  std::optional<SearchPattern> value = parse_value(false, true);
  if (!value) return nullptr;
  node.values.push_back(*std::move(value));
  return finish(std::move(node), start);
}

std::optional<SearchPattern> SearchParser::parse_value(bool in_list, bool like) {
  if (at_end()) return context_.fail_here("expected a value");
  const std::size_t start = cursor_.position();
  const char c = cursor_.at(start);
  if (c == '"' || c == '\'') {
    const std::optional<std::string_view> raw = read_quoted();
    if (!raw) return std::nullopt;
    return like ? like_pattern(*raw, true) : quoted_pattern(*raw);
  }
  if (c == '(') return context_.fail_here("expected a value", "field IN (a, b)");
  if (c == '[')
    return context_.fail(context_.token_span(), "a subsearch cannot be used in a search",
                         "join or a CTE");
  const std::size_t end = search_run_end(context_, start, in_list);
  if (end == start || c == '=' || c == '<' || c == '>' ||
      (c == '~' && cursor_.at(start - 1) == '='))
    return context_.fail_here("expected a value",
                              c == '~' ? "where field =~ \"regex\"" : "quotes around the value");
  cursor_.seek(end);
  if (const Literal* value = search_variable_at(context_, start, end))
    return variable_pattern(*value, like);
  const std::string_view written = cursor_.text().substr(start, end - start);
  return like ? like_pattern(written, false) : bare_pattern(written);
}

}  // namespace

std::size_t search_run_end(const Context& context, std::size_t position, bool in_list) {
  const Cursor& cursor = context.cursor;
  constexpr std::string_view kEnds = "|()[]\"";
  while (position < cursor.text().size()) {
    const char c = cursor.at(position);
    if (is_space(c) || kEnds.find(c) != std::string_view::npos || (in_list && c == ',')) break;
    if (c == ';' && context.at_statement_end(position)) break;
    ++position;
  }
  return position;
}

bool finds_escaped_text(const Context& context) {
  return context.options.level >= base::FeatureLevel::kReadableLogs;
}

SearchPtr parse_search(Context& context, bool leading) {
  return SearchParser(context, leading).parse_or();
}

bool parse_search_with_joins(Context& context, std::vector<Command>& commands) {
  std::vector<Command> joins;
  SearchPtr expr = SearchParser(context, commands.empty(), &joins).parse_or();
  if (!expr) return false;
  commands.push_back({.node = SearchCommand{std::move(expr)}, .name = "search"});
  std::ranges::move(joins, std::back_inserter(commands));
  return true;
}

}  // namespace lynxdb::spl2
