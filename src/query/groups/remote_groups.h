// Groups that are made elsewhere, where the rows are.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "platform/base/result.h"
#include "query/execution/operator.h"
#include "query/groups/aggregation.h"

namespace lynxdb::query {

// Of one step of a fragment: its scan, a row-by-row command, or last its aggregation.
struct StepRows {
  std::uint64_t in = 0;
  std::uint64_t out = 0;
};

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
  // During collect(), `add` gets the rows of the steps that each other node has run.
  using CountSteps = std::function<void(std::span<const StepRows>)>;
  virtual void count_steps_with(CountSteps /*add*/) {}
  // Then Source::known_fields() covers their rows, too.
  virtual bool is_on_this_node() const { return false; }
};

}  // namespace lynxdb::query
