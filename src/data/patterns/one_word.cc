// Patterns in which one word differs: is it a value, such as a user, or a state, such as "paused"?
#include <compare>
#include <tuple>
#include <unordered_map>

#include "data/patterns/characters.h"
#include "data/patterns/merge_steps.h"
#include "platform/base/hash.h"

namespace lynxdb::patterns {
namespace {

constexpr std::size_t kFew = 3;

// A pattern without its word at one place.
struct Gap {
  std::uint64_t hash;
  std::size_t place;
  Words* pattern;
};

std::strong_ordering compare_around(const Words& a, const Words& b, std::size_t place) {
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i)
    if (i != place && a[i] != b[i]) return a[i] <=> b[i];
  return a.size() <=> b.size();
}

bool gap_is_less(const Gap& a, const Gap& b) {
  if (a.hash != b.hash || a.place != b.place)
    return std::tie(a.hash, a.place) < std::tie(b.hash, b.place);
  return std::is_lt(compare_around(*a.pattern, *b.pattern, a.place));
}

struct Siblings {
  std::size_t place = 0;
  Patterns patterns{};
  Words values{};
  bool is_ready = false;
  bool may_be_states = false;  // Nothing but their number says that they are values.
};

std::vector<Siblings> find_siblings(const Patterns& patterns) {
  std::vector<Gap> gaps;
  for (Words* pattern : patterns) {
    std::uint64_t sum = 0;
    for (std::size_t place = 0; place < pattern->size(); ++place) {
      gaps.push_back(
          {base::mix64(std::hash<std::string_view>()((*pattern)[place]) + place), place, pattern});
      sum += gaps.back().hash;
    }
    for (Gap& gap : std::span(gaps).last(pattern->size())) gap.hash = sum - gap.hash;
  }
  std::ranges::sort(gaps, gap_is_less);
  std::vector<Siblings> found;
  for (std::size_t begin = 0, end = 1; begin < gaps.size(); begin = end++) {
    while (end < gaps.size() && !gap_is_less(gaps[begin], gaps[end])) ++end;
    if (end - begin < 2) continue;
    found.push_back({gaps[begin].place});
    for (std::size_t i = begin; i < end; ++i) found.back().patterns.push_back(gaps[i].pattern);
  }
  return found;
}

bool is_key(std::string_view value) { return value.find('=') != kNowhere || value.ends_with(':'); }
bool is_identifier(std::string_view value) {
  return is_name(value) || has_any(classes_of(value), kDigit);
}

// GET, FAILED, IOException.
bool is_constant(std::string_view value) {
  const auto has = [&](char first, char last) {
    return std::ranges::any_of(value, [&](char c) { return c >= first && c <= last; });
  };
  return (has('A', 'Z') && !has('a', 'z')) || value.ends_with("Exception") ||
         value.ends_with("Error");
}

// How many it takes to join them.
std::size_t judge(Siblings& set, std::size_t similar) {
  const std::span<const std::string_view> words = *set.patterns.front();
  const auto plain_before = std::ranges::count_if(words.first(set.place), is_plain);
  if (plain_before == 0 && std::ranges::none_of(words.subspan(set.place + 1), is_plain))
    return kNowhere;
  Words& values = set.values = words_at(set.patterns, set.place);
  const Frame frame(values);
  for (std::string_view& value : values) value = frame.value_of(value);
  const auto most = [&](auto test) {
    return 2 * std::ranges::count_if(values, test) > std::ssize(values);
  };
  if (std::ranges::any_of(values, is_key)) return 2 * similar;
  if (std::ranges::any_of(values, is_placeholder) || std::ranges::all_of(values, has_placeholder))
    return 2;
  if (most(is_constant) || (plain_before < 2 && frame.start.empty())) return 2 * similar;
  if (most(is_identifier)) return std::min(similar, kFew);
  set.may_be_states = !frame.start.ends_with('=') && !frame.start.ends_with(':');
  return similar;
}

// A user takes part in several kinds of events, a state belongs to one.
void vouch_for_shared_values(std::vector<Siblings>& sets) {
  const auto takes_part = [](const Siblings& set) {
    return set.may_be_states && set.values.size() >= kFew;
  };
  std::unordered_map<std::string_view, std::vector<const Siblings*>> sets_of_value;
  for (const Siblings& set : sets)
    if (takes_part(set))
      for (const std::string_view value : set.values) sets_of_value[value].push_back(&set);
  for (Siblings& set : sets) {
    if (set.is_ready || !takes_part(set)) continue;
    std::unordered_map<const Siblings*, std::size_t> shared;
    for (const std::string_view value : set.values)
      for (const Siblings* other : sets_of_value[value])
        if (other != &set && ++shared[other] == kFew) set.is_ready = true;
  }
}

bool is_joined_before(const Siblings& a, const Siblings& b) {
  if (a.patterns.size() != b.patterns.size()) return a.patterns.size() > b.patterns.size();
  if (a.place != b.place) return a.place > b.place;
  return std::is_lt(compare_around(*a.patterns.front(), *b.patterns.front(), a.place));
}

}  // namespace

bool merge_one_word(const Patterns& patterns, Merging& merging) {
  std::vector<Siblings> sets = find_siblings(patterns);
  for (Siblings& set : sets) set.is_ready = set.patterns.size() >= judge(set, merging.similar);
  vouch_for_shared_values(sets);
  std::erase_if(sets, [](const Siblings& set) { return !set.is_ready; });
  std::ranges::sort(sets, is_joined_before);
  std::unordered_set<const Words*> changed;
  for (const Siblings& set : sets) {
    if (std::ranges::any_of(set.patterns,
                            [&](const Words* pattern) { return changed.contains(pattern); }))
      continue;
    const std::string_view joined = merging.keep(Frame(words_at(set.patterns, set.place)).joined());
    for (Words* pattern : set.patterns) (*pattern)[set.place] = joined;
    changed.insert(set.patterns.begin(), set.patterns.end());
  }
  return !sets.empty();
}

}  // namespace lynxdb::patterns
