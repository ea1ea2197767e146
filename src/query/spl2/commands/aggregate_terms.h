// Aggregates that stand for several others: wildcards, eval(...), rate and sparkline.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/commands/aggregate_parser.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// One item of a list of aggregates, as written.
struct AggregateTerm {
  enum class Kind : std::uint8_t { kPlain, kWildcard, kComputed, kSparkline };

  Kind kind = Kind::kPlain;
  // Of kWildcard, the argument and the output hold `*`. Of kComputed, the argument is an expression
  // that calls aggregates.
  Aggregate aggregate{};
  std::optional<TimeSpan> sparkline_span{};
};

// Fills in the clause's aggregates, outputs and the evals around them. Its keys are complete.
bool lower_aggregate_terms(Context& context, std::string_view command,
                           const std::vector<AggregateTerm>& terms, AggregateClause& clause);

}  // namespace lynxdb::spl2
