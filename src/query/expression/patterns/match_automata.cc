#include "query/expression/patterns/match_automata.h"

#include <algorithm>

namespace lynxdb::query {
namespace {

// Glushkov's construction. Assertions count as met, and large repetitions as endless.
class AutomatonBuilder {
 public:
  explicit AutomatonBuilder(base::MatchAutomaton& automaton)
      : automaton_(automaton),
        forward_(automaton.ways[Automaton::kForward]),
        backward_(automaton.ways[Automaton::kBackward]) {}

  bool add(const RegexTree& pattern) {
    const Fragment whole = fragment(pattern);
    if (is_anchored(pattern, Assertion::kTextBegin)) {
      forward_.next[0] |= whole.first;
      backward_.last_at_edge |= whole.first;
    } else {
      backward_.last = forward_.first |= whole.first;
    }
    if (is_anchored(pattern, Assertion::kTextEnd)) {
      backward_.next[0] |= whole.last;
      forward_.last_at_edge |= whole.last;
    } else {
      forward_.last = backward_.first |= whole.last;
    }
    return !whole.may_be_empty && states_ <= Automaton::kStatesMax;
  }

 private:
  using Automaton = base::MatchAutomaton;
  using Assertion = RegexTree::Assertion;
  using Kind = RegexTree::Kind;
  using States = Automaton::States;

  static constexpr std::size_t kCopiesMax = 12;

  struct Fragment {
    States first = 0;
    States last = 0;
    bool may_be_empty = true;
  };

  static bool is_anchored(const RegexTree& tree, Assertion at) {
    if (tree.kind == Kind::kAssertion) return tree.assertion == at;
    if ((tree.kind != Kind::kSequence && tree.kind != Kind::kGroup) || tree.parts.empty())
      return false;
    return is_anchored(at == Assertion::kTextBegin ? tree.parts.front() : tree.parts.back(), at);
  }

  Fragment state(const RegexTree::Bytes& bytes) {
    if (states_++ >= Automaton::kStatesMax) return {};
    const States bit = States{1} << (states_ - 1);
    for (std::size_t byte = 0; byte < bytes.size(); ++byte)
      if (bytes[byte]) automaton_.taking[byte] |= bit;
    return {bit, bit, false};
  }

  void link(States from, States to) {
    for (std::size_t i = 0; i < std::min(states_, Automaton::kStatesMax); ++i) {
      if (((from >> i) & 1U) != 0) forward_.next[i] |= to;
      if (((to >> i) & 1U) != 0) backward_.next[i] |= from;
    }
  }

  Fragment joined(const Fragment& a, const Fragment& b) {
    link(a.last, b.first);
    return {a.first | (a.may_be_empty ? b.first : 0), b.last | (b.may_be_empty ? a.last : 0),
            a.may_be_empty && b.may_be_empty};
  }

  Fragment looped(const Fragment& part) {
    link(part.last, part.first);
    return part;
  }

  static Fragment skippable(const Fragment& part) { return {part.first, part.last, true}; }

  Fragment character(const RegexTree& set) {
    const Fragment lead = state(set.possible_bytes());
    if (!set.wide) return lead;
    const RegexTree::Bytes continuations = RegexTree::Bytes().set() >> 0xc0 << 0x80;
    return joined(lead, skippable(looped(state(continuations))));
  }

  Fragment repetition(const RegexTree& tree) {
    const RegexTree& part = tree.parts.front();
    if (part.kind != Kind::kBytes || tree.max <= 1) {
      const Fragment once = tree.max > 1 ? looped(fragment(part)) : fragment(part);
      return tree.min == 0 ? skippable(once) : once;
    }
    const bool exact = !part.wide && tree.max <= kCopiesMax;
    const std::size_t copies = exact ? tree.max : std::clamp<std::size_t>(tree.min, 1, kCopiesMax);
    Fragment all;
    for (std::size_t i = 0; i < copies; ++i) {
      const Fragment copy = state(part.possible_bytes());
      if (!exact && i + 1 == copies) looped(copy);
      all = joined(all, i < tree.min ? copy : skippable(copy));
    }
    return all;
  }

  void note(Assertion assertion) {
    if (assertion == Assertion::kTextBegin || assertion == Assertion::kLineBegin)
      forward_.looks_at_edge = true;
    else if (assertion == Assertion::kTextEnd || assertion == Assertion::kLineEnd)
      backward_.looks_at_edge = true;
    else
      automaton_.looks_at_words = true;
  }

  Fragment fragment(const RegexTree& tree) {
    if (tree.kind == Kind::kBytes) return character(tree);
    if (tree.kind == Kind::kRepeat) return repetition(tree);
    if (tree.kind == Kind::kAssertion) note(tree.assertion);
    Fragment all{.may_be_empty = tree.kind != Kind::kChoice};
    for (const RegexTree& part : tree.parts) {
      const Fragment one = fragment(part);
      if (tree.kind == Kind::kChoice)
        all = {all.first | one.first, all.last | one.last, all.may_be_empty || one.may_be_empty};
      else
        all = joined(all, one);
    }
    return all;
  }

  Automaton& automaton_;
  Automaton::Way& forward_;
  Automaton::Way& backward_;
  std::size_t states_ = 1;  // With the edge.
};

}  // namespace

std::shared_ptr<const base::MatchAutomaton> match_automaton(std::span<const RegexTree> patterns) {
  auto automaton = std::make_shared<base::MatchAutomaton>();
  AutomatonBuilder builder(*automaton);
  for (const RegexTree& pattern : patterns)
    if (!builder.add(pattern)) return nullptr;
  return automaton;
}

}  // namespace lynxdb::query
