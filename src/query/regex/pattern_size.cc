#include "query/regex/pattern_size.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <vector>

namespace lynxdb::query {
namespace {

struct Repetition {
  std::uint16_t min = 0;
  std::uint16_t max = 0;
  std::size_t length = 0;
};

// The `?`, `{n}`, `{n,}` or `{n,m}` that starts `text`.
std::optional<Repetition> leading_repetition(std::string_view text) {
  if (text.starts_with('?')) return Repetition{0, 1, 1};
  if (!text.starts_with('{')) return std::nullopt;
  Repetition found;
  const char* const end = text.data() + text.size();
  const char* at = std::from_chars(text.data() + 1, end, found.min).ptr;
  if (at == text.data() + 1) return std::nullopt;
  if (at != end && *at == ',') at = std::from_chars(at + 1, end, found.max).ptr;
  if (at == end || *at != '}') return std::nullopt;
  found.max = std::max({found.min, found.max, std::uint16_t{1}});
  found.length = static_cast<std::size_t>(at + 1 - text.data());
  return found;
}

void add_copies(PatternSize part, std::size_t copies, PatternSize& sum) {
  constexpr std::size_t kSaturated = std::size_t{1} << 40U;
  sum.positions = std::min(sum.positions + part.positions * copies, kSaturated);
  sum.optionals = std::min(sum.optionals + part.optionals * copies, kSaturated);
  sum.word_classes = std::min(sum.word_classes + part.word_classes * copies, kSaturated);
}

PatternSize measure_atom(std::string_view atom) {
  if (atom.starts_with("\\Q")) return {.positions = atom.size()};
  PatternSize size{.positions = 1};
  for (std::size_t at = atom.find('\\'); at < atom.size() - 1; at = atom.find('\\', at + 2))
    if (atom[at + 1] == 'w' || atom[at + 1] == 'W') ++size.word_classes;
  return size;
}

// The length of a leading `(?i)` or `\Q\E`, or 0. A repetition after one applies to what precedes.
std::size_t empty_token_length(std::string_view text) {
  if (text.starts_with("\\Q\\E")) return 4;
  if (!text.starts_with("(?")) return 0;
  const std::size_t end = text.find_first_not_of("imsU-", 2);
  return end != std::string_view::npos && text[end] == ')' ? end + 1 : 0;
}

}  // namespace

std::size_t regex_atom_length(std::string_view text) {
  if (text.starts_with("\\Q")) return std::min(text.find("\\E"), text.size() - 2) + 2;
  if (text.starts_with("\\x{") || text.starts_with("\\p{") || text.starts_with("\\P{"))
    return std::min(text.find('}'), text.size() - 1) + 1;
  if (text.starts_with('\\')) return std::min<std::size_t>(2, text.size());
  if (!text.starts_with('[')) return 1;
  const std::size_t first = text.starts_with("[^") ? 2 : 1;
  std::size_t at = first;
  while (at < text.size() && (text[at] != ']' || at == first)) {
    const std::size_t name_end =
        text.substr(at).starts_with("[:") ? text.substr(at, 11).find(":]") : std::string_view::npos;
    if (name_end != std::string_view::npos)
      at += name_end + 2;
    else
      at += text[at] == '\\' ? 2 : 1;
  }
  return std::min(at + 1, text.size());
}

PatternSize measure_pattern(std::string_view pattern) {
  std::vector<PatternSize> open_groups(1);
  PatternSize last;  // What a repetition would apply to.
  for (std::size_t length = 0; !pattern.empty(); pattern.remove_prefix(length)) {
    length = pattern[0] == '*' || pattern[0] == '+' ? 1 : empty_token_length(pattern);
    if (length > 0) continue;
    length = pattern.starts_with("(?") ? 2 : regex_atom_length(pattern);
    if (const std::optional<Repetition> repetition = leading_repetition(pattern)) {
      PatternSize added{.optionals = std::size_t{repetition->max} - repetition->min};
      add_copies(last, repetition->max - 1U, added);
      add_copies(added, 1, open_groups.back());
      add_copies(added, 1, last);
      length = repetition->length;
    } else if (pattern[0] == '(') {
      open_groups.push_back({.positions = 1});
    } else {
      last = measure_atom(pattern.substr(0, length));
      if (pattern[0] == ')' && open_groups.size() > 1) {
        last = open_groups.back();
        open_groups.pop_back();
      }
      add_copies(last, 1, open_groups.back());
    }
  }
  return open_groups.front();
}

}  // namespace lynxdb::query
