// The stored fields in which a query does nothing but match patterns: by rex, regex, match(), LIKE,
// contains() and its kin, wildcards, and words of a search. Also those of which it only takes
// len() or the template.
#pragma once

#include <string>
#include <vector>

#include "platform/base/text_search.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/plan/rewrite.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Of a pipeline behind which `needed` is read.
std::vector<MatchedField> matched_fields(const PlannedCommands& commands, const FieldSet& needed);

// Of one condition.
std::vector<MatchedField> matched_fields(const spl2::Expr& condition);
std::vector<MatchedField> matched_fields(const spl2::SearchExpr& condition);
std::vector<MatchedField> matched_fields(const spl2::RegexCommand& condition);

// What a pattern on a field says about literals.
struct PatternLiterals {
  std::string field{};
  std::vector<std::string> texts{};  // A string that matches holds one of them. Empty: not known.
  base::LetterCase letter_case = base::LetterCase::kIgnoreAscii;
  bool decide = false;  // And one that holds any of them matches.
};
PatternLiterals pattern_literals(const spl2::Expr& condition);

// Texts of which every `_raw` that meets the condition holds one, ASCII case ignored. Empty when it
// is no pattern on `_raw`, or has none that are worth looking up.
std::vector<std::string> raw_landmarks(const spl2::Expr& condition);

// `field =~ "regex"`, whether the command is negated or not.
spl2::Expr as_condition(const spl2::RegexCommand& regex);

}  // namespace lynxdb::query
