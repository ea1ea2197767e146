// `eventtype=`, `tag=` and `tag::field=` in Splunk's dialect: conditions that stand for searches.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

bool is_defined_field(std::string_view field);

// The search for the event types or tags whose names match `value`. nullopt, with a hint, if there
// are none. Null, with an error recorded, if one of them is invalid.
std::optional<SearchPtr> expand_defined_field(Context& context, const std::string& field,
                                              const SearchPattern& value, Span span);

// For the default dialect, in which these are ordinary fields.
void hint_at_defined_field(Context& context, const SearchExpr& term);

}  // namespace lynxdb::spl2
