// Aggregates whose input is a column of encoded states instead of values, as views store them.
// That makes the encodings of these states a stored format (docs/formats/views.md).
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "query/groups/aggregates/aggregate.h"

namespace lynxdb::query {

// The name of a view's hidden column of states.
std::string state_field(std::size_t column);
// `aggregate`, changed to merge the states in that column. A null state counts as empty.
spl2::Aggregate over_stored_states(spl2::Aggregate aggregate, std::size_t column);
bool reads_stored_states(const spl2::Aggregate& aggregate);
// Whether the states of one can give the result of the other, as with two percentiles of a field.
bool have_same_states(const spl2::Aggregate& a, const spl2::Aggregate& b);

// For make_states().
std::unique_ptr<AggregateStates> make_merging_states(const spl2::Aggregate& aggregate);

}  // namespace lynxdb::query
