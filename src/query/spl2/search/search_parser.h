// Search expressions: words, phrases and field conditions at the start of a query and in `search`.
#pragma once

#include <variant>
#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Reads up to the end of the command or an unmatched `)`. NOT > AND > OR, adjacency is AND;
// in Splunk's dialect OR comes before AND.
// `leading`: in the search that starts a pipeline earliest= and latest= are never fields.
// Null, with an error recorded, if the text is no search.
SearchPtr parse_search(Context& context, bool leading);

// The same as a command, with the joins that its subsearches stand for (subsearches.h).
bool parse_search_with_joins(Context& context, std::vector<Command>& commands);

// Another text as a whole, without subsearches. All its nodes get the place `span`. `caller`: the
// query whose event type it is, or null.
std::variant<SearchPtr, ParseError> parse_search_text(std::string_view text,
                                                      const ParseOptions& options, Span span,
                                                      Context* caller);

// Does a condition on a field go on at `position`, behind its name: an operator, IN (, LIKE "?
bool condition_follows(const Cursor& cursor, std::size_t position);

// End of the bare word or value at `position`.
std::size_t search_run_end(const Context& context, std::size_t position, bool in_list);

}  // namespace lynxdb::spl2
