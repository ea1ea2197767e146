#include "query/spl2/flow/flow_clauses.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "query/spl2/commands/aggregate_parser.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/functions.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool names_a_column(const Context& context, const Expr& call) {
  const std::optional<AggregateName> aggregate = find_aggregate(call.name);
  return context.made_fields.contains(call.call_text) ||
         (aggregate && call.args.size() <= aggregate->arguments_max);
}

bool at_sort_key_end(Context& context) {
  Cursor& cursor = context.cursor;
  return context.at_command_end() || cursor.peek() == ',' || cursor.next_is("asc") ||
         cursor.next_is("desc");
}

// Names such as user-agent and "my field" mean something else in an expression.
std::optional<std::string> read_lone_name(Context& context) {
  Cursor& cursor = context.cursor;
  const char c = cursor.peek();
  const std::size_t start = cursor.position();
  std::optional<std::string> name;
  if (c == '"' || c == '\'' || c == '`') {
    name = cursor.read_quoted();
  } else {
    cursor.seek(cursor.list_name_end(start, false));
    name = cursor.text().substr(start, cursor.position() - start);
  }
  if (name && !name->empty() && at_sort_key_end(context)) return name;
  cursor.seek(start);
  return std::nullopt;
}

}  // namespace

Context lookahead_context(const Context& context, std::size_t position) {
  Context trial(context.cursor.text(), context.options);
  trial.cursor.seek(position);
  trial.nesting = context.nesting;
  trial.brackets = context.brackets;
  trial.in_cte = context.in_cte;
  // Nested subsearches would be read twice at each level.
  trial.subsearches = context.options.subsearches_max;
  return trial;
}

bool at_scalar_call(const Context& context) {
  const std::size_t start = context.cursor.after_space(context.cursor.position());
  const std::size_t name_end = call_name_end(context.cursor, start);
  if (name_end == start) return false;
  Context trial = lookahead_context(context, start);
  const ExprPtr call = parse_call(trial, name_end);
  return call && !names_a_column(context, *call);
}

bool FlowClauses::accept(std::string_view keyword) {
  Cursor& cursor = parser_.cursor;
  if (parser_.at_command_end()) return false;
  return cursor.list_name_end(cursor.position(), false) == cursor.position() + keyword.size() &&
         cursor.accept_keyword(keyword);
}

bool FlowClauses::expect(std::string_view keyword, std::string_view usage) {
  return accept(keyword) ||
         parser_.fail_here(fmt::format("expected '{}'", keyword), std::string(usage));
}

bool FlowClauses::read_name(std::string& name, std::string_view usage) {
  if (parser_.at_command_end() || at_option(parser_) || parser_.cursor.next_is("by"))
    return parser_.fail_here(fmt::format("{} needs a field", word_), std::string(usage));
  return read_field(parser_, name);
}

bool FlowClauses::read_limit(std::uint64_t& count) {
  if (!is_digit(parser_.cursor.peek()) && parser_.cursor.peek() != '$') return true;
  if (parser_.at_command_end()) return true;
  return read_count_into(parser_, count, 1);
}

bool FlowClauses::read_span(std::string_view keyword, FlowGrouping& grouping) {
  if (!accept(keyword)) return true;
  grouping.span = read_time_span(parser_);
  return grouping.span.has_value();
}

bool FlowClauses::read_by(std::vector<ByKey>& keys) {
  if (!accept("by")) return true;
  do {
    if (!parse_by_key(parser_, keys.emplace_back()) || !parser_.allows_names(keys.size()))
      return false;
  } while (parser_.cursor.accept(','));
  return true;
}

bool FlowClauses::read_compute(FlowGrouping& grouping) {
  if (!accept("compute")) return true;
  if (parser_.at_command_end())
    return parser_.fail_here("expected an aggregate", "compute count()");
  AggregateClause clause;
  const auto refuse_option = [&] { return parse_option(parser_, word_, {}); };
  if (!parse_aggregate_clause(parser_, word_, clause, refuse_option)) return false;
  std::ranges::move(clause.aggregates, std::back_inserter(grouping.aggregates));
  std::ranges::move(clause.by, std::back_inserter(grouping.by));
  return true;
}

std::string FlowClauses::column_of(const ExprPtr& expr) {
  if (expr->kind == ExprKind::kCall && names_a_column(parser_, *expr)) return expr->call_text;
  eval(sort_keys_.emplace_back(fmt::format("_sort_key{}", sort_keys_.size())), expr);
  return sort_keys_.back();
}

bool FlowClauses::read_sort_key(SortKey& key) {
  if (parser_.at_command_end()) return parser_.fail_here("expected a field or an expression");
  const std::size_t start = parser_.cursor.position();
  key.descending = parser_.cursor.accept('-');
  if (std::optional<std::string> name = read_lone_name(parser_)) {
    key.field = *std::move(name);
  } else {
    parser_.cursor.seek(start);
    ExprPtr expr = parse_expression(parser_);
    if (!expr) return false;
    key.descending = expr->kind == ExprKind::kNegate;
    key.field = column_of(key.descending ? expr->args.front() : expr);
  }
  key.of_levels = parser_.level_fields.contains(key.field);
  key.span = parser_.cursor.span_from(start);
  return true;
}

void FlowClauses::drop_sort_keys() {
  if (!sort_keys_.empty()) remove(std::exchange(sort_keys_, {}));
}

ExprPtr FlowClauses::has_value(const std::string& name) const {
  return std::make_shared<const Expr>(Expr{.kind = ExprKind::kIsNull,
                                           .negated = true,
                                           .args = {field(name)},
                                           .span = span(),
                                           .height = 2});
}

Aggregate FlowClauses::percentile(const std::string& name, double percent,
                                  std::string output) const {
  Aggregate result = aggregate("perc", field(name), std::move(output));
  result.percentile = percent;
  return result;
}

void FlowClauses::sort_by(const std::string& name, bool descending) {
  add("sort", SortCommand{{{name, descending, span(), parser_.level_fields.contains(name)}}});
}

bool FlowClauses::add_grouping(FlowGrouping grouping) {
  if (grouping.span) {
    BinCommand bin;
    bin.field = bin.output = "_time";
    bin.time_span = grouping.span;
    complete_zone(parser_, bin.zone);
    add("bin", std::move(bin));
    grouping.by.insert(grouping.by.begin(), keys({"_time"}).front());
  }
  std::set<std::string> seen;
  const auto is_new = [&](const auto& column) -> bool {
    return seen.insert(column.output).second ||
           parser_.fail(column.span, fmt::format("two columns are named '{}'", column.output),
                        "AS another_name");
  };
  if (!std::ranges::all_of(grouping.by, is_new) ||
      !std::ranges::all_of(grouping.aggregates, is_new))
    return false;
  StatsCommand stats{std::move(grouping.aggregates), std::move(grouping.by)};
  // A ranking of max(_level) must know that the column holds levels.
  note_made_fields(parser_, {.node = stats, .name = "stats"});
  add("stats", std::move(stats));
  return true;
}

void FlowClauses::add_ranking(const std::string& name, bool descending, std::uint64_t count) {
  where(has_value(name));
  sort_by(name, descending);
  add("head", HeadCommand{count});
}

}  // namespace lynxdb::spl2
