// A pattern as a tree, for what is made of it besides RE2's engine: the direct matcher, and the
// automaton that tells stores which parts of their texts can matter.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <vector>

namespace lynxdb::query {

struct RegexTree {
  enum class Kind : std::uint8_t { kSequence, kChoice, kRepeat, kGroup, kBytes, kAssertion };
  enum class Assertion : std::uint8_t {
    kTextBegin,
    kTextEnd,
    kLineBegin,
    kLineEnd,
    kWordEdge,
    kNoWordEdge,
  };
  using Bytes = std::bitset<256>;
  static constexpr std::size_t kNoLimit = std::numeric_limits<std::size_t>::max();

  Kind kind = Kind::kSequence;
  std::vector<RegexTree> parts{};  // One of kRepeat and kGroup.

  // Of kBytes: one of these, or with `wide` one of some characters beyond ASCII, which are not
  // told.
  Bytes bytes{};
  bool wide = false;

  // Of kRepeat.
  std::size_t min = 0;
  std::size_t max = 0;
  bool lazy = false;

  std::size_t group = 0;  // Its number, from 1.
  Assertion assertion = Assertion::kTextBegin;

  static RegexTree of_byte(char byte, bool ignore_ascii_case = false);
  static RegexTree any_character();
  static RegexTree of(Assertion assertion);
  static RegexTree repeated(RegexTree part, std::size_t min, std::size_t max, bool lazy = false);

  // Of kBytes: all that can stand in what it takes.
  Bytes possible_bytes() const;
  bool may_be_empty() const;
  // The byte that is all it takes; with `any_case` also a small letter with its capital.
  std::optional<char> only_byte(bool any_case = false) const;
};

// Of a pattern that Regex::compile accepts; `ascii_words` as there. Nullopt for what is rare or
// subtle: Unicode and POSIX classes, \Q, letters beyond ASCII whose case is ignored, deep nesting.
std::optional<RegexTree> parse_regex(std::string_view pattern, bool ascii_words);

}  // namespace lynxdb::query
