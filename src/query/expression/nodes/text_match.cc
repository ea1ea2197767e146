// LIKE, ILIKE, `=~` and `!~`: patterns that are literals are compiled once, others per row (the
// last one is kept, as computed patterns mostly repeat).
#include <functional>
#include <utility>

#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"
#include "query/expression/patterns/like_pattern.h"
#include "query/expression/patterns/regex.h"

namespace lynxdb::query {

namespace {

// What a constant pattern says. None: it varies, or is null or a list of several.
std::optional<std::string> pattern_text(const Expression& expression) {
  const event::Value constant = constant_value(expression).value_or(event::Value());
  const ValueView pattern = single(constant);
  if (pattern.is_null() || pattern.type() == Type::kList) return std::nullopt;
  return event::text(pattern);
}

// Does the text form of a value fit? A list fits when any element does; null is unknown.
template <typename Matcher>
std::uint8_t match_value(ValueView value, const Matcher& matches, std::string& scratch) {
  if (value.is_null()) return kUnknown;
  if (value.type() != Type::kList) return matches(text_of(value, scratch)) ? kTrue : kFalse;
  for (std::size_t i = 0; i < value.list_size(); ++i)
    if (matches(text_of(value.list_at(i), scratch))) return kTrue;
  return kFalse;
}

template <typename Matcher>
ColumnPtr match_column(const ColumnPtr& column, const Matcher& matches, bool negated) {
  if (column->kind() == Kind::kDictionary)
    return map_dictionary(
        column, [&](const ColumnPtr& entries) { return match_column(entries, matches, negated); });
  if (column->kind() == Kind::kString) {
    const std::span<const std::string_view> texts = column->string_values();
    std::vector<std::uint8_t> result(texts.size());
    column->null_bitmap().for_each_present(texts.size(), [&](std::size_t row) {
      result[row] = matches(texts[row]) != negated ? 1 : 0;
    });
    return Column::bools(std::move(result), column->null_bitmap());
  }
  std::string scratch;
  std::vector<std::uint8_t> result(column->size());
  for (std::size_t row = 0; row < result.size(); ++row)
    result[row] = negated_if(negated, match_value(column->view(row), matches, scratch));
  return from_ternary(std::move(result));
}

// A pattern that is no single string, or for which `compile` gives null, makes the row null.
template <typename Compile>
ColumnPtr match_rows(const Column& values, const Column& patterns, const Compile& compile,
                     bool negated) {
  std::vector<std::uint8_t> result(values.size(), kUnknown);
  std::optional<std::string> last_text;
  std::invoke_result_t<Compile, std::string_view> last;
  const auto matches = [&](std::string_view text) { return last->matches(text); };
  std::string scratch;
  for (std::size_t row = 0; row < result.size(); ++row) {
    const ValueView pattern = single(patterns.view(row));
    if (pattern.is_null() || pattern.type() == Type::kList) continue;
    if (const std::string_view text = text_of(pattern, scratch); text != last_text)
      last = compile(last_text.emplace(text));
    if (last != nullptr)
      result[row] = negated_if(negated, match_value(values.view(row), matches, scratch));
  }
  return from_ternary(std::move(result));
}

// `literal`: the compiled pattern, if it is a constant text.
template <typename Pattern, typename Compile>
ExpressionPtr make_match(ExpressionPtr value, ExpressionPtr pattern,
                         const std::shared_ptr<const Pattern>& literal, Compile compile,
                         bool negated) {
  const bool is_constant = constant_value(*pattern).has_value();
  const auto evaluate = [=](Operands both, const EventBatch& batch) {
    if (is_constant && literal == nullptr) return Column::nulls(batch.rows());
    const ColumnPtr values = both[0]->evaluate(batch);
    if (!is_constant) return match_rows(*values, *both[1]->evaluate(batch), compile, negated);
    const auto matches = [&only = *literal](std::string_view text) { return only.matches(text); };
    return match_column(values, matches, negated);
  };
  return make_node({std::move(value), std::move(pattern)}, evaluate);
}

}  // namespace

ExpressionPtr make_like(ExpressionPtr value, ExpressionPtr pattern, bool ignore_case, bool negated,
                        spl2::StoredRules rules) {
  const auto compile = [=](std::string_view text) {
    return std::make_shared<const LikePattern>(text, ignore_case, rules);
  };
  const std::optional<std::string> text = pattern_text(*pattern);
  return make_match(std::move(value), std::move(pattern), text ? compile(*text) : nullptr, compile,
                    negated);
}

Result<ExpressionPtr> make_regex_match(ExpressionPtr value, ExpressionPtr pattern, bool negated,
                                       spl2::StoredRules rules) {
  const auto compile = [=](std::string_view text) { return regex_or_null(text, rules); };
  const std::optional<std::string> text = pattern_text(*pattern);
  const RegexPtr literal = text ? TRY(Regex::compile(*text, false, rules)) : nullptr;
  return make_match(std::move(value), std::move(pattern), literal, compile, negated);
}

}  // namespace lynxdb::query
