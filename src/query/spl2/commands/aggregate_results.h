// The commands around a grouping command whose clause has hidden aggregates (aggregate_terms.h).
#pragma once

#include <vector>

#include "query/spl2/commands/aggregate_parser.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Appends clause.before, the stats command, and what computes its results.
void add_stats(Context& context, const AggregateClause& clause, std::vector<Command>& commands);
// After eventstats or streamstats.
void add_computed_fields(Context& context, const AggregateClause& clause,
                         std::vector<Command>& commands);

// `command` has its options; the clause gives it aggregates and a key.
bool add_timechart(Context& context, TimechartCommand command, AggregateClause clause,
                   std::vector<Command>& commands);

}  // namespace lynxdb::spl2
