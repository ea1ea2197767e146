// Search expressions: words, phrases and field conditions at the start of a query and in `search`.
#pragma once

#include "spl2/ast.h"
#include "spl2/context.h"

namespace lynxdb::spl2 {

// Reads up to the end of the command or an unmatched `)`. NOT > AND > OR, adjacency is AND.
// `leading`: in the search that starts a pipeline earliest= and latest= are never fields.
// Null, with an error recorded, if the text is no search.
SearchPtr parse_search(Context& context, bool leading);

// The same as a command. `[subsearch]` and `NOT [subsearch]` among its terms become joins behind
// it.
bool parse_search_with_joins(Context& context, std::vector<Command>& commands);

// Whether text terms are looked for as JSON writes them, too (SearchExpr::finds_escaped).
bool finds_escaped_text(const Context& context);

// End of the bare word or value at `position`.
std::size_t search_run_end(const Context& context, std::size_t position, bool in_list);

}  // namespace lynxdb::spl2
