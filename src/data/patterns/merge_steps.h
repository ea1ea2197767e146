// The steps of merge(). Each rewrites some of the patterns, which all differ before it.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <unordered_set>

#include "data/patterns/words.h"
#include "platform/base/result.h"

namespace lynxdb::patterns {

using Patterns = std::vector<Words*>;

struct Merging {
  std::size_t similar;
  const std::function<Result<>()>& check;
  std::unordered_set<std::string> made_words{};

  std::string_view keep(std::string word) { return *made_words.insert(std::move(word)).first; }
};

inline Words words_at(const Patterns& patterns, std::size_t place) {
  Words words;
  for (const Words* pattern : patterns) words.push_back((*pattern)[place]);
  return words;
}

// eth0 and eth1 become eth<*>.
Result<> merge_digits(const Patterns& patterns, Merging& merging);
// Patterns that are equal but for names, and for places with very many different words.
Result<> merge_outlines(const Patterns& patterns, Merging& merging);
// One round over patterns that are equal but for one word. False: none is left to join.
bool merge_one_word(const Patterns& patterns, Merging& merging);

}  // namespace lynxdb::patterns
