#include "query/spl2/expressions/level_conditions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "query/spl2/expressions/level_scale.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

using LevelNames = std::span<const std::string_view>;

bool asks_for_order(Op op) { return op != Op::kNone && op != Op::kEq && op != Op::kNe; }

LevelNames levels_that_fit(Op op, std::size_t place) {
  const std::size_t border = op == Op::kLe || op == Op::kGt ? place + 1 : place;
  const LevelNames all = kLevelNames;
  return op == Op::kLt || op == Op::kLe ? all.first(border) : all.subspan(border);
}

std::optional<std::size_t> place_or_hint(Context& context, std::string_view word, Span span) {
  const std::optional<std::size_t> place = level_place(word);
  if (!place)
    context.hint(span, fmt::format("'{}' is not a level; the levels are {}", word,
                                   fmt::join(kLevelNames, ", ")));
  return place;
}

void hint_at_text_order(Context& context, const std::string& field, std::string_view word,
                        Span span) {
  const std::string name = to_lower(field);
  const auto holds = [&](std::string_view part) { return name.find(part) != std::string::npos; };
  if (level_place(word) && (holds("level") || holds("severity") || holds("lvl")))
    context.hint(
        span,
        fmt::format("{} is compared as text, alphabetically; _level compares by severity", field));
}

// --- Searches

// What was written stays in the list: an event may have a `_level` of its own.
void add_level_names(Context& context, SearchExpr& condition) {
  std::vector<SearchPattern>& values = condition.values;
  std::set<std::string> listed;
  for (const SearchPattern& value : values) listed.insert(to_lower(value.text));
  for (std::size_t i = 0, written = values.size(); i < written; ++i) {
    if (values[i].has_wildcard()) continue;
    const auto place = place_or_hint(context, values[i].text, condition.span);
    if (place && listed.emplace(kLevelNames[*place]).second)
      values.push_back(bare_pattern(kLevelNames[*place]));
  }
  if (values.size() == 1 || condition.kind == SearchKind::kIn) return;
  condition.kind = SearchKind::kIn;
  condition.negated = std::exchange(condition.op, Op::kNone) == Op::kNe;
}

SearchExpr search_for_levels(const SearchExpr& condition, LevelNames names) {
  if (names.empty())
    return {.kind = SearchKind::kNot,
            .args = {std::make_shared<const SearchExpr>()},
            .span = condition.span};
  SearchExpr list{.kind = SearchKind::kIn, .field = condition.field, .span = condition.span};
  for (const std::string_view name : names) list.values.push_back(bare_pattern(name));
  return list;
}

// --- Expressions

// A text, or a level without quotes, which nobody means as a field here.
std::optional<std::string> level_word_of(const Context& context, const Expr& operand) {
  if (const auto* text = std::get_if<std::string>(&operand.literal)) return *text;
  const bool is_bare_level = operand.kind == ExprKind::kField &&
                             !context.made_fields.contains(operand.name) &&
                             std::ranges::count(kLevelNames, to_lower(operand.name)) > 0;
  return is_bare_level ? std::optional(operand.name) : std::nullopt;
}

ExprPtr level_literal(std::string_view word, Span span) {
  return std::make_shared<const Expr>(Expr{.literal = std::string(word), .span = span});
}

void add_level_names(Context& context, Expr& condition) {
  std::vector<ExprPtr>& args = condition.args;
  std::set<std::string> listed;
  for (const ExprPtr& arg : std::span(args).subspan(1))
    listed.insert(level_word_of(context, *arg).value_or(""));
  for (std::size_t i = 1, written = args.size(); i < written; ++i) {
    const std::optional<std::string> word = level_word_of(context, *args[i]);
    const auto place = word ? place_or_hint(context, *word, args[i]->span) : std::nullopt;
    if (!place) continue;
    args[i] = level_literal(*word, args[i]->span);
    if (listed.emplace(kLevelNames[*place]).second)
      args.push_back(level_literal(kLevelNames[*place], args[i]->span));
  }
  if (args.size() == 2 || condition.kind == ExprKind::kIn) return;
  condition.kind = ExprKind::kIn;
  condition.negated = std::exchange(condition.op, Op::kNone) == Op::kNe;
}

std::optional<LevelNames> levels_in_range(Context& context, const Expr& condition) {
  std::vector<std::size_t> places;
  for (const ExprPtr& bound : std::span(condition.args).subspan(1)) {
    const std::optional<std::string> word = level_word_of(context, *bound);
    const auto place = word ? place_or_hint(context, *word, bound->span) : std::nullopt;
    if (!place) return std::nullopt;
    places.push_back(*place);
  }
  if (condition.kind == ExprKind::kCompare) return levels_that_fit(condition.op, places[0]);
  if (places[0] > places[1]) return LevelNames();
  return levels_that_fit(Op::kLe, places[1]).subspan(places[0]);
}

}  // namespace

void spell_out_levels(Context& context, SearchExpr& condition) {
  if (context.options.is_from_node) return;
  const std::string& word = condition.values.front().text;
  if (!context.level_fields.contains(condition.field)) {
    if (asks_for_order(condition.op))
      hint_at_text_order(context, condition.field, word, condition.span);
  } else if (!asks_for_order(condition.op)) {
    add_level_names(context, condition);
  } else if (const auto place = place_or_hint(context, word, condition.span)) {
    condition = search_for_levels(condition, levels_that_fit(condition.op, *place));
  }
}

void spell_out_levels(Context& context, Expr& condition) {
  if (context.options.is_from_node) return;
  std::vector<ExprPtr>& args = condition.args;
  if (condition.kind == ExprKind::kCompare && !holds_levels(context, *args[0]) &&
      holds_levels(context, *args[1]) && level_word_of(context, *args[0])) {
    std::swap(args[0], args[1]);
    condition.op = mirrored(condition.op);
  }
  const bool is_range = condition.kind == ExprKind::kBetween || asks_for_order(condition.op);
  if (!holds_levels(context, *args[0])) {
    if (const auto word = is_range ? level_word_of(context, *args[1]) : std::nullopt)
      hint_at_text_order(context, args[0]->name, *word, args[0]->span);
  } else if (!is_range) {
    add_level_names(context, condition);
  } else if (const std::optional<LevelNames> names = levels_in_range(context, condition)) {
    const Span span = args[1]->span;
    condition.kind = ExprKind::kIn;
    condition.op = Op::kNone;
    args.resize(1);
    for (const std::string_view name : *names) args.push_back(level_literal(name, span));
    if (names->empty()) args.push_back(level_literal("", span));  // No list may be empty.
  }
}

}  // namespace lynxdb::spl2
