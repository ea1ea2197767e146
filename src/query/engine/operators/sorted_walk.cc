#include "query/engine/operators/sorted_walk.h"

#include <algorithm>
#include <utility>

#include "query/engine/rows/batch_spool.h"
#include "query/engine/rows/ordinal.h"
#include "query/execution/spill.h"

namespace lynxdb::query {
namespace {

// The rows, their projections and the results each get this part of the memory. The rest is for
// the walk and the commands around it.
constexpr std::size_t kSortedWalkShare = 8;

class SortedWalkOperator final : public Operator {
 public:
  SortedWalkOperator(OperatorPtr input, std::unique_ptr<SortedWalk> walk, SortedWalkSpec spec,
                     Execution& execution)
      : input_(std::move(input)),
        walk_(std::move(walk)),
        spec_(std::move(spec)),
        execution_(execution),
        rows_(execution, spec_.command),
        results_(spec_.outputs, execution, spec_.command, kSortedWalkShare) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (input_ != nullptr) TRY(compute_results());
    TRY(execution_.cancellation.check());
    while (pending_.rows() == 0) {
      std::optional<event::EventBatch> batch = TRY(rows_.next());
      if (!batch) return batch;
      pending_ = *std::move(batch);
    }
    event::EventBatch completed = TRY(results_.complete(pending_));
    completed.set_sequence(sequence_++);
    return std::optional(std::move(completed));
  }

 private:
  Result<> compute_results() {
    ExternalSort projections(spec_.order, execution_, spec_.command, kSortedWalkShare);
    TRY(read_input(projections));
    while (const std::optional<event::EventBatch> sorted = TRY(projections.next())) {
      TRY(execution_.cancellation.check());
      TRY(walk_->visit(*sorted, results_));
    }
    TRY(walk_->finish(results_));
    walk_.reset();
    return results_.finish();
  }

  Result<> read_input(ExternalSort& projections) {
    const std::size_t bytes_max = std::min(execution_.memory.limit_bytes() / kSortedWalkShare,
                                           resident_bytes_max(execution_));
    std::size_t bytes = 0;
    while (const std::optional<event::EventBatch> batch = TRY(input_->next())) {
      event::EventBatch projection = walk_->project(*batch);
      set_ordinals(projection, kOrdinalField, static_cast<std::int64_t>(rows_.rows()));
      TRY(projections.add(projection));
      bytes += batch->memory_bytes();
      if (bytes > bytes_max) TRY(rows_.spill_all());
      TRY(rows_.add(*batch));
    }
    input_.reset();
    TRY(rows_.finish());
    return projections.finish();
  }

  OperatorPtr input_;  // Null once it was read.
  std::unique_ptr<SortedWalk> walk_;
  const SortedWalkSpec spec_;
  Execution& execution_;
  BatchSpool rows_;
  OrderedResults results_;
  event::EventBatch pending_;
  std::uint64_t sequence_ = 0;
};

}  // namespace

OperatorPtr make_sorted_walk(OperatorPtr input, std::unique_ptr<SortedWalk> walk,
                             SortedWalkSpec spec, Execution& execution) {
  return std::make_unique<SortedWalkOperator>(std::move(input), std::move(walk), std::move(spec),
                                              execution);
}

}  // namespace lynxdb::query
