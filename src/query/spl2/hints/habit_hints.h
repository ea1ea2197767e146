// Hints for conditions that are valid here, but mean something else in grep, jq, SQL or Splunk.
#pragma once

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Of a word, a phrase or a condition on a field.
void hint_at_habits(Context& context, const SearchExpr& term);
// Of a comparison.
void hint_at_habits(Context& context, const Expr& left, Op op, const Expr& right);

// `2026-01-15`
bool looks_like_date(std::string_view text);
bool looks_like_network(const std::string& text);

// At `.level`, as jq has it.
Failure fail_leading_dot(Context& context);

}  // namespace lynxdb::spl2
