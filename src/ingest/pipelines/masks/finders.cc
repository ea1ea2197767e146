#include "ingest/pipelines/masks/finders.h"

#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/text_search.h"
#include "query/expression/patterns/regex_literal.h"

namespace lynxdb::pipelines {
namespace {

constexpr std::size_t kSecretGroupMax = 31;

// The pattern without its word boundaries, which matches a text if any part of it matches. Empty
// if it may have anchors.
std::string without_boundaries(std::string_view pattern) {
  std::string relaxed;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const std::string_view piece = pattern.substr(i, pattern[i] == '\\' ? 2 : 1);
    const bool negates_class = i > 0 && pattern[i - 1] == '[';
    if (piece == "$" || (piece == "^" && !negates_class) || piece == "\\A" || piece == "\\z" ||
        piece == "\\Q")
      return "";
    relaxed += piece == "\\b" || piece == "\\B" ? "(?:)" : piece;
    i += piece.size() - 1;
  }
  return relaxed;
}

class RegexFinder final : public Finder {
 public:
  RegexFinder(Traits traits, query::RegexPtr regex, query::RegexPtr relaxed, std::size_t group,
              base::SubstringFinder hint)
      : Finder(traits),
        regex_(std::move(regex)),
        relaxed_(std::move(relaxed)),
        group_(group),
        hint_(std::move(hint)) {}

  std::optional<Match> find(std::string_view text, std::size_t from, Notes& notes) const override {
    if (from >= text.size() || hint_.find(text, from) == std::string_view::npos)
      return std::nullopt;
    std::array<std::string_view, kSecretGroupMax + 1> groups;
    if (!regex_->find(text, {groups.data(), group_ + 1}, from, notes.of_regex)) return std::nullopt;
    const auto start = static_cast<std::size_t>(groups[0].data() - text.data());
    const std::string_view secret = groups[group_];
    const std::size_t begin = secret.empty()
                                  ? query::Regex::after(text, groups[0])
                                  : static_cast<std::size_t>(secret.data() - text.data());
    return Match{start, begin, begin + secret.size()};
  }

  bool may_match(std::string_view text) const override {
    return hint_.contains(text) && (relaxed_ == nullptr || relaxed_->matches(text));
  }

 private:
  const query::RegexPtr regex_;
  const query::RegexPtr relaxed_;  // Null if the pattern has anchors.
  const std::size_t group_;
  const base::SubstringFinder hint_;
};

}  // namespace

std::optional<Match> Finder::Notes::first_match(std::size_t from) const {
  const auto found = std::ranges::lower_bound(*matches, from, {}, &Match::start);
  return found == matches->end() ? std::nullopt : std::optional(*found);
}

Result<FinderPtr> make_regex_finder(const std::string& pattern, std::string_view hint,
                                    spl2::StoredRules rules) {
  query::RegexPtr regex = TRY(query::Regex::compile(pattern, false, rules));
  std::size_t group = 0;
  for (const query::Regex::NamedGroup& named : regex->named_groups())
    if (named.name == "secret") group = named.index;
  if (group > kSecretGroupMax)
    return Error{ErrorCode::kInvalidArgument, "too many groups come before the group 'secret'",
                 "write the others as (?:...)"};
  const std::string relaxed = without_boundaries(pattern);
  query::RegexPtr prefilter = relaxed == pattern ? regex : nullptr;
  if (prefilter == nullptr && !relaxed.empty())
    prefilter = TRY(query::Regex::compile(relaxed, false, rules));
  const std::string literal = hint.empty() ? query::required_literal(pattern) : std::string(hint);
  const bool fits_numbers = literal.find_first_not_of("0123456789.+-e") == std::string::npos;
  const Finder::Traits traits{.uses_context = group != 0 || relaxed != pattern,
                              .uses_structure = relaxed.empty(),
                              .may_span_tokens = true,
                              .may_rescan = true,
                              .number_digits_min = fits_numbers ? 0 : Finder::kNoNumbers};
  return FinderPtr(std::make_shared<RegexFinder>(
      traits, std::move(regex), std::move(prefilter), group,
      base::SubstringFinder(literal, base::LetterCase::kIgnoreAscii)));
}

}  // namespace lynxdb::pipelines
