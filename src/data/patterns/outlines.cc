// Patterns in which several words differ.
#include <map>
#include <unordered_map>
#include <utility>

#include "data/patterns/characters.h"
#include "data/patterns/merge_steps.h"

namespace lynxdb::patterns {
namespace {

std::string without_digits(std::string_view word) {
  std::string out;
  for (const char c : word) out += class_of(c) == kDigit ? "<*>" : std::string_view(&c, 1);
  return out;
}

// Makes the patterns equal: where their words differ, all get what `join` makes of these.
template <typename Join>
void level_out(const Patterns& patterns, Merging& merging, Join join) {
  for (std::size_t place = 0; patterns.size() > 1 && place < patterns.front()->size(); ++place) {
    const Words words = words_at(patterns, place);
    if (std::ranges::adjacent_find(words, std::not_equal_to<>()) == words.end()) continue;
    const std::string_view joined = merging.keep(join(words));
    for (Words* pattern : patterns) (*pattern)[place] = joined;
  }
}

// Patterns whose outlines are the same before `place`.
struct Branch {
  Patterns patterns;
  std::size_t place = 0;
  bool follows_blank = true;
  bool has_plain_word = false;
};

std::string_view key_of(std::string_view word) { return word.substr(0, word.rfind('=') + 1); }

void split(const Branch& branch, std::vector<Branch>& branches) {
  constexpr std::size_t kCrowd = 50;
  std::map<std::string_view, std::unordered_set<std::string_view>> crowds;
  if (!branch.follows_blank && branch.patterns.size() > kCrowd)
    for (const std::string_view word : words_at(branch.patterns, branch.place))
      if (is_plain(word) && !is_name(word)) crowds[key_of(word)].insert(word);
  std::map<std::pair<bool, std::string_view>, Patterns> parts;
  for (Words* pattern : branch.patterns) {
    const std::string_view word = (*pattern)[branch.place];
    const auto crowd = crowds.find(key_of(word));
    const bool is_blank =
        is_name(word) ||
        (crowd != crowds.end() && crowd->second.size() > kCrowd && crowd->second.contains(word));
    parts[{is_blank, is_blank ? key_of(word) : word}].push_back(pattern);
  }
  for (auto& [outline, patterns] : parts) {
    const auto& [is_blank, word] = outline;
    branches.push_back({std::move(patterns), branch.place + 1, is_blank,
                        branch.has_plain_word || (!is_blank && is_plain(word))});
  }
}

}  // namespace

Result<> merge_digits(const Patterns& patterns, Merging& merging) {
  std::unordered_map<std::string, Patterns> alike;
  for (Words* pattern : patterns) {
    TRY(merging.check());
    std::string text;
    for (const std::string_view word : *pattern) text += without_digits(word);
    alike[text].push_back(pattern);
  }
  for (const auto& [text, some] : alike)
    level_out(some, merging, [](const Words& words) { return without_digits(words.front()); });
  return {};
}

Result<> merge_outlines(const Patterns& patterns, Merging& merging) {
  std::vector<Branch> branches = {{patterns}};
  while (!branches.empty()) {
    Branch branch = std::move(branches.back());
    branches.pop_back();
    if (branch.patterns.size() < merging.similar) continue;
    TRY(merging.check());
    const auto ended = std::ranges::partition(
        branch.patterns, [&](const Words* pattern) { return pattern->size() > branch.place; });
    if (ended.size() >= merging.similar && branch.has_plain_word)
      level_out(Patterns(ended.begin(), ended.end()), merging,
                [](const Words& words) { return Frame(words).joined(); });
    branch.patterns.erase(ended.begin(), ended.end());
    split(branch, branches);
  }
  return {};
}

}  // namespace lynxdb::patterns
