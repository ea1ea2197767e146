#include <algorithm>
#include <utility>

#include "query/engine/transforms/raw_text.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/search.h"
#include "query/engine/transforms/written_forms.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

SearchMatcherPtr all_matcher() {
  return matcher_of([](const event::EventBatch&, RowMask&) {});
}

SearchMatcherPtr and_matcher(std::vector<SearchMatcherPtr> parts) {
  return matcher_of([parts = std::move(parts)](const event::EventBatch& batch, RowMask& mask) {
    for (const SearchMatcherPtr& part : parts) {
      if (!mask.any()) return;
      part->filter(batch, mask);
    }
  });
}

// Each part looks only at rows that no part before it took.
SearchMatcherPtr or_matcher(std::vector<SearchMatcherPtr> parts) {
  return matcher_of([parts = std::move(parts)](const event::EventBatch& batch, RowMask& mask) {
    RowMask matching(mask.rows(), false);
    for (const SearchMatcherPtr& part : parts) {
      if (!mask.any()) break;
      RowMask candidates = mask;
      part->filter(batch, candidates);
      matching.unite(candidates);
      mask.subtract(candidates);
    }
    mask = std::move(matching);
  });
}

SearchMatcherPtr not_matcher(SearchMatcherPtr part) {
  return matcher_of([part = std::move(part)](const event::EventBatch& batch, RowMask& mask) {
    RowMask matching = mask;
    part->filter(batch, matching);
    mask.subtract(matching);
  });
}

// A condition on one field. Negated (`!=`, NOT IN, NOT LIKE): the field exists and does not fit.
SearchMatcherPtr field_matcher(const std::string& field, ScalarConditionPtr condition,
                               bool negated) {
  return matcher_of([field, condition = std::move(condition), negated](
                        const event::EventBatch& batch, RowMask& mask) {
    const event::ColumnPtr column = resolve_field(batch, field);
    if (!negated) return keep_passing(*column, *condition, mask);
    keep_present(*column, mask);
    RowMask passing = mask;
    keep_passing(*column, *condition, passing);
    mask.subtract(passing);
  });
}

// `f=*`: no value is looked at. `f!=*` matches nothing.
SearchMatcherPtr presence_matcher(const std::string& field) {
  return matcher_of([field](const event::EventBatch& batch, RowMask& mask) {
    keep_present(*resolve_field(batch, field), mask);
  });
}

bool matches_anything(const spl2::SearchPattern& pattern) {
  return pattern.has_wildcard() && std::ranges::all_of(pattern.pieces, &std::string::empty);
}

SearchMatcherPtr compare_matcher(const spl2::SearchExpr& expr, std::int64_t now_ns) {
  const spl2::SearchPattern& value = expr.values.front();
  if (expr.op != spl2::Op::kEq && expr.op != spl2::Op::kNe)
    return field_matcher(expr.field, order_condition(expr.op, value, now_ns), false);
  const bool negated = expr.op == spl2::Op::kNe;
  if (!negated && matches_anything(value)) return presence_matcher(expr.field);
  return field_matcher(expr.field, equals_condition(value, now_ns), negated);
}

// Nesting is bounded by the parser.
std::vector<SearchMatcherPtr> matchers_of(const std::vector<spl2::SearchPtr>& args,
                                          std::int64_t now_ns) {
  std::vector<SearchMatcherPtr> matchers;
  matchers.reserve(args.size());
  for (const spl2::SearchPtr& arg : args) matchers.push_back(make_matcher(*arg, now_ns));
  return matchers;
}

// A word or phrase in any way in which it may be written.
SearchMatcherPtr term_matcher(const spl2::SearchExpr& expr, TextTerm term) {
  const spl2::SearchPattern& pattern = expr.values.front();
  if (pattern.rules.decodes_escapes()) return text_matcher(pattern, term);
  std::vector<SearchMatcherPtr> matchers;
  for (const spl2::SearchPattern& form :
       written_forms(pattern, term == TextTerm::kExactCase ? base::LetterCase::kExact
                                                           : base::LetterCase::kIgnoreAscii))
    matchers.push_back(text_matcher(form, term));
  if (matchers.size() == 1) return matchers.front();
  return or_matcher(std::move(matchers));
}

}  // namespace

SearchMatcherPtr condition_matcher(ExpressionPtr condition) {
  return matcher_of(
      [condition = std::move(condition)](const event::EventBatch& batch, RowMask& mask) {
        RowMask failing(mask.rows(), true);
        for (const std::uint32_t row : matching_rows(*condition, batch)) failing.clear(row);
        mask.subtract(failing);
      });
}

SearchMatcherPtr make_matcher(const spl2::SearchExpr& expr, std::int64_t now_ns) {
  switch (expr.kind) {
    case spl2::SearchKind::kAll:
      return all_matcher();
    case spl2::SearchKind::kAnd:
      return and_matcher(matchers_of(expr.args, now_ns));
    case spl2::SearchKind::kOr:
      return or_matcher(matchers_of(expr.args, now_ns));
    case spl2::SearchKind::kNot:
      return not_matcher(make_matcher(*expr.args.front(), now_ns));
    case spl2::SearchKind::kText:
      if (matches_anything(expr.values.front())) return all_matcher();
      return term_matcher(expr, TextTerm::kSubstring);
    case spl2::SearchKind::kTerm:
      return term_matcher(expr, expr.is_word ? TextTerm::kWord : TextTerm::kTerm);
    case spl2::SearchKind::kCondition: {
      // The parser has checked the pattern, unless the text comes from a node or a subsearch.
      Result<ExpressionPtr> compiled = compile(*expr.condition, now_ns);
      return compiled ? condition_matcher(*std::move(compiled)) : not_matcher(all_matcher());
    }
    case spl2::SearchKind::kCase:
      return term_matcher(expr, TextTerm::kExactCase);
    case spl2::SearchKind::kCompare:
      return compare_matcher(expr, now_ns);
    case spl2::SearchKind::kIn:
      return field_matcher(expr.field, any_of_condition(expr.values, now_ns), expr.negated);
    case spl2::SearchKind::kLike:
      return field_matcher(expr.field, like_condition(expr.values.front()), expr.negated);
  }
  return all_matcher();
}

}  // namespace lynxdb::query
