#include <algorithm>
#include <limits>
#include <utility>

#include "query/engine/operators/join_ahead.h"
#include "query/engine/operators/join_probe.h"
#include "query/engine/operators/join_sides.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/batch_spool.h"
#include "query/engine/rows/external_sort.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/partition_files.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kJoinCommand = "join";
// The rest is for the right sides of the partitions that feed it.
constexpr std::size_t kSortShare = 4;

// Left row number of right rows without a partner: they come last.
constexpr std::int64_t kAfterAllLeftRows = std::numeric_limits<std::int64_t>::max();

// Nothing when there is no file.
NextBatch next_in_file(SpillFile* file) {
  return file == nullptr ? NextBatch(std::nullopt) : file->next();
}

// The right side is read first. If it fits in memory, left rows stream through. Otherwise both
// sides are spread over files by key, each pair of files is joined by itself, and the results are
// sorted by the row numbers that were carried along.
class JoinOperator final : public Operator {
 public:
  JoinOperator(OperatorPtr left, OperatorPtr right, std::shared_ptr<JoinAhead> ahead,
               const spl2::JoinCommand& command, Execution& execution)
      : left_(std::move(left)),
        right_(std::move(right)),
        ahead_(std::move(ahead)),
        command_(command),
        execution_(execution),
        sort_({{kOrdinalField, false, {}}, {kSecondOrdinalField, false, {}}}, execution,
              std::string(kJoinCommand), kSortShare) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (right_ != nullptr) TRY(prepare());
    if (probe_ != nullptr) return next_streamed();
    if (std::optional<event::EventBatch> rows = std::exchange(right_rows_, std::nullopt))
      return finish_right_rows(*rows);
    std::optional<event::EventBatch> batch = TRY(sort_.next());
    if (!batch) return batch;
    return finish_sorted(*std::move(batch));
  }

 private:
  // --- Everything in memory
  // -----------------------------------------------------------------------

  Result<> prepare() {
    const OperatorPtr right = std::move(right_);
    auto build = std::make_unique<JoinBuild>(execution_);
    RowKeys keys;
    while (std::optional<event::EventBatch> batch = TRY(next_right(*right))) {
      keys.encode(resolve_fields(*batch, command_.fields), batch->rows());
      if (!build->add(*batch, keys))
        return join_on_disk(std::move(build), *std::move(batch), *right);
    }
    build->finish();
    if (command_.hints_at_matches && build->repeats_keys())
      execution_.hints.add(
          "join returns a row for each match; Splunk keeps only the first (max=1), and max=0 "
          "silences this hint");
    build_ = std::move(build);
    probe_ = std::make_unique<JoinProbe>(*build_, command_);
    if (ahead_ != nullptr) ahead_->start(build_, command_);
    return {};
  }

  NextBatch next_right(Operator& right) {
    std::optional<event::EventBatch> batch = TRY(right.next());
    if (!batch) return batch;
    TRY(execution_.cancellation.check());
    right_names_.see(*batch);
    right_ordered_ = right_ordered_ || batch->ordered();
    number_rows(*batch, kSecondOrdinalField, right_count_);
    return batch;
  }

  Result<std::optional<event::EventBatch>> next_streamed() {
    while (true) {
      TRY(execution_.cancellation.check());
      if (std::optional<event::EventBatch> rows = probe_->next_rows())
        return finish_left_rows(*std::move(rows));
      if (left_ == nullptr) {
        std::optional<event::EventBatch> rows = probe_->next_unmatched_right();
        if (rows) return finish_right_rows(*rows);
        return rows;
      }
      std::optional<event::EventBatch> batch = TRY(left_->next());
      if (!batch) {
        left_.reset();
        continue;
      }
      left_names_.see(*batch);
      left_ordered_ = left_ordered_.value_or(false) || batch->ordered();
      if (batch->find(kSecondOrdinalField) != nullptr) return finish_left_rows(*std::move(batch));
      probe_->start(*std::move(batch));
    }
  }

  // --- On disk
  // --------------------------------------------------------------------------------------

  Result<> join_on_disk(std::unique_ptr<JoinBuild> build, event::EventBatch refused,
                        Operator& right) {
    PartitionFiles right_files(execution_, std::string(kJoinCommand), 0);
    std::vector<event::EventBatch> kept = build->take_batches();
    build.reset();
    kept.push_back(std::move(refused));
    TRY(move_right(std::move(kept), right_files));
    while (std::optional<event::EventBatch> batch = TRY(next_right(right)))
      TRY(put_right(*batch, right_files));
    PartitionFiles left_files(execution_, std::string(kJoinCommand), 0);
    std::int64_t left_rows = 0;
    while (std::optional<event::EventBatch> batch = TRY(left_->next())) {
      TRY(execution_.cancellation.check());
      left_names_.see(*batch);
      left_ordered_ = left_ordered_.value_or(false) || batch->ordered();
      number_rows(*batch, kOrdinalField, left_rows);
      TRY(put_left(*batch, left_files));
    }
    left_.reset();
    TRY(join_partitions(left_files, right_files, 1));
    return sort_.finish();
  }

  // Rows with a null key match nothing: they go straight to the result, or nowhere.
  Result<> put_right(const event::EventBatch& batch, PartitionFiles& files) {
    const event::EventBatch unmatched = TRY(put(batch, files));
    if (command_.type != spl2::JoinCommand::Type::kFull) return {};
    return add_unmatched_right(unmatched);
  }

  // Their reservation has ended, so they must be gone before anything else runs.
  Result<> move_right(std::vector<event::EventBatch> batches, PartitionFiles& files) {
    for (event::EventBatch& batch : batches) TRY(put_right(std::exchange(batch, {}), files));
    return {};
  }

  Result<> put_left(const event::EventBatch& batch, PartitionFiles& files) {
    const event::EventBatch unmatched = TRY(put(batch, files));
    if (command_.type == spl2::JoinCommand::Type::kInner) return {};
    return sort_.add(unmatched);
  }

  // Gives the rows with a null key.
  Result<event::EventBatch> put(const event::EventBatch& batch, PartitionFiles& files) {
    RowKeys keys;
    keys.encode(resolve_fields(batch, command_.fields), batch.rows());
    std::vector<std::uint32_t> rows;
    std::vector<std::uint32_t> null_rows;
    for (std::uint32_t row = 0; row < batch.rows(); ++row)
      (keys.has_null(row) ? null_rows : rows).push_back(row);
    TRY(files.add(batch, keys, rows));
    return batch.take(null_rows);
  }

  Result<> add_unmatched_right(event::EventBatch rows) {
    if (rows.rows() == 0) return {};
    rows.set(kOrdinalField,
             event::Column::constant(event::Value::integer(kAfterAllLeftRows), rows.rows()));
    return sort_.add(rows);
  }

  // Depth is at most PartitionFiles::kDepthMax.
  Result<> join_partitions(PartitionFiles& left, PartitionFiles& right, unsigned depth) {
    TRY(left.finish());
    TRY(right.finish());
    for (std::size_t p = 0; p < PartitionFiles::kPartitions; ++p)
      TRY(join_files(left.take(p), right.take(p), depth));
    return {};
  }

  Result<> join_files(std::unique_ptr<SpillFile> left, std::unique_ptr<SpillFile> right,
                      unsigned depth) {
    auto build = std::make_unique<JoinBuild>(execution_);
    RowKeys keys;
    while (std::optional<event::EventBatch> batch = TRY(next_in_file(right.get()))) {
      TRY(execution_.cancellation.check());
      keys.encode(resolve_fields(*batch, command_.fields), batch->rows());
      if (build->add(*batch, keys)) continue;
      // Rows of one key cannot be spread any further.
      const bool one_key = build->keys() < 2 && !build->empty();
      std::vector<event::EventBatch> kept = build->take_batches();
      build.reset();
      kept.push_back(*std::move(batch));
      if (one_key || depth >= PartitionFiles::kDepthMax)
        return join_in_parts(std::move(kept), *right, std::move(left));
      return split_files(std::move(kept), *right, std::move(left), depth);
    }
    build->finish();
    return join_part(left.get(), *build, nullptr);
  }

  Result<> split_files(std::vector<event::EventBatch> kept, SpillFile& right,
                       std::unique_ptr<SpillFile> left, unsigned depth) {
    PartitionFiles right_files(execution_, std::string(kJoinCommand), depth);
    TRY(move_right(std::move(kept), right_files));
    while (std::optional<event::EventBatch> batch = TRY(right.next()))
      TRY(put_right(*batch, right_files));
    PartitionFiles left_files(execution_, std::string(kJoinCommand), depth);
    while (std::optional<event::EventBatch> batch = TRY(next_in_file(left.get())))
      TRY(put_left(*batch, left_files));
    return join_partitions(left_files, right_files, depth + 1);
  }

  // Many right rows of one key: as many as fit at a time, each time with all left rows. `first` are
  // right rows that were read already.
  Result<> join_in_parts(std::vector<event::EventBatch> first, SpillFile& right,
                         std::unique_ptr<SpillFile> left) {
    BatchSpool waiting(execution_, std::string(kJoinCommand));
    for (event::EventBatch& batch : first) TRY(waiting.add(batch));
    first.clear();
    TRY(waiting.spill_all());
    while (std::optional<event::EventBatch> batch = TRY(right.next()))
      TRY(waiting.add(*std::move(batch)));
    TRY(waiting.finish());

    std::vector<bool> partners;
    event::EventBatch rest;
    bool more = true;
    while (more) {
      JoinBuild build(execution_);
      more = TRY(fill(build, waiting, rest));
      build.finish();
      if (left != nullptr) TRY(left->rewind());
      TRY(join_part(left.get(), build, &partners));
    }
    return add_unmatched_left(left.get(), partners);
  }

  // Takes rows from `rest`, then from `rows`, while there is room. False at their end.
  Result<bool> fill(JoinBuild& build, BatchSpool& rows, event::EventBatch& rest) {
    RowKeys keys;
    std::size_t size = kBatchRows;
    while (true) {
      TRY(execution_.cancellation.check());
      if (rest.rows() == 0) {
        std::optional<event::EventBatch> batch = TRY(rows.next());
        if (!batch) return false;
        rest = *std::move(batch);
      }
      const event::EventBatch part = rest.slice(0, std::min(size, rest.rows()));
      keys.encode(resolve_fields(part, command_.fields), part.rows());
      if (build.has_room(part, keys)) {
        if (!build.add(part, keys)) return out_of_memory(execution_.memory, kJoinCommand);
        rest = rest.slice(part.rows(), rest.rows() - part.rows());
        continue;
      }
      if (!build.empty()) return true;
      if (part.rows() == 1) return out_of_memory(execution_.memory, kJoinCommand);
      size = part.rows() / 2;
    }
  }

  // `partners`: null if the build has the whole right side.
  Result<> join_part(SpillFile* left, const JoinBuild& build, std::vector<bool>* partners) {
    JoinProbe probe(build, command_);
    probe.mark_partners(partners);
    while (std::optional<event::EventBatch> batch = TRY(next_in_file(left))) {
      TRY(execution_.cancellation.check());
      probe.start(*std::move(batch));
      while (std::optional<event::EventBatch> rows = probe.next_rows())
        TRY(sort_.add(*std::move(rows)));
    }
    while (std::optional<event::EventBatch> rows = probe.next_unmatched_right())
      TRY(add_unmatched_right(*std::move(rows)));
    return {};
  }

  Result<> add_unmatched_left(SpillFile* left, const std::vector<bool>& partners) {
    if (left == nullptr || command_.type == spl2::JoinCommand::Type::kInner) return {};
    TRY(left->rewind());
    std::size_t row = 0;
    while (const std::optional<event::EventBatch> batch = TRY(left->next())) {
      std::vector<std::uint32_t> alone;
      for (std::uint32_t i = 0; i < batch->rows(); ++i)
        if (!partners[row++]) alone.push_back(i);
      if (!alone.empty()) TRY(sort_.add(batch->take(alone)));
    }
    return {};
  }

  // --- Both
  // -----------------------------------------------------------------------------------------

  // The rows of the left side come first, then right rows alone: those wait for the next call.
  event::EventBatch finish_sorted(const event::EventBatch& batch) {
    const std::span<const std::int64_t> ordinals = (*batch.find(kOrdinalField))->int_values();
    const auto left = static_cast<std::size_t>(
        std::ranges::lower_bound(ordinals, kAfterAllLeftRows) - ordinals.begin());
    if (left == 0) return finish_right_rows(batch);
    if (left < batch.rows()) right_rows_ = batch.slice(left, batch.rows() - left);
    return finish_left_rows(batch.slice(0, left));
  }

  // A row prints the columns that its own branches named; one without a partner also all that the
  // other side named.
  event::EventBatch finish_left_rows(event::EventBatch rows) {
    const event::ColumnPtr* partners = rows.find(kSecondOrdinalField);
    right_names_.name_where_alone(
        rows, partners != nullptr ? **partners : *event::Column::nulls(rows.rows()));
    return finish_rows(std::move(rows));
  }

  // Right rows alone get the left side's columns first, as all other rows have them.
  event::EventBatch finish_right_rows(const event::EventBatch& batch) {
    event::EventBatch rows = left_names_.null_rows(batch.rows());
    merge_fields(rows, batch.fields());
    return finish_rows(std::move(rows));
  }

  event::EventBatch finish_rows(event::EventBatch rows) {
    rows.remove(kOrdinalField);
    rows.remove(kSecondOrdinalField);
    rows.set_ordered(left_ordered_.value_or(right_ordered_));
    rows.set_sequence(sequence_++);
    return rows;
  }

  OperatorPtr left_;
  OperatorPtr right_;                       // Null once it was read.
  const std::shared_ptr<JoinAhead> ahead_;  // May be null.
  const spl2::JoinCommand command_;
  Execution& execution_;
  NamedColumns left_names_;
  NamedColumns right_names_;
  std::optional<bool> left_ordered_;  // Unknown until there are left rows.
  bool right_ordered_ = false;
  std::int64_t right_count_ = 0;
  std::uint64_t sequence_ = 0;

  std::shared_ptr<const JoinBuild> build_;
  std::unique_ptr<JoinProbe> probe_;  // Null when the join went to disk.
  ExternalSort sort_;
  std::optional<event::EventBatch> right_rows_;  // Sorted, the next to be given.
};

}  // namespace

Result<OperatorPtr> make_join(OperatorPtr left, const OpenRightSide& open_right,
                              const spl2::JoinCommand& command, Execution& execution,
                              JoinPlace place) {
  JoinSides sides;
  if (command.type == spl2::JoinCommand::Type::kFull) {
    sides = {std::move(left), TRY(open_right(nullptr))};
    place.ahead = nullptr;
  } else {
    sides = TRY(without_lone_right_rows(std::move(left), open_right, command.fields,
                                        place.is_read_whole, execution));
  }
  return OperatorPtr(std::make_unique<JoinOperator>(std::move(sides.left), std::move(sides.right),
                                                    std::move(place.ahead), command, execution));
}

}  // namespace lynxdb::query
