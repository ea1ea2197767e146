#include "storage/segment/encoding/match_walk.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

#include "platform/base/ascii.h"
#include "platform/base/result.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

using base::MatchAutomaton;
using States = MatchAutomaton::States;

constexpr std::array kWays = {MatchAutomaton::kForward, MatchAutomaton::kBackward};
constexpr std::size_t kCountedBytesMax = 16;

States states_behind(const MatchAutomaton::Way& way, States states) {
  States next = 0;
  for (const std::size_t half : {0U, 64U}) {
    for (auto bits = static_cast<std::uint64_t>(states >> half); bits != 0; bits &= bits - 1)
      next |= way.next[half + static_cast<std::size_t>(std::countr_zero(bits))];
  }
  return next;
}

// Where one or more bytes lead that `taking` take, the first of them being taken by one of `next`.
States states_reached(const MatchAutomaton::Way& way, States next, States taking) {
  States reached = 0;
  for (States fresh = next & taking; fresh != 0;) {
    reached |= fresh;
    fresh = states_behind(way, fresh) & taking & ~reached;
  }
  return reached;
}

TextEffect effect_of_states(const MatchAutomaton& automaton, States taking) {
  TextEffect effect{.taking = taking};
  for (const std::size_t way : kWays)
    effect.begun[way] = states_reached(automaton.ways[way], automaton.ways[way].first, taking);
  effect.holds_match = (effect.begun.front() & automaton.ways.front().last) != 0;
  return effect;
}

States states_taking(const MatchAutomaton& automaton, std::string_view bytes) {
  States taking = 0;
  for (const char byte : bytes) taking |= automaton.taking[static_cast<unsigned char>(byte)];
  return taking;
}

// Reads a text one way. The `take` functions say whether a match may end in what they took.
class MatchWalk {
 public:
  MatchWalk(const MatchAutomaton& automaton, std::size_t way, States states = 0)
      : automaton_(automaton), way_(automaton.ways[way]), other_way_(1 - way), states_(states) {}

  States states() const { return states_; }

  bool take(char byte) {
    // Within a run of like bytes, the states stay the same.
    if (states_ != before_ && states_ != 0) behind_ = states_behind(way_, before_ = states_);
    states_ = (states_ == 0 ? way_.first : way_.first | behind_) &
              automaton_.taking[static_cast<unsigned char>(byte)];
    return (states_ & way_.last) != 0;
  }

  bool take(const TextEffect& slot) {
    const States next = states_behind(way_, states_);
    States crossing = next;
    for (std::size_t i = 1; i < std::min(slot.size_min, kCountedBytesMax) && crossing != 0; ++i)
      crossing = states_behind(way_, crossing & slot.taking);
    states_ = states_reached(way_, crossing, slot.taking) | slot.begun[1 - other_way_] |
              (slot.may_be_empty ? states_ : 0);
    return slot.holds_match || (next & slot.begun[other_way_]) != 0;
  }

  // How many of a template's symbols, which are its fixed bytes and its slots, come before the
  // last place where a match may end.
  std::size_t reach(const MatchSieve& sieve, TemplateView parts,
                    std::span<const TextEffect> slots) {
    const auto take_slot = [&](const TemplatePart& part) {
      if (part.slot == 0) return;
      ++symbols_;
      if (take(slots[part.slot - 1])) reach_ = symbols_;
    };
    if (other_way_ == MatchAutomaton::kBackward) {
      for (const TemplatePart& part : parts) {
        take_literal<MatchAutomaton::kForward>(sieve, part.literal);
        take_slot(part);
      }
    } else {
      for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
        take_slot(*part);
        take_literal<MatchAutomaton::kBackward>(sieve, part->literal);
      }
    }
    return reach_;
  }

  // The same of a whole text, at whose end matches may end, too.
  std::size_t reach_in_whole(const MatchSieve& sieve, TemplateView parts,
                             std::span<const TextEffect> slots) {
    states_ = MatchAutomaton::kEdge;
    const std::size_t inside = reach(sieve, parts, slots);
    const bool to_edge = (states_ & way_.last_at_edge) != 0 ||
                         (inside != 0 && automaton_.ways[other_way_].looks_at_edge);
    return to_edge ? symbols_ : inside;
  }

  std::size_t symbols() const { return symbols_; }

 private:
  template <std::size_t kWay>
  void take_literal(const MatchSieve& sieve, std::string_view literal) {
    constexpr bool kIsForward = kWay == MatchAutomaton::kForward;
    const MatchSieve::Stretches& stretches = sieve.stretches_of(literal);
    for (std::size_t i = 0; i < stretches.size(); ++i) {
      const auto [begin, end] = stretches[kIsForward ? i : stretches.size() - 1 - i];
      if (i > 0) states_ = 0;
      for (std::size_t step = 0; step < end - begin; ++step) {
        const std::size_t at = kIsForward ? begin + step : end - 1 - step;
        if (take(literal[at])) reach_ = symbols_ + (kIsForward ? at + 1 : literal.size() - at);
      }
    }
    symbols_ += literal.size();
  }

  const MatchAutomaton& automaton_;
  const MatchAutomaton::Way& way_;
  std::size_t other_way_;
  States states_;
  States before_ = 0;  // The last states whose successors were looked up, and these.
  States behind_ = 0;
  std::size_t symbols_ = 0;
  std::size_t reach_ = 0;
};

// Adds where matches are at the ends of `texts`. False, at once, when one holds a match.
template <std::size_t kWay>
bool walk_texts(const MatchAutomaton& automaton, std::span<const std::string_view> texts,
                States& begun) {
  std::array<bool, 256> begins{};
  for (std::size_t byte = 0; byte < begins.size(); ++byte)
    begins[byte] = (automaton.taking[byte] & automaton.ways[kWay].first) != 0;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i % kRowsPerLook == 0 && base::must_stop()) return false;
    const std::string_view text = texts[i];
    MatchWalk walk(automaton, kWay);
    for (std::size_t at = 0; at < text.size(); ++at) {
      const char byte = text[kWay == MatchAutomaton::kForward ? at : text.size() - 1 - at];
      if (walk.states() == 0 && !begins[static_cast<unsigned char>(byte)]) continue;
      if (walk.take(byte)) return false;
    }
    begun |= walk.states();
  }
  return true;
}

// For \b, a byte that is no part of a word is the same as the text's edge: the window grows until
// it has one of these on each side.
void widen_to_words(TemplateView parts, std::size_t& begin, std::size_t& end) {
  std::vector<bool> may_be_word;
  for (const TemplatePart& part : parts) {
    for (const char byte : part.literal)
      may_be_word.push_back(base::is_alphanumeric(byte) || byte == '_');
    if (part.slot != 0) may_be_word.push_back(true);
  }
  while (begin > 0 && may_be_word[begin - 1]) --begin;
  while (end < may_be_word.size() && may_be_word[end]) ++end;
}

TemplateParts symbols_between(TemplateView whole, std::size_t begin, std::size_t end) {
  TemplateParts parts(whole.begin(), whole.end());
  std::size_t at = 0;
  for (TemplatePart& part : parts) {
    const std::size_t slot_at = at + part.literal.size();
    const std::size_t from = std::clamp(begin, at, slot_at);
    part.literal = part.literal.substr(from - at, std::clamp(end, from, slot_at) - from);
    part.skipped = part.slot != 0 && (slot_at < begin || slot_at >= end);
    at = slot_at + (part.slot != 0 ? 1 : 0);
  }
  return parts;
}

}  // namespace

void TextEffect::add(const TextEffect& other) {
  taking |= other.taking;
  for (const std::size_t way : kWays) begun[way] |= other.begun[way];
  holds_match = holds_match || other.holds_match;
  may_be_empty = may_be_empty || other.may_be_empty;
  size_min = std::min(size_min, other.size_min);
}

TextEffect effect_of_bytes(const MatchAutomaton& automaton, std::string_view bytes) {
  return effect_of_states(automaton, states_taking(automaton, bytes));
}

TextEffect effect_of_alphabet(const MatchAutomaton& automaton, Alphabet alphabet) {
  States taking = 0;
  for (std::size_t byte = 0; byte < kAlphabetBits.size(); ++byte)
    if ((alphabet & kAlphabetBits[byte]) != 0) taking |= automaton.taking[byte];
  TextEffect effect = effect_of_states(automaton, taking);
  effect.may_be_empty = true;
  return effect;
}

TextEffect effect_in_json(const MatchAutomaton& automaton, const TextEffect& plain) {
  States taking = plain.taking | states_taking(automaton, "\\\"bfnrtu0123456789abcdefABCDEF");
  // What is no UTF-8 is replaced.
  for (std::size_t byte = 0x80; byte < automaton.taking.size(); ++byte)
    taking |= automaton.taking[byte];
  TextEffect effect = effect_of_states(automaton, taking);
  effect.may_be_empty = plain.may_be_empty;
  return effect;
}

// Mostly it is enough to know which bytes occur.
TextEffect effect_of_texts(const MatchAutomaton& automaton,
                           std::span<const std::string_view> texts) {
  std::array<bool, 256> occurs{};
  bool some_empty = false;
  for (std::size_t i = 0; i < texts.size();) {
    const char* const begin = texts[i].data();
    const char* end = begin;
    // Neighbours in memory are read as one.
    for (; i < texts.size() && texts[i].data() == end; end += texts[i++].size())
      some_empty = some_empty || texts[i].empty();
    for (const char* at = begin; at != end; ++at) occurs[static_cast<unsigned char>(*at)] = true;
  }
  States taking = 0;
  for (std::size_t byte = 0; byte < occurs.size(); ++byte)
    if (occurs[byte]) taking |= automaton.taking[byte];
  TextEffect rough = effect_of_states(automaton, taking);
  rough.may_be_empty = some_empty;
  TextEffect exact{.taking = taking, .may_be_empty = some_empty};
  const bool is_better =
      rough.holds_match &&
      walk_texts<MatchAutomaton::kForward>(automaton, texts, exact.begun.front()) &&
      walk_texts<MatchAutomaton::kBackward>(automaton, texts, exact.begun.back());
  return is_better ? exact : rough;
}

TextEffect effect_of_template(const MatchSieve& sieve, TemplateView parts,
                              std::span<const TextEffect> slots) {
  const MatchAutomaton& automaton = sieve.automaton();
  TextEffect effect{.may_be_empty = true};
  for (const TemplatePart& part : parts) {
    // A long literal has most bytes anyway.
    constexpr std::size_t kReadBytesMax = 48;
    effect.taking |= part.literal.size() > kReadBytesMax ? ~MatchAutomaton::kEdge
                                                         : states_taking(automaton, part.literal);
    if (part.slot != 0) effect.taking |= slots[part.slot - 1].taking;
    effect.size_min += part.literal.size() + (part.slot != 0 ? slots[part.slot - 1].size_min : 0);
    if (!part.literal.empty() || (part.slot != 0 && !slots[part.slot - 1].may_be_empty))
      effect.may_be_empty = false;
  }
  effect.holds_match = true;
  for (const std::size_t way : kWays) {
    MatchWalk walk(automaton, way);
    if (walk.reach(sieve, parts, slots) == 0) effect.holds_match = false;
    effect.begun[way] = walk.states();
  }
  return effect;
}

TemplateParts window_of_template(const MatchSieve& sieve, TemplateView parts,
                                 std::span<const TextEffect> slots) {
  const MatchAutomaton& automaton = sieve.automaton();
  std::size_t end =
      MatchWalk(automaton, MatchAutomaton::kForward).reach_in_whole(sieve, parts, slots);
  if (end == 0) return symbols_between(parts, 0, 0);
  MatchWalk backward(automaton, MatchAutomaton::kBackward);
  const std::size_t from_behind = backward.reach_in_whole(sieve, parts, slots);
  std::size_t begin = backward.symbols() - from_behind;
  if (begin >= end) return symbols_between(parts, 0, 0);
  if (automaton.looks_at_words) widen_to_words(parts, begin, end);
  return symbols_between(parts, begin, end);
}

}  // namespace lynxdb::segment
