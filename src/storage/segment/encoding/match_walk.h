// Where matches can lie in the texts of a template, found by running an automaton over its fixed
// text and over summaries of what its slots hold.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "platform/base/match_automaton.h"
#include "storage/segment/encoding/alphabet.h"
#include "storage/segment/encoding/match_sieve.h"
#include "storage/segment/encoding/template_format.h"

namespace lynxdb::segment {

// What any of a set of texts can do to an automaton. It may say too much, never too little.
struct TextEffect {
  using States = base::MatchAutomaton::States;

  States taking = 0;              // The states that take one of their bytes.
  std::array<States, 2> begun{};  // Each way: where matches that begin in a text are at its end.
  bool holds_match = false;
  bool may_be_empty = false;
  std::size_t size_min = 0;  // None is shorter, so a shorter match cannot cross one.

  void add(const TextEffect& other);
};

// Of all texts of one or more of these bytes.
TextEffect effect_of_bytes(const base::MatchAutomaton& automaton, std::string_view bytes);
// Of all texts with these characters, the empty one too.
TextEffect effect_of_alphabet(const base::MatchAutomaton& automaton, Alphabet alphabet);
// Of texts with this effect as JSON writes them.
TextEffect effect_in_json(const base::MatchAutomaton& automaton, const TextEffect& plain);
// Ends early, with any answer, when base::must_stop().
TextEffect effect_of_texts(const base::MatchAutomaton& automaton,
                           std::span<const std::string_view> texts);

// `slots`: the effect of each slot's values.
TextEffect effect_of_template(const MatchSieve& sieve, TemplateView parts,
                              std::span<const TextEffect> slots);

// `parts`, cut down to a window: literals are shortened, and slots outside of it are `skipped`. The
// patterns have the same matches in the window of a text as in all of it. It is empty where they
// can have none.
TemplateParts window_of_template(const MatchSieve& sieve, TemplateView parts,
                                 std::span<const TextEffect> slots);

}  // namespace lynxdb::segment
