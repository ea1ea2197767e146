// Other rows of timechart than those of a known span with one column per value.
#pragma once

#include <memory>
#include <vector>

#include "query/engine/stages/timechart_rows.h"

namespace lynxdb::query {

// format=long: one row per bucket and value. Keys of the groups: the bucket, and the series if
// there are two.
OperatorPtr timechart_long_rows(const std::shared_ptr<const AggregationSpec>& spec,
                                std::vector<std::unique_ptr<PartialAggregation>> parts,
                                Execution& execution);

// Of either format, where the events decide on the span: the options have none.
OperatorPtr timechart_fitted_rows(const std::shared_ptr<const AggregationSpec>& spec,
                                  std::vector<std::unique_ptr<PartialAggregation>> parts,
                                  const TimechartOptions& options, Execution& execution);

}  // namespace lynxdb::query
