// What a text must hold to match a term that may stand in it in many ways: in another case beyond
// ASCII, or escaped. Indexes and prefilters look for these literals, ignoring ASCII case only, so
// they serve such terms without storing anything for them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"

namespace lynxdb::query {

using Literals = std::vector<std::string>;

// Whether a word or phrase has characters that may be escaped, and is found by decoding them.
bool needs_decoding(const spl2::SearchPattern& pattern);

struct TermLiterals {
  // The text holds all literals of one of these. Without folding, the first is the term's pieces,
  // and the others are for escapes. They take it that a writer escapes each occurrence of a
  // character alike, so the matcher demands one of them too. Empty: nothing is known.
  std::vector<Literals> sets;
  std::vector<Literals> choices;  // It also holds one literal of each of these.
};

// Of a word or phrase that needs_decoding(). `kind`: kText, kTerm or kCase.
TermLiterals term_literals(const spl2::SearchPattern& pattern, spl2::SearchKind kind);
// The same in the form of required_literals(): few, as each costs a pass over the text.
Literals prefilter_literals(const spl2::SearchPattern& pattern, spl2::SearchKind kind);
// How the escapes of these valid pieces begin, such as `\u`. An escaped match has one of them.
Literals escape_marks(const Literals& pieces);
// The longest text that every match holds as it is; may be empty.
std::string verbatim_part(const spl2::SearchPattern& pattern, spl2::SearchKind kind);

// TermLiterals::choices of a field's value that holds these pieces in any case, without escapes.
std::vector<Literals> case_choices(const Literals& pieces);
// `text` in every case, but for that of ASCII. Nullopt if there are too many.
std::optional<Literals> case_spellings(std::string_view text);

}  // namespace lynxdb::query
