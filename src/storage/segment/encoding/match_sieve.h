// What lets a search for matches pass over most of a text: a literal that every match holds, and
// the bytes that none does.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/match_automaton.h"
#include "platform/base/text_search.h"

namespace lynxdb::segment {

// Belongs to one thread. Borrows the automaton.
class MatchSieve {
 public:
  using Stretches = std::vector<std::pair<std::size_t, std::size_t>>;  // Each [begin, end).

  explicit MatchSieve(const base::MatchAutomaton& automaton);

  const base::MatchAutomaton& automaton() const { return automaton_; }
  // Every match holds it, ASCII case ignored. Empty if there is none that is worth a search.
  std::string_view literal() const {
    return finder_ ? std::string_view(finder_->needle()) : std::string_view();
  }

  // The stretches of `part`, which stands within a longer text, that a match may touch. The first
  // begins with `part` and the last ends with it, even if they are empty. Between any two stands a
  // byte that no match has. Valid until the next call.
  const Stretches& stretches_of(std::string_view part) const;

 private:
  bool may_be_matched(char byte) const {
    return automaton_.taking[static_cast<unsigned char>(byte)] != 0;
  }

  const base::MatchAutomaton& automaton_;
  std::optional<base::SubstringFinder> finder_;
  mutable Stretches stretches_;
};

}  // namespace lynxdb::segment
