// eventstats: each row gets the aggregates of its group. Two passes: rows are put aside while their
// groups are computed, then completed in their order.
#include "base/check.h"
#include "execution/expression_memory.h"
#include "groups/compile_spec.h"
#include "query/operators/eventstats_on_disk.h"
#include "query/operators/operators.h"
#include "query/rows/batch_spool.h"
#include "query/rows/ordered_results.h"

namespace lynxdb::query {
namespace {

using event::EventBatch;

constexpr const char* kEventstatsCommand = "eventstats";

class Eventstats final : public Operator {
 public:
  Eventstats(OperatorPtr input, std::shared_ptr<const AggregationSpec> spec, Execution& execution)
      : input_(std::move(input)),
        spec_(std::move(spec)),
        groups_(std::make_unique<GroupSet>(spec_)),
        memory_(execution.memory),
        rows_(execution, kEventstatsCommand),
        execution_(execution) {}

  Result<std::optional<EventBatch>> next() override {
    if (input_ != nullptr) TRY(consume());
    TRY(execution_.cancellation.check());
    if (pending_.rows() == 0) {
      std::optional<EventBatch> batch = TRY(rows_.next());
      if (!batch) return batch;
      pending_ = *std::move(batch);
      if (groups_ != nullptr) TRY(find_groups());
    }
    EventBatch completed = groups_ != nullptr ? complete() : TRY(complete_from_disk());
    completed.set_sequence(sequence_++);
    return std::optional(std::move(completed));
  }

 private:
  Result<> consume() {
    std::uint64_t sequence = 0;
    while (std::optional<EventBatch> batch = TRY(input_->next())) {
      TRY(execution_.cancellation.check());
      batch->set_sequence(sequence++);
      if (groups_ != nullptr) TRY(add_to_groups(*batch));
      TRY(rows_.add(*batch));
    }
    input_.reset();
    TRY(rows_.finish());
    if (groups_ == nullptr) return compute_on_disk();
    for (std::size_t i = 0; i < spec_->calls.size(); ++i)
      results_.push_back(groups_->states(i).finish(execution_.hints));
    return {};
  }

  // Rows go to disk before groups are given up.
  Result<> add_to_groups(const EventBatch& batch) {
    ExpressionMemory made(execution_);
    groups_->add(batch);
    TRY(made.check(kEventstatsCommand));
    if (memory_.resize(groups_->memory_bytes()) &&
        execution_.memory.used_bytes() <= resident_bytes_max(execution_))
      return {};
    TRY(rows_.spill_all());
    if (hold_groups(groups_->size(), groups_->memory_bytes(), memory_, execution_)) return {};
    groups_.reset();
    memory_.clear();
    return {};
  }

  // --- Groups in memory

  Result<> find_groups() {
    ExpressionMemory made(execution_);
    picks_ = groups_->groups_of(pending_);
    return made.check(kEventstatsCommand);
  }

  EventBatch complete() {
    const std::size_t size = rows_to_take(results_, picks_, picks_.size() - pending_.rows());
    const auto groups = std::span<const std::uint32_t>(picks_).last(pending_.rows()).first(size);
    EventBatch completed = pending_.slice(0, size);
    for (std::size_t i = 0; i < results_.size(); ++i)
      completed.set(spec_->calls[i].aggregate.output, event::take(results_[i], groups), true);
    pending_ = pending_.slice(size, pending_.rows() - size);
    return completed;
  }

  // --- Groups on disk

  Result<> compute_on_disk() {
    on_disk_ = std::make_unique<EventstatsOnDisk>(spec_, execution_);
    while (const std::optional<EventBatch> batch = TRY(rows_.next())) {
      TRY(execution_.cancellation.check());
      ExpressionMemory made(execution_);
      const GroupRows rows(*spec_, *batch);
      TRY(made.check(kEventstatsCommand));
      TRY(on_disk_->add(rows));
    }
    TRY(on_disk_->finish());
    return rows_.rewind();
  }

  Result<EventBatch> complete_from_disk() {
    const std::optional<EventBatch> results = TRY(on_disk_->next());
    LYNXDB_CHECK(results && results->rows() <= pending_.rows());
    EventBatch completed = pending_.slice(0, results->rows());
    for (std::size_t i = 0; i < spec_->calls.size(); ++i)
      completed.set(spec_->calls[i].aggregate.output, results->fields()[i].column, true);
    pending_ = pending_.slice(results->rows(), pending_.rows() - results->rows());
    return completed;
  }

  OperatorPtr input_;  // Null once it was read.
  const std::shared_ptr<const AggregationSpec> spec_;
  std::unique_ptr<GroupSet> groups_;  // Null once they were too many.
  base::MemoryReservation memory_;
  BatchSpool rows_;
  Execution& execution_;

  EventBatch pending_;                     // Rows to be completed.
  std::vector<std::uint32_t> picks_;       // Groups of the batch that pending_ is the rest of.
  std::vector<event::ColumnPtr> results_;  // Per aggregate, one row per group.
  std::unique_ptr<EventstatsOnDisk> on_disk_;
  std::uint64_t sequence_ = 0;
};

}  // namespace

Result<OperatorPtr> make_eventstats(OperatorPtr input, const spl2::EventstatsCommand& command,
                                    const CompileContext& context, Execution& execution) {
  auto spec = std::make_shared<const AggregationSpec>(
      TRY(compile_spec(command.aggregates, command.by, kEventstatsCommand, context)));
  return OperatorPtr(std::make_unique<Eventstats>(std::move(input), std::move(spec), execution));
}

}  // namespace lynxdb::query
