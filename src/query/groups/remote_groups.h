// Groups that are made elsewhere, where the rows are.
#pragma once

#include <functional>
#include <memory>

#include "platform/base/result.h"
#include "query/execution/operator.h"
#include "query/groups/aggregation.h"

namespace lynxdb::query {

// Groups that others make of a source's rows.
class RemoteGroups {
 public:
  virtual ~RemoteGroups() = default;

  // Does the same with rows that nobody else could read in the end.
  using Aggregate = std::function<Result<AggregationParts>(Source& rows)>;

  // Waits for all of them; called at most once. Errors: kUnavailable, kCancelled, kTimeout and
  // those of aggregations.
  virtual Result<AggregationParts> collect(std::shared_ptr<const AggregationSpec> spec,
                                           const Aggregate& aggregate) = 0;
  // Then Source::known_fields() covers their rows, too.
  virtual bool is_on_this_node() const { return false; }
};

}  // namespace lynxdb::query
