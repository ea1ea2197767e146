// The search terms to which Splunk's dialect gives another meaning, as nodes of the common tree.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// AND or OR of the parts. An empty AND matches everything and an empty OR nothing.
SearchPtr search_list(SearchKind kind, std::vector<SearchPtr> parts, Span span);
SearchPtr search_negation(SearchPtr part, Span span);

// `field=~"regex"` and `field<<="network"`.
SearchPtr regex_term(Context& context, const std::string& field, const std::string& regex,
                     Span span);
SearchPtr network_term(Context& context, const std::string& field, const std::string& network,
                       Span span);
std::string regex_of_pattern(const SearchPattern& pattern);
// `field=CASE(value)`.
SearchPtr exact_case_term(Context& context, const std::string& field, const SearchPattern& value,
                          Span span);
// The field exists, and the term about it does not match.
SearchPtr other_value_term(const std::string& field, SearchPtr term);

// A comparison or IN list, with networks, event types and tags taken as such. Null, with an error
// recorded, if an event type is invalid.
SearchPtr with_splunk_values(Context& context, SearchPtr term);

// Reads a value or word as Splunk does: `"a"*` is one value, only `\\`, `\"` and `\|` are escapes,
// and single quotes are ordinary characters. nullopt, with an error recorded, if a quote is open.
std::optional<SearchPattern> read_splunk_value(Context& context, bool in_list);

// The end of the field name, if a condition with an unquoted name starts at `start`; else `start`.
std::size_t splunk_field_end(const Context& context, std::size_t start);

}  // namespace lynxdb::spl2
