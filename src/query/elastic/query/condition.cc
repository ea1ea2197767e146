#include "query/elastic/query/condition.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "query/elastic/query/fields.h"

namespace lynxdb::elastic {
namespace {

using ConditionKind = Condition::Kind;

// `neutral` changes nothing in such a list, and `final` decides it.
Condition joined(ConditionKind kind, std::vector<Condition> parts, ConditionKind neutral,
                 ConditionKind final) {
  Condition list{.kind = kind};
  for (Condition& part : parts) {
    if (part.kind == final) return {.kind = final};
    if (part.kind == kind)
      std::ranges::move(part.parts, std::back_inserter(list.parts));
    else if (part.kind != neutral)
      list.parts.push_back(std::move(part));
  }
  if (list.parts.empty()) return {.kind = neutral};
  return list.parts.size() == 1 ? std::move(list.parts.front()) : std::move(list);
}

bool has_leaf(const Condition& condition, ConditionKind kind) {
  return condition.kind == kind || std::ranges::any_of(condition.parts, [&](const Condition& part) {
           return has_leaf(part, kind);
         });
}

template <typename Print>
std::string list_text(const Condition& list, const Print& print) {
  std::vector<std::string> texts;
  for (const Condition& part : list.parts) texts.push_back(print(part));
  return fmt::format("({})", fmt::join(texts, list.kind == ConditionKind::kAnd ? " AND " : " OR "));
}

std::string time_search(const TimeRange& range) {
  const auto text = [](std::int64_t ns) { return event::text(event::ValueView::timestamp(ns)); };
  const std::string from = fmt::format(R"(_time>="{}")", text(range.from_ns));
  if (range.to_ns == TimeRange::kNoEnd) return from;
  return fmt::format(R"(({} AND _time<"{}"))", from, text(range.to_ns));
}

// Expressions become columns, which `assignments` make.
std::string search_text(const Condition& condition, std::vector<std::string>& assignments) {
  const auto print = [&](const Condition& part) { return search_text(part, assignments); };
  switch (condition.kind) {
    case ConditionKind::kTime:
      return time_search(condition.range);
    case ConditionKind::kSearch:
      return condition.search;
    case ConditionKind::kExpression: {
      const std::string name = own_name(fmt::format("c{}", assignments.size()));
      assignments.push_back(fmt::format("{} = if({}, 1, 0)", name, condition.expression));
      return name + "=1";
    }
    case ConditionKind::kNot:
      return "NOT " + print(condition.parts.front());
    default:
      return list_text(condition, print);
  }
}

// NOT would leave out the events for which its operand is null.
std::string expression_text(const Condition& condition) {
  if (condition.kind == ConditionKind::kExpression) return condition.expression;
  if (condition.kind == ConditionKind::kNot)
    return fmt::format("if({}, false, true)", expression_text(condition.parts.front()));
  return list_text(condition, expression_text);
}

// Without expressions, and true wherever the condition is.
Condition widened(const Condition& condition) {
  if (!has_leaf(condition, ConditionKind::kExpression)) return condition;
  if (condition.kind == ConditionKind::kNot) return {};
  if (condition.kind == ConditionKind::kExpression)
    return condition.search.empty() ? Condition() : Condition::searched(condition.search);
  std::vector<Condition> parts;
  for (const Condition& part : condition.parts) parts.push_back(widened(part));
  return condition.kind == ConditionKind::kAnd ? all_of(std::move(parts))
                                               : any_of(std::move(parts));
}

}  // namespace

Condition Condition::during(TimeRange range) {
  return range.is_empty() ? none() : Condition{.kind = Kind::kTime, .range = range};
}

Condition Condition::searched(std::string term) {
  return {.kind = Kind::kSearch, .search = std::move(term)};
}

Condition Condition::computed(std::string expression, std::string wider_search) {
  return {.kind = Kind::kExpression,
          .search = std::move(wider_search),
          .expression = std::move(expression)};
}

Condition all_of(std::vector<Condition> parts) {
  return joined(ConditionKind::kAnd, std::move(parts), ConditionKind::kAll, ConditionKind::kNone);
}

Condition any_of(std::vector<Condition> parts) {
  return joined(ConditionKind::kOr, std::move(parts), ConditionKind::kNone, ConditionKind::kAll);
}

Condition negation(Condition part) {
  if (part.kind == ConditionKind::kAll) return Condition::none();
  if (part.kind == ConditionKind::kNone) return {};
  if (part.kind == ConditionKind::kNot) return std::move(part.parts.front());
  Condition result{.kind = ConditionKind::kNot};
  result.parts.push_back(std::move(part));
  return result;
}

// What a scan can use comes first: the time, a search, expressions. Then what mixes the two.
Selection::Selection(std::string from_clause, const Condition& condition)
    : text(std::move(from_clause)) {
  if (condition.kind == ConditionKind::kNone) range = {0, 0};
  if (condition.kind == ConditionKind::kNone || condition.kind == ConditionKind::kAll) return;
  std::vector<Condition> searches;
  std::vector<Condition> expressions;
  std::vector<Condition> mixed;
  const bool is_list = condition.kind == ConditionKind::kAnd;
  for (const Condition& part : is_list ? std::span(condition.parts) : std::span(&condition, 1)) {
    if (part.kind == ConditionKind::kTime) {
      range = range.within(part.range);
      continue;
    }
    searches.push_back(widened(part));
    if (!has_leaf(part, ConditionKind::kExpression)) continue;
    const bool is_mixed =
        has_leaf(part, ConditionKind::kSearch) || has_leaf(part, ConditionKind::kTime);
    (is_mixed ? mixed : expressions).push_back(part);
  }
  std::vector<std::string> assignments;
  if (const Condition search = all_of(std::move(searches)); search.kind != ConditionKind::kAll)
    text += " | search " + search_text(search, assignments);
  if (!expressions.empty()) text += " | where " + expression_text(all_of(std::move(expressions)));
  if (mixed.empty()) return;
  const std::string search = search_text(all_of(std::move(mixed)), assignments);
  text += fmt::format(" | eval {} | search {}", fmt::join(assignments, ", "), search);
}

Result<> Selection::run(Events& events, const std::string& commands,
                        const Events::Take& take) const {
  if (range.is_empty()) return {};
  return events.run(text + " " + commands, range, take);
}

}  // namespace lynxdb::elastic
