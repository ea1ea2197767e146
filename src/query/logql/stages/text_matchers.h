// Regular expressions for lines and label values. Most are lists of words, which need no automaton.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/base/text_search.h"
#include "query/expression/patterns/regex.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql::stages {

// Searches anywhere in a line. Immutable and thread-safe.
class LineRegex {
 public:
  static Result<LineRegex> compile(std::string_view pattern);
  bool matches(std::string_view line) const;

 private:
  query::RegexPtr regex_;
  std::vector<base::SubstringFinder> words_;  // If any, the pattern is their alternation.
  bool folds_beyond_ascii_ = false;
};

// Tests a whole value; `.` also matches a newline. Immutable and thread-safe.
class ValueMatcher {
 public:
  static Result<ValueMatcher> compile(const Matcher& matcher);
  bool matches(std::string_view value) const;

 private:
  query::RegexPtr regex_;  // Null if `values_` decide.
  std::vector<std::string> values_;
  bool is_negated_ = false;
};

}  // namespace lynxdb::logql::stages
