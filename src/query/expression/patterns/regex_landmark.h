// Fixed texts of which each match of a pattern holds one. They are found much faster than matches:
// in a line, and by the key index.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "platform/base/text_search.h"
#include "query/expression/patterns/regex_tree.h"

namespace lynxdb::query {

struct RegexLandmarks {
  static constexpr std::size_t kTextsMax = 8;

  std::vector<base::SubstringFinder> texts;  // One at least; none is empty.
  // What can stand before the text in a match.
  RegexTree::Bytes before{};
  std::size_t before_bytes_max = 0;
};

// What each match consists of, front to back.
std::vector<const RegexTree*> parts_in_order(const RegexTree& tree);
// Adds the bytes that `tree` can take; gives at least as many as it takes at most.
std::size_t add_bytes_taken(const RegexTree& tree, RegexTree::Bytes& bytes);

// The longest there are; nullopt when there are none.
std::optional<RegexLandmarks> landmarks_of(const RegexTree& tree);

}  // namespace lynxdb::query
