// What the matches of some patterns can look like, for those who know a text in outline only and
// want to leave out what no match can touch. It accepts every match, and may accept more.
#pragma once

#include <array>
#include <cstddef>

namespace lynxdb::base {

// A state is a place in a pattern that takes one byte; a match is never empty.
struct MatchAutomaton {
  __extension__ using States = unsigned __int128;  // One bit each.
  static constexpr std::size_t kStatesMax = 128;
  // The state before the first byte of the text. It takes none.
  static constexpr States kEdge = 1;

  // For reading a text in one direction.
  struct Way {
    std::array<States, kStatesMax> next{};  // Of each state.
    States first = 0;                       // Matches begin with these anywhere.
    States last = 0;
    States last_at_edge = 0;     // These end a match with the text's last byte only.
    bool looks_at_edge = false;  // A pattern asks where the text or a line begins.
  };
  static constexpr std::size_t kForward = 0;
  static constexpr std::size_t kBackward = 1;

  std::array<States, 256> taking{};  // The states that take each byte.
  std::array<Way, 2> ways{};
  bool looks_at_words = false;  // A pattern asks whether a letter, digit or _ of ASCII is next.
};

}  // namespace lynxdb::base
