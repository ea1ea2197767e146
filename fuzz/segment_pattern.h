// A pattern for the readers of windows (storage/segment/row_group_windows.h).
#pragma once

#include <cstddef>

#include "platform/base/match_automaton.h"

namespace lynxdb::segment {

// A space, and digits behind it.
inline const base::MatchAutomaton& space_and_digits() {
  static const base::MatchAutomaton pattern = [] {
    constexpr unsigned kSpace = 2;
    constexpr unsigned kDigit = 4;
    base::MatchAutomaton automaton;
    automaton.taking[' '] = kSpace;
    for (std::size_t digit = '0'; digit <= '9'; ++digit) automaton.taking[digit] = kDigit;
    automaton.ways = {{{.next = {0, kDigit, kDigit}, .first = kSpace, .last = kDigit},
                       {.next = {0, 0, kSpace | kDigit}, .first = kDigit, .last = kSpace}}};
    return automaton;
  }();
  return pattern;
}

}  // namespace lynxdb::segment
