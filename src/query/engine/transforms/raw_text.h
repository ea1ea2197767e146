// Text terms of a search: words and phrases in `_raw` or in one value of an attached field.
#pragma once

#include "query/engine/transforms/search.h"

namespace lynxdb::query {

enum class TextTerm : std::uint8_t {
  kSubstring,  // Anywhere, ASCII case ignored.
  kTerm,       // TERM(x): between breakers, ASCII case ignored.
  kWord,       // TERM("x", word): not inside a longer word, ASCII case ignored.
  kExactCase,  // CASE(x): anywhere, with case.
};

// Rows without `_raw` never match.
SearchMatcherPtr text_matcher(const spl2::SearchPattern& pattern, TextTerm term);

}  // namespace lynxdb::query
