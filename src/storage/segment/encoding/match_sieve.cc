#include "storage/segment/encoding/match_sieve.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

#include "platform/base/ascii.h"

namespace lynxdb::segment {
namespace {

using SieveStates = base::MatchAutomaton::States;
constexpr std::size_t kSieveStatesMax = base::MatchAutomaton::kStatesMax;

// `states` is not 0.
std::size_t lowest_state(SieveStates states) {
  const auto low = static_cast<std::uint64_t>(states);
  return static_cast<std::size_t>(
      low != 0 ? std::countr_zero(low)
               : 64 + std::countr_zero(static_cast<std::uint64_t>(states >> 64U)));
}

// Of each state, the one character that it takes, in lower case; negative if it takes others, too.
std::array<int, kSieveStatesMax> characters_of_states(const base::MatchAutomaton& automaton) {
  constexpr int kNoCharacter = -1;
  constexpr int kSeveral = -2;
  std::array<int, kSieveStatesMax> characters;
  characters.fill(kNoCharacter);
  for (std::size_t byte = 0; byte < automaton.taking.size(); ++byte) {
    const int lower = static_cast<unsigned char>(base::to_lower(static_cast<char>(byte)));
    for (SieveStates left = automaton.taking[byte]; left != 0; left &= left - 1) {
      int& known = characters[lowest_state(left)];
      known = known == kNoCharacter || known == lower ? lower : kSeveral;
    }
  }
  return characters;
}

bool is_in_every_match(const base::MatchAutomaton::Way& way, std::size_t state) {
  const SieveStates others = ~(SieveStates{1} << state);
  SieveStates reached = (way.first | base::MatchAutomaton::kEdge) & others;
  for (SieveStates left = reached; left != 0;) {
    const SieveStates fresh = way.next[lowest_state(left)] & others & ~reached;
    reached |= fresh;
    left = (left & (left - 1)) | fresh;
  }
  return (reached & (way.last | way.last_at_edge)) == 0;
}

// The longest run of single characters without a fork, from a state that no match avoids.
std::string required_literal(const base::MatchAutomaton& automaton) {
  const base::MatchAutomaton::Way& way = automaton.ways[base::MatchAutomaton::kForward];
  const auto characters = characters_of_states(automaton);
  std::string longest;
  for (std::size_t first = 0; first < kSieveStatesMax; ++first) {
    std::string run;
    for (std::size_t state = first; characters[state] >= 0 && run.size() < kSieveStatesMax;) {
      run.push_back(static_cast<char>(characters[state]));
      const SieveStates next = way.next[state];
      const bool may_end = ((way.last | way.last_at_edge) >> state & 1U) != 0;
      if (may_end || next == 0 || (next & (next - 1)) != 0) break;
      state = lowest_state(next);
    }
    if (run.size() > longest.size() && is_in_every_match(way, first)) longest = run;
  }
  return longest;
}

}  // namespace

MatchSieve::MatchSieve(const base::MatchAutomaton& automaton) : automaton_(automaton) {
  if (const std::string literal = required_literal(automaton); !literal.empty())
    finder_.emplace(literal, base::LetterCase::kIgnoreAscii);
}

const MatchSieve::Stretches& MatchSieve::stretches_of(std::string_view part) const {
  // Shorter parts are walked as fast as they are searched.
  constexpr std::size_t kSievedBytesMin = 24;
  stretches_.clear();
  if (!finder_ || part.size() < kSievedBytesMin) {
    stretches_.emplace_back(0, part.size());
    return stretches_;
  }
  for (std::size_t at = 0, searched = 0;;) {
    std::size_t begin = at;
    std::size_t end = at;
    while (begin > searched && may_be_matched(part[begin - 1])) --begin;
    while (end < part.size() && may_be_matched(part[end])) ++end;
    stretches_.emplace_back(begin, end);
    if (end == part.size()) return stretches_;
    searched = end + 1;
    at = std::min(finder_->find(part, searched), part.size());
  }
}

}  // namespace lynxdb::segment
