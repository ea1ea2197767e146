#include "query/logql/stages/text_matchers.h"

#include <algorithm>
#include <cstddef>

#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"

namespace lynxdb::logql::stages {
namespace {

// With more alternatives the automaton is faster.
constexpr std::size_t kSearchedWordsMax = 8;
constexpr std::size_t kComparedValuesMax = 32;

// The texts of `a|b\.c`, also in one pair of parentheses. Empty for any other valid pattern.
std::vector<std::string> literal_alternatives(std::string_view pattern) {
  if (pattern.starts_with('(') && pattern.ends_with(')')) {
    pattern.remove_prefix(pattern.starts_with("(?:") ? 3 : 1);
    pattern.remove_suffix(1);
  }
  std::vector<std::string> texts(1);
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '|') {
      texts.emplace_back();
      continue;
    }
    if (std::string_view("^$.?*+()[]{}").find(pattern[i]) != std::string_view::npos) return {};
    if (pattern[i] == '\\' && (++i == pattern.size() || base::is_alphanumeric(pattern[i])))
      return {};
    texts.back() += pattern[i];
  }
  return texts;
}

// `.*` at an end makes no difference to a search.
std::string_view without_outer_wildcards(std::string_view pattern) {
  if (pattern.starts_with(".*")) pattern.remove_prefix(2);
  if (pattern.ends_with(".*")) pattern.remove_suffix(2);
  return pattern;
}

// The Kelvin sign and the long s are the only other characters that fold to ASCII letters.
bool has_kelvin_or_long_s(std::string_view line) {
  return !base::is_ascii(line) && (line.find("\u212a") != std::string_view::npos ||
                                   line.find("\u017f") != std::string_view::npos);
}

}  // namespace

Result<LineRegex> LineRegex::compile(std::string_view pattern) {
  LineRegex compiled;
  compiled.regex_ = TRY(query::Regex::compile(pattern, true));
  const bool ignores_case = pattern.starts_with("(?i)");
  if (ignores_case) pattern.remove_prefix(4);
  const std::vector<std::string> words = literal_alternatives(without_outer_wildcards(pattern));
  if (words.size() > kSearchedWordsMax || (ignores_case && !base::is_ascii(pattern)))
    return compiled;
  for (const std::string& word : words) {
    compiled.words_.emplace_back(
        word, ignores_case ? base::LetterCase::kIgnoreAscii : base::LetterCase::kExact);
    compiled.folds_beyond_ascii_ |= ignores_case && word.find_first_of("kKsS") != std::string::npos;
  }
  return compiled;
}

bool LineRegex::matches(std::string_view line) const {
  if (words_.empty()) return regex_->matches(line);
  for (const base::SubstringFinder& word : words_)
    if (word.contains(line)) return true;
  return folds_beyond_ascii_ && has_kelvin_or_long_s(line) && regex_->matches(line);
}

Result<ValueMatcher> ValueMatcher::compile(const Matcher& matcher) {
  ValueMatcher compiled;
  compiled.is_negated_ = matcher.op == MatchOp::kNotEqual || matcher.op == MatchOp::kNotRegex;
  if (matcher.op == MatchOp::kEqual || matcher.op == MatchOp::kNotEqual) {
    compiled.values_ = {matcher.value};
    return compiled;
  }
  if (matcher.value == ".*" || matcher.value == ".+") {
    compiled.is_negated_ = !compiled.is_negated_;
    if (matcher.value == ".+") compiled.values_.emplace_back();
    return compiled;
  }
  // Checked alone first: `a)(b` would be valid between parentheses.
  TRY(query::Regex::compile(matcher.value, true));
  compiled.values_ = literal_alternatives(matcher.value);
  if (compiled.values_.empty() || compiled.values_.size() > kComparedValuesMax)
    compiled.regex_ = TRY(query::Regex::compile("^(?s:" + matcher.value + ")$", true));
  return compiled;
}

bool ValueMatcher::matches(std::string_view value) const {
  if (regex_ != nullptr) return regex_->matches(value) != is_negated_;
  return (std::ranges::find(values_, value) != values_.end()) != is_negated_;
}

}  // namespace lynxdb::logql::stages
