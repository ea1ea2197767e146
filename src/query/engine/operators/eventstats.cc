#include "query/engine/operators/eventstats.h"

#include <algorithm>
#include <atomic>
#include <deque>

#include "platform/base/check.h"
#include "platform/base/mutex.h"
#include "query/engine/operators/eventstats_on_disk.h"
#include "query/engine/operators/eventstats_rows.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/rows/lists.h"
#include "query/engine/rows/ordered_results.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/expression_memory.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {
namespace {

// Each caller of `apply` fills a table of groups that no other one has at that time. Rows remember
// their place in it, so no key is looked up twice.
class Eventstats final : public Transform, public Source {
 public:
  Eventstats(std::shared_ptr<const AggregationSpec> spec, Execution& execution)
      : spec_(std::move(spec)),
        execution_(execution),
        memory_(execution.memory),
        rows_(execution) {}

  std::string_view command() const override { return kEventstatsCommand; }

  Result<EventBatch> apply(EventBatch batch) const override EXCLUDES(mutex_) {
    Table* table = take_table(batch);
    EventstatsRows::Batch kept{.rows = event::compact(batch), .table = 0, .groups = {}};
    if (table != nullptr) {
      kept.table = table->number;
      kept.groups = TRY(add_to_groups(batch, *table->groups));
    }
    const base::MutexLock lock(mutex_);
    if (table != nullptr) TRY(give_back(*table));
    TRY(rows_.add(std::move(kept)));
    return EventBatch();
  }

  Result<std::optional<EventBatch>> next() override EXCLUDES(mutex_) {
    TRY(execution_.cancellation.check());
    EventstatsRows::Batch piece;
    const std::vector<std::uint32_t>* merged = nullptr;
    {
      const base::MutexLock lock(mutex_);
      if (is_stopped_) return std::optional<EventBatch>();
      Result<EventstatsRows::Batch> taken = next_piece();
      if (!taken || taken->rows.rows() == 0) is_stopped_ = true;
      piece = TRY(std::move(taken));
      if (piece.rows.rows() == 0) return std::optional<EventBatch>();
      piece.rows.set_sequence(given_++);
      if (has_too_many_) return std::optional(std::move(piece.rows));
      if (piece.table != 0) merged = &tables_[piece.table].merged;
    }
    TurnScope::take();
    if (merged != nullptr) renumber(piece.groups, *merged);
    for (std::size_t i = 0; i < results_.size(); ++i)
      piece.rows.set(spec_->calls[i].aggregate.output, event::take(results_[i], piece.groups),
                     true);
    return std::optional(std::move(piece.rows));
  }

  void stop() override { is_stopped_ = true; }
  // Its rows were counted when they were read.
  Progress progress() const override { return {}; }

 private:
  struct Table {
    std::uint32_t number = 0;
    std::unique_ptr<GroupSet> groups;
    std::size_t size = 0;  // These two as it was given back last.
    std::size_t bytes = 0;
    std::vector<std::uint32_t> merged;  // In the end: the number of each group in the first table.
  };

  static void renumber(std::span<std::uint32_t> groups, std::span<const std::uint32_t> numbers) {
    for (std::uint32_t& group : groups) group = numbers[group];
  }

  // --- Keeping

  // Null once the groups were too many.
  Table* take_table(EventBatch& batch) const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    batch.set_sequence(taken_++);
    if (has_too_many_) return nullptr;
    if (!idle_.empty()) {
      Table* table = idle_.back();
      idle_.pop_back();
      return table;
    }
    Table& table = tables_.emplace_back();
    table.number = static_cast<std::uint32_t>(tables_.size() - 1);
    table.groups = std::make_unique<GroupSet>(spec_);
    return &table;
  }

  // An event of several groups has the first one.
  Result<std::vector<std::uint32_t>> add_to_groups(const EventBatch& batch, GroupSet& set) const {
    ExpressionMemory made(execution_);
    const GroupRows rows(*spec_, batch);
    set.add(rows, 0, rows.size);
    TRY(made.check(kEventstatsCommand));
    const std::span<const std::uint32_t> groups = set.last_groups();
    if (rows.batch_rows.empty()) return std::vector(groups.begin(), groups.end());
    std::vector<std::uint32_t> first(batch.rows());
    for (std::size_t i = groups.size(); i-- > 0;) first[rows.batch_rows[i]] = groups[i];
    return first;
  }

  Result<> give_back(Table& table) const REQUIRES(mutex_) {
    table.size = table.groups->size();
    table.bytes = table.groups->memory_bytes();
    idle_.push_back(&table);
    return account();
  }

  // Rows go to disk before groups are given up.
  Result<> account() const REQUIRES(mutex_) {
    std::size_t size = 0;
    std::size_t bytes = 0;
    for (const Table& table : tables_) {
      size += table.size;
      bytes += table.bytes;
    }
    if (!has_too_many_) {
      const std::size_t resident = resident_bytes_max(execution_);
      if (hold_groups(size, bytes, memory_, execution_) &&
          execution_.memory.used_bytes() <= resident + resident / 2)
        return {};
      TRY(rows_.spill_all());
      if (hold_groups(size, bytes, memory_, execution_)) return {};
    }
    has_too_many_ = true;
    for (Table* table : std::exchange(idle_, {})) table->groups.reset();
    memory_.clear();
    return {};
  }

  // --- Completing

  Result<> compute() REQUIRES(mutex_) {
    for (std::size_t i = 1; i < tables_.size() && !has_too_many_; ++i) TRY(merge(tables_[i]));
    TRY(rows_.finish());
    if (has_too_many_) return compute_on_disk();
    if (tables_.empty()) return {};
    for (std::size_t i = 0; i < spec_->calls.size(); ++i)
      results_.push_back(tables_.front().groups->states(i).finish(execution_.hints));
    tables_.front().groups.reset();
    return {};
  }

  Result<> merge(Table& table) REQUIRES(mutex_) {
    Table& first = tables_.front();
    const ExpressionMemory scope(execution_);  // For interrupted().
    table.merged = first.groups->merge(*table.groups, &execution_);
    TRY(execution_.cancellation.check());
    table.groups.reset();
    table.size = 0;
    table.bytes = table.merged.capacity() * sizeof(std::uint32_t);
    first.size = first.groups->size();
    first.bytes = first.groups->memory_bytes();
    return account();
  }

  Result<> compute_on_disk() REQUIRES(mutex_) {
    tables_.clear();
    on_disk_ = std::make_unique<EventstatsOnDisk>(spec_, execution_);
    while (const std::optional<EventstatsRows::Batch> batch = TRY(rows_.next())) {
      TRY(execution_.cancellation.check());
      ExpressionMemory made(execution_);
      const GroupRows rows(*spec_, batch->rows);
      TRY(made.check(kEventstatsCommand));
      TRY(on_disk_->add(rows));
    }
    TRY(on_disk_->finish());
    return rows_.rewind();
  }

  // No rows: the end. Where the groups were too many, the rows are complete.
  Result<EventstatsRows::Batch> next_piece() REQUIRES(mutex_) {
    if (!std::exchange(is_computed_, true)) TRY(compute());
    if (done_ == pending_.rows.rows()) {
      pending_ = TRY(rows_.next()).value_or(EventstatsRows::Batch());
      done_ = 0;
      if (pending_.rows.rows() == 0) return EventstatsRows::Batch();
    }
    if (has_too_many_) return complete_from_disk();
    if (std::ranges::none_of(results_, may_have_lists)) return std::exchange(pending_, {});
    if (const std::uint32_t table = std::exchange(pending_.table, 0); table != 0)
      renumber(pending_.groups, tables_[table].merged);
    const std::size_t size = rows_to_take(results_, pending_.groups, done_);
    const auto groups = std::span(pending_.groups).subspan(done_, size);
    done_ += size;
    return EventstatsRows::Batch{
        pending_.rows.slice(done_ - size, size), 0, {groups.begin(), groups.end()}};
  }

  Result<EventstatsRows::Batch> complete_from_disk() REQUIRES(mutex_) {
    const std::optional<EventBatch> results = TRY(on_disk_->next());
    LYNXDB_CHECK(results && done_ + results->rows() <= pending_.rows.rows());
    EventBatch completed = pending_.rows.slice(done_, results->rows());
    for (std::size_t i = 0; i < spec_->calls.size(); ++i)
      completed.set(spec_->calls[i].aggregate.output, results->fields()[i].column, true);
    done_ += results->rows();
    return EventstatsRows::Batch{std::move(completed), 0, {}};
  }

  const std::shared_ptr<const AggregationSpec> spec_;
  Execution& execution_;
  std::atomic<bool> is_stopped_{false};
  std::vector<event::ColumnPtr> results_;  // Per aggregate, one row per group; fixed once computed.

  mutable base::Mutex mutex_;
  mutable std::deque<Table> tables_ GUARDED_BY(mutex_);
  mutable std::vector<Table*> idle_ GUARDED_BY(mutex_);
  mutable bool has_too_many_ GUARDED_BY(mutex_) = false;
  mutable base::MemoryReservation memory_ GUARDED_BY(mutex_);
  mutable EventstatsRows rows_ GUARDED_BY(mutex_);
  mutable std::uint64_t taken_ GUARDED_BY(mutex_) = 0;

  bool is_computed_ GUARDED_BY(mutex_) = false;
  std::unique_ptr<EventstatsOnDisk> on_disk_ GUARDED_BY(mutex_);
  EventstatsRows::Batch pending_ GUARDED_BY(mutex_);
  std::size_t done_ GUARDED_BY(mutex_) = 0;  // Of its rows.
  std::uint64_t given_ GUARDED_BY(mutex_) = 0;
};

}  // namespace

Result<EventstatsSteps> make_eventstats_steps(const spl2::EventstatsCommand& command,
                                              const CompileContext& context, Execution& execution) {
  auto spec = std::make_shared<const AggregationSpec>(
      TRY(compile_spec(command.aggregates, command.by, kEventstatsCommand, context)));
  const auto both = std::make_shared<Eventstats>(std::move(spec), execution);
  return EventstatsSteps{both, both};
}

// Both steps in the caller's thread.
Result<OperatorPtr> make_eventstats(OperatorPtr input, const spl2::EventstatsCommand& command,
                                    const CompileContext& context, Execution& execution) {
  const EventstatsSteps steps = TRY(make_eventstats_steps(command, context, execution));
  return make_operator([input = std::move(input), steps, &execution]() mutable -> NextBatch {
    while (input != nullptr) {
      TRY(execution.cancellation.check());
      if (std::optional<EventBatch> batch = TRY(input->next()))
        TRY(steps.keep->apply(*std::move(batch)));
      else
        input.reset();
    }
    return steps.rows->next();
  });
}

}  // namespace lynxdb::query
