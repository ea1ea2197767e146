// A pattern as steps for a matcher that goes back to its last choice when a step fails.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/expression/patterns/regex_landmark.h"
#include "query/expression/patterns/regex_stencil.h"
#include "query/expression/patterns/regex_tree.h"

namespace lynxdb::query {

using ByteTable = std::array<bool, 256>;

struct RegexStep {
  enum class Kind : std::uint8_t {
    kText,
    kRun,      // As many bytes of `takes` as there are, from `min` to `max`.
    kLazyRun,  // As few.
    kSave,     // Notes the place as edge `target`: twice a group's number, plus 1 for its end.
    kFork,     // Goes on at `target`, and at `other` when that fails.
    kJump,
    kAssertion,
    kMatch,
  };

  Kind kind = Kind::kMatch;
  bool wide = false;           // As in RegexTree.
  std::optional<char> stop{};  // The run takes all of ASCII but this.
  bool gives_back = false;     // What follows a run may begin with a byte of it.
  bool may_end = false;        // A match may go on from here at the end of the text.
  RegexTree::Assertion assertion = RegexTree::Assertion::kTextBegin;
  std::uint32_t target = 0;
  std::uint32_t other = 0;
  std::size_t min = 0;
  std::size_t max = 0;
  std::string text{};
  ByteTable takes{};
  ByteTable may_begin{};  // The bytes before which a match may go on from here.
};

struct RegexProgram {
  static constexpr std::size_t kGroupsMax = 32;

  std::vector<RegexStep> steps;
  std::size_t groups = 1;  // With the whole match.
  bool anchored = false;   // Matches begin where the text does.
  std::optional<RegexLandmarks> landmarks;
  std::optional<RegexStencil> stencil;  // In their place.
  ByteTable before_landmarks{};         // Or before the stencil.
  // The step of a run without a limit that all matches begin with.
  std::optional<std::size_t> first_run;

  // Nullopt for large patterns, and for repetitions of what may be empty, of which RE2 has a view
  // of its own.
  static std::optional<RegexProgram> compile(const RegexTree& tree);
};

}  // namespace lynxdb::query
