// Regular expressions (RE2) for what Elasticsearch finds in its index of words. Texts are UTF-8.
//
// A word is a run of letters, digits and `_`. Scripts from U+0800 on, many of which leave no spaces
// between words, are found wherever they stand.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::elastic {

// Wildcards within a text: bytes that UTF-8 does not have.
inline constexpr char kAnyRun = '\xff';
inline constexpr char kAnyCharacter = '\xfe';

enum class Extent : bool { kWords, kWholeValue };

// In all of them, group 1 is what was found. Errors: kInvalidArgument.

// A text with wildcards, in any case. Words are also found as JSON writes them, and a space stands
// for anything between two.
std::string text_regex(std::string_view text, Extent extent);
// Words that need at most `slop` moves by one place to become the phrase.
Result<std::string> near_regex(std::string_view phrase, std::size_t slop);
// What differs by so many characters that are added, missing, changed or swapped; without a number,
// by 0 to 2 according to its length.
Result<std::string> fuzzy_regex(std::string_view word, std::optional<std::size_t> edits,
                                Extent extent);
// From Lucene's syntax. Case counts in whole values only, unless it is to be ignored.
Result<std::string> lucene_regex(std::string_view pattern, Extent extent, bool ignores_case);

// Terms of a search that finds all lines in which text_regex finds the words; "" if there are none.
// `field`: in SPL2; empty: the line.
std::string wider_search(std::string_view text, std::string_view field = "");
// A value of a search, in quotes. Only kAnyRun is a wildcard in it.
std::string search_value(std::string_view text);

}  // namespace lynxdb::elastic
