// Group-by: partial aggregation beside the workers, one exact merge, rows sorted by key.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/expression/nodes/expression.h"
#include "query/groups/aggregates/aggregate.h"
#include "query/groups/first_rows.h"

namespace lynxdb::query {

// What a stats-like command computes.
struct AggregationSpec {
  struct Key {
    ExpressionPtr expr;
    std::string output;
    base::TextSpan span{};  // Of the query's text; empty when the command itself added the key.
  };
  struct Call {
    spl2::Aggregate aggregate;
    ExpressionPtr argument;  // Null: plain count.
    // Counts instead the rows that a list in the last key added beyond the first of its event: an
    // event is in one group per distinct element.
    bool repeats_of_last_key = false;
  };
  std::vector<Key> keys;
  std::vector<Call> calls;
  std::string command = "stats";  // For messages.
  bool newest_first = false;      // As in CompileContext.
  bool keeps_repeats = false;     // As in spl2::ByKey.
  bool overflows = false;         // As in ExplodeOptions.
  // The first keys come in an order in which equal texts are neighbours (numbers by value, else by
  // text), whatever their types; the others as usual.
  std::size_t keys_by_text = 0;
  // Permissions, not duties.
  std::optional<FirstRows> first_rows{};
  bool any_order = false;  // Rows need not be sorted.
  // If set, it makes the rows that are grouped out of those that come. Thread-safe.
  std::function<std::vector<event::EventBatch>(const event::EventBatch&)> prepare{};
};

class SharedGroups;  // shared_groups.h

// One worker's share of a group-by: consumes batches, spills within the budget. Not thread-safe.
class PartialAggregation {
 public:
  // `shared`, if given, takes the groups over when they become many.
  PartialAggregation(std::shared_ptr<const AggregationSpec> spec, Execution& execution,
                     std::shared_ptr<SharedGroups> shared = nullptr);
  ~PartialAggregation();
  Result<> consume(const event::EventBatch& batch);
  // Adds groups as encode_groups() wrote them, of an equal spec. Takes any bytes. Errors:
  // kCorruption, and those of consume().
  Result<> merge_encoded(std::string_view groups);

  struct Impl;
  Impl& impl() { return *impl_; }

 private:
  std::unique_ptr<Impl> impl_;
};

using AggregationParts = std::vector<std::unique_ptr<PartialAggregation>>;

// Shares for that many workers, which keep their groups together when these become many.
AggregationParts make_parts(const std::shared_ptr<const AggregationSpec>& spec,
                            Execution& execution, std::size_t workers);

// Merges the workers' shares and gives rows: key columns in order, then aggregates; sorted
// ascending by the keys, unless any_order; without keys exactly one row. Columns are `named`,
// batches are ordered().
OperatorPtr merge_aggregation(std::shared_ptr<const AggregationSpec> spec,
                              std::vector<std::unique_ptr<PartialAggregation>> parts,
                              Execution& execution);

// The merged groups of all shares, in blocks of about 256 KB. `take`: false ends it early. Errors:
// kOutOfBudget, kIo, kCancelled...
Result<> encode_groups(std::shared_ptr<const AggregationSpec> spec,
                       std::vector<std::unique_ptr<PartialAggregation>> parts, Execution& execution,
                       const std::function<bool(std::string)>& take);

}  // namespace lynxdb::query
