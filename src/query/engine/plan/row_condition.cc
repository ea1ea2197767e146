#include "query/engine/plan/row_condition.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "data/patterns/message.h"
#include "platform/base/utf8.h"
#include "query/engine/plan/matched_fields.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/transforms/mask_kernels.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/term_literals.h"
#include "query/engine/transforms/text_pattern.h"
#include "query/expression/compile.h"

namespace lynxdb::query {
namespace {

using Join = RowCondition::Join;

// --- search

// Of literals with several lines the first one counts, a set for each line.
std::vector<std::vector<std::string>> literal_sets(std::vector<std::string> required) {
  const auto is_choice = [](const std::string& literal) {
    return literal.find('\n') != std::string::npos;
  };
  const auto choice = std::ranges::find_if(required, is_choice);
  if (required.empty()) return {};
  if (choice == required.end()) return {required};
  std::vector<std::vector<std::string>> sets;
  std::istringstream forms(*choice);
  for (std::string form; std::getline(forms, form);) sets.push_back({form});
  return sets;
}

void describe_term(const spl2::SearchExpr& expr, RowCondition& condition) {
  const std::vector<std::string>& pieces = expr.values.front().pieces;
  // A line end in the term itself would be taken for one between its forms.
  const auto has_line_end = [](const auto& piece) { return piece.find('\n') != piece.npos; };
  const bool has_lines = std::ranges::any_of(pieces, has_line_end);
  const bool is_substring = expr.kind == spl2::SearchKind::kText && pieces.size() == 1;
  condition.subject = event::kRaw;
  if (const spl2::SearchPattern& term = expr.values.front(); needs_decoding(term)) {
    const std::string verbatim = verbatim_part(term, expr.kind);
    if (expr.kind != spl2::SearchKind::kCase && needs_folding(term)) {
      condition.literals =
          literal_sets(verbatim.empty() ? required_literals(expr) : Literals{verbatim});
      return;
    }
    // It stands there as it is, or with an escape.
    condition.literals = {pieces, {verbatim, "\\"}};
    for (Literals& set : condition.literals) std::erase(set, "");
    condition.deciding_sets = is_substring ? 1 : 0;
    return;
  }
  condition.literals = literal_sets(required_literals(expr));
  if (is_substring && !has_lines && std::ranges::all_of(pieces, base::is_utf8))
    condition.deciding_sets = condition.literals.size();
}

// The texts that equal any of the values, ASCII case ignored. Nullopt if there are too many.
std::optional<Literals> equal_texts(std::span<const spl2::SearchPattern> values) {
  Literals texts;
  for (const spl2::SearchPattern& value : values) {
    const std::string text = value.pieces.empty() ? "" : value.pieces.front();
    const auto spellings = needs_folding(value) ? case_spellings(text) : Literals{text};
    if (!spellings) return std::nullopt;
    texts.insert(texts.end(), spellings->begin(), spellings->end());
  }
  return texts;
}

void describe_values(const spl2::SearchExpr& expr, std::int64_t now_ns, RowCondition& condition) {
  condition.subject = expr.field;
  if (std::ranges::none_of(expr.values, &spl2::SearchPattern::has_wildcard)) {
    condition.texts = equal_texts(expr.values);
    condition.ints.emplace();
    for (const spl2::SearchPattern& value : expr.values) {
      const IntRange same = *equals_condition(value, now_ns)->ints();
      if (same.low == same.high) condition.ints->push_back(same.low);
    }
    return;
  }
  if (expr.values.size() != 1 || needs_folding(expr.values.front())) return;
  Literals pieces = expr.values.front().pieces;
  const bool is_word = pieces.size() == 3 && pieces.front().empty() && pieces.back().empty();
  std::erase(pieces, "");
  if (pieces.empty()) return;
  condition.literals = {std::move(pieces)};
  condition.deciding_sets = is_word ? 1 : 0;
}

// Only one that rules out strings is of use.
void describe_opposite(RowCondition opposite, RowCondition& condition) {
  if (!opposite.texts && opposite.literals.empty()) return;
  condition.subject = opposite.subject;
  condition.opposite = std::make_shared<RowCondition>(std::move(opposite));
}

// --- where

SearchMatcherPtr expression_matcher(ExpressionPtr condition) {
  return matcher_of(
      [condition = std::move(condition)](const event::EventBatch& batch, RowMask& mask) {
        const event::ColumnPtr values = condition->evaluate(batch);
        keep_present(*values, mask);
        if (values->kind() == event::Kind::kBool)
          return keep_bits(values->bool_values(), 0xff, mask);
        mask.filter([&](std::size_t row) { return truth(values->view(row)) == true; });
      });
}

// Of `field = literal` and `field IN (literals)`. Texts and numbers may equal each other in many
// spellings, so nothing is known unless all literals are of the column's type.
template <typename T>
std::optional<std::vector<T>> literals_of(std::span<const spl2::ExprPtr> args) {
  std::vector<T> values;
  for (const spl2::ExprPtr& arg : args) {
    const T* value =
        arg->kind == spl2::ExprKind::kLiteral ? std::get_if<T>(&arg->literal) : nullptr;
    if (value == nullptr) return std::nullopt;
    values.push_back(*value);
  }
  return values;
}

void describe_values(const spl2::Expr& expr, RowCondition& condition) {
  const bool is_comparison = expr.kind == spl2::ExprKind::kCompare;
  if (is_comparison ? expr.op != spl2::Op::kEq : expr.kind != spl2::ExprKind::kIn || expr.negated)
    return;
  std::vector<spl2::ExprPtr> args = expr.args;
  if (is_comparison && args[0]->kind != spl2::ExprKind::kField) std::swap(args[0], args[1]);
  if (args[0]->kind != spl2::ExprKind::kField) return;
  condition.subject = args[0]->name;
  condition.texts = literals_of<std::string>(std::span(args).subspan(1));
  condition.ints = literals_of<std::int64_t>(std::span(args).subspan(1));
}

// Lets a store skip what lacks the words of haspattern(_raw, "...").
void describe_pattern_words(const spl2::Expr& expr, RowCondition& condition) {
  if (expr.kind != spl2::ExprKind::kCall || expr.name != "haspattern" || expr.args.size() != 2 ||
      expr.args[0]->kind != spl2::ExprKind::kField || expr.args[0]->name != event::kRaw)
    return;
  const auto pattern = literals_of<std::string>(std::span(expr.args).subspan(1));
  std::vector<std::string> words;
  if (pattern) words = patterns::required_words(pattern->front());
  if (words.empty()) return;
  condition.subject = event::kRaw;
  condition.literals.push_back(std::move(words));
}

void describe_pattern(const spl2::Expr& expr, RowCondition& condition) {
  PatternLiterals literals = pattern_literals(expr);
  if (literals.texts.empty()) return;
  condition.subject = literals.field;
  for (std::string& text : literals.texts) condition.literals.push_back({std::move(text)});
  condition.letter_case = literals.letter_case;
  condition.deciding_sets = literals.decide ? condition.literals.size() : 0;
}

// Of `!=`, NOT IN, NOT LIKE and the like: the same without the negation.
template <typename Condition>
std::optional<Condition> affirmed(const Condition& negation) {
  if (!negation.negated && negation.op != spl2::Op::kNe) return std::nullopt;
  Condition plain = negation;
  if (!std::exchange(plain.negated, false)) plain.op = spl2::Op::kEq;
  return plain;
}

}  // namespace

// Nesting is bounded by the parser.
RowCondition row_condition(const spl2::SearchExpr& expr, std::int64_t now_ns) {
  using enum spl2::SearchKind;
  RowCondition condition;
  if (expr.kind == kAnd || expr.kind == kOr || expr.kind == kNot) {
    condition.join = expr.kind == kAnd ? Join::kAll : expr.kind == kOr ? Join::kAny : Join::kNot;
    for (const spl2::SearchPtr& arg : expr.args)
      condition.parts.push_back(row_condition(*arg, now_ns));
    return condition;
  }
  condition.test = make_matcher(expr, now_ns);
  condition.search = std::make_shared<spl2::SearchExpr>(expr);
  condition.fields = stored_list(fields_of(expr));
  condition.is_word = expr.kind == kText || expr.kind == kTerm || expr.kind == kCase;
  if (condition.is_word) describe_term(expr, condition);
  if ((expr.kind == kCompare && expr.op == spl2::Op::kEq) || (expr.kind == kIn && !expr.negated))
    describe_values(expr, now_ns, condition);
  if (expr.kind == kCondition) describe_pattern(*expr.condition, condition);
  if (const auto plain = expr.kind == kCompare || expr.kind == kIn ? affirmed(expr) : std::nullopt)
    describe_opposite(row_condition(*plain, now_ns), condition);
  if (expr.kind == kCompare && expr.field == event::kTime && expr.op != spl2::Op::kEq &&
      expr.op != spl2::Op::kNe)
    condition.times = order_condition(expr.op, expr.values.front(), now_ns)->timestamps();
  return condition;
}

// NOT stays whole: it does not turn null into true.
std::optional<RowCondition> row_condition(const spl2::Expr& expr, std::int64_t now_ns) {
  RowCondition condition;
  if (expr.kind == spl2::ExprKind::kAnd || expr.kind == spl2::ExprKind::kOr) {
    condition.join = expr.kind == spl2::ExprKind::kAnd ? Join::kAll : Join::kAny;
    for (const spl2::ExprPtr& arg : expr.args) {
      std::optional<RowCondition> part = row_condition(*arg, now_ns);
      if (!part) return std::nullopt;
      condition.parts.push_back(*std::move(part));
    }
    return condition;
  }
  Result<ExpressionPtr> compiled = compile(expr, now_ns);
  if (!compiled) return std::nullopt;
  condition.test = expression_matcher(std::move(*compiled));
  condition.expression = std::make_shared<spl2::Expr>(expr);
  condition.fields = stored_list(fields_of(expr));
  describe_values(expr, condition);
  describe_pattern_words(expr, condition);
  describe_pattern(expr, condition);
  const auto plain = expr.kind == spl2::ExprKind::kNot ? *expr.args.front() : affirmed(expr);
  if (std::optional<RowCondition> opposite = plain ? row_condition(*plain, now_ns) : std::nullopt)
    describe_opposite(*std::move(opposite), condition);
  return condition;
}

}  // namespace lynxdb::query
