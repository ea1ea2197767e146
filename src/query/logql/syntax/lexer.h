// LogQL text as tokens. Keywords are words: the parser knows where they have a meaning.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::logql::syntax {

struct Token {
  // A quantity is a number with any unit that follows it, not yet checked.
  enum class Kind : std::uint8_t { kEnd, kWord, kString, kQuantity, kSymbol, kFlag };
  Kind kind = Kind::kEnd;
  std::string_view text{};  // As written; borrowed from the query.
  base::TextSpan span{};
};

// The last token is kEnd. Errors: kParse, with the place.
Result<std::vector<Token>> tokenize(std::string_view text);

// The length of the literal that starts `text` with a quote or a backtick. Zero if it has no end.
std::size_t string_literal_length(std::string_view text);
// The value of such a literal, with Go's escapes. Errors: kParse, without a place.
Result<std::string> unquote(std::string_view literal);

}  // namespace lynxdb::logql::syntax
