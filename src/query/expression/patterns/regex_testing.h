// For tests and fuzzing: compares our own regex code with RE2.
#pragma once

#include <re2/re2.h>

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/expression/patterns/match_automata.h"
#include "query/expression/patterns/regex.h"
#include "query/expression/patterns/regex_tree.h"

namespace lynxdb::query {

// One pattern, compiled by both.
class RegexComparison {
 public:
  explicit RegexComparison(std::string_view pattern)
      : reference_(std::string(pattern), small_and_quiet()) {
    // We refuse \1 to \9 as back-references, where RE2 may read an octal number.
    const Result<RegexPtr> ascii = reference_.ok() ? Regex::compile(pattern, true) : RegexPtr();
    if (!ascii || *ascii == nullptr) return;
    ascii_words_ = *ascii;
    if (const auto tree = parse_regex(pattern, true))
      automaton_ = match_automaton(std::span(&*tree, 1));
    if (!DirectMatcher::compile(pattern)) return;
    all_letters_ = Regex::compile(pattern).value();
    // RE2 has no such \w. Our matcher leaves patterns with \Q to RE2, in translated form.
    all_letters_reference_ = Regex::compile(std::string(pattern) + "\\Q\\E").value();
  }

  bool is_valid() const { return ascii_words_ != nullptr; }
  std::size_t matches_compared() const { return matches_; }

  // How we differ from RE2 on this text, or "". Requires is_valid().
  std::string difference(std::string_view text) {
    const re2::StringPiece piece(text.data(), text.size());
    const bool matches = re2::RE2::PartialMatch(piece, reference_);
    if (ascii_words_->matches(text) != matches) return "matches()";
    if (matches && automaton_ != nullptr && !automaton_accepts(text)) return "the automaton";
    std::string found =
        first_wrong_match(*ascii_words_, text, [&](std::size_t start, Groups& groups) {
          std::vector<re2::StringPiece> pieces(groups.size());
          if (!reference_.Match(piece, start, text.size(), re2::RE2::UNANCHORED, pieces.data(),
                                static_cast<int>(pieces.size())))
            return false;
          for (std::size_t i = 0; i < pieces.size(); ++i)
            groups[i] = {pieces[i].data(), pieces[i].size()};
          return true;
        });
    if (!found.empty() || all_letters_ == nullptr) return found;
    if (all_letters_->matches(text) != all_letters_reference_->matches(text))
      return "matches() with all letters";
    found = first_wrong_match(*all_letters_, text, [&](std::size_t start, Groups& groups) {
      return all_letters_reference_->find(text, groups, start);
    });
    return found.empty() ? found : found + " with all letters";
  }

 private:
  using Groups = std::vector<std::string_view>;

  static re2::RE2::Options small_and_quiet() {
    re2::RE2::Options options(re2::RE2::Quiet);
    options.set_max_mem(1 << 18);
    return options;
  }

  // Goes through the successive matches, as replace() and rex max_match do.
  template <typename Find>
  std::string first_wrong_match(const Regex& regex, std::string_view text,
                                const Find& find_expected) {
    constexpr int kMatchesMax = 16;
    std::size_t start = 0;
    for (int i = 0; i < kMatchesMax && start <= text.size(); ++i) {
      Groups groups(regex.group_count() + 1);
      Groups expected(groups.size());
      const bool is_found = regex.find(text, groups, start);
      if (is_found != find_expected(start, expected)) return "find() from " + std::to_string(start);
      if (!is_found) break;
      ++matches_;
      for (std::size_t g = 0; g < groups.size(); ++g)
        if (groups[g].data() != expected[g].data() || groups[g].size() != expected[g].size())
          return "group " + std::to_string(g) + " from " + std::to_string(start);
      start = Regex::after(text, groups[0]);
    }
    return "";
  }

  // Segments skip text that the automaton rejects, so it must accept whatever matches.
  bool automaton_accepts(std::string_view text) const {
    using Automaton = base::MatchAutomaton;
    const Automaton::Way& way = automaton_->ways[Automaton::kForward];
    Automaton::States states = Automaton::kEdge;
    for (const char byte : text) {
      Automaton::States next = way.first;
      for (std::size_t i = 0; i < Automaton::kStatesMax && (states >> i) != 0; ++i)
        if (((states >> i) & 1U) != 0) next |= way.next[i];
      states = next & automaton_->taking[static_cast<unsigned char>(byte)];
      if ((states & way.last) != 0) return true;
    }
    return (states & way.last_at_edge) != 0;
  }

  const re2::RE2 reference_;
  RegexPtr ascii_words_;
  RegexPtr all_letters_;
  RegexPtr all_letters_reference_;
  std::shared_ptr<const base::MatchAutomaton> automaton_;
  std::size_t matches_ = 0;
};

}  // namespace lynxdb::query
