#include "query/expression/patterns/regex_landmark.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

namespace lynxdb::query {
namespace {

// The text that `parts` begin with; `size`: how many of them it takes.
std::optional<RegexLandmarks> leading_text(std::span<const RegexTree* const> parts,
                                           std::size_t& size) {
  std::string text;
  bool exact = true;
  for (const RegexTree* part : parts) {
    const std::optional<char> byte = part->only_byte(true);
    if (!byte) break;
    text += *byte;
    exact = exact && part->only_byte();
  }
  if (text.empty()) return std::nullopt;
  size = text.size();
  return RegexLandmarks{{base::SubstringFinder(
      text, exact ? base::LetterCase::kExact : base::LetterCase::kIgnoreAscii)}};
}

// Of a choice, those of all its parts; of a repetition, those of its first round.
std::optional<RegexLandmarks> inner_landmarks(const RegexTree& tree) {
  if (tree.parts.empty() || (tree.kind == RegexTree::Kind::kRepeat && tree.min == 0))
    return std::nullopt;
  RegexLandmarks all;
  for (const RegexTree& part : tree.parts) {
    const std::optional<RegexLandmarks> one = landmarks_of(part);
    if (!one || all.texts.size() + one->texts.size() > RegexLandmarks::kTextsMax)
      return std::nullopt;
    all.texts.insert(all.texts.end(), one->texts.begin(), one->texts.end());
    all.before |= one->before;
    all.before_bytes_max = std::max(all.before_bytes_max, one->before_bytes_max);
  }
  return all;
}

// Long texts are rare, and one is found faster than several.
std::size_t worth_of(const RegexLandmarks& landmarks) {
  std::size_t shortest = 8;
  for (const base::SubstringFinder& text : landmarks.texts)
    shortest = std::min(shortest, text.needle().size());
  return shortest * 2 - (landmarks.texts.size() > 1 ? std::min<std::size_t>(shortest, 3) : 0);
}

}  // namespace

std::vector<const RegexTree*> parts_in_order(const RegexTree& tree) {
  if (tree.kind != RegexTree::Kind::kSequence && tree.kind != RegexTree::Kind::kGroup)
    return {&tree};
  std::vector<const RegexTree*> parts;
  for (const RegexTree& part : tree.parts) parts.append_range(parts_in_order(part));
  return parts;
}

std::size_t add_bytes_taken(const RegexTree& tree, RegexTree::Bytes& bytes) {
  constexpr std::size_t kAny = std::size_t{1} << 31U;
  if (tree.kind == RegexTree::Kind::kBytes) {
    bytes |= tree.possible_bytes();
    return tree.wide ? 4 : 1;
  }
  std::size_t size = 0;
  for (const RegexTree& part : tree.parts)
    size = std::min(kAny, size + add_bytes_taken(part, bytes));
  if (tree.kind == RegexTree::Kind::kRepeat) size *= std::min(kAny, tree.max);
  return std::min(kAny, size);
}

// Of equal ones the first, as less stands before it.
std::optional<RegexLandmarks> landmarks_of(const RegexTree& tree) {
  const std::vector<const RegexTree*> parts = parts_in_order(tree);
  std::optional<RegexLandmarks> best;
  std::size_t best_at = 0;
  for (std::size_t at = 0; at < parts.size();) {
    std::size_t size = 1;
    std::optional<RegexLandmarks> found = leading_text(std::span(parts).subspan(at), size);
    if (!found) found = inner_landmarks(*parts[at]);
    if (found && (!best || worth_of(*found) > worth_of(*best))) {
      best = std::move(found);
      best_at = at;
    }
    at += size;
  }
  for (std::size_t at = 0; best && at < best_at; ++at)
    best->before_bytes_max += add_bytes_taken(*parts[at], best->before);
  return best;
}

}  // namespace lynxdb::query
