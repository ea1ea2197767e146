#include "query/spl2/search/search_parser.h"

#include <fmt/format.h>

#include <utility>

#include "data/event/time/time_expression.h"
#include "query/spl2/expansion/event_types.h"
#include "query/spl2/expansion/macro_call.h"
#include "query/spl2/expansion/subsearches.h"
#include "query/spl2/expansion/variables.h"
#include "query/spl2/expressions/level_conditions.h"
#include "query/spl2/hints/habit_hints.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/search/search_terms.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/time_bound.h"

namespace lynxdb::spl2 {
namespace {

class SearchParser {
 public:
  SearchParser(Context& context, bool leading)
      : context_(context), cursor_(context.cursor), leading_(leading) {}

  SearchPtr parse_or() {
    return context_.splunk() ? parse_splunk_terms() : parse_list(SearchKind::kOr);
  }

 private:
  SearchPtr parse_splunk_terms();
  SearchPtr parse_list(SearchKind kind);
  SearchPtr parse_not();
  SearchPtr parse_term();
  SearchPtr parse_subsearch_term(std::string field, Op op, std::size_t start);
  SearchPtr parse_splunk_word();
  SearchPtr parse_backticks();
  SearchPtr parse_special_value(const std::string& field, Op op, std::size_t start);
  SearchPtr finish_text(SearchPattern pattern, std::size_t start);
  SearchPtr finish_condition(SearchExpr node, std::size_t start);
  void hint_at_split_value(const SearchPattern& value, std::size_t start);
  SearchPtr parse_parentheses();
  SearchPtr parse_phrase();
  SearchPtr parse_word();
  SearchPattern read_bare(std::size_t start, std::size_t run_end);
  SearchPtr parse_breaker_call(SearchKind kind, std::size_t name_length);
  SearchPtr parse_condition(std::string field, std::size_t start);
  SearchPtr parse_symbol(std::string field, std::size_t start, Cursor::Operator op);
  SearchPtr parse_in(SearchExpr node, std::size_t start);
  SearchPtr parse_time_bound(std::string_view field, const SearchPattern& value, std::size_t start);
  bool is_time_bound(const std::string& field, const SearchPattern& value, std::size_t start);
  SearchPattern with_time_of_day(SearchPattern date);
  SearchPattern plain_time(SearchPattern value, std::size_t start);
  std::optional<SearchPattern> parse_value(bool in_list, bool like);
  std::optional<std::string_view> read_quoted();

  bool at_end() { return context_.at_command_end() || cursor_.peek() == ')'; }
  bool next_is_operator_word(std::string_view word);
  void hint_at_operator_word(std::string_view word);
  SearchPtr finish(SearchExpr node, std::size_t start);

  Context& context_;
  Cursor& cursor_;
  bool leading_;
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
  if (search_run_end(context_, start, false) != end || condition_follows(cursor_, end)) return;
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
  for (SearchPattern& value : node.values) value.rules = context_.rules();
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
  if (is_or && has_bare_and_)
    context_.hint(cursor_.span(cursor_.position(), cursor_.position()),
                  "AND binds tighter than OR: a OR b c is a OR (b c); for the other reading, write "
                  "(a OR b) c");
  return finish(std::move(node), start);
}

// AND of ORs. A comma between terms is a space.
SearchPtr SearchParser::parse_splunk_terms() {
  const std::size_t start = cursor_.after_space(cursor_.position());
  std::vector<SearchPtr> all;
  for (bool goes_on = true; goes_on;) {
    const std::size_t first = cursor_.after_space(cursor_.position());
    std::vector<SearchPtr> any;
    do {
      any.push_back(parse_not());
      if (any.back() == nullptr) return nullptr;
      cursor_.accept(',');
    } while (next_is_operator_word("OR") && cursor_.accept_keyword("OR"));
    all.push_back(search_list(SearchKind::kOr, std::move(any), cursor_.span_from(first)));
    goes_on = (next_is_operator_word("AND") && cursor_.accept_keyword("AND")) || !at_end();
  }
  return search_list(SearchKind::kAnd, std::move(all), cursor_.span_from(start));
}

// Without a field it is a condition of its own.
SearchPtr SearchParser::parse_subsearch_term(std::string field, Op op, std::size_t start) {
  PipelinePtr sub = parse_inner_subsearch(context_, !field.empty());
  if (!sub) return nullptr;
  return std::make_shared<const SearchExpr>(SearchExpr{.op = op,
                                                       .field = std::move(field),
                                                       .values = {bare_pattern("*")},
                                                       .span = cursor_.span_from(start),
                                                       .sub = std::move(sub)});
}

SearchPtr SearchParser::parse_not() {
  if (!next_is_operator_word("NOT")) {
    hint_at_operator_word("not");
    return parse_term();
  }
  const NestingGuard guard(context_);
  if (!guard.allowed()) return nullptr;
  const std::size_t start = cursor_.position();
  cursor_.seek(start + 3);
  SearchPtr operand = SearchParser(context_, leading_).parse_not();
  if (!operand) return nullptr;
  return finish({.kind = SearchKind::kNot, .args = {std::move(operand)}}, start);
}

SearchPtr SearchParser::parse_term() {
  if (at_end()) return context_.fail_here("expected a search term");
  for (const std::string_view word : {"AND", "OR"})
    if (next_is_operator_word(word))
      return context_.fail_here("expected a search term", fmt::format("\"{}\"", word));
  const char c = cursor_.peek();
  if (c == '(') return parse_parentheses();
  const std::size_t start = cursor_.position();
  if (at_inner_subsearch(context_, start)) return parse_subsearch_term("", Op::kNone, start);
  if (c == '[') {
    const std::size_t close = search_run_end(context_, start + 1, false);
    return context_.fail(cursor_.span(start, close + 1), "text in brackets needs quotes",
                         fmt::format("\"{}\"", cursor_.text().substr(start, close + 1 - start)));
  }
  if (c == '`') return parse_backticks();
  if (c == '"' || (c == '\'' && !context_.splunk())) return parse_phrase();
  if (c == ']') return context_.fail_here("expected a search term");
  return parse_word();
}

SearchPtr SearchParser::parse_parentheses() {
  const NestingGuard guard(context_);
  if (!guard.allowed()) return nullptr;
  const std::size_t start = cursor_.position();
  cursor_.accept('(');
  if (cursor_.accept(')')) return finish({.kind = SearchKind::kAll}, start);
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
  const bool is_name = context_.splunk() ? condition_follows(cursor_, cursor_.position())
                                         : cursor_.comparison_at(cursor_.position()).length > 0;
  if (is_name && raw->empty())
    return context_.fail(cursor_.span_from(start), "a field name cannot be empty");
  if (is_name)
    return parse_condition(context_.splunk() ? splunk_unescape(*raw) : unescape(*raw), start);
  if (!context_.splunk()) return finish_text(quoted_pattern(*raw), start);
  cursor_.seek(start);
  std::optional<SearchPattern> phrase = read_splunk_value(context_, false);
  return phrase ? finish_text(*std::move(phrase), start) : nullptr;
}

// Splunk finds only whole words, unless there is a star at that end.
SearchPtr SearchParser::finish_text(SearchPattern pattern, std::size_t start) {
  if (is_all(pattern)) return finish({.kind = SearchKind::kAll}, start);
  SearchExpr node{.kind = SearchKind::kText};
  if (context_.splunk() && !(pattern.pieces.front().empty() && pattern.pieces.back().empty())) {
    node.kind = SearchKind::kTerm;
    node.is_word = pattern.quoted = true;
  }
  node.values.push_back(std::move(pattern));
  return finish(std::move(node), start);
}

// Macros that are defined have been expanded.
SearchPtr SearchParser::parse_backticks() {
  const std::size_t start = cursor_.position();
  const std::optional<std::string_view> raw = read_quoted();
  if (!raw) return nullptr;
  if (raw->empty()) return context_.fail(cursor_.span_from(start), "a field name cannot be empty");
  if (condition_follows(cursor_, cursor_.position())) return parse_condition(unescape(*raw), start);
  if (read_macro_call(*raw)) return fail_undefined_macro(context_, *raw, cursor_.span_from(start));
  return context_.fail(cursor_.span_from(start),
                       "a condition must follow a field name in backticks",
                       fmt::format("`{}`=*", *raw));
}

// Whatever stands before an operator is a field, and `host::web` is `host=web`.
SearchPtr SearchParser::parse_splunk_word() {
  const std::size_t start = cursor_.position();
  const std::size_t end = splunk_field_end(context_, start);
  std::string_view name = cursor_.text().substr(start, end - start);
  if (name.size() > 2 && name.front() == '\'' && name.back() == '\'')
    name = name.substr(1, name.size() - 2);
  if (!name.empty()) {
    cursor_.seek(end);
    return parse_condition(std::string(name), start);
  }
  name = cursor_.word_at(start);
  const std::size_t value = start + name.size() + 2;
  const bool is_address =
      name.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos;
  if (!is_address && cursor_.text().substr(start + name.size()).starts_with("::") &&
      (search_run_end(context_, value, false) > value || cursor_.at(value) == '"')) {
    cursor_.seek(value - 2);
    return parse_symbol(std::string(name), start, {.op = Op::kEq, .length = 2});
  }
  const std::size_t run_end = search_run_end(context_, start, false);
  if (search_variable_at(context_, start, run_end) != nullptr)
    return finish_text(read_bare(start, run_end), start);
  std::optional<SearchPattern> word = read_splunk_value(context_, false);
  return word ? finish_text(*std::move(word), start) : nullptr;
}

SearchPtr SearchParser::parse_word() {
  const std::size_t start = cursor_.position();
  const std::size_t run_end = search_run_end(context_, start, false);
  const std::size_t name_end = cursor_.list_name_end(start, false);
  const std::string_view run = cursor_.text().substr(start, run_end - start);
  if (cursor_.at(run_end) == '(' && equal_ignoring_case(run, "term"))
    return parse_breaker_call(SearchKind::kTerm, 4);
  if (cursor_.at(run_end) == '(' && equal_ignoring_case(run, "case"))
    return parse_breaker_call(SearchKind::kCase, 4);
  if (context_.splunk()) return parse_splunk_word();
  const bool whole = name_end == run_end || cursor_.comparison_at(name_end).length > 0;
  if (name_end > start && whole && condition_follows(cursor_, name_end)) {
    cursor_.seek(name_end);
    return parse_condition(std::string(cursor_.text().substr(start, name_end - start)), start);
  }
  return finish_text(read_bare(start, run_end), start);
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
  SearchExpr node{.kind = kind};
  std::optional<SearchPattern> value = parse_value(false, !context_.splunk());
  if (!value) return nullptr;
  // TERM("x*", word) is how the words of Splunk's dialect are written without it.
  if (kind == SearchKind::kTerm && value->quoted && cursor_.accept(',')) {
    if (!cursor_.accept_keyword("word")) return context_.fail_here("expected 'word'");
    const std::size_t end = cursor_.position();
    cursor_.seek(start + name_length + 1);
    value = parse_value(false, false);
    if (!value) return nullptr;
    cursor_.seek(end);
    node.is_word = true;
  } else if (value->has_wildcard()) {
    if (!cursor_.accept(')')) return context_.fail_here("expected ')'");
    if (kind == SearchKind::kTerm) return finish_text(*std::move(value), start);
    const std::string regex = fmt::format("(?s){}", regex_of_pattern(*value));
    return regex_term(context_, "_raw", regex, cursor_.span_from(start));
  }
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
  node.kind = SearchKind::kLike;
  std::optional<SearchPattern> value = parse_value(false, true);
  if (!value) return nullptr;
  node.values.push_back(*std::move(value));
  return finish(std::move(node), start);
}

// Behind the operator: `=~"regex"`, `<<="network"`, and Splunk's `=CASE(x)`.
SearchPtr SearchParser::parse_special_value(const std::string& field, Op op, std::size_t start) {
  const bool is_case = cursor_.at(cursor_.position()) == 'C';
  cursor_.seek(cursor_.position() + (is_case ? 5 : op == Op::kLt ? 2 : 1));
  const std::optional<SearchPattern> value = parse_value(false, !is_case);
  if (!value) return nullptr;
  if (is_case && !cursor_.accept(')')) return context_.fail_here("expected ')'");
  const Span span = cursor_.span_from(start);
  if (op == Op::kLt) return network_term(context_, field, value->text, span);
  SearchPtr term = is_case ? exact_case_term(context_, field, *value, span)
                           : regex_term(context_, field, value->text, span);
  return term && op == Op::kNe ? other_value_term(field, std::move(term)) : term;
}

void SearchParser::hint_at_split_value(const SearchPattern& value, std::size_t start) {
  const char next = cursor_.at(cursor_.position());
  if (value.quoted ? next == '*' : value.text.ends_with('*') && next == '"')
    context_.hint(
        cursor_.span_from(start),
        "the value ends at the quote: put the * inside the quotes, or use dialect=splunk");
  if (!value.quoted && value.text == "CASE" && next == '(')
    context_.hint(cursor_.span_from(start),
                  "CASE() as a value needs dialect=splunk; without it, write | where f = \"x\"");
}

SearchPtr SearchParser::finish_condition(SearchExpr node, std::size_t start) {
  node.span = cursor_.span_from(start);
  if (!context_.splunk()) {
    hint_at_defined_field(context_, node);
    return finish(std::move(node), start);
  }
  for (SearchPattern& value : node.values) value.rules = context_.rules();
  spell_out_levels(context_, node);
  return with_splunk_values(context_, std::make_shared<const SearchExpr>(std::move(node)));
}

SearchPtr SearchParser::parse_symbol(std::string field, std::size_t start, Cursor::Operator op) {
  cursor_.seek(cursor_.position() + op.length);
  const std::string_view rest = cursor_.text().substr(cursor_.position());
  const bool is_equality = op.op == Op::kEq || op.op == Op::kNe;
  if ((is_equality && rest.starts_with("~\"")) || (op.op == Op::kLt && rest.starts_with("<=")) ||
      (is_equality && context_.splunk() && rest.starts_with("CASE(")))
    return parse_special_value(field, op.op, start);
  if (at_inner_subsearch(context_, cursor_.after_space(cursor_.position())))
    return parse_subsearch_term(std::move(field), op.op, start);
  std::optional<SearchPattern> value = parse_value(false, false);
  if (!value) return nullptr;
  if (!context_.splunk()) hint_at_split_value(*value, start);
  if (context_.splunk() && leading_ && (field == "_index_earliest" || field == "_index_latest"))
    return context_.fail(cursor_.span_from(start), fmt::format("{}= is not supported", field),
                         "earliest= and latest=, which go by the time of the event");
  if (op.op == Op::kEq && is_time_bound(field, *value, start))
    return parse_time_bound(field, with_time_of_day(*std::move(value)), start);
  if (field == "_time" && op.op != Op::kEq && op.op != Op::kNe)
    value = plain_time(with_time_of_day(*std::move(value)), start);
  SearchExpr node{.kind = SearchKind::kCompare, .op = op.op, .field = std::move(field)};
  if (node.field == "sourcetype" && op.op == Op::kEq)
    context_.hint(cursor_.span_from(start), "sourcetype= filters the label _sourcetype of events");
  node.values.push_back(*std::move(value));
  return finish_condition(std::move(node), start);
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
  const bool replaces_range = context_.splunk() && leading_;
  std::vector<std::string>& own_times =
      field == "earliest" ? context_.own_range.earliest : context_.own_range.latest;
  if (value.text.empty() || (field == "earliest" && (value.text == "0" || value.text == "1"))) {
    if (replaces_range && !value.text.empty()) own_times.emplace_back("1970-01-01T00:00:00Z");
    return finish({.kind = SearchKind::kAll}, start);
  }
  const std::optional<std::string> time =
      time_bound(with_splunk_time_forms(value.text), context_.options.zone);
  if (!time)
    return context_.fail(
        cursor_.span_from(start), fmt::format("{}= expects a time", field),
        "-1h, @d, now, 12:30, 2026-01-15, 2026-01-15T10:00:00Z or 01/15/2026:10:00:00");
  if (replaces_range)
    own_times.push_back(*time);
  else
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
  if (at_inner_subsearch(context_, cursor_.after_space(cursor_.position()))) {
    SearchPtr term = parse_subsearch_term(node.field, node.negated ? Op::kNe : Op::kEq, start);
    if (term && !cursor_.accept(')')) return context_.fail_here("expected ')'");
    return term;
  }
  do {  // As in Splunk, spaces separate values too.
    std::optional<SearchPattern> value = parse_value(true, false);
    if (!value) return nullptr;
    node.values.push_back(*std::move(value));
    if (node.values.size() > context_.options.in_list_max)
      return context_.fail(
          cursor_.span_from(start),
          fmt::format("an IN list can have at most {} values", context_.options.in_list_max));
    cursor_.accept(',');
  } while (!at_end());
  if (!cursor_.accept(')')) return context_.fail_here("expected ',' or ')'");
  return finish_condition(std::move(node), start);
}

std::optional<SearchPattern> SearchParser::parse_value(bool in_list, bool like) {
  if (at_end()) return context_.fail_here("expected a value");
  const std::size_t start = cursor_.position();
  const char c = cursor_.at(start);
  const bool is_splunk = context_.splunk() && !like;
  if (is_splunk && c == '"') return read_splunk_value(context_, in_list);
  if (!is_splunk && (c == '"' || c == '\'')) {
    const std::optional<std::string_view> raw = read_quoted();
    if (!raw) return std::nullopt;
    return like ? like_pattern(*raw, true) : quoted_pattern(*raw);
  }
  if (c == '(') return context_.fail_here("expected a value", "field IN (a, b)");
  if (c == '[') return context_.fail_here("expected a value", "quotes around text in brackets");
  const std::size_t end = search_run_end(context_, start, in_list);
  const bool is_sign =
      c == '=' || c == '<' || c == '>' || (c == '~' && cursor_.at(start - 1) == '=');
  if (end == start || (is_sign && !is_splunk))
    return context_.fail_here("expected a value",
                              c == '~' ? "where field =~ \"regex\"" : "quotes around the value");
  cursor_.seek(end);
  if (const Literal* value = search_variable_at(context_, start, end))
    return variable_pattern(*value, like);
  if (is_splunk) {
    cursor_.seek(start);
    return read_splunk_value(context_, in_list);
  }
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

bool condition_follows(const Cursor& cursor, std::size_t position) {
  std::size_t next = cursor.after_space(position);
  if (cursor.comparison_at(next).length > 0) return true;
  if (next == position) return false;
  std::string_view word = cursor.word_at(next);
  if (equal_ignoring_case(word, "not")) {
    next = cursor.after_space(next + word.size());
    word = cursor.word_at(next);
  }
  const std::size_t value = cursor.after_space(next + word.size());
  if (equal_ignoring_case(word, "in")) return cursor.at(value) == '(';
  const bool quoted = cursor.at(value) == '"' || cursor.at(value) == '\'';
  return word == "LIKE" || (quoted && equal_ignoring_case(word, "like"));
}

SearchPtr parse_search(Context& context, bool leading) {
  return SearchParser(context, leading).parse_or();
}

bool parse_search_with_joins(Context& context, std::vector<Command>& commands) {
  SearchPtr expr = SearchParser(context, commands.empty()).parse_or();
  if (!expr) return false;
  commands.push_back({.node = SearchCommand{std::move(expr)}, .name = "search"});
  join_plain_subsearches(context, commands);
  return true;
}

}  // namespace lynxdb::spl2
