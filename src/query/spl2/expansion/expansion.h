// Replaces calls of macros and saved searches with their text, before the query is parsed.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/parser.h"

namespace lynxdb::spl2 {

struct Expansion {
  // A call in the written text, and the part of `text` that it became.
  struct Call {
    std::string label;  // "macro 'errors'"
    Span written;
    Span expanded;
  };

  std::string text;
  std::vector<Call> calls;  // Ascending. Calls within them are not listed.
  // From each offset on, ascending: a saved search keeps its own dialect.
  std::vector<std::pair<std::size_t, Dialect>> dialects;
  bool has_undefined = false;  // Something that may be a call was left as it is.

  const Call* call_at(std::size_t offset) const;
  // Where a part of `text` was written. What a call produced is at the call.
  Span written_span(Span span) const;
  Dialect dialect_at(std::size_t offset) const;
};

// Undefined names stay in the text, for the parser to report or to read as fields. Errors: cycles,
// too deep nesting, too many calls, and a result longer than the options allow.
std::variant<Expansion, ParseError> expand_macros(std::string_view text,
                                                  const ParseOptions& options);

// Whether the text may call something that the options do not define.
bool calls_undefined(std::string_view text, const ParseOptions& options);

}  // namespace lynxdb::spl2
